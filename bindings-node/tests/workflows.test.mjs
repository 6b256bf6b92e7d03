// Retry policies, mailboxes and compensation.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { json, open, TaskCancelledError, text, typedJson } from "@ponos/ponos";

const LIMIT = { timeout: 120_000 };
const HOUR_MS = 3_600_000;

class Refused extends Error {
  constructor(status) {
    super(`status ${status}`);
    this.status = status;
  }
}

async function replaying(context, codec) {
  const client = await open(`memory://${crypto.randomUUID()}?replay=always`);
  context.after(() => client.close());
  return await client.pool("p", { codec });
}

test("an error that is not retried is the cause in each run", LIMIT, async (context) => {
  const pool = await replaying(context, json());
  const statuses = [503, 402, 400];
  const charge = () => Promise.reject(new Refused(statuses.shift()));
  const policy = { retryAfterMs: 1, retryAfterMaxMs: 2, retryIf: (error) => error.status >= 500 };
  await pool.work({
    async pay(job) {
      await assert.rejects(job.once("wrong", charge, policy), /give retries too/);
      const error = await job.once("charge", charge, { retries: 5, ...policy }).catch((error) => error);
      assert.ok(error.cause instanceof Refused);
      await job.sleep("nap", 1);
      return [error.kind, error.cause.status];
    },
  });
  const task = await pool.enqueue("pay", null, { retries: 0, retryAfterMs: HOUR_MS });
  assert.deepEqual(await task.result(), ["conflict", 402]);
});

test("a handler answers typed messages until it compensates", LIMIT, async (context) => {
  const pool = await replaying(context, text);
  pool.use({ enqueue: ({ options }, next) => next({ ...options, headers: { by: "middleware" } }) });
  const codec = typedJson(BigInt);
  const undone = [];
  async function add(job) {
    for (let sum = 0n; ;) {
      sum += await job.nextMessage("numbers", { codec });
      job.answerTo("numbers", { sum: Number(sum) }, { codec: json() });
    }
  }
  async function count(job) {
    try {
      await Promise.any([add(job), job.wait("end")]);
    } catch (error) {
      await job.once("undo", () => void undone.push(job.cancelCause, job.header("by")));
      throw error;
    }
  }
  await pool.work({ count }, { defaults: { count: { compensates: true } } });
  const task = await pool.enqueueAndNotify("count", "", "numbers", 1n, { taskId: "ann", retries: 0, codec });
  await task.notify("numbers", 2n, { codec });
  assert.deepEqual(await task.ask("numbers", 4n, LIMIT.timeout, { codec, answerCodec: json() }), { sum: 7 });
  await task.cancel();
  await assert.rejects(task.result(), { kind: "conflict" });
  const { state, failures } = await task.info();
  assert.deepEqual([state, failures, undone], ["cancelled", 0, ["cancelled", "middleware"]]);
});

async function reaches(task, ...states) {
  for (;;) {
    const info = await task.info();
    if (states.includes(info.state)) return info;
    await new Promise((go) => setTimeout(go, 10));
  }
}

for (const [option, kind, others, state] of [
  ["workflow", "task_cancelled", [], "cancelled"],
  ["compensates", "conflict", [], "cancelled"],
  ["compensates", "conflict", [new Refused(503)], "dead"],
]) {
  test(
    `with ${option}, a cancel has its own class, and ends the task as ${state}`,
    LIMIT,
    async (context) => {
      const pool = await replaying(context, json());
      let caught;
      const order = async (job) => {
        caught = await job.wait("payment").catch((error) => error);
        throw new AggregateError([caught, ...others]);
      };
      await pool.work({ order }, { defaults: { order: { [option]: true, retries: 0 } }, onError() {} });
      const task = await pool.enqueue("order", null);
      await reaches(task, "waiting");
      await task.cancel();
      assert.equal((await reaches(task, "cancelled", "dead")).state, state);
      assert.ok(caught instanceof TaskCancelledError);
      assert.equal(caught.kind, kind);
    },
  );
}

test(
  "a workflow catches the class of a step's error, and stops at an unreadable value",
  LIMIT,
  async (context) => {
    const pool = await replaying(context, json());
    const seen = new Set();
    const order = async (job) => {
      const error = await job.once("charge", () => Promise.reject(new Refused(402))).catch((error) => error);
      seen.add(error instanceof Refused && error.status);
      await job.wait("receipt").catch(() => seen.add("caught"));
    };
    await pool.work({ order }, { defaults: { order: { workflow: true, retries: 0 } } });
    const task = await pool.enqueue("order", null);
    await task.signal("receipt", "no JSON", { codec: text });
    assert.equal((await reaches(task, "diverged", "done")).state, "diverged");
    assert.deepEqual([...seen], [402]);
  },
);

test("a workflow refuses a checkpoint inside a step", LIMIT, async (context) => {
  const pool = await replaying(context, json());
  const calls = {
    once: (job) => job.once("inner", () => 1),
    sleep: (job) => job.sleep("inner", 1),
    wait: (job) => job.wait("inner"),
    call: (job) => job.call("inner", "mail", null),
  };
  const order = (job) => job.once("outer", () => calls[job.payload](job));
  await pool.work({ order }, { defaults: { order: { workflow: true, retries: 0 } } });
  for (const name of Object.keys(calls))
    await assert.rejects((await pool.enqueue("order", name)).result(), /is inside the step/);
});

test("the steps of a workflow are judged by the retryIf of their worker", LIMIT, async (context) => {
  const pool = await replaying(context, json());
  const statuses = [503, 402, 400];
  const order = (job) => job.once("charge", () => Promise.reject(new Refused(statuses.shift())));
  const defaults = { order: { workflow: true, retryAfterMs: 1 } };
  await pool.work({ order }, { defaults, retryIf: (error) => error.status >= 500, onError() {} });
  await assert.rejects((await pool.enqueue("order", null)).result(), /status 402/);
});

test("a step after a timer is required although it was interrupted", LIMIT, async (context) => {
  const client = await open(`memory://${crypto.randomUUID()}`);
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json() });
  const booked = [];
  const booking = Promise.withResolvers();
  function deploy(winner) {
    async function order(job) {
      await job.once("ask inn", () => null);
      await sleep(50);
      await job.once(`book ${winner}`, () => {
        booked.push(winner);
        booking.resolve();
        return booked.length === 1 ? new Promise(() => {}) : null;
      });
    }
    return pool.work({ order }, { defaults: { order: { workflow: true } }, graceMs: 1 });
  }
  const first = await deploy("hotel");
  const task = await pool.enqueue("order", null);
  await booking.promise;
  await first.close();
  await deploy("inn");
  while (!["diverged", "done"].includes((await task.info()).state)) await sleep(50);
  assert.deepEqual(booked, ["hotel"]);
});
