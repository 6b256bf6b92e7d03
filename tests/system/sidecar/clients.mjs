// Rounds of Node's libraries: clients.mjs PORT.

import { deepEqual, equal } from "node:assert/strict";
import KeyvRedis from "@keyv/redis";
import { RedisStore } from "connect-redis";
import Redis from "ioredis";
import Keyv from "keyv";
import { createClient } from "redis";

const url = `redis://127.0.0.1:${process.argv[2]}`;
const io = new Redis(url);
const client = await createClient({ url }).connect();
const sessions = new RedisStore({ client });
const keyv = new Keyv(new KeyvRedis(url), { namespace: "keyv", throwOnErrors: true });

async function ioredis(number) {
  equal(await io.incr("io:count"), number);
  const replies = await io.pipeline().set("io:a", number, "EX", 1000).get("io:a").del("io:a").exec();
  deepEqual(replies.flat(), [null, "OK", null, `${number}`, null, 1]);
}

async function nodeRedis(number) {
  deepEqual(await client.multi().incr("node:count").expire("node:count", 1000).exec(), [number, 1]);
  deepEqual(await client.mGet(["node:count", "node:none"]), [`${number}`, null]);
}

async function connectRedis(number) {
  const session = { cookie: {}, number };
  await sessions.set("ann", session);
  await sessions.touch("ann", session);
  deepEqual(await sessions.get("ann"), session);
  deepEqual(await sessions.all(), [{ ...session, id: "ann" }]);
  await sessions.destroy("ann");
  equal(await sessions.length(), 0);
}

async function keyvRedis(number) {
  await keyv.setMany(["a", "b"].map((key) => ({ key, value: number, ttl: 1e6 })));
  deepEqual(await keyv.getMany(["a", "b"]), [number, number]);
  equal(await keyv.delete("a"), true);
  await keyv.clear();
  equal(await keyv.has("b"), false);
}

// The death of a peer disconnects these two, and they subscribe again by themselves.
const heard = ["", ""];
await io
  .duplicate()
  .on("message", (_, text) => heard.splice(0, 1, text))
  .subscribe("rounds");
const subscriber = await client.duplicate().on("error", console.error).connect();
await subscriber.subscribe("rounds", (text) => heard.splice(1, 1, text));

async function subscribers(number) {
  while (heard.some((text) => text !== `${number}`)) await io.publish("rounds", number);
}

for (let number = 1; ; number++) {
  await Promise.all([ioredis, nodeRedis, connectRedis, keyvRedis, subscribers].map((check) => check(number)));
  console.log(number);
}
