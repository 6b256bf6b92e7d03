// Middleware around the calls that add tasks, and around handlers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, open, TaskKind } from "@ponos/ponos";

const LIMIT = { timeout: 600_000 };

async function opened(context) {
  const client = await open("memory://");
  context.after(() => client.close());
  return client.pool("p", { codec: json() });
}

test(
  "middleware runs in the order in which it was added, and can change a result",
  LIMIT,
  async (context) => {
    const [pool, seen] = [await opened(context), []];
    const named = (name) => ({
      enqueue: (_, next) => seen.push(name) && next(),
      handle: async (_, next) => `${name}(${await next()})`,
    });
    await pool
      .use(named("outer"))
      .use(named("inner"))
      .work({ echo: (job) => job.payload });
    assert.equal(await (await pool.enqueue("echo", "x")).result(), "outer(inner(x))");
    assert.deepEqual(seen, ["outer", "inner"]);
  },
);

test("middleware changes the options of every call that adds tasks", LIMIT, async (context) => {
  const [pool, seen] = [await opened(context), []];
  pool.use({
    async enqueue({ kind, payloads, options }, next) {
      seen.push(`${kind} ${payloads}`);
      await next({ ...options, key: `for ${kind}` });
    },
  });
  await pool.work({ key: (job) => job.key, parent: (job) => job.enqueue("key", 6) });
  const ids = [
    (await new TaskKind("key").enqueue(pool, 1)).id,
    ...(await pool.enqueueMany("key", [2, 3].values())).tasks,
    ...(await pool.enqueueBatch("key", [4], "key", 0)).tasks,
    await (await pool.enqueue("parent", 5)).result(),
  ];
  for (const id of ids) assert.equal(await pool.task(id).result(), "for key");
  assert.deepEqual(seen, ["key 1", "key 2,3", "key 4", "parent 5", "key 6"]);
});

test("a task that middleware refuses or forgets is an error for the caller", LIMIT, async (context) => {
  const pool = await opened(context);
  assert.throws(() => pool.use({ handler() {} }), TypeError);
  pool.use({
    enqueue({ kind }, next) {
      if (kind === "refused") throw new RangeError("not now");
      if (kind === "unawaited") next({ priority: -1 });
    },
  });
  await assert.rejects(pool.enqueue("refused", 0), /not now/);
  await assert.rejects(pool.enqueue("forgotten", 0), /neither called/);
  await assert.rejects(pool.enqueue("unawaited", 0), /priority/);
  assert.deepEqual(await pool.tasks("queued", 10), []);
});

test("middleware sees what a handler throws, and what it throws is a failure", LIMIT, async (context) => {
  const pool = await opened(context);
  pool.use({ handle: (_, next) => next().catch((error) => Promise.reject(`seen: ${error.message}`)) });
  await pool.work({ fail: () => assert.fail("no ink") }, { onError: () => {} });
  await assert.rejects((await pool.enqueue("fail", 0, { retries: 0 })).result(), /seen: no ink/);
});
