const ring = await joinRing("ring://127.0.0.1:0");
const sums = await ring.store("sums", { codec: json<number>() });
await sums.define({ add: (command) => command.keep((command.state ?? 0) + command.payload) });
await sums.apply("add", "ann", 2);
await ring.leave();
