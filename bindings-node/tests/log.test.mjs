// The logger.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { open, setLogger } from "@ponos/ponos";
import { redis } from "./server.mjs";

// Records alone do not keep a process alive.
const alive = setTimeout(() => {}, 120_000);
test.after(() => clearTimeout(alive));

test("log records come when asked for, and stop", async () => {
  const records = [];
  const heard = new Promise((resolve) => {
    setLogger((record) => {
      records.push(record);
      if (record.message.startsWith("map is loaded")) resolve(record);
    }, "debug");
  });
  const client = await open("memory://log");
  await client.map("heard");
  const record = await heard;
  assert.equal(record.level, "debug");
  assert.match(record.target, /^ponos/);
  assert.match(record.message, /map="heard"/);
  setLogger();
  const count = records.length;
  const other = await client.map("unheard");
  await assert.rejects(other.waitFor(5, { signal: AbortSignal.timeout(20) }));
  assert.equal(records.filter(({ message }) => message.includes("unheard")).length, 0, String(count));
  await client.close();
});

test("levels and loggers are checked", () => {
  assert.throws(() => setLogger(console.log, "loud"), {
    name: "TypeError",
    message: /none of error to trace/,
  });
  assert.throws(() => setLogger("debug"), TypeError);
});

test("a loss is on standard error without any setup, unless the log is turned off", async (context) => {
  const { url } = await redis(context);
  const errorsOf = async (setup) => {
    const script = `
      import { connect } from "node:net";
      import { setTimeout as pause } from "node:timers/promises";
      import { json, open, setLogger } from "${import.meta.resolve("@ponos/ponos")}";
      ${setup}
      const client = await open("${url}");
      await (await client.map("prices", { codec: json() })).set("k", 1);
      connect(${new URL(url).port}, "127.0.0.1").end("FLUSHALL\\r\\n").resume();
      while (!/losses_total.* 1/.test(await client.metrics())) await pause(10);
      await client.close();`;
    const words = ["--input-type=module", "--eval", script];
    return (await promisify(execFile)(process.execPath, words, { timeout: 120_000 })).stderr;
  };
  assert.match(await errorsOf(""), /^ponos: the server has lost .* name="prices" losses=1\n$/);
  assert.equal(await errorsOf("setLogger();"), "");
});

test("a condition of a bulk change that is undefined is named in a warning", async () => {
  const warning = new Promise((resolve) => setLogger(({ message }) => resolve(message), "warn"));
  const client = await open("memory://conditions");
  const pool = await client.pool("mails");
  await pool.enqueue("send", new Uint8Array());
  await assert.rejects(pool.deleteWhere({ state: "queued", taskId: undefined, atMost: 0 }), /1 task/);
  assert.match(await warning, /^taskId is given without a value/);
  setLogger();
  await client.close();
});
