// The table of values that the tests of all languages share, through the calls that carry a value.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { exactJson, joinRing, json, open, SignalKind, Step, TaskKind, typedJson } from "@ponos/ponos";
import { ROOT } from "./tree.mjs";

const HANG_MS = 300_000;
const LIMIT = { timeout: HANG_MS };
const exact = exactJson();
const TABLE = Object.entries(
  exact.decode(readFileSync(join(ROOT, "tests/spec/vectors/values.json"), "utf8")),
);

// It cannot read a value that has passed it by.
const flip = (bytes) => Buffer.from(bytes).map((byte) => byte ^ 0xa5);
const cipher = {
  name: "cipher",
  encode: (value) => flip(exact.encode(value)),
  decode: (bytes) => exact.decode(flip(bytes).toString()),
};
const CODECS = Object.entries({ exact, typed: typedJson((plain) => plain), cipher });

async function opened(context) {
  const client = await open("memory://?timeout=10m");
  context.after(() => client.close());
  return client;
}

async function passThroughPool(scope, codec, value) {
  const pool = await scope.pool("p", { codec });
  const arrived = {};
  const echo = new TaskKind("echo");
  const signal = new SignalKind("signal");
  let giveToken;
  const token = new Promise((resolve) => {
    giveToken = resolve;
  });
  const worker = await pool.work({
    ...echo.handler((payload) => payload),
    async flow(job) {
      [arrived.results] = await job.results();
      arrived.once = await job.once("once", () => value);
      await job.remember("cursor", value);
      arrived.recall = job.recall("cursor");
      arrived.signal = await signal.wait(job);
      arrived.call = await echo.call(job, "child", value);
      await job.start("started", "echo", value);
      arrived.join = await job.join("started");
      arrived.jobEnqueue = await pool.task(await job.enqueue("unserved", value)).payload();
      for (const call of ["enqueueAndNotify", "notify", "ask"]) arrived[call] = await job.nextMessage("box");
      job.answerTo("box", value);
      return job.payload;
    },
    async resident(job) {
      arrived.dispatch = job.payload;
      for await (const message of job) {
        if (job.asks) {
          arrived.kept = job.kept;
          job.answer(message);
        } else job.keep(message);
      }
    },
    again: (job) => (job.payload === "other" ? job.again(value) : job.payload),
    open: (job) => giveToken(job.leaveOpen(HANG_MS)),
  });
  const { tasks } = await pool.enqueueMany("echo", [value]);
  await pool.enqueue("flow", value, { taskId: "flow", after: tasks, retries: 0 });
  const task = await pool.enqueueAndNotify("flow", value, "box", value, { taskId: "flow" });
  arrived.payload = await task.payload();
  await signal.send(task, value);
  await task.notify("box", value);
  arrived.answer = await task.ask("box", value, HANG_MS);
  arrived.result = await task.result();

  await echo.schedule(pool, "yearly", value, { cron: "0 0 1 1 *" });
  arrived.schedule = await pool.schedulePayload("yearly");
  arrived.trigger = await (await pool.trigger("yearly")).result();

  await pool.dispatch("resident", "key", value);
  await pool.notify("key", value);
  arrived.resident = await pool.ask("key", value, HANG_MS);

  for (const call of ["enqueueBatch", "enqueueBatchWith"]) {
    const batch = await pool[call]("echo", [value], "echo", value);
    arrived[call] = await pool.task(batch.tasks[0]).result();
    arrived[`then of ${call}`] = await pool.task(batch.last).result();
  }

  await pool.reconcile("alike", ["all"], value);
  arrived.reconcileAll = await (await pool.resident("all")).payload();
  await pool.reconcileEach("idle", { each: value });
  arrived.reconcile = await (await pool.resident("each")).payload();
  arrived.again = await (await pool.enqueue("again", "other")).result();

  const leftOpen = await pool.enqueue("open", value);
  await pool.complete(await token, value);
  arrived.complete = await leftOpen.result();

  const cancelled = await pool.enqueue("unserved", "other");
  await cancelled.cancel();
  await cancelled.resumeWith(value);
  arrived.resume = await cancelled.payload();
  await worker.close();
  return arrived;
}

async function firstOf(kind, feed) {
  for await (const event of feed) if (event.kind === kind) return event;
}

async function passThroughMap(scope, codec, value) {
  const map = await scope.map("m", { codec });
  const changes = map.watch();
  await map.set("k", value);
  const arrived = { get: map.get("k"), watch: (await firstOf("set", changes)).value };
  arrived.getLatest = (await map.getLatest("k")).value;

  // A condition that is dropped would hold for the other value too.
  const condition = { ifValue: value };
  for (const write of [
    () => map.set("k", "new", condition),
    () => map.trySet("k", "new", condition),
    () => map.delete("k", condition),
    () => map.tryDelete("k", condition),
    () => map.clearIf("k", condition),
    () => map.txn().set("k", "new", condition).commit(),
    () => map.txn().delete("k", condition).commit(),
    () => map.txn().when("k", { value }).delete("k").commit(),
  ]) {
    await map.set("k", "other");
    await write().catch((error) => assert.equal(error.kind, "conflict"));
    assert.equal((await map.trySet("k", value)).previous, "other", String(write));
    assert.ok((await write()).changed, String(write));
  }

  const removals = { listAppend: "listRemove", listAppendUnique: "listRemove", setAdd: "setRemove" };
  for (const [add, remove] of Object.entries(removals)) {
    await map[add](add, [value]);
    [arrived[add]] = map.itemsOf(add);
    await map.txn()[remove](add, [value]).commit();
    assert.ok(!map.itemsOf(add)?.length);
    await map.txn()[add](add, [value]).commit();
    [arrived[`txn.${add}`]] = map.itemsOf(add);
    await map[remove](add, [value]);
    assert.ok(!map.itemsOf(add)?.length);
  }
  return arrived;
}

