// The pages with the names of a real Django project, on the screen of a laptop.
// With PONOS_SCREENSHOTS=folder, the tests leave pictures there.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { follow, open, ponos, press, section, sees, until, visit } from "./browser.mjs";

const LAPTOP = { viewport: { width: 1366, height: 768 } };
const DJANGO = { scope: "django", name: "django" };

const IMAGES = ["site", "edition", "user"].map(
  (what) => `images:bookshop.preview_images.generate_${what}_preview_image_task`,
);
const IMPORTS = ["item", "book", "user_relationship"].map(
  (what) => `imports:bookshop.models.import_job.import_${what}_task`,
);
const BROADCAST = "broadcast:bookshop.models.activitypub_mixin.broadcast_task";
const SERVED = [...IMPORTS, BROADCAST, "bookshop.emailing.send_email_task"];

const call = (...args) => JSON.stringify({ args, kwargs: { user: "ann@example.org", retry: true } });

/** A worker runs all queues but "images". A task with an argument fails with that. */
async function bookshop(t) {
  const client = await ponos.open(`memory://${randomUUID()}?timeout=60s`);
  t.after(() => client.close());
  const pool = await client.pool("django", { codec: ponos.text });
  const run = (job) => {
    const [error, cause] = JSON.parse(job.payload).args;
    if (error) throw new Error(error, cause && { cause: new Error(cause) });
    return "";
  };
  await pool.work(Object.fromEntries(SERVED.map((kind) => [kind, run])), { onError() {} });
  for (const kind of SERVED) await (await pool.enqueue(kind, call())).result();
  const addDead = async (kind, ...error) => {
    const options = { retries: 0, taskId: randomUUID(), tenant: "the-corner-bookshop" };
    await assert.rejects((await pool.enqueue(kind, call(...error), options)).result());
  };
  return { client, pool, addDead };
}

async function photograph(page, name) {
  const folder = process.env.PONOS_SCREENSHOTS;
  if (folder) await page.screenshot({ path: `${folder}/application-${name}.png`, fullPage: true });
}

/** No table has to be scrolled sideways, and no cell cuts its text. */
async function fits(page, name) {
  await photograph(page, name);
  const tooWide = await page
    .locator("html, .scrolls, td")
    .evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.textContent));
  assert.deepEqual(tooWide, [], name);
}

const row = (page, card, name) => section(page, card).getByRole("row", { name });

test("names of 60 characters are whole on each page, and the error of a dead task is first", async (t) => {
  const { client, pool, addDead } = await bookshop(t);
  for (const kind of IMAGES) await pool.enqueue(kind, call());
  await pool.enqueue(IMPORTS[0], call(), { delayMs: 3_600_000 });
  await addDead(BROADCAST, "Cannot connect to host emil.social.example:443 ssl:default [Connection refused]");
  await addDead(IMPORTS[2], "the import has failed", "<b>no such book</b>");
  await pool.schedule(`nightly ${IMPORTS[2]}`, IMPORTS[2], call(), { cron: "0 3 * * *" });
  await pool.limitKind(BROADCAST, { running: 4 });
  const page = await visit(t, client, {}, LAPTOP);
  // The page then shows a wide time, "100 min ago", however fast the test runs.
  await page.clock.setFixedTime(Date.now() + 6_000_000);
  for (const [path, card, kind] of [
    ["pool", "Kinds", IMAGES[1]],
    ["pool/tasks", "Tasks", IMAGES[1]],
    ["pool/errors", "Errors", BROADCAST],
    ["pool/limits", "Limits", BROADCAST],
    ["pool/schedules", "Schedules", IMPORTS[2]],
    ["pool/workers", "Workers", "5 kinds"],
  ]) {
    await open(page, path, DJANGO);
    await sees(section(page, card), kind);
    await fits(page, card);
  }
  await open(page, "pool/tasks", { ...DJANGO, state: "dead" });
  await sees(section(page, "Tasks"), "caused by Error: <b>no such book</b>");
  await fits(page, "dead");
  const headings = await section(page, "Tasks").getByRole("columnheader").allTextContents();
  assert.deepEqual(headings.slice(0, 4), ["", "Error", "Task", "Kind"]);
});

