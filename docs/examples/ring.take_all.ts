const ring = await joinRing("ring://127.0.0.1:0");
const users = await ring.limiter("users", 10, 60_000);
const site = await ring.limiter("site", 1_000, 1_000);
const { allowed } = await ring.takeAll([[users, "ann"], [site, "search", 5]]);
await ring.leave();
