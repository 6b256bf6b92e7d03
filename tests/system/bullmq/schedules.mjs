// The row about job schedulers.

import { setTimeout as pause } from "node:timers/promises";
import { compare, gate, HOUR_MS, until } from "./sides.mjs";

const ROW = 'queue.upsertJobScheduler("nightly", { pattern, tz }, …)';
const TEMPLATE = { name: "send", data: "ann" };

// A zone whose clocks never change, and which is not UTC.
process.env.TZ = "Asia/Tokyo";

const timeOfDay = (moment) => new Date(moment).toISOString().slice(11, 19);

compare("a scheduler is replaced by its name and follows its zone, but by default UTC", {
  rows: [ROW],
  async bullmq({ queue }) {
    const next = async (pattern, tz) => {
      await queue.upsertJobScheduler("nightly", { pattern, tz }, TEMPLATE);
      return timeOfDay((await queue.getJobScheduler("nightly")).next);
    };
    const times = { inZone: await next("30 3 * * *", "Asia/Kolkata"), byDefault: await next("0 12 * * *") };
    return { ...times, schedulers: await queue.getJobSchedulersCount() };
  },
  async ponos({ jobs, line }) {
    const next = async (pattern, tz) => {
      await line({ pattern, tz });
      return timeOfDay((await jobs.scheduleInfo("nightly")).next);
    };
    const times = { inZone: await next("30 3 * * *", "Asia/Kolkata"), byDefault: await next("0 12 * * *") };
    return { ...times, schedulers: (await jobs.schedules()).length };
  },
  same: { inZone: "22:00:00", schedulers: 1 },
  differs: { byDefault: ["03:00:00", "12:00:00"] },
});

compare("a run that no worker was there for is made up, but not by default", {
  rows: [ROW],
  async bullmq({ queue, work }) {
    let due;
    do {
      due = new Date(Date.now() + 3_000);
      const pattern = `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
      await queue.upsertJobScheduler("nightly", { pattern, tz: "UTC" }, TEMPLATE);
      // A slow call may have declared the run of the next day.
    } while (Date.now() > due - 1_000);
    await pause(due - Date.now() + 1_000);
    const runs = [];
    work(async (job) => runs.push(job.data));
    await until(() => runs.length);
    return { runs, missedByDefault: 0 };
  },
  // A run counts as missed after a minute, so this story moves the clock of a pool in memory.
  movesClock: true,
  async ponos({ open, json, line }) {
    const client = await open("memory://?clock=test");
    try {
      const jobs = await client.pool("jobs", { codec: json() });
      const due = new Date(Date.now() + HOUR_MS);
      const pattern = `${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
      await line({ jobs, pattern, tz: "UTC" });
      await jobs.schedule("plain", "send", "bob", { cron: pattern });
      await client.advance(2 * HOUR_MS);
      const runs = [];
      await jobs.work({ send: (job) => runs.push(job.payload) });
      await until(() => runs.length);
      return { runs, missedByDefault: await until(async () => (await jobs.scheduleInfo("plain")).missed) };
    } finally {
      await client.close();
    }
  },
  same: { runs: ["ann"] },
  differs: { missedByDefault: [0, 1] },
});

compare("runs of a scheduler overlap, but not by default", {
  rows: [ROW],
  async bullmq({ queue, work }) {
    const held = gate();
    await queue.upsertJobScheduler("nightly", { pattern: "* * * * * *" }, TEMPLATE);
    work(held.pass, { concurrency: 8 });
    const overlaps = await until(() => held.entered > 1);
    held.open();
    return { overlaps, overlapsByDefault: overlaps };
  },
  async ponos({ jobs, line }) {
    const [held, plain] = [gate(), gate()];
    await jobs.work({ send: held.pass, plain: plain.pass });
    await line({ pattern: "* * * * * *", tz: "UTC" });
    await jobs.schedule("plain", "plain", null, { cron: "* * * * * *" });
    const overlaps = await until(() => held.entered > 1);
    await until(async () => plain.entered && (await jobs.scheduleInfo("plain")).missed);
    const overlapsByDefault = plain.entered > 1;
    held.open();
    plain.open();
    return { overlaps, overlapsByDefault };
  },
  same: { overlaps: true },
  differs: { overlapsByDefault: [true, false] },
});
