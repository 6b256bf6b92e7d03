// The world outside a generated program. It writes what each run sees and does to the journal.

import { readFileSync, writeSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

export const PLAN = JSON.parse(readFileSync("plan.json", "utf8"));
const POLL_MS = 100;

/** No program catches it, so its step is retried. */
class Outage extends Error {}

export class Declined extends Error {}

export class OutOfStock extends Error {
  constructor({ item }) {
    super(`no ${item} is left`);
    this.name = "OutOfStock";
    this.item = item;
  }
}

const ERRORS = {
  Outage: (name) => new Outage(name),
  Declined: (name) => new Declined(name),
  OutOfStock: (name) => new OutOfStock({ item: name }),
  RangeError: (name) => new RangeError(name),
};

let runs = 0;
/**
 * A caught error comes once in each process and attempt. So a step that a kill or the failure of another branch
 * has cut off fails again, and the program takes the same way.
 */
const failedSteps = new Set();
const failuresByCase = new Map();

export class Run {
  seen = {};
  hasEnded = false;

  constructor(job) {
    runs += 1;
    this.job = job;
    this.id = `${process.pid}.${runs}`;
    this.case = job.payload.case;
    this.round = job.payload.round;
    this.points = PLAN.points[this.case];
    this.failures = failuresByCase.get(this.case) ?? 0;
  }

  report(what, key = "", value = "") {
    writeSync(1, `${JSON.stringify([this.case, this.id, what, key, value])}\n`);
  }

  fail(error) {
    const isStopped = this.job.stopReason && !(error instanceof Outage);
    const hasCompensated = this.job.cancelCause && error.kind === "conflict";
    if (isStopped || hasCompensated || error.kind === "fenced") {
      this.report("stop", "", this.describe(error));
      return;
    }
    failuresByCase.set(this.case, this.failures + 1);
    this.report("fail", "", this.describe(error));
  }

  isOutage(error) {
    return error instanceof Outage;
  }

  key(name) {
    return `${this.round}/${name}`;
  }

  unique(name) {
    return `${this.case}-${this.round}-${name}`;
  }

  payloadFor(name) {
    return { case: this.case, round: this.round, name };
  }

  describe(error) {
    return `${error.constructor.name}: ${error instanceof OutOfStock ? error.item : error.message}`;
  }

  /** Has the test send this signal, the messages of this mailbox, or a cancel. */
  askFor(name, point = `before ${this.key(name)}`) {
    this.report("ask", this.key(name), point);
    return name;
  }

  /** The function for `once`. */
  step(name, ms, { failsOnceWith } = {}) {
    // Read before the call: a stop may also arrive between Ponos' decision and the function's first line.
    const { stopReason } = this.job;
    const occasion = `${this.unique(name)} ${failsOnceWith === "Outage" ? 0 : this.failures}`;
    this.report("call", this.key(name));
    return async () => {
      const error = failedSteps.has(occasion) ? undefined : failsOnceWith;
      if (error) failedSteps.add(occasion);
      if (["cancelled", "draining"].includes(stopReason))
        this.report("late step", this.key(name), stopReason);
      this.report(error === "Outage" ? "outage" : "begin", this.key(name), this.job.tokenOf(name));
      await this.reach(`in ${this.key(name)}`);
      await pause(ms);
      if (error) throw ERRORS[error](name);
      return name;
    };
  }

  endlessStep(name) {
    return this.step(name, 3_600_000);
  }

  async see(name, value, what = "see") {
    const shown = Array.isArray(value) ? value.map((item) => item ?? "nothing") : (value ?? "nothing");
    this.seen[name] = shown;
    this.report(what, this.key(name), shown);
    await this.reach(`after ${this.key(name)}`);
  }

  /** Sees an outcome that is stored only with the next checkpoint. */
  goPast(name, value) {
    return this.see(name, value, "go past");
  }

  /** Waits for the disturbance, if one is planned here. */
  async reach(point) {
    const at = this.points.indexOf(point);
    if (at < 0) return;
    if (PLAN.suspends) {
      await this.job.wait(this.askFor(`pause-${at}`, point));
      return;
    }
    this.points.splice(at, 1);
    this.report("stand", point);
    while (!this.hasEnded && !this.job.stopReason) await pause(POLL_MS);
  }
}
