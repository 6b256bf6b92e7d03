// The timeline of a task's checkpoints, and the buttons that send a signal and go back to a checkpoint.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { div, html, span } from "../dom.js";
import { count, duration } from "../format.js";
import { action, ask, field, payloadField, submit } from "../forms.js";
import { badge, card, dataLine, link, table, time } from "../widgets.js";

const ENDED = ["done", "dead", "cancelled"];
const RESUMABLE = ["dead", "parked", "retrying", "waiting"];

/** @type {(page: Page, task: View) => Content} */
function signalButton(page, { id, state, checkpoints }) {
  const awaited = checkpoints.find(
    (/** @type {View} */ it) => it.kind === "signal" && it.state === "pending",
  );
  const fields = () => [
    field("Name", "signal", { value: awaited?.name ?? "", required: "" }),
    payloadField("Value", ""),
  ];
  const send = () =>
    ask("Send a signal", fields(), submit("Send"), (values) =>
      act("pool/signal", { ...page.object, id, ...values }),
    );
  return !ENDED.includes(state) && action("Send a signal", send);
}

/** @type {(page: Page, task: View, checkpoint: string) => Content} */
function retryButton(page, { id, state }, checkpoint) {
  const effect =
    "The task forgets this checkpoint and all later ones. Their functions run again, and their children are added again.";
  const retry = () =>
    ask(`Retry from ${checkpoint}?`, html("p", {}, effect), submit("Retry", "red"), () =>
      act("pool/retry-from", { ...page.object, id, checkpoint }),
    );
  return RESUMABLE.includes(state) && action("Retry from here", retry);
}

/** Nothing for a task without checkpoints. @type {(page: Page, task: View) => Content} */
export function timeline(page, task) {
  const { checkpoints, checkpoints_left_out: leftOut } = task;
  /** @type {Column[]} */
  const columns = [
    ["Name", ({ name }) => name, "name"],
    ["Call", ({ kind }) => kind],
    ["State", ({ state }) => badge(state)],
    ["Began", ({ began_at }) => time(began_at)],
    ["Took", ({ took_ms }) => took_ms !== null && duration(took_ms), "number"],
    ["Due", ({ due_at }) => time(due_at)],
    ["Child", ({ child }) => child && link(page.address("pool/task", { id: child }), child)],
    ["Value or error", ({ value, error }) => (value ?? error) !== null && dataLine(value ?? error), "prose"],
    ["", ({ name }) => retryButton(page, task, name), "actions"],
  ];
  const note =
    leftOut > 0 &&
    div("padded", span("muted", `${count(leftOut)} older ones are left out: "ponos task" shows all.`));
  return (
    checkpoints.length > 0 &&
    card("Checkpoints", [note, table(checkpoints, columns)], signalButton(page, task))
  );
}
