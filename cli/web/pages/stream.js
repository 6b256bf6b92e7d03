// A stream: its groups and its events.

/** @import { Query, View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { streamCharts } from "../charts.js";
import { div, span, update } from "../dom.js";
import { counted, duration, size } from "../format.js";
import { field, form, submit } from "../forms.js";
import { go } from "../page.js";
import { problemsOf, summary } from "../readings.js";
import { Scan } from "../scan.js";
import { badge, card, code, counts, dataLine, fullName, heading, link, table, time } from "../widgets.js";
import { attention } from "./problems.js";

/** @type {Column[]} */
const EVENTS = [
  ["Event", (event) => code(event.id), "name"],
  ["Published", (event) => time(event.published_at)],
  ["Topic", (event) => event.topic],
  ["Key", (event) => event.key],
  ["Payload", (event) => dataLine(event.payload), "prose"],
  ["Headers", ({ headers }) => Object.keys(headers).length > 0 && dataLine(headers), "prose"],
];

/** @param {Page} page */
function groups(page) {
  const stream = summary("stream", page.object);
  /** @type {Column[]} */
  const columns = [
    ["Group", ({ group }) => link(page.address("stream/group", { group }), group), "name"],
    counts("lag"),
    counts("pending"),
    ["Oldest open", (group) => duration(group.oldest_ms) || "–", "number"],
    // A healthy group has an event on its way at many moments.
    ["Why it waits", ({ cause, oldest_ms }) => cause && oldest_ms >= 1000 && badge(cause)],
    ["Consumers", ({ consumers }) => consumers || span("badge red", "none"), "number"],
  ];
  return [
    heading(
      [
        "Stream",
        stream?.groups && ` · ${counted(stream.events, "event")} · ${size(stream.bytes)} · ${stream.codec}`,
      ],
      fullName(page.object),
    ),
    attention(problemsOf({ type: "stream", ...page.object })),
    stream?.groups && card("Groups", table(stream.groups, columns, "This stream has no consumer groups.")),
  ];
}

/** @param {Page} page */
export function streamPage(page) {
  const [{ since }, region] = [page.query, div("region")];
  const step = async (/** @type {string | null | undefined} */ behind) => {
    /** @type {View[]} */
    const events = await page.read("stream/events", { since, behind });
    return since
      ? { events, cursor: events.at(-1)?.id ?? null }
      : { events: events.toReversed(), cursor: null };
  };
  const scan = new Scan("events", step, () => {
    const events = table(scan.rows, EVENTS, scan.isComplete && "There are no events.");
    update(
      region,
      card(since ? `Events since ${since}` : "Latest events", [events, scan.footer()], scan.status()),
    );
  });
  scan.more();
  const show = (/** @type {Query} */ values) => go(page.address("stream", values));
  const start = field("Events since", "since", { value: since, placeholder: "15m, or UTC date" });
  return [
    page.live(() => groups(page)),
    page.live(() => streamCharts(page)),
    form("fields", show, start, div("row", submit("Show"))),
    region,
  ];
}
