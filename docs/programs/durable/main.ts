import { type Job, json, open } from "@ponos/ponos";

const DAY_MS = 24 * 3_600_000;

async function order(job: Job<string>): Promise<string> {
  // Later runs get the stored result.
  const receipt = await job.once("charge", () => {
    console.log("charged for", job.payload);
    return "receipt 1";
  });
  await job.sleep("cool-off", 100); // it could be a month
  const approver = await job.wait<string>("approval", { timeoutMs: 3 * DAY_MS });
  if (approver === undefined) return "nobody has approved";
  return `shipped: ${receipt}, approved by ${approver}`;
}

const client = await open("memory://");
const pool = await client.pool("orders", { codec: json<string>() });
const worker = await pool.work({ order }, { defaults: { order: { workflow: true } } });

const task = await pool.enqueue("order", "a pen", { taskId: "order-7" });
await pool.task(task.id).signal("approval", "ann"); // from any process
console.log(await task.result());

await worker.close();
await client.close();
