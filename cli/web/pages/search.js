// The search of the header: objects by name, and tasks of all pools by id and by error.

/** @import { Query, View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { settings } from "../api.js";
import { div, update } from "../dom.js";
import { address } from "../page.js";
import { ofType } from "../readings.js";
import { Scan } from "../scan.js";
import { card, fullName, heading, link, shortened, table } from "../widgets.js";
import { objectTables } from "./overview.js";
import { taskColumns } from "./tasks.js";

/** How many pools are offered at first. */
const POOLS = 12;

/** @type {(page: Page, title: string, filter: Query) => Element} */
function tasksOfAllPools(page, title, filter) {
  const [region, overview] = [div("region"), page.read("overview")];
  // The cursor is the number of a pool, and the cursor within that pool.
  const step = async (/** @type {string | null | undefined} */ position) => {
    const [at, cursor] = JSON.parse(position ?? "[0]");
    const pools = /** @type {View[]} */ ((await overview).objects).filter(
      ({ type, error }) => type === "pool" && !error,
    );
    if (at === pools.length) return { tasks: [], cursor: null };
    const pool = { scope: pools[at].scope, name: pools[at].name };
    const found = await page.read("pool/tasks", { ...pool, ...filter, cursor });
    const tasks = found.tasks.map((/** @type {View} */ task) => ({ ...task, pool }));
    return { ...found, tasks, cursor: JSON.stringify(found.cursor ? [at, found.cursor] : [at + 1]) };
  };
  const scan = new Scan("tasks", step, () => {
    /** @type {Column[]} */
    const columns = [
      ...taskColumns(scan.rows, (task) => task.pool),
      ["Pool", (task) => fullName(task.pool), "word"],
    ];
    update(
      region,
      card(title, table(scan.rows, columns, scan.isComplete ? "None." : "None so far."), scan.status()),
    );
  });
  scan.more();
  return region;
}

/** These searches read all tasks of a pool, so the reader chooses one. @type {(page: Page, text: string) => Element} */
function otherSearches(page, text) {
  const [pools, more] = shortened(page, ofType("pool"), POOLS);
  const fields = ["key", "tenant", "kind", "error", ...(settings.hide_payloads ? [] : ["payload"])];
  /** @type {Column[]} */
  const columns = fields.map((field) => [
    "",
    ({ scope, name }) => link(address("pool/tasks", { scope, name, [field]: text }), `by ${field}`),
  ]);
  return card(
    "Search all tasks of a pool",
    table(pools, [["Pool", fullName, "name"], ...columns], "There are no pools."),
    more,
  );
}

/** @param {Page} page */
export function searchPage(page) {
  const text = page.query.text?.trim();
  return [
    heading("Search", text || "Everything"),
    page.live(async () => objectTables(page, await page.read("overview", { text }))),
    text && [
      tasksOfAllPools(page, "Tasks with this id", { id: text }),
      tasksOfAllPools(page, "Dead, parked and retrying tasks with this error", {
        state: "dead,parked,retrying",
        error: text,
      }),
      tasksOfAllPools(page, "Waiting and running tasks with this error", {
        state: "running,waiting",
        error: text,
      }),
      page.live(() => otherSearches(page, text)),
    ],
  ];
}
