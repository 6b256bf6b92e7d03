// The first page of a pool: its charts, and each kind with the cause of its wait.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { poolCharts } from "../charts.js";
import { html, span } from "../dom.js";
import { count, duration } from "../format.js";
import { badge, card, counts, link, table } from "../widgets.js";
import { pauseButton, poolHeading, stateTiles } from "./pool.js";

/** @param {Page} page */
export function kindsPage(page) {
  const cause = (/** @type {View} */ { why, oldest_task: id }) =>
    why ? html("a", { href: page.address("pool/task", { id }), title: why.reason }, badge(why.cause)) : "–";
  /** @type {Column[]} */
  const columns = [
    [
      "Kind",
      ({ kind, paused, waiting_unserved }) => [
        link(page.address("pool/tasks", { kind }), kind),
        paused && [" ", badge("paused")],
        waiting_unserved > 0 && [" ", span("badge red", `no worker for ${count(waiting_unserved)} waiting`)],
      ],
      "name",
    ],
    ...["queued", "running", "waiting", "delayed", "retrying", "parked", "dead", "done"].map((state) =>
      counts(state, ({ kind }) => page.address("pool/tasks", { kind, state })),
    ),
    ["Longest wait", (kind) => duration(kind.oldest_ms) || "–", "number"],
    ["Why it waits", cause],
    ["", ({ kind, paused }) => pauseButton(page, "kind", kind, paused), "actions"],
  ];
  return [
    poolHeading(page),
    stateTiles(page),
    page.live(() => poolCharts([{ type: "pool", ...page.object }])),
    page.live(async () =>
      card("Kinds", table(await page.read("pool/kinds"), columns, "This pool has had no tasks yet.")),
    ),
  ];
}
