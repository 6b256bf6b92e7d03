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
const packageName = `@ponos/ponos-${platform}`;

function notInstalled(cause?: unknown): Error {
  return new Error(
    `@ponos/ponos has no native library for ${platform}: the package ${packageName} is not installed. ` +
      "On Linux with glibc (x64, arm64) or musl (x64), macOS (arm64) and Windows (x64), install again on this machine, " +
      `without --omit=optional, and keep @ponos/ponos out of bundles. Elsewhere, ${FROM_SOURCE}`,
    { cause },
  );
}

function notLoaded(path: string, cause: unknown): Error {
  const needs = "it needs glibc 2.28, musl 1.2, macOS 11 or Windows 10";
  return new Error(`@ponos/ponos cannot load ${path}: ${needs}. Elsewhere, ${FROM_SOURCE}`, { cause });
}

/** Tracers and bundlers follow only literal names, and pass over a missing package only directly inside a `try`. */
function loadPackage(): typeof library {
  try {
    switch (platform) {
      case "linux-x64":
        return require("@ponos/ponos-linux-x64");
      case "linux-arm64":
        return require("@ponos/ponos-linux-arm64");
      case "linux-x64-musl":
        return require("@ponos/ponos-linux-x64-musl");
      case "darwin-arm64":
        return require("@ponos/ponos-darwin-arm64");
      case "win32-x64":
        return require("@ponos/ponos-win32-x64");
    }
  } catch (cause) {
    // The stand-in of a bundler for a missing package throws an error without a code.
    const isMissing =
      (cause as NodeJS.ErrnoException).code === "MODULE_NOT_FOUND" ||
      /Cannot (find|require) module|Dynamic require/.test(String(cause));
    throw isMissing ? notInstalled(cause) : notLoaded(packageName, cause);
  }
  throw notInstalled();
}

function load(): typeof library {
  const own = join(__dirname, "..", "native", `ponos.${platform}.node`);
  if (!existsSync(own)) return loadPackage();
  try {
    return require(own);
  } catch (cause) {
    throw notLoaded(own, cause);
  }
}

export const native: typeof library = load();
