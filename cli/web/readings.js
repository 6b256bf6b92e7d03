// The readings of the overview since this tab was opened. They continue the stored samples.

/** @import { Query, View } from "./api.js" */
import { read } from "./api.js";

/** @typedef {{ read_at: number, objects: View[], problems: View[], omitted: number, unreachable: string[] }} Reading */

const KEPT_MS = 10 * 60_000;
/** Readings that are closer together give erratic rates. */
const CLOSEST_MS = 800;

/** @type {{ time: number, objects: Map<string, View> }[]} */
export let readings = [];
/** @type {Reading | undefined} */
export let latest;

/** @param {View} object */
export const identity = ({ type, scope, name }) => `${type}\n${scope}\n${name}`;

/** @type {(rows: View[], field: string) => number} */
export const sum = (rows, field) => rows.reduce((total, row) => total + (row[field] ?? 0), 0);

/** @param {Query} open the object of the page, which is included however many there are */
export async function takeReading(open) {
  /** @type {Reading} */
  const reading = await read("overview", open);
  const time = reading.read_at;
  latest = reading;
  readings = readings.filter((old) => old.time > time - KEPT_MS && old.time < time - CLOSEST_MS);
  readings.push({ time, objects: new Map(reading.objects.map((object) => [identity(object), object])) });
}

/** @param {string} type */
export const ofType = (type) => latest?.objects.filter((object) => object.type === type) ?? [];

/** @type {(type: string, object: View) => View | undefined} */
export const summary = (type, object) => readings.at(-1)?.objects.get(identity({ ...object, type }));

/** The problems of one object, worst first. @param {View} object */
export const problemsOf = (object) =>
  latest?.problems.filter((problem) => identity(problem) === identity(object)) ?? [];

/** How fast a total has risen between the last two readings, per second. @type {(object: View, total: string) => number | undefined} */
export function currentRate(object, total) {
  const [before, after] = readings.slice(-2);
  if (!after) return undefined;
  // An object that has just appeared, or whose total began again, has not risen.
  const rise = after.objects.get(identity(object))?.[total] - before.objects.get(identity(object))?.[total];
  return (1000 * Math.max(0, rise || 0)) / (after.time - before.time);
}
