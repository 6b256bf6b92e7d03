// A trip is cancelled while it waits for its payment, and undoes its bookings. The argument is a URL.

import { type Job, json, open } from "@ponos/ponos";

const knownKeys = new Set<string>();

/** Stands for another service. A crash can repeat a request, which it knows by its key. */
function agency(request: string, idempotencyKey: string): void {
  if (knownKeys.has(idempotencyKey)) return;
  knownKeys.add(idempotencyKey);
  console.log(request);
}

async function trip(job: Job<string[]>): Promise<void> {
  const send = (request: string) =>
    job.once(request, () => agency(request, job.tokenOf(request)), { retries: 5 });
  const begun: string[] = [];
  try {
    for (const part of job.payload) {
      begun.push(part); // first, because a request that fails may have had its effect
      await send(`book the ${part}`);
    }
    await job.progress("waiting for the payment");
    await job.wait("payment");
  } catch (error) {
    // A cancel, an expiry, or a step that has failed for good.
    for (const part of begun.reverse()) await send(`release the ${part}`);
    throw error;
  }
}

const client = await open(process.argv[2] ?? "memory://");
const pool = await client.pool("trips", { codec: json<string[]>() });
const worker = await pool.work({ trip }, { defaults: { trip: { workflow: true } } });

const task = await pool.enqueue("trip", ["flight", "hotel"]);
console.log(await task.nextProgress(""));
await task.cancel();
await Promise.allSettled([task.result()]); // waits for the compensation
console.log("the trip is", (await task.info()).state);

await worker.close();
await client.close();
