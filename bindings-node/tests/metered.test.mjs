// Many tasks in one call, output of steps, and what a handler sees of a refused spend or a hold.

import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { json, many, open, setLogger, typedJson } from "@ponos/ponos";

const LIMIT = { timeout: 120_000 };
const HOUR = 3_600_000;

/** A pool, and the errors and warnings of its workers. */
async function opened(context, codec = json()) {
  const client = await open(`memory://${crypto.randomUUID()}`);
  const complaints = [];
  setLogger((record) => complaints.push(record.message), "warn");
  context.after(() => client.close());
  const pool = await client.pool("p", { codec });
  const work = (a, options) => pool.work({ a }, { onError: (error) => complaints.push(error), ...options });
  const add = (payloads, retries = 0) =>
    Promise.all(payloads.map((payload) => pool.enqueue("a", payload, { retries, retryAfterMs: 1 })));
  return { pool, complaints, work, add };
}

/** A call begins when it is full, so its tasks do not depend on the pace of the machine. */
const fullCalls = (together) => ({ defaults: { a: { together, gatherMs: HOUR } } });

function gate() {
  let open;
  const opened = new Promise((resolve) => {
    open = resolve;
  });
  return { open, opened };
}

async function all(items) {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}

/** Stops the handlers that `meet` it by a budget that is used up, or by a hold, until `end`. */
async function obstacle(pool, cause) {
  await pool.limitBudget("tokens", { rate: 10, periodMs: HOUR });
  await pool.work({ drain: (job) => job.spend("tokens", 10) });
  await (await pool.enqueue("drain", 0)).result();
  let isOver = false;
  return {
    meet: async (job) => (cause === "budget" ? job.spend("tokens", 5) : isOver || job.holdKind(HOUR)),
    async end(tasks) {
      for (const task of tasks)
        while ((await task.info()).state === "running" || (await task.why()).cause !== cause) await pause(2);
      isOver = true;
      if (cause === "hold") await pool.resume({ kind: "a" });
      else await pool.limitBudget("tokens", { rate: 100, periodMs: HOUR });
    },
  };
}

const endOf = async (task) => [await task.result(), (await task.info()).failures];

test("results follow a sorted array, and may be those of allSettled", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const shout = async ({ payload }) => payload.toUpperCase();
  const shortestFirst = (jobs) => jobs.sort((a, b) => `${a.payload}`.length - `${b.payload}`.length);
  await work(
    many((jobs) => Promise.allSettled(shortestFirst(jobs).map(shout))),
    fullCalls(3),
  );
  const [long, short, number] = await add(["ccc", "a", 22]);
  assert.deepEqual([await long.result(), await short.result()], ["CCC", "A"]);
  await assert.rejects(number.result(), /toUpperCase/);
});

test("each task of a call has its own result or failure, of the pool's type", LIMIT, async (context) => {
  const { work, add } = await opened(context, typedJson(BigInt));
  const own = [() => new Error("returned"), () => Promise.reject(new Error("rejected")), () => Number.NaN];
  const square = ({ payload }) => own[payload]?.() ?? Promise.resolve(payload * payload);
  await work(
    many((jobs) => jobs.map(square)),
    fullCalls(5),
  );
  const [three, returned, rejected, unencodable, four] = await add([3n, 0n, 1n, 2n, 4n]);
  assert.deepEqual([await three.result(), await four.result()], [9n, 16n]);
  await assert.rejects(returned.result(), /returned/);
  await assert.rejects(rejected.result(), /rejected/);
  await assert.rejects(unencodable.result(), /cannot be encoded/);
});

test("a wrong number of results fails all tasks of the call", LIMIT, async (context) => {
  for (const [results, says] of [
    [[], /tasks=1 results=0/],
    [[1, 2, 3], /tasks=1 results=3/],
    ["ab", /returns an array/],
  ]) {
    const { work, add } = await opened(context);
    const handler = many(() => results);
    await work(handler, fullCalls(2));
    for (const task of await add([1, 2])) await assert.rejects(task.result(), says);
  }
});

test("a handler for many that throws loses only the bad task", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const shout = many((jobs) => jobs.map((job) => job.payload.toUpperCase()));
  await work(shout, fullCalls(3));
  const [x, bad, y] = await add(["x", 7, "y"], 1);
  assert.deepEqual([...(await endOf(x)), ...(await endOf(y))], ["X", 1, "Y", 1]);
  await assert.rejects(bad.result(), /toUpperCase/);
});

test("retryIf judges the error of each task of a call", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const ask = many((jobs) => jobs.map((job) => (job.attempt === 1 ? new Error(job.payload) : "done")));
  await work(ask, { ...fullCalls(2), retryIf: async (error, job) => error.message + job.payload === "aa" });
  const [retried, refused] = await add(["a", "b"], 1);
  assert.deepEqual(await endOf(retried), ["done", 1]);
  await assert.rejects(refused.result(), { kind: "conflict" });
});

