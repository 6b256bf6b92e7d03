// Building and updating elements. Strings always become text nodes, never markup.

/** @typedef {Node | string | number | false | null | undefined | Contents} Content */
/** @typedef {Content[]} Contents */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */

/** Shows the characters that would turn the text behind them around. @param {string} text */
export const harmless = (text) =>
  text.replace(/[\u202a-\u202e\u2066-\u2069]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16)}`);

/** @type {(content: Content) => Node[]} */
function nodes(content) {
  if (Array.isArray(content)) return content.flatMap(nodes);
  if (content instanceof Node) return [content];
  return content || content === 0 ? [new Text(harmless(String(content)))] : [];
}

/** @type {<E extends Element>(element: E, attributes: Attributes, content: Content) => E} */
function filled(element, attributes, content) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") Object.assign(element, { [name]: value });
    else if (value || value === 0 || value === "") element.setAttribute(name, String(value));
  }
  element.append(...nodes(content));
  return element;
}

/** @type {<T extends keyof HTMLElementTagNameMap>(tag: T, attributes?: Attributes, ...content: Content[]) => HTMLElementTagNameMap[T]} */
export const html = (tag, attributes = {}, ...content) =>
  filled(document.createElement(tag), attributes, content);

/** @type {(tag: string, attributes: Attributes, ...content: Content[]) => Element} */
export const svg = (tag, attributes, ...content) =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, content);

/** @type {(classes: string, ...content: Content[]) => HTMLElement} */
export const div = (classes, ...content) => html("div", { class: classes }, content);

/** @type {(classes: string, ...content: Content[]) => HTMLElement} */
export const span = (classes, ...content) => html("span", { class: classes }, content);

/** An element of index.html. @param {string} selector */
export const part = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/** @type {(parent: Element, ...content: Content[]) => void} */
export const replace = (parent, ...content) => parent.replaceChildren(...nodes(content));

/**
 * As `replace`, but changes only what differs, so that focus, selected text and scrolling survive a refresh.
 * @type {(parent: Element, ...content: Content[]) => void}
 */
export function update(parent, ...content) {
  const [shown, wanted] = [[...parent.childNodes], nodes(content)];
  for (const surplus of shown.slice(wanted.length)) surplus.remove();
  wanted.forEach((node, at) => {
    const old = shown[at];
    if (!old) parent.append(node);
    else if (old.nodeName !== node.nodeName) old.replaceWith(node);
    else if (old instanceof Element && node instanceof Element) updateElement(old, node);
    else if (old.nodeValue !== node.nodeValue) old.nodeValue = node.nodeValue;
  });
}

/** @type {(old: Element, wanted: Element) => void} */
function updateElement(old, wanted) {
  for (const name of old.getAttributeNames()) {
    // The reader has opened it.
    if (name !== "open" && !wanted.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  if (old instanceof HTMLElement && wanted instanceof HTMLElement) old.onclick = wanted.onclick;
  if (old instanceof HTMLInputElement && wanted instanceof HTMLInputElement) old.checked = wanted.checked;
  update(old, [...wanted.childNodes]);
}
