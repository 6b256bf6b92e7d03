// Flights through a worker pool: a task counts the late flights of one airport in one month.
//
// The airport is the key, so its months run in order. Its state is the tenant, so large states do not hold small ones up.
// One task fails and is retried. At the end the results are compared with the file.
//
//   pool.mjs URL DATA_DIR
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { json, open } from "@ponos/ponos";

/** Minutes from which a flight counts as late. */
const LATE = 15;
const [url, folder] = process.argv.slice(2);

function rows(file) {
  const lines = readFileSync(join(folder, file), "utf8").trimEnd().split("\n").slice(1);
  return lines.map((line) => line.split(","));
}

const flights = rows("flights-2001q1.csv");
const states = new Map(rows("airports.csv").map((row) => [row[0], row.at(-3)]));
const reports = new Map(); // in the order of the file, which is by time
for (const [time, delay, , airport] of flights) {
  const month = time.slice(0, 7);
  const name = `${airport} ${month}`;
  if (!reports.has(name)) reports.set(name, { airport, month, delays: [] });
  reports.get(name).delays.push(Number(delay));
}

function count(job) {
  const { airport, month, delays } = job.payload;
  if (airport === "ORD" && month === "2001-02" && job.attempt === 1) throw new Error("snow in Chicago");
  return { flights: delays.length, late: delays.filter((delay) => delay >= LATE).length };
}

const client = await open(url);
const pool = await client.pool("flights", { codec: json() });
// On SQLite or Redis, any number of other processes could do this.
await pool.work({ count }, { concurrency: 8, onError: (error) => console.log(`${error}; it is retried`) });

const tasks = [];
for (const report of reports.values()) {
  const options = { key: report.airport, tenant: states.get(report.airport), retries: 3, retryAfterMs: 50 };
  tasks.push(await pool.enqueue("count", report, options));
}
const total = { flights: 0, late: 0 };
for (const task of tasks) {
  const counts = await task.result();
  total.flights += counts.flights;
  total.late += counts.late;
}
await client.close();

assert.deepEqual(total, {
  flights: flights.length,
  late: flights.filter(([, delay]) => Number(delay) >= LATE).length,
});
console.log(
  `${tasks.length} tasks counted ${total.flights} flights, ${total.late} of them late, as in the file`,
);
