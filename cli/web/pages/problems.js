// The problems, worst first, each with a link to the page on which it is cured.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
import { div, html, span } from "../dom.js";
import { capital, counted } from "../format.js";
import { address } from "../page.js";
import { badge, card, LIMIT_CAUSES, link } from "../widgets.js";

/** The others are behind a click. */
const OPEN = 5;

/** @type {Record<string, string>} */
export const SEVERITY_TONES = { critical: "red", warning: "amber", note: "grey" };

/** @type {(problem: View) => [label: string, href: string] | undefined} */
function cure({ type, scope, name, cause, queue, kind, kinds, task, schedule, group, state }) {
  const at = (/** @type {string} */ path, query = {}) => address(path, { scope, name, ...query });
  if (type === "ring") return ["Open the ring", address("ring")];
  if (group) return ["Open the group", at("stream/group", { group })];
  if (type !== "pool" || cause === "unreadable") return undefined;
  if (state || cause === "failing") return ["Open the errors", at("pool/errors", { kind })];
  if (cause === "no_worker" && (queue || kind))
    return ["Open the tasks", at("pool/tasks", { state: "queued", ...(queue ? { queue } : { kind }) })];
  if (queue) return ["Open the queue", at("pool", { queue })];
  if (cause === "no_worker" && kinds) return ["Open the pool", at("pool")];
  if (cause === "hung")
    return ["Open the running tasks", at("pool/tasks", { state: "running", sort: "started_at" })];
  if (["key", "running", "schedule_failed", "schedule_missed"].includes(cause) && task)
    return ["Open the task", at("pool/task", { id: task })];
  if (schedule) return ["Open the schedules", at("pool/schedules")];
  if (LIMIT_CAUSES.includes(cause)) return ["Open the limits", at("pool/limits")];
  return cause === "unexamined" ? ["Open the pool", at("pool")] : ["Open the workers", at("pool/workers")];
}

/** @type {(command: string, at: number) => Element} */
const commandLine = (command, at) =>
  html("p", {}, span("muted", at === 0 ? "Run: " : "Or: "), html("code", { class: "command" }, command));

/** @param {View} problem */
function entry(problem) {
  const [label, href] = cure(problem) ?? [];
  return html(
    "li",
    { class: `problem ${SEVERITY_TONES[problem.severity]}` },
    div(
      "row spread",
      div(
        "row",
        span("dot", html("strong", {}, problem.where)),
        badge(problem.cause),
        span("muted", problem.severity),
      ),
      href && href !== location.hash && link(href, label),
    ),
    html("p", {}, capital(problem.reason)),
    problem.remedy && html("p", {}, span("muted", "What to do: "), problem.remedy),
    problem.commands.map(commandLine),
  );
}

/** @type {(problems: View[]) => Content} */
export function attention(problems) {
  const list = (/** @type {View[]} */ some) => html("ul", { class: "problems" }, some.map(entry));
  const others = problems.slice(OPEN);
  const more = html("summary", { class: "padded" }, counted(others.length, "more problem"));
  return (
    problems.length > 0 &&
    card("Needs attention", [
      list(problems.slice(0, OPEN)),
      others.length > 0 && html("details", {}, more, list(others)),
    ])
  );
}
