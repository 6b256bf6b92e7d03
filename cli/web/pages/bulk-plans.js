// The check before a retry of many tasks: which would repeat an effect, and which would fail again.

/** @import { Query, View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { div, html, update } from "../dom.js";
import { counted } from "../format.js";
import { dialog } from "../forms.js";
import { progress } from "../scan.js";
import { button } from "../widgets.js";
import { warningsOfMany } from "./retry.js";

/** Of more dead and parked tasks than these, only the newest are checked before a retry. */
const MAX_PLANNED_TASKS = 500;

/**
 * Collects the plans of a retry step by step. Returns nothing if the reader stops it.
 * @type {(step: (cursor: any) => Promise<View>) => Promise<View[] | undefined>}
 */
async function collectPlans(step) {
  const bar = div("row", progress({}));
  const stop = button("Stop", () => box.close());
  const box = dialog("Checking what a retry repeats", bar, html("footer", { class: "row" }, stop));
  const plans = [];
  try {
    for (let cursor; cursor !== null;) {
      const found = await step(cursor);
      if (!box.open) return;
      plans.push(...found.tasks);
      cursor = found.cursor;
      update(bar, progress(found));
    }
    return plans;
  } finally {
    box.close();
  }
}

/** Returns nothing if the reader stops it. @type {(page: Page, filter: Query, matched: number) => Promise<Content>} */
export async function warningsOfMatching(page, filter, matched) {
  const state = filter.state || "dead,parked";
  // Any cancelled task may have lost its record. A bulk retry of others repeats nothing, so a sample shows their obstacles.
  const isSample = !String(state).includes("cancelled") && matched > MAX_PLANNED_TASKS;
  const plans = await collectPlans(async (cursor) => {
    const found = await page.read("pool/retry-plans", { ...filter, state, cursor });
    return isSample && found.tasks.length > 0 ? { ...found, cursor: null } : found;
  });
  return (
    plans && [
      warningsOfMany(plans),
      isSample && div("muted", `The check covers the newest ${counted(plans.length, "task")}.`),
    ]
  );
}

/** Returns nothing if the reader stops it. @type {(page: Page, ids: string[]) => Promise<Content>} */
export async function warningsOfSelected(page, ids) {
  const plans = await collectPlans(async (at = 0) => {
    const plan = await page.read("pool/retry-plan", { id: ids[at] });
    const scanned = at + 1;
    return { tasks: [plan], cursor: scanned < ids.length ? scanned : null, scanned, total: ids.length };
  });
  return plans && warningsOfMany(plans);
}
