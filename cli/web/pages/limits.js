// The limits, pauses, holds and budgets of a pool.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { div, html, span } from "../dom.js";
import { count } from "../format.js";
import { action, ask, field, submit } from "../forms.js";
import { badge, card, table, time } from "../widgets.js";
import { pauseButton, poolHeading } from "./pool.js";

/** @param {View} limit */
const parts = (limit) => [
  field("Most running", "running", { value: limit.max_running }),
  field("Most waiting", "waiting", { value: limit.max_waiting }),
  field("Rate", "rate", { value: limit.rate, placeholder: "10/s, 500/15m" }),
  field("Burst", "burst", { value: limit.burst }),
  field("Weight of a tenant", "weight", { value: limit.weight }),
];

/** Empty fields keep what is set. @param {Page} page */
function add(page) {
  const choices = ["kind", "tenant", "key", "pool"].map((of) => html("option", {}, of));
  const fields = div(
    "fields",
    html("label", {}, "Limit of a", html("select", { name: "of" }, choices)),
    field("Name", "subject"),
    parts({}),
  );
  return ask("Add a limit", fields, submit("Save"), (values) =>
    act("pool/limit", { ...page.object, ...values }),
  );
}

/** @type {(page: Page, limit: View) => Promise<unknown>} */
function edit(page, limit) {
  const content = [div("fields", parts(limit)), span("muted", "An empty field means no limit.")];
  return ask(
    `Limit of the ${limit.of} ${limit.name ?? ""}`,
    content,
    submit("Save"),
    ({ running, waiting, rate, burst, weight }) => {
      const all = {
        running: running || "none",
        waiting: waiting || "none",
        rate: rate || "none",
        burst: rate && (burst || 1),
        weight: weight || 0,
      };
      const whose = limit.tenant === null ? { of: limit.of } : { of: "tenant_key", tenant: limit.tenant };
      return act("pool/limit", { ...page.object, ...whose, subject: limit.name, ...all });
    },
  );
}

/** @param {Page} page */
function pauseTenant(page) {
  return ask("Pause a tenant", field("Tenant", "subject", { required: true }), submit("Pause"), (values) =>
    act("pool/pause", { ...page.object, of: "tenant", ...values }),
  );
}

/** @type {(used: number, most: number | null) => Element} */
const usage = (used, most) =>
  span(
    most !== null && used >= most ? "toned amber" : "",
    count(used),
    most !== null && ` of ${count(most)}`,
  );

/** @param {Page} page */
async function budgetsCard(page) {
  const budgets = await page.read("pool/budgets");
  /** @type {Column[]} */
  const columns = [
    ["Budget", (budget) => budget.name, "name"],
    ["Used", (budget) => budget.used !== null && usage(budget.used, budget.max_used), "number"],
    ["Rate", (budget) => budget.rate, "number"],
    ["Rate of each tenant", (budget) => budget.tenant_rate, "number"],
  ];
  return budgets.length > 0 && card("Budgets", table(budgets, columns, ""));
}

/** @param {Page} page */
export function limitsPage(page) {
  const buttons = (/** @type {View} */ limit) => [
    action("Edit", () => edit(page, limit)),
    limit.of !== "key" && pauseButton(page, limit.of, limit.name ?? page.object.name, limit.paused),
    limit.held_until_at && !limit.paused && pauseButton(page, limit.of, limit.name, true),
  ];
  /** @type {Column[]} */
  const columns = [
    [
      "Limit of",
      ({ of, name, tenant, paused, held_until_at }) => [
        span("muted", of),
        " ",
        name,
        tenant && ` of ${tenant}`,
        paused && [" ", badge("paused")],
        held_until_at && [" ", badge("hold"), " ends ", time(held_until_at)],
      ],
      "name",
    ],
    ["Running", (limit) => usage(limit.running, limit.max_running), "number"],
    ["Waiting", (limit) => usage(limit.waiting, limit.max_waiting), "number"],
    ["Rate", (limit) => limit.rate, "number"],
    ["Burst", (limit) => limit.burst, "number"],
    ["Weight", (limit) => limit.weight, "number"],
    ["", buttons, "actions"],
  ];
  const limits = async () =>
    card("Limits", table(await page.read("pool/limits"), columns, "Nothing is limited or paused."), [
      action("Pause a tenant", () => pauseTenant(page)),
      action("Add a limit", () => add(page)),
    ]);
  return [poolHeading(page), page.live(limits), page.live(() => budgetsCard(page))];
}
