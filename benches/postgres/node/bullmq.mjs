// A queue of BullMQ on its Postgres backend, with its default settings.
import { createPostgresBackend, Queue, Worker } from "bullmq";

export async function connect(connectionString) {
  const connection = { connectionString, migrate: true };
  const queue = new Queue("bench", { connection }, createPostgresBackend);
  await queue.waitUntilReady();
  return {
    enqueue: (task) => queue.add("work", task),
    enqueueMany: (tasks) => queue.addBulk(tasks.map((data) => ({ name: "work", data }))),
    work: (concurrency, handler) =>
      new Worker(
        "bench",
        async (job) => handler(job.data),
        { connection, concurrency },
        createPostgresBackend,
      ),
    close: () => queue.close(),
  };
}
