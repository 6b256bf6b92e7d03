// The overview: all pools, streams and maps.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { poolCharts, streamCharts } from "../charts.js";
import { div, html, span } from "../dom.js";
import { count, duration, short, size } from "../format.js";
import { address } from "../page.js";
import { latest, ofType, rates, sum } from "../readings.js";
import { badge, card, counts, fullName, heading, link, table, tile } from "../widgets.js";

const STATES = ["queued", "running", "waiting", "delayed", "retrying", "parked", "dead"];

/** The causes for which a group may need its operator. */
const TROUBLES = ["paused", "no_worker", "backoff"];

/** @type {Column} */
const NAME = [
  "Name",
  ({ type, scope, name, paused, queued, running, workers, groups = [] }) => [
    link(address(type, { scope, name }), fullName({ scope, name })),
    paused && [" ", badge("paused")],
    queued + running > 0 && workers === 0 && [" ", badge("no_worker")],
    TROUBLES.map(
      (cause) => groups.some((/** @type {View} */ group) => group.cause === cause) && [" ", badge(cause)],
    ),
  ],
  "name",
];

/** @type {Column} */
const ERROR = ["Error", ({ error }) => error && span("toned red", error), "prose"];

/** @type {(label: string, total: string) => Column} */
const rate = (label, total) => [
  label,
  (object) => {
    const last = rates([object], total).at(-1);
    return last ? short(last[1]) : "…";
  },
  "number",
];

/** @type {[type: string, title: string, columns: Column[]][]} */
const TABLES = [
  [
    "pool",
    "Pools",
    [
      ...STATES.map((state) =>
        counts(state, ({ scope, name }) => address("pool/tasks", { scope, name, state })),
      ),
      rate("Done/s", "done_total"),
      ["Longest wait", (pool) => duration(pool.oldest_ms) || "–", "number"],
      counts("workers"),
    ],
  ],
  [
    "stream",
    "Streams",
    [
      counts("events"),
      ["Size", ({ bytes = 0 }) => size(bytes), "number"],
      rate("Published/s", "published_total"),
      ["Groups", ({ groups = [] }) => count(groups.length), "number"],
      ["Lag", ({ groups = [] }) => count(sum(groups, "lag")), "number"],
      ["Pending", ({ groups = [] }) => count(sum(groups, "pending")), "number"],
    ],
  ],
  ["map", "Maps", [["Codec", (map) => map.codec], counts("keys")]],
];

/** @param {{ objects: View[], omitted: number, unreachable?: string[] }} reading */
export function objectTables({ objects, omitted, unreachable = [] }) {
  const tables = TABLES.map(([type, title, columns]) => {
    const rows = objects.filter((object) => object.type === type);
    return rows.length > 0 && card(title, table(rows, [NAME, ...columns, ERROR]));
  });
  return [
    unreachable.map((shard) =>
      div("notice red", `The shard ${shard} does not answer, so its objects are missing.`),
    ),
    tables,
    omitted > 0 &&
      div("notice grey", `${count(omitted)} more are neither shown nor counted. Search for them by name.`),
  ];
}

function overview() {
  if (!latest) return div("empty", "Looking for maps, streams and pools…");
  if (latest.objects.length + latest.unreachable.length === 0) {
    const hint =
      "They appear when a program uses them. If one does, compare the database and the prefix in its URL.";
    return div("card empty stack", html("h2", {}, "No maps, streams or pools yet"), hint);
  }
  const [pools, streams] = [ofType("pool"), ofType("stream")];
  const tiles = [...STATES, "workers"].map((field) => tile(field, sum(pools, field)));
  return [
    pools.length > 0 ? [div("tiles", tiles), poolCharts(pools)] : streams.length > 0 && streamCharts(streams),
    objectTables(latest),
  ];
}

/** @param {Page} page */
export const overviewPage = (page) => [heading("", "Overview"), page.live(overview)];
