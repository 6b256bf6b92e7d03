// The tenants of a pool, those that have waited longest first.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { span } from "../dom.js";
import { count, duration } from "../format.js";
import { badge, card, counts, link, shortened, table } from "../widgets.js";
import { pauseButton, poolHeading } from "./pool.js";

const SHOWN = 100;

/** @param {Page} page */
export function tenantsPage(page) {
  const name = (/** @type {View} */ { tenant, paused }) => [
    tenant ? link(page.address("pool/tasks", { tenant }), tenant) : span("muted", "without a tenant"),
    paused && [" ", badge("paused")],
  ];
  /** @type {Column[]} */
  const columns = [
    ["Tenant", name, "name"],
    counts("waiting"),
    [
      "Running",
      ({ running, max_running: most }) => [count(running), Number.isInteger(most) && ` of ${count(most)}`],
      "number",
    ],
    ["Rate", (tenant) => tenant.rate, "number"],
    ["Longest wait", (tenant) => duration(tenant.oldest_ms) || "–", "number"],
    [
      "Why it waits",
      ({ cause, oldest_task: id }) => cause && link(page.address("pool/task", { id }), badge(cause)),
    ],
    ["", ({ tenant, paused }) => pauseButton(page, "tenant", tenant, paused), "actions"],
  ];
  const tenants = async () => {
    const [rows, more] = shortened(page, await page.read("pool/tenants"), SHOWN);
    return card("Tenants", table(rows, columns, "No tenant has open tasks or a limit."), more);
  };
  return [poolHeading(page), page.live(tenants)];
}
