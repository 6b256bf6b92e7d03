// A worker whose process is stopped.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { json, open } from "@ponos/ponos";
import { redis } from "../server.mjs";

const LIMIT = { timeout: 600_000 };

/** A handler that stops its own process, and says what it knows when that continues. */
const PAUSED = `
import { writeSync } from "node:fs";
import { json, open } from "@ponos/ponos";
const pool = await (await open(process.argv[1])).pool("p", { codec: json(), leaseMs: 1_000 });
const charge = (job, { signal }) => {
  writeSync(1, "begun");
  process.kill(process.pid, "SIGSTOP");
  writeSync(1, [signal.aborted, signal.reason?.kind, job.stopReason].join(" "));
  process.exit(0);
};
await (await pool.work({ charge })).ended();
`;

test("after a pause, the signal of a handler says at once that its task is lost", LIMIT, async (context) => {
  const { url } = await redis(context);
  const client = await open(url);
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json(), leaseMs: 1_000 });
  const task = await pool.enqueue("charge", 0);
  const child = spawn(process.execPath, ["--input-type=module", "--eval", PAUSED, url]);
  context.after(() => child.kill("SIGKILL"));
  await once(child.stdout, "data");
  const worker = await pool.work({ charge: () => "second" });
  assert.equal(await task.result(), "second");
  await worker.close();
  child.kill("SIGCONT");
  assert.equal(String(await once(child.stdout, "data")), "true fenced fenced");
});
