import { open, text } from "@ponos/ponos";

const client = await open("memory://");
const pool = await client.pool("billing", { codec: text });
await pool.limitTenant("acme", { running: 2 }); // at most two at once, over all workers
await pool.limitKind("invoice", { rate: 10 }); // at most ten starts a second
const worker = await pool.work({ invoice: (job) => `invoice ${job.payload} of ${job.tenant}` });

const task = await pool.enqueue("invoice", "7", { tenant: "acme", key: "account-1", priority: 5 });
console.log(await task.result());

await worker.close();
await client.close();
