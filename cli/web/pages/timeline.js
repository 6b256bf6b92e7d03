// The card with the timeline of a workflow: its filters, its pages, and when it is read again.

/** @import { View } from "../api.js" */
/** @import { Content } from "../dom.js" */
/** @import { Page } from "../page.js" */
/** @import { Entry } from "../timeline/entries.js" */
import { div, html, span, update } from "../dom.js";
import { count, utc } from "../format.js";
import { entriesOf } from "../timeline/entries.js";
import { rows } from "../timeline/rows.js";
import { scaleOf } from "../timeline/scale.js";
import { button, card } from "../widgets.js";
import { openCheckpoint, sendButtons } from "./checkpoints.js";

const ROWS_PER_PAGE = 100;

/** A read costs as much as the workflow is long. So a long one is read less often, unless its state changes. */
const PAUSE_PER_CHECKPOINT_MS = 3;

/** The colour of a page or a row that is worth a look; otherwise grey. @type {(entries: Entry[]) => string} */
function urgency(entries) {
  const trouble = ["red", "amber"].find((tone) => entries.some((entry) => entry.tone === tone));
  return trouble ?? (entries.some((entry) => entry.isOpen) ? "blue" : "grey");
}

export class Timeline {
  /** Empty for a task without checkpoints. */
  element = div("region");
  #page;
  /** @type {View} */
  #task = {};
  /** @type {{ checkpoints: View[], children: View[] }} */
  #stored = { checkpoints: [], children: [] };
  #lastRead = { mark: "", at: 0 };
  /** The page that the reader has chosen. @type {number | undefined} */
  #chosen;
  #search = html("input", {
    class: "timeline-search",
    "aria-label": "Find in the timeline",
    placeholder: "Name, type or error",
    oninput: () => this.#turnTo(0),
  });
  #onlyUrgent = html("input", { type: "checkbox", onclick: () => this.#turnTo(0) });
  #linear = html("input", { type: "checkbox", onclick: () => this.#draw() });
  #buttons = div("region");
  #body = div("region");
  #card = card("Timeline", this.#body, [
    html("label", { class: "timeline-option row" }, this.#onlyUrgent, "Only failures and open waits"),
    html("label", { class: "timeline-option row" }, this.#linear, "True to scale"),
    this.#search,
    this.#buttons,
  ]);

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    // The reader has changed something, and expects to see it.
    const expire = () => {
      this.#lastRead = { mark: "", at: 0 };
    };
    addEventListener("refresh", expire, { signal: page.signal });
  }

  get hasCheckpoints() {
    return this.#stored.checkpoints.length > 0;
  }

  /** The steps and children that have failed at least once. Their failures are no attempts of the task. */
  get failedCheckpoints() {
    return this.#stored.checkpoints.filter(({ failures, state }) => failures > 0 || state === "failed");
  }

  /** @param {View} task */
  async refresh(task) {
    const mark = [task.state, task.enqueued_at, task.ended_at].join();
    const pauseMs = this.#stored.checkpoints.length * PAUSE_PER_CHECKPOINT_MS;
    const canChange = !task.ended_at || task.state === "parked" || this.#stored.children.length > 0;
    if (mark !== this.#lastRead.mark || (canChange && performance.now() >= this.#lastRead.at + pauseMs)) {
      const at = performance.now();
      const stored = await this.#page.read("pool/timeline", { id: task.id });
      // A slow answer must not replace a newer one.
      if (at < this.#lastRead.at) return;
      this.#stored = stored;
      this.#lastRead = { mark, at };
    }
    this.#task = task;
    this.#draw();
  }

  /** @param {number} number */
  #turnTo(number) {
    this.#chosen = number;
    this.#draw();
  }

  /** @returns {Entry[]} */
  #matching() {
    const text = this.#search.value.trim().toLowerCase();
    return entriesOf(this.#task, this.#stored)
      .filter((entry) => !this.#onlyUrgent.checked || urgency([entry]) !== "grey")
      .filter(({ name, type, error }) => [name, type, error].some((it) => it?.toLowerCase().includes(text)));
  }

  #draw() {
    if (!this.hasCheckpoints) return this.#card.remove();
    if (!this.element.hasChildNodes()) this.element.append(this.#card);
    update(this.#buttons, sendButtons(this.#page, this.#task, this.#stored.checkpoints));
    const entries = this.#matching();
    if (entries.length === 0) return update(this.#body, div("empty", "Nothing matches."));
    const pages = Array.from({ length: Math.ceil(entries.length / ROWS_PER_PAGE) }, (_, number) =>
      entries.slice(number * ROWS_PER_PAGE, (number + 1) * ROWS_PER_PAGE),
    );
    // Of a workflow that has not succeeded, the end matters most.
    const wanted = this.#chosen ?? (this.#task.state === "done" ? 0 : Infinity);
    const current = Math.min(wanted, pages.length - 1);
    const pager = pages.length > 1 && this.#pager(pages, current, entries.length);
    update(this.#body, div("region", pager), this.#chart(pages[current]));
  }

  /** @type {(entries: Entry[]) => Content} */
  #chart(entries) {
    const scale = scaleOf(entries, this.#linear.checked);
    const open = (/** @type {Entry} */ entry) => openCheckpoint(this.#page, this.#task, entry);
    const range = `${utc(scale.moments[0])} to ${utc(Math.max(...scale.moments))}`;
    const hints = [scale.shortened.length > 0 && "Shaded time is shortened. ", "A name opens its details."];
    return [
      rows(this.#page, entries, scale, open),
      div("timeline-foot row spread muted", span("", range), span("", hints)),
    ];
  }

  /** @type {(pages: Entry[][], current: number, total: number) => Content} */
  #pager(pages, current, total) {
    const range = (/** @type {number} */ number) =>
      `${count(number * ROWS_PER_PAGE + 1)} to ${count(number * ROWS_PER_PAGE + pages[number].length)}`;
    const strip = pages.map((entries, number) =>
      html("button", {
        type: "button",
        class: urgency(entries),
        title: range(number),
        tabindex: -1,
        "aria-current": number === current,
        onclick: () => this.#turnTo(number),
      }),
    );
    const turn = (/** @type {string} */ label, /** @type {number} */ number) => {
      const element = button(label, () => this.#turnTo(number));
      element.disabled = !pages[number];
      return element;
    };
    return div(
      "timeline-pager row",
      turn("Earlier", current - 1),
      turn("Later", current + 1),
      div("timeline-pages", strip),
      span("muted", `${range(current)} of ${count(total)}`),
    );
  }
}
