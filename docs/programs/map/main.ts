import { json, open } from "@ponos/ponos";

const client = await open("memory://");
const stock = await client.map("stock", { codec: json<number>() });
const changes = stock.watch("pen*");

await stock.set("pen", 10);
await stock.incr("pen", -1, { min: 0 }); // atomic, and never below zero
console.log("pens in stock:", stock.get("pen")); // the local copy: no round trip

// The changes of all processes, in order.
for await (const change of changes) {
  if (change.kind !== "set") continue;
  console.log(change.key, "is now", change.value);
  break;
}
await client.close();
