//! What is given many at once: classes of the native half, each of whose fields is read when it is looked at.

use std::fmt::Write as _;
use std::path::Path;

use super::{Python, inside};
use crate::docs::{paragraphs, wrapped};
use crate::rust;
use crate::surface::{Member, Object, Record, Surface};
use crate::template::render;

/// The objects that are given many at once.
pub(super) fn events(surface: &Surface) -> impl Iterator<Item = &Object> {
    surface.objects.iter().filter(|object| !object.fields.0.is_empty())
}

/// The whole file.
pub(crate) fn native(surface: &Surface, root: &Path) -> Result<String, String> {
    let mut out = render!("python/native.rs#head");
    for object in events(surface) {
        class(&mut out, surface, object, &object.marks.list("matched_by"))?;
    }
    merged(&mut out, &surface.merged);
    rust::formatted(&out, root)
}

/// An item of several streams: a class that has its fields as they are.
fn merged(out: &mut String, record: &Record) {
    let fields: Vec<(&str, &str)> = record
        .fields
        .0
        .iter()
        .map(|field| (field.name.as_str(), if field.kind == "Item" { "Item" } else { &field.kind }))
        .collect();
    let names: Vec<&str> = fields.iter().map(|(name, _)| *name).collect();
    let kinds: Vec<&str> = fields.iter().map(|(_, kind)| *kind).collect();
    let taken: Vec<String> = fields.iter().map(|(name, kind)| format!("{name}: {kind}")).collect();
    let given: Vec<String> = fields
        .iter()
        .map(
            |(name, kind)| {
                if *kind == "Item" { format!("self.{name}.clone_ref(py)") } else { format!("self.{name}") }
            },
        )
        .collect();
    *out += &render!("python/native.rs#merged", docs = comment(&record.docs));
    for (field, (name, kind)) in record.fields.0.iter().zip(&fields) {
        let _ = writeln!(out, "{}{name}: {kind},", comment(&field.docs));
    }
    *out += &render!(
        "python/native.rs#merged_methods",
        names = names.join(" "),
        taken = taken.join(", "),
        fields = names.join(", "),
        kinds = kinds.join(", "),
        given = given.join(", ")
    );
}

fn class(out: &mut String, surface: &Surface, object: &Object, matched: &[&str]) -> Result<(), String> {
    let name = &object.name;
    let values = || object.fields.shown().filter(|field| field.kind.contains("Value"));

    *out += &render!("python/native.rs#class", docs = comment(&object.docs), name);
    let mut made = String::new();
    for field in values() {
        let Member { name, kind, .. } = field;
        let shape = object.fields.shape_of(field).map(|shape| &shape.name);
        let _ = writeln!(out, "{name}: {kind},");
        let _ = match shape {
            Some(shape) => writeln!(
                made,
                "let {name} = of.{name}().map(|it| Value::new(it, of.{shape}().unwrap_or_default(), codec.clone()));"
            ),
            None => writeln!(made, "let {name} = Value::new(of.{name}(), Shape::Plain, codec.clone());"),
        };
    }
    // An event without kinds can be delivered, and `Delivery` needs its codec.
    let has_kinds = object.fields.0.iter().any(|field| field.name == "kind");
    let codec = if has_kinds { String::new() } else { render!("python/native.rs#codec") };
    let fields: Vec<&str> = values().map(|field| field.name.as_str()).collect();
    let names: Vec<&str> = object.fields.shown().map(|field| field.name.as_str()).collect();
    let (places, texts) = (vec!["&'static str"; matched.len()].join(", "), format!("{matched:?}"));
    *out += &render!(
        "python/native.rs#methods",
        name,
        made,
        fields = fields.join(", "),
        codec,
        places,
        matched = texts.trim_matches(['[', ']']),
        names = names.join(" ")
    );
    if !has_kinds {
        *out += &render!("python/native.rs#kind", word = object.word);
    }
    for field in object.fields.shown().chain(&object.more) {
        getter(out, surface, field).ok_or_else(|| {
            format!("Python has no form for {} of {name}.{}: teach python/native.rs", field.kind, field.name)
        })?;
    }
    out.push_str("}\n");
    Ok(())
}

fn getter(out: &mut String, surface: &Surface, field: &Member) -> Option<()> {
    let Member { name, kind, docs } = field;
    let is_word = |kind: &str| surface.choices.contains_key(kind);
    let maybe = inside(kind, "Option");
    let of = format!("self.of.{name}()");
    let (returned, read) = match kind.as_str() {
        "&str" | "Option<&str>" | "u64" | "u32" | "bool" => (kind.clone(), of),
        "EventId" => ("String".to_owned(), format!("{of}.to_string()")),
        "Moment" => ("f64".to_owned(), format!("Duration::from_millis({of}).as_secs_f64()")),
        "Bytes" => ("Bound<'py, PyBytes>".to_owned(), format!("PyBytes::new(py, &{of})")),
        "Headers" => (
            "PyResult<Bound<'py, PyDict>>".to_owned(),
            format!("{of}.firsts().map(|(name, value)| (name, PyBytes::new(py, value))).into_py_dict(py)"),
        ),
        "Value" => ("PyResult<Bound<'py, PyAny>>".to_owned(), format!("self.{name}.decoded(py)")),
        "Option<Value>" => (
            "PyResult<Option<Bound<'py, PyAny>>>".to_owned(),
            format!("self.{name}.as_ref().map(|value| value.decoded(py)).transpose()"),
        ),
        kind if is_word(kind) => ("&'static str".to_owned(), format!("{of}.word()")),
        _ if maybe.is_some_and(is_word) => {
            ("Option<&'static str>".to_owned(), format!("{of}.map(Word::word)"))
        }
        _ => return None,
    };
    let (generic, takes) = if returned.contains("'py") { ("<'py>", ", py: Python<'py>") } else { ("", "") };
    *out += &render!("python/native.rs#getter", docs = comment(docs), name, generic, takes, returned, read);
    Some(())
}

/// A doc comment, which Python shows.
fn comment(text: &str) -> String {
    let paragraphs = paragraphs(text, &Python);
    let lines: Vec<String> = paragraphs.iter().map(|text| wrapped(text, 113).join("\n")).collect();
    let lines = lines.join("\n\n");
    lines.lines().map(|line| format!("/// {line}").trim_end().to_owned() + "\n").collect()
}
