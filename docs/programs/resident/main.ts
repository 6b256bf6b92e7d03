import { type Job, json, open } from "@ponos/ponos";

async function counter(job: Job<number>): Promise<undefined> {
  let total = job.kept ?? 0; // the state of an earlier run, on any worker
  // The loop ends when the resident is stopped, or moves.
  for await (const amount of job) {
    total += amount;
    job.keep(total);
    if (job.asks) job.answer(total);
  }
}

const client = await open("memory://");
const pool = await client.pool("counters", { codec: json<number>() });
const worker = await pool.work({ counter });

await pool.dispatch("counter", "apples", 0);
await pool.notify("apples", 2);
console.log(await pool.ask("apples", 3, 20_000));
await pool.stop("apples");

await worker.close();
await client.close();
