// What every system gets: the arrivals and durations of tasks, in milliseconds, from one seed.
import { createHash } from "node:crypto";

/** How many tasks each worker process runs at once. */
export const CONCURRENCY = 2;
const MEAN_MS = 25;

/** Tasks arrive at random, and keep `load` percent of all places busy. */
export const LOADS = [
  { durations: "exponential", load: 50, workers: 4 },
  { durations: "exponential", load: 85, workers: 8 },
  { durations: "heavy", load: 50, workers: 8 },
  { durations: "heavy", load: 85, workers: 4 },
];

/** Tasks arrive as fast as one caller can add them. */
export const BACKLOG = { durations: "heavy", workers: 4 };

/** Each turns a uniform number into a duration. The heavy tail is Pareto's with shape 1.5, cut at about a second. */
const DISTRIBUTIONS = {
  exponential: (uniform) => -Math.log(uniform),
  heavy: (uniform) => Math.min(uniform ** (-1 / 1.5), 120),
};

/** Draws numbers from a distribution, and scales them to exactly this mean. */
function draw(seed, count, distribution, mean) {
  const uniform = (at) =>
    (createHash("sha256").update(`${seed} ${at}`).digest().readUInt32LE() + 0.5) / 2 ** 32;
  const drawn = Array.from({ length: count }, (_, at) => DISTRIBUTIONS[distribution](uniform(at)));
  const scale = (mean * count) / drawn.reduce((sum, each) => sum + each);
  return drawn.map((each) => each * scale);
}

/** Tasks for so many seconds. Without a load they are a backlog, and have no arrivals. */
export function plan({ durations, load, workers }, seconds, seed) {
  const count = Math.ceil((seconds * 10 * (load ?? 100) * workers * CONCURRENCY) / MEAN_MS);
  // Timers of Node know only whole milliseconds.
  const takes = draw(`${seed} takes`, count, durations, MEAN_MS).map((ms) => Math.max(1, Math.round(ms)));
  if (load === undefined) return { takes };
  const arrivals = draw(`${seed} gaps`, count, "exponential", (seconds * 1_000) / count);
  for (let at = 1; at < count; at += 1) arrivals[at] += arrivals[at - 1];
  return { takes, arrivals };
}

/** When each task would start in one queue without any overhead: first come, first served, by the place that is free first. */
export function idealStarts(tasks, places) {
  const free = Array(places).fill(-Infinity);
  return tasks.map(({ sent, start, end }) => {
    const first = free.indexOf(Math.min(...free));
    const ideal = Math.max(sent, free[first]);
    free[first] = ideal + (end - start);
    return ideal;
  });
}
