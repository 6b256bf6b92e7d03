// The layout of every page: the header, the list of objects, and the warning that data is stale.

/** @import { View } from "./api.js" */
/** @import { Content } from "./dom.js" */
/** @import { Page } from "./page.js" */
import { settings } from "./api.js";
import { div, html, part, span, update } from "./dom.js";
import { utc } from "./format.js";
import { valuesOf } from "./forms.js";
import { onKey, showKeys } from "./keyboard.js";
import { address, go } from "./page.js";
import { SEVERITY_TONES } from "./pages/problems.js";
import { identity, latest, ofType, problemsOf } from "./readings.js";
import { badge, fullName } from "./widgets.js";

const THEME = "ponos-theme";

export function setUpFrame() {
  const root = document.documentElement.dataset;
  root.theme = localStorage.getItem(THEME) ?? "";
  part("#theme").onclick = () => {
    const [system, other] = matchMedia("(prefers-color-scheme: dark)").matches
      ? ["dark", "light"]
      : ["light", "dark"];
    root.theme = (root.theme || system) === system ? other : "";
    localStorage.setItem(THEME, root.theme);
  };
  part("#menu").onclick = () => showMenu(part("#menu").ariaExpanded !== "true");
  part("#objects").onclick = () => showMenu(false);
  part("#keys").onclick = showKeys;
  part("#search").onsubmit = (event) => {
    event.preventDefault();
    go(address("search", valuesOf(/** @type {HTMLFormElement} */ (event.target))));
  };
  addEventListener("keydown", onKey);
}

/** On a phone, the list of objects covers the page. @param {boolean} isOpen */
export function showMenu(isOpen) {
  part("#menu").ariaExpanded = String(isOpen);
}

/** @type {(href: string, isOpen: boolean, label: string, sign?: Content) => Element} */
const entry = (href, isOpen, label, sign) =>
  html("a", { href, "aria-current": isOpen && "page" }, span("", label), sign);

/** @param {View[]} problems */
const mark = (problems) =>
  problems.length > 0 && span(`badge ${SEVERITY_TONES[problems[0].severity]}`, problems.length);

/** @param {Page} page */
export function drawObjects(page) {
  const open = identity({ type: page.path.split("/")[0], ...page.object });
  const object = (/** @type {View} */ { type, scope, name }) =>
    entry(
      address(type, { scope, name }),
      identity({ type, scope, name }) === open,
      fullName({ scope, name }),
      mark(problemsOf({ type, scope, name })),
    );
  update(
    part("#objects"),
    settings.engine && entry("#/", page.path === "", "Overview", mark(latest?.problems ?? [])),
    settings.ring && entry("#/ring", page.path === "ring" || !settings.engine, "Ring"),
    ["pool", "stream", "map"].map(
      (type) => ofType(type).length > 0 && [html("h2", {}, `${type}s`), ofType(type).map(object)],
    ),
  );
}

/** @param {string} trouble why the last reading has failed; empty if it has not */
export function drawStatus(trouble) {
  const age = latest && ` The numbers are from ${utc(latest.read_at)}.`;
  update(part("#trouble"), trouble && div("notice red", `${trouble}.`, age));
  update(part("#mode"), settings.read_only && badge("read-only"), badge(trouble ? "stale" : "live"));
  part("#search").hidden = !settings.engine;
  part(".brand").title = `Ponos ${settings.version}`;
}
