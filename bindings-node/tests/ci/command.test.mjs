// The command that comes with the package.

import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { open, text } from "@ponos/ponos";
import { redis } from "../server.mjs";

const COMMAND = fileURLToPath(new URL("../../node_modules/.bin/ponos", import.meta.url));

test("the command finds a task and has exit codes", async (context) => {
  const { url } = await redis(context);
  const [client, payload] = [await open(url), "more than a pipe holds".repeat(20_000)];
  await (await client.pool("mails", { codec: text })).enqueue("send", payload, { taskId: "a" });
  await client.close();
  const run = (...words) => spawnSync(COMMAND, [...words, "--url", url], { timeout: 30_000 });
  assert.equal(JSON.parse(run("task", "mails", "a", "--json").stdout).payload, payload);
  assert.equal(run("tasks", "mials").status, 3);
});

test("Ctrl-C ends the command", { timeout: 600_000 }, async (context) => {
  const { url } = await redis(context);
  const command = spawn(COMMAND, ["dashboard", "--listen", "0", "--url", url]);
  context.after(() => command.kill("SIGKILL"));
  await once(command.stdout, "data");
  command.kill("SIGINT");
  assert.deepEqual(await once(command, "exit"), [null, "SIGINT"]);
});
