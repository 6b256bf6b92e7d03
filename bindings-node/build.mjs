// Builds what the package ships: ts/ into dist/, and the native library of this platform into native/.
// npm runs it when it installs from git, so it needs nothing but Node and Rust.
// `--profile` is cargo's: PONOS_PROFILE, or dist. `--features a,b` replaces the crate's defaults.
// `--no-library` builds only dist/.

import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const here = dirname(fileURLToPath(import.meta.url));
const options = {
  profile: { type: "string", default: process.env.PONOS_PROFILE ?? "dist" },
  features: { type: "string" },
  "no-library": { type: "boolean" },
};
const { values } = parseArgs({ options });

function run(program, args, stdout = "inherit") {
  return execFileSync(program, args, { cwd: here, stdio: ["ignore", stdout, "inherit"], maxBuffer: 1 << 28 });
}

/** Builds the crate and returns where its library is. */
function library(isMusl) {
  const profile = ["--profile", values.profile];
  const features =
    values.features === undefined ? [] : ["--no-default-features", "--features", values.features];
  const format = ["--message-format", "json-render-diagnostics"];
  // Debugging information is two thirds of it; the names of functions, which backtraces need, stay.
  const strip = values.profile === "dev" ? [] : ["--", "-C", "strip=debuginfo"];
  // For musl Rust links statically by default, and then makes no shared library.
  if (isMusl) {
    process.env.RUSTFLAGS = `${process.env.RUSTFLAGS ?? ""} -C target-feature=-crt-static`;
  }
  const crate = ["-p", "ponos-node", "--lib"];
  const output = run("cargo", ["rustc", ...crate, ...profile, ...features, ...format, ...strip], "pipe");
  const messages = output
    .toString()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const built = messages.find(
    ({ reason, target }) => reason === "compiler-artifact" && target.name === "ponos_node",
  );
  return built.filenames.find((name) => /\.(so|dylib|dll)$/.test(name));
}

const compiler = join(here, "node_modules", "typescript", "bin", "tsc");
if (!existsSync(compiler)) {
  // The options of the npm that runs us, such as --omit=dev and --global, reach this one by the environment.
  const settings = ["--include=dev", "--include=optional", "--global=false", "--prefix", here];
  // On Windows `npm` is a batch file, which only a shell can start.
  const script = join(dirname(process.execPath), "node_modules", "npm", "bin", "npm-cli.js");
  const [npm, ...first] = process.platform === "win32" ? [process.execPath, script] : ["npm"];
  run(npm, [...first, "install", ...settings, "--no-save", "--no-audit", "--no-fund"]);
}
rmSync(join(here, "dist"), { recursive: true, force: true });
run(process.execPath, [compiler]);
if (!values["no-library"]) {
  mkdirSync(join(here, "native"), { recursive: true });
  const isMusl = run("rustc", ["--print", "host-tuple"], "pipe").includes("musl");
  const platform = `${process.platform}-${process.arch}${isMusl ? "-musl" : ""}`;
  copyFileSync(library(isMusl), join(here, "native", `ponos.${platform}.node`));
}
