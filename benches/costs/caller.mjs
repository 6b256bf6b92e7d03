// The callers in Node: see README.md.
import { createInterface } from "node:readline";
import { joinRing, open } from "@ponos/ponos";

const VALUE = Buffer.alloc(100, "v");
const KEYS = Array.from({ length: 1_000 }, (_, number) => `key-${number}`);

async function opened(url, call) {
  if (call === "ring") {
    const store = await (await joinRing(url)).store("bench");
    return (key) => store.set(key, VALUE);
  }
  const client = await open(url);
  if (call === "set") {
    const board = await client.map("bench");
    return (key) => board.set(key, VALUE);
  }
  if (call === "publish" || call === "trim") {
    const stream = await client.stream("bench", call === "trim" ? { maxLen: 1_000 } : {});
    return () => stream.publish("bench", VALUE);
  }
  const pool = await client.pool("bench");
  return () => pool.enqueue("bench", VALUE);
}

const call = await opened(process.argv[2], process.argv[3]);
const callers = Number(process.argv[4]);

async function repeat(first, times) {
  for (let number = first; number < times.length; number += callers) {
    const start = performance.now();
    await call(KEYS[number % KEYS.length]);
    times[number] = performance.now() - start;
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const times = new Float64Array(Number(line));
  await Promise.all(Array.from({ length: callers }, (_, first) => repeat(first, times)));
  console.log(times.sort()[times.length >> 1] * 1_000, 0);
}
