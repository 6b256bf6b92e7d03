// The rows about adding jobs, and their options.

import { setTimeout as pause } from "node:timers/promises";
import { compare, fail, HOUR_MS, OVER_HALF_A_MINUTE_MS, until } from "./sides.mjs";

const refusal = (call) =>
  call.then(
    () => "accepted",
    (error) => error.kind,
  );

compare("a bulk runs in order, but has 1 to 1,000 tasks", {
  rows: ["queue.addBulk([…])"],
  async bullmq({ queue, work }) {
    const add = (names) => queue.addBulk(names.map((data) => ({ name: "send", data })));
    const runs = [];
    await add(["ann", "bob"]);
    const worker = work(async (job) => runs.push(job.data));
    await until(() => runs.length === 2);
    await worker.close();
    return { runs, empty: await refusal(add([])), large: await refusal(add(Array(1001).fill("ann"))) };
  },
  async ponos({ jobs, line }) {
    const add = (names) => line({ names });
    const runs = [];
    await add(["ann", "bob"]);
    await jobs.work({ send: (job) => runs.push(job.payload) }, { concurrency: 1 });
    await until(() => runs.length === 2);
    return { runs, empty: await refusal(add([])), large: await refusal(add(Array(1001).fill("ann"))) };
  },
  same: { runs: ["ann", "bob"] },
  differs: { empty: ["accepted", "invalid"], large: ["accepted", "invalid"] },
});

compare("a delay holds a job back, and one that has passed means now", {
  rows: ["{ delay }"],
  async bullmq({ queue, work, reaches }) {
    work(async () => {});
    const later = await queue.add("send", "ann", { delay: HOUR_MS });
    for (const delay of [-5, 0, 20]) await reaches(await queue.add("send", "ann", { delay }), "completed");
    return { later: await later.getState() };
  },
  async ponos({ jobs, line, reaches }) {
    await jobs.work({ send: () => {} });
    const later = await line({ delay: HOUR_MS });
    for (const delay of [-5, 0, 20]) await reaches(await line({ delay }), "done");
    return { later: (await later.info()).state };
  },
  same: { later: "delayed" },
});

compare("attempts count the first run", {
  rows: ["{ attempts: 4 }"],
  async bullmq({ queue, work, reaches }) {
    let runs = 0;
    work(async () => fail(runs++));
    await reaches(await queue.add("send", "ann", { attempts: 4 }), "failed");
    return { runs };
  },
  async ponos({ jobs, line, reaches }) {
    let runs = 0;
    await jobs.work({ send: () => fail(runs++) }, { defaults: { send: { retries: 0 } } });
    await reaches(await line(), "dead");
    return { runs };
  },
  same: { runs: 4 },
});

/** The four pauses of a job that always fails, in seconds. Each is cut short. */
async function pausesOfBullmq({ queue, work, reaches }, backoff) {
  work(async () => fail());
  const { id } = await queue.add("send", "ann", { attempts: 5, backoff });
  const pauses = [];
  for (let failures = 1; failures < 5; failures++) {
    await until(async () => (await queue.getJob(id)).attemptsMade === failures);
    const job = await queue.getJob(id);
    pauses.push(job.delay / 1_000);
    await job.promote();
  }
  await reaches(await queue.getJob(id), "failed");
  return pauses;
}

async function pausesOfPonos({ jobs, line, reaches }, delay) {
  await jobs.work({ send: fail });
  const task = await line({ delay });
  const pauses = [];
  for (let failures = 1; failures < 5; failures++) {
    await until(async () => (await task.info()).failures === failures);
    const { ended } = (await task.attempts()).at(-1);
    pauses.push(Math.round(((await task.info()).due - ended) / 1_000));
    await task.runNow();
  }
  await reaches(task, "dead");
  return pauses;
}

