// A pool of Ponos, with its default settings but for its retention.
import { json, open } from "@ponos/ponos";

// It keeps ten tasks for each of its 128 slots.
const RETENTION = { keepDone: 10, keepIdsForMs: 1 };

export async function connect(port, name) {
  const client = await open(`redis://127.0.0.1:${port}`);
  const pool = await client.pool(name, { codec: json(), slots: 128 });
  return {
    enqueue: (data) => pool.enqueue("work", data),
    enqueueWith: (data, id, priority) => pool.enqueue("work", data, { taskId: id, priority }),
    limit: (running) => pool.limitKind("work", { running }),
    caller: async () => async (data) => (await pool.enqueue("work", data)).result(),
    work: (concurrency, handler) =>
      pool.work({ work: (job) => handler(job.payload) }, { concurrency, ...RETENTION }),
    close: () => client.close(),
  };
}
