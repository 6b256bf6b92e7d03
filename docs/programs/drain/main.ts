import { setTimeout } from "node:timers/promises";
import { open, text } from "@ponos/ponos";

async function exportData(): Promise<undefined> {
  console.log("started");
  await setTimeout(1_000);
  console.log("finished");
}

const stop = new AbortController();
process.once("SIGTERM", () => stop.abort());

const client = await open("memory://");
const pool = await client.pool("exports", { codec: text });
// The signal drains the worker.
const worker = await pool.work({ export: exportData }, { graceMs: 25_000, signal: stop.signal });
await pool.enqueue("export", "sales");
await worker.ended();
console.log("drained");
await client.close();
