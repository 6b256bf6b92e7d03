// Line charts of the last hour or day.

/** @import { View } from "./api.js" */
/** @import { Point, Series } from "./history.js" */
/** @import { Page } from "./page.js" */
import { div, html, span, svg } from "./dom.js";
import { duration, short, utc } from "./format.js";
import { levels, rates, seriesOf, storedSamples } from "./history.js";
import { address } from "./page.js";
import { latest, ofType, summary } from "./readings.js";

/** @typedef {[label: string, tone: string, points: Point[]]} Line */

/** A short history fills the chart, down to this length. */
const NARROWEST_MS = 120_000;
const SPANS = { hour: 3_600_000, day: 86_400_000 };
const STEPS = 60;
/** An axis of time has whole days, hours or minutes. */
const TIME_UNITS = [86_400_000, 3_600_000, 60_000];

/** A round number at or above the value. @param {number} value */
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 3, 4, 6, 8].find((step) => step * power >= value) ?? 10);
}

/** @type {(title: string, lines: Line[], format?: (value: number) => string) => Element} */
function chart(title, lines, format = short) {
  const times = lines[0][2].map(([time]) => time);
  const end = times.at(-1) ?? 0;
  const width = end - times[0];
  const peak = Math.max(
    format === duration ? 1000 : 4,
    ...lines.flatMap(([, , points]) => points.map(([, value]) => value)),
  );
  const unit = format === duration && TIME_UNITS.find((ms) => peak > ms);
  const top = unit ? 2 * unit * ceiling(Math.ceil(peak / unit / 2)) : ceiling(peak);
  const x = (/** @type {number} */ time) => 100 - (100 * (end - time)) / width;
  const grid = [0, 50, 100].map((y) => [
    svg("line", { x2: "100%", y1: `${y}%`, y2: `${y}%` }),
    svg(
      "text",
      { x: -6, y: `${y}%`, dy: 4, "text-anchor": "end" },
      y === 100 ? 0 : format(top * (1 - y / 100)),
    ),
  ]);
  const curves = lines.map(([, tone, values]) => {
    const points = values.map(([time, value]) => `${x(time)},${100 - (100 * value) / top}`).join(" ");
    const area = svg("polygon", { points: `${x(times[0] ?? 0)},100 ${points} 100,100` });
    return svg("g", { class: tone }, area, svg("polyline", { points }));
  });
  const tips = times.map((time, at) => {
    const values = lines.map(([label, , points]) => `${label} ${format(points[at][1])}`);
    const tip = svg("title", {}, [utc(time), ...values].join("\n"));
    const left = x(times[at - 1] ?? time);
    return svg("rect", { x: left, width: x(time) - left, height: 100 }, tip);
  });
  const legend = lines.map(([label, tone, points]) => {
    const last = points.at(-1);
    return span(`dot ${tone}`, span("muted", label), " ", last ? format(last[1]) : "…");
  });
  const plot = svg(
    "svg",
    { "aria-hidden": true },
    grid,
    svg("text", { y: "100%", dy: 16 }, `${duration(width)} ago`),
    svg("text", { x: "100%", y: "100%", dy: 16, "text-anchor": "end" }, "now"),
    svg("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none" }, curves, tips),
  );
  return html(
    "figure",
    { class: "card chart padded stack", "aria-label": title },
    html("h2", {}, title),
    div("row", legend),
    div("plot", plot),
  );
}

/** @param {number[]} values */
const total = (values) => values.reduce((sum, value) => sum + value, 0);

/** @param {number[]} values */
const highest = (values) => Math.max(0, ...values);

/** @param {Page} page */
const spanOf = (page) => (page.query.span === "day" ? "day" : "hour");

/** The moments that the charts show. @type {(page: Page, all: Series[]) => number[]} */
function moments(page, all) {
  const end = latest?.read_at ?? Date.now();
  const first = Math.min(end, ...all.map((series) => series[0]?.at ?? end));
  const width = Math.min(SPANS[spanOf(page)], Math.max(NARROWEST_MS, end - first));
  return Array.from({ length: STEPS + 1 }, (_, step) => end - (width * (STEPS - step)) / STEPS);
}

/** @type {(page: Page, ...charts: Element[]) => Element} */
function framed(page, ...charts) {
  const choice = (/** @type {string} */ name) =>
    html(
      "a",
      { href: address(page.path, { ...page.query, span: name }), "aria-current": spanOf(page) === name },
      `Last ${name}`,
    );
  return div("stack", div("tabs", Object.keys(SPANS).map(choice)), div("columns", charts));
}

/** The object of a page, or on the overview all of its type. @type {(page: Page, type: string) => View[]} */
const objectsOf = (page, type) =>
  page.object.name ? [summary(type, page.object) ?? []].flat() : ofType(type);

/** @param {Page} page */
export async function poolCharts(page) {
  const stored = await storedSamples({ type: "pool", ...page.object });
  const pools = objectsOf(page, "pool").map((pool) => seriesOf(stored, pool));
  const times = moments(page, pools);
  const tasks = (/** @type {string} */ state) => levels(pools, state, times, total);
  return framed(
    page,
    chart("Tasks a second", [
      ["added", "blue", rates(pools, "enqueued_total", times)],
      ["done", "green", rates(pools, "done_total", times)],
      ["failed", "red", rates(pools, "failed_total", times)],
    ]),
    chart("Backlog", [
      ["queued", "blue", tasks("queued")],
      ["running", "violet", tasks("running")],
      ["retrying", "amber", tasks("retrying")],
    ]),
    chart("Longest wait", [["oldest task", "amber", levels(pools, "oldest_ms", times, highest)]], duration),
  );
}

/** @param {Page} page */
export async function streamCharts(page) {
  const stored = await storedSamples({ type: "stream", ...page.object });
  const objects = objectsOf(page, "stream");
  const streams = objects.map((stream) => seriesOf(stored, stream));
  const groups = objects.flatMap((stream) =>
    /** @type {View[]} */ (stream.groups ?? [])
      .filter(({ group }) => group === (page.query.group ?? group))
      .map(({ group }) => seriesOf(stored, stream, group)),
  );
  const times = moments(page, streams);
  return framed(
    page,
    chart("Events a second", [["published", "blue", rates(streams, "published_total", times)]]),
    chart("Backlog of groups", [
      ["lag", "blue", levels(groups, "lag", times, total)],
      ["pending", "violet", levels(groups, "pending", times, total)],
    ]),
    chart(
      "Longest held by a consumer",
      [["oldest event", "amber", levels(groups, "longest_held_ms", times, highest)]],
      duration,
    ),
  );
}
