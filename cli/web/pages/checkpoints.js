// The dialogs of a timeline: one checkpoint in full, and sending a signal or a message.

/** @import { Query, View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Entry } from "../timeline/entries.js" */
import { act } from "../api.js";
import { div, html, replace } from "../dom.js";
import { duration, message, ownId, preciseUtc } from "../format.js";
import { action, ask, dialog, field, payloadField, submit } from "../forms.js";
import { ENDED_STATES, mailboxOf } from "../timeline/entries.js";
import { badge, button, dataBlock, facts, link } from "../widgets.js";
import { retry } from "./retry.js";

const RESUMABLE_STATES = ["dead", "parked", "retrying", "waiting", "diverged", "cancelled"];

/** @type {(page: Page, task: View, checkpoints: View[]) => Content} */
export function sendButtons(page, { id, state }, checkpoints) {
  if (ENDED_STATES.includes(state)) return null;
  const pending = checkpoints.filter((it) => it.kind === "signal" && it.state === "pending");
  const signal = pending.find((it) => !mailboxOf(it))?.name ?? "";
  const mailbox = [...checkpoints, ...pending].map(mailboxOf).findLast(Boolean);
  /** @type {(title: string, route: string, name: Element) => Content} */
  const sender = (title, route, name) =>
    action(title, () =>
      ask(title, [name, payloadField("Value", "")], submit("Send"), (values) =>
        act(route, { ...page.object, id, ...values }),
      ),
    );
  return [
    sender("Send a signal", "pool/signal", field("Name", "signal", { value: signal, required: "" })),
    mailbox &&
      sender("Send a message", "pool/notify", field("Mailbox", "mailbox", { value: mailbox, required: "" })),
  ];
}

/** @type {(page: Page, entry: Entry, checkpoint: View) => Content} */
function details(page, { type }, { state, began_at, took_ms, due_at, failures, child, value, error }) {
  const about = facts({
    Type: type,
    State: badge(state),
    Began: began_at && preciseUtc(began_at),
    Ended: took_ms !== null && preciseUtc(began_at + took_ms),
    Took: duration(took_ms),
    Due: due_at && preciseUtc(due_at),
    Failures: failures || null,
    Child: child && link(page.address("pool/task", { id: child }), ownId(child)),
  });
  return [
    div("card", about),
    value !== null && [div("muted", "Value"), dataBlock(value)],
    error && [div("muted", "Last error"), html("pre", {}, error)],
  ];
}

/** @type {(page: Page, task: View, entry: Entry) => void} */
export function openCheckpoint(page, { id, state }, entry) {
  const { name } = entry;
  /** @type {(label: string, options: Query, effect: string) => Content} */
  const retryButton = (label, options, effect) =>
    action(label, () => {
      box.close();
      return retry(page, id, options, effect);
    });
  const retries = RESUMABLE_STATES.includes(state) && [
    // A message is never forgotten.
    entry.type !== "message" &&
      retryButton("Forget and retry", { forget: name }, `The task forgets only "${name}".`),
    retryButton(
      "Retry from here",
      { forget_from: name },
      `The task forgets "${name}" and all checkpoints that were stored later, except messages.`,
    ),
  ];
  const content = div("stack", div("empty", "Reading…"));
  const close = button("Close", () => box.close());
  const box = dialog(name, content, html("footer", { class: "row" }, close, retries));
  box.className = "timeline-details";
  page.read("pool/checkpoint", { id, checkpoint: name }).then(
    (checkpoint) => replace(content, details(page, entry, checkpoint)),
    (error) => replace(content, div("notice red", message(error))),
  );
}
