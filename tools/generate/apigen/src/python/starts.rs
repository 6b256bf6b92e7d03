//! Places where reading a stream begins: a dictionary with one field for each that needs a value.

use super::docstring;
use crate::surface::{Surface, snake};
use crate::template::render;

/// The whole file.
pub(super) fn starts(surface: &Surface) -> String {
    let (mut out, mut words, mut kinds) = (render!("python/starts.py#head"), Vec::new(), vec!["datetime"]);
    for (name, place) in &surface.starts.variants {
        let word = snake(name);
        let Some(field) = place.fields.0.first() else {
            words.push(format!("{word:?}"));
            continue;
        };
        let kind = match (word.as_str(), field.kind.as_str()) {
            ("time", _) => "float | datetime",
            (_, "EventId") => "str",
            _ => "int",
        };
        let unit = "seconds since 1970, or a `datetime` with a time zone";
        let docs = docstring(&place.docs.replace("milliseconds since 1970", unit), &[], None, "    ");
        out += &render!("python/starts.py#place", name, docs, word, kind);
        kinds.push(name);
    }
    out += &render!(
        "python/starts.py#union",
        docs = surface.starts.docs,
        words = words.join(", "),
        kinds = kinds.join(" | ")
    );
    out
}
