// Two Socket.IO servers, on ioredis and on node-redis, each with a sidecar of its own: subscribers.mjs PORT PORT.

import { deepEqual, equal } from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createAdapter } from "@socket.io/redis-adapter";
import Redis from "ioredis";
import { createClient } from "redis";
import { Server } from "socket.io";
import { io } from "socket.io-client";

async function start(connect) {
  const [publisher, subscriber] = [await connect(), await connect()];
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const server = new Server(http, {
    adapter: createAdapter(publisher, subscriber, { requestsTimeout: 60_000 }),
  });
  await subscriber.ping(); // it follows the subscriptions
  const visitor = io(`http://127.0.0.1:${http.address().port}`);
  await once(visitor, "connect");
  return { server, visitor, publisher };
}

const [first, second] = process.argv.slice(2).map((port) => `redis://127.0.0.1:${port}`);
const sites = [
  await start(() => new Redis(first)),
  await start(() => createClient({ url: second }).connect()),
];
for (const [number, { server }] of sites.entries()) {
  const heard = Promise.all(sites.map(({ visitor }) => once(visitor, "news")));
  server.emit("news", number);
  deepEqual(await heard, [[number], [number]]);
  equal((await server.fetchSockets()).length, 2);
}
equal(await sites[0].publisher.quit(), "OK");
process.exit(0);
