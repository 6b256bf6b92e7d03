// Durable functions: checkpoints of any type, and what a suspended handler sees.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { bytes, json, open, TaskKind, text, typedJson } from "@ponos/ponos";
import { restoreError, storeError } from "./stored_error.mjs";

const LIMIT = { timeout: 120_000 };
const QUICK = { retries: 2, retryAfterMs: 1 };

/** A pool whose worker has room for one task, and the errors that it reports. */
async function working(context, codec, handlers, middleware) {
  const client = await open(`memory://${crypto.randomUUID()}`);
  context.after(() => client.close());
  const pool = await client.pool("p", { codec });
  if (middleware) pool.use(middleware);
  const errors = [];
  await pool.work(handlers, { concurrency: 1, onError: (error) => errors.push(error) });
  return { pool, errors };
}

test("a function without a result runs once, with any codec", LIMIT, async (context) => {
  for (const [codec, payload] of [
    [json(), "ann"],
    [text, "ann"],
    [bytes, new Uint8Array(1)],
  ]) {
    let mails = 0;
    const numbers = [];
    const { pool } = await working(context, codec, {
      async welcome(job) {
        await job.once("mail", () => void mails++);
        numbers.push(await job.once("number", () => job.attempt, { codec: json() }));
        if (job.attempt === 1) throw new Error("the printer is down");
      },
    });
    await (await pool.enqueue("welcome", payload, QUICK)).result();
    assert.deepEqual([mails, numbers], [1, [1, 1]]);
  }
});

test("checkpoints and signals need not have the type of the pool", LIMIT, async (context) => {
  const dated = typedJson((plain) => ({ at: new Date(plain.at) }));
  const payload = { at: new Date(7) };
  let seen;
  const { pool } = await working(context, dated, {
    async order(job) {
      await job.remember("old", payload);
      seen = [
        await job.once("old", assert.fail),
        await job.once("plain", () => ({ cents: 5 })),
        await job.once("own", () => 7n, { codec: typedJson(BigInt) }),
        await job.wait("approval"),
      ];
    },
  });
  const task = await pool.enqueue("order", payload, { retries: 0 });
  await task.signal("approval", { boxes: 2 });
  await task.result();
  assert.deepEqual(seen, [payload, { cents: 5 }, 7n, { boxes: 2 }]);
});

test("a function whose result cannot be encoded does not run again", LIMIT, async (context) => {
  let calls = 0;
  const measure = (job) => job.once("measure", () => ++calls * Number.NaN);
  const { pool } = await working(context, json(), { measure });
  const task = await pool.enqueue("measure", 0, QUICK);
  await assert.rejects(task.result(), /cannot be stored/);
  await task.resume();
  await assert.rejects(task.result(), /cannot be stored/);
  assert.equal(calls, 1);
});

test("after its retries the last error of a function is stored", LIMIT, async (context) => {
  let calls = 0;
  const jam = () => Promise.reject(new Error(`jam ${++calls}`));
  const { pool } = await working(context, json(), {
    async ship(job) {
      await assert.rejects(job.once("ship", jam, { retries: -1 }), RangeError);
      return job.once("ship", jam, { retries: 2 }).catch((error) => `${error.kind} ${error.message}`);
    },
  });
  assert.match(await (await pool.enqueue("ship", 0, QUICK)).result(), /^conflict .*jam 3/);
  assert.equal(calls, 3);
});

test("a suspension reaches the signal and middleware, and no catch", LIMIT, async (context) => {
  const seen = new EventEmitter();
  const told = Promise.all([once(seen, "signal"), once(seen, "middleware")]);
  const caught = [];
  async function order(job, { signal }) {
    signal.addEventListener("abort", () => seen.emit("signal", signal.reason.kind));
    try {
      return await job.wait("approval", { signal });
    } catch (error) {
      caught.push(error);
    }
  }
  const handle = (_, next) => next().catch((error) => void seen.emit("middleware", error.kind));
  const { pool, errors } = await working(context, json(), { order }, { handle });
  // With a time limit, a handler does not stay in memory for long.
  const task = await pool.enqueue("order", 0, { timeLimitMs: 2_000 });
  assert.deepEqual(await told, [["suspended"], ["suspended"]]);
  await task.signal("approval", "yes");
  assert.equal(await task.result(), "yes");
  assert.deepEqual([caught, errors], [[], []]);
});

