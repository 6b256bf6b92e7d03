// The rows about results and administration.

import { compare, fail, gate, HOUR_MS, PATIENCE_MS, until } from "./sides.mjs";

const kindOf = (error) => error.kind ?? "an error";
const answer = (name) => (name === "eve" ? fail() : { ann: "sent" }[name]);

compare("a caller gets the result, the failure or a timeout", {
  rows: ["job.waitUntilFinished(events, timeout)"],
  async bullmq({ queue, work, events }) {
    work(async (job) => answer(job.data));
    const wait = async (name) => (await queue.add("send", name)).waitUntilFinished(events, PATIENCE_MS);
    const late = await queue.add("send", "ann", { delay: HOUR_MS });
    return {
      result: await wait("ann"),
      nothing: await wait("bob"),
      failure: await wait("eve").catch((error) => [kindOf(error), error.message.includes("no mail server")]),
      timesOut: await late.waitUntilFinished(events, 10).catch((error) => /timed out/.test(error.message)),
      afterTimeout: await late.getState(),
    };
  },
  async ponos({ jobs, line }) {
    await jobs.work({ send: (job) => answer(job.payload) }, { defaults: { send: { retries: 0 } } });
    const wait = async (name) => line({ task: await jobs.enqueue("send", name), timeout: PATIENCE_MS });
    const late = await jobs.enqueue("send", "ann", { delayMs: HOUR_MS });
    return {
      result: await wait("ann"),
      nothing: await wait("bob"),
      failure: await wait("eve").catch((error) => [kindOf(error), error.message.includes("no mail server")]),
      timesOut: await line({ task: late, timeout: 10 }).catch((error) => error.kind === "timeout"),
      afterTimeout: (await late.info()).state,
    };
  },
  same: { result: "sent", timesOut: true, afterTimeout: "delayed" },
  differs: {
    nothing: [null, undefined],
    failure: [
      ["an error", true],
      ["conflict", true],
    ],
  },
});

compare("each end is announced once, and a retry is not", {
  rows: ['events.on("completed", …), events.on("failed", …)'],
  async bullmq({ queue, work, events }) {
    const ends = [];
    events.on("completed", ({ jobId }) => ends.push(`${jobId} done`));
    events.on("failed", ({ jobId }) => ends.push(`${jobId} dead`));
    work(async (job) => answer(job.data));
    for (const name of ["eve", "ann"]) await queue.add("send", name, { jobId: name, attempts: 2 });
    await until(() => ends.length >= 2);
    return { ends: ends.sort() };
  },
  async ponos({ jobs, line }) {
    const ends = [];
    let { cursor } = await line({ cursor: undefined });
    await jobs.work({ send: (job) => answer(job.payload) });
    for (const name of ["eve", "ann"])
      await jobs.enqueue("send", name, { taskId: name, retries: 1, retryAfterMs: 0 });
    await until(async () => {
      const page = await line({ cursor });
      ends.push(...page.tasks.map(({ id, state }) => `${id.slice("t.".length)} ${state}`));
      cursor = page.cursor;
      return ends.length >= 2;
    });
    return { ends: ends.sort() };
  },
  same: { ends: ["ann done", "eve dead"] },
});

compare("a job is found by its id, but a missing one is an error", {
  rows: ['queue.getJob("scan")'],
  async bullmq({ queue, work, reaches }) {
    const missing = await queue.getJob("scan");
    const job = await queue.add("send", "ann", { jobId: "scan" });
    const waiting = (await queue.getJob("scan")).data;
    work(async () => "sent");
    await reaches(job, "completed");
    const { data, returnvalue } = await queue.getJob("scan");
    return { missing, waiting, result: returnvalue, payload: data };
  },
  async ponos({ jobs, line }) {
    const found = await line();
    const missing = await found.info().catch(kindOf);
    await jobs.enqueue("send", "ann", { taskId: "scan" });
    const waiting = await found.payload();
    await jobs.work({ send: () => "sent" });
    return { missing, waiting, result: await found.result(), payload: await found.payload() };
  },
  same: { waiting: "ann", result: "sent", payload: "ann" },
  differs: { missing: [undefined, "not_found"] },
});

