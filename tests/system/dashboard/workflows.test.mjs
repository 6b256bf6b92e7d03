// The timeline of a workflow, its links, and the questions before an effect is repeated.
// With PONOS_SCREENSHOTS=folder, the tests leave pictures of the timelines there.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { follow, open, ponos, press, section, sees, states, until, visit } from "./browser.mjs";

const MARKUP = "<img src=x onerror=alert(1)><b>&amp;";
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SCREEN = { viewport: { width: 1360, height: 900 } };

/** A pool on the test clock, with a worker. */
async function shop(t, handlers, options) {
  const client = await ponos.open(`memory://${randomUUID()}?timeout=60s&clock=test`);
  t.after(() => client.close());
  const pool = await client.pool("mails", { codec: ponos.text });
  await pool.work(handlers, { onError() {}, keepDoneForMs: 30 * DAY_MS, ...options });
  return { client, pool };
}

const reaches = (task, state) => until(`it is ${state}`, async () => (await task.info()).state === state);
const waitsFor = (task, text) =>
  until(`it waits for ${text}`, async () => (await task.why()).reason.includes(text));
const fail = (text) => Promise.reject(new Error(text));
const timeline = (page) => section(page, "Timeline");
const row = (page, name) => timeline(page).locator("tr", { has: page.getByTitle(name, { exact: true }) });
const barOf = (page, name) => row(page, name).locator("rect").boundingBox();

async function openTask(t, client, task, options, device) {
  const page = await visit(t, client, options, { ...SCREEN, ...device });
  await open(page, "pool/task", { id: task.id });
  return page;
}

async function showsText(within) {
  await sees(within, MARKUP);
  assert.equal(await within.locator("img, b").count(), 0);
}

async function photograph(page, name) {
  const folder = process.env.PONOS_SCREENSHOTS;
  if (folder) await page.screenshot({ path: `${folder}/timeline-${name}.png` });
}

test("a workflow is followed while it runs and when it is done, and is run again", async (t) => {
  let charges = 0;
  const order = async (job) => {
    await job.once("reserve", () => "shelf 12");
    await job.once("charge", () => (++charges < 3 ? fail("the bank answered 503") : "receipt 881"), {
      retries: 3,
    });
    await job.call("label", "label", "", { taskId: `label-${charges}` });
    await job.sleep("cool-off", 3 * DAY_MS);
    await job.once(MARKUP, () => MARKUP);
    await job.nextMessage("notes");
    await job.wait("approval", { timeoutMs: 2 * DAY_MS });
    return job.once("ship", () => "parcel 4711");
  };
  const { client, pool } = await shop(t, { order, label: () => "printed" });
  const task = await pool.enqueue("order", MARKUP, { taskId: "order-7" });
  const skippedMs = 3 * DAY_MS + HOUR_MS;
  await client.advance(skippedMs);
  await waitsFor(task, "notes");
  const page = await openTask(t, client, task);
  await page.clock.setSystemTime(Date.now() + skippedMs);
  await press(page, "Send a message");
  await page.getByLabel("Value", { exact: true }).fill("ring twice");
  await press(page, "Send");
  await sees(row(page, "notes (message 1)"), "ring twice");
  await sees(row(page, "approval"), "times out in");
  await sees(row(page, "cool-off"), "3 days");
  await showsText(timeline(page));
  await photograph(page, "running");

  const share = async () => (await barOf(page, "charge")).width / (await barOf(page, "cool-off")).width;
  assert.ok((await share()) > 0.1, "seconds show beside days");
  await page.getByLabel("True to scale").check();
  assert.ok((await share()) < 0.01);

  await reaches(task, "waiting");
  await open(page, "pool/tasks", { state: "waiting" });
  await sees(section(page, "Tasks"), 'The signal "approval"');
  await task.signal("approval", "ann");
  await task.result();
  await follow(page, "order-7");
  await follow(timeline(page), "label-3");
  await sees(page, "child of");
  await follow(page, "order-7");
  await sees(row(page, "ship"), "parcel 4711");
  await showsText(section(page, "Payload"));
  await photograph(page, "finished");

  await press(page, "Run again");
  const question = page.getByRole("dialog");
  await sees(question, 'It repeats 5 finished steps ("reserve", "charge", "label"');
  await showsText(question);
  assert.equal(charges, 3);
  await press(question, "Run again");
  await sees(timeline(page), "label-4");
});