test("typed kinds call each other in parallel, through middleware", LIMIT, async (context) => {
  const square = new TaskKind("square", { payload: typedJson(BigInt), result: typedJson(BigInt) });
  const handlers = {
    ...square.handler((n, job) => (job.tenant === "acme" ? n * n : 0n)),
    async sum(job) {
      const squares = await Promise.all([1n, 2n, 3n].map((n) => square.call(job, `square-${n}`, n)));
      return Number(squares.reduce((sum, each) => sum + each, 0n));
    },
  };
  const enqueue = ({ kind, options }, next) => next(kind === "square" ? { tenant: "acme" } : options);
  const { pool, errors } = await working(context, json(), handlers, { enqueue });
  assert.equal(await (await pool.enqueue("sum", 0)).result(), 14);
  assert.deepEqual(errors, []);
});

test("a handler that waits for the result of its child lends its room", LIMIT, async (context) => {
  const { pool } = await working(context, json(), {
    parent: async (job) => pool.task(await job.enqueue("child", 3)).result(),
    child: (job) => job.payload + 1,
  });
  assert.equal(await (await pool.enqueue("parent", 0)).result(), 4);
});

/** What the second attempt catches of a function that has thrown in the first. */
async function replayed(context, thrown) {
  let calls = 0;
  let caught;
  const { pool } = await working(context, json(), {
    async pay(job) {
      caught = await job
        .once("card", () => ++calls && Promise.reject(thrown))
        .then(assert.fail, (error) => error);
      await job.once("wallet", () => {});
      assert.equal(job.attempt, 2);
    },
  });
  await (await pool.enqueue("pay", 0, QUICK)).result();
  assert.equal(calls, 1);
  return caught;
}

test(
  "a caught error is replayed with its class and its fields, and without credentials",
  LIMIT,
  async (context) => {
    // Each call makes another class, as a new process does.
    const declare = () =>
      class CardError extends RangeError {
        #code = "stolen";
        response = { status: 402, headers: { a: "hunter2" }, body: "x".repeat(100_000) };
        get code() {
          return this.#code;
        }
        isFinal() {
          return this.code === "stolen";
        }
      };
    const Thrown = declare();
    const copy = await replayed(context, new Thrown("declined", { cause: new TypeError("inner") }));
    assert.ok(copy instanceof declare() && copy instanceof RangeError && copy.cause instanceof TypeError);
    assert.ok(!(copy instanceof class Other extends RangeError {}) && !(new Thrown() instanceof declare()));
    assert.deepEqual(
      [`${copy}`, copy.isFinal(), copy.response],
      ["RangeError: declined", true, { status: 402 }],
    );
    const aborted = await replayed(context, new DOMException("late", "TimeoutError"));
    assert.deepEqual(
      [aborted instanceof DOMException, `${aborted}`, aborted.code],
      [true, "TimeoutError: late", 23],
    );
  },
);

test("the body of a response is replayed at any depth, beside a large request", LIMIT, async (context) => {
  const request = Array.from({ length: 50 }, () => Array.from({ length: 50 }, () => ({})));
  const data = { error: { payment: { source: { checks: [{ cvc: "fail" }] } } } };
  class Reply {
    data = data;
    agent = { options: { tls: { key: "hunter2" } } };
    itself = this;
  }
  const copy = await replayed(context, Object.assign(new Error("402"), { request, response: new Reply() }));
  assert.deepEqual(copy.response.data, data);
  assert.doesNotMatch(JSON.stringify(copy), /hunter2/);
});

