// Handlers that each set their user, and fail when all have done so.

import { setTimeout } from "node:timers/promises";
import { json, open } from "@ponos/ponos";
import * as Sentry from "@sentry/node";
import { tracked, work } from "./tracked.mjs";

const [way, ...users] = process.argv.slice(2);
const POLL_MS = 10;
const begun = new Set();

function fail(user) {
  throw new Error(user);
}

async function handler(given) {
  const payload = way === "stream" ? given.value : given.payload;
  Sentry.setUser({ id: payload });
  begun.add(payload);
  while (begun.size < users.length) await setTimeout(POLL_MS);
  fail(payload);
}

const client = await open("memory://?timeout=60s&replay=always");
if (way === "stream") {
  const stream = await client.stream("users", { codec: json() });
  const serving = await stream.serve("group", tracked(handler), { concurrency: users.length, maxDeliver: 1 });
  for (const user of users) await stream.publish("joined", user);
  while (serving.counts().failed < users.length) await setTimeout(POLL_MS);
} else {
  const pool = await client.pool("mails", { codec: json() });
  await work(pool, { handler, suspends: (job) => job.sleep("nap", POLL_MS) });
  await (await pool.enqueue("suspends", null)).result();
  for (const user of users) {
    if (way === "resident") await pool.dispatch("handler", user, user, { retryAfterMs: 3_600_000 });
    else await pool.enqueue("handler", user, { retries: 0 });
  }
  const hasAllFailures = ({ dead, retrying }) => Number(dead + retrying) === users.length;
  while (!(await pool.info()).kinds.some(hasAllFailures)) await setTimeout(POLL_MS);
}
await client.close();
await Sentry.close();
