// An order as a durable function: it is charged, waits up to three days for an approval, and is shipped or refunded.
//
//   order.mjs             runs two orders, embedded
//   order.mjs run URL     runs them on that engine
//   order.mjs work URL    only works, until SIGTERM
import { once } from "node:events";
import { json, open, Step } from "@ponos/ponos";

const DAY_MS = 24 * 3_600_000;
const [mode, url = "memory://"] = process.argv.slice(2);

const client = await open(url);
const shop = client.scope("shop");
const pool = await shop.pool("orders", { codec: json() });
const stock = await shop.map("stock", { codec: json() });

/** It runs again from its top after each wait. */
async function order(job) {
  const { item, cents } = job.payload;
  const charge = await job.once("charge", () => {
    console.log(`charged ${cents}`);
    return { receipt: job.tokenOf("charge"), cents };
  });
  await job.onceWith("reserve", new Step().map(stock.txn().incr(item, -1)));
  const approval = await job.wait("approval", { timeoutMs: 3 * DAY_MS });
  if (!approval?.approved) {
    await job.onceWith("release", new Step().map(stock.txn().incr(item, 1)));
    await job.once("refund", () => console.log(`refunded ${charge.cents}`));
    return { status: "refunded", labels: [] };
  }
  const boxes = Array.from({ length: approval.boxes }, (_, at) => at + 1);
  const labels = await Promise.all(boxes.map((box) => job.call(`label-${box}`, "label", { box })));
  return { status: "shipped", labels };
}

const worker = await pool.work(
  { order, label: (job) => `label ${job.payload.box}` },
  { defaults: { order: { workflow: true } } },
);
if (mode === "work") {
  const stopped = once(process, "SIGTERM");
  console.log("ready");
  await stopped;
} else {
  for (const approved of [true, false]) {
    const task = await pool.enqueue("order", { item: "pen", cents: 500 });
    await task.signal("approval", { approved, boxes: approved ? 2 : 0 });
    const { status, labels } = await task.result();
    console.log(labels.length > 0 ? `${status}: ${labels.join(", ")}` : status);
  }
}
await worker.close();
await client.close();
