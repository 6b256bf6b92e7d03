// The first page of a pool: its problems, each kind with the causes of its waits, and its charts.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { poolCharts } from "../charts.js";
import { div, html, span } from "../dom.js";
import { count, duration } from "../format.js";
import { problemsOf } from "../readings.js";
import { badge, card, counts, link, table } from "../widgets.js";
import { pauseButton, poolHeading, stateTiles } from "./pool.js";
import { attention } from "./problems.js";

/** @param {Page} page */
export function kindsPage(page) {
  const cause = (/** @type {View} */ { cause, reason, task: id, tasks }) =>
    html("a", { href: page.address("pool/task", { id }), title: reason }, badge(cause), " ", count(tasks));
  const longestRun = (/** @type {View} */ { oldest_running_task: id, oldest_running_ms, hung }) =>
    id
      ? link(
          page.address("pool/task", { id }),
          span(hung > 0 ? "toned red" : "", duration(oldest_running_ms)),
        )
      : "–";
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
    ["Longest run", longestRun, "number"],
    [
      "Why it waits",
      ({ causes }) =>
        causes.length > 0 ? causes.map((/** @type {View} */ each) => div("", cause(each))) : "–",
    ],
    ["", ({ kind, paused }) => pauseButton(page, "kind", kind, paused), "actions"],
  ];
  return [
    poolHeading(page),
    page.live(() => attention(problemsOf({ type: "pool", ...page.object }))),
    stateTiles(page),
    page.live(async () =>
      card("Kinds", table(await page.read("pool/kinds"), columns, "This pool has had no tasks yet.")),
    ),
    page.live(() => poolCharts(page)),
  ];
}
