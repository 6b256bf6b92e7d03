const ring = await joinRing("ring://127.0.0.1:0");
const news = await ring.pubsub("news", { codec: json<number>() });
const late = await news.subscribe("late.*");
await news.publish("late.SFO", 25);
for await (const event of late) {
  if (event.kind === "message") console.log(event.topic, event.payload);
  break; // unsubscribes
}
await ring.leave();
