//! One exception class for each kind of error.

use std::fmt::Write as _;

use super::docstring;
use crate::surface::{Surface, snake};
use crate::template::render;

/// The whole file.
pub(super) fn errors(surface: &Surface) -> Result<String, String> {
    let mut out = render!("python/errors.py#head");
    let kinds = &surface.choices.get("ErrorKind").ok_or("there are no kinds of errors")?.words;
    for (kind, docs) in kinds {
        out += &render!(
            "python/errors.py#class",
            kind,
            word = snake(kind),
            docs = docstring(docs, &[], None, "    ")
        );
    }
    // One has the name of a builtin, which a star import would hide.
    let names = kinds.iter().filter(|(kind, _)| kind != "Timeout").map(|(kind, _)| format!("{kind}Error"));
    let _ = writeln!(out, "\n\n__all__ = {:?}", names.collect::<Vec<_>>());
    Ok(out)
}
