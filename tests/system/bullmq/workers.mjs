// The rows about queues and workers.

import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { UnrecoverableError } from "bullmq";
import { compare, fail, gate, HOUR_MS, OVER_HALF_A_MINUTE_MS, until } from "./sides.mjs";

const PAYLOADS = {
  plain: { to: ["ann"], at: new Date(0), copy: undefined },
  nothing: undefined,
  notANumber: { price: Number.NaN },
  map: { prices: new Map([["btc", 1]]) },
};

async function storedPayloads(store) {
  const stored = {};
  for (const [name, payload] of Object.entries(PAYLOADS))
    stored[name] = await store(payload).catch((error) => error.name);
  return stored;
}

compare("payloads are JSON, but one that would lose its value is refused", {
  rows: ['new Queue("jobs", { connection })'],
  bullmq: ({ queue }) =>
    storedPayloads(async (payload) => (await queue.getJob((await queue.add("send", payload)).id)).data),
  async ponos({ line }) {
    const jobs = await line();
    return storedPayloads(async (payload) => (await jobs.enqueue("send", payload)).payload());
  },
  same: { plain: { to: ["ann"], at: "1970-01-01T00:00:00.000Z" } },
  differs: {
    nothing: [{}, "TypeError"],
    notANumber: [{ price: null }, "TypeError"],
    map: [{ prices: {} }, "TypeError"],
  },
});

compare("a plain worker runs jobs in order and once, but only of its kinds", {
  rows: ['new Worker("jobs", send, { connection })', 'queue.add("send", "ann")'],
  async bullmq({ queue, work, reaches }) {
    const runs = [];
    const other = await queue.add("other", "eve");
    await queue.add("send", "ann");
    const last = await queue.add("send", "bob");
    work(async (job) => job.name === "send" && fail(runs.push(job.data)));
    await reaches(last, "failed");
    return { runs, other: await other.getState() };
  },
  async ponos({ jobs, lines: [work, add], reaches }) {
    const runs = [];
    const other = await jobs.enqueue("other", "eve");
    await add();
    const last = await jobs.enqueue("send", "bob");
    await work({ send: (job) => fail(runs.push(job.payload)) });
    await reaches(last, "dead");
    return { runs, other: (await other.info()).state };
  },
  same: { runs: ["ann", "bob"] },
  differs: { other: ["completed", "queued"] },
});

compare("without options, a failing task is retried five times", {
  rows: [],
  async bullmq({ queue, work, reaches }) {
    let runs = 0;
    work(async () => fail(runs++));
    await reaches(await queue.add("send", "ann"), "failed");
    return { runs };
  },
  async ponos({ jobs }) {
    let runs = 0;
    await jobs.work({ send: () => fail(runs++) });
    const task = await jobs.enqueue("send", "ann");
    await until(async () => {
      await jobs.resumeWhere({ state: "retrying" });
      return (await task.info()).state === "dead";
    });
    return { runs };
  },
  differs: { runs: [1, 6] },
});

const MANY = Array.from({ length: 80 }, (_, number) => number);

/** The most handlers that run at once, if none returns before `expected` of them run. */
async function peakOf(expected, startWorker) {
  const held = gate();
  let [ended, peak] = [0, 0];
  await startWorker(async () => {
    const passing = held.pass();
    peak = Math.max(peak, held.entered - ended);
    await passing;
    ended += 1;
  });
  await until(() => held.entered >= expected);
  held.open();
  await until(() => ended === MANY.length);
  return { peak };
}

for (const [name, rows, options, peaks] of [
  ["a plain worker runs one job at a time", ['new Worker("jobs", send, { connection })'], {}, [1, 1]],
  ["concurrency bounds the jobs that run", ["{ concurrency: 8 }"], { concurrency: 8 }, [8, 8]],
  ["without options, 64 tasks run at once", [], {}, [1, 64]],
]) {
  compare(name, {
    rows,
    async bullmq({ queue, work }) {
      await queue.addBulk(MANY.map((data) => ({ name: "send", data })));
      return peakOf(peaks[0], (send) => work(send, options));
    },
    async ponos({ jobs, line = (handlers) => jobs.work(handlers) }) {
      await jobs.enqueueMany("send", MANY);
      return peakOf(peaks[1], (send) => line({ send }));
    },
    differs: { peak: peaks },
  });
}

compare("a handler sees its name, its data and the attempts before", {
  rows: ["job.name, job.data, job.attemptsMade"],
  async bullmq({ queue, work, reaches }) {
    const seen = [];
    work(async (job) => fail(seen.push([job.name, job.data, job.attemptsMade])));
    await reaches(await queue.add("send", "ann", { attempts: 2 }), "failed");
    return { seen };
  },
  async ponos({ jobs, line, reaches }) {
    const seen = [];
    await jobs.work({ send: async (job) => fail(seen.push(await line({ job }))) });
    await reaches(await jobs.enqueue("send", "ann", { retries: 1, retryAfterMs: 0 }), "dead");
    return { seen };
  },
  same: {
    seen: [
      ["send", "ann", 0],
      ["send", "ann", 1],
    ],
  },
});

function failForGoodAtSecond(run) {
  if (run === 2) throw new UnrecoverableError("no such address");
  fail();
}