compare("exponential pauses double, but with jitter and up to five minutes", {
  rows: ['{ attempts: 5, backoff: { type: "exponential", delay } }'],
  async bullmq(side) {
    const [first, ...later] = await pausesOfBullmq(side, { type: "exponential", delay: 100_000 });
    return { first, later };
  },
  async ponos(side) {
    const [first, ...later] = await pausesOfPonos(side, 100_000);
    const longest = [200, 300, 300];
    const beforeJitter = (seconds, at) =>
      seconds >= longest[at] / 2 && seconds <= longest[at] ? longest[at] : seconds;
    return { first, later: later.map(beforeJitter) };
  },
  same: { first: 100 },
  differs: {
    later: [
      [200, 400, 800],
      [200, 300, 300],
    ],
  },
});

compare("fixed pauses stay the same", {
  rows: ['{ attempts: 5, backoff: { type: "fixed", delay } }'],
  bullmq: async (side) => ({ pauses: await pausesOfBullmq(side, { type: "fixed", delay: 600_000 }) }),
  ponos: async (side) => ({ pauses: await pausesOfPonos(side, 600_000) }),
  same: { pauses: [600, 600, 600, 600] },
});

compare("a job's options come before the defaults, but those hold for every producer", {
  rows: ["defaultJobOptions: { attempts: 4 }"],
  async bullmq({ queue, newQueue, work, reaches }) {
    const runs = { plain: 0, own: 0, ofAnother: 0 };
    work(async (job) => fail(runs[job.data]++));
    const withDefaults = newQueue({ defaultJobOptions: { attempts: 4 } });
    await reaches(await withDefaults.add("send", "plain"), "failed");
    await reaches(await withDefaults.add("send", "own", { attempts: 2 }), "failed");
    await reaches(await queue.add("send", "ofAnother"), "failed");
    return runs;
  },
  async ponos({ client, jobs, json, line, reaches }) {
    const runs = { plain: 0, own: 0, ofAnother: 0 };
    await line({ send: (job) => fail(runs[job.payload]++) });
    const another = await client.pool("jobs", { codec: json() });
    await reaches(await jobs.enqueue("send", "plain"), "dead");
    await reaches(await jobs.enqueue("send", "own", { retries: 1 }), "dead");
    await reaches(await another.enqueue("send", "ofAnother"), "dead");
    return runs;
  },
  same: { plain: 4, own: 2 },
  differs: { ofAnother: [1, 4] },
});

/** In which order jobs start that were added with these priorities. `add` returns the id of one. */
async function startOrder(priorities, add, startWorker, between = () => {}) {
  const byId = new Map();
  for (const priority of priorities) {
    if (byId.size > 0) await between();
    byId.set(await add(priority), priority);
  }
  const order = [];
  await startWorker(async (job) => order.push(byId.get(job.id)));
  await until(() => order.length === priorities.length);
  return { order };
}

function comparePriorities(name, priorities, { between, ...effects }) {
  compare(name, {
    rows: ["{ priority }"],
    bullmq({ queue, work }) {
      const add = async (priority) => (await queue.add("send", "ann", { priority })).id;
      return startOrder(priorities, add, work, between);
    },
    ponos({ jobs, line }) {
      const add = async (priority) =>
        (await (priority === undefined ? jobs.enqueue("send", "ann") : line({ priority }))).id;
      return startOrder(priorities, add, (send) => jobs.work({ send }, { concurrency: 1 }), between);
    },
    ...effects,
  });
}

// BullMQ takes the priority 0 as none.
comparePriorities("jobs start by priority, and those with none first", [200, 10, 0, 20], {
  same: { order: [0, 10, 20, 200] },
});

comparePriorities("a task that is given no priority is last", [10, undefined], {
  differs: {
    order: [
      [undefined, 10],
      [10, undefined],
    ],
  },
});

comparePriorities("a task that has waited for half a minute overtakes the next priority", [2, 1], {
  between: () => pause(OVER_HALF_A_MINUTE_MS),
  differs: {
    order: [
      [1, 2],
      [2, 1],
    ],
  },
});
