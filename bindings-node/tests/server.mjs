// A redis-server for a test.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { open } from "@ponos/ponos";
import { ROOT } from "./tree.mjs";

/** A redis-server on a free port, ended with the test. It can be killed and started again. */
export async function redis(context) {
  const free = createServer().listen(0, "127.0.0.1");
  await once(free, "listening");
  const { port } = free.address();
  // While a connection has the port, the system gives it to nobody else. The server can still listen there.
  const reservation = connect(port, "127.0.0.1");
  await once(free, "connection");
  context.after(() => reservation.destroy());
  free.close();
  const url = `redis://127.0.0.1:${port}`;
  const program = process.env.PONOS_REDIS_SERVER || "redis-server";
  const words = ["--bind", "127.0.0.1", "--port", `${port}`, "--save", "", "--loglevel", "warning"];
  const env = { ...process.env, PATH: `${process.env.PATH}:${join(ROOT, "target/programs/bin")}` };
  let server;
  const kill = async () => {
    const ended = once(server, "exit");
    server.kill("SIGKILL");
    await ended;
  };
  const start = async () => {
    server = spawn(program, words, { env, stdio: "ignore" });
    await once(server, "spawn").catch(() =>
      assert.fail(`there is no ${program}: run make develop, or name one in PONOS_REDIS_SERVER`),
    );
    for (const end = Date.now() + 60_000; ;) {
      try {
        return await (await open(`${url}?connect_timeout=60s`)).close();
      } catch (error) {
        assert.equal(error.code, "PONOS_UNAVAILABLE");
        assert.ok(Date.now() < end, "the server does not answer");
        await pause(5);
      }
    }
  };
  context.after(() => server.kill("SIGKILL"));
  await start();
  return { url, start, kill };
}
