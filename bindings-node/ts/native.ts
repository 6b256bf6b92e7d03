// The native library, which is in this package or, after an install from a registry, in that of the platform.

import { existsSync } from "node:fs";
import { join } from "node:path";
import type * as library from "./library.js";

const platform = `${process.platform}-${process.arch}`;
const FROM_SOURCE = "install @ponos/ponos from its git URL, which builds the library with Rust";

function find(): string {
  const own = join(__dirname, "..", "native", `ponos.${platform}.node`);
  if (existsSync(own)) return own;
  const name = `@ponos/ponos-${platform}`;
  try {
    return require.resolve(name);
  } catch (cause) {
    throw new Error(
      `@ponos/ponos has no native library for ${platform}: the package ${name} is not installed. ` +
        "On Linux with glibc (x64, arm64) and on macOS (arm64), install again on this machine, without " +
        `--omit=optional, and keep @ponos/ponos out of bundles. Elsewhere, ${FROM_SOURCE}`,
      { cause },
    );
  }
}

function load(): typeof library {
  const path = find();
  try {
    return require(path);
  } catch (cause) {
    const needs = "it needs glibc 2.28 or macOS 11";
    throw new Error(`@ponos/ponos cannot load ${path}: ${needs}. Elsewhere, ${FROM_SOURCE}`, { cause });
  }
}

export const native: typeof library = load();
