// Measures one system on one server: starts its workers and its caller, and makes samples of the times that they report.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { BACKLOG, CONCURRENCY, idealStarts, LOADS, plan } from "./plan.mjs";
import { SYSTEMS } from "./systems.mjs";

const PATIENCE_MS = 120_000;
/** How long workers have to find each other before the first task. */
const SETTLE_MS = 1_000;
/** The share of the tasks, from the first on, whose waits do not count: programs warm up, and the queue fills. */
const WARM_UP = 0.1;

const mean = (numbers) => numbers.reduce((sum, each) => sum + each) / numbers.length;

/** Runs a plan on new workers. Returns when each task was sent, started and ended, in microseconds. */
async function run([program, ...given], port, queue, workers, planned) {
  const [children, ran] = [[], new Map()];
  let [finish, fail] = [];
  const finished = new Promise((...settle) => ([finish, fail] = settle));
  const late = setTimeout(() => fail(new Error(`${queue}: only ${ran.size} tasks have run`)), PATIENCE_MS);
  const start = (...role) => {
    const child = spawn(program, [...given, port, queue, ...role], { stdio: ["pipe", "pipe", "inherit"] });
    child.on("exit", (code) => code === 0 || fail(new Error(`${queue}: "${role}" has ended with ${code}`)));
    children.push(child);
    return child;
  };
  const worker = async () => {
    const lines = createInterface(start("work", CONCURRENCY).stdout);
    await once(lines, "line");
    lines.on("line", (line) => {
      const [number, start, end] = line.split(" ").map(Number);
      if (ran.has(number)) fail(new Error(`${queue}: task ${number} has run twice`));
      if (ran.set(number, { start, end }).size === planned.takes.length) finish();
    });
  };
  const send = async () => {
    await Promise.all(Array.from({ length: workers }, worker));
    await sleep(SETTLE_MS);
    const caller = start("send");
    caller.stdin.end(JSON.stringify(planned));
    return JSON.parse(await text(caller.stdout));
  };
  try {
    const [sent] = await Promise.all([send(), finished]);
    return sent.map((sent, number) => ({ sent, ...ran.get(number) }));
  } finally {
    clearTimeout(late);
    await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
  }
}

function waits(params, tasks) {
  const counted = (all) => all.slice(Math.floor(all.length * WARM_UP));
  const real = counted(tasks.map(({ sent, start }) => start - sent)).sort((one, other) => one - other);
  // Of the arrivals and durations as they were: timers are late, and at a high load that alone makes tasks wait.
  const starts = idealStarts(tasks, params.workers * CONCURRENCY);
  const ideal = mean(counted(starts.map((start, at) => start - tasks[at].sent)));
  return [
    { bench: "wait", params, mean_us: mean(real), p99_us: real[Math.floor(real.length * 0.99)] },
    { bench: "ideal_wait", params, mean_us: ideal },
    { bench: "wait_above_ideal", params, mean_us: mean(real) - ideal },
  ];
}

/** Yields the samples of a system. `parts` has any of "wait", "backlog" and "empty". */
export async function* measure(name, port, { seconds, seed, parts }) {
  const command = SYSTEMS[name].prepare();
  for (const [at, params] of parts.includes("wait") ? LOADS.entries() : [])
    yield* waits(params, await run(command, port, `load-${at}`, params.workers, plan(params, seconds, seed)));
  if (parts.includes("backlog")) {
    const tasks = await run(command, port, "backlog", BACKLOG.workers, plan(BACKLOG, seconds / 2, seed));
    const last = tasks.reduce((last, { end }) => Math.max(last, end), 0);
    yield { bench: "backlog", params: BACKLOG, ms: (last - tasks[0].sent) / 1_000 };
  }
  if (parts.includes("empty") && SYSTEMS[name].language === "node") {
    const given = [...command.slice(1), port, "empty", "empty", seconds];
    yield* JSON.parse(
      execFileSync(command[0], given, { stdio: ["ignore", "pipe", 2], timeout: PATIENCE_MS }),
    );
  }
}
