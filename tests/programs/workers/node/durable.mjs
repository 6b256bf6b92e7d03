// The role `durable`, for the tables of tests/system/durable_functions. `test_steps.py` describes its tasks.

import { json, open, PonosError } from "@ponos/ponos";

class OwnError extends Error {}

async function step(job) {
  const { name, retries, failures, error, is_fenced: isFenced, result } = job.payload;
  let calls = 0;
  const run = () => {
    calls += 1;
    if (calls <= failures)
      throw isFenced ? new PonosError(["fenced", error, "", "", false, []]) : new OwnError(error);
    return result ?? Symbol();
  };
  const outcome = await job.once(name, run, { retries: retries ?? undefined }).then(
    (value) => ["value", value],
    (thrown) => [thrown instanceof OwnError ? "own error" : (thrown.kind ?? "invalid"), thrown.message],
  );
  return [String(calls), ...outcome];
}

const client = await open(process.argv[2]);
const pool = await client.pool("tables", { codec: json() });
await pool.work({ step });
console.log("ready");
