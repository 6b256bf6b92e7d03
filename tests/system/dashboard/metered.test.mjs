// Output, published values, budgets and holds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { follow, mails, open, press, section, sees, visit } from "./browser.mjs";

test("the page of a task follows its output, and shows it as text", async (t) => {
  const { client, pool } = await mails(t);
  let fail;
  const failure = new Promise((_, reject) => (fail = reject));
  const send = async (job) => {
    await job.output(`<b>try ${job.attempt}</b>`);
    await job.publish("status", `at ${job.attempt}`);
    if (job.attempt === 1) await failure;
  };
  await pool.work({ send }, { onError() {} });
  const { id } = await pool.enqueue("send", "");
  const page = await visit(t, client);
  await open(page, "pool/task", { id });
  await sees(section(page, "Output"), "<b>try 1</b>");
  await sees(section(page, "Published values"), "at 1");
  fail(new Error("the stream broke"));
  await sees(section(page, "Output"), /^<b>try 2<\/b>$/);

  const hiding = await visit(t, client, { hidePayloads: true });
  await open(hiding, "pool/task", { id });
  await sees(section(hiding, "Output"), "hidden");
  await sees(section(hiding, "Published values"), "status");
  assert.doesNotMatch(await hiding.textContent("body"), /try 2|at 2/);
});

test("a held task leads to the limits, where budgets are shown and the hold is ended", async (t) => {
  const { client, pool } = await mails(t);
  await pool.limitBudget("tokens", { rate: 100, periodMs: 3_600_000 });
  let calls = 0;
  const send = async (job) => {
    await job.spend("tokens", 20);
    if (++calls === 1) await job.holdKind(3_600_000);
  };
  await pool.work({ send });
  const task = await pool.enqueue("send", "");
  const page = await visit(t, client);
  await open(page, "pool/task", { id: task.id });
  await sees(section(page, "Why"), "on hold");
  await follow(page, "Open the limits");
  await sees(section(page, "Budgets"), "20 of 100");
  await press(section(page, "Limits"), "Resume");
  await task.result();
  await sees(section(page, "Budgets"), "40 of 100");
});
