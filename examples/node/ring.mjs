// Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
// of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
// repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//
// A rate limiter paces all peers together. A command with state counts the long delays of each airport, and each new count is published.
// Every peer keeps a board of them from its subscription, and that has to agree with the file too.
//
//   ring.mjs --peer 0|1|2|3 [--after FLIGHT] [--data DIR] [--disk DIR]
import { readFileSync } from "node:fs";
import { join as path } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { joinRing, json, text } from "@ponos/ponos";

const PEERS = [7411, 7412, 7413, 7414].map((port) => `127.0.0.1:${port}`);
/** Flights a second, of all peers together: so there is time to kill peers while flights are written. */
const [RATE, BURST] = [1_200, 20];
/** Minutes from which a delay is counted. */
const LONG_DELAY = 60;

function readFlights(folder) {
  const lines = readFileSync(path(folder, "flights-2001q1.csv"), "utf8").trimEnd().split("\n").slice(1);
  return lines.map((line) => line.split(",")).map((row) => ({ origin: row[3], delay: Number(row[1]) }));
}

/** How many flights have left each airport. */
function totals(flights) {
  const counts = new Map();
  for (const { origin } of flights) counts.set(origin, (counts.get(origin) ?? 0) + 1);
  return counts;
}

/** Counts a flight for its airport. A restarted peer repeats its last call, so the state has the last flight of each peer. */
function countDelay(command) {
  const { count, last } = command.state ?? { count: 0, last: PEERS.map(() => 0) };
  const [flight, peer] = [command.payload, command.payload % PEERS.length];
  if (flight <= last[peer]) return count;
  command.keep({ count: count + 1, last: last.with(peer, flight) });
  return count + 1;
}

async function stored(delays) {
  const counts = new Map();
  for await (const { key, value } of delays) counts.set(key, value.count);
  return counts;
}

/** Keeps a board of the delays until it is as wanted. It reads the store at the start, and after each gap. */
async function follow(news, delays, wanted) {
  const events = await news.subscribe("delays.*");
  let board = await stored(delays);
  while (!isDeepStrictEqual(board, wanted)) {
    const { value: event } = await events.next();
    if (event.kind === "gap") {
      board = await stored(delays);
    } else {
      const airport = event.topic.slice("delays.".length);
      board.set(airport, Math.max(board.get(airport) ?? 0, event.payload)); // publishers overtake each other
    }
  }
  await events.close();
}

/** Writes the flights of this peer, and compares the ring with the file. */
async function run(number, after, dataDir, rows) {
  const ring = await joinRing(`ring://${PEERS[number]}/departures?peers=${PEERS}`, { dataDir });
  const delays = await ring.store("delays", { codec: json() });
  await delays.define({ count: countDelay });
  while (!(await ring.status()).ready) await sleep(20);
  console.log("a peer joins");
  const flights = await ring.store("flights", { codec: text });
  const done = await ring.store("done", { codec: text });
  const pace = await ring.limiter("pace", RATE, 1_000, { burst: BURST });
  const news = await ring.pubsub("news", { codec: json() });
  const wanted = totals(rows.filter(({ delay }) => delay >= LONG_DELAY));
  const board = follow(news, delays, wanted);
  for (let flight = after + 1; flight <= rows.length; flight += 1) {
    if (flight % PEERS.length !== number) continue;
    const { origin, delay } = rows[flight - 1];
    // One call pays for a burst of flights.
    if (flight % (PEERS.length * BURST) === number) await pace.wait("flights", { cost: BURST });
    await flights.set(String(flight), origin);
    if (delay >= LONG_DELAY)
      await news.publish(`delays.${origin}`, await delays.apply("count", origin, flight));
    console.log(`wrote ${flight}`);
  }
  await board;
  await done.set(String(number), "yes");
  while ((await done.count()) < PEERS.length) await sleep(100); // another peer still writes
  const kept = [];
  for await (const entry of flights) kept.push({ origin: entry.value });
  const counted = await stored(delays);
  await ring.leave();
  const sum = [...counted.values()].reduce((sum, count) => sum + count, 0);
  const found = `${kept.length} flights from ${totals(kept).size} airports, ${sum} long delays`;
  if (!isDeepStrictEqual([totals(kept), counted], [totals(rows), wanted])) {
    throw new Error(`the totals differ from the file; the ring has ${found}`);
  }
  console.log(`Exact: ${found}`);
}

const { values } = parseArgs({
  options: {
    peer: { type: "string" },
    after: { type: "string", default: "0" },
    data: { type: "string", default: "examples/data" },
    disk: { type: "string" },
  },
});
await run(Number(values.peer), Number(values.after), values.disk, readFlights(values.data));
