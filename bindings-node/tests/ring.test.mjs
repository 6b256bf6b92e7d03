// Stores of a ring as Node has them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { joinRing, json } from "@ponos/ponos";

test("a store is an iterable of all its entries", async () => {
  const ring = await joinRing("ring://127.0.0.1:0?timeout=60s");
  const store = await ring.store("numbers", { codec: json() });
  const keys = Array.from({ length: 2_001 }, (_, number) => `key-${number}`);
  for (let first = 0; first < keys.length; first += 1_000) {
    const part = keys.slice(first, first + 1_000);
    await store.setMany(
      part,
      part.map((key) => Number(key.slice(4))),
    );
  }
  const found = new Map();
  for await (const { key, value } of store) found.set(key, value);
  assert.deepEqual([...found.keys()].sort(), [...keys].sort());
  assert.equal(found.get("key-2000"), 2_000);
  await ring.leave();
});

test("the results of a command are reconciled by a function", async () => {
  const ring = await joinRing("ring://127.0.0.1:0?timeout=60s");
  const store = await ring.store("numbers", { codec: json() });
  await store.register({ double: (job) => 2 * job.payload });
  assert.equal(await store.executeReconciled("double", "k", 21, JSON.stringify, { level: "all" }), "[42]");
  await assert.rejects(store.executeReconciled("double", "k", 21, JSON.stringify, { answers: 2 }), {
    kind: "quorum",
  });
  await ring.leave();
});

test("the end of `await using` hands the keys over", async () => {
  const first = await joinRing("ring://127.0.0.1:0?copies=1&partitions=16");
  await (await first.store("s", { codec: json() })).set("k", 1);
  const second = await joinRing("ring://127.0.0.1:0?timeout=60s", { peers: [first.address] });
  await first[Symbol.asyncDispose]();
  assert.equal((await second.status()).members.length, 1);
  assert.equal(await (await second.store("s", { codec: json() })).get("k"), 1);
  await second.close();
});
