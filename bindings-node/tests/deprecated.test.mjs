// Names of earlier releases do what their successors do.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, open, str, text } from "@ponos/ponos";

async function opened(context, codec = json()) {
  const client = await open("memory://deprecated");
  context.after(() => client.close());
  return client.map("m", { codec });
}

test("str is the codec text", async (context) => {
  const map = await opened(context, str);
  await map.set("k", "ü");
  assert.deepEqual([map.get("k"), map.codec], ["ü", text.name]);
});

test("an entry has a deadline and an edit a size, and copies have neither", async (context) => {
  const map = await opened(context);
  await map.set("k", 1, { ttlMs: 60_000 });
  for (const entry of [map.entry("k"), map.snapshot().entry("k"), await map.getLatest("k")]) {
    assert.ok(entry.deadline > new Date());
    assert.equal(entry.deadline, entry.expires);
    assert.deepEqual(Object.keys(entry), ["value", "revision", "expires", "shape"]);
  }
  const edited = await map.listAppend("l", [1, 2, 3]);
  assert.equal(edited.size, 3);
  assert.deepEqual(edited, { revision: 2n, changed: true, len: 3 });
});

test("the edits of a map and of a transaction are callbacks", async (context) => {
  const map = await opened(context);
  const txn = map.txn();
  for (const [key, owner] of Object.entries({ map, txn })) {
    const { listAppend, listAppendUnique, listRemove, setAdd, setRemove } = owner;
    await listAppend(key, [1, 2]);
    await listAppendUnique(key, [2, 3]);
    await listRemove(key, [1]);
    await setAdd(`${key}s`, [4, 5]);
    await setRemove(`${key}s`, [4]);
  }
  await txn.commit();
  for (const key of ["map", "txn"])
    assert.deepEqual([map.itemsOf(key), map.itemsOf(`${key}s`)], [[2, 3], [5]]);
});
