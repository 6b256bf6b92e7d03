// The dashboard's pool pages.

import assert from "node:assert/strict";
import { test } from "node:test";
import { addDead, follow, mails, open, press, section, sees, states, until, visit } from "./browser.mjs";

test("a dead task is found among 100,000, and a long search shows progress and can be stopped", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "refused", b: "mailbox is full", c: "refused" });
  for (let batch = 0; batch < 100; batch++) await pool.enqueueMany("send", Array(1000).fill("hay"));
  const page = await visit(t, client);
  await sees(section(page, "Pools"), "100,000");
  await open(page, "pool/tasks");

  // The second step of the search is held back, so the search cannot end before it is stopped.
  await page.route(/cursor=/, () => {}, { times: 1 });
  await page.getByLabel("In the error").fill("mailbox");
  await press(page, "Find");
  await sees(page, /^1 found$/);
  await sees(page, /^2,\d{3} of 100,003 searched/);
  await press(page, "Stop");
  await press(page, "Find more");
  await page.getByText(/^2,\d{3} of 100,003 searched/).waitFor({ state: "detached" });
  await follow(page, /^b$/);
  await sees(section(page, "Attempts"), "mailbox is full");
});

test("a kind is paused, its task says why it waits, and it runs after the cure", async (t) => {
  const { client, pool } = await mails(t);
  const task = await pool.enqueue("send", "ann", { taskId: "a" });
  const page = await visit(t, client);
  await follow(page, "mails");
  await sees(section(page, "Kinds"), "no worker");
  await press(page, "Pause");
  await sees(page, "Paused the kind send");
  await pool.work({ send: () => "sent" });
  await follow(section(page, "Kinds"), "paused");
  await sees(section(page, "Why"), /kind "send" is paused/);
  assert.deepEqual(await states(pool, "a"), ["queued"]);
  await follow(page, "Open the limits");
  await press(page, "Resume");
  assert.equal(await task.result({ timeoutMs: 60_000 }), "sent");
});

test("a retry by filter asks first, and changes only the tasks that it has counted", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "no answer", b: "refused", c: "no answer" });
  const page = await visit(t, client);
  await open(page, "pool/tasks", { state: "dead", error: "no answer" });
  await press(page, "Delete all matching");
  await press(page, "Back");
  await press(page, "Retry all matching");
  await sees(page, "Retry 2 tasks?");
  await addDead(pool, { d: "no answer" });
  await press(page, "Retry 2 tasks");
  await sees(page, "Retried 2 tasks");
  assert.deepEqual(await states(pool, "a", "b", "c", "d"), ["queued", "dead", "queued", "dead"]);
});

test("tasks are searched, opened, selected and retried by keyboard alone", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "refused", b: "refused" });
  const page = await visit(t, client);
  const tabTo = async (label) => {
    await until(`Tab reaches ${label}`, async () => {
      await page.keyboard.press("Tab");
      return (await page.evaluate(() => document.activeElement.textContent)) === label;
    });
    await page.keyboard.press("Enter");
  };
  await section(page, "Pools").waitFor();
  await page.keyboard.type("/b\n");
  await sees(section(page, "Tasks with this id"), /^b$/);
  await page.keyboard.type("j\n");
  await tabTo("dead tasks");
  await sees(page, "2 found");
  await page.keyboard.type("jjx");
  await tabTo("Retry 1 selected");
  await tabTo("Retry 1 task");
  await sees(page, "Retried 1 task");
  assert.deepEqual(await states(pool, "a", "b"), ["queued", "dead"]);
});

test("forms edit a payload and a limit, add a task, trigger a schedule and drain a worker", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "refused" });
  await pool.limitKind("send", { running: 2 });
  await pool.schedule("digest", "send", "news", { cron: "0 3 29 2 *" });
  await pool.work({ other: () => "" });
  const page = await visit(t, client);
  const dialog = page.getByRole("dialog");
  const send = async (fields, button) => {
    for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label).fill(text);
    await press(dialog, button);
  };
  await open(page, "pool/task", { id: "t.a" });
  await press(page, "Edit and retry");
  await send({ Payload: '{"id":12345678901234567891}' }, "Retry");
  await sees(section(page, "Payload"), '"id": 12345678901234567891');

  await open(page, "pool/limits");
  await press(page, "Edit");
  await send({ Rate: "fast" }, "Save");
  await sees(dialog, "such as 10/s");
  await send({ Rate: "7/m" }, "Save");
  await sees(page.getByRole("row", { name: "7/m" }), "0 of 2");
  await press(page, "Add a task");
  await send({ Kind: "send", Delay: "2h" }, "Add");
  await press(page, "Run now");
  await sees(page, "queued tasks");

  await open(page, "pool/schedules");
  await press(section(page, "Schedules"), "Run now");
  await sees(section(page, "Payload"), "news");
  await open(page, "pool/workers");
  await press(page.getByRole("row", { name: String(process.pid) }), "Drain");
  await send({}, "Drain");
  await until("the worker leaves", async () => (await pool.workers()).length === 0);
});

test("the overview follows the engine, and says when it has lost it", async (t) => {
  const { client, pool } = await mails(t);
  const page = await visit(t, client);
  await sees(page.getByRole("figure", { name: "Backlog" }), /^queued 0$/);
  await pool.enqueueMany("send", Array(30).fill(""));
  await sees(page.getByRole("figure", { name: "Backlog" }), /^queued 30$/);
  assert.match(await page.getByRole("figure", { name: "Tasks a second" }).textContent(), /added (0\.)?[1-9]/);
  await client.close();
  await sees(page.getByRole("alert"), "The numbers are from");
});

test("a waiting task shows its checkpoints, goes back to one, and gets its signal", async (t) => {
  const { client, pool } = await mails(t);
  let drafts = 0;
  await pool.work({
    async send(job) {
      const draft = await job.once("draft", () => `<b>draft ${++drafts}</b>`);
      await job.call("check", "check", "spelling", { taskId: "check" });
      return `${draft} ${await job.wait("approval")}`;
    },
    check: () => "fine",
  });
  const task = await pool.enqueue("send", "ann", { taskId: "a" });
  const page = await visit(t, client);
  await open(page, "pool/task", { id: "t.a" });
  await sees(section(page, "Why"), /waits for the signal "approval"/);
  const timeline = section(page, "Timeline");
  await sees(timeline, "<b>draft 1</b>");
  await timeline.getByRole("link", { name: "check" }).waitFor();
  await press(timeline, "draft");
  await press(page, "Retry from here");
  await sees(page, 'It repeats 2 finished steps ("draft", "check")');
  await press(page, "Retry");
  await sees(timeline, "<b>draft 2</b>");
  await sees(timeline, "approval");
  await press(page, "Send a signal");
  await page.getByLabel("Value", { exact: true }).fill("approved");
  await press(page, "Send");
  assert.equal(await task.result({ timeoutMs: 60_000 }), "<b>draft 2</b> approved");
});
