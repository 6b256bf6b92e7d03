// Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
// of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
// repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//
//   ring.mjs --peer 0|1|2|3 [--after FLIGHT] [--data DIR]
import { readFileSync } from "node:fs";
import { join as path } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { joinRing, text } from "@ponos/ponos";

const PEERS = [7411, 7412, 7413, 7414].map((port) => `127.0.0.1:${port}`);
/** Milliseconds between two writes: so there is time to kill peers while flights are written. */
const PAUSE = 3;

/** The airport that each flight has left. */
function readOrigins(folder) {
  const lines = readFileSync(path(folder, "flights-2001q1.csv"), "utf8").trimEnd().split("\n").slice(1);
  return lines.map((line) => line.split(",")[3]);
}

/** How many flights have left each airport. */
function totals(origins) {
  const counts = new Map();
  for (const origin of origins) counts.set(origin, (counts.get(origin) ?? 0) + 1);
  return counts;
}

/** Writes the flights of this peer, and returns the origins of all flights that the ring has. */
async function load(number, after, origins) {
  const ring = await joinRing(`ring://${PEERS[number]}/departures?peers=${PEERS}`);
  while (!(await ring.status()).ready) await sleep(20);
  console.log("a peer joins");
  const flights = await ring.store("flights", { codec: text });
  const done = await ring.store("done", { codec: text });
  for (let flight = after + 1; flight <= origins.length; flight += 1) {
    if (flight % PEERS.length !== number) continue;
    await flights.set(String(flight), origins[flight - 1]);
    console.log(`wrote ${flight}`);
    await sleep(PAUSE);
  }
  await done.set(String(number), "yes");
  while ((await done.count()) < PEERS.length) await sleep(100); // another peer still writes
  const kept = [];
  for await (const entry of flights) kept.push(entry.value);
  await ring.leave();
  await ring.close();
  return kept;
}

const { values } = parseArgs({
  options: {
    peer: { type: "string" },
    after: { type: "string", default: "0" },
    data: { type: "string", default: "examples/data" },
  },
});
const origins = readOrigins(values.data);
const kept = await load(Number(values.peer), Number(values.after), origins);
if (!isDeepStrictEqual(totals(kept), totals(origins))) {
  throw new Error(
    `the totals differ from the file; the ring has ${kept.length} of ${origins.length} flights`,
  );
}
console.log(`Exact: ${kept.length} flights from ${totals(kept).size} airports`);
