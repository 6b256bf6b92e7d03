// The first page of a pool: its problems, its queues, each kind with the causes of its waits, and its charts.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { poolCharts } from "../charts.js";
import { div, html, span } from "../dom.js";
import { count, duration } from "../format.js";
import { problemsOf } from "../readings.js";
import { badge, card, link, table, wrapping } from "../widgets.js";
import { pauseButton, poolHeading, stateColumns, stateTiles } from "./pool.js";
import { attention } from "./problems.js";
import { queuesCard } from "./queues.js";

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
  /** @type {(kinds: View[]) => Column[]} */
  const columns = (kinds) => [
    [
      "Kind",
      ({ kind, paused, waiting_unserved }) => [
        link(page.address("pool/tasks", { kind }), wrapping(kind)),
        paused && [" ", badge("paused")],
        waiting_unserved > 0 && [" ", span("badge red", `no worker for ${count(waiting_unserved)} waiting`)],
      ],
      "kind",
    ],
    ...stateColumns(page, kinds, ({ kind }) => ({ kind })),
    ["Longest wait", (kind) => duration(kind.oldest_ms) || "–", "number"],
    ["Longest run", longestRun, "number"],
    [
      "Why it waits",
      ({ causes }) =>
        causes.length > 0 ? causes.map((/** @type {View} */ each) => div("", cause(each))) : "–",
    ],
    ["", ({ kind, paused }) => pauseButton(page, "kind", kind, paused), "actions"],
  ];
  const { queue } = page.query;
  const tables = async () => {
    /** @type {View[]} */
    const all = await page.read("pool/kinds");
    const queues = all.some((kind) => kind.queue) ? await page.read("pool/queues") : [];
    const kinds = all.filter((kind) => !queue || kind.queue === queue);
    const none = `This ${queue ? "queue" : "pool"} has had no tasks yet.`;
    const widen = queue && link(page.address("pool"), `Not only of the queue ${queue}`);
    return [
      div("region", queuesCard(page, queues)),
      card("Kinds", table(kinds, columns(kinds), none), widen),
    ];
  };
  return [
    poolHeading(page),
    page.live(() => attention(problemsOf({ type: "pool", ...page.object }))),
    stateTiles(page),
    page.live(tables),
    page.live(() => poolCharts(page)),
  ];
}
