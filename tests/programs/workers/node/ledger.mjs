// The role `ledger`: see ponos_testing/ledger.py.

import { writeSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { open, Step } from "@ponos/ponos";

const LEASE = 1000;
const PAUSE = 50;
const [url, name] = process.argv.slice(2);

const say = (...words) => writeSync(1, `${words.join(" ")}\n`);

const shop = (await open(url)).scope("shop");
const counts = await shop.map("counts");
const stream = await shop.stream("events");
const pool = await shop.pool("jobs", { leaseMs: LEASE });

const hasParts = name.endsWith("parts");
const note = async (key) => void (await counts.set(Buffer.from(key).toString(), Buffer.from("1")));
const count = (key) => new Step().map(counts.txn().incr(Buffer.from(key).toString()));
await stream.serve(
  "group",
  (event) => (hasParts ? note(event.payload) : event.ackWith(count(event.payload))),
  {
    from: "first",
    leaseMs: LEASE,
    backoffMs: [PAUSE],
  },
);
await pool.work({
  count: (job) => (hasParts ? note(job.payload) : job.doneWith(Buffer.of(), count(job.payload))),
});

const calls = {
  task: (key) =>
    pool.enqueue("count", Buffer.from(key), {
      tenant: hasParts ? key : "",
      retries: 100,
      retryAfterMs: PAUSE,
    }),
  event: (key) => stream.publish("count", Buffer.from(key), { key }),
  write: (key) => counts.incr(key),
};
process.stdin.resume();
for (let number = 0; !process.stdin.readableEnded; number++) {
  for (const [sort, call] of Object.entries(calls)) {
    const key = `${sort}-${name}-${number}`;
    await call(key).then(
      () => say("acknowledged", key),
      (error) => say(error.maybeApplied ? "unknown" : "refused", key, error.kind),
    );
  }
  await setTimeout(PAUSE);
}
say("quiet");
