// What has happened to a task, in the order of time: its checkpoints, its attempts, its start and its end.

/** @import { View } from "../api.js" */
import { counted, relative } from "../format.js";
import { tone } from "../widgets.js";

/**
 * @typedef {object} Entry
 * @property {string} name
 * @property {string} type "step", "child", "sleep", and so on
 * @property {string} state empty if there is nothing to remark
 * @property {string} tone
 * @property {number} start
 * @property {number} end the present, while it is open
 * @property {boolean} [isOpen]
 * @property {string} [note]
 * @property {string | null} [error]
 * @property {View} [checkpoint]
 */

export const ENDED_STATES = ["done", "dead", "cancelled"];
export const WAIT_TYPES = ["sleep", "signal", "message", "race", "timeout"];

const CANCEL_SIGNAL = "(cancel)";

/** @type {Record<string, string>} */
const TYPE_OF_KIND = { once: "step", call: "child", first: "race" };

/** @type {Record<string, string>} */
const TONE_OF_TYPE = { step: "green", child: "violet", sleep: "grey", cancel: "amber" };

/** What happens when a pending checkpoint is due. @type {Record<string, string>} */
const DUE_EVENTS = { step: "next try", sleep: "ends" };

/** @type {(checkpoint: View) => string | undefined} */
export const mailboxOf = ({ kind, name }) =>
  kind === "signal" ? name.match(/^(.*) \(message \d+\)$/s)?.[1] : undefined;

/** @type {(checkpoint: View) => string} */
function typeOf(checkpoint) {
  const { name, kind } = checkpoint;
  if (kind === "signal" && name === CANCEL_SIGNAL) return "cancel";
  if (kind === "first" && / \(timeout \d+\)$/.test(name)) return "timeout";
  return mailboxOf(checkpoint) ? "message" : (TYPE_OF_KIND[kind] ?? kind);
}

/** @type {(checkpoint: View, task: View) => string} */
function stateOf({ state, kind }, task) {
  if (state === "done") return "";
  if (state !== "pending") return state;
  if (ENDED_STATES.includes(task.state)) return "unfinished";
  return kind === "once" ? "retrying" : "waiting";
}

/** @type {(type: string, state: string, failures: number) => string} */
function toneOf(type, state, failures) {
  if (["failed", "dead"].includes(state)) return "red";
  if (["cancelled", "unfinished"].includes(state)) return "grey";
  if (failures > 0 || ["timed_out", "retrying", "parked", "diverged"].includes(state)) return "amber";
  return TONE_OF_TYPE[type] ?? "blue";
}

/** @type {(checkpoint: View, task: View, child: View | undefined, now: number) => Entry} */
function ofCheckpoint(checkpoint, task, child, now) {
  const { name, began_at, took_ms, due_at, failures } = checkpoint;
  const type = typeOf(checkpoint);
  const state = child?.state ?? stateOf(checkpoint, task);
  const isPending = checkpoint.state === "pending";
  const isOpen = isPending && !ENDED_STATES.includes(task.state);
  // Release 0.2.0 has stored no times.
  const start = began_at ?? task.enqueued_at;
  const end = Math.max(start, isPending ? now : start + (took_ms ?? 0));
  const notes = [
    failures > Number(state === "failed") && counted(failures, "failure"),
    isOpen && due_at && `${DUE_EVENTS[type] ?? "times out"} ${relative(due_at)}`,
  ];
  const note = notes.filter(Boolean).join(", ");
  const error = child?.error ?? checkpoint.error;
  return {
    name,
    type,
    state,
    tone: toneOf(type, state, failures),
    start,
    end,
    isOpen,
    note,
    error,
    checkpoint,
  };
}

/** @type {(attempt: View, now: number) => Entry} */
function ofAttempt({ attempt, outcome, started_at: start, took_ms, error }, now) {
  const isOpen = outcome === "running";
  const end = isOpen ? now : start + took_ms;
  return {
    name: `Attempt ${attempt}`,
    type: "task",
    state: outcome,
    tone: tone(outcome),
    start,
    end,
    isOpen,
    error,
  };
}

/** @type {(name: string, at: number, state: string) => Entry} */
const milestone = (name, at, state) => ({ name, type: "task", state, tone: tone(state), start: at, end: at });

/** The clock of the browser may be behind that of the engine. @type {(task: View, checkpoints: View[]) => number} */
function present(task, checkpoints) {
  if (ENDED_STATES.includes(task.state)) return task.ended_at;
  return Math.max(Date.now(), task.started_at, ...checkpoints.map((it) => it.began_at + it.took_ms));
}

/** @type {(task: View, timeline: { checkpoints: View[], children: View[] }) => Entry[]} */
export function entriesOf(task, { checkpoints, children }) {
  const now = present(task, checkpoints);
  const childById = new Map(children.map((child) => [child.id, child]));
  const calls = checkpoints.map((it) => ofCheckpoint(it, task, childById.get(it.child), now));
  const attempts = /** @type {View[]} */ (task.attempts)
    .filter(({ outcome, started_at }) => outcome !== "done" && started_at)
    .map((attempt) => ofAttempt(attempt, now));
  // An attempt stands below the steps that have led to its outcome.
  const place = (/** @type {Entry} */ entry) => (entry.checkpoint ? entry.start : entry.end);
  const entries = [...calls, ...attempts].sort((one, other) => place(one) - place(other));
  entries.unshift(milestone("Added", task.enqueued_at, ""));
  if (task.ended_at)
    entries.push(milestone(task.state === "parked" ? "Stopped" : "Ended", task.ended_at, task.state));
  return entries;
}
