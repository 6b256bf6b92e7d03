// A dashboard is safe to open, and safe to hand out.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { addDead, follow, mails, open, ponos, press, section, sees, states, visit } from "../browser.mjs";

const MARKUP = `"><img src=x onerror=alert(1)><script>alert(2)</script><b>&amp;?#/`;

test("markup in names, payloads and errors shows as text, and fits a dark phone", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { [MARKUP]: MARKUP });
  await pool.enqueue(MARKUP, "", { key: MARKUP, tenant: MARKUP });
  await (await client.map(MARKUP, { codec: ponos.text })).set("key", MARKUP);
  await (await client.stream("mails", { codec: ponos.text })).publish("sent", MARKUP);
  const page = await visit(t, client, {}, { viewport: { width: 360, height: 740 }, colorScheme: "dark" });
  const showsText = async (name) => {
    await sees(section(page, name), MARKUP);
    assert.equal(await page.locator(":is(main, nav) :is(img, script, b)").count(), 0, name);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, name);
  };
  await showsText("Maps");
  await press(page, "Menu");
  await follow(page.getByRole("navigation"), "onerror");
  await showsText("Entries");
  for (const [path, name] of Object.entries({
    stream: "Latest events",
    pool: "Kinds",
    "pool/tasks": "Tasks",
  })) {
    await open(page, path);
    await showsText(name);
  }
  await follow(section(page, "Tasks"), "onerror");
  for (const name of ["Payload", "Attempts"]) await showsText(name);
  assert.match(
    await page.evaluate(() => getComputedStyle(document.body).backgroundColor),
    /^rgb\(\d\d, \d\d, \d\d\)/,
  );
});

test("under a prefix, only the right login sees a read-only dashboard, without its payloads", async (t) => {
  const { client, pool } = await mails(t);
  await pool.enqueue("send", "dear dora", { taskId: "a" });
  const options = { password: "open sesame", pathPrefix: "/ops/ponos", readOnly: true, hidePayloads: true };
  const login = (password) => visit(t, client, options, { httpCredentials: { username: "ann", password } });
  await sees(await login("open barley"), "log in");
  const page = await login("open sesame");
  for (const [link, name] of [
    ["mails", "Kinds"],
    ["Tasks", "Tasks"],
    [/^a$/, "Details"],
  ]) {
    await follow(page, link);
    await sees(section(page, name), "send");
    assert.deepEqual(await page.locator("main button[type=button]").allTextContents(), []);
  }
  await sees(section(page, "Payload"), "hidden");
  assert.doesNotMatch(await page.content(), /dora/);
});

test("another site cannot use the operator's login to change something", async (t) => {
  const { client, pool } = await mails(t);
  await addDead(pool, { a: "refused" });
  const password = "open sesame";
  const page = await visit(t, client, { password }, { httpCredentials: { username: "ann", password } });
  const [url, fields] = [
    `${page.url()}api/pool/task`,
    { scope: "mails", name: "mails", id: "t.a", action: "retry" },
  ];
  const inputs = Object.entries(fields).map(([name, value]) => `<input name=${name} value=${value}>`);
  const form = `<!doctype html><form method=post action=${url}>${inputs}<button>Win</button></form>`;
  const site = createServer((_, answer) => answer.end(form)).listen(0, "127.0.0.1");
  t.after(() => site.close());
  await once(site, "listening");
  const post = ([url, fields, mode]) => {
    const request = { method: "POST", mode, credentials: "include", headers: { "X-Ponos": "1" } };
    return fetch(url, { ...request, body: new URLSearchParams(fields) }).then(String, String);
  };

  const other = await page.context().newPage();
  await other.goto(`http://127.0.0.1:${site.address().port}`);
  for (const mode of ["cors", "no-cors"]) await other.evaluate(post, [url, fields, mode]);
  await press(other, "Win");
  await sees(other, "only the dashboard's own pages");
  assert.deepEqual(await states(pool, "a"), ["dead"]);
  await page.evaluate(post, [url, fields, "cors"]);
  assert.deepEqual(await states(pool, "a"), ["queued"]);
});