for (const cause of ["budget", "hold"]) {
  test(`a ${cause} sends all tasks of a call back, also through middleware`, LIMIT, async (context) => {
    for (const hasMiddleware of [false, true]) {
      const { pool, complaints, work, add } = await opened(context);
      const { meet, end } = await obstacle(pool, cause);
      if (hasMiddleware) pool.use({ handle: (_, next) => next() });
      const ask = many((jobs) => jobs.map((job) => meet(job).then(() => job.payload)));
      await work(ask, fullCalls(2));
      const [x, y] = await add(["x", "y"]);
      await end([x, y]);
      assert.deepEqual([...(await endOf(x)), ...(await endOf(y)), ...complaints], ["x", 0, "y", 0]);
    }
  });

  test(`a ${cause} lets the handler give back its lock`, LIMIT, async (context) => {
    const { pool, work, add } = await opened(context);
    const { meet, end } = await obstacle(pool, cause);
    let lock = Promise.resolve();
    await work((job) => {
      const turn = lock.then(() => meet(job));
      lock = turn.catch(() => {});
      return turn.then(() => "done");
    });
    const [task] = await add([0]);
    await end([task]);
    assert.deepEqual(await endOf(task), ["done", 0]);
  });

  test(`a ${cause} is no failure, also in a step or under a broad catch`, LIMIT, async (context) => {
    for (const place of [
      (_, meet) => meet(),
      (_, meet) => meet().catch((error) => assert.equal(error.kind, "suspended")),
      (job, meet) => job.once("ask", meet),
      (job, meet) => job.once("ask", meet, { retries: 2 }),
      (job, meet) => job.once("ask", () => meet().catch(assert.fail)),
    ]) {
      const { pool, complaints, work, add } = await opened(context);
      const { meet, end } = await obstacle(pool, cause);
      await work((job) => place(job, () => meet(job)).then(() => "done"));
      const [task] = await add([0]);
      await end([task]);
      assert.deepEqual([...(await endOf(task)), ...complaints], ["done", 0], String(place));
    }
  });
}

test("a reader ends with the output of the tries that count", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const [begun, seen, retried] = [gate(), gate(), gate()];
  let tries = 0;
  await work(async (job) => {
    const steady = job.once("steady", async () => {
      await job.output("one");
      begun.open();
      await retried.opened;
      await job.output("two");
    });
    const shaky = async () => {
      await job.output(++tries === 1 ? "lost" : "kept");
      await seen.opened;
      if (tries === 1) throw new Error("the line is down");
    };
    await begun.opened;
    await job.output("outside");
    await Promise.all([steady, job.once("shaky", shaky, { retries: 1 }).finally(retried.open)]);
  });
  const [task] = await add([0], 1);
  const shown = [];
  for await (const item of task.watchOutput()) {
    if (item.isDiscard) shown.length = item.index;
    else shown.push(item);
    if (item.text === "lost") seen.open();
  }
  const written = shown.map(({ step, text }) => `${step}: ${text}`);
  assert.deepEqual(written, ["steady: one", "undefined: outside", "shaky: kept", "steady: two"]);
  const [last, ...others] = await all(task.watchOutput(shown[2].cursor));
  assert.deepEqual([last.text, others], ["two", []]);
});

test("a reader may leave early, and hears that the task is dead", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const left = gate();
  await work(async (job) => {
    await job.output("one");
    await left.opened;
    throw new Error("the line is down");
  });
  const [task] = await add([0]);
  let cursor;
  for await ({ cursor } of task.watchOutput()) break;
  await assert.rejects(all(task.watchOutput(cursor, { signal: AbortSignal.timeout(1) })), /timeout/i);
  left.open();
  await assert.rejects(all(task.watchOutput(cursor)), { kind: "conflict", message: /the line is down/ });
});

test(
  "tokens that arrive by a connection of an earlier step count for the running one",
  LIMIT,
  async (context) => {
    const { work, add } = await opened(context);
    let connection;
    let tries = 0;
    await work(async (job) => {
      const say = (text) => {
        connection ??= new AsyncResource("socket");
        return connection.runInAsyncScope(() => job.output(text));
      };
      await job.once("first", () => say("a"));
      const shaky = () => say("b").then(() => assert.ok(tries++));
      await job.once("second", shaky, { retries: 1, retryAfterMs: 1 });
    });
    const [task] = await add([0]);
    await task.result();
    const texts = (await task.output()).map((item) => item.text);
    assert.deepEqual(texts, ["a", "b"]);
  },
);

test("a try that has timed out neither publishes nor remembers", LIMIT, async (context) => {
  const { work, add } = await opened(context);
  const retried = gate();
  let late;
  const handler = async (job) => {
    const write = (text) => Promise.allSettled([job.publish("status", text), job.remember("row", text)]);
    const pay = () => {
      if (late) return write("paid").then(() => null);
      late = retried.opened.then(() => write("declined"));
      return late;
    };
    await job.once("pay", pay, { timeoutMs: 1_000, retries: 20, retryAfterMs: 1 });
    retried.open();
    return await job.once("read", async () => [
      (await late).map((end) => end.reason?.kind),
      job.recall("row"),
    ]);
  };
  await work(handler, { defaults: { a: { workflow: true } } });
  const [task] = await add([0]);
  assert.deepEqual(await task.result(), [["conflict", "conflict"], "paid"]);
  assert.equal(await task.published("status"), "paid");
});
