// From the overview to the cure of an incident, by the links that the dashboard offers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { addDead, follow, mails, open, ponos, press, section, sees, states, visit } from "./browser.mjs";

const attention = (page) => section(page, "Needs attention");

async function seesAllWell(page) {
  await follow(page.getByRole("navigation"), "Overview");
  await sees(page, "Nothing needs attention");
}

test("a kind without a worker is first among 52 pools, and its tasks are deleted", async (t) => {
  const { client, pool } = await mails(t);
  await pool.work({ send: () => "" });
  for (let number = 0; number < 50; number++) await client.pool(`idle-${number}`, { codec: ponos.text });
  const last = await client.pool("payments", { codec: ponos.text });
  await last.enqueueMany("chrage", ["", "", ""]);
  const page = await visit(t, client);
  await sees(attention(page), "3 tasks");
  assert.match(await section(page, "Pools").getByRole("row").nth(1).textContent(), /^payments\s+no worker/);
  await follow(attention(page), "Open the tasks");
  await press(page, "Delete all matching");
  await press(page, "Delete 3 tasks");
  await seesAllWell(page);
});

test("dead tasks are grouped by their error, and each group has its own cure", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "no answer in 30 s", b: "no such address", c: "no answer in 5 s" });
  await pool.work({ send: () => "sent" });
  const page = await visit(t, client);
  await follow(attention(page), "Open the errors");
  await press(page.getByRole("row", { name: "no answer" }), "Retry");
  await press(page, "Retry 2 tasks");
  await sees(page, "Retried 2 tasks");
  await press(page.getByRole("row", { name: "no such address" }), "Delete");
  await press(page, "Delete 1 task");
  await seesAllWell(page);
  assert.equal(await pool.task("t.c").result({ timeoutMs: 60_000 }), "sent");
});

test("a hung task is found with its host and its log, and cancelling it lets the next one run", async (t) => {
  const { client, pool } = await mails(t);
  const send = async (job, { signal }) => {
    if (job.payload !== "hang") return "sent";
    await job.log("waiting for the mail server");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  };
  await pool.work({ send }, { concurrency: 1, onError() {} });
  for (let run = 0; run < 3; run++) await (await pool.enqueue("send", "")).result();
  await pool.enqueue("send", "hang", { taskId: "hung" });
  const next = await pool.enqueue("send", "");
  const page = await visit(t, client);
  await follow(attention(page), "Open the running tasks");
  await sees(section(page, "Tasks"), `pid ${process.pid}`);
  await follow(section(page, "Tasks"), "hung");
  await sees(section(page, "Log"), "waiting for the mail server");
  await press(page, "Cancel");
  await press(page, "Cancel 1 task");
  assert.equal(await next.result({ timeoutMs: 60_000 }), "sent");
  await seesAllWell(page);
});

test("a group that has given up events gets them again", async (t) => {
  const { client } = await mails(t);
  const stream = await client.stream("orders", { codec: ponos.text });
  let bill = () => Promise.reject(new Error("the bank is down"));
  await stream.serve("billing", () => bill(), { maxDeliver: 1, deadLetter: "dead", onError() {} });
  await stream.publish("paid", "7");
  const page = await visit(t, client);
  await sees(attention(page), "the bank is down");
  await follow(attention(page), "Open the group");
  const billed = new Promise((resolve) => {
    bill = resolve;
  });
  await press(page, "Send dead letters again");
  await press(page, "Send again");
  await billed;
  await seesAllWell(page);
});

test("no bulk change is offered while the form differs from the list", async (t) => {
  const { client, pool } = await mails(t);
  await pool.enqueue("send", "", { taskId: "a" });
  await pool.enqueueMany("send", ["", ""], { tenant: "trial" });
  const page = await visit(t, client);
  await open(page, "pool/tasks", { state: "queued" });
  const deleteAll = page.getByRole("button", { name: "Delete all matching" });
  await deleteAll.waitFor();
  await page.getByLabel("Tenant", { exact: true }).fill("trial ");
  await deleteAll.waitFor({ state: "detached" });
  await press(page, "Find");
  await deleteAll.click();
  await press(page, "Delete 2 tasks");
  await sees(page, "Deleted 2 tasks");
  assert.deepEqual(await states(pool, "a"), ["queued"]);
});

test("the search box finds errors and pasted ids, and the list is sorted and selected as a whole", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "timeout of b", b: "refused", c: "timeout of a" });
  const page = await visit(t, client);
  const search = async (text) => {
    await page.getByRole("searchbox").fill(text);
    await page.keyboard.press("Enter");
  };
  await search("b ");
  await sees(section(page, "Tasks with this id"), "refused");
  await search("timeout");
  await sees(section(page, "Dead, parked and retrying tasks with this error"), "2 found");

  await open(page, "pool/tasks", { state: "dead" });
  await section(page, "Tasks").getByRole("link", { name: "Error", exact: true }).click();
  await sees(page, "Error ↑");
  assert.deepEqual(await section(page, "Tasks").locator("td.name").allTextContents(), ["b", "c", "a"]);
  await page.getByLabel("Select all shown").check();
  await press(page, "Retry 3 selected");
  await press(page, "Retry 3 tasks");
  await sees(page, "Retried 3 tasks");
});
