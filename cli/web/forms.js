// Forms, dialogs, and buttons that change something.

/** @import { Attributes, Content } from "./dom.js" */
import { settings } from "./api.js";
import { div, html, part, replace } from "./dom.js";
import { message } from "./format.js";
import { button } from "./widgets.js";

/** @typedef {Record<string, string>} Values */

const TOAST_MS = 8000;

/** @type {(label: string, name: string, attributes?: Attributes) => Element} */
export const field = (label, name, attributes) =>
  html(
    "label",
    {},
    label,
    html("input", { name, autocomplete: "off", autocapitalize: "off", ...attributes }),
  );

/** @type {(label: string, text: string) => Element} */
export function payloadField(label, text) {
  const input = html("textarea", { name: "new_payload", rows: 8, spellcheck: "false" });
  input.value = text;
  return html("label", {}, label, input);
}

/** @type {(label: string, classes?: string) => HTMLButtonElement} */
export const submit = (label, classes = "") => html("button", { class: `primary ${classes}` }, label);

/** @param {HTMLFormElement} form */
export const valuesOf = (form) => /** @type {Values} */ (Object.fromEntries(new FormData(form)));

/** @type {(classes: string, send: (values: Values) => unknown, ...content: Content[]) => HTMLFormElement} */
export function form(classes, send, ...content) {
  const element = html("form", { class: classes }, content);
  element.onsubmit = (event) => {
    event.preventDefault();
    send(valuesOf(element));
  };
  return element;
}

/** @type {(text: string, tone?: string) => void} */
export function toast(text, tone = "green") {
  const shown = part("#toasts").appendChild(div(`notice ${tone}`, text));
  setTimeout(() => shown.remove(), TOAST_MS);
}

/** @type {(title: string, ...content: Content[]) => HTMLDialogElement} */
export function dialog(title, ...content) {
  const box = html("dialog", { "aria-label": title }, div("stack", html("h2", {}, title), content));
  box.onclose = () => box.remove();
  document.body.appendChild(box).showModal();
  return box;
}

/**
 * Asks in a dialog, and returns whether the reader has agreed. If `send` fails, the dialog stays open with what was typed.
 * @type {(title: string, content: Content, agree: HTMLButtonElement, send?: (values: Values) => unknown) => Promise<boolean>}
 */
export function ask(title, content, agree, send) {
  const mistake = html("div", { class: "region", role: "alert" });
  const attempt = async (/** @type {Values} */ values) => {
    agree.disabled = true;
    try {
      await send?.(values);
      box.close("agreed");
    } catch (error) {
      replace(mistake, div("notice red", message(error)));
      agree.disabled = false;
    }
  };
  const back = button("Back", () => box.close());
  const box = dialog(
    title,
    form("stack", attempt, content, mistake, html("footer", { class: "row" }, back, agree)),
  );
  return new Promise((resolve) => box.addEventListener("close", () => resolve(box.returnValue === "agreed")));
}

/** The buttons whose change is under way: an impatient click must not trigger a schedule twice. */
const busy = new Set();

/**
 * A button that changes something; nothing in a read-only dashboard. If `change` returns a text, that is shown.
 * @type {(label: string, change: () => Promise<unknown>, classes?: string) => Content}
 */
export function action(label, change, classes) {
  const onclick = async (/** @type {MouseEvent} */ { target, detail: clicks }) => {
    if (busy.has(target) || clicks > 1) return;
    busy.add(target);
    try {
      const report = await change();
      if (typeof report === "string") toast(report);
    } catch (error) {
      toast(message(error), "red");
    }
    busy.delete(target);
    dispatchEvent(new Event("refresh"));
  };
  return !settings.read_only && html("button", { type: "button", class: classes, onclick }, label);
}
