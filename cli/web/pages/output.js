// The output of a task, and the values that it has published.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { div, html, span, update } from "../dom.js";
import { size } from "../format.js";
import { card, dataLine, facts } from "../widgets.js";

/** @type {(view: View) => Content} */
function outputCard({ output, output_left_out }) {
  if (output === null) return null;
  const text = output.hidden ? span("muted", "hidden") : html("pre", {}, output);
  const leftOut = output_left_out > 0 && span("muted", `the first ${size(output_left_out)} are not shown`);
  return card("Output", div("padded", text), leftOut);
}

/** @type {(view: View) => Content} */
function publishedCard({ published }) {
  const fact = (/** @type {View} */ { name, value }) => [name, dataLine(value)];
  return published.length > 0 && card("Published values", facts(Object.fromEntries(published.map(fact))));
}

/** Only a running task writes, so that of any other is read once for each state. @param {Page} page */
export function outputCards(page) {
  const element = div("region");
  let shownState = "";
  /** @param {View} task */
  const refresh = async (task) => {
    const state = [task.state, task.starts, task.enqueued_at].join();
    if (state === shownState && task.state !== "running") return;
    const view = await page.read("pool/task-output", { id: task.id });
    shownState = state;
    update(element, outputCard(view), publishedCard(view));
  };
  return { element, refresh };
}
