import { type Job, open, text } from "@ponos/ponos";

const DAY_MS = 24 * 3_600_000;

async function trial(job: Job<string>): Promise<string> {
  await job.sleep("trial", 30 * DAY_MS);
  return `the trial of ${job.payload} has ended`;
}

const client = await open("memory://?clock=test");
const pool = await client.pool("trials", { codec: text });
const worker = await pool.work({ trial });

const task = await pool.enqueue("trial", "ann");
await client.advance(30.5 * DAY_MS); // returns at once
console.log(await task.result());

await worker.close();
await client.close();
