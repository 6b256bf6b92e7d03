ring = await ponos.join_ring("ring://127.0.0.1:0")
sums = await ring.store("sums", codec=ponos.json)
async with sums.define({"add": lambda command: command.keep((command.state or 0) + command.payload)}):
    await sums.apply("add", "ann", 2)
assert await sums.get("ann") == 2
await ring.leave()
