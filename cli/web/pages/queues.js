// The queues of a pool of Django or Celery. A queue is a set of kinds, so its pause is that of each kind.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { html, span } from "../dom.js";
import { count, duration } from "../format.js";
import { badge, card, link, table } from "../widgets.js";
import { pauseButton, stateColumns } from "./pool.js";

/** @param {View} queue */
function pauseBadge({ kinds, paused_kinds }) {
  if (paused_kinds === kinds) return badge("paused");
  return paused_kinds > 0 && span("badge amber", `${count(paused_kinds)} of ${count(kinds)} kinds paused`);
}

/** @type {(page: Page, queues: View[]) => Content} */
export function queuesCard(page, queues) {
  const name = (/** @type {View} */ row) => {
    const href = page.address("pool", { queue: row.queue });
    return [
      html("a", { href, "aria-current": row.queue === page.query.queue }, row.queue),
      " ",
      pauseBadge(row),
    ];
  };
  const workers = (/** @type {View} */ { workers, queued }) =>
    workers === 0 && queued > 0 ? badge("no_worker") : link(page.address("pool/workers"), count(workers));
  const buttons = (/** @type {View} */ { queue, kinds, paused_kinds }) => [
    paused_kinds < kinds && pauseButton(page, "queue", queue, false),
    paused_kinds > 0 && pauseButton(page, "queue", queue, true),
  ];
  /** @type {Column[]} */
  const columns = [
    ["Queue", name, "name"],
    ["Workers", workers, "number"],
    ...stateColumns(page, queues, ({ queue }) => ({ queue })),
    ["Longest wait", (queue) => duration(queue.oldest_ms) || "–", "number"],
    ["", buttons, "actions"],
  ];
  return queues.length > 0 && card("Queues", table(queues, columns));
}