async function passThroughStreamAndSteps(scope, codec, value) {
  const map = await scope.map("m", { codec });
  const stream = await scope.stream("s", { codec });
  const pool = await scope.pool("p", { codec });
  const step = (topic) =>
    new Step().map(map.txn().set(topic, value)).publish(stream, { topic, payload: value });
  const reader = await stream.reader();
  const sink = await stream.sink("g", { ackWaitMs: HANG_MS });
  await pool.work({
    async finish(job) {
      await job.onceWith("once", step("onceWith"));
      await job.doneWith(value, step("doneWith"));
    },
  });
  const request = stream.request("request", value, { timeoutMs: HANG_MS });
  const event = (await sink.next()).value;
  await stream.reply(event, event.value);
  const arrived = { reply: await request };
  await stream.publish("publish", value);
  await stream.publishBatch([{ topic: "publishBatch", payload: value }]);
  await step("commit").commit();
  await event.ackWith(step("ackWith"));
  arrived.result = await (await pool.enqueue("finish", "other", { retries: 0 })).result();
  const steps = ["commit", "ackWith", "onceWith", "doneWith"];
  for (const call of ["request", "publish", "publishBatch", ...steps])
    arrived[call] = (await reader.next()).value.value;
  await map.sync();
  for (const call of steps) arrived[`map of ${call}`] = map.get(call);
  return arrived;
}

async function passThroughRing(ring, name, codec, value) {
  const store = await ring.store(name, { codec });
  await store.set("k", value);
  const arrived = { get: await store.get("k") };
  await store.setMany(["many"], [value]);
  arrived.getMany = (await store.getMany(["many"]))[0].value;
  await store.set("k", "other", { ifValue: value });
  await assert.rejects(store.delete("k", { ifValue: value }), { kind: "conflict" });

  await store.define({
    keep(command) {
      command.keep(command.payload);
      return command.state;
    },
  });
  await store.register({ echo: (call) => call.payload });
  arrived.apply = await store.apply("keep", "state", value);
  arrived.keep = (await store.entry("state")).value;
  [arrived.execute] = await store.execute("echo", "k", value);

  const multistore = await ring.multistore(`multi-${name}`, { codec });
  for (const call of ["set", "add"]) {
    await multistore[call](call, value);
    [arrived[call]] = await multistore.get(call);
  }
  await multistore.remove("add", value);
  assert.deepEqual(await multistore.get("add"), []);

  const channel = await ring.channel(name, { codec });
  await channel.announce("a", value);
  const [announcement] = await channel.announcements();
  arrived.announce = announcement.value;
  await channel.send(announcement.peer, value);
  while (!("send" in arrived))
    for (const event of await channel.receive()) if (event.kind === "message") arrived.send = event.payload;

  const topics = await ring.pubsub(name, { codec });
  const subscription = await topics.subscribe("t");
  await topics.publish("t", value);
  arrived.publish = (await firstOf("message", subscription)).payload;
  return arrived;
}

/** `passThrough` returns what has arrived, by call. */
async function checkArrivals(passThrough) {
  for (const [name, value] of TABLE) {
    const arrived = await passThrough(name, value);
    for (const call in arrived) assert.deepEqual([name, call, arrived[call]], [name, call, value]);
  }
}

for (const [codecName, codec] of CODECS) {
  for (const passThrough of [passThroughPool, passThroughMap, passThroughStreamAndSteps])
    test(`awkward values ${passThrough.name}: ${codecName}`, LIMIT, async (context) => {
      const client = await opened(context);
      await checkArrivals((name, value) => passThrough(client.scope(name), codec, value));
    });

  test(`awkward values pass through a ring: ${codecName}`, LIMIT, async (context) => {
    const ring = await joinRing("ring://127.0.0.1:0?timeout=150s");
    context.after(() => ring.close());
    await checkArrivals((name, value) => passThroughRing(ring, name, codec, value));
  });
}

test("signals and schedules use the codecs of their kinds", LIMIT, async (context) => {
  const pool = await (await opened(context)).pool("p", { codec: json() });
  const numbers = typedJson((plain) => new Set(plain));
  const count = new TaskKind("count", { payload: numbers });
  const more = new SignalKind("more", numbers);
  await pool.work(count.handler(async (first, job) => first.size + (await more.wait(job)).size));
  await count.schedule(pool, "yearly", new Set([1]), { cron: "0 0 1 1 *" });
  const task = await pool.trigger("yearly");
  await assert.rejects(more.send(task, [2]), TypeError);
  await more.send(task, new Set([2, 3]));
  assert.equal(await task.result(), 3);
});

test("a Date is no duration", LIMIT, async (context) => {
  const client = await opened(context);
  const pool = await client.pool("p", { codec: json() });
  const map = await client.map("m", { codec: json() });
  const task = await pool.enqueue("k", 0, { notBefore: new Date() });
  for (const date of [new Date(), new Date(-1), new Date(Number.NaN)]) {
    for (const call of [
      () => pool.enqueue("k", 0, { delayMs: date }),
      () => pool.schedule("s", "k", 0, { everyMs: date }),
      () => task.result({ timeoutMs: date }),
      () => task.ask("box", 0, date),
      () => map.set("k", 0, { ttlMs: date }),
      () => client.stream("s", { maxAgeMs: date }),
    ])
      await assert.rejects(call, { name: "TypeError", message: /not (a|an invalid) Date/ }, String(call));
  }
});