test("a failed workflow shows its errors, and why a retry would not help", async (t) => {
  let isDown = true;
  let reservations = 0;
  const order = async (job) => {
    await job.once("reserve", () => `shelf ${++reservations}`);
    if (job.attempt === 1 && isDown) throw new Error("the connection was reset");
    await job.once("coupon", () => fail("no such coupon")).catch(() => {});
    try {
      return await job.once("charge", () => (isDown ? fail(MARKUP) : "paid"), { retries: 2 });
    } catch (error) {
      await job.once("apologise", () => "sent");
      throw error;
    }
  };
  const { client, pool } = await shop(
    t,
    { order, alert: () => "" },
    { defaults: { order: { onDead: "alert" } } },
  );
  const task = await pool.enqueue("order", "a pen", { taskId: "order-8", retries: 1 });
  await client.advance(HOUR_MS);
  await reaches(task, "dead");
  const page = await openTask(t, client, task, {}, { colorScheme: "dark" });
  await sees(row(page, "Attempt 1"), "the connection was reset");
  await sees(row(page, "coupon (caught)"), "no such coupon");
  await showsText(row(page, "charge"));
  await sees(row(page, "charge"), "3 failures");
  await photograph(page, "failed");

  const phone = { viewport: { width: 360, height: 740 } };
  const guarded = await openTask(t, client, task, { readOnly: true, hidePayloads: true }, phone);
  await press(guarded, "reserve");
  await sees(guarded.getByRole("dialog"), "hidden");
  assert.doesNotMatch(await guarded.content(), /shelf|a pen/);
  assert.equal(await guarded.getByRole("button", { name: /retry|again|send/i }).count(), 0);
  assert.equal(await guarded.evaluate(() => document.documentElement.scrollWidth), 360);

  await open(page, "pool/tasks", { kind: "alert" });
  await follow(page, "@dead-");
  await sees(page, "for the dead letter");
  await follow(page, /^order-8$/);
  await press(page, "Retry");
  await sees(page.getByRole("dialog"), '"apologise" has run after "charge" failed');
  await press(page, "Back");
  await press(page, "charge");
  await showsText(page.getByRole("dialog"));
  isDown = false;
  await press(page, "Forget and retry");
  await press(page.getByRole("dialog"), "Retry");
  await reaches(task, "done");
  assert.equal(reservations, 1);
});

test("each of 2,000 steps can be reached, and the one that has failed is found", async (t) => {
  const copy = async (job) => {
    for (let number = 1; number <= 2000; number++) {
      const step = () => (number === 1234 ? fail(MARKUP) : "copied");
      await job.once(`page ${number}`, step, { retries: 0 }).catch(() => {});
    }
    return "";
  };
  const { client, pool } = await shop(t, { copy });
  const task = await pool.enqueue("copy", "", { taskId: "import" });
  await task.result();
  const page = await openTask(t, client, task);
  await sees(page, "1 to 100 of 2,002");
  const names = await timeline(page).evaluate((card) =>
    [...card.querySelectorAll(".timeline-pages button")].flatMap((button) => {
      button.click();
      return [...card.querySelectorAll("td button")].map((name) => name.textContent);
    }),
  );
  assert.deepEqual(
    names,
    Array.from({ length: 2000 }, (_, at) => `page ${at + 1}`),
  );
  await press(page, "Earlier");
  await sees(page, "1,901 to 2,000 of 2,002");
  await photograph(page, "2000-steps");
  await page.getByLabel("Find in the timeline").fill("page 123");
  assert.equal(await timeline(page).locator("tbody tr").count(), 11);
  await page.getByLabel("Only failures").check();
  assert.equal(await timeline(page).locator("tbody tr").count(), 1);
  await showsText(row(page, "page 1234"));
});

test("the overview leads to the tasks whose step fails, and only those on the screen are examined", async (t) => {
  const policy = { retries: 9, retryAfterMs: HOUR_MS, retryAfterMaxMs: HOUR_MS };
  const order = (job) => job.once("charge", () => fail("the bank is down"), policy);
  const { client, pool } = await shop(
    t,
    { order, refund: order },
    { defaults: { order: { compensates: true } } },
  );
  await pool.enqueueMany("order", Array(20).fill(""));
  await pool.enqueue("refund", "");
  await client.advance(2 * HOUR_MS);
  const page = await visit(t, client);
  await follow(section(page, "Needs attention"), "Open the errors");
  await sees(page.getByRole("row", { name: "refund" }), "failing step");
  await follow(section(page, "Errors"), /^20$/);
  const waits = page.locator("[data-waiting]");
  await sees(waits.first(), 'The next try of "charge"');
  assert.equal(await waits.last().textContent(), "…");
  await waits.last().scrollIntoViewIfNeeded();
  await sees(waits.last(), 'The next try of "charge"');

  await page.locator("td.name a").last().click();
  await sees(row(page, "charge"), "next try");
  await press(page, "Retry now");
  await sees(page, "Retried the task");
  await press(page, "Cancel");
  await press(page, "Cancel 1 task");
  await sees(row(page, "(cancel)"), "cancelled");
});

test("undoing a cancel without a record asks first, for one task and for many", async (t) => {
  const order = async (job) => {
    await job.once("charge", () => "paid");
    return job.wait("approval");
  };
  const { client, pool } = await shop(t, { order }, { keepRecordBytes: 0 });
  const task = await pool.enqueue("order", "", { taskId: "a" });
  await waitsFor(task, "approval");
  await task.cancel();
  const page = await openTask(t, client, task);
  const isWarnedBy = async (button) => {
    await press(page, button);
    await sees(page.getByRole("dialog"), "it begins anew");
    await press(page, "Back");
  };
  await isWarnedBy("Retry");
  await follow(page, "cancelled tasks");
  await isWarnedBy("Retry all matching");
  await page.getByLabel("Select all shown").check();
  await isWarnedBy("Retry 1 selected");
  assert.deepEqual(await states(pool, "a"), ["cancelled"]);
});
