//! Node's options: an interface for each set, with what its calls take besides.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use super::{Node, comment, formatted, generic, named, words, written};
use crate::surface::{Field, Options, Surface};
use crate::types::Type;

const HEAD: &str = r#"// @generated from bindings-core/src/api by `make generate`: what can be said besides the arguments of a call.

import type { Command } from "./applications.js";
import type { Codec } from "./codec.js";
import type { EventHeaders, StreamStart } from "./given.js";
import type { CallOptions } from "./queue.js";
import type { CatchUp, Consistency, Mode, Moves, Ordering, Overlap, TaskState, WhenBehind, WhenDown } from "./records.js";
import type { Delivery } from "./sink.js";
import type { Job } from "./tasks.js";
"#;

/// Options of what has handlers called, and what these are given.
const HANDLED: &[(&str, &str)] = &[
    ("ServeOptions", "event: Delivery<T>"),
    ("WorkOptions", "job: Job<T>"),
    ("DefineOptions", "command: Command<T>"),
    ("RegisterOptions", "job: Job<T>"),
];

/// Sets whose calls have another form in Node: a type that follows the argument's, and methods of an event.
const BY_HAND: &[&str] = &["CompareOptions", "WatchOptions"];

/// Limits that have the type of what they are limits of.
const LIMITS: [&str; 2] = ["IncrOptions", "CounterOptions"];

/// Options of no call: they are a part of others.
const PARTS: [&str; 2] = [KIND, "FilterOptions"];
const KIND: &str = "KindOptions";

/// The whole file.
pub(crate) fn options(surface: &Surface, root: &Path) -> Result<String, String> {
    let words = &words(surface);
    let mut out = HEAD.to_owned();
    let mut made = BTreeSet::new();
    for (_, operation) in surface.operations().filter(|(_, operation)| operation.public) {
        let Some((name, options)) =
            operation.options.as_ref().and_then(|name| surface.options.get_key_value(name))
        else {
            continue;
        };
        if !BY_HAND.contains(&name.as_str()) && made.insert(name) {
            interface(&mut out, surface, words, name, options, operation.opens());
        }
    }
    for name in PARTS {
        let options = surface.options.get(name).ok_or_else(|| format!("there are no {name}"))?;
        interface(&mut out, surface, words, name, options, false);
    }
    let docs = "Options for opening an object that has only a codec to choose.".to_owned();
    let bare = Options { docs, fields: Vec::new(), hidden: Vec::new() };
    interface(&mut out, surface, words, "CodecOptions", &bare, true);
    condition(&mut out, surface, words);
    formatted(&out, "options", root)
}

/// What must hold of a key: one option, without a name if it is only said or not.
fn condition(out: &mut String, surface: &Surface, words: &Node) {
    let Some(options) = surface.options.get("CompareOptions") else { return };
    let one = |field: &Field| match &field.kind {
        kind if kind.is_one("bool") => format!("{:?}", field.name),
        kind => format!("{{ {}: {} }}", field.name, written(surface, kind)),
    };
    let all: Vec<String> = options.fields.iter().map(one).collect();
    let docs = comment(words, "", &options.docs, None);
    let _ = writeln!(out, "\n{docs}export type Condition<T> = {};", all.join(" | "));
}

fn interface(
    out: &mut String,
    surface: &Surface,
    words: &Node,
    name: &str,
    options: &Options,
    has_codec: bool,
) {
    let within = |field: &Field| match &field.kind {
        Type::All(name) => Some(name.clone()),
        _ => None,
    };
    let with = |name: String| {
        let of = surface.options.get(&name).map_or("", |other| generic(&surface.each(&other.fields)));
        format!("{name}{}", if LIMITS.contains(&name.as_str()) { "<N>" } else { of })
    };
    let extends = options.fields.iter().find_map(within).map_or_else(|| "CallOptions".to_owned(), with);
    let handled = HANDLED.iter().find(|(known, _)| *known == name);
    let value = match handled {
        Some(_) => "<T>",
        None if has_codec => "<T = Uint8Array>",
        None if LIMITS.contains(&name) => "<N>",
        None => generic(&surface.each(&options.fields)),
    };
    let docs = comment(words, "", &options.docs, None);
    // A call that never waits has no signal.
    let is_local = surface.operations().any(|(_, it)| it.local && it.options.as_deref() == Some(name));
    let extends = if name == KIND || is_local { String::new() } else { format!(" extends {extends}") };
    let _ = writeln!(out, "\n{docs}export interface {name}{value}{extends} {{");
    if has_codec {
        out.push_str("  /** How values are written and read. Default: {@link bytes}. */\n");
        out.push_str("  codec?: Codec<T> | undefined;\n");
    }
    if let Some((_, given)) = handled {
        out.push_str("  /** Hears why handlers fail. Default: it is written to the console. */\n");
        let _ = writeln!(out, "  onError?: ((error: unknown, {given}) => void) | undefined;");
    }
    // A scope has its own way, and what another set has comes from there.
    let own = |field: &&Field| field.name != "scope" && !matches!(field.kind, Type::All(_));
    for Field { name, kind, docs } in options.fields.iter().filter(own) {
        let docs = match docs.strip_prefix("How long") {
            Some(rest) if kind.is_time() => format!("How many milliseconds{rest}"),
            _ => docs.clone(),
        };
        let mark = if kind.may_be_absent() { "?" } else { "" };
        // Not to be there without a value is what `exactOptionalPropertyTypes` can hold a program to.
        let absent = match kind {
            Type::Needed(_) => "",
            Type::Optional(inner) if inner.is_value() => "",
            kind if kind.may_be_absent() => " | undefined",
            _ => "",
        };
        let given = if let Type::Needed(inner) = kind { inner } else { kind };
        let _ = writeln!(
            out,
            "{}  {}{mark}: {}{absent};",
            comment(words, "  ", &docs, None),
            named(name, kind),
            match given {
                Type::Many(inner) => format!("readonly {}[]", written(surface, inner)),
                _ if value == "<N>" => "N".to_owned(),
                kind => written(surface, kind),
            }
        );
    }
    out.push_str("}\n");
}
