// Passes the log records of the core to the logger of the program.

import { show } from "./checks.js";
import { adding, inMiddleware, loop, waiting } from "./queue.js";

/** How much to hear: `error` is the least, `trace` the most. */
export type LogLevel = "error" | "warn" | "info" | "debug" | "trace";

/** One log record. */
export interface LogRecord {
  /** Its severity. */
  readonly level: LogLevel;
  /** Which part of the core speaks. */
  readonly target: string;
  /** What it says, with its fields behind it as `name=value`. */
  readonly message: string;
}

/**
 * Gives the core's log records up to `level` to `logger`, in place of the logger before; without one it is
 * silent. For this thread; each worker thread may have its own. Until one is set, warnings and errors go to the console.
 *
 * At most 10,000 records wait for a thread that is busy; what comes on top of them is dropped. Records do not
 * keep the process alive: the last ones before its end may not come.
 *
 * @example
 * setLogger((record) => console.error(record.level, record.message), "debug");
 */
export function setLogger(logger?: (record: LogRecord) => void, level: LogLevel = "info"): void {
  if (logger !== undefined && typeof logger !== "function") {
    throw new TypeError(`the logger must be a function, not ${show(logger)}`);
  }
  listen(logger, level);
}

/** Gets the warnings of this package, as it gets those of the core. */
let warnings: ((record: LogRecord) => void) | undefined;

/** What was warned of, up to a limit. */
const warned = new Set<string>();
const MOST_WARNED = 1_024;

/** @internal Logs a warning, unless it was logged before. */
export function warnOnce(message: string): void {
  if (warned.has(message) || warned.size >= MOST_WARNED) return;
  warned.add(message);
  warnings?.({ level: "warn", target: "ponos", message });
}

// Calls that wait keep the process alive, but not against `process.exit`.
process.once("exit", () => {
  const count = Math.max(adding.calls, inMiddleware.size);
  if (count > 0)
    warnOnce(`the process ends, and enqueues that nobody has awaited may not be stored: count=${count}`);
});

function listen(logger: ((record: LogRecord) => void) | undefined, level: LogLevel | "default"): void {
  if (!loop.listen(logger && level)) throw new TypeError(`level=${show(level)} is none of error to trace`);
  warnings = level === "error" ? undefined : logger;
  waiting.set(0, ([, record]) => {
    const [level, target, message] = record as [LogLevel, string, string];
    logger?.({ level, target, message });
  });
}

listen(({ level, message }) => console[level]("ponos: %s", message), "default");
