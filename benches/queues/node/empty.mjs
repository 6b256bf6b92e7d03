// Tasks whose handlers do nothing, in one process: what a system itself costs.
import { once } from "node:events";
import { createConnection } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const AT_ONCE = 64;
/** After this many tasks, each system deletes one for each that ends. */
const WARM_UP = 1_400;

/** A value that has so many bytes as JSON. */
const payload = (bytes) => ({ text: "t".repeat(bytes - '{"text":""}'.length) });

/** Adds a backlog, then runs it. */
async function rates(queue, bytes, each) {
  const [count, data] = [each * AT_ONCE, payload(bytes)];
  const rate = (since) => (count * 1_000) / (performance.now() - since);
  const caller = async () => {
    for (let left = each; left > 0; left -= 1) await queue.enqueue(data);
  };
  let start = performance.now();
  await Promise.all(Array.from({ length: AT_ONCE }, caller));
  const enqueued = rate(start);
  let left = count;
  start = performance.now();
  await new Promise((finish, fail) =>
    queue.work(AT_ONCE, async () => void (--left === 0 && finish())).catch(fail),
  );
  const processed = rate(start);
  await queue.close();
  return [
    { bench: "enqueue", params: { bytes }, ops_per_s: enqueued },
    { bench: "process", params: { bytes }, ops_per_s: processed },
  ];
}

/** The same queue under a limit, with an id and a priority for each task. */
async function withOptions(queue) {
  let added = 0;
  const enqueue = (data) => {
    added += 1;
    return queue.enqueueWith(data, `task-${added}`, 1 + (added % 10));
  };
  await queue.limit(1_000);
  return { ...queue, enqueue };
}

/** The processor seconds that the server has used. */
async function serverSeconds(port) {
  const socket = createConnection(Number(port), "127.0.0.1");
  socket.write("INFO cpu\r\n");
  const [answer] = await once(socket, "data");
  socket.destroy();
  const times = [...String(answer).matchAll(/used_cpu_(?:sys|user):([\d.]+)/g)];
  return times.reduce((sum, [, seconds]) => sum + Number(seconds), 0);
}

/** What a task costs the server if it is the only one. Nobody waits for its result. */
async function lone(port, queue, count) {
  let started = () => {};
  await queue.work(AT_ONCE, async () => started());
  const runOne = () =>
    Promise.all([new Promise((resolve) => (started = resolve)), queue.enqueue(payload(100))]);
  for (let left = WARM_UP; left > 0; left -= 1) await runOne();
  const before = await serverSeconds(port);
  for (let left = count; left > 0; left -= 1) {
    await runOne();
    await sleep(2);
  }
  const seconds = (await serverSeconds(port)) - before;
  await queue.close();
  return { bench: "lone_task", params: {}, ns_per_op: (seconds * 1e9) / count };
}

/** One caller waits for the result of each task before it adds the next. */
async function roundTrips(queue, count) {
  const [call, data, taken] = [await queue.caller(), payload(100), []];
  await queue.work(AT_ONCE, async () => 1);
  while (taken.length < count) {
    const start = performance.now();
    if ((await call(data)) !== 1) throw new Error("a task has a wrong result");
    taken.push((performance.now() - start) * 1_000);
  }
  await queue.close();
  const warm = taken.slice(count / 10).sort((one, other) => one - other);
  const at = (share) => warm[Math.floor(warm.length * share)];
  return { bench: "result", params: {}, p50_us: at(0.5), p99_us: at(0.99) };
}

/** Returns the samples. The numbers of tasks grow with `seconds`. */
export async function empty(port, connect, seconds) {
  const samples = [];
  for (const bytes of [100, 1_000])
    samples.push(...(await rates(await connect(bytes), bytes, Math.ceil(75 * seconds))));
  samples.push(await lone(port, await connect("lone"), Math.ceil(125 * seconds)));
  const ofOptions = [
    ...(await rates(await withOptions(await connect("options")), 100, Math.ceil(75 * seconds))),
    await lone(port, await withOptions(await connect("lone-options")), Math.ceil(125 * seconds)),
  ];
  samples.push(...ofOptions.map((sample) => ({ ...sample, params: { options: true } })));
  return [...samples, await roundTrips(await connect("result"), Math.ceil(250 * seconds))];
}
