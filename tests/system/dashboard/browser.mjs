// Headless Chromium, and the installed npm package that serves the dashboard to it.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { after } from "node:test";
import { setTimeout } from "node:timers/promises";
import { chromium } from "playwright-core";

/** @import { Locator, Page } from "playwright-core" */
/** @import { TestContext } from "node:test" */

/** How long anything may take that must happen. */
const PATIENCE_MS = 60_000;

export const ponos = createRequire(new URL("../../../target/installed/node/", import.meta.url))(
  "@ponos/ponos",
);

const browser = await chromium.launch({ executablePath: process.env.PONOS_CHROMIUM ?? "/usr/bin/chromium" });
after(() => browser.close());

/**
 * An empty page. The test fails if it throws, breaks its content policy, or asks for anything outside of `url`.
 * @type {(test: TestContext, url: string, device?: object) => Promise<Page>}
 */
export async function openPage(test, url, device = {}) {
  const context = await browser.newContext(device);
  context.setDefaultTimeout(PATIENCE_MS);
  const [page, faults] = [await context.newPage(), []];
  page.on("pageerror", (error) => faults.push(error));
  page.on("console", (line) => /Content.Security.Policy/.test(line.text()) && faults.push(line.text()));
  page.on("request", (request) => request.url().startsWith(url) || faults.push(request.url()));
  test.after(async () => {
    await context.close();
    assert.deepEqual(faults, []);
  });
  return page;
}

/**
 * Opens the dashboard of a client or a ring.
 * @type {(test: TestContext, owner: any, options?: object, device?: object) => Promise<Page>}
 */
export async function visit(test, owner, options = {}, device = {}) {
  const url = await owner.dashboard({ listen: "127.0.0.1:0", ...options });
  const page = await openPage(test, url, device);
  await load(page, url);
  return page;
}

/**
 * Loads a page with all its scripts. Chromium aborts its requests when a network interface of the machine changes.
 * @type {(page: Page, url: string) => Promise<void>}
 */
async function load(page, url) {
  let isWhole;
  page.on("requestfailed", (request) => {
    if (request.resourceType() !== "script") return;
    console.log(`${request.url()}: ${request.failure()?.errorText}`);
    isWhole = false;
  });
  await until("the scripts load", async () => {
    isWhole = true;
    await page.goto(url).catch((error) => {
      if (!error.message.includes("ERR_NETWORK_CHANGED")) throw error;
      isWhole = false;
    });
    return isWhole;
  });
}

/** An embedded engine with the pool "mails". @param {TestContext} test */
export async function mails(test) {
  const client = await ponos.open(`memory://${randomUUID()}?timeout=60s`);
  test.after(() => client.close());
  return { client, pool: await client.pool("mails", { codec: ponos.text }) };
}

/** Adds dead tasks of the kind "send", by id. The error of each is its payload. @type {(pool: any, errors: Record<string, string>) => Promise<void>} */
export async function addDead(pool, errors) {
  const worker = await pool.work({ send: (job) => Promise.reject(new Error(job.payload)) }, { onError() {} });
  for (const [id, error] of Object.entries(errors)) {
    await assert.rejects((await pool.enqueue("send", error, { taskId: id, retries: 0 })).result());
  }
  await worker.close();
}

/** @type {(pool: any, ...ids: string[]) => Promise<string[]>} */
export const states = (pool, ...ids) =>
  Promise.all(ids.map(async (id) => (await pool.task(`t.${id}`).info()).state));

/** Opens a page about the object "mails". @type {(page: Page, path: string, query?: Record<string, string>) => Promise<unknown>} */
export const open = (page, path, query) =>
  page.goto(
    new URL(`#/${path}?${new URLSearchParams({ scope: "mails", name: "mails", ...query })}`, page.url()).href,
  );

/** @type {(within: Page | Locator, name: string) => Promise<void>} */
export const press = (within, name) => within.getByRole("button", { name, exact: true }).click();

/** @type {(within: Page | Locator, name: string | RegExp) => Promise<void>} */
export const follow = (within, name) => within.getByRole("link", { name }).first().click();

/** @type {(within: Page | Locator, text: string | RegExp) => Promise<void>} */
export async function sees(within, text) {
  const wanted = within.getByText(text).first();
  await wanted.waitFor().catch(async (error) => {
    const shown = await wanted.page().textContent("body");
    assert.fail(`${error.message}The page shows: ${JSON.stringify(shown.slice(0, 1000))}`);
  });
}

/** @type {(page: Page, name: string) => Locator} */
export const section = (page, name) => page.getByRole("region", { name, exact: true });

/** Does a step again and again, until it returns true. @type {(what: string, step: () => Promise<boolean>) => Promise<void>} */
export async function until(what, step) {
  for (const end = Date.now() + PATIENCE_MS; !(await step()); await setTimeout(20))
    assert.ok(Date.now() < end, what);
}
