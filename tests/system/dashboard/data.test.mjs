// Maps, groups and rings.

import assert from "node:assert/strict";
import { test } from "node:test";
import { follow, mails, open, ponos, press, section, sees, until, visit } from "./browser.mjs";

test("a ring is watched while it hands partitions over", async (t) => {
  const join = async (peers = []) => {
    const peer = await ponos.joinRing("ring://127.0.0.1:0/shop", { peers });
    t.after(() => peer.close());
    return peer;
  };
  const first = await join();
  const page = await visit(t, first);
  await page.getByRole("img", { name: "on 1 member" }).waitFor();

  // A hand-over can be over between two refreshes. So the page refreshes all the time, and peers join until it has shown one.
  // It waits for the server in between, so that requests do not pile up on a busy machine.
  await page.evaluate(() => {
    new MutationObserver(() => {
      window.arrows ||= document.querySelector(".arriving") && document.querySelectorAll(".hand-over").length;
    }).observe(document.body, { subtree: true, childList: true, attributes: true });
    const refresh = async () => {
      dispatchEvent(new Event("refresh"));
      await fetch("api/ring", { headers: { "X-Ponos": "1" } })
        .then((answer) => answer.text())
        .catch(() => {});
      if (!window.arrows) setTimeout(refresh, 150);
    };
    refresh();
  });
  let members = 1;
  await until("the picture shows a hand-over", async () => {
    await join([first.address]);
    await page.getByRole("img", { name: `on ${++members} members` }).waitFor();
    await sees(page, /^ready$/);
    return page.evaluate(() => window.arrows > 0);
  });
  await sees(section(page, "Latest events"), "A hand-over has ended");
  const colours = await page
    .locator(".ring > path[fill]")
    .evaluateAll((arcs) => arcs.map((arc) => arc.getAttribute("fill")));
  assert.equal(new Set(colours).size, members);
});

test("an answer is drawn while a later refresh still waits for its own", async (t) => {
  const peer = await ponos.joinRing("ring://127.0.0.1:0/shop");
  t.after(() => peer.close());
  const page = await visit(t, peer);
  await sees(page, /^ready$/);
  const waiting = [];
  await page.route(/api\/ring/, (route) => void waiting.push(route));
  await until("two refreshes wait", async () => {
    await page.evaluate(() => dispatchEvent(new Event("refresh")));
    return waiting.length >= 2;
  });
  await waiting[0].fulfill({ status: 503, body: "The earlier answer" });
  await sees(page, "The earlier answer");
});

test("a group shows its failing event, which is explained and skipped; then the group is paused", async (t) => {
  const { client } = await mails(t);
  const stream = await client.stream("mails", { codec: ponos.text });
  await stream.serve("archive", () => Promise.reject(new Error("disk is full")), {
    backoffMs: [3_600_000],
    onError() {},
  });
  await stream.publish("sent", "ann");
  const page = await visit(t, client);
  await open(page, "stream");
  await follow(page, "archive");
  await sees(section(page, "Oldest pending events"), "disk is full");
  await press(page, "Why");
  await sees(page.getByRole("dialog"), "backoff");
  await press(page, "Close");
  await press(page, "Skip");
  await press(page.getByRole("dialog"), "Skip");
  await sees(page, "No event is pending");
  await press(page, "Pause");
  await sees(page, /^paused$/);
});

test("a map is read page by page, and searched by key", async (t) => {
  const { client } = await mails(t);
  const map = await client.map("mails", { codec: ponos.text });
  for (let user = 0; user < 80; user++) await map.set(`user:${user}`, `address ${user}`);
  const page = await visit(t, client);
  await open(page, "map");
  await page.getByRole("button", { name: "Find more" }).last().click();
  await sees(page, "80 found");
  await page.getByLabel("Key").fill(":77");
  await press(page, "Find");
  await sees(page, /^1 found$/);
  await sees(page, "address 77");
});