compare("a failed job is retried by hand, but with all its retries", {
  rows: ["queue.getFailed(), job.retry()"],
  async bullmq({ queue, work, reaches }) {
    let runs = 0;
    work(async () => fail(runs++));
    const job = await queue.add("send", "ann", { attempts: 3 });
    await reaches(job, "failed");
    const before = runs;
    for (const failed of await queue.getFailed()) await failed.retry();
    await reaches(job, "failed");
    return { before, after: runs - before };
  },
  async ponos({ jobs, line, reaches }) {
    let runs = 0;
    await jobs.work({ send: () => fail(runs++) });
    const task = await jobs.enqueue("send", "ann", { retries: 2, retryAfterMs: 0 });
    await reaches(task, "dead");
    const before = runs;
    await line();
    await reaches(task, "dead");
    return { before, after: runs - before };
  },
  same: { before: 3 },
  differs: { after: [1, 3] },
});

const succeeds = (call) =>
  call.then(
    () => true,
    () => false,
  );

compare("a job that waits is removed and frees its id, and one that runs is not", {
  rows: ["job.remove()"],
  async bullmq({ queue, work }) {
    const held = gate();
    await (await queue.add("send", "ann", { jobId: "scan" })).remove();
    const job = await queue.add("send", "bob", { jobId: "scan" });
    work((each) => held.pass().then(() => each.data));
    await until(() => held.entered);
    const effects = { running: (await queue.getJob("scan")).data, isRemoved: await succeeds(job.remove()) };
    held.open();
    return effects;
  },
  async ponos({ jobs, line }) {
    const held = gate();
    await line({ task: await jobs.enqueue("send", "ann", { taskId: "scan" }) });
    const task = await jobs.enqueue("send", "bob", { taskId: "scan" });
    await jobs.work({ send: held.pass });
    await until(() => held.entered);
    const effects = { running: await task.payload(), isRemoved: await succeeds(line({ task })) };
    held.open();
    return effects;
  },
  same: { running: "bob", isRemoved: false },
});

compare("a paused queue takes jobs, and runs them when it is resumed", {
  rows: ["queue.pause()", "queue.isPaused()", "queue.resume()"],
  async bullmq({ queue, work, reaches }) {
    const paused = [await queue.isPaused()];
    await queue.pause();
    const job = await queue.add("send", "ann");
    await work(async () => paused.push(await queue.isPaused())).waitUntilReady();
    paused.push(await queue.isPaused());
    await queue.resume();
    await reaches(job, "completed");
    return { paused };
  },
  async ponos({ jobs, lines: [pause, isPaused, resume], reaches }) {
    const paused = [await isPaused()];
    await pause();
    const task = await jobs.enqueue("send", "ann");
    await jobs.work({ send: async () => paused.push(await isPaused()) });
    paused.push(await isPaused());
    await resume();
    await reaches(task, "done");
    return { paused };
  },
  same: { paused: [false, true, false] },
});

compare("an obliterated queue begins empty and not paused, but its workers end", {
  rows: ["queue.obliterate({ force: true })"],
  async bullmq({ queue, newQueue, work }) {
    await queue.pause();
    await queue.addBulk(["ann", "bob"].map((data) => ({ name: "send", data })));
    const worker = work(async () => {});
    await worker.waitUntilReady();
    await queue.obliterate({ force: true });
    const again = newQueue();
    return { left: await again.count(), isPaused: await again.isPaused(), hasWorker: worker.isRunning() };
  },
  async ponos({ client, jobs, json, line }) {
    await jobs.pause();
    await jobs.enqueueMany("send", ["ann", "bob"]);
    await jobs.work({ send: () => {} });
    await line();
    const again = await client.pool("jobs", { codec: json() });
    return {
      left: (await again.find()).tasks.length,
      isPaused: (await again.limits()).length > 0,
      hasWorker: (await again.workers()).length > 0,
    };
  },
  same: { left: 0, isPaused: false },
  differs: { hasWorker: [true, false] },
});
