// An agent streams its answers, and asks before it uses a tool. The argument is a URL.

import { type Job, json, open, type Task } from "@ponos/ponos";

const POLICY = { retries: 3, retryAfterMs: 10 };
const refund = async () => "refunded"; // stands for a tool
const outages = [new Error("the model has hung up")];

/** Stands for a language model. It fails once, after a token. */
async function* model(history: string[]): AsyncGenerator<string> {
  const ending = history.includes("refunded") ? "You have your money back." : "Sorry.";
  const whole = history.length === 1 ? "May I refund it?" : ending;
  for (const token of whole.split(/(?= )/)) {
    yield token;
    if (outages.length > 0) throw outages.pop();
  }
}

async function answer(job: Job<string>, history: string[]): Promise<string> {
  let said = "";
  for await (const token of model(history)) {
    await job.output(token); // if this try fails, readers are told to discard it
    said += token;
  }
  await job.output("\n");
  return said;
}

async function agent(job: Job<string>): Promise<void> {
  const history = [job.payload];
  while (true) {
    const said = await job.once(`turn-${history.length}`, () => answer(job, history), POLICY);
    if (!said.endsWith("?")) return;
    await job.publish("question", said);
    const isApproved = await job.nextMessage<boolean>("approvals");
    history.push(said, isApproved ? await job.once(`refund-${history.length}`, refund) : "refused");
  }
}

async function show(task: Task<string>): Promise<void> {
  const chunks: string[] = [];
  for await (const item of task.watchOutput()) {
    if (item.isDiscard) chunks.length = item.index;
    else chunks.push(item.text); // a web page would be drawn again here
  }
  process.stdout.write(chunks.join(""));
}

const client = await open(process.argv[2] ?? "memory://");
const pool = await client.pool("agents", { codec: json<string>() });
const worker = await pool.work({ agent });

const task = await pool.enqueue("agent", "My pen leaks.");
const showing = show(task);
await task.published("question", { timeoutMs: 600_000 });
await task.notify("approvals", true);
await showing;

await worker.close();
await client.close();
