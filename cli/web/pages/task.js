// One task: why it waits, its data, its output, its timeline, its log and each attempt.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { act } from "../api.js";
import { div, html, replace, span, update } from "../dom.js";
import { capital, count, counted, duration, ownId, relative, utc } from "../format.js";
import { action } from "../forms.js";
import { go } from "../page.js";
import { ENDED_STATES } from "../timeline/entries.js";
import {
  badge,
  card,
  code,
  dataBlock,
  facts,
  fullName,
  heading,
  LIMIT_CAUSES,
  link,
  time,
  whyNotice,
} from "../widgets.js";
import { CHANGES, confirmChange } from "./bulk.js";
import { outputCards } from "./output.js";
import { editAndRetry, retry, runAgain } from "./retry.js";
import { Timeline } from "./timeline.js";

/** How many of its latest failed steps stand beside the attempts of a task. */
const MAX_FAILED_STEPS = 5;

/** @type {(page: Page, task: View, hasCheckpoints: boolean) => Content} */
function buttons(page, task, hasCheckpoints) {
  const { id, state, cancelling, payload, why } = task;
  // A parked task that is cancelling has failed to compensate, and needs a retry.
  const possible = CHANGES.filter(({ verb, states }) =>
    cancelling && state !== "parked"
      ? verb === "delete" || (verb === "run" && states.includes(state))
      : states.includes(state),
  );
  const changes = possible.map((change) => {
    const run = async () => {
      if (change.verb === "retry") return retry(page, id);
      if (change.tone && !(await confirmChange(page, change, 1, { id }))) return;
      await act("pool/task", { ...page.object, id, action: change.verb });
      if (change.verb === "delete") go(page.address("pool/tasks", { state }));
      return `${change.past} the task`;
    };
    return action(change.verb === "run" ? "Run now" : capital(change.verb), run, change.tone ?? "primary");
  });
  const isEditable = typeof payload === "string" && possible.some(({ verb }) => verb === "retry");
  const hasFailingStep = state === "waiting" && why.cause === "backoff";
  return [
    ENDED_STATES.includes(state) &&
      payload !== null &&
      !isOfDeadLetter(task) &&
      action("Run again", () => runAgain(page, id)),
    isEditable && action("Edit and retry", () => editAndRetry(page, task, hasCheckpoints)),
    hasFailingStep && action("Retry now", () => retry(page, id), "primary"),
    changes,
  ];
}

/** Whether `on_dead` has added it. @type {(task: View) => boolean} */
const isOfDeadLetter = ({ id, parent }) => id.startsWith(`${parent}@dead-`);

/** @type {(page: Page, task: View) => Content} */
const origin = (page, task) =>
  task.parent &&
  span(
    "muted",
    isOfDeadLetter(task) ? "for the dead letter " : "child of ",
    link(page.address("pool/task", { id: task.parent }), ownId(task.parent)),
  );

/** A link to where the cause can be removed. @type {(page: Page, why: View) => Content} */
function nextStep(page, { cause, subject }) {
  if (["key", "predecessor", "child"].includes(cause))
    return subject && link(page.address("pool/task", { id: subject }), "Open the task that it waits for");
  if (LIMIT_CAUSES.includes(cause)) return link(page.address("pool/limits"), "Open the limits");
  return (
    ["no_worker", "worker_lost", "worker_stuck", "hung", "busy"].includes(cause) &&
    link(page.address("pool/workers"), "Open the workers")
  );
}

/** A child whose workers have died has failed without a count. @param {View} checkpoint */
const failuresOf = ({ failures }) => Math.max(failures, 1);

/** @type {(task: View, failed: View[]) => Content} */
function failureCounts(task, failed) {
  if (failed.length === 0) return task.failures;
  const ofSteps = failed.reduce((sum, checkpoint) => sum + failuresOf(checkpoint), 0);
  return [task.failures > 0 && `${count(task.failures)} in the task, `, `${count(ofSteps)} in its steps`];
}

/** @type {(page: Page, task: View, failed: View[]) => Content} */
function details(page, task, failed) {
  const alike = (/** @type {string} */ name) =>
    task[name] && link(page.address("pool/tasks", { [name]: task[name] }), task[name]);
  const moment = (/** @type {number | null} */ at) => at && [utc(at), span("muted", ` · ${relative(at)}`)];
  return facts({
    "Full id": task.id !== ownId(task.id) && code(task.id),
    Kind: alike("kind"),
    Version: task.version || null,
    Tenant: alike("tenant"),
    Key: alike("key"),
    Priority: task.priority,
    Worker: alike("worker"),
    Added: moment(task.enqueued_at),
    Due: moment(task.due_at),
    Started: moment(task.started_at),
    Ended: moment(task.ended_at),
    Failures: failureCounts(task, failed),
    Crashes: task.crashes || null,
  });
}

