// A worker for declared programs. A line of its input lets standing runs go on, or else drains it.

import { createInterface } from "node:readline";
import { json, open } from "@ponos/ponos";
import { Run } from "./run.mjs";
import { PLAN, World } from "./world.mjs";

async function program(job) {
  const run = new Run(job);
  run.report("run");
  try {
    await run.block(PLAN.programs[run.case]);
  } finally {
    run.hasEnded = true;
  }
  return run.seen;
}

function child(job) {
  return job.once("act", () => new World(job).act({ effect: job.payload.effect, label: "act" }));
}

const handlers = {
  program,
  child,
  mail: child,
  "failing child": (job) => job.giveUp("it cannot be done"),
  "endless child": (job) => job.wait("never"),
};

const client = await open(PLAN.url);
const pool = await client.pool(PLAN.pool, { codec: json(), slots: PLAN.slots, leaseMs: PLAN.lease * 1000 });
const defaults = PLAN.declared ? { program: { workflow: true }, child: { workflow: true } } : {};
const options = { concurrency: PLAN.concurrency, graceMs: 600_000, defaults };
let worker = await pool.work(handlers, options);
for await (const line of createInterface({ input: process.stdin })) {
  if (line === "release") {
    World.releases += 1;
    continue;
  }
  const successor = await pool.work(handlers, options);
  await worker.close();
  worker = successor;
}
await worker.close();
process.exit();
