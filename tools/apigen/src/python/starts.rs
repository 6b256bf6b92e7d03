//! Places where reading a stream begins: a dictionary with one field for each that needs a value.

use std::fmt::Write as _;
use std::path::Path;

use super::{docstring, formatted};
use crate::surface::{Surface, snake};

const HEAD: &str = r#""""@generated from bindings-core/src/api by `make generate`: places where reading a stream begins."""

from __future__ import annotations

from datetime import datetime
from typing import TYPE_CHECKING, Literal, TypeAlias, TypedDict

if TYPE_CHECKING:
    from typing_extensions import ReadOnly
"#;

/// The whole file.
pub(crate) fn starts(surface: &Surface, root: &Path) -> Result<String, String> {
    let (mut out, mut words, mut kinds) = (HEAD.to_owned(), Vec::new(), vec!["datetime"]);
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
        let _ = writeln!(out, "\n\nclass {name}(TypedDict):\n    {docs}\n\n    {word}: ReadOnly[{kind}]");
        kinds.push(name);
    }
    let _ = writeln!(
        out,
        "\n\n#: {} A `datetime` is one with a time zone.\nStart: TypeAlias = Literal[{}] | {}",
        surface.starts.docs,
        words.join(", "),
        kinds.join(" | ")
    );
    formatted(&out, "starts.py", root)
}
