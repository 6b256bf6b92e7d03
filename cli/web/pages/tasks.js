// The tasks of a pool that match a filter. The list does not refresh itself, so rows stay where they were selected.

/** @import { Query, View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { settings } from "../api.js";
import { div, html, replace, span, update } from "../dom.js";
import { capital, excerpt, ownId, size } from "../format.js";
import { action, field, form, submit, valuesOf } from "../forms.js";
import { address, go } from "../page.js";
import { Scan } from "../scan.js";
import { badge, code, dataText, link, table, time, wrapping } from "../widgets.js";
import { CHANGES, changeMatching, changeSelected } from "./bulk.js";
import { poolHeading, stateTiles } from "./pool.js";
import { Waits } from "./waits.js";

/** These fields are always shown, the queue only in a pool that has some, */
const FIELDS = { error: "In the error", queue: "Queue", kind: "Kind", tenant: "Tenant" };
/** and these on request. */
const MORE_FIELDS = {
  payload: "In the payload",
  id: "Id",
  key: "Key",
  worker: "Worker",
  since: "Since",
  until: "Until",
  error_pattern: "Error pattern",
};

/** The fields by which the columns are sorted. @type {Record<string, string>} */
const SORTS = {
  Kind: "kind",
  Tenant: "tenant",
  Starts: "starts",
  Added: "enqueued_at",
  Started: "started_at",
  Due: "due_at",
  Ended: "ended_at",
  Error: "error",
};

/** The engine has one order for each state, so a sorted list first reads this many tasks. */
const SORTED = 1000;

/** @param {View} task */
function payloadCell({ payload, state, size: bytes }) {
  if (payload === null) return state !== "done" && span("muted", size(bytes));
  return !payload.hidden && code(excerpt(dataText(payload)));
}

/** The line of a cause in Python, on the JVM and in Node. */
const CAUSE = /^(?:caused by |Caused by: | +\[cause\]: )(.*)/gm;

/** The first line may name no cause, as "fetch failed". @param {View} task */
function errorCell({ error }) {
  const cause = [...(error ?? "").matchAll(CAUSE)].at(-1)?.[1];
  return [excerpt(error), cause && div("muted", "caused by ", excerpt(cause))];
}

/** If most of these tasks have failed, the error is first. @type {(tasks: View[], pool: (task: View) => Query) => Column[]} */
export function taskColumns(tasks, pool) {
  /** @type {Column} */
  const error = ["Error", errorCell, "prose"];
  const haveFailed = tasks.filter((task) => task.error).length * 2 > tasks.length;
  const [task, kind, state, ...others] = otherColumns(pool);
  return haveFailed ? [error, task, kind, state, ...others] : [task, kind, state, error, ...others];
}

/** @type {(pool: (task: View) => Query) => Column[]} */
const otherColumns = (pool) => [
  [
    "Task",
    (task) => link(address("pool/task", { ...pool(task), id: task.id }), code(ownId(task.id))),
    "name",
  ],
  ["Kind", (task) => wrapping(task.kind), "kind"],
  ["State", (task) => badge(task.cancelling ? "cancelling" : task.state)],
  ["Tenant", (task) => task.tenant, "word"],
  ["Key", (task) => task.key, "word"],
  ["Payload", payloadCell, "brief"],
  ["Starts", (task) => task.starts > 1 && task.starts, "number"],
  ["Added", (task) => time(task.enqueued_at)],
  ["Started", (task) => task.state === "running" && time(task.started_at)],
  ["On", ({ host, pid }) => host && `${host}, pid ${pid}`, "word"],
  ["Due", (task) => time(task.due_at)],
  ["Ended", (task) => time(task.ended_at)],
];

/** Turns the heading of a column into a link that sorts by it. @type {(page: Page, column: Column) => Column} */
function sortable(page, [label, ...rest]) {
  const name = SORTS[String(label)];
  if (!name) return [label, ...rest];
  const { sort } = page.query;
  const href = address(page.path, { ...page.query, sort: sort === name ? `-${name}` : name });
  const arrow = { [name]: " ↑", [`-${name}`]: " ↓" }[sort];
  return [html("a", { href, class: "sort", title: "Sort" }, label, arrow), ...rest];
}

/** @type {(tasks: View[], sort?: string) => View[]} */
function sorted(tasks, sort) {
  if (!sort) return tasks;
  const name = sort.replace(/^-/, "");
  const direction = name === sort ? 1 : -1;
  const compare = new Intl.Collator("en", { numeric: true }).compare;
  return tasks.toSorted((one, other) => direction * compare(one[name] ?? "", other[name] ?? ""));
}

/** Pasted values often bring a space along. @param {HTMLFormElement} element */
const typed = (element) =>
  Object.fromEntries(Object.entries(valuesOf(element)).map(([name, value]) => [name, value.trim()]));

