// What the package says about itself, and what it carries beside its code.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { ROOT } from "../tree.mjs";

const folder = dirname(createRequire(import.meta.url).resolve("@ponos/ponos/package.json"));
const read = (...path) => readFileSync(join(...path), "utf8");
const manifest = JSON.parse(read(folder, "package.json"));

test("the package names the platform of its library", () => {
  const libc = process.platform === "linux" ? ["glibc"] : undefined;
  assert.deepEqual([manifest.os, manifest.cpu, manifest.libc], [[process.platform], [process.arch], libc]);
});

test("the package has its licence and the notices of what is linked in", () => {
  assert.equal(read(folder, "LICENSE"), read(ROOT, "LICENSE"));
  assert.match(read(folder, "THIRD-PARTY-NOTICES.txt"), /^napi \d.*Mozilla Public License/ms);
});

test("an install from git gets the same package, on any platform", () => {
  const root = read(ROOT, "package.json");
  const fromGit = JSON.parse(root.replaceAll("./bindings-node/", "./"));
  for (const field of ["name", "version", "description", "license", "engines", "main", "types", "exports"]) {
    assert.deepEqual(fromGit[field], manifest[field], field);
  }
  assert.equal(join(fromGit.bin.ponos), join(manifest.bin.ponos));
  assert.deepEqual([fromGit.os, fromGit.cpu, fromGit.libc], [undefined, undefined, undefined]);
});

test("the loader names the package of each platform literally, so that tracers find it", () => {
  const tarball = join(ROOT, "target/packages/npm", `ponos-ponos-${manifest.version}.tgz`);
  const { optionalDependencies } = JSON.parse(
    spawnSync("tar", ["-xOf", tarball, "package/package.json"]).stdout,
  );
  const required = read(folder, "dist/native.js").match(/(?<=require\(")@ponos[^"]+/g);
  assert.deepEqual(required.sort(), Object.keys(optionalDependencies).sort());
});

test("the package for a registry loads the library from that of the platform, or names it", (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "ponos-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "package.json"), "{}");
  const errorsAfterInstalling = (name) => {
    const tarball = join(ROOT, "target/packages/npm", `${name}-${manifest.version}.tgz`);
    const npm = spawnSync("npm", ["install", "--offline", "--no-audit", "--cache=cache", tarball], { cwd });
    assert.equal(npm.status, 0, String(npm.stderr));
    return String(spawnSync(process.execPath, ["--eval", 'require("@ponos/ponos")'], { cwd }).stderr);
  };
  const name = `ponos-${process.platform}-${process.arch}`;
  assert.match(errorsAfterInstalling("ponos-ponos"), new RegExp(`@ponos/${name} is not installed.*--omit`));
  assert.equal(errorsAfterInstalling(`ponos-${name}`), "");
});
