// Measures the task queue of BullMQ, beside Ponos in the same run: node bullmq.mjs PORT. See README.md.
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";

const [CALLERS, SECONDS] = [64, 2];
const BACKLOG = CALLERS * 600;
const [PICKED_UP, PAUSE_MS] = [200, 23];
const DATA = { text: "t".repeat(88) }; // 100 bytes as JSON

const connection = { host: "127.0.0.1", port: Number(process.argv[2]), maxRetriesPerRequest: null };
const direct = new Redis(connection);
const say = (bench, params, figures) => console.log(JSON.stringify({ bench, params, ...figures }));

function latencies(taken) {
  const sorted = taken.toSorted((one, other) => one - other);
  const at = (fraction) => sorted[Math.floor(sorted.length * fraction)] * 1_000;
  return { p50_us: at(0.5), p99_us: at(0.99) };
}

/** A number that the server tells of itself. */
async function info(section, name) {
  const text = await direct.info(section);
  return Number(new RegExp(`^${name}:([0-9.]+)`, "m").exec(text)[1]);
}

/** What the server has done so far. */
async function spent() {
  const stats = await direct.info("commandstats");
  let commands = 0;
  for (const [, name, calls] of stats.matchAll(/^cmdstat_(\S+?):calls=(\d+)/gm))
    if (name !== "info") commands += Number(calls);
  return { commands, cpu: (await info("cpu", "used_cpu_user")) + (await info("cpu", "used_cpu_sys")) };
}

async function enqueue(callers) {
  const queue = new Queue("enqueue", { connection });
  await queue.waitUntilReady();
  const [start, taken] = [performance.now(), []];
  const caller = async () => {
    for (let sent = performance.now(); sent < start + SECONDS * 1_000; sent = performance.now()) {
      await queue.add("work", DATA);
      taken.push(performance.now() - sent);
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  say("enqueue", { callers }, { ops_per_s: taken.length / SECONDS, ...latencies(taken) });
  await queue.close();
}

async function process64() {
  const queue = new Queue("process", { connection });
  await queue.waitUntilReady();
  const [before, memory] = [await spent(), await info("memory", "used_memory")];
  const caller = async () => {
    for (let left = BACKLOG / CALLERS; left > 0; left -= 1) await queue.add("work", DATA);
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  const waiting = ((await info("memory", "used_memory")) - memory) / BACKLOG;
  let [done, finish] = [0, () => {}];
  const all = new Promise((resolve) => {
    finish = resolve;
  });
  const handler = async () => {
    done += 1;
    if (done === BACKLOG) finish();
  };
  const start = performance.now();
  const worker = new Worker("process", handler, { connection, concurrency: CALLERS, removeOnComplete: { count: 1_280 } });
  await all;
  const rate = BACKLOG / ((performance.now() - start) / 1_000);
  await worker.close();
  const after = await spent();
  say("process", { concurrency: CALLERS }, { ops_per_s: rate });
  say("commands", {}, { count: (after.commands - before.commands) / BACKLOG });
  say("server_cpu", {}, { ns_per_op: ((after.cpu - before.cpu) * 1e9) / BACKLOG });
  say("bytes_waiting", {}, { count: waiting });
  await queue.close();
}

async function pickUp() {
  const queue = new Queue("pick-up", { connection });
  let begun = () => {};
  const handler = async () => begun(performance.now());
  const worker = new Worker("pick-up", handler, { connection, concurrency: CALLERS });
  await worker.waitUntilReady();
  const taken = [];
  for (let number = 0; number < PICKED_UP; number += 1) {
    await sleep(PAUSE_MS);
    const started = new Promise((resolve) => {
      begun = resolve;
    });
    const asked = performance.now();
    await queue.add("work", DATA);
    taken.push((await started) - asked);
  }
  say("pick_up", {}, latencies(taken.slice(PICKED_UP / 10)));
  await worker.close();
  await queue.close();
}

/** Is a worker that never ends its task, until it is killed. */
async function hold(role) {
  const never = () => new Promise(() => {});
  new Worker("hold", () => never(console.log("started")), { connection });
  if (role === "first") await new Queue("hold", { connection }).add("work", DATA);
  await never();
}

if (process.env.PONOS_HOLD) await hold(process.env.PONOS_HOLD);
await enqueue(1);
await enqueue(CALLERS);
await process64();
await pickUp();
direct.disconnect();
