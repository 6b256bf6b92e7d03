//! Options as typed dictionaries, for code that keeps them or passes them on.

use std::fmt::Write as _;
use std::path::Path;

use super::{formatted, named};
use crate::surface::Surface;

const HEAD: &str = r#""""@generated from bindings-core/src/api by `make generate`: options, for code that keeps them or passes them on."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Literal, TypedDict

from .encode import Headers, Topics
"#;

/// Each dictionary, and the function of a pool whose options it has.
const DICTIONARIES: [(&str, &str); 3] =
    [("ScheduleOptions", "schedule"), ("TaskOptions", "enqueue"), ("WorkOptions", "work")];

/// The whole file.
pub(crate) fn options(surface: &Surface, root: &Path) -> Result<String, String> {
    let (mut out, pool) = (HEAD.to_owned(), surface.object("Pool")?);
    let kind = surface.options.get("KindOptions").ok_or("there are no KindOptions")?;
    let fields = named(surface, &surface.each(&kind.fields), |_| "").join("\n    ");
    let docs = &kind.docs;
    let _ = writeln!(
        out,
        "\n\nclass KindOptions(TypedDict, total=False):\n    \"\"\"{docs}\"\"\"\n\n    {fields}"
    );
    for (name, function) in DICTIONARIES {
        let operation = pool.operations.iter().find(|operation| operation.function == function);
        let operation = operation.ok_or_else(|| format!("a pool has no operation {function}"))?;
        let fields = named(surface, &surface.each(surface.options(operation)), |_| "").join("\n    ");
        let _ = writeln!(
            out,
            "\n\nclass {name}(TypedDict, total=False):\n    \"\"\"The options of `Pool.{function}`.\"\"\"\n\n    {fields}"
        );
    }
    formatted(&out, "options.py", root)
}
