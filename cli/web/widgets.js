// The parts that pages are made of.

/** @import { View } from "./api.js" */
/** @import { Attributes, Content } from "./dom.js" */
/** @import { Page } from "./page.js" */
import { div, html, span, update } from "./dom.js";
import { capital, count, excerpt, indented, relative, size, utc } from "./format.js";
import { address } from "./page.js";

/** @typedef {[heading: string | Element, cell: (row: View) => Content, style?: "name" | "kind" | "word" | "number" | "prose" | "brief" | "actions" | "check"]} Column */

/** Of a longer payload, only the start is shown at first. */
const LONGEST_BLOCK = 20_000;

/** The colours of states, outcomes and causes. All others are grey. */
const TONES = {
  blue: ["queued", "busy", "joined"],
  violet: ["running", "moved", "handing over"],
  green: ["done", "live", "ready", "healed"],
  amber: [
    "retrying",
    "diverged",
    "failing step",
    "parked",
    "paused",
    "draining",
    "leaving",
    "left",
    "not ready",
    "backoff",
    "key",
    "predecessor",
    "rate_limit",
    "budget",
    "hold",
    "running_limit",
  ],
  red: [
    "dead",
    "failed",
    "crashed",
    "given_up",
    "no_worker",
    "worker_lost",
    "silent",
    "suspected",
    "stale",
    "hung",
    "worker_stuck",
    "failing",
    "blocked",
    "unreachable",
    "unreadable",
    "crashes",
    "schedule_failed",
    "schedule_missed",
  ],
};

/** @param {string} word */
export const tone = (word) => Object.entries(TONES).find(([, words]) => words.includes(word))?.[0] ?? "grey";

/** @param {string} word */
export const badge = (word) => span(`badge ${tone(word)}`, word.replaceAll("_", " "));

/** @type {(href: string, ...content: Content[]) => Element} */
export const link = (href, ...content) => html("a", { href }, content);

/** A part of a name that is longer than this may not fit its column, and wraps between its words. */
const MAX_WHOLE_PART_CHARS = 26;

/** A long name that wraps between its parts. It is never cut: kinds may differ only in their last letters. @param {string} name */
export const wrapping = (name) =>
  name
    .split(/(?<=[.:/])/)
    .flatMap((part) => (part.length > MAX_WHOLE_PART_CHARS ? part.split(/(?<=_)/) : part))
    .map((part, at) => [at > 0 && html("wbr"), part]);

/** @param {string | null} text */
export const code = (text) => text && html("code", {}, text);

/** @type {(label: string, onclick: () => unknown, classes?: string) => HTMLButtonElement} */
export const button = (label, onclick, classes) =>
  html("button", { type: "button", class: classes, onclick }, label);

/** @param {number | null} moment */
export const time = (moment) =>
  moment && html("time", { title: utc(moment), "data-ms": moment }, relative(moment));

/** Keeps "5 s ago" true in lists that do not refresh themselves. */
export function refreshTimes() {
  for (const shown of document.querySelectorAll("time")) update(shown, relative(Number(shown.dataset.ms)));
}

/** @param {View} object */
export const fullName = ({ scope, name }) => (scope === name ? name : `${scope} / ${name}`);

/** @type {(above: Content, title: string, badges?: Content, actions?: Content) => Element} */
export const heading = (above, title, badges, actions) =>
  div(
    "row spread",
    div("", div("muted", above), div("row", html("h1", {}, title), badges)),
    div("row", actions),
  );

/** @type {(title: string, content: Content, actions?: Content) => Element} */
export const card = (title, content, actions) =>
  html(
    "section",
    { class: "card", "aria-label": title },
    div("card-head row spread", html("h2", {}, title), div("row", actions)),
    content,
  );

/** @type {(label: string, value: number | string, attributes?: Attributes) => Element} */
export const tile = (label, value, attributes) =>
  html(
    attributes ? "a" : "div",
    { class: `card tile ${tone(label)}`, ...attributes },
    html("small", { class: "dot" }, capital(label)),
    html("strong", {}, typeof value === "number" ? count(value) : value),
  );

