// The native library, which is in this package or, after an install from a registry, in that of the platform.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type * as library from "./library.js";

/** Looks at this process, because a machine can have both C libraries. */
function runsOnMusl(): boolean {
  try {
    return /ld-musl-|musl\/libc\.so/.test(readFileSync("/proc/self/maps", "utf8"));
  } catch {
    return existsSync("/etc/alpine-release");
  }
}

const platform = `${process.platform}-${process.arch}${runsOnMusl() ? "-musl" : ""}`;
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
        "On Linux with glibc (x64, arm64) or musl (x64), macOS (arm64) and Windows (x64), install again on this machine, " +
        `without --omit=optional, and keep @ponos/ponos out of bundles. Elsewhere, ${FROM_SOURCE}`,
      { cause },
    );
  }
}

function load(): typeof library {
  const path = find();
  try {
    return require(path);
  } catch (cause) {
    const needs = "it needs glibc 2.28, musl 1.2, macOS 11 or Windows 10";
    throw new Error(`@ponos/ponos cannot load ${path}: ${needs}. Elsewhere, ${FROM_SOURCE}`, { cause });
  }
}

export const native: typeof library = load();
