// Runs one story on BullMQ and on the installed npm package, on one Redis. The calls under test are the lines of docs/coming-from.md.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { setTimeout as pause } from "node:timers/promises";
import { FlowProducer, Queue, QueueEvents, Worker } from "bullmq";
import { LINES, runLine } from "../../../bindings-node/tests/bullmq_table.mjs";
import { startRedis } from "./redis.mjs";

/** How long anything may take that must happen. */
export const PATIENCE_MS = 120_000;

/** A time that does not pass during a test. */
export const HOUR_MS = 3_600_000;

/** A little more than the default grace of a worker, and than what one priority is worth. */
export const OVER_HALF_A_MINUTE_MS = 32_000;

const installed = createRequire(new URL("../../../target/installed/node/", import.meta.url));
const { json, open, setLogger } = installed("@ponos/ponos");

// Most stories have a handler that fails.
setLogger(() => {}, "error");
console.error = () => {};

/** Waits until `look` returns something true, and returns that. */
export async function until(look) {
  for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await pause(25)) {
    const seen = await look();
    if (seen) return seen;
  }
  assert.fail(`it never became true: ${look}`);
}

/** A handler that always fails. */
export function fail() {
  throw new Error("no mail server");
}

/** Handlers that wait at `pass` until `open` is called. */
export function gate() {
  let open;
  const opened = new Promise((resolve) => {
    open = resolve;
  });
  const state = { entered: 0, open, pass };
  async function pass() {
    state.entered += 1;
    await opened;
  }
  return state;
}

async function onBullmq(server, story) {
  const connection = { host: "127.0.0.1", port: server.port };
  const opened = [];
  const own = (closable) => {
    opened.unshift(closable);
    return closable;
  };
  const newQueue = (options) => own(new Queue("jobs", { connection, ...options }));
  try {
    const events = own(new QueueEvents("jobs", { connection, lastEventId: "0" }));
    await events.waitUntilReady();
    return await story({
      queue: newQueue(),
      newQueue,
      events,
      newFlow: () => own(new FlowProducer({ connection })),
      work: (handler, options) => own(new Worker("jobs", handler, { connection, ...options })),
      reaches: (job, state) => until(async () => (await job.getState()) === state),
    });
  } finally {
    // After a failure a handler may still wait at its gate, so workers are closed by force.
    for (const closable of opened) await closable.close(true);
  }
}

async function onPonos(server, rows, story) {
  const client = await open(`redis://127.0.0.1:${server.port}`);
  try {
    const jobs = await client.pool("jobs", { codec: json() });
    const lines = rows.map(
      (row) => (variables) => runLine(LINES.get(row), { client, jobs, json, ...variables }),
    );
    const reaches = (task, state) => until(async () => (await task.info()).state === state);
    return await story({ client, jobs, json, open, line: lines[0], lines, reaches });
  } finally {
    await client.close();
  }
}

/** All that `compare` was given. */
export const comparisons = [];

/**
 * Declares a test of some `rows` of the page. The stories `bullmq` and `ponos` return their effects.
 * Both have to have those in `same`. `differs` has the others, each as a pair of BullMQ's and ours.
 */
export function compare(name, comparison) {
  comparisons.push({ name, ...comparison });
}

/** Runs both stories of a comparison, and checks their effects. */
export async function run({ rows, bullmq, ponos, same = {}, differs = {} }, context) {
  const expected = (side) => ({
    ...same,
    ...Object.fromEntries(Object.entries(differs).map(([effect, pair]) => [effect, pair[side]])),
  });
  const server = await startRedis(context);
  const stories = [bullmq && onBullmq(server, bullmq), onPonos(server, rows, ponos)];
  // A failure ends the server. If the other story were still running, its client would try to reconnect for ever.
  await Promise.allSettled(stories);
  const [theirs, ours] = await Promise.all(stories);
  assert.deepEqual({ bullmq: theirs, ponos: ours }, { bullmq: bullmq && expected(0), ponos: expected(1) });
}
