// The rows about flows.

import { compare, fail } from "./sides.mjs";

const FLOW = 'flow.add({ name: "album", children })';
const VALUES = "job.getChildrenValues()";

/** Resizes a picture, unless it is in `broken`. */
const resizeUnless = (broken) => (picture) => (broken.has(picture) ? fail() : picture * 10);

async function flowOfBullmq({ newFlow, work, queue, events }, broken, opts) {
  const resize = resizeUnless(broken);
  const children = [1, 2].map((data) => ({ name: "resize", queueName: "jobs", data, opts }));
  const tree = await newFlow().add({ name: "album", queueName: "jobs", data: "holidays", children });
  work(async (job) =>
    job.name === "resize"
      ? resize(job.data)
      : [job.data, Object.values(await job.getChildrenValues()).sort()],
  );
  for (const child of tree.children) await child.job.waitUntilFinished(events).catch(() => {});
  await (await queue.add("resize", 3)).waitUntilFinished(events);
  return tree;
}

async function flowOfPonos({ jobs, lines: [add, values] }, broken) {
  const resize = resizeUnless(broken);
  const batch = await add();
  await jobs.work(
    {
      resize: (job) => resize(job.payload),
      album: async (job) => [job.payload, (await values({ job })).map((value) => value ?? "nothing")],
    },
    { concurrency: 1, defaults: { resize: { retries: 0 } } },
  );
  const children = batch.tasks.map((id) => jobs.task(id));
  for (const child of children) await child.result().catch(() => {});
  await (await jobs.enqueue("resize", 3)).result();
  return { parent: jobs.task(batch.last), children };
}

compare("a parent gets the results of its children", {
  rows: [FLOW, VALUES],
  async bullmq(side) {
    const { job } = await flowOfBullmq(side, new Set());
    return { album: await job.waitUntilFinished(side.events) };
  },
  async ponos(side) {
    const { parent } = await flowOfPonos(side, new Set());
    return { album: await parent.result() };
  },
  same: { album: ["holidays", [10, 20]] },
});

compare("a parent waits while a child has failed, and runs when that is mended", {
  rows: [FLOW, VALUES],
  async bullmq(side) {
    const broken = new Set([1]);
    const { job, children } = await flowOfBullmq(side, broken);
    const hasWaited = await job.isWaitingChildren();
    broken.clear();
    await children[0].job.retry();
    return { hasWaited, album: await job.waitUntilFinished(side.events) };
  },
  async ponos(side) {
    const broken = new Set([1]);
    const { parent, children } = await flowOfPonos(side, broken);
    const { starts, ended } = await parent.info();
    broken.clear();
    await children[0].resume();
    return { hasWaited: starts === 0 && ended === undefined, album: await parent.result() };
  },
  same: { hasWaited: true, album: ["holidays", [10, 20]] },
});

compare("a parent that ignores failures runs, and the failed child keeps its place", {
  rows: ["children with ignoreDependencyOnFailure", VALUES],
  async bullmq(side) {
    const { job } = await flowOfBullmq(side, new Set([1]), { ignoreDependencyOnFailure: true });
    const [payload, values] = await job.waitUntilFinished(side.events);
    return { payload, values };
  },
  async ponos(side) {
    const { parent } = await flowOfPonos(side, new Set([1]));
    const [payload, values] = await parent.result();
    return { payload, values };
  },
  same: { payload: "holidays" },
  differs: { values: [[20], ["nothing", 20]] },
});
