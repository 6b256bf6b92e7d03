// A search that goes step by step, shows its progress, and can be stopped.

/** @import { View } from "./api.js" */
import { div, html, span } from "./dom.js";
import { count, message } from "./format.js";
import { button } from "./widgets.js";

/** @typedef {{ cursor: string | null, scanned?: number, total?: number, caveat?: string | null }} Position */

/** A search rests when it has found this many more. */
const PAGE = 50;

/** @param {Partial<Position>} position */
export const progress = ({ scanned = 0, total = 0 }) => [
  html("progress", total ? { max: total, value: scanned } : {}),
  total > 0 && span("muted", `${count(scanned)} of ${count(Math.max(total, scanned))} searched`),
];

export class Scan {
  /** @type {View[]} */
  rows = [];
  /** @type {Partial<Position>} */
  #position = {};
  /** The run that is going on. @type {symbol | undefined} */
  #run;
  #error = "";

  /**
   * @param {string} field the field of a step's answer that has its rows
   * @param {(cursor?: string | null) => Promise<View>} step
   * @param {() => void} draw is called after each change
   */
  constructor(field, step, draw) {
    this.field = field;
    this.step = step;
    this.draw = draw;
  }

  get isComplete() {
    return this.#position.cursor === null;
  }

  /** A note on the tasks that the search cannot find. */
  get caveat() {
    return this.#position.caveat;
  }

  async more(wanted = PAGE) {
    const [run, enough] = [Symbol(), this.rows.length + wanted];
    [this.#run, this.#error] = [run, ""];
    while (!this.isComplete && this.rows.length < enough && !this.#error) {
      this.draw();
      const answer = await this.step(this.#position.cursor).catch(message);
      if (this.#run !== run) return;
      if (typeof answer === "string") this.#error = answer;
      else [this.#position, this.rows] = [answer, [...this.rows, ...answer[this.field]]];
    }
    this.stop();
  }

  stop() {
    this.#run = undefined;
    this.draw();
  }

  /** How far it is, and the button that stops or continues it. */
  status() {
    const toggle = this.#run
      ? button("Stop", () => this.stop())
      : button(this.#error ? "Try again" : "Find more", () => this.more());
    const found = span("", `${count(this.rows.length)} found`);
    const state = this.#error
      ? span("toned red", this.#error)
      : !this.isComplete && (this.#run || this.#position.total) && progress(this.#position);
    return div("row", span("row", found, state), !this.isComplete && toggle);
  }

  /** The status again, below a list that is too long to see the one above. */
  footer() {
    return this.rows.length >= PAGE && div("padded", this.status());
  }
}
