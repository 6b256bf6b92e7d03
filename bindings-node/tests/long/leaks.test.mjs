// Opening, closing and cancelling leave nothing behind: threads, descriptors and memory stay flat.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { open } from "@ponos/ponos";
import { DIVISOR } from "../scale.mjs";
import { redis } from "../server.mjs";

/** By how much memory may grow in a round, in KiB; V8 takes and keeps some for itself. It shrinks with the rounds. */
const SLACK = (8 * 1024) / DIVISOR;

/** In how many rounds the memory of V8 and of the allocator has to settle. A leak grows in each of them. */
const ROUNDS = 6 * DIVISOR;

const OPTIONS = { timeout: 600_000, skip: !existsSync("/proc/self") && "it needs /proc" };

function usage() {
  const memory = Number(readFileSync("/proc/self/statm", "utf8").split(" ")[1]) * 4;
  return {
    threads: readdirSync("/proc/self/task").length,
    files: readdirSync("/proc/self/fd").length,
    memory,
  };
}

/** Does `work(times)` until a round of it leaves neither threads, files nor memory. */
async function leavesNothing(fullRound, work) {
  const times = fullRound / DIVISOR;
  await work(times / 5);
  const grown = [];
  while (grown.length < ROUNDS) {
    const before = usage();
    await work(times);
    await closedSince(before);
    grown.push(usage().memory - before.memory);
    if (grown.at(-1) < SLACK) return;
  }
  assert.fail(`memory grows by ${grown.join(", ")} KiB`);
}

/** Waits until no more threads and files are open than before: what was closed goes in its own time. */
async function closedSince(before) {
  const end = Date.now() + 60_000;
  for (let now = usage(); now.threads > before.threads || now.files > before.files; now = usage()) {
    assert.ok(Date.now() < end, `${JSON.stringify(now)} after ${JSON.stringify(before)}`);
    await pause(10);
  }
}

async function openAndClose(url) {
  const client = await open(url);
  const map = await client.map("m");
  const watcher = map.watch();
  await map.set("k", Buffer.from("v"));
  assert.equal((await watcher.next()).value.kind, "synced");
  watcher.close();
  await client.close();
}

async function streamAndClose(url) {
  const client = await open(url);
  const stream = await client.stream("s");
  const sink = await stream.sink("g");
  await stream.publish("t", Buffer.from("v"));
  for await (const event of stream.reader({ from: { last: 1 } })) if (event.kind === "event") break;
  for await (const event of sink) {
    await event.ack();
    break;
  }
  await client.close();
}

function many(url, times, once = openAndClose) {
  return leavesNothing(times, async (rounds) => {
    for (let index = 0; index < rounds; index++) await once(url);
  });
}

test("clients in memory leave nothing", OPTIONS, async () => {
  await many("memory://leaks", 10_000);
});

test("clients of a server leave nothing", OPTIONS, async (context) => {
  await many((await redis(context)).url, 500);
});

test("streams with readers and sinks leave nothing", OPTIONS, async () => {
  await many("memory://leaks-streams", 3_000, streamAndClose);
});

test("streams of a server leave nothing", OPTIONS, async (context) => {
  await many((await redis(context)).url, 300, streamAndClose);
});

test("sinks that are aborted while they wait leave nothing", OPTIONS, async () => {
  const client = await open("memory://leaks-aborted");
  const stream = await client.stream("s");
  await leavesNothing(5_000, async (times) => {
    for (let round = 0; round < times; round++) {
      const controller = new AbortController();
      const sink = await stream.sink("g", { signal: controller.signal });
      const waiting = sink.next();
      controller.abort(new Error("enough"));
      await assert.rejects(waiting, /enough/);
      await sink.close();
    }
  });
  assert.equal((await stream.info()).groups[0].consumers, 0);
  await client.close();
});

test("cancelled calls leave nothing", OPTIONS, async () => {
  const client = await open("memory://leaks-cancelled?timeout=60s");
  const map = await client.map("m");
  const reason = new Error("enough");
  await leavesNothing(100_000, async (times) => {
    for (let round = 0; round < times / 500; round++) {
      const controller = new AbortController();
      const { signal } = controller;
      const calls = Array.from({ length: 500 }, () => map.waitFor(1_000_000, { signal }));
      controller.abort(reason);
      for (const ended of await Promise.allSettled(calls)) assert.equal(ended.reason, reason);
      // What the core answers to a cancelled call is taken in a turn of the loop, as all its answers are.
      await pause(0);
    }
  });
  assert.equal((await map.set("k", Buffer.from("v"))).revision, 1n);
  await client.close();
});
