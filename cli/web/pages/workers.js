// The workers of a pool.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { div, html } from "../dom.js";
import { counted } from "../format.js";
import { action, ask, submit } from "../forms.js";
import { badge, card, code, link, table, time, wrapping } from "../widgets.js";
import { poolHeading } from "./pool.js";

/** A worker of Django has hundreds of kinds. More than these are behind a click. */
const MAX_OPEN_KINDS = 3;

/** @param {string[]} kinds */
function kindList(kinds) {
  const lines = kinds.map((kind) => div("", wrapping(kind)));
  if (kinds.length <= MAX_OPEN_KINDS) return lines;
  return html("details", {}, html("summary", {}, counted(kinds.length, "kind")), lines);
}

/** @param {Page} page */
export function workersPage(page) {
  const drain = (/** @type {View} */ { id, host, pid }) => {
    const effect =
      "It takes no new tasks, lets running ones finish within its grace, and closes. Only its program can start it again.";
    return ask(`Drain the worker on ${host}, pid ${pid}?`, effect, submit("Drain", "red"), () =>
      act("pool/drain", { ...page.object, id }),
    );
  };
  const load = (/** @type {View} */ { id, running, concurrency }) => [
    html("progress", { value: running, max: concurrency, "aria-label": "Load" }),
    " ",
    link(page.address("pool/tasks", { state: "running", worker: id }), `${running} of ${concurrency}`),
  ];
  /** @type {Column[]} */
  const columns = [
    [
      "Worker",
      ({ id, draining, blocked_at }) => [
        code(id),
        draining && [" ", badge("draining")],
        blocked_at && [" ", badge("worker_stuck")],
      ],
      "name",
    ],
    ["Host", (worker) => worker.host, "word"],
    ["Pid", (worker) => worker.pid],
    ["Version", (worker) => worker.version],
    ["Group", (worker) => worker.group],
    ["Started", (worker) => time(worker.started_at)],
    ["Running", load],
    ["Kinds", (worker) => kindList(worker.kinds), "prose"],
    ["", (worker) => !worker.draining && action("Drain", () => drain(worker)), "actions"],
  ];
  const none = "There are no workers, so no task can start.";
  return [
    poolHeading(page),
    page.live(async () => card("Workers", table(await page.read("pool/workers"), columns, none))),
  ];
}
