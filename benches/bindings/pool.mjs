// How many tasks of a worker pool the Node package asks for and runs in a second.
import { open } from "@ponos/ponos";

const PAYLOAD = Buffer.alloc(100, "t");
const CALLERS = 64;
const BACKLOG = CALLERS * 600;

const say = (bench, params, start) =>
  console.log(JSON.stringify({ bench, params, ops_per_s: (BACKLOG * 1_000) / (performance.now() - start) }));

const client = await open(process.argv[2]);
const pool = await client.pool("node", { slots: 128 });
const caller = async () => {
  for (let left = BACKLOG / CALLERS; left > 0; left -= 1) await pool.enqueue("work", PAYLOAD);
};
let start = performance.now();
await Promise.all(Array.from({ length: CALLERS }, caller));
say("enqueue", { callers: CALLERS }, start);

let [done, finish] = [0, () => {}];
const all = new Promise((resolve) => {
  finish = resolve;
});
const work = async () => {
  done += 1;
  if (done === BACKLOG) finish();
};
start = performance.now();
const worker = await pool.work({ work }, { concurrency: CALLERS, keepDone: 10 });
await all;
say("process", { concurrency: CALLERS }, start);
await worker.close();
await client.close();
