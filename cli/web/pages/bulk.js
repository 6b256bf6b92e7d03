// Retrying, running, cancelling and deleting many tasks: count, ask, change, report.

/** @import { Query } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { act } from "../api.js";
import { div, html, update } from "../dom.js";
import { capital, counted, message } from "../format.js";
import { ask, dialog, submit } from "../forms.js";
import { go } from "../page.js";
import { progress } from "../scan.js";
import { button, facts, fullName } from "../widgets.js";
import { warningsOfMatching, warningsOfSelected } from "./bulk-plans.js";

/** @typedef {{ verb: string, past: string, states: string[], tone?: string, effect: string }} Change */

const WAITING = ["queued", "delayed", "waiting", "diverged", "retrying", "parked"];

/** @type {Change[]} */
export const CHANGES = [
  {
    verb: "retry",
    past: "Retried",
    states: ["dead", "parked", "cancelled"],
    effect:
      "They go on from their checkpoints. What has failed runs again, also in their children and parents.",
  },
  {
    verb: "run",
    past: "Queued",
    states: ["delayed", "retrying"],
    effect: "The rest of the delay is skipped.",
  },
  {
    verb: "cancel",
    past: "Cancelled",
    states: [...WAITING, "running"],
    tone: "red",
    effect:
      "Waiting tasks end, and running ones are told to stop. A kind that compensates undoes its steps first. Their followers are cancelled too, and so are children that are not detached.",
  },
  {
    verb: "delete",
    past: "Deleted",
    states: [...WAITING, "dead", "done", "cancelled"],
    tone: "red",
    effect: "This cannot be undone. Tasks that still wait for these are cancelled.",
  },
];

/** @type {(page: Page, change: Change, tasks: number, filter?: Query, warnings?: Content) => Promise<boolean>} */
export function confirmChange(page, { verb, effect, tone }, tasks, filter = {}, warnings = null) {
  const conditions = Object.entries({ pool: fullName(page.object), ...filter }).map(([name, value]) => [
    capital(name).replace("_", " "),
    value,
  ]);
  const label = `${capital(verb)} ${counted(tasks, "task")}`;
  return ask(
    `${label}?`,
    [div("card", facts(Object.fromEntries(conditions))), effect, warnings],
    submit(label, tone),
  );
}

/**
 * Goes through the pool until its end, or until the reader stops it. A step that has begun is awaited, so the counts are true.
 * @type {(title: string, query: Query) => Promise<{ matched: number, changed: number, followers: number, isComplete: boolean, until: Query[string] }>}
 */
async function sweep(title, query) {
  const [bar, stop] = [div("row", progress({})), button("Stop", () => box.close())];
  const box = dialog(title, bar, html("footer", { class: "row" }, stop));
  const tally = { matched: 0, changed: 0, followers: 0, isComplete: false, until: query.until };
  try {
    for (let cursor = ""; box.open && !tally.isComplete;) {
      const at_most = query.dry_run ? null : Number(query.at_most) - tally.matched;
      const step = await act("pool/bulk", { ...query, cursor, at_most, until: tally.until });
      tally.until = step.until_at;
      tally.matched += step.matched;
      tally.changed += step.changed;
      tally.followers += step.followers;
      [cursor, tally.isComplete] = [step.cursor, step.cursor === null];
      update(bar, progress(step));
    }
    return tally;
  } catch (cause) {
    throw tally.changed
      ? new Error(`${message(cause)}, after ${counted(tally.changed, "task")} had changed`, { cause })
      : cause;
  } finally {
    box.close();
  }
}

/** @param {Page} page */
function searchAgain(page) {
  if (!page.signal.aborted) go(location.hash);
}

/** @type {(page: Page, change: Change, filter: Query) => Promise<string | undefined>} */
export async function changeMatching(page, change, filter) {
  const query = { ...page.object, ...filter, action: change.verb };
  const found = await sweep("Counting tasks", { ...query, dry_run: true });
  if (!found.isComplete) return;
  if (found.matched === 0) return `There is no task to ${change.verb}`;
  const cascade = { "followers cancelled too": found.followers || null };
  const asCounted = { ...filter, until: found.until };
  const warnings = change.verb === "retry" ? await warningsOfMatching(page, asCounted, found.matched) : [];
  if (!warnings) return;
  if (!(await confirmChange(page, change, found.matched, { ...filter, ...cascade }, warnings))) return;
  const changing = sweep("Changing tasks", {
    ...query,
    until: found.until,
    at_most: found.matched + found.followers,
  });
  const { matched, changed, isComplete } = await changing.finally(() => searchAgain(page));
  const skipped = matched > changed ? `, skipped ${matched - changed}` : "";
  return `${change.past} ${counted(changed, "task")}${skipped}${isComplete ? "" : ", then stopped"}`;
}

/** The retry of its parent or its child may have taken a task along. @type {(page: Page, change: Change, id: string) => Promise<boolean>} */
const isUnderWay = (page, { states }, id) =>
  page.read("pool/task-state", { id }).then(
    ({ state }) => !states.includes(state),
    () => false,
  );

/** @type {(page: Page, change: Change, ids: string[]) => Promise<string | undefined>} */
export async function changeSelected(page, change, ids) {
  const warnings = change.verb === "retry" ? await warningsOfSelected(page, ids) : [];
  if (!warnings) return;
  if (!(await confirmChange(page, change, ids.length, {}, warnings))) return;
  /** @type {string[]} */
  const errors = [];
  for (const id of ids) {
    try {
      await act("pool/task", { ...page.object, action: change.verb, id });
    } catch (error) {
      if (change.verb !== "retry" || !(await isUnderWay(page, change, id))) errors.push(message(error));
    }
  }
  searchAgain(page);
  const report = `${change.past} ${counted(ids.length - errors.length, "task")}`;
  if (errors.length > 0) throw new Error(`${report} of ${ids.length}. ${errors[0]}`);
  return report;
}