compare("an unrecoverable error ends the retries, and another does not", {
  rows: ["throw new UnrecoverableError(…)"],
  async bullmq({ queue, work, reaches }) {
    let runs = 0;
    work(async () => failForGoodAtSecond(++runs));
    const job = await queue.add("send", "ann", { attempts: 4 });
    await reaches(job, "failed");
    return { runs, hasReason: (await queue.getJob(job.id)).failedReason.includes("no such address") };
  },
  async ponos({ jobs, line, reaches }) {
    let runs = 0;
    await line({ send: () => failForGoodAtSecond(++runs), UnrecoverableError });
    const task = await jobs.enqueue("send", "ann", { retries: 3, retryAfterMs: 0 });
    await reaches(task, "dead");
    return { runs, hasReason: (await task.info()).error.includes("no such address") };
  },
  same: { runs: 2, hasReason: true },
});

compare("progress is seen while the job runs, as text", {
  rows: ["job.updateProgress(50)"],
  async bullmq({ queue, work }) {
    const held = gate();
    work((job) => job.updateProgress(50).then(held.pass));
    const { id } = await queue.add("send", "ann");
    const progress = await until(async () => (await queue.getJob(id)).progress);
    held.open();
    return { progress };
  },
  async ponos({ jobs, line }) {
    const held = gate();
    await jobs.work({ send: (job) => line({ job }).then(held.pass) });
    const task = await jobs.enqueue("send", "ann");
    const progress = await until(async () => (await task.info()).progress);
    held.open();
    return { progress };
  },
  differs: { progress: [50, "50"] },
});

compare("a limiter lets ten start, but the next after a tenth of its duration", {
  rows: ["{ limiter: { max: 10, duration } }"],
  async bullmq({ queue, work }) {
    let runs = 0;
    await queue.addBulk(MANY.map((data) => ({ name: "send", data })));
    work(async () => runs++, { limiter: { max: 10, duration: 10 * HOUR_MS } });
    await until(async () => (await queue.getCompletedCount()) >= 10);
    return { runs, hoursToNext: Math.round((await queue.getRateLimitTtl(10)) / HOUR_MS) };
  },
  async ponos({ jobs, line }) {
    let runs = 0;
    await line({ duration: 10 * HOUR_MS });
    const { tasks } = await jobs.enqueueMany("send", MANY);
    await jobs.work({ send: () => runs++ });
    await jobs.task(tasks[9]).result();
    const next = await until(async () => (await jobs.task(tasks[10]).why()).until);
    return { runs, hoursToNext: Math.round((next - Date.now()) / HOUR_MS) };
  },
  same: { runs: 10 },
  differs: { hoursToNext: [10, 1] },
});

// BullMQ Pro is in no public registry.
compare("a tenant's limit holds up no other tenant", {
  rows: ["groups with a limit (Pro)"],
  async ponos({ jobs, line }) {
    const held = gate();
    await line();
    await jobs.enqueueMany("send", MANY, { tenant: "acme" });
    await jobs.work({ send: (job) => job.tenant === "acme" && held.pass() });
    await until(() => held.entered >= 2);
    await (await jobs.enqueue("send", "ann", { tenant: "globex" })).result();
    const running = held.entered;
    held.open();
    return { running };
  },
  same: { running: 2 },
});

compare("a worker that closes finishes its job, and takes no other", {
  rows: ["worker.close()"],
  async bullmq({ queue, work }) {
    const held = gate();
    const [first, second] = [await queue.add("send", "ann"), await queue.add("send", "bob")];
    const worker = work(held.pass);
    await until(() => held.entered);
    const closed = worker.close();
    held.open();
    await closed;
    return { isFirstDone: await first.isCompleted(), doesSecondWait: await second.isWaiting() };
  },
  async ponos({ jobs, line }) {
    const held = gate();
    const [first, second] = [await jobs.enqueue("send", "ann"), await jobs.enqueue("send", "bob")];
    const worker = await jobs.work(
      { send: held.pass },
      { concurrency: 1, graceMs: Number.POSITIVE_INFINITY },
    );
    await until(() => held.entered);
    const closed = line({ worker });
    // The call reaches the worker on another thread.
    await until(async () => (await jobs.workers()).every((each) => each.leaving));
    held.open();
    await closed;
    return {
      isFirstDone: (await first.info()).state === "done",
      doesSecondWait: (await second.info()).state === "queued",
    };
  },
  same: { isFirstDone: true, doesSecondWait: true },
});

compare("a worker that closes cancels a handler after half a minute", {
  rows: ["worker.close()"],
  async bullmq({ queue, work }) {
    const held = gate();
    let signal;
    await queue.add("send", "ann");
    const worker = work((_job, _token, given) => {
      signal = given;
      return held.pass();
    });
    await until(() => held.entered);
    const closed = worker.close();
    await pause(OVER_HALF_A_MINUTE_MS);
    const isCancelled = signal.aborted;
    held.open();
    await closed;
    return { isCancelled };
  },
  async ponos({ jobs, line, reaches }) {
    let signal;
    const send = (_job, context) => {
      signal = context.signal;
      return once(signal, "abort");
    };
    const worker = await jobs.work({ send });
    await reaches(await jobs.enqueue("send", "ann"), "running");
    await until(() => signal);
    await line({ worker });
    return { isCancelled: signal.aborted };
  },
  differs: { isCancelled: [false, true] },
});