test("the headers of a copy are found in any case", () => {
  for (const headers of [new Headers({ "Retry-After": "3" }), new Map([["Retry-After", "3"]])]) {
    const copy = restoreError(storeError(Object.assign(new Error("429"), { response: { headers } })));
    assert.equal(copy.response.headers.get("RETRY-AFTER"), "3");
    assert.equal(copy.response.headers.get("absent"), headers.get("absent"));
  }
});

test("a thrown value that is no error is replayed", LIMIT, async (context) => {
  for (const thrown of ["no", 0, null, undefined, 7n, { code: 5, at: new Date(7), list: [1] }])
    assert.deepEqual(await replayed(context, thrown), thrown);
});

test("only the function whose error fails the handler runs again", LIMIT, async (context) => {
  for (const wrap of [
    (error) => error,
    (cause) => new Error("", { cause }),
    (error) => new AggregateError([error]),
    (error) => new SuppressedError(new Error(), error),
    (error) => new SuppressedError(error, new Error()),
  ]) {
    const calls = [];
    const { pool } = await working(context, json(), {
      async pay(job) {
        const step = (name) => job.once(name, () => assert.ok(calls.push(name) > 2));
        await step("card").catch(() => {});
        await step("wallet").catch(async (error) => {
          await job.once("apologise", () => {});
          throw wrap(error);
        });
      },
    });
    await (await pool.enqueue("pay", 0, QUICK)).result();
    assert.deepEqual(calls, ["card", "wallet", "wallet"]);
  }
});

test("each try of a function has the time-out", LIMIT, async (context) => {
  let calls = 0;
  const hang = () => new Promise(() => calls++);
  const { pool } = await working(context, json(), {
    async ship(job) {
      await assert.rejects(job.once("a", hang, { timeoutMs: 5 }), { kind: "timeout" });
      await assert.rejects(job.once("b", hang, { timeoutMs: 5, retries: 1 }), /timed out/);
      return job.once("c", () => calls, { timeoutMs: Infinity });
    },
  });
  assert.equal(await (await pool.enqueue("ship", 0, QUICK)).result(), 3);
});

test("a wait with a signal of its own stays in memory until that fires", LIMIT, async (context) => {
  const { pool } = await working(context, json(), {
    order: (job) => job.wait("never", { signal: AbortSignal.timeout(300) }).catch((error) => error.name),
  });
  assert.equal(await (await pool.enqueue("order", 0, { timeLimitMs: 60_000 })).result(), "TimeoutError");
});

test("wrong arguments are refused before anything is stored", LIMIT, async (context) => {
  const { pool } = await working(context, json(), {
    async order(job) {
      await assert.rejects(job.once("a", Promise.resolve(), { retries: 0 }), /takes a function/);
      await assert.rejects(job.once("a", assert.fail, { timeoutMs: "soon" }), TypeError);
      await assert.rejects(job.sleep("a", new Date()), /not a Date/);
      await assert.rejects(job.call("a", "child", 0, { timeoutMs: new Date() }), /not a Date/);
      return pool.task(job.id).checkpoints();
    },
  });
  assert.deepEqual(await (await pool.enqueue("order", 0, { retries: 0 })).result(), []);
});

test("the earlier outcome wins a race on a busy event loop", LIMIT, async (context) => {
  const client = await open(`memory://${crypto.randomUUID()}`);
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: text });
  const map = await client.map("m", { codec: text });
  const blockLoop = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6);
  const task = await pool.enqueue("race", "");
  await task.signal("approval", "approved");
  await pool.work({
    async race(job) {
      // After this, answers that are ready wait for turns of the loop. The signal is the last of them.
      blockLoop();
      const writes = Array.from({ length: 80 }, () => map.set("k", "v").then(blockLoop));
      const winner = await Promise.race([job.wait("approval"), job.sleep("limit", 1).then(() => "expired")]);
      await Promise.all(writes);
      return winner;
    },
  });
  assert.equal(await task.result(), "approved");
});
