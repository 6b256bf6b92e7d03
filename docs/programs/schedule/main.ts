import { open, text } from "@ponos/ponos";

const client = await open("memory://");
const pool = await client.pool("reports", { codec: text });
// The name of the schedule, the kind of its tasks, and their payload.
await pool.schedule("nightly", "report", "sales", { cron: "30 3 * * *", zone: "Europe/Berlin" });
const worker = await pool.work({ report: (job) => `report of ${job.payload}` });

const task = await pool.trigger("nightly"); // one extra run, now
console.log(await task.result());

await worker.close();
await client.close();
