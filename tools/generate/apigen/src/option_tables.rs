//! The manual's page of all options: a table for each set, with the names in the languages, the meaning and the default.

use std::fmt::Write as _;

use crate::docs::{Words, spoken};
use crate::surface::{Field, Surface};
use crate::types::Type;
use crate::{go, node};

const HEAD: &str = "# Options

<!-- Generated from bindings-core/src/api by make generate; do not edit. -->

The options of each call, with their defaults. The first column has Python's name; Kotlin writes it in camel case, as `retryAfter`.
In Rust, options are the methods of the struct that a call's `…_with` form takes. [URLs](urls.md) have their own parameters.
";

/// The words of the description are those of the manual.
struct Manual;

impl Words for Manual {
    fn error(&self, kind: &str) -> String {
        format!("`{kind}`")
    }

    fn name(&self, name: &str) -> String {
        format!("`{name}`")
    }

    fn heading(&self, name: &str) -> String {
        format!("{name}:")
    }
}

/// The whole page. The sets are in the order of the operations that take them.
pub(crate) fn page(surface: &Surface) -> String {
    let mut out = HEAD.to_owned();
    for (_, operation) in surface.operations() {
        let Some(set) = operation.options.as_deref() else { continue };
        let calls = calls_taking(surface, set);
        let Some((first, others)) = calls.split_first().filter(|(first, _)| **first == operation.id) else {
            continue;
        };
        let table = table(surface, set, surface.options(operation));
        if table.is_empty() {
            continue;
        }
        let _ = writeln!(out, "\n## `{first}`");
        if !others.is_empty() {
            let _ = writeln!(out, "\nAlso of `{}`.", others.join("`, `"));
        }
        out += &table;
    }
    out
}

fn calls_taking<'a>(surface: &'a Surface, set: &str) -> Vec<&'a str> {
    let shown = surface.taking(set).filter(|operation| operation.public && operation.deprecated.is_none());
    shown.map(|operation| operation.id.as_str()).collect()
}

/// The fields of an included set are named by a link, if that set has a table of its own.
fn table(surface: &Surface, set: &str, fields: &[Field]) -> String {
    let mut out = String::new();
    let mut rows = String::new();
    for field in fields.iter().filter(|field| !field.is_scope()) {
        if let Type::All(included) = &field.kind
            && let Some(call) = calls_taking(surface, included).first()
        {
            let anchor = call.replace('.', "");
            let _ = writeln!(out, "\nIt takes the options of [`{call}`](#{anchor}) too.");
            continue;
        }
        for field in surface.each(std::slice::from_ref(field)) {
            rows += &row(surface, set, field);
        }
    }
    if !rows.is_empty() {
        out += "\n| Option | Node | Go | Meaning | Default |\n|---|---|---|---|---|\n";
    }
    out + &rows
}

fn row(surface: &Surface, set: &str, field: &Field) -> String {
    let docs = spoken(&field.docs, &Manual).replace('|', "\\|");
    let (meaning, default) = docs.split_once(" Default: ").unwrap_or((&docs, ""));
    let python = if field.name == "from" { "from_" } else { &field.name };
    let node = node::named(&field.name, &field.kind);
    let go = go::option_name(surface, set, field).map(|name| format!("`{name}`")).unwrap_or_default();
    format!("| `{python}` | `{node}` | {go} | {meaning} | {} |\n", default.trim_end_matches('.'))
}
