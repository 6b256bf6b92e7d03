// Running a task again. The server says what that would repeat, or why it would not help, and the reader is asked first.

/** @import { Query, View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
import { act } from "../api.js";
import { div, html } from "../dom.js";
import { capital, counted, ownId } from "../format.js";
import { ask, field, payloadField, submit } from "../forms.js";
import { go } from "../page.js";
import { code } from "../widgets.js";

/** How many tasks a warning names. */
const TASKS_SHOWN = 5;

/** The fields of a plan that speak against a retry. */
const WARNINGS = [
  { name: "repeat", tone: "red", title: "Effects may happen twice" },
  { name: "obstacle", tone: "amber", title: "A retry will not help, unless the code has changed" },
  { name: "refusal", tone: "grey", title: "A retry is not possible" },
];

/** @type {(plan: View) => Element[]} */
const warnings = (plan) =>
  WARNINGS.filter(({ name }) => plan[name]).map(({ name, tone, title }) =>
    div(`notice ${tone}`, html("strong", {}, title), `${capital(plan[name])}.`),
  );

/** @type {(plans: View[]) => Content} */
export const warningsOfMany = (plans) =>
  WARNINGS.map(({ name, tone, title }) => {
    const affected = plans.filter((plan) => plan[name]);
    const lines = affected
      .slice(0, TASKS_SHOWN)
      .map((plan) => html("p", {}, code(ownId(plan.id)), `: ${plan[name]}`));
    const heading = html("strong", {}, `${title}: ${counted(affected.length, "task")}`);
    return affected.length > 0 && div(`notice ${tone}`, heading, lines, affected.length > TASKS_SHOWN && "…");
  });

/** Returns whether to go on. It asks only if there is something to say. @type {(page: Page, query: Query, effect?: string) => Promise<boolean>} */
async function confirmRetry(page, query, effect) {
  const plan = await page.read("pool/retry-plan", query);
  if (plan.refusal) throw new Error(plan.refusal);
  const notices = warnings(plan);
  if (!effect && notices.length === 0) return true;
  return ask("Retry the task?", [effect, notices], submit("Retry", plan.repeat ? "red" : ""));
}

/** `options` say which checkpoints it forgets. @type {(page: Page, id: string, options?: Query, effect?: string) => Promise<string | undefined>} */
export async function retry(page, id, options, effect) {
  if (!(await confirmRetry(page, { id, ...options }, effect))) return;
  await act("pool/retry", { ...page.object, id, ...options });
  return "Retried the task";
}

/** @type {(page: Page, task: View, hasCheckpoints: boolean) => Promise<unknown>} */
export function editAndRetry(page, { id, payload }, hasCheckpoints) {
  const forget = field("Forget its checkpoints, which were made with the old payload", "forget_all", {
    type: "checkbox",
    value: "true",
  });
  const send = async (/** @type {Query} */ values) => {
    const { forget_all } = values;
    const effect = forget_all
      ? "The task begins anew. So do all its children, even those that have failed."
      : "";
    // The error keeps the form open, with what was typed.
    if (!(await confirmRetry(page, { id, forget_all }, effect))) throw new Error("the task was not retried");
    await act("pool/retry-with", { ...page.object, id, ...values });
  };
  const fields = [payloadField("Payload", payload), hasCheckpoints && forget];
  return ask("Retry with another payload", fields, submit("Retry"), send);
}

/** @type {(page: Page, id: string) => Promise<void>} */
export async function runAgain(page, id) {
  const plan = await page.read("pool/retry-plan", { id, as_new: true });
  const effect =
    "The new task has the same input, and its steps get new idempotency keys. This one stays as it is.";
  await ask("Run again as a new task?", [effect, warnings(plan)], submit("Run again", "red"), async () => {
    go(page.address("pool/task", await act("pool/run-again", { ...page.object, id })));
  });
}
