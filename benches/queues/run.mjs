// Measures task queues, and prints Ponos beside its peer in each language. README.md has the arguments.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { measure } from "./measure.mjs";
import { SYSTEMS } from "./systems.mjs";

const [LANGUAGES, PARTS] = [
  ["node", "go"],
  ["wait", "backlog", "empty"],
];

/** Starts a redis-server on a free port. */
async function redis() {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address();
  await once(probe.close(), "close");
  const settings = ["--bind", "127.0.0.1", "--port", port, "--save", "", "--appendonly", "no"];
  const server = spawn(process.env.PONOS_REDIS_SERVER ?? "redis-server", settings, { cwd: tmpdir() });
  process.on("exit", () => server.kill());
  await new Promise((resolve, reject) => {
    server.stdout.on("data", (said) => String(said).includes("Ready to accept") && resolve());
    server.on("error", reject).on("exit", () => reject(new Error("redis-server has ended")));
  });
  return { port, stop: () => server.kill() && once(server, "exit") };
}

/** The figures of a system by their labels, from a server that has seen nothing else. */
async function figures(name, settings) {
  const [server, all] = [await redis(), new Map()];
  for await (const { bench, params, ...measured } of measure(name, server.port, settings)) {
    const label = [bench, ...Object.entries(params).map((pair) => pair.join("="))].join(" ");
    for (const [unit, figure] of Object.entries(measured)) all.set(`${label}, ${unit}`, figure);
  }
  await server.stop();
  return all;
}

async function compare(language, settings) {
  const names = Object.keys(SYSTEMS).filter((name) => SYSTEMS[name].language === language);
  const [ours, theirs] = [await figures(names[0], settings), await figures(names[1], settings)];
  const row = (label, ...cells) => console.log(label.padEnd(68), ...cells.map((cell) => cell.padStart(11)));
  row("", ...names, "ratio");
  for (const [label, figure] of ours) {
    const other = theirs.get(label);
    row(label, figure.toFixed(), other.toFixed(), label.includes("ideal") ? "" : (figure / other).toFixed(2));
  }
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: "string", default: "8" },
    seed: { type: "string", default: "1" },
    system: { type: "string" },
    port: { type: "string" },
  },
});
const unknown = positionals.find((word) => ![...LANGUAGES, ...PARTS].includes(word));
if (unknown) throw new Error(`${unknown} is none of ${[...LANGUAGES, ...PARTS].join(", ")}`);
const chosen = (all) =>
  all.some((word) => positionals.includes(word)) ? all.filter((word) => positionals.includes(word)) : all;
const settings = { seconds: Number(values.seconds), seed: values.seed, parts: chosen(PARTS) };
if (!(settings.seconds > 0)) throw new Error("--seconds is a number above 0");
process.on("SIGTERM", () => process.exit(1)); // so that the server is stopped

if (values.system === undefined) for (const language of chosen(LANGUAGES)) await compare(language, settings);
else
  for await (const sample of measure(values.system, values.port, settings))
    console.log(JSON.stringify(sample));