/** Labels and values; those without a value are left out. @param {Record<string, Content>} values */
export function facts(values) {
  const given = Object.entries(values).filter(([, value]) => value || value === 0);
  const pairs = given.map(([label, value]) => [html("dt", { class: "muted" }, label), html("dd", {}, value)]);
  return html("dl", { class: "facts padded" }, pairs);
}

/** A column that is empty in all rows is left out. @type {(rows: View[], columns: Column[], none?: Content) => Element} */
export function table(rows, columns, none) {
  if (rows.length === 0) return div("empty", none);
  const all = columns.map(([label, cell, style]) => ({
    head: html("th", { class: style, scope: "col" }, label),
    cells: rows.map((row) =>
      html(
        "td",
        { class: style, "data-label": label instanceof Element ? label.textContent : label },
        cell(row),
      ),
    ),
  }));
  const shown = all.filter(({ cells }) => cells.some((cell) => cell.hasChildNodes()));
  const heads = shown.map(({ head }) => head);
  const lines = rows.map((_, at) => html("tr", {}, ...shown.map(({ cells }) => cells[at])));
  return div(
    "scrolls",
    html("table", {}, html("thead", {}, html("tr", {}, heads)), html("tbody", {}, lines)),
  );
}

/** The first rows, and a link to all. @type {(page: Page, rows: View[], most: number) => [View[], Content]} */
export function shortened(page, rows, most) {
  if (page.query.all || rows.length <= most) return [rows, null];
  return [
    rows.slice(0, most),
    link(address(page.path, { ...page.query, all: true }), `Show all ${count(rows.length)}`),
  ];
}

/** A column of counts. @type {(field: string, href?: (row: View) => string) => Column} */
export function counts(field, href) {
  const cell = (/** @type {View} */ row) => {
    if (!row[field]) return span("muted", row[field]);
    return href ? link(href(row), span(`toned ${tone(field)}`, count(row[field]))) : count(row[field]);
  };
  return [capital(field), cell, "number"];
}

/** @type {(data: any) => string} */
export function dataText(data) {
  if (typeof data === "string") return data;
  return typeof data.base64 === "string" ? `base64:${data.base64}` : JSON.stringify(data);
}

/** A payload, a result or a value, in full. @param {any} data */
export function dataBlock(data) {
  if (data.hidden === true) return span("muted", "hidden");
  if (data === "") return span("muted", "empty");
  const text = dataText(data);
  if (text.length <= LONGEST_BLOCK) return html("pre", {}, indented(text));
  const block = html("pre", {}, text.slice(0, LONGEST_BLOCK), "…");
  const rest = button(`Show all ${size(text.length)}`, () => {
    update(block, indented(text));
    rest.remove();
  });
  return div("stack", block, rest);
}

/** The same on one line, which opens if there is more. @param {any} data */
export function dataLine(data) {
  if (data.hidden === true) return dataBlock(data);
  const text = dataText(data);
  if (excerpt(text) === text) return code(text);
  return html("details", {}, html("summary", {}, code(excerpt(text))), dataBlock(data));
}

/** The causes of a wait that the page of limits shows. */
export const LIMIT_CAUSES = ["paused", "running_limit", "rate_limit", "budget", "hold"];

/** Why something waits, and what would end the wait. @type {(why: View, more?: Content) => Element} */
export const whyNotice = (why, more) =>
  html(
    "section",
    { class: `notice ${tone(why.cause)}`, "aria-label": "Why" },
    div("row", why.cause !== "nothing" && badge(why.cause), html("h2", {}, capital(why.reason))),
    why.until_at &&
      html(
        "p",
        {},
        why.cause === "backoff" ? "The next attempt is " : "This ends by itself ",
        time(why.until_at),
        ".",
      ),
    why.remedy && html("p", {}, span("muted", "What to do: "), why.remedy),
    more,
  );
