// Each line of docs/coming-from.md for users of BullMQ runs. tests/system/bullmq compares their effects with BullMQ's.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, open } from "@ponos/ponos";
import { LINES, runLine } from "./bullmq_table.mjs";

const VALUES = {
  names: ["ann", "bob"],
  delay: 60_000,
  duration: 1_000,
  timeout: 600_000,
  age: 300,
  priority: 1,
  pattern: "30 3 * * *",
  tz: "Europe/Berlin",
  cursor: undefined,
};

test("the page has lines for users of BullMQ", () => assert(LINES.size >= 10, `${LINES.size} lines`));

for (const [original, line] of LINES) {
  test(`the line for ${original} runs`, async (context) => {
    const client = await open("memory://");
    context.after(() => client.close());
    const jobs = await client.pool("jobs", { codec: json() });
    const run = (variables) => runLine(line, { ...VALUES, client, json, jobs, send: () => {}, ...variables });
    const worker = await jobs.work({ inside: async (job) => void (await run({ job })), done: () => {} });
    const isInHandler = /\bjob\./.test(line);
    const task = await jobs.enqueue(isInHandler ? "inside" : "done", null, { retries: 0 });
    await task.result();
    if (!isInHandler) await run({ worker, task });
  });
}
