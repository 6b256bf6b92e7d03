// The option `retryIf` of a worker says which errors get the retries of their task.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { json, open } from "@ponos/ponos";

class Declined extends Error {}

function raise(error) {
  throw error;
}

/** Runs a task with three retries to its end, and returns its info. */
async function ended(context, charge, workOptions, taskOptions) {
  const client = await open("memory://");
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json() });
  await pool.work({ charge }, { onError: () => {}, ...workOptions });
  const task = await pool.enqueue("charge", "ann", { retries: 3, retryAfterMs: 0, ...taskOptions });
  await task.result().catch(() => {});
  return await task.info();
}

const declinedAtSecond = (job) => raise(job.attempt === 2 ? new Declined("no funds") : new Error("busy"));

for (const [what, retryIf] of [
  ["its answer", (error) => !(error instanceof Declined)],
  ["its promise", async (error) => !(error instanceof Declined)],
]) {
  test(`${what} ends the retries, and the task keeps the error`, async (context) => {
    const { state, starts, error } = await ended(context, declinedAtSecond, { retryIf });
    assert.deepEqual({ state, starts }, { state: "dead", starts: 2 });
    assert.match(error, /no funds/);
  });
}

test("it adds no retries", async (context) => {
  const { state, starts } = await ended(context, declinedAtSecond, { retryIf: () => true });
  assert.deepEqual({ state, starts }, { state: "dead", starts: 4 });
});

test("it gets the error and the job, and onError hears of the error too", async (context) => {
  const [thrown, calls] = [new Declined("no funds"), []];
  const note = (name) => (error, job) => void calls.push([name, error, job.payload]);
  await ended(context, () => raise(thrown), { retryIf: note("retryIf"), onError: note("onError") });
  assert.deepEqual(calls, [
    ["retryIf", thrown, "ann"],
    ["onError", thrown, "ann"],
  ]);
});

test("if it throws, that is printed and the task keeps its retries", async (context) => {
  const printed = context.mock.method(console, "error", () => {});
  const { starts, error } = await ended(context, declinedAtSecond, {
    retryIf: () => raise(new Error("typo")),
  });
  assert.equal(starts, 4);
  assert.match(error, /busy/);
  assert.match(printed.mock.calls.map((call) => call.arguments).join(), /retryIf failed.*typo/);
});

test("it is not asked about a suspension", async (context) => {
  const { state } = await ended(context, (job) => job.sleep("nap", 200), { retryIf: () => false });
  assert.equal(state, "done");
});

test("it is not asked about a handler that its time limit has stopped", async (context) => {
  const hang = (_job, { signal }) => once(signal, "abort").then(() => signal.throwIfAborted());
  const { failures } = await ended(context, hang, { retryIf: () => false }, { timeLimitMs: 20 });
  assert.equal(failures, 4);
});
