// The failed tasks and the failing steps of a pool, grouped by their errors.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { div, update } from "../dom.js";
import { capital, count, message } from "../format.js";
import { action } from "../forms.js";
import { badge, card, link, table, time, wrapping } from "../widgets.js";
import { CHANGES, changeMatching } from "./bulk.js";
import { poolHeading } from "./pool.js";

/** A task whose step fails goes through these states with each try. */
const FAILING_STEP_STATES = ["waiting", "running", "queued", "delayed"];

/** Makes one group of those that differ only in these states. @type {(groups: View[]) => View[]} */
function withStepsMerged(groups) {
  /** @type {Map<string, View>} */
  const merged = new Map();
  for (const group of groups.toSorted((one, other) => one.latest_at - other.latest_at)) {
    const isOfStep = FAILING_STEP_STATES.includes(group.state);
    const state = isOfStep ? FAILING_STEP_STATES.join() : group.state;
    const likeness = JSON.stringify([group.kind, state, group.error_pattern]);
    const tasks = group.tasks + (merged.get(likeness)?.tasks ?? 0);
    merged.set(likeness, { ...group, state, tasks, isOfStep });
  }
  return [...merged.values()].sort((one, other) => other.tasks - one.tasks);
}

/** Reading all errors may take long, so the page does not refresh itself. @param {Page} page */
export function errorsPage(page) {
  const filterOf = (/** @type {View} */ { state, kind, error_pattern }) => ({ state, kind, error_pattern });
  const buttons = (/** @type {View} */ group) =>
    CHANGES.filter(({ verb, states }) => verb !== "cancel" && states.includes(group.state)).map((change) =>
      action(capital(change.verb), () => changeMatching(page, change, filterOf(group)), change.tone),
    );
  /** @type {Column[]} */
  const columns = [
    [
      "Error",
      (group) => link(page.address("pool/task", { id: group.latest_task }), group.error_pattern),
      "prose",
    ],
    ["Kind", (group) => wrapping(group.kind), "kind"],
    ["State", (group) => badge(group.isOfStep ? "failing step" : group.state)],
    ["Tasks", (group) => link(page.address("pool/tasks", filterOf(group)), count(group.tasks)), "number"],
    ["Latest", (group) => time(group.latest_at)],
    // Without a pattern, the filter would match all errors of the kind.
    ["", (group) => group.error_pattern && buttons(group), "actions"],
  ];
  const { kind, queue } = page.query;
  const region = div("region", div("empty", "Reading the errors…"));
  const show = (/** @type {View[]} */ groups) => {
    const all = (kind || queue) && link(page.address("pool/errors"), `Not only ${kind || queue}`);
    update(
      region,
      card(
        "Errors",
        table(withStepsMerged(groups), columns, "No task is dead, parked or retrying, and no step fails."),
        all,
      ),
    );
  };
  page
    .read("pool/errors", { kind, queue })
    .then(show, (error) => update(region, div("notice red", message(error))));
  return [poolHeading(page), region];
}
