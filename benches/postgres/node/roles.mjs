// A worker or a caller of any system: node roles.mjs SYSTEM URL ROLE NUMBER. See ../README.md.
import { once } from "node:events";

const [system, url, role, number] = process.argv.slice(2);
const { connect } = await import(`./${system}.mjs`);
const data = "x".repeat(100);

/** Microseconds, by a clock that all processes share. */
const now = () => Number(process.hrtime.bigint() / 1_000n);

async function fill(queue, count) {
  const many = Array(500).fill({ sent: 0, data });
  for (let added = 0; added < count; added += many.length) await queue.enqueueMany(many);
}

async function send(queue, perSecond) {
  const calls = [];
  const ticks = setInterval(() => calls.push(queue.enqueue({ sent: now(), data })), 1_000 / perSecond);
  await once(process.stdin.resume(), "end");
  clearInterval(ticks);
  await Promise.all(calls);
}

async function work(queue, concurrency) {
  let done = 0;
  console.log("ready");
  await once(process.stdin, "data");
  setInterval(() => {
    if (done > 0) console.log("done", done);
    done = 0;
  }, 20);
  await queue.work(concurrency, ({ sent }) => {
    if (sent > 0) console.log("waited", now() - sent);
    else done += 1;
  });
  await once(process.stdin, "end");
}

const queue = await connect(url);
await { fill, send, work }[role](queue, Number(number));
await queue.close();
