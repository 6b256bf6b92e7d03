//! What operations give: classes with the same fields as the core's.

use std::fmt::Write as _;

use super::{default, docstring, field_of, inside, named, sent, spelled};
use crate::surface::{Field, Record, Surface, Union, snake};
use crate::template::render;

const LATER: &str = "It is decoded when it is first asked for.";
const VALUE: &str = "The value, decoded when it is first asked for; of a list a list, of a set a frozen set.";

/// The whole file.
pub(super) fn records(surface: &Surface) -> Result<String, String> {
    let mut out = render!("python/records.py#head");
    let schema = surface.schema();
    out += &render!("python/records.py#schema", schema);
    let shown = || surface.records.iter().filter(|(name, _)| !surface.marks(name).has("text"));
    // What is named in another comes first: a class is made when it is met.
    for (name, record) in shown() {
        class(&mut out, surface, name, record)?;
    }
    for (name, union) in &surface.tagged {
        tagged(&mut out, surface, name, union)?;
    }
    message(&mut out, surface)?;
    let news: Vec<&str> =
        shown().filter(|(_, record)| record.kind.is_some()).map(|(name, _)| name.as_str()).collect();
    let _ = writeln!(
        out,
        "\n\n#: What a stream gives beside events, for the native half.\nNEWS = ({})",
        news.join(", ")
    );
    let names = shown().map(|(name, _)| name).chain(surface.tagged.keys()).cloned();
    let names: Vec<String> = names.chain(surface.forms().map(|(name, _)| name)).collect();
    let _ = writeln!(out, "\n__all__ = {names:?}\n__all__ += [\"Message\"]");
    Ok(out)
}

fn class(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    if record.fields.has_value() {
        lazy(out, surface, name, record)
    } else {
        plain(out, surface, name, record)
    }
}

/// A record with several forms: a class for each, their union, and the function that reads one.
fn tagged(out: &mut String, surface: &Surface, name: &str, union: &Union) -> Result<(), String> {
    let (mut types, mut cases) = (Vec::new(), String::new());
    for (called, form) in union.forms(name) {
        class(out, surface, &called, form)?;
        let kind = form.kind.as_deref().unwrap_or_default();
        let _ = write!(cases, "{kind:?}: {called}, ");
        types.push(if form.fields.has_value() { format!("{called}[V]") } else { called });
    }
    let (function, docs) = (snake(name), docstring(&union.docs, &[], None, ""));
    let table = format!("_{}S", function.to_uppercase());
    *out +=
        &render!("python/records.py#tagged", name, types = types.join(" | "), docs, table, cases, function);
    Ok(())
}

/// Whether the fields of a record cross as they are.
fn is_direct(surface: &Surface, record: &Record) -> bool {
    let is_nested = |kind: &str| listed(kind).is_some() || surface.records.contains_key(kind);
    let is_converted = |kind: &str| kind.contains("Duration") || kind == "Headers" || is_nested(kind);
    !record.fields.0.iter().any(|field| is_converted(&field.kind))
}

/// The records that a field lists.
fn listed(kind: &str) -> Option<&str> {
    inside(kind, "Vec").filter(|of| !["String", "Bytes"].contains(of))
}

/// What makes a record of what crosses.
pub(super) fn made(surface: &Surface, name: &str, found: &str) -> String {
    match surface.records.get(name) {
        Some(record) if !is_direct(surface, record) => format!("{name}._of({found})"),
        None if surface.tagged.contains_key(name) => format!("{}({found})", snake(name)),
        _ => format!("{name}(*{found})"),
    }
}

