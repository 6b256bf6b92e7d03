// The values of Temporal, as data. They are recognised by their tag, so those of another realm or a polyfill count too.

const PREFIX = "Temporal.";

/** Text would turn 1500 milliseconds into one second and 500, so a duration is kept by these. */
const UNITS = [
  "years",
  "months",
  "weeks",
  "days",
  "hours",
  "minutes",
  "seconds",
  "milliseconds",
  "microseconds",
  "nanoseconds",
];

/** @internal A class, and the argument for its `from`. */
export type StoredTemporal = [type: string, source: string | Record<string, number>];

/** @internal The name of its class, such as `Instant`, if it is a value of Temporal. */
export function temporalType(value: object): string | undefined {
  const tag = (value as { [Symbol.toStringTag]?: unknown })[Symbol.toStringTag];
  return typeof tag === "string" && tag.startsWith(PREFIX) ? tag.slice(PREFIX.length) : undefined;
}

/** @internal Nothing for other objects. */
export function storeTemporal(value: object): StoredTemporal | undefined {
  const type = temporalType(value);
  if (type === undefined) return undefined;
  if (type !== "Duration") return [type, String(value)];
  return [type, Object.fromEntries(UNITS.map((unit) => [unit, Reflect.get(value, unit)]))];
}

/** @internal Nothing if this build of Node lacks Temporal, or the time zone. */
export function restoreTemporal([type, source]: StoredTemporal): object | undefined {
  try {
    return Reflect.get(globalThis, "Temporal")[type].from(source);
  } catch {
    return undefined;
  }
}
