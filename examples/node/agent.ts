// An agent streams its answers, and asks before it uses a tool. The argument is a URL.

import { type Job, json, open, text } from "@ponos/ponos";

const MAX_ANSWER_TOKENS = 1_000;
const POLICY = { retries: 3, retryAfterMs: 10 };
const refund = async () => "refunded"; // stands for a tool
const outages = [new Error("the model has hung up")];

/** Stands for a language model that continues an answer. It fails once, after a token. */
async function* model(history: string[], prefix: string[]): AsyncGenerator<string> {
  const ending = history.includes("refunded") ? "You have your money back." : "Sorry.";
  const whole = history.length === 1 ? "May I refund it?" : ending;
  for (const token of whole.split(" ").slice(prefix.length)) {
    yield token;
    if (outages.length > 0) throw outages.pop();
  }
}

/** A retry continues after what the user has seen, because a model never says the same twice. */
async function answer(history: string[], topic: string): Promise<string> {
  const recent = await output.events({ last: MAX_ANSWER_TOKENS }, MAX_ANSWER_TOKENS);
  const shown = recent.filter((event) => event.topic === topic);
  const tokens = shown.map((event) => Buffer.from(event.payload).toString());
  for await (const token of model(history, tokens)) {
    await output.publish(topic, token, { dedupId: `${topic}-${tokens.length}` });
    tokens.push(token);
  }
  return tokens.join(" ");
}

async function agent(job: Job<string>): Promise<void> {
  const history = [job.payload];
  while (true) {
    const turn = `turn-${history.length}`;
    const said = await job.once(turn, () => answer(history, job.tokenOf(turn)), POLICY);
    if (!said.endsWith("?")) return;
    const isApproved = await job.nextMessage<boolean>("approvals");
    history.push(said, isApproved ? await job.once(`${turn}-refund`, refund) : "refused");
  }
}

const client = await open(process.argv[2] ?? "memory://");
const output = await client.stream("chat-7", { codec: text });
const pool = await client.pool("agents", { codec: json<string>() });
const worker = await pool.work({ agent });

const reader = await output.reader();
const task = await pool.enqueue("agent", "My pen leaks.");
for await (const item of reader) {
  if (item.kind !== "event") continue;
  process.stdout.write(item.value + (/[.?]$/.test(item.value) ? "\n" : " "));
  if (item.value.endsWith("?")) await task.notify("approvals", true);
  if (item.value.endsWith(".")) break;
}
await task.result();

await worker.close();
await client.close();
