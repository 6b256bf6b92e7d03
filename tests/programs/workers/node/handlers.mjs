// The role `handlers`: see tests/system/handlers/deployment.py.

import { existsSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { open, Step } from "@ponos/ponos";

const TICK = 20;
const leaseMs = Number(process.env.LEASE);
const graceMs = Number(process.env.GRACE);

const client = await open(process.env.URL);
const scope = client.scope("shop");
const totals = await scope.map("totals");
const stream = await scope.stream("events");
const pool = await scope.pool("jobs", { leaseMs });

/** @param {import("@ponos/ponos").HandlerContext} context */
async function act(given, { signal }) {
  const [verb, name, ...rest] = Buffer.from(given.payload).toString().split(" ");
  const say = (what, detail) => console.log(`${process.env.SERVICE} ${what} ${name} ${detail}`);
  say("began", given.count ?? given.attempt);
  if (verb === "fail") throw new Error(rest.join(" "), { cause: new Error(rest.join(" ")) });
  if (verb === "nap") {
    await setTimeout(300);
  } else if (verb === "block") {
    while (!existsSync("gate")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TICK);
    say("asked", signal.aborted ? given.stopReason : "none");
  } else {
    while (!existsSync("gate")) {
      say("holds", given.stopReason ?? "none");
      await setTimeout(TICK, null, { signal });
    }
  }
  if (verb === "write") {
    const step = new Step().map(totals.txn().incr("n"));
    if (given.kind === "resident") await given.receive();
    await (given.kind === "task" ? given.doneWith(Buffer.of(), step) : given.ackWith(step));
  }
  say("ended", "well");
}

const serving = await stream.serve("group", act, {
  from: "first",
  leaseMs,
  graceMs,
  maxDeliver: 2,
  deadLetter: "dead",
});
const worker = await pool.work(
  { task: act, timed: act, resident: act, poller: act },
  {
    graceMs,
    concurrency: process.env.NARROW ? 1 : 64,
    defaults: { timed: { timeLimitMs: 1000 }, poller: { cancelOnStop: true } },
  },
);
await text(process.stdin);
await Promise.all([serving.close(), worker.close()]);
await client.close();
