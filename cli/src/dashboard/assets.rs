//! The files of `web/`, embedded as they are.

use hyper::StatusCode;

use crate::http::{Response, response};

macro_rules! embedded {
    ($($path:literal,)*) => { &[$(($path, include_str!(concat!("../../web/", $path)))),*] };
}

const FILES: &[(&str, &str)] = embedded![
    "api.js",
    "charts.js",
    "dom.js",
    "format.js",
    "forms.js",
    "frame.js",
    "icon.svg",
    "history.js",
    "index.html",
    "keyboard.js",
    "layout.css",
    "main.js",
    "page.js",
    "pages/bulk-plans.js",
    "pages/bulk.js",
    "pages/checkpoints.js",
    "pages/errors.js",
    "pages/group.js",
    "pages/kinds.js",
    "pages/limits.js",
    "pages/output.js",
    "pages/map.js",
    "pages/overview.js",
    "pages/pool.js",
    "pages/problems.js",
    "pages/queues.js",
    "pages/retry.js",
    "pages/ring-picture.js",
    "pages/ring.js",
    "pages/schedules.js",
    "pages/search.js",
    "pages/stream.js",
    "pages/task.js",
    "pages/tasks.js",
    "pages/tenants.js",
    "pages/timeline.js",
    "pages/waits.js",
    "pages/workers.js",
    "readings.js",
    "scan.js",
    "timeline.css",
    "timeline/bars.js",
    "timeline/entries.js",
    "timeline/rows.js",
    "timeline/scale.js",
    "widgets.css",
    "widgets.js",
];

pub(super) fn get(path: &str) -> Option<Response> {
    let (content_type, path) = match path.rsplit('.').next()? {
        "css" => ("text/css; charset=utf-8", path),
        "js" => ("text/javascript; charset=utf-8", path),
        "svg" => ("image/svg+xml", path),
        _ if path.is_empty() => ("text/html; charset=utf-8", "index.html"),
        _ => return None,
    };
    let (_, text) = FILES.iter().find(|(name, _)| *name == path)?;
    Some(response(StatusCode::OK, content_type, *text))
}
