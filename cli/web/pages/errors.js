// The dead, parked and retrying tasks of a pool, grouped by their errors.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { div, update } from "../dom.js";
import { capital, count, message } from "../format.js";
import { action } from "../forms.js";
import { badge, card, link, table, time } from "../widgets.js";
import { CHANGES, changeMatching } from "./bulk.js";
import { poolHeading } from "./pool.js";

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
    ["Kind", (group) => group.kind, "name"],
    ["State", (group) => badge(group.state)],
    ["Tasks", (group) => link(page.address("pool/tasks", filterOf(group)), count(group.tasks)), "number"],
    ["Latest", (group) => time(group.latest_at)],
    // Without a pattern, the filter would match all errors of the kind.
    ["", (group) => group.error_pattern && buttons(group), "actions"],
  ];
  const { kind } = page.query;
  const region = div("region", div("empty", "Reading the errors…"));
  const show = (/** @type {View[]} */ groups) => {
    const all = kind && link(page.address("pool/errors"), `Not only ${kind}`);
    update(region, card("Errors", table(groups, columns, "No task is dead, parked or retrying."), all));
  };
  page.read("pool/errors", { kind }).then(show, (error) => update(region, div("notice red", message(error))));
  return [poolHeading(page), region];
}
