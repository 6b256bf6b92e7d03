// graphile-worker with batching: it prefetches 500 jobs, and reports their ends together.
import { Logger, makeWorkerUtils, run } from "graphile-worker";

export async function connect(connectionString) {
  const logger = new Logger(() => () => {});
  const utils = await makeWorkerUtils({ connectionString, logger });
  await utils.migrate();
  const batching = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };
  return {
    enqueue: (task) => utils.addJob("work", task),
    enqueueMany: (tasks) => utils.addJobs(tasks.map((payload) => ({ identifier: "work", payload }))),
    work: (concurrency, work) =>
      run({ connectionString, concurrency, logger, taskList: { work }, preset: { worker: batching } }),
    close: () => utils.release(),
  };
}