test("a queue without a worker makes one alert, which has the command and leads to its tasks", async (t) => {
  const { client, pool } = await bookshop(t);
  for (const kind of IMAGES) await pool.enqueueMany(kind, [call(), call()]);
  await pool.pause({ kind: BROADCAST });
  // They fill more than one step of a search.
  for (let batch = 0; batch < 5; batch++) await pool.enqueueMany(BROADCAST, Array(500).fill(call()));
  const page = await visit(t, client, {}, LAPTOP);
  const alerts = section(page, "Needs attention").getByRole("listitem").filter({ hasText: "no worker" });
  await sees(alerts, "manage.py ponos_worker --queue images");
  assert.equal(await alerts.count(), 1);
  await photograph(page, "overview");
  await follow(alerts, "Open the tasks");
  await sees(page, "6 found");
  await press(page, "Delete all matching");
  await press(page, "Delete 6 tasks");
  await sees(page, "Deleted 6 tasks");
  const queued = (await pool.info()).kinds.filter((kind) => kind.queued > 0);
  assert.deepEqual(
    queued.map((kind) => [kind.kind, kind.queued]),
    [[BROADCAST, 2500]],
  );
});

test("a queue is counted, filtered, paused and resumed", async (t) => {
  const { client, pool, addDead } = await bookshop(t);
  for (const kind of [IMPORTS[0], IMPORTS[1], BROADCAST]) await addDead(kind, "refused");
  const page = await visit(t, client, {}, LAPTOP);
  await open(page, "pool", DJANGO);
  const imports = row(page, "Queues", "imports");
  await sees(row(page, "Queues", "default"), "1");
  assert.equal(await imports.locator("[data-label=Dead]").textContent(), "2");
  assert.equal(await imports.locator("[data-label=Done]").textContent(), "3");

  await press(imports, "Pause");
  await sees(section(page, "Needs attention"), "ponos resume django --queue imports");
  assert.equal(await section(page, "Needs attention").getByText("is paused").count(), 1);
  const held = await pool.enqueue(IMPORTS[2], call());
  await (await pool.enqueue(BROADCAST, call())).result();
  assert.equal((await held.why()).cause, "paused");
  await press(row(page, "Kinds", "import_item_task"), "Resume");
  await sees(imports, "2 of 3 kinds paused");
  await press(imports, "Resume");
  await held.result({ timeoutMs: 60_000 });

  await follow(imports, "imports");
  await until("only its kinds are shown", async () => (await row(page, "Kinds", "_task").count()) === 3);
  await imports.locator("[data-label=Dead] a").click();
  await sees(page, "2 found");
  await page.getByLabel("Queue", { exact: true }).fill("broadcast");
  await press(page, "Find");
  await sees(page, "1 found");
});

test("the page of a workflow counts the failures of its step", async (t) => {
  const client = await ponos.open(`memory://${randomUUID()}?timeout=60s&clock=test`);
  t.after(() => client.close());
  const pool = await client.pool("mails", { codec: ponos.text });
  let failures = 0;
  const ship = () => Promise.reject(new Error(`the carrier did not answer ${++failures} times`));
  await pool.work({ order: (job) => job.once("ship", ship, { retries: 20 }) }, { onError() {} });
  const task = await pool.enqueue("order", "");
  await until("it has failed five times", async () => {
    await client.advance(500);
    return failures === 5;
  });
  const page = await visit(t, client, {}, LAPTOP);
  await open(page, "pool/task", { id: task.id });
  await sees(section(page, "Details"), "5 in its steps");
  assert.match(await section(page, "Attempts").textContent(), /Step ship5 failures.*did not answer 5 times/);
  assert.equal(await page.getByText("None has failed").count(), 0);
  await photograph(page, "failing-step");
});
