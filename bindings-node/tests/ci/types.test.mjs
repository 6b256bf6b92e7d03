// The declarations, as a strict compiler sees them. It comes from the tree: the installed package has none.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { ROOT } from "../tree.mjs";

const modules = join(ROOT, "bindings-node", "node_modules");
const tsc = join(modules, "typescript", "bin", "tsc");
const here = join(dirname(fileURLToPath(import.meta.url)), "types");

/** A file with the examples of the documentation, each in a block after what they take for given. */
function examples() {
  const folder = join(ROOT, "docs", "examples");
  const names = readdirSync(folder).filter((name) => name.endsWith(".ts"));
  const blocks = names.map((name) => `{ // ${name}\n${readFileSync(join(folder, name))}}\n`);
  const file = join(here, "examples.mts");
  writeFileSync(file, readFileSync(join(here, "given.txt")) + blocks.join(""));
  return file;
}

test("the examples compile with --strict, and a program that uses everything runs", () => {
  assert.ok(existsSync(tsc), `there is no ${tsc}: run make develop`);
  const out = join(here, "out");
  const flags =
    "--strict --exactOptionalPropertyTypes --module nodenext --target es2022 --lib es2022,esnext.disposable";
  const files = [join(here, "usage.mts"), join(here, "require.cts"), examples()];
  const types = ["--typeRoots", join(modules, "@types"), "--types", "node", "--outDir", out];
  const compiled = spawnSync(
    process.execPath,
    [tsc, "--ignoreConfig", ...flags.split(" "), ...types, ...files],
    { encoding: "utf8" },
  );
  assert.equal(compiled.stdout + compiled.stderr, "");
  assert.equal(execFileSync(process.execPath, [join(out, "usage.mjs")], { encoding: "utf8" }), "used\n");
  execFileSync(process.execPath, [join(out, "require.cjs")]);
  rmSync(out, { recursive: true });
});
