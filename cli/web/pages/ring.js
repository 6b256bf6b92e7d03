// A ring: its members, partitions, hand-overs and events.

/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { div, html, span, svg } from "../dom.js";
import { capital, counted, relative, size } from "../format.js";
import { badge, card, code, counts, heading, table, time } from "../widgets.js";
import { handOvers, peerDot, ringPicture } from "./ring-picture.js";

const EVENTS_SHOWN = 6;
const LEGEND =
  "One track for each copy, in the colour of its owner. Faint copies are arriving, or their owner is silent.";

/** @param {string} address */
const peer = (address) => [
  svg("svg", { class: "swatch", viewBox: "-10 -10 20 20", "aria-hidden": true }, peerDot(address, 10)),
  code(address),
];

/** @type {Column[]} */
const MEMBERS = [
  ["Member", (member) => peer(member.address), "name"],
  ["State", (member) => badge(member.state)],
  counts("partitions"),
  counts("keys"),
  ["Memory", (member) => size(member.bytes), "number"],
  counts("hints"),
  counts("incoming"),
  counts("outgoing"),
];

/** @type {Column[]} */
const HAND_OVERS = [
  ["From", (move) => peer(move.from), "name"],
  ["To", (move) => peer(move.to), "name"],
  counts("partitions"),
];

/** @type {Column[]} */
const EVENTS = [
  ["Event", (event) => badge(event.kind)],
  ["When", (event) => time(event.seen_at)],
  [
    "Details",
    ({ address, reason, lost }) => [
      code(address) || "A hand-over has ended",
      reason && `: ${reason}`,
      lost.length > 0 && span("toned red", `; keys of ${counted(lost.length, "partition")} may be lost`),
    ],
    "prose",
  ],
];

/** @param {Page} page */
export function ringPage(page) {
  return page.live(async () => {
    const { members, partitions, events, ready, waiting_for, problems, began_at } = await page.read("ring");
    const [picture, moves] = [ringPicture(members, partitions), handOvers(partitions)];
    const waits = `the ring waits for ${waiting_for.join(", ")}. Start them again, or use ponos ring declare-lost`;
    /** @type {string[]} */
    const texts = waiting_for.length > 0 && problems.length === 0 ? [waits] : problems;
    const notices = texts.map((text) => div("notice red", capital(text)));
    const resting = ready ? "ready" : "not ready";
    const moving = moves.length > 0 ? "handing over" : resting;
    const state = waiting_for.length > 0 ? "blocked" : moving;
    return [
      heading(
        `${counted(members.length, "member")} · ${counted(partitions.length, "partition")} · began ${relative(began_at)}`,
        "Ring",
        badge(state),
      ),
      div("region", notices),
      div(
        "columns",
        card("Partitions", div("padded stack", picture, html("small", {}, LEGEND))),
        div(
          "stack",
          card("Hand-overs", table(moves, HAND_OVERS, "No partition is moving.")),
          card("Latest events", table(events.slice(0, EVENTS_SHOWN), EVENTS, "None yet.")),
        ),
      ),
      card("Members", table(members, MEMBERS, "No member is known.")),
    ];
  });
}
