// Commands with state, channels, the limiter and pub/sub, as Node has them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { joinRing, json, text } from "@ponos/ponos";

async function join(t) {
  const ring = await joinRing("ring://127.0.0.1:0?partitions=16&timeout=30s");
  t.after(() => ring.close());
  return ring;
}

/** Waits without a turn of the event loop. Unlike a timer, it never ends early. */
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test("plain and async handlers of a key run one at a time", async (t) => {
  const store = await (await join(t)).store("sums", { codec: json() });
  await store.define({
    add: (command) => command.keep((command.state ?? 0) + command.payload),
    async slowly(command) {
      assert.ok(Math.abs(command.now.getTime() - Date.now()) < 600_000 && !("progress" in command));
      const total = (command.state ?? 0) + command.payload;
      await sleep(1);
      command.keep(total, { ttlMs: 3_600_000 });
      assert.ok(Math.abs(command.ttlMs - 3_600_000) < 1_000);
    },
  });
  await Promise.all(Array.from({ length: 40 }, (_, at) => store.apply(at % 2 ? "add" : "slowly", "k", 1)));
  assert.equal(await store.get("k"), 40);
});

test("a result that cannot be encoded leaves the state, and onError gets the command", async (t) => {
  const store = await (await join(t)).store("sums", { codec: json() });
  const failed = [];
  const odd = (command) => command.keep(1) ?? Number.NaN;
  await store.define({ odd }, { onError: (_, command) => failed.push(command.constructor.name) });
  await assert.rejects(store.apply("odd", "k", 1), { kind: "conflict", message: /cannot be encoded/ });
  assert.deepEqual([await store.get("k"), failed], [undefined, ["Command"]]);
});

test("times to wait are rounded up", async (t) => {
  const ring = await join(t);
  const thirds = await ring.limiter("thirds", 3, 1_000_000, { burst: 1 });
  assert.equal((await thirds.take("k")).resetAfterMs, 333_334);
  const { retryAfterMs, retryAfterSeconds } = await thirds.take("k");
  assert.ok(Number.isInteger(retryAfterMs) && retryAfterMs > 200_000);
  assert.equal(retryAfterSeconds, Math.ceil(retryAfterMs / 1e3));
  const quick = await ring.limiter("quick", 300, 1_000, { burst: 1 });
  for (let round = 0; round < 30; round++) {
    const decision = await quick.take("k");
    block(decision.retryAfterMs);
    assert.ok(decision.allowed || (await quick.take("k")).allowed);
  }
});

test("the lease of a limiter is no time, and wrong parts are named", async (t) => {
  const ring = await join(t);
  await assert.rejects(ring.limiter("l", 1, 1, { leaseMs: 5 }), /known are burst, mode, lease, whenDown/);
  await assert.rejects(ring.limiter("l", 1, 1, { lease: 5 }), /lease must be true or false/);
  await assert.rejects(ring.takeAll([["ann", 1]]), /a limiter with a key/);
});

test("a receive that is aborted loses nothing", async (t) => {
  const ring = await join(t);
  const channel = await ring.channel("c", { codec: json() });
  assert.equal((await channel.receive())[0].kind, "up");
  for (let number = 0; number < 30; number++) {
    const stop = new AbortController();
    const waiting = channel
      .receive({ signal: stop.signal })
      .catch(() => channel.receive({ signal: AbortSignal.timeout(30_000) }));
    await channel.send(ring.address, number);
    block(2);
    stop.abort();
    assert.deepEqual(
      (await waiting).map((event) => event.payload),
      [number],
    );
  }
});

test("an undecodable message loses no other, and the end of a loop or block unsubscribes", async (t) => {
  const ring = await join(t);
  const [raw, news] = [
    await ring.pubsub("news", { codec: text }),
    await ring.pubsub("news", { codec: json() }),
  ];
  const [subscription, unread] = [await news.subscribe("t"), await news.subscribe("t")];
  for (const payload of ["1", "{", "3"]) await raw.publish("t", payload);
  const events = [];
  for await (const event of subscription) if (events.push(event) === 3) break;
  assert.deepEqual(events[0], { kind: "message", topic: "t", payload: 1 });
  assert.throws(() => events[1].payload, { kind: "invalid" });
  assert.equal(events[2].payload, 3);
  await unread[Symbol.asyncDispose]();
  assert.equal((await news.publish("t", 4)).subscribers, 0);
});
