// The overview: what needs attention, and then all pools, streams and maps.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { poolCharts, streamCharts } from "../charts.js";
import { div, html, span } from "../dom.js";
import { count, duration, short, size } from "../format.js";
import { address } from "../page.js";
import { currentRate, latest, ofType, problemsOf, sum } from "../readings.js";
import { badge, card, counts, fullName, heading, link, shortened, table, tile } from "../widgets.js";
import { attention } from "./problems.js";

const STATES = ["queued", "running", "waiting", "delayed", "retrying", "parked", "dead"];

/** How many rows a table has at first. */
const SHOWN = 12;

/** @type {Column} */
const NAME = [
  "Name",
  (object) => {
    const { type, scope, name } = object;
    const causes = new Set(problemsOf(object).map((problem) => problem.cause));
    return [
      link(address(type, { scope, name }), fullName(object)),
      [...causes].map((cause) => [" ", badge(cause)]),
    ];
  },
  "name",
];

/** @type {Column} */
const ERROR = ["Error", ({ error }) => error && span("toned red", error), "prose"];

/** @type {(label: string, total: string) => Column} */
const rate = (label, total) => [
  label,
  (object) => {
    const last = currentRate(object, total);
    return last === undefined ? "…" : short(last);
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

/** Those with the worst problems first, then those with the most open work. @param {View[]} objects */
function byUrgency(objects) {
  const problems = latest?.problems ?? [];
  const ranked = objects.map((object) => {
    const [worst] = problemsOf(object);
    const open = (object.queued ?? 0) + (object.running ?? 0) + sum(object.groups ?? [], "lag");
    return { object, rank: worst ? problems.indexOf(worst) : problems.length, open };
  });
  return ranked
    .toSorted((one, other) => one.rank - other.rank || other.open - one.open)
    .map(({ object }) => object);
}

/** @type {(page: Page, reading: { objects: View[], omitted: number }) => Content[]} */
export function objectTables(page, { objects, omitted }) {
  const tables = TABLES.map(([type, title, columns]) => {
    const [rows, more] = shortened(page, byUrgency(objects.filter((object) => object.type === type)), SHOWN);
    return rows.length > 0 && card(title, table(rows, [NAME, ...columns, ERROR]), more);
  });
  return [
    ...tables,
    omitted > 0 && div("notice grey", `${count(omitted)} more maps are not shown. Search for them by name.`),
  ];
}

/** @param {Page} page */
function overview(page) {
  if (!latest) return div("empty", "Looking for maps, streams and pools…");
  if (latest.objects.length + latest.problems.length === 0) {
    const hint =
      "They appear when a program uses them. If one does, compare the database and the prefix in its URL.";
    return div("card empty stack", html("h2", {}, "No maps, streams or pools yet"), hint);
  }
  const pools = ofType("pool");
  const tiles = [...STATES, "workers"].map((field) => tile(field, sum(pools, field)));
  return [
    attention(latest.problems) || div("notice green", html("h2", {}, "Nothing needs attention")),
    pools.length > 0 && div("tiles", tiles),
    objectTables(page, latest),
  ];
}

/** @param {Page} page */
function charts(page) {
  if (ofType("pool").length > 0) return poolCharts(page);
  return ofType("stream").length > 0 && streamCharts(page);
}

/** @param {Page} page */
export const overviewPage = (page) => [
  heading("", "Overview"),
  page.live(() => overview(page)),
  page.live(() => charts(page)),
];