fn plain(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    let generic = if record.any.is_some() { ", Generic[N]" } else { "" };
    let docs = docstring(&record.docs, &[], None, "    ");
    let marks = surface.marks(name);
    let (eq, base) = if marks.has("was_tuple") { (", eq=False", ", Unpackable") } else { ("", "") };
    *out += &render!("python/records.py#plain", eq, name, base, generic, docs);
    if let Some(kind) = &record.kind {
        *out += &render!("python/records.py#kind", kind);
    }
    let mut read = Vec::new();
    let fields: Vec<_> = record.fields.shown().collect();
    for (at, field) in fields.iter().enumerate() {
        let unit = if field.kind.contains("Duration") { " In seconds." } else { "" };
        let docs = docstring(&format!("{}{unit}", field.docs), &[], None, "    ");
        // What may be absent at the end may be left out.
        let last = at + 1 == fields.len() && field.kind.starts_with("Option<");
        let is_new = fields[..=at].iter().any(|field| marks.get("added_from") == Some(&field.name));
        let default = match field.kind.as_str() {
            _ if !last && !is_new => "",
            "String" => " = \"\"",
            "bool" => " = False",
            "Duration" => " = 0.0",
            list if list.starts_with("Vec<") => " = field(default_factory=list)",
            "u8" | "u32" | "u64" | "usize" => " = 0",
            _ => " = None",
        };
        let kind = field_of(surface, &record.fields, field)?;
        let _ = writeln!(out, "    {}: {kind}{default}\n    {docs}", field.name);
        let found = format!("found[{at}]");
        read.push(match listed(&field.kind) {
            Some("usize") => found,
            Some("Duration") => format!("[each / 1e6 for each in {found}]"),
            None if field.kind == "Headers" => format!("dict({found})"),
            Some(of) => format!("[{} for each in {found}]", made(surface, of, "each")),
            None if field.kind == "Option<Duration>" => format!("None if {found} is None else {found} / 1e6"),
            None if field.kind == "Duration" => format!("{found} / 1e6"),
            None if surface.records.contains_key(&field.kind) => made(surface, &field.kind, &found),
            None => found,
        });
    }
    if record.fields.0.iter().any(|field| field.name == "id" && field.kind == "Option<EventId>") {
        *out += &render!("python/records.py#seq");
    }
    // Without this, `if await limiter.take(key)` would let everything through.
    if let Some(field) = marks.get("truth") {
        *out += &render!("python/records.py#truth", field);
    }
    if !is_direct(surface, record) {
        let read = read.join(", ");
        *out += &render!("python/records.py#reader", name, read);
    }
    Ok(())
}

/// A record with a value, which is read when it is looked at. It is no dataclass: one is made by every write, and a frozen one takes
/// half a microsecond more.
fn lazy(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    let docs = docstring(&record.docs, &[], None, "    ");
    let _ = writeln!(out, "\n\nclass {name}(Data, Generic[V]):\n    {docs}\n");
    if let Some(kind) = &record.kind {
        let names: String = record.fields.shown().map(|field| format!("{:?}, ", field.name)).collect();
        *out += &render!("python/records.py#kind", kind);
        *out += &render!("python/records.py#matched", names);
    }
    let (mut slots, mut takes, mut fields, mut values) =
        (Vec::new(), String::new(), Vec::new(), String::new());
    for field in record.fields.shown() {
        let (name, kind) = (spelled(&field.name), field_of(surface, &record.fields, field)?);
        if !record.fields.is_value(field) {
            // Editors show the doc of the annotation, and `help` that of the slot.
            let _ = writeln!(out, "    {name}: {kind}\n    {}", docstring(&field.docs, &[], None, "    "));
            let docs = docstring(&field.docs, &[], None, "        ");
            slots.push(format!("        {name:?}: {docs},\n"));
            let _ = write!(takes, ", {name}: {kind}");
            fields.push((name.to_owned(), name.to_owned()));
            continue;
        }
        let (if_absent, maybe) = if kind.contains("None") {
            (format!("None if self._{name} is None else "), " | None")
        } else {
            Default::default()
        };
        slots.push(format!("        \"_{name}\": \"\",\n"));
        let _ = write!(takes, ", {name}: Value[V]{maybe}");
        let docs = if name == "value" && field.kind != "Value" {
            VALUE.to_owned()
        } else {
            format!("{} {LATER}", field.docs)
        };
        let docs = docstring(&docs, &[], None, "        ");
        values += &render!("python/records.py#value", name, kind, docs, if_absent);
        fields.push((format!("_{name}"), name.to_owned()));
    }
    slots.sort();
    let (kept, names): (Vec<_>, Vec<_>) = fields.into_iter().unzip();
    let kept: Vec<String> = kept.iter().map(|name| format!("self.{name}")).collect();
    *out += &render!(
        "python/records.py#slots",
        slots = slots.concat(),
        names = names.join(" "),
        takes,
        kept = kept.join(", "),
        given = names.join(", "),
        values
    );
    Ok(())
}

/// What a program gives: an event of a batch or of a step, which has the options of a publish that are no conditions.
fn message(out: &mut String, surface: &Surface) -> Result<(), String> {
    let of = |name: &str| surface.options.get(name).ok_or_else(|| format!("there are no {name}"));
    let (publish, batch) = (of("PublishOptions")?, of("BatchOptions")?);
    let own = |field: &&Field| !batch.fields.iter().any(|other| other.name == field.name);
    let options: Vec<&Field> = publish.fields.iter().filter(own).collect();
    *out += &render!("python/records.py#message");
    for (taken, field) in named(surface, &options, default).iter().zip(&options) {
        let unit = if field.kind.is_time() { " In seconds." } else { "" };
        let _ = writeln!(
            out,
            "    {taken}\n    {}",
            docstring(&format!("{}{unit}", field.docs), &[], None, "    ")
        );
    }
    let sent = options.iter().map(|field| sent(&format!("self.{}", field.name), &field.kind));
    let sent = sent.collect::<Vec<_>>().join(", ");
    *out += &render!("python/records.py#message_end", sent);
    Ok(())
}
