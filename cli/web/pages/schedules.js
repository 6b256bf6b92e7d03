// The schedules of a pool.

/** @import { View } from "../api.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { html, span } from "../dom.js";
import { ownId, utc } from "../format.js";
import { action } from "../forms.js";
import { go } from "../page.js";
import { badge, card, code, counts, link, table, time, wrapping } from "../widgets.js";
import { poolHeading } from "./pool.js";

/** @param {Page} page */
export function schedulesPage(page) {
  const buttons = (/** @type {View} */ { name, tenant, paused }) => {
    const change = (/** @type {string} */ verb) =>
      act(`schedule/${verb}`, { ...page.object, tenant, schedule: name });
    return [
      action("Run now", async () => go(page.address("pool/task", await change("trigger")))),
      paused ? action("Resume", () => change("resume")) : action("Pause", () => change("pause")),
    ];
  };
  const run = (/** @type {View} */ { task: id, state, ended_at }) => [
    html("a", { href: page.address("pool/task", { id }), title: utc(ended_at) }, badge(state)),
    " ",
  ];
  /** @type {Column[]} */
  const columns = [
    ["Schedule", (schedule) => wrapping(schedule.name), "name"],
    ["Tenant", (schedule) => schedule.tenant, "word"],
    ["Kind", ({ kind }) => link(page.address("pool/tasks", { kind }), wrapping(kind)), "kind"],
    ["Rule", ({ rule, zone }) => [code(rule), " ", span("muted", zone)]],
    ["Next run", ({ paused, next_at }) => (paused ? badge("paused") : time(next_at))],
    counts("missed"),
    ["Last runs, newest first", ({ runs }) => runs.map(run), "word"],
    [
      "Last task",
      ({ last_task: id }) => id && link(page.address("pool/task", { id }), code(ownId(id))),
      "name",
    ],
    ["", buttons, "actions"],
  ];
  const none = "There are no schedules. A program adds them with pool.schedule.";
  return [
    poolHeading(page),
    page.live(async () => card("Schedules", table(await page.read("pool/schedules"), columns, none))),
  ];
}
