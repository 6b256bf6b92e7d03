// Entries of a timeline as a table, with a bar in each row.

/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Entry } from "./entries.js" */
/** @import { Scale } from "./scale.js" */
import { html, span } from "../dom.js";
import { duration, excerpt, ownId } from "../format.js";
import { button, code, dataText, link } from "../widgets.js";
import { axis, bar } from "./bars.js";

/** @type {(page: Page, entry: Entry) => Content} */
function outcome(page, { state, note, error, checkpoint }) {
  const { child, value } = checkpoint ?? {};
  return [
    state && span("badge", state.replace("_", " ")),
    child && link(page.address("pool/task", { id: child }), ownId(child)),
    note && span("muted", note),
    value && (value.hidden ? span("muted", "hidden") : code(excerpt(dataText(value)))),
    error && span("error", excerpt(error)),
  ];
}

/** @type {(page: Page, entries: Entry[], scale: Scale, open: (entry: Entry) => unknown) => Element} */
export function rows(page, entries, scale, open) {
  const row = (/** @type {Entry} */ entry) => {
    const { name, type, tone, start, end, checkpoint } = entry;
    const label = checkpoint ? button(name, () => open(entry)) : span("muted", name);
    return html(
      "tr",
      { class: tone },
      html("td", { class: "event", title: name }, html("small", {}, type), label),
      html("td", { class: "track" }, bar(entry, scale)),
      html("td", { class: "took" }, end > start ? duration(end - start) : type === "step" && "<1 ms"),
      html("td", { class: "outcome" }, html("div", {}, outcome(page, entry))),
    );
  };
  const labels = { event: "Event", track: axis(scale), took: "Took", outcome: "Outcome" };
  const heads = Object.entries(labels).map(([style, label]) =>
    html("th", { class: style, scope: "col" }, label),
  );
  return html(
    "table",
    { class: "timeline" },
    html("thead", {}, html("tr", {}, heads)),
    html("tbody", {}, entries.map(row)),
  );
}
