// One task: why it waits, its data, its checkpoints, its log and each attempt.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { act } from "../api.js";
import { div, html, replace, span } from "../dom.js";
import { capital, counted, duration, ownId, relative, utc } from "../format.js";
import { action, ask, field, payloadField, submit } from "../forms.js";
import { go } from "../page.js";
import { badge, card, code, dataBlock, facts, fullName, heading, link, time, whyNotice } from "../widgets.js";
import { CHANGES, confirmChange } from "./bulk.js";
import { timeline } from "./checkpoints.js";

/** @type {(page: Page, task: View) => Content} */
function buttons(page, { id, state, cancelling, payload, checkpoints }) {
  const possible = CHANGES.filter(({ verb, states }) =>
    cancelling ? verb === "delete" : states.includes(state),
  );
  const changes = possible.map((change) => {
    const run = async () => {
      if (change.tone && !(await confirmChange(page, change, 1, { id }))) return;
      await act("pool/task", { ...page.object, id, action: change.verb });
      if (change.verb === "delete") go(page.address("pool/tasks", { state }));
      return `${change.past} the task`;
    };
    return action(change.verb === "run" ? "Run now" : capital(change.verb), run, change.tone ?? "primary");
  });
  const fields = () => [
    payloadField("Payload", payload),
    checkpoints.length > 0 &&
      field("Forget its checkpoints, which were made with the old payload", "forget_all", {
        type: "checkbox",
        value: "true",
      }),
  ];
  const edit = () =>
    ask("Retry with another payload", fields(), submit("Retry"), (values) =>
      act("pool/retry-with", { ...page.object, id, ...values }),
    );
  const isEditable = typeof payload === "string" && possible.some(({ verb }) => verb === "retry");
  return [isEditable && action("Edit and retry", edit), changes];
}

/** A link to where the cause can be removed. @type {(page: Page, why: View) => Content} */
function nextStep(page, { cause, subject }) {
  if (["key", "predecessor", "child"].includes(cause))
    return subject && link(page.address("pool/task", { id: subject }), "Open the task that it waits for");
  if (["paused", "running_limit", "rate_limit"].includes(cause))
    return link(page.address("pool/limits"), "Open the limits");
  return (
    ["no_worker", "worker_lost", "worker_stuck", "hung", "busy"].includes(cause) &&
    link(page.address("pool/workers"), "Open the workers")
  );
}

/** @type {(page: Page, task: View) => Content} */
function details(page, task) {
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
    Failures: task.failures,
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
  let known = { mark: "", data: {} };
  /** @param {View} task */
  const withData = async (task) => {
    const mark = [task.state, task.starts, task.size, task.enqueued_at].join();
    if (mark !== known.mark) {
      const data = await page.read("pool/task-data", { id });
      known = { mark, data };
      replace(
        cards,
        ["payload", "headers", "result"].map((name) => dataCard(name, data[name])),
      );
    }
    return { ...task, ...known.data };
  };
  const state = page.live(async () => {
    /** @type {View} */
    const task = await withData(await page.read("pool/task", { id, without_data: true }));
    const above = [
      link(page.address("pool"), fullName(page.object)),
      " / ",
      link(page.address("pool/tasks", { state: task.state }), `${task.state} tasks`),
    ];
    const attempts = task.attempts.toReversed().map(attemptBlock);
    return [
      heading(above, ownId(task.id), badge(task.state), buttons(page, task)),
      div("region", task.why.cause !== "nothing" && whyNotice(task.why, nextStep(page, task.why))),
      div(
        "columns",
        card("Details", details(page, task)),
        card(
          "Attempts",
          attempts.length > 0 ? div("padded stack", attempts) : div("empty", "It has not started."),
        ),
      ),
      div("region", dataCard("progress", task.progress), logCard(task), timeline(page, task)),
    ];
  });
  return [state, div("columns", cards)];
}