/** @param {View} attempt */
function attemptBlock({ attempt, outcome, worker, host, pid, started_at, took_ms, error }) {
  const about = span(
    "muted",
    time(started_at),
    took_ms !== null && ` · took ${duration(took_ms)}`,
    worker && [" · on ", code(worker)],
    host && ` · ${host}, pid ${pid}`,
  );
  return [div("row", `Attempt ${attempt}`, badge(outcome), about), error && html("pre", {}, error)];
}

/** @param {View} checkpoint */
function failedStepBlock(checkpoint) {
  const { kind, name, error } = checkpoint;
  const title = `${kind === "call" ? "Child" : "Step"} ${name}`;
  const failures = span("badge amber", counted(failuresOf(checkpoint), "failure"));
  return [div("row", span("word", title), failures), error && html("pre", {}, error)];
}

/** @type {(task: View, failed: View[]) => Content} */
function attemptsCard(task, failed) {
  const earlier = failed.length - MAX_FAILED_STEPS;
  const blocks = [
    ...task.attempts.toReversed().map(attemptBlock),
    ...failed.slice(-MAX_FAILED_STEPS).toReversed().map(failedStepBlock),
  ];
  const more = earlier > 0 && span("muted", `The timeline has ${counted(earlier, "more failed step")}.`);
  const none = task.starts > 0 ? "None has failed." : "It has not started.";
  return card("Attempts", blocks.length > 0 ? div("padded stack", blocks, more) : div("empty", none));
}

/** @type {(name: string, data: any) => Content} */
const dataCard = (name, data) => data !== null && card(capital(name), div("padded", dataBlock(data)));

/** @type {(task: View) => Content} */
function logCard({ log, log_dropped }) {
  const line = (/** @type {View} */ { logged_at, attempt, text }) => [
    span("muted", `${utc(logged_at)} #${attempt} `),
    text.hidden ? "hidden" : text,
    "\n",
  ];
  const dropped = log_dropped > 0 && span("muted", `${counted(log_dropped, "earlier line")} dropped`);
  return log.length > 0 && card("Log", div("padded", html("pre", {}, log.map(line))), dropped);
}

/** Its payload and its result may be large, so they are read and drawn again only when the task has moved on. @param {Page} page */
export function taskPage(page) {
  const { id } = page.query;
  const cards = div("region");
  const summary = div("region");
  const timeline = new Timeline(page);
  const output = outputCards(page);
  let known = { mark: "", data: {} };
  /** @param {View} task */
  const withData = async (task) => {
    const mark = [task.state, task.starts, task.size, task.enqueued_at].join();
    if (mark !== known.mark) {
      const data = await page.read("pool/task-data", { id });
      known = { mark, data };
      replace(
        cards,
        data.payload === null &&
          card(
            "Payload",
            div("empty", "Its input and its steps are not kept: see keep_record_bytes of the workers."),
          ),
        ["payload", "headers", "result"].map((name) => dataCard(name, data[name])),
      );
    }
    return { ...task, ...known.data };
  };
  const state = page.live(async () => {
    /** @type {View} */
    const task = await withData(await page.read("pool/task-state", { id }));
    await Promise.all([timeline.refresh(task), output.refresh(task)]);
    const above = [
      link(page.address("pool"), fullName(page.object)),
      " / ",
      link(page.address("pool/tasks", { state: task.state }), `${task.state} tasks`),
    ];
    const failed = timeline.failedCheckpoints;
    update(
      summary,
      div("columns", card("Details", details(page, task, failed)), attemptsCard(task, failed)),
      div("region", dataCard("progress", task.progress), logCard(task)),
    );
    const badges = [badge(task.state), task.cancelling && badge("cancelling"), origin(page, task)];
    return [
      heading(above, ownId(task.id), badges, buttons(page, task, timeline.hasCheckpoints)),
      div("region", task.why.cause !== "nothing" && whyNotice(task.why, nextStep(page, task.why))),
    ];
  });
  return [state, timeline.element, summary, output.element, div("columns", cards)];
}