/** @type {(page: Page, filter: Query) => HTMLFormElement} */
function filterForm(page, filter) {
  const kinds = html("datalist", { id: "kinds" });
  const queues = html("datalist", { id: "queues" });
  const options = (/** @type {View[]} */ rows, /** @type {string} */ name) =>
    [...new Set(rows.map((row) => row[name]))].map((value) => value && html("option", { value }));
  const suggest = (/** @type {View[]} */ rows) => {
    replace(kinds, options(rows, "kind"));
    replace(queues, options(rows, "queue"));
    if (queues.hasChildNodes()) element.classList.add("with-queue");
  };
  // The search itself reports a pool that cannot be read.
  page.read("pool/kinds").then(suggest, () => {});
  const fields = (/** @type {Record<string, string>} */ labels) =>
    Object.entries(labels).map(([name, label]) => {
      const placeholder = ["since", "until"].includes(name) && "15m, or UTC date";
      return (
        !(name === "payload" && settings.hide_payloads) &&
        field(label, name, {
          value: filter[name],
          placeholder,
          list: ["kind", "queue"].includes(name) && `${name}s`,
        })
      );
    });
  const more = html(
    "details",
    { open: Object.keys(MORE_FIELDS).some((name) => filter[name]) },
    html("summary", { class: "muted" }, "More filters"),
    div("fields", fields(MORE_FIELDS)),
  );
  const find = () =>
    go(page.address("pool/tasks", { state: filter.state, sort: page.query.sort, ...typed(element) }));
  const buttons = div("row", submit("Find"), link(page.address("pool/tasks"), "Clear"));
  const element = form("card padded filter", find, fields(FIELDS), buttons, more, kinds, queues);
  if (filter.queue) element.classList.add("with-queue");
  return element;
}

/** @type {(page: Page, filter: Query, selected: View[]) => Content} */
function bulkButtons(page, filter, selected) {
  // In the order of their arrival, which tasks of one key have to keep.
  const ids = selected.toSorted((one, other) => one.enqueued_at - other.enqueued_at).map((task) => task.id);
  return CHANGES.map((change) => {
    const { verb, states, tone } = change;
    if (ids.length > 0) {
      const fits = selected.every((task) => states.includes(task.state));
      return (
        fits &&
        action(`${capital(verb)} ${ids.length} selected`, () => changeSelected(page, change, ids), tone)
      );
    }
    const listed = String(filter.state).split(",");
    const fits = filter.state
      ? listed.every((state) => states.includes(state))
      : verb === "retry" || verb === "cancel";
    return fits && action(`${capital(verb)} all matching`, () => changeMatching(page, change, filter), tone);
  });
}

/** @param {Page} page */
export function tasksPage(page) {
  const filter = Object.fromEntries(
    ["state", ...Object.keys({ ...FIELDS, ...MORE_FIELDS })].map((name) => [name, page.query[name]]),
  );
  const results = html("section", { class: "card", "aria-label": "Tasks" });
  const waits = new Waits(page, results);
  /** @type {Set<View>} */
  const selected = new Set();
  const checkbox = (/** @type {View} */ task) => {
    const onclick = () => {
      if (!selected.delete(task)) selected.add(task);
      draw();
    };
    return (
      !settings.read_only &&
      html("input", {
        type: "checkbox",
        "aria-label": `Select ${task.id}`,
        checked: selected.has(task),
        onclick,
      })
    );
  };
  const selectAll = () => {
    const checked = selected.size === scan.rows.length;
    const onclick = () => {
      selected.clear();
      for (const task of checked ? [] : scan.rows) selected.add(task);
      draw();
    };
    const input = html("input", { type: "checkbox", checked, onclick });
    return !settings.read_only && html("label", { class: "row" }, input, "Select all shown");
  };
  const search = filterForm(page, filter);
  // A change acts on the list that is shown, so there is none while the form says something else.
  const isEdited = () =>
    Object.entries(typed(search)).some(([name, value]) => value !== (filter[name] ?? "").trim());
  const controls = () =>
    isEdited()
      ? span("muted", "Press Find to apply the filter.")
      : scan.rows.length > 0 && [selectAll(), bulkButtons(page, filter, [...selected])];
  const draw = () => {
    const { sort } = page.query;
    const columns = taskColumns(scan.rows, () => page.object).map((column) => sortable(page, column));
    const none = scan.isComplete ? "No task matches." : "No task so far.";
    const notes = [scan.caveat, sort && !scan.isComplete && "only the tasks found so far are sorted"];
    update(
      results,
      div("card-head row spread", scan.status(), div("row", controls())),
      notes.map((note) => note && div("padded muted", `${capital(note)}.`)),
      table(sorted(scan.rows, sort), [["", checkbox, "check"], ...columns, waits.column], none),
      scan.footer(),
    );
    waits.fill();
  };
  const scan = new Scan("tasks", (cursor) => page.read("pool/tasks", { ...filter, cursor }), draw);
  search.oninput = draw;
  scan.more(page.query.sort ? SORTED : undefined);
  return [poolHeading(page), stateTiles(page, filter), search, results];
}
