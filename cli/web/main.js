// Opens the page of the address, and refreshes it.

/** @import { Content } from "./dom.js" */
import { read, settings } from "./api.js";
import { div, harmless, part, replace } from "./dom.js";
import { message } from "./format.js";
import { drawObjects, drawStatus, setUpFrame, showMenu } from "./frame.js";
import { Page } from "./page.js";
import { errorsPage } from "./pages/errors.js";
import { groupPage } from "./pages/group.js";
import { kindsPage } from "./pages/kinds.js";
import { limitsPage } from "./pages/limits.js";
import { mapPage } from "./pages/map.js";
import { overviewPage } from "./pages/overview.js";
import { ringPage } from "./pages/ring.js";
import { schedulesPage } from "./pages/schedules.js";
import { searchPage } from "./pages/search.js";
import { streamPage } from "./pages/stream.js";
import { taskPage } from "./pages/task.js";
import { tasksPage } from "./pages/tasks.js";
import { tenantsPage } from "./pages/tenants.js";
import { workersPage } from "./pages/workers.js";
import { takeReading } from "./readings.js";
import { refreshTimes } from "./widgets.js";

const REFRESH_MS = 1500;

/** @type {Record<string, (page: Page) => Content>} */
const PAGES = {
  "": (page) => (settings.engine ? overviewPage(page) : ringPage(page)),
  search: searchPage,
  pool: kindsPage,
  "pool/tasks": tasksPage,
  "pool/task": taskPage,
  "pool/errors": errorsPage,
  "pool/tenants": tenantsPage,
  "pool/workers": workersPage,
  "pool/limits": limitsPage,
  "pool/schedules": schedulesPage,
  stream: streamPage,
  "stream/group": groupPage,
  map: mapPage,
  ring: ringPage,
};

let page = new Page(location.hash);

function open() {
  page.close();
  page = new Page(location.hash);
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  document.title = harmless([page.query.id, page.query.name, "Ponos"].filter(Boolean).join(" · "));
  replace(
    part("main"),
    Object.hasOwn(PAGES, page.path) ? PAGES[page.path](page) : div("empty", "There is no such page."),
  );
  drawObjects(page);
  showMenu(false);
  part("main").focus();
  scrollTo(0, 0);
}

async function refresh() {
  refreshTimes();
  try {
    const isFirst = !settings.version;
    // The server may have been started again with other options.
    Object.assign(settings, await read("settings"));
    if (isFirst) {
      addEventListener("hashchange", open);
      open();
    }
    if (settings.engine) await takeReading(page.object);
    drawStatus("");
    drawObjects(page);
    await page.refresh();
  } catch (error) {
    drawStatus(message(error));
  }
}

/** The pause begins after the answers, so that requests cannot pile up on a slow server. */
async function keepFresh() {
  if (!document.hidden || !settings.version) await refresh();
  setTimeout(keepFresh, REFRESH_MS);
}

setUpFrame();
addEventListener("refresh", refresh);
keepFresh();
