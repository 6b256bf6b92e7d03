// The package as CommonJS and as a module: one and the same.

const assert = require("node:assert/strict");
const { test } = require("node:test");
const ponos = require("@ponos/ponos");

test("require gives the same classes and the same event loop as import", async () => {
  const imported = await import("@ponos/ponos");
  const names = [
    "PonosError",
    "SignalKind",
    "Step",
    "TaskCancelledError",
    "TaskKind",
    "bytes",
    "connectRing",
    "exactJson",
    "joinRing",
    "json",
    "many",
    "merge",
    "open",
    "setLogger",
    "str",
    "submit",
    "text",
    "typedJson",
    "version",
    "viaDrizzle",
  ];
  assert.deepEqual(Object.keys(ponos).sort(), names);
  for (const [name, value] of Object.entries(ponos)) assert.equal(imported[name], value);
});

test("a map works from CommonJS", async () => {
  const client = await ponos.open("memory://commonjs");
  const prices = await client.map("prices", { codec: ponos.json() });
  await prices.set("btc", 64_000);
  assert.equal(prices.get("btc"), 64_000);
  await assert.rejects(prices.set("btc", 1, { ifAbsent: true }), ponos.PonosError);
  await client.close();
});

test("the package needs no other", () => {
  const manifest = require("@ponos/ponos/package.json");
  assert.deepEqual([manifest.dependencies, manifest.optionalDependencies], [undefined, undefined]);
  // npm does not install an optional peer.
  for (const peer of Object.keys(manifest.peerDependencies)) {
    assert.equal(manifest.peerDependenciesMeta[peer]?.optional, true, peer);
    assert.ok(!Object.keys(require.cache).some((file) => file.includes(peer)), `${peer} is loaded`);
  }
});

test("the package says its version", () => {
  assert.equal(ponos.version, require("@ponos/ponos/package.json").version);
});
