// What the waiting tasks of a list wait for. An answer reads all checkpoints of its task. So only rows on the screen are
// asked about, each once, and one at a time.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Column } from "../widgets.js" */
import { html, span, update } from "../dom.js";
import { capital, message } from "../format.js";
import { link } from "../widgets.js";

/** @param {Element} element */
function isOnScreen(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}

export class Waits {
  #page;
  #list;
  /** By the ids of tasks. @type {Map<string, View>} */
  #answers = new Map();
  #isReading = false;

  /** @type {Column} */
  column = [
    "Waits for",
    ({ id, state }) => state === "waiting" && html("span", { "data-waiting": id }, this.#answer(id)),
    "prose",
  ];

  /**
   * @param {Page} page
   * @param {Element} list has the table with the column
   */
  constructor(page, list) {
    this.#page = page;
    this.#list = list;
    for (const event of ["scroll", "resize"])
      addEventListener(event, () => this.fill(), { signal: page.signal });
  }

  /** Call it after the list was drawn. */
  async fill() {
    if (this.#isReading) return;
    this.#isReading = true;
    for (let id = this.#nextId(); id; id = this.#nextId()) {
      const why = await this.#page.read("pool/why", { id }).catch((error) => ({ reason: message(error) }));
      this.#answers.set(id, why);
      for (const cell of this.#cells().filter((it) => it.dataset.waiting === id))
        update(cell, this.#answer(id));
    }
    this.#isReading = false;
  }

  #cells() {
    return /** @type {HTMLElement[]} */ ([...this.#list.querySelectorAll("[data-waiting]")]);
  }

  #nextId() {
    const unanswered = this.#cells().filter((cell) => !this.#answers.has(cell.dataset.waiting ?? ""));
    return unanswered.find(isOnScreen)?.dataset.waiting;
  }

  /** @type {(id: string) => Content} */
  #answer(id) {
    const why = this.#answers.get(id);
    if (!why) return span("muted", "…");
    // Its time and its error have their own columns.
    if (why.cause === "backoff" && why.subject) return `The next try of "${why.subject}"`;
    const reason = capital(why.reason.replace(/^it waits for /, ""));
    return why.cause === "child"
      ? link(this.#page.address("pool/task", { id: why.subject }), reason)
      : reason;
  }
}
