// The copy of a step's error takes the branch of the original, or the run says that it may not.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { json, open, setLogger } from "@ponos/ponos";
import { restoreError, storeError } from "./stored_error.mjs";

const LIMIT = { timeout: 120_000 };

/** A copy of the error as another process has stored it, where `edit` says what was different; and the doubts about it. */
function fromElsewhere(error, edit = (text) => text) {
  const stored = edit(storeError(error).replaceAll(/"[0-9a-f]{12}\//g, '"elsewhere/'));
  const doubts = [];
  const catcher = { run: {}, doubt: (reason) => doubts.push(reason) };
  return { copy: restoreError(stored, assert.fail, catcher), doubts };
}

async function started(context, order, workflow) {
  const client = await open(`memory://${crypto.randomUUID()}?replay=always`);
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json() });
  await pool.work({ order }, { defaults: { order: { workflow } } });
  return await pool.enqueue("order", 0);
}

const caught = (job, error, options) =>
  job.once("pay", () => Promise.reject(error), options).catch((copy) => copy);

test("a copy is no instance of an unrelated class of the same name", LIMIT, async (context) => {
  const users = class NotFound extends Error {};
  const stock = class NotFound extends Error {};
  const seen = [];
  async function order(job) {
    const copy = await caught(job, new stock(), { retries: 0 });
    seen.push(`${copy instanceof users} ${copy instanceof stock}`);
    await job.sleep("nap", 200);
  }
  await (await started(context, order, true)).result();
  assert.ok(seen.length > 1);
  assert.deepEqual(new Set(seen), new Set(["false true"]));
});

test("the run that has thrown an error tells the classes of one factory apart", () => {
  const [one, other] = [1, 2].map(() => class Made extends Error {});
  const run = {};
  const copy = restoreError(storeError(new one(), run), assert.fail, { run, doubt: assert.fail });
  assert.deepEqual([copy instanceof other, copy instanceof one], [false, true]);
});

test("another process tells classes of one name apart by their source, or doubts", () => {
  const plain = class Missing extends Error {};
  const twin = class Missing extends Error {};
  const coded = class Missing extends Error {
    code = 404;
  };
  const told = fromElsewhere(new coded());
  assert.deepEqual([told.copy instanceof plain, told.copy instanceof coded, told.doubts], [false, true, []]);
  const { copy, doubts } = fromElsewhere(new plain());
  assert.ok(copy instanceof twin);
  assert.match(doubts.join(), /several classes are named Missing/);
});

test("a class that is still there causes no doubt, also as 0.4.0 has stored it", () => {
  class Refusal extends Error {}
  class Stolen extends Refusal {}
  class Late extends Error {}
  const classes = ["Stolen", "Refusal", "Error", "Object"];
  const stored = JSON.stringify({ node: { kind: "error", classes, name: "Error", text: "", fields: {} } });
  const copy = restoreError(stored, assert.fail, { run: {}, doubt: assert.fail });
  assert.deepEqual(
    [copy instanceof Late, copy instanceof Refusal, copy instanceof Stolen],
    [false, true, true],
  );
});

test("a name that a minifier has given to another class causes a doubt", () => {
  class a extends Error {
    name = "CardDeclined";
  }
  class b extends Error {
    name = "OutOfStock";
  }
  const { copy, doubts } = fromElsewhere(new a(), (text) => text.replace('["a"', '["b"'));
  assert.equal(copy instanceof b, false);
  assert.match(doubts.join(), /class b is renamed/);
});

/** A handler that catches the error of an earlier release, where its class had another name. */
function afterRename(shipped, options) {
  class Declined extends Error {}
  const { copy } = fromElsewhere(new Declined(), (text) => text.replace("Declined", "Earlier"));
  return async (job) => {
    const isDeclined = (await caught(job, copy, options)) instanceof Declined;
    await job.sleep("review", 200);
    if (!isDeclined) await job.once("ship", () => shipped.push(1));
  };
}

test("a workflow stops if the class of its error is renamed", LIMIT, async (context) => {
  const shipped = [];
  const task = await started(context, afterRename(shipped, { retries: 0 }), true);
  while (!["diverged", "done"].includes((await task.info()).state)) await setTimeout(10);
  assert.match((await task.info()).error, /class Earlier is renamed/);
  assert.deepEqual(shipped, []);
});

test("any other handler is warned if the class of its error is renamed", LIMIT, async (context) => {
  const warnings = [];
  setLogger(({ message }) => warnings.push(message), "warn");
  context.after(() => setLogger());
  await (await started(context, afterRename([]), false)).result();
  assert.match(warnings.join(), /may take another branch .* class Earlier is renamed/);
});

test("a copy has the headers about limits on tokens, and no token", LIMIT, async (context) => {
  const limits = { "x-ratelimit-remaining-tokens": "0", "x-ratelimit-reset-tokens": "6m0.5s" };
  const all = { ...limits, "x-ratelimit-bypass-tokens": "hunter2", "x-ratelimit-token": "1234" };
  for (const headers of [all, new Headers(all), new Map(Object.entries(all))]) {
    const error = Object.assign(new Error("429"), { headers });
    async function order(job) {
      const { headers } = await caught(job, error, { retries: 0 });
      return headers instanceof Headers ? Object.fromEntries(headers) : { ...headers };
    }
    assert.deepEqual(await (await started(context, order, true)).result(), limits);
  }
});

test("a copy has the values of Temporal, and sets and maps without their secrets", LIMIT, async (context) => {
  const zoned = Temporal.ZonedDateTime.from("2030-01-01T00:00:00.123456789[Europe/Paris][u-ca=hebrew]");
  const times = [zoned, zoned.toInstant(), zoned.toPlainDate(), zoned.toPlainTime()];
  const pause = Temporal.Duration.from({ milliseconds: 1500 });
  const ids = new Set([2n, "a"]);
  const by = new Map().set("b", new Date(0)).set(null, ids).set(1, 2);
  const error = Object.assign(new Error(), { times, pause, ids, by: new Map(by).set("password", "s") });
  let copy;
  async function order(job) {
    copy = await caught(job, error, { retries: 0 });
  }
  await (await started(context, order, true)).result();
  assert.ok(times.every((time, at) => copy.times[at].equals(time)));
  assert.deepEqual([copy.pause.milliseconds, copy.pause.total("seconds")], [1500, 1.5]);
  assert.deepEqual([copy.ids, [...copy.by]], [ids, [...by]]);
});

test("a value of Temporal is stored with the fields that 0.4.0 reads", () => {
  const stored = storeError({ until: Temporal.Instant.fromEpochMilliseconds(7) });
  const earlier = JSON.stringify(JSON.parse(stored), (key, part) => (key === "temporal" ? undefined : part));
  assert.equal(restoreError(earlier, assert.fail).until.epochMilliseconds, 7);
});

test("a SuppressedError is built in, so no process has to search for its class", () => {
  const stored = storeError(new SuppressedError(new RangeError(), new TypeError()));
  const copy = restoreError(stored, assert.fail);
  assert.ok(copy instanceof SuppressedError && copy.suppressed instanceof TypeError);
  assert.equal(JSON.parse(stored).node.marks, undefined);
});
