// A shopping cart is a task with a mailbox, and answers with its total. The argument is a URL.

import { type Job, json, open } from "@ponos/ponos";

const PRICES_CENTS = { pen: 150, ink: 400 };
const ABANDON_AFTER_MS = 7 * 24 * 3_600_000;
const ANSWER_WITHIN_MS = 60_000;

type Item = keyof typeof PRICES_CENTS;
type Change = { item: Item; count: number } | "check out";

async function cart(job: Job<string>): Promise<string> {
  // Each run gets the same messages in the same order, so variables can hold the state.
  const counts = new Map<Item, number>();
  let total = 0;
  while (true) {
    const change = await job.nextMessage<Change>("changes", { timeoutMs: ABANDON_AFTER_MS });
    if (change === undefined) return "abandoned";
    if (change === "check out") return `${job.payload} pays ${total}`;
    counts.set(change.item, change.count);
    total = [...counts].reduce((sum, [item, count]) => sum + PRICES_CENTS[item] * count, 0);
    job.answerTo("changes", total);
  }
}

const client = await open(process.argv[2] ?? "memory://");
const pool = await client.pool("carts", { codec: json<string>() });
const worker = await pool.work({ cart });

// This starts a cart only if Ann has none.
const first: Change = { item: "pen", count: 2 };
const task = await pool.enqueueAndNotify("cart", "ann", "changes", first, { taskId: "ann" });
const totalAfter = (change: Change) => task.ask<number>("changes", change, ANSWER_WITHIN_MS);
console.log(`with ink: ${await totalAfter({ item: "ink", count: 1 })}`);
console.log(`with one pen: ${await totalAfter({ item: "pen", count: 1 })}`);
await task.notify<Change>("changes", "check out");
console.log(await task.result());

await worker.close();
await client.close();
