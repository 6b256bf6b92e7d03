// Whatever a handler throws or returns, its task ends and its worker goes on.

import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { format, inspect } from "node:util";
import { bytes, joinRing, json, open, text } from "@ponos/ponos";

const LIMIT = { timeout: 600_000 };

function raise(thrown) {
  throw thrown;
}

/** Runs a task with this handler, then a healthy one on the same worker. Returns the info of the first. */
async function outcome(handler, { codec = text, retries = 0, ...options } = { onError: () => {} }) {
  const client = await open("memory://");
  try {
    const pool = await client.pool("p", { codec });
    const payload = codec === bytes ? Buffer.from("x") : "x";
    await pool.work({ odd: handler, healthy: () => payload }, { concurrency: 1, ...options });
    const task = await pool.enqueue("odd", payload, { retries, retryAfterMs: 1 });
    await assert.rejects(task.result(), { code: "PONOS_CONFLICT" });
    await (await pool.enqueue("healthy", payload)).result();
    return await task.info();
  } finally {
    await client.close();
  }
}

const revoked = Proxy.revocable({}, {});
revoked.revoke();
const unshowable = { toString: () => raise(new Error("no")), [inspect.custom]: () => raise(revoked.proxy) };

for (const [what, thrown, shown] of [
  ["an object", { status: 503, body: { retry: true } }, /status: 503, body: \{ retry: true/],
  ["an object without a prototype", Object.assign(Object.create(null), { code: 7 }), /code: 7/],
  ["an object that refuses to be shown", unshowable, /a thrown object that cannot be shown/],
  ["a revoked proxy", revoked.proxy, /Proxy|cannot be shown/],
  ["undefined", undefined, /undefined/],
  ["a symbol", Symbol("odd"), /Symbol\(odd\)/],
  ["empty text", "", /^/],
  ["half of a surrogate pair", new Error("half \ud83d"), /half \ufffd/],
  ["long text that is cut inside of a pair", `x${"😀".repeat(1 << 20)}`, /x😀/],
  ["an error with a cause", new Error("outer", { cause: new Error("inner") }), /Error: outer\n +at .*inner/s],
  ["an error with a later message", Object.assign(new Error("new"), { stack: "Error: old" }), /Error: new\n/],
]) {
  test(`a handler that throws ${what} has failed`, LIMIT, async () => {
    const { state, error } = await outcome(() => raise(thrown));
    assert.equal(state, "dead");
    assert.match(error, shown);
  });
}

test("a thenable that throws, or settles twice, has failed once", LIMIT, async () => {
  const twice = (resolve, reject) => [reject("odd"), resolve("x"), raise("late")];
  for (const then of [{ get: () => raise("odd") }, { value: () => raise("odd") }, { value: twice }]) {
    // biome-ignore lint/suspicious/noThenProperty: it is meant to be a thenable
    const { error, starts } = await outcome(() => Object.defineProperty({}, "then", then));
    assert.deepEqual([error.includes("odd"), starts], [true, 1]);
  }
});

test("a result that cannot be encoded gives the task up without a retry", LIMIT, async () => {
  const circle = {};
  circle.next = circle;
  const detached = new Uint8Array(8);
  structuredClone(detached.buffer, { transfer: [detached.buffer] });
  for (const [codec, result] of [
    [json(), 1n],
    [json(), circle],
    [json(), { toJSON: () => raise(unshowable) }],
    [text, 7],
    [text, "half \ud83d"],
    [bytes, detached],
  ]) {
    const told = [];
    const { state, error, starts } = await outcome(() => result, {
      codec,
      retries: 3,
      onError: (e) => told.push(e),
    });
    assert.deepEqual([state, starts, told.length], ["dead", 1, 1]);
    assert.match(error, /its result cannot be encoded/);
  }
});

test("the caller of a command hears that its result cannot be encoded", LIMIT, async (context) => {
  const ring = await joinRing("ring://127.0.0.1:0?timeout=60s");
  context.after(() => ring.close());
  const store = await ring.store("s", { codec: text });
  await store.register({ odd: () => 7 }, { onError: () => {} });
  await assert.rejects(store.execute("odd", "key", ""), /its result cannot be encoded/);
});

test("the handler of a command may return nothing", LIMIT, async (context) => {
  const ring = await joinRing("ring://127.0.0.1:0?timeout=60s");
  context.after(() => ring.close());
  const store = await ring.store("s", { codec: json() });
  await store.register({ quiet: () => {} });
  assert.deepEqual(await store.execute("quiet", "key", 1), [undefined]);
});

test("an onError that fails ends nothing", LIMIT, async (context) => {
  const printed = context.mock.method(console, "error", format);
  for (const onError of [() => raise(unshowable), () => Promise.reject(revoked.proxy), "no function"])
    await outcome(() => raise("odd"), { onError });
  assert.equal(printed.mock.calls.filter(({ result }) => result.startsWith("onError failed")).length, 3);
});

test("the text of a failure cannot forge a line of the log", LIMIT, async (context) => {
  const printed = context.mock.method(console, "error", format);
  await outcome(() => raise(new Error("one\nforged\r\u001b[2J %s")), {});
  assert.match(printed.mock.calls[0].result, /failed: Error: one\\nforged\\r\\x1B\[2J %s\n +at /);
});

for (const setter of ["handler", "middleware"]) {
  test(`a failure is logged once, in the context that its ${setter} has set`, LIMIT, async (context) => {
    const user = new AsyncLocalStorage();
    const users = ["ann", "bob", "eve", "joe"];
    const logged = [];
    const inherited = [];
    for (const level of ["warn", "error"]) {
      context.mock.method(console, level, (...parts) => {
        const found = /handler.* failed.*Error: (\w+)/.exec(format(...parts));
        if (found) logged.push([found[1], user.getStore()]);
      });
    }
    const client = await open("memory://?timeout=60s");
    context.after(() => client.close());
    const pool = await client.pool("p", { codec: text });
    if (setter === "middleware") pool.use({ handle: (job, next) => user.run(job.payload, next) });
    const odd = async ({ payload }) => {
      if (setter === "handler") {
        inherited.push(user.getStore());
        user.enterWith(payload);
      }
      await null;
      throw new Error(payload);
    };
    const tasks = await Promise.all(users.map((name) => pool.enqueue("odd", name, { retries: 0 })));
    await pool.work({ odd }, { concurrency: 2 });
    await Promise.allSettled(tasks.map((task) => task.result()));
    assert.deepEqual(
      logged.sort(),
      users.map((name) => [name, name]),
    );
    assert.deepEqual(inherited.filter(Boolean), []);
  });
}

for (const [what, result] of [
  ["cannot be encoded", new Map([["ann", 1n]])],
  ["is too large", "x".repeat(16 << 20)],
]) {
  for (const [whose, workOptions, taskOptions] of [
    ["task", {}, { keepResult: false }],
    ["kind", { defaults: { odd: { keepResult: false } } }, {}],
  ]) {
    test(`a result that ${what} is no failure if its ${whose} keeps none`, LIMIT, async (context) => {
      const client = await open("memory://");
      context.after(() => client.close());
      const pool = await client.pool("p", { codec: json() });
      const heard = [];
      await pool.work({ odd: () => result }, { ...workOptions, onError: (error) => heard.push(error) });
      const task = await pool.enqueue("odd", null, taskOptions);
      assert.equal(await task.result(), undefined);
      assert.deepEqual(heard, []);
    });
  }
}

test("a result that is not kept has to be encoded for a task that follows", LIMIT, async (context) => {
  const client = await open("memory://");
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json() });
  const task = await pool.enqueue("odd", null, { keepResult: false });
  await pool.enqueue("next", null, { after: [task.id] });
  await pool.work({ odd: () => 1n }, { onError: () => {} });
  await assert.rejects(task.result(), /cannot be encoded/);
});
