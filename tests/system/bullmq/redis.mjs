// A redis-server for one test.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";

const PROGRAM = process.env.PONOS_REDIS_SERVER || "redis-server";
const TRIES = 5;

async function freePort() {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const { port } = listener.address();
  await once(listener.close(), "close");
  return port;
}

/** Starts one on a free port, and ends it with the test. */
export async function startRedis(context) {
  // Another process may take the port first. Then the server exits.
  for (let tries = 0; tries < TRIES; tries++) {
    const port = await freePort();
    const words = ["--bind", "127.0.0.1", "--port", `${port}`, "--save", ""];
    const server = spawn(PROGRAM, words, { stdio: ["ignore", "pipe", "inherit"] });
    context.after(() => server.kill("SIGKILL"));
    await once(server, "spawn");
    for await (const line of createInterface(server.stdout))
      if (line.includes("Ready to accept connections")) return { port };
  }
  throw new Error(`${PROGRAM} does not start`);
}
