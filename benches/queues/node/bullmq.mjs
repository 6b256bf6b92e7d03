// A queue of BullMQ, with its default settings but for its retention.
import { Queue, QueueEvents, Worker } from "bullmq";

const RETENTION = { removeOnComplete: { count: 1_280 } };

export async function connect(port, name) {
  const connection = { host: "127.0.0.1", port: Number(port), maxRetriesPerRequest: null };
  const opened = [];
  const ready = async (part) => {
    opened.unshift(part);
    await part.waitUntilReady();
    return part;
  };
  const queue = await ready(new Queue(name, { connection }));
  return {
    enqueue: (data) => queue.add("work", data),
    enqueueWith: (data, id, priority) => queue.add("work", data, { jobId: id, priority }),
    limit: (running) => queue.setGlobalConcurrency(running),
    async caller() {
      const events = await ready(new QueueEvents(name, { connection }));
      return async (data) => (await queue.add("work", data)).waitUntilFinished(events);
    },
    work: (concurrency, handler) =>
      ready(new Worker(name, (job) => handler(job.data), { connection, concurrency, ...RETENTION })),
    async close() {
      for (const part of opened) await part.close();
    },
  };
}
