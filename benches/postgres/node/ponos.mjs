// A pool of Ponos, with its default settings.
import { json, open } from "@ponos/ponos";

export async function connect(url) {
  const client = await open(url);
  const pool = await client.pool("bench", { codec: json() });
  return {
    enqueue: (task) => pool.enqueue("work", task),
    enqueueMany: (tasks) => pool.enqueueMany("work", tasks),
    work: (concurrency, handler) => pool.work({ work: (job) => handler(job.payload) }, { concurrency }),
    close: () => client.close(),
  };
}
