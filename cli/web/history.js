// The numbers of pools and groups over time: the samples that workers and consumers have stored, and then the readings of this tab.

/** @import { Query, View } from "./api.js" */
import { read } from "./api.js";
import { identity, readings } from "./readings.js";

/** @typedef {[time: number, value: number]} Point */
/** @typedef {View[]} Series Samples of one pool or group, oldest first. Each has its time in `at`. */

/** The store gets a sample once a minute. */
const KEPT_MS = 60_000;

/** @type {Map<string, { time: number, answer: Promise<View[]> }>} */
const loaded = new Map();

/** The stored samples of one object, or without a name of all of a type. @param {Query} query */
export function storedSamples(query) {
  const key = identity(query);
  const known = loaded.get(key);
  if (known && known.time > Date.now() - KEPT_MS) return known.answer;
  const answer = read("history", query);
  loaded.set(key, { time: Date.now(), answer });
  answer.catch(() => loaded.delete(key));
  return answer;
}

/** @type {(stored: View[], object: View, group?: string) => Series} */
export function seriesOf(stored, object, group) {
  const id = identity(object);
  const live = readings.flatMap(({ time, objects }) => {
    const then = objects.get(id);
    const own = group ? then?.groups?.find((/** @type {View} */ each) => each.group === group) : then;
    return own ? [{ ...then, ...own, at: time }] : [];
  });
  // Each group has the total of its stream.
  const own = stored.filter((each) => identity(each) === id && (!group || each.group === group));
  const samples = own.toSorted((one, other) => other.samples.length - one.samples.length)[0]?.samples ?? [];
  return [...samples.filter((/** @type {View} */ { at }) => at < (live[0]?.at ?? Infinity)), ...live];
}

/** The value at a moment, between the two samples around it. @type {(series: Series, field: string, time: number) => number} */
function valueAt(series, field, time) {
  const next = series.findIndex((sample) => sample.at >= time);
  const after = series.at(next);
  const before = series[next - 1];
  if (!after || (next === 0 && after.at > time)) return 0;
  const value = after[field] ?? 0;
  if (!before) return value;
  return value - ((value - (before[field] ?? 0)) * (after.at - time)) / (after.at - before.at);
}

/** @type {(all: Series[], field: string, times: number[], combine: (values: number[]) => number) => Point[]} */
export const levels = (all, field, times, combine) =>
  times.map((time) => [time, combine(all.map((series) => valueAt(series, field, time)))]);

/** How fast totals have risen since the moment before, per second. @type {(all: Series[], total: string, times: number[]) => Point[]} */
export function rates(all, total, times) {
  const step = times[1] - times[0];
  /** @type {(series: Series, end: number) => number} */
  const rate = (series, end) => {
    const start = Math.max(end - step, series[0]?.at ?? end);
    if (start >= end) return 0;
    // A total may have begun again.
    return (1000 * Math.max(0, valueAt(series, total, end) - valueAt(series, total, start))) / (end - start);
  };
  return times.map((time) => [time, all.reduce((sum, series) => sum + rate(series, time), 0)]);
}
