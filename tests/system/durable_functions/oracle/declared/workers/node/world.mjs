// The world outside a program. It writes what each run sees and does to the journal.

import { readFileSync, writeSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { errorOf } from "./errors.mjs";

export const PLAN = JSON.parse(readFileSync("plan.json", "utf8"));
const POLL_MS = 100;

let runs = 0;
/** A flaky step fails once in each process. */
const flaked = new Set();

export class World {
  /** How often the test has let the standing runs go on. */
  static releases = 0;

  seen = {};
  hasEnded = false;

  constructor(job) {
    runs += 1;
    this.job = job;
    this.id = `${process.pid}.${runs}`;
    this.case = job.payload.case;
    this.round = job.payload.round;
    this.points = PLAN.points[this.case];
  }

  report(what, name = "", value = "") {
    this.write(what, this.key(name), value);
  }

  write(what, key, value = "") {
    writeSync(1, `${JSON.stringify([this.case, this.id, what, key, value])}\n`);
  }

  key(name) {
    return `${this.round}/${name}`;
  }

  unique(name) {
    return `${this.case}-${this.round}-${name}`;
  }

  /** Has the test send this signal, the messages of this mailbox, or a cancel. */
  askFor(name, point = `before ${this.key(name)}`) {
    this.report("ask", name, point);
    return name;
  }

  /** The function of a step. */
  async act({ effect, label, ms = 0, variant, value }) {
    const token = this.job.tokenOf(label);
    if (variant === "flaky" && !flaked.has(this.unique(effect))) {
      flaked.add(this.unique(effect));
      this.report("flake", effect, token);
      throw new Error("try again");
    }
    this.report("begin", effect, token);
    await this.reach(`in ${this.key(effect)}`);
    await pause(ms);
    if (value) throw errorOf(variant, value);
    return effect;
  }

  async see(name, value) {
    this.seen[name] = value;
    this.report("see", name, value);
    await this.reach(`after ${this.key(name)}`);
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
    const { releases } = World;
    this.write("stand", point);
    while (!this.hasEnded && !this.job.stopReason && World.releases === releases) await pause(POLL_MS);
  }
}
