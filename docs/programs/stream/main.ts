import { type Delivery, open, text } from "@ponos/ponos";

const billed = new AbortController();

function bill(order: Delivery<string>): void {
  if (order.count === 1) throw new Error("the bank is busy"); // the event is delivered again
  console.log(`billed ${order.value}, delivery ${order.count}`);
  billed.abort();
}

const client = await open("memory://");
const orders = await client.stream("orders", { codec: text });
const options = { maxDeliver: 5, deadLetter: "failed", signal: billed.signal };
const billing = await orders.serve("billing", bill, options);

await orders.publish("created.eu", "order-7");
await billing.ended();
await client.close();
