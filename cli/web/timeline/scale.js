// The axis of a timeline. Long stretches in which nothing begins or ends are shortened, so that 5 ms show beside 3 days.

/** @import { Entry } from "./entries.js" */

/**
 * Places are in percent of the width.
 * @typedef {object} Scale
 * @property {number[]} moments all at which something begins or ends, in their order
 * @property {(moment: number) => number} place of one of these
 * @property {{ from: number, to: number }[]} shortened
 */

/** A stretch of up to this length is never shortened, */
const ALWAYS_TO_SCALE_MS = 25;
/** nor one of up to this many times the lower quartile of all. */
const LONG_STRETCH_FACTOR = 15;

/** How much wider a shortened stretch gets when it is ten times as long. So a day still looks longer than a minute. */
const GROWTH_PER_DECADE = 0.15;

/** @type {(stretches: number[]) => number} */
function longestToScale(stretches) {
  const quartile = stretches.toSorted((one, other) => one - other)[Math.floor(stretches.length / 4)] ?? 0;
  return Math.max(ALWAYS_TO_SCALE_MS, quartile * LONG_STRETCH_FACTOR);
}

/** @type {(entries: Entry[], isLinear: boolean) => Scale} */
export function scaleOf(entries, isLinear) {
  const moments = [...new Set(entries.flatMap(({ start, end }) => [start, end]))];
  moments.sort((one, other) => one - other);
  const stretches = moments.slice(1).map((moment, at) => moment - moments[at]);
  const limit = isLinear ? Infinity : longestToScale(stretches);
  const offsets = new Map([[moments[0], 0]]);
  let width = 0;
  for (const [at, ms] of stretches.entries()) {
    width += ms <= limit ? ms : limit * (1 + GROWTH_PER_DECADE * Math.log10(ms / limit));
    offsets.set(moments[at + 1], width);
  }
  const place = (/** @type {number} */ moment) => (100 * (offsets.get(moment) ?? 0)) / (width || 1);
  const shortened = stretches.flatMap((ms, at) =>
    ms > limit ? [{ from: place(moments[at]), to: place(moments[at + 1]) }] : [],
  );
  return { moments, place, shortened };
}
