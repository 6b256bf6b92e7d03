import { joinRing, text } from "@ponos/ponos";

const ring = await joinRing("ring://127.0.0.1:0");
const events = await ring.pubsub("events", { codec: text });
const orders = await events.subscribe("orders.*.created");

await events.publish("orders.eu.created", "order-7");
for await (const event of orders) {
  if (event.kind === "gap") {
    console.log("messages may be missing: load the current state again");
  } else {
    console.log(event.topic, event.payload);
    break;
  }
}
await ring.quit();
