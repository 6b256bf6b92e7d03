// Test frameworks replace timers, clocks and queues of tasks: nothing here hangs on one of them.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { test } from "node:test";

/** What Jest, Vitest and sinon replace, and the functions of Node's own modules too. */
const FAKE = `
  const dead = () => {};
  for (const name of ["setTimeout", "setInterval", "setImmediate", "queueMicrotask"]) {
    globalThis[name] = dead;
    if (name in timers) timers[name] = dead;
  }
  for (const name of ["setTimeout", "setImmediate"]) promises[name] = () => new Promise(dead);
  process.nextTick = dead;
  process.hrtime = Object.assign(() => [0, 0], { bigint: () => 0n });
  performance.now = () => 0;
  globalThis.performance = { now: () => 0 };
  Date.now = () => 0;
  syncBuiltinESMExports();
`;
const IMPORT = `const { json, merge, open, setLogger } = await import("${import.meta.resolve("@ponos/ponos")}");`;
const STORY = `
  const records = [];
  setLogger((record) => records.push(record), "debug");
  const client = await open("memory://fakes");
  const [map, stream] = [await client.map("m", { codec: json() }), await client.stream("s", { codec: json() })];
  const watcher = map.watch();
  for (let count = 0; count < 20_000; count++) await map.set("k", count);
  for (let count = 0; count < 20; count++)
    await stream.publishBatch(Array.from({ length: 1_000 }, () => ({ topic: "t", payload: count })));
  let [changes, events] = [0, 0];
  for await (const change of watcher) if ((changes += change.coalesced) === 20_000) break;
  for await (const event of stream.reader({ from: "first" })) if ((events += 1) === 20_000) break;
  for await (const batch of (await merge([stream], { from: "first" })).batches()) if ((events -= batch.length) <= 0) break;
  const sink = await stream.sink("g", { from: "first" });
  for (let count = 0; count < 1_000; count++) await (await sink.next()).value.ack();
  const waiting = map.waitFor(map.revision + 1n);
  await map.set("k", "last");
  await waiting;
  await client.close();
  console.log(changes, map.get("k"), records.length > 0);
`;

for (const [when, script] of [
  ["before", FAKE + IMPORT],
  ["after", IMPORT + FAKE],
]) {
  test(`everything goes on if timers and clocks were replaced ${when} the import`, async () => {
    const start = `
      import { syncBuiltinESMExports } from "node:module";
      import timers from "node:timers";
      import promises from "node:timers/promises";
      import { performance } from "node:perf_hooks";`;
    const child = spawn(process.execPath, ["--input-type=module", "--eval", start + script + STORY], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    const printed = Promise.all([text(child.stdout), text(child.stderr)]);
    const limit = setTimeout(() => child.kill("SIGKILL"), 600_000);
    await once(child, "exit");
    clearTimeout(limit);
    assert.deepEqual(await printed, ["20000 last true\n", ""]);
  });
}
