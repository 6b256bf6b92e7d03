// Errors: what they carry, and what they are to other code.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";
import { open, PonosError } from "@ponos/ponos";

const failed = async (promise) => {
  try {
    await promise;
  } catch (error) {
    return error;
  }
  return assert.fail("it should have failed");
};

test("a URL that is wrong says what is right", async () => {
  const wrong = [
    [
      "memry://",
      /unknown scheme "memry"; known are memory:\/\/, sqlite:\/\/, postgres:\/\/, redis:\/\/, rediss:\/\/, .* and unix:\/\//,
    ],
    ["memory", /the url cannot be read/],
    ["", /the url cannot be read/],
    [
      "memory://?time_out=5s",
      /unknown parameter "time_out" of a memory url; known are timeout, max_value, log_len/,
    ],
    ["memory://?timeout=5", /timeout="5" must be a time from 1ms to 60m/],
    ["redis://", /names a host/],
  ];
  for (const [url, message] of wrong) {
    const error = await failed(open(url));
    assert.deepEqual([error.code, error.operation, error.object], ["PONOS_INVALID", "open", ""]);
    assert.match(error.message, message);
  }
});

test("an error is an Error, with a name, a code and the caller's stack, and prints its fields", async () => {
  const client = await open("memory://error");
  const map = await client.map("m");
  const error = await failed(map.incr("k", 1, { min: 2, max: 1 }));
  assert.ok(error instanceof PonosError && error instanceof Error);
  assert.equal(String(error), 'PonosError: map.incr "m": the bounds are empty: min=2 is above max=1');
  assert.match(error.stack, /error\.test\.mjs/);
  assert.match(inspect(error), /code: 'PONOS_INVALID'/);
  assert.deepEqual(
    { ...error },
    {
      kind: "invalid",
      code: "PONOS_INVALID",
      operation: "map.incr",
      object: "m",
      maybeApplied: false,
    },
  );
  await client.close();
});

test("a cause is told once, without a stack that means nothing", async () => {
  const error = await failed(open("redis://127.0.0.1:1?connect_timeout=60s"));
  assert.equal(error.code, "PONOS_UNAVAILABLE");
  if (error.cause) assert.equal(error.cause.stack, `Error: ${error.cause.message}`);
});

test("an error of a call that had to wait has the stack of those who wait for it", async () => {
  const client = await open("memory://error-late?timeout=20ms");
  const map = await client.map("m");
  async function caller() {
    await map.waitFor(1_000);
  }
  const error = await failed(caller());
  assert.deepEqual([error.kind, error.operation], ["timeout", "map.wait_for"]);
  assert.match(error.stack, /at async caller/);
  await client.close();
});

test("errors name options and times as they are written here", async () => {
  const client = await open("memory://error-names");
  const [map, stream] = [await client.map("m"), await client.stream("s")];
  await (await stream.sink("h", { ackWaitMs: 20_000, backoffMs: [500, 2_000] })).close();
  const cases = [
    [
      () => map.set("k", new Uint8Array(), { ttlMs: -1 }),
      "the time to live is -1 ms and must be from 1 ms to",
    ],
    [() => map.set("k", new Uint8Array(), { ifAbsent: "yes" }), "ifAbsent must be true or false"],
    [
      () => stream.publish("t", new Uint8Array(), { dedupId: "x".repeat(2_000) }),
      "the dedupId has 2000 bytes",
    ],
    [() => stream.sink("g", { ackWaitMs: 0 }), "ackWaitMs=0 ms must be between 1 ms and 86400000 ms"],
    [() => stream.sink("g", { maxInFlight: 0 }), "maxInFlight=0 must be"],
    [
      () => stream.sink("h", { ackWaitMs: 30_000, backoffMs: [1] }),
      "ackWaitMs=20000 ms, not 30000 ms and backoffMs=500 ms, 2000 ms, not",
    ],
    [() => client.stream("q", { whenBehind: "x" }), "whenBehind is one of keep"],
  ];
  for (const [call, says] of cases) {
    const { message } = await failed(call());
    assert.ok(message.includes(says), message);
    assert.doesNotMatch(message, /[a-z]_[a-z]/);
  }
  await client.close();
});

test("a package with another library says so when it is loaded", () => {
  const folder = dirname(createRequire(import.meta.url).resolve("@ponos/ponos/package.json"));
  const copy = mkdtempSync(join(tmpdir(), "ponos-"));
  for (const part of ["package.json", "dist", "native"]) {
    cpSync(join(folder, part), join(copy, part), { recursive: true });
  }
  const format = join(copy, "dist", "generated", "format.js");
  writeFileSync(format, readFileSync(format, "utf8").replace(/SCHEMA = "\w+"/, 'SCHEMA = "another"'));
  const load = () => createRequire(import.meta.url)(copy);
  assert.throws(load, /has another library than its package: [0-9a-f]{16}, not another/);
  rmSync(copy, { recursive: true });
});
