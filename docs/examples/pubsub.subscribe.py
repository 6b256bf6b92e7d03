ring = await ponos.join_ring("ring://127.0.0.1:0")
news = await ring.pubsub("news", codec=ponos.json)
async with news.subscribe("late.*") as late:
    await news.publish("late.SFO", 25)
    async for event in late:
        assert event.kind == "message" and event.payload == 25
        break
await ring.leave()
