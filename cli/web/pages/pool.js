// The shared parts of a pool's pages: its heading, its tabs, its counts, and pausing.

/** @import { Query, View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { div, html } from "../dom.js";
import { action, ask, field, payloadField, submit } from "../forms.js";
import { go } from "../page.js";
import { summary } from "../readings.js";
import { badge, counts, fullName, heading, tile } from "../widgets.js";

const STATES = ["queued", "running", "waiting", "delayed", "retrying", "parked", "dead", "done", "cancelled"];
const RARE_STATES = ["waiting", "delayed", "retrying", "parked"];
const TABS = {
  pool: "Kinds",
  "pool/tasks": "Tasks",
  "pool/errors": "Errors",
  "pool/tenants": "Tenants",
  "pool/workers": "Workers",
  "pool/limits": "Limits",
  "pool/schedules": "Schedules",
};

/** @type {(page: Page, of: string, subject: string, isPaused: boolean) => Content} */
export function pauseButton(page, of, subject, isPaused) {
  const verb = isPaused ? "Resume" : "Pause";
  return action(of === "pool" ? `${verb} pool` : verb, async () => {
    const effect =
      "No task starts until the pool is resumed. Running tasks finish, and new ones are accepted.";
    if (of === "pool" && !isPaused && !(await ask("Pause the whole pool?", effect, submit("Pause")))) return;
    await act(`pool/${verb.toLowerCase()}`, { ...page.object, of, subject });
    return `${verb}d the ${of} ${subject}`;
  });
}

/** @type {(page: Page, codec: string) => Promise<unknown>} */
function addTask(page, codec) {
  const fields = [
    field("Kind", "kind", { required: true }),
    payloadField(`Payload (${codec})`, codec === "json" ? "{}" : ""),
    div(
      "fields",
      field("Id", "id"),
      field("Key", "key"),
      field("Tenant", "tenant"),
      field("Delay", "delay", { placeholder: "90s, 2h" }),
    ),
  ];
  return ask("Add a task", fields, submit("Add"), async (values) => {
    go(page.address("pool/task", await act("pool/enqueue", { ...page.object, ...values })));
  });
}

/** @param {Page} page */
export function poolHeading(page) {
  const title = page.live(() => {
    const pool = summary("pool", page.object);
    const actions = pool && [
      action("Add a task", () => addTask(page, pool.codec)),
      pauseButton(page, "pool", pool.name, pool.paused),
    ];
    return heading("Pool", fullName(page.object), pool?.paused && badge("paused"), actions);
  });
  const tabs = Object.entries(TABS).map(([path, label]) =>
    html("a", { href: page.address(path), "aria-current": path === page.path && "page" }, label),
  );
  return [title, html("nav", { class: "tabs", "aria-label": "Pages of the pool" }, tabs)];
}

/**
 * Columns of counts that link to their tasks. A rare state that no row has leaves its room to the names.
 * @type {(page: Page, rows: View[], filterOf: (row: View) => Query) => Column[]}
 */
export function stateColumns(page, rows, filterOf) {
  const isShown = (/** @type {string} */ state) =>
    RARE_STATES.includes(state) ? rows.some((row) => row[state] > 0) : state !== "cancelled";
  return STATES.filter(isShown).map((state) =>
    counts(state, (row) => page.address("pool/tasks", { ...filterOf(row), state })),
  );
}

/** The counts by state. Each adds its state to the filter, or takes it out. @type {(page: Page, filter?: Query) => Element} */
export function stateTiles(page, filter = {}) {
  const stateTile = (/** @type {string} */ state) => {
    const isChosen = filter.state === state;
    const href = page.address("pool/tasks", { ...filter, state: !isChosen && state });
    return tile(state, summary("pool", page.object)?.[state] ?? "…", { href, "aria-current": isChosen });
  };
  return page.live(() => div("tiles", STATES.map(stateTile)));
}
