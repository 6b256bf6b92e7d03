//! Node's options: an interface for each set, with what its calls take besides.

use std::fmt::Write as _;

use minijinja::Value;

use super::{Node, comment, forms, generic, named, written};
use crate::surface::{Field, Operation, Options, Surface};
use crate::template::render;
use crate::types::Type;

/// The file of the options, and that of the options for handlers. The latter name classes whose calls take the former.
pub(super) fn options(words: &Node, surface: &Surface) -> (String, String) {
    let sets: Value = surface.options.keys().filter(|set| handled(surface, set).is_none()).collect();
    let mut out = render!("node/file.ts#options", sets, choices = Value::from_iter(surface.choices.keys()));
    let mut of_handlers = out.clone();
    for (name, options) in &surface.options {
        let mut conditions = surface.objects.iter().flat_map(|object| &object.conditions);
        if conditions.any(|it| it.options.as_ref() == Some(name)) {
            condition(&mut out, surface, words, options);
        } else if !surface.marks(name).is_by_hand("node") {
            let file = if handled(surface, name).is_some() { &mut of_handlers } else { &mut out };
            interface(file, surface, words, name, options, surface.taking(name).any(Operation::opens));
        }
    }
    let docs = "Options for opening an object that has only a codec to choose.".to_owned();
    let bare = Options { docs, fields: Vec::new(), hidden: Vec::new() };
    interface(&mut out, surface, words, "CodecOptions", &bare, true);
    (out, of_handlers)
}

/// The class that handlers get, if a call with these options starts any.
fn handled(surface: &Surface, set: &str) -> Option<&'static str> {
    surface.taking(set).find(|it| surface.calls_handlers(&it.result)).map(Operation::handler_argument)
}

/// Whether these are options of a call that may wait, by themselves or within another set.
fn has_signal(surface: &Surface, set: &str) -> bool {
    let mut fields = surface.options.values().flat_map(|options| &options.fields);
    surface.taking(set).any(|it| !it.local) || fields.any(|field| field.kind.name() == set)
}

/// What must hold of a key: one option, without a name if it is only said or not.
fn condition(out: &mut String, surface: &Surface, words: &Node, options: &Options) {
    let one = |field: &Field| match &field.kind {
        kind if kind.is_one("bool") => format!("{:?}", field.name),
        kind => {
            let docs = comment(words, "", &field.docs, None);
            format!("{{\n{docs}{}: {} }}", field.name, written(surface, kind))
        }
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
        format!("{name}{}", if surface.taking(&name).any(forms::is_sum) { "<N>" } else { of })
    };
    let extends = options.fields.iter().find_map(within).map_or_else(|| "CallOptions".to_owned(), with);
    let handled = handled(surface, name);
    let value = match handled {
        Some(_) => "<T>",
        None if has_codec => "<T = Uint8Array>",
        None if surface.taking(name).any(forms::is_sum) => "<N>",
        None => generic(&surface.each(&options.fields)),
    };
    let docs = comment(words, "", &options.docs, None);
    let extends =
        if has_codec || has_signal(surface, name) { format!(" extends {extends}") } else { String::new() };
    *out += &render!("node/options.ts#interface", docs, name, value, extends, has_codec, handled);
    // A scope has its own way, and what another set has comes from there.
    let own = |field: &&Field| !field.is_scope() && !matches!(field.kind, Type::All(_));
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
