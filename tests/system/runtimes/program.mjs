// A program of the Node package that uses a bit of everything: it has to run the same in every runtime.
import assert from "node:assert/strict";
import { json, open, PonosError } from "@ponos/ponos";

const client = await open("memory://");
const prices = await client.map("prices", { codec: json() });
await prices.set("btc", 64_000);
assert.equal(prices.get("btc"), 64_000);

const orders = await client.stream("orders", { codec: json() });
let finish;
const done = new Promise((resolve) => {
  finish = resolve;
});
const billing = await orders.serve("billing", async (event) => finish(event.value.id));
await orders.publish("created", { id: 7 });
assert.equal(await done, 7);
await billing.close();

await client.close();
await assert.rejects(client.ping(), (error) => error instanceof PonosError && error.kind === "closed");
console.log("ok");
