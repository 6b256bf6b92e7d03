// The site that `make docs` has built, in Chromium.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname } from "node:path";
import { after, test } from "node:test";
import { follow, openPage } from "../dashboard/browser.mjs";

const SITE = new URL("../../../target/manual/site", import.meta.url).pathname;
const TYPES = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };

const server = createServer(async (request, response) => {
  const { pathname } = new URL(request.url, "http://site");
  const content = await readFile(SITE + decodeURIComponent(pathname)).catch(() => undefined);
  response.writeHead(content ? 200 : 404, { "content-type": TYPES[extname(pathname)] ?? "text/plain" });
  response.end(content);
}).listen(0, "127.0.0.1");
await once(server, "listening");
after(() => server.close());
const origin = `http://127.0.0.1:${server.address().port}/`;

async function visit(context, path, device) {
  const page = await openPage(context, origin, device);
  await page.goto(origin + path);
  return page;
}

test("a search leads to the default of an option", async (context) => {
  const page = await visit(context, "index.html");
  await page.getByRole("button", { name: "Search" }).first().click();
  await page.getByPlaceholder("Search").locator("visible=true").last().pressSequentially("max_in_flight");
  await page.getByRole("option", { name: "stream.sink" }).click();
  await page.waitForURL(/options\.html/);
  const row = page.getByRole("row").filter({ hasText: "maxInFlight" }).first();
  assert.equal(await row.getByRole("cell").last().textContent(), "1,000");
});

test("the tabs have five languages, and remember the reader's on the next page", async (context) => {
  const page = await visit(context, "pool.html");
  const labels = page.locator(".tabbed-labels").first().locator("label");
  assert.deepEqual(await labels.allInnerTexts(), ["Python", "TypeScript", "Go", "Kotlin", "Rust"]);
  const shown = (text) => page.locator(".tabbed-block:visible").filter({ hasText: text }).waitFor();
  await shown("retry_after=0.1");
  await labels.getByText("Go", { exact: true }).click();
  await shown("ponos.RetryAfter(");
  await follow(page.getByRole("article"), "schedule");
  await shown("ponos.Cron(");
});

test("it is dark if the system is", async (context) => {
  const page = await visit(context, "index.html", { colorScheme: "dark" });
  await page.locator('body[data-md-color-scheme="slate"]').waitFor();
});

for (const language of ["Python", "TypeScript", "Go", "Kotlin", "Rust"]) {
  test(`it leads to the reference of ${language}`, async (context) => {
    const page = await visit(context, "reference/index.html");
    await follow(page.getByRole("article"), `${language} reference`);
    await page.waitForURL(/reference\/\w+\//);
    await page.getByText(/ponos/i).locator("visible=true").first().waitFor();
  });
}
