// A worker for generated programs. At each line of its input it drains, and starts anew.

import { createInterface } from "node:readline";
import { json, open } from "@ponos/ponos";
import { PLAN, Run } from "./run.mjs";

const generated = await import("./generated.mjs");

async function program(job, { signal }) {
  const run = new Run(job);
  run.report("run");
  signal.addEventListener("abort", () => run.report("stop"));
  try {
    await generated[`program_${job.payload.program}`](job, run);
  } catch (error) {
    run.fail(error);
    throw error;
  } finally {
    run.hasEnded = true;
  }
  return run.seen;
}

function mail(job) {
  const run = new Run(job);
  run.report("mail", run.key(job.payload.name), job.id);
}

const handlers = {
  program,
  "compensating program": program,
  "detached child": (job) => job.wait("parent has ended").then(() => mail(job)),
  child: (job) => job.once(job.payload.name, new Run(job).step(job.payload.name, 0)),
  "failing child": (job) => job.giveUp("it cannot be done"),
  "endless child": (job) => job.wait("never"),
  mail,
};

const client = await open(PLAN.url);
const pool = await client.pool(PLAN.pool, { codec: json(), slots: PLAN.slots, leaseMs: PLAN.lease * 1000 });
// Otherwise a cancelled handler may begin a step to clean up.
const defaults = {
  program: { exactReplay: true },
  child: { exactReplay: true },
  "compensating program": { compensates: true },
};
const options = { concurrency: PLAN.concurrency, graceMs: 600_000, defaults };
let worker = await pool.work(handlers, options);
for await (const _ of createInterface({ input: process.stdin })) {
  const successor = await pool.work(handlers, options);
  await worker.close();
  worker = successor;
}
process.exit();
