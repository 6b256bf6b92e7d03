ring = await ponos.join_ring("ring://127.0.0.1:0")
users, site = await ring.limiter("users", 10, per=60), await ring.limiter("site", 1_000, per=1)
decision = await ring.take_all([(users, "ann"), (site, "search", 5)])
assert decision.allowed
await ring.leave()
