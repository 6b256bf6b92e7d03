// A consumer group: why it waits, its pending events, and its options.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { act } from "../api.js";
import { streamCharts } from "../charts.js";
import { div, html } from "../dom.js";
import { count, counted, duration, message } from "../format.js";
import { action, ask, dialog, submit, toast } from "../forms.js";
import { problemsOf } from "../readings.js";
import {
  badge,
  button,
  card,
  code,
  counts,
  dataLine,
  facts,
  fullName,
  heading,
  link,
  table,
  time,
  whyNotice,
} from "../widgets.js";
import { attention } from "./problems.js";

/** @type {(page: Page, group: View) => Content} */
function buttons(page, { group, paused, dead_letter }) {
  const change = (/** @type {string} */ verb) => act(`group/${verb}`, { ...page.object, group });
  const redrive = async () => {
    if (
      !(await ask("Send the dead letters again?", `Only the group ${group} gets them.`, submit("Send again")))
    )
      return;
    const { sent, gone, more } = await change("redrive");
    return `Sent ${counted(sent, "event")} again${gone ? `; ${gone} are not in the stream any more` : ""}${more ? "; there are more" : ""}`;
  };
  return [
    dead_letter && action("Send dead letters again", redrive),
    paused ? action("Resume", () => change("resume")) : action("Pause", () => change("pause")),
  ];
}

/** @type {(page: Page, group: View) => Content} */
function pendingEvents(page, { group, pending }) {
  const explain = async (/** @type {string} */ event) => {
    const close = button("Close", () => box.close());
    const box = dialog(
      `Event ${event}`,
      whyNotice(await page.read("stream/why", { group, event })),
      html("footer", { class: "row" }, close),
    );
  };
  const skip = (/** @type {string} */ event) =>
    ask(`Skip the event ${event}?`, `The group ${group} goes on without it.`, submit("Skip", "red"), () =>
      act("group/skip", { ...page.object, group, event }),
    );
  /** @type {Column[]} */
  const columns = [
    ["Event", (event) => code(event.id), "name"],
    ["Topic", (event) => event.topic],
    ["Key", (event) => event.key],
    ["Consumer", (event) => code(event.consumer)],
    counts("deliveries"),
    ["Age", (event) => duration(event.age_ms), "number"],
    ["Held for", (event) => duration(event.held_ms), "number"],
    ["Due", (event) => time(event.due_at)],
    ["Error", ({ error }) => error && dataLine(error), "prose"],
    [
      "",
      ({ id }) => [
        button("Why", () => explain(id).catch((error) => toast(message(error), "red"))),
        action("Skip", () => skip(id)),
      ],
      "actions",
    ],
  ];
  return card("Oldest pending events", table(pending, columns, "No event is pending."));
}

/** @type {Column[]} */
const CONSUMERS = [
  ["Consumer", ({ id, blocked_at }) => [code(id), blocked_at && [" ", badge("worker_stuck")]], "name"],
  ["Host", (consumer) => consumer.host],
  ["Pid", (consumer) => consumer.pid],
  counts("running"),
  ["Events a minute", (consumer) => count(consumer.per_minute), "number"],
];

const SETTLED = { cause: "nothing", reason: "the group has settled all events" };

/** @param {Page} page */
export function groupPage(page) {
  return page.live(async () => {
    const group = await page.read("stream/group", { group: page.query.group });
    /** @type {View[]} */
    const [first = SETTLED, ...others] = group.causes;
    // The other problems of a group are among its causes.
    const isOfLoss = (/** @type {View} */ problem) =>
      problem.group === group.group && ["given_up", "dropping"].includes(problem.cause);
    const options = facts({
      Position: code(group.position),
      Topics: group.topics.join(", ") || "all",
      Order: group.order,
      Partitions: group.partitions,
      "Ack wait": duration(group.ack_wait_ms),
      Backoff: group.backoff_ms.map(duration).join(", "),
      "Most deliveries": group.max_deliver || "no limit",
      "Dead letters": group.dead_letter,
    });
    return [
      heading(
        ["Group of ", link(page.address("stream"), fullName(page.object))],
        group.group,
        group.paused && badge("paused"),
        buttons(page, group),
      ),
      div(
        "region",
        [first, ...others.filter(({ cause }) => cause !== "running")].map((why) => whyNotice(why)),
      ),
      div("region", attention(problemsOf({ type: "stream", ...page.object }).filter(isOfLoss))),
      pendingEvents(page, group),
      div(
        "columns",
        card("Consumers", table(group.consumers, CONSUMERS, "The group has no living consumer.")),
        card("Options", options),
      ),
      await streamCharts(page),
    ];
  });
}
