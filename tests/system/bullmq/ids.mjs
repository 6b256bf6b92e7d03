// The rows about ids, duplicates and retention.

import { setTimeout as pause } from "node:timers/promises";
import { compare, fail, gate, until } from "./sides.mjs";

const ENDINGS = { succeeds: () => {}, fails: fail };

/** Adds one job twice while it waits, once while it runs, and twice after its end. Returns the runs and the refusals. */
async function addAgainAndAgain({ add, startWorker, isIdle }, end) {
  const held = gate();
  const refusals = [];
  const addOnce = () => add().catch((error) => refusals.push(error.kind));
  await addOnce();
  await addOnce();
  await startWorker(() => held.pass().then(end));
  await until(() => held.entered);
  await addOnce();
  held.open();
  for (let round = 0; round < 2; round++) {
    await until(isIdle);
    await addOnce();
  }
  await until(isIdle);
  return { runs: held.entered, refusals };
}

function compareDuplicates(name, row, options, effects) {
  for (const [ending, end] of Object.entries(ENDINGS)) {
    compare(`${name}, if the job ${ending}`, {
      rows: [row],
      bullmq({ queue, work }) {
        const isIdle = async () => (await queue.getJobCountByTypes("waiting", "active")) === 0;
        const add = () => queue.add("send", "ann", options);
        return addAgainAndAgain({ add, startWorker: work, isIdle }, end);
      },
      ponos({ jobs, line }) {
        const isIdle = async () => (await jobs.counts()).every((each) => each.waiting + each.running === 0);
        const startWorker = (send) => jobs.work({ send }, { defaults: { send: { retries: 0 } } });
        return addAgainAndAgain({ add: line, startWorker, isIdle }, end);
      },
      ...effects,
    });
  }
}

compareDuplicates(
  "an id stays taken after the end",
  '{ jobId: "scan" }',
  { jobId: "scan" },
  { same: { runs: 1, refusals: [] } },
);

compareDuplicates(
  "the id of a removed job is free after the end",
  '{ jobId: "scan", removeOnComplete: true, removeOnFail: true }',
  { jobId: "scan", removeOnComplete: true, removeOnFail: true },
  { same: { runs: 3, refusals: [] } },
);

compareDuplicates(
  "a duplicate is refused until the end, and not ignored",
  '{ deduplication: { id: "scan" } }',
  { deduplication: { id: "scan" } },
  { same: { runs: 3 }, differs: { refusals: [[], ["conflict", "conflict"]] } },
);

compare("the id of another kind is refused", {
  rows: ['{ jobId: "scan" }'],
  async bullmq({ queue }) {
    await queue.add("other", "bob", { jobId: "scan" });
    await queue.add("send", "ann", { jobId: "scan" });
    return { kept: (await queue.getJob("scan")).name, refusal: undefined };
  },
  async ponos({ jobs, line }) {
    const first = await jobs.enqueue("other", "bob", { taskId: "scan" });
    const refusal = await line().catch((error) => error.kind);
    return { kept: (await first.info()).kind, refusal };
  },
  same: { kept: "other" },
  differs: { refusal: [undefined, "conflict"] },
});

compare("of many calls that reuse an id at once, one adds a job; the ended one was kept until then", {
  rows: ['{ jobId: "scan", removeOnComplete: true, removeOnFail: true }'],
  async bullmq({ queue, work }) {
    const add = () => queue.add("send", "ann", { jobId: "scan", removeOnComplete: true, removeOnFail: true });
    let runs = 0;
    await add();
    const worker = work(async () => runs++);
    await until(() => runs);
    await worker.close();
    const wasKept = (await queue.getJob("scan")) !== undefined;
    await Promise.all(Array.from({ length: 20 }, add));
    return { wasKept, added: await queue.getWaitingCount() };
  },
  async ponos({ jobs, line }) {
    const worker = await jobs.work({ send: () => {} });
    const first = await line();
    await first.result();
    await worker.close();
    const wasKept = (await first.info()).state === "done";
    const tasks = await Promise.all(Array.from({ length: 20 }, () => line()));
    return { wasKept, added: tasks.filter((task) => task.isNew).length };
  },
  same: { added: 1 },
  differs: { wasKept: [false, true] },
});

for (const [ending, end] of Object.entries(ENDINGS)) {
  compare(`a job that ${ending} is removed at its age`, {
    rows: ["{ removeOnComplete: { age }, removeOnFail: { age } }"],
    async bullmq({ queue, work, events }) {
      const add = () => queue.add("send", "ann", { removeOnComplete: { age: 1 }, removeOnFail: { age: 1 } });
      work(async () => end());
      const { id } = await add();
      // BullMQ removes old jobs when a later one ends.
      const isRemoved = await until(async () => {
        await pause(200);
        await (await add()).waitUntilFinished(events).catch(() => {});
        return (await queue.getJob(id)) === undefined;
      });
      return { isRemoved };
    },
    async ponos({ jobs, line }) {
      await line({ send: end, age: 1 });
      const task = await jobs.enqueue("send", "ann", { retries: 0 });
      const isGone = () =>
        task.info().then(
          () => false,
          (error) => error.kind === "not_found",
        );
      return { isRemoved: await until(isGone) };
    },
    same: { isRemoved: true },
  });
}
