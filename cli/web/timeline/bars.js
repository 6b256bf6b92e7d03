// The drawn parts of a timeline. They are SVG, because the content policy forbids inline styles.

/** @import { Entry } from "./entries.js" */
/** @import { Scale } from "./scale.js" */
import { svg } from "../dom.js";
import { duration, preciseUtc } from "../format.js";
import { WAIT_TYPES } from "./entries.js";

const LABEL_DISTANCE_PERCENT = 17;
const THINNEST_BAR_PERCENT = 0.8;

/** @param {number} number */
const percent = (number) => `${number.toFixed(2)}%`;

/** One path for all shortened stretches, because each row repeats them. @param {Scale} scale */
function shading({ shortened }) {
  const boxes = shortened.map(
    ({ from, to }) => `M${from.toFixed(2)} 0H${to.toFixed(2)}V1H${from.toFixed(2)}Z`,
  );
  const path = svg("path", { class: "shortened", d: boxes.join("") });
  return svg("svg", { viewBox: "0 0 100 1", preserveAspectRatio: "none" }, path);
}

/** Its labels count from the first moment. @type {(scale: Scale) => Element} */
export function axis({ moments, place }) {
  const [origin] = moments;
  const ticks = [];
  let previous = { at: -Infinity, label: "" };
  for (const moment of moments) {
    const at = place(moment);
    const label = moment > origin ? `+${duration(moment - origin)}` : "0";
    if (at - previous.at < LABEL_DISTANCE_PERCENT || label === previous.label) continue;
    previous = { at, label };
    const x = percent(at);
    ticks.push(svg("text", { x, y: 18 }, label), svg("line", { x1: x, x2: x, y1: 24, y2: "100%" }));
  }
  return svg("svg", { role: "img", "aria-label": "Time since the first row" }, ticks);
}

/** @type {(entry: Entry, scale: Scale) => Element} */
export function bar({ type, start, end, isOpen }, scale) {
  const from = scale.place(start);
  const to = scale.place(end);
  const height = WAIT_TYPES.includes(type) || type === "task" ? 4 : 12;
  const width = percent(Math.max(to - from, THINNEST_BAR_PERCENT));
  const isMoment = start === end && type !== "step";
  const hasDot = isMoment || isOpen || ["signal", "message"].includes(type);
  return svg(
    "svg",
    { "aria-hidden": "true" },
    svg("title", {}, preciseUtc(start), end > start && ` to ${isOpen ? "now" : preciseUtc(end)}`),
    shading(scale),
    !isMoment && svg("rect", { x: percent(from), y: 15 - height / 2, width, height, rx: 2 }),
    hasDot && svg("circle", { cx: percent(to), cy: 15, r: 4, class: isOpen && "open" }),
  );
}
