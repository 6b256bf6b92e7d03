import { type Job, json, open } from "@ponos/ponos";

function send(job: Job<string>): string {
  if (job.attempt === 1) throw new Error("the mail server is busy"); // the task is retried
  return `sent to ${job.payload}, attempt ${job.attempt}`;
}

const client = await open("memory://");
const pool = await client.pool("mails", { codec: json<string>() });
const worker = await pool.work({ send }, { concurrency: 8 });

const task = await pool.enqueue("send", "ann", { retries: 3, retryAfterMs: 100 });
console.log(await task.result());

await worker.close();
await client.close();
