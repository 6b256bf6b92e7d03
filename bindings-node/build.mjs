// Builds what the package ships: ts/ into dist/, and the native library of this platform into native/.
// npm runs it when it installs from git, so it needs nothing but Node and Rust.
// `--profile` is cargo's: PONOS_PROFILE, or dist. `--features a,b` replaces the crate's defaults.
// `--library` names a library that is built already.

import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const here = dirname(fileURLToPath(import.meta.url));
const options = {
  profile: { type: "string", default: process.env.PONOS_PROFILE ?? "dist" },
  features: { type: "string" },
  library: { type: "string" },
};
const { values } = parseArgs({ options });

function run(program, args, stdout = "inherit") {
  return execFileSync(program, args, { cwd: here, stdio: ["ignore", stdout, "inherit"], maxBuffer: 1 << 28 });
}

/** Builds the crate and returns where its library is. */
function library() {
  const profile = ["--profile", values.profile];
  const features =
    values.features === undefined ? [] : ["--no-default-features", "--features", values.features];
  const format = ["--message-format", "json-render-diagnostics"];
  const output = run("cargo", ["build", "-p", "ponos-node", ...profile, ...features, ...format], "pipe");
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
  run("npm", ["install", ...settings, "--no-save", "--no-audit", "--no-fund"]);
}
rmSync(join(here, "dist"), { recursive: true, force: true });
run(process.execPath, [compiler]);
mkdirSync(join(here, "native"), { recursive: true });
const native = join(here, "native", `ponos.${process.platform}-${process.arch}.node`);
copyFileSync(values.library ?? library(), native);
// Debugging information is two thirds of it; the names of functions, which backtraces need, stay.
if (process.platform !== "win32" && values.profile !== "dev") run("strip", ["-S", native]);
