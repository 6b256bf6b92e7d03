import { json, open, Step, text } from "@ponos/ponos";

const client = await open("memory://");
const shop = client.scope("shop");
const orders = await shop.stream("orders", { codec: text });
const sold = await shop.map("sold", { codec: json<number>() });
const counting = await orders.sink("counting");

await orders.publish("created", "pen");
for await (const event of counting) {
  if (event.kind !== "event") continue; // a gap
  const step = new Step().map(sold.txn().incr(event.value, 1));
  await event.ackWith(step); // acknowledged and counted, or neither
  break;
}
console.log("sold:", sold.get("pen"));
await client.close();
