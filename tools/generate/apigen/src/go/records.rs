//! What operations give, and the words of the core: types with the same fields and names.

use std::fmt::Write as _;
use std::process::Command;

use super::{about, pascal};
use crate::format::through;
use crate::surface::{Choice, Member, Members, Record, Surface, Union, snake};
use crate::template::render;
use crate::types::inside;

/// The fields of an event of a stream that have another name among items, with the payload as the codec reads it, and those of a
/// gap, whose id is that of the item.
const ITEM: &[(&str, &str)] = &[("value", "Payload"), ("count", "Missing"), ("first_missing", "")];

/// The name of a type, if that is a choice.
pub(super) fn typed<'a>(surface: &'a Surface, choice: &'a str) -> Option<&'a str> {
    surface.choices.contains_key(choice).then(|| surface.marks(choice).get("go_name").unwrap_or(choice))
}

/// The whole file.
pub(crate) fn records(surface: &Surface) -> Result<String, String> {
    let mut out = render!("go/file.go#head", source = "api", imports = "time");
    let schema = surface.schema();
    out += &render!("go/records.go#schema", schema);
    for (name, choice) in &surface.choices {
        let marks = surface.marks(name);
        let name = marks.get("go_name").unwrap_or(name);
        words(&mut out, choice, name, marks.get("go_prefix").unwrap_or(name), marks.has("numbered"));
    }
    for union in surface.unions.values() {
        event(&mut out, surface, union)?;
    }
    item(&mut out, surface)?;
    // What comes among events is one type with them.
    for (name, record) in surface.records.iter().filter(|(_, record)| record.kind.is_none()) {
        if is_coded(surface, name) {
            coded(
                &mut out,
                surface,
                (name, &record.docs),
                "",
                &record.fields,
                &reads(surface, &record.fields),
            )?;
        } else {
            structure(&mut out, surface, name, record)?;
        }
    }
    for (name, union) in &surface.tagged {
        tagged(&mut out, surface, name, union)?;
    }
    through(Command::new("gofmt"), &out)
}

/// Whether a record has a field of the codec's type.
pub(super) fn is_coded(surface: &Surface, name: &str) -> bool {
    let has_value = |record: &Record| record.fields.0.iter().any(|field| field.kind == "Value");
    surface.tagged.contains_key(name) || surface.records.get(name).is_some_and(has_value)
}

/// A record with several forms, as one struct with a kind and the fields of all.
fn tagged(out: &mut String, surface: &Surface, name: &str, union: &Union) -> Result<(), String> {
    let kinds = Choice {
        docs: format!("The form of a [{name}]."),
        words: union.variants.iter().map(|(variant, form)| (variant.clone(), form.docs.clone())).collect(),
        ..Choice::default()
    };
    words(out, &kinds, &format!("{name}Kind"), name.trim_end_matches("Event"), false);
    let cases: String = union
        .forms(name)
        .iter()
        .map(|(kind, form)| format!("case {kind}:\n{}", reads(surface, &form.fields)))
        .collect();
    let kind = format!("// Kind: its form. The fields of other forms are zero.\nKind {name}Kind\n");
    let read = format!("switch r.Kind = word[{name}Kind](a); r.Kind {{\n{cases}}}\n");
    coded(out, surface, (name, &union.docs), &kind, &union.fields(), &read)?;
    let _ = writeln!(out, "\nfunc (r {name}[T]) fault() error {{ return r.Err }}");
    Ok(())
}

/// A struct with a field of the codec's type, and the method of a codec that reads it.
fn coded(
    out: &mut String,
    surface: &Surface,
    (name, docs): (&str, &str),
    first: &str,
    fields: &Members,
    read: &str,
) -> Result<(), String> {
    let _ = write!(out, "\n{}type {name}[T any] struct {{\n{first}", about(&format!("{name} is"), docs));
    for Member { name: own, kind, docs } in &fields.0 {
        let (kind, _) =
            field_of(surface, kind).ok_or_else(|| format!("Go has no form for {kind} of {name}.{own}"))?;
        let own = pascal(own);
        let _ = writeln!(out, "{}{own} {kind}", about(&format!("{own}:"), docs));
    }
    *out += &render!("go/records.go#coded_end", name, read);
    Ok(())
}

/// The statements that read the fields of such a struct.
fn reads(surface: &Surface, fields: &Members) -> String {
    let statement = |Member { name, kind, .. }: &Member| match kind.as_str() {
        "Value" => format!("r.{}, r.Err = c.Decode(readReply(a))\n", pascal(name)),
        kind => format!("r.{} = {}\n", pascal(name), field_of(surface, kind).unwrap_or_default().1),
    };
    fields.0.iter().map(statement).collect()
}

fn words(out: &mut String, choice: &Choice, name: &str, prefix: &str, is_numbered: bool) {
    let _ = writeln!(out, "\n{}type {name} string\n\nconst (", about(&format!("{name} says:"), &choice.docs));
    for (word, docs) in &choice.words {
        let docs = about(&format!("{prefix}{word}:"), docs);
        let _ = writeln!(out, "{docs}{prefix}{word} {name} = {:?}", snake(word));
    }
    out.push_str(")\n");
    if is_numbered {
        let all: Vec<String> = choice.words.iter().map(|(word, _)| format!("{prefix}{word}")).collect();
        let _ = writeln!(
            out,
            "\nvar {}s = [...]{name}{{{}}}",
            name[..1].to_lowercase() + &name[1..],
            all.join(", ")
        );
    }
}

/// One of several things that happen, as one type with the fields of all.
fn event(out: &mut String, surface: &Surface, union: &Union) -> Result<(), String> {
    let docs = about("Event is", &union.docs);
    *out += &render!("go/records.go#event", docs);
    for Member { name, kind, docs } in &union.fields().0 {
        let (kind, _) =
            field_of(surface, kind).ok_or_else(|| format!("Go has no form for {kind} of Event.{name}"))?;
        let name = pascal(name);
        let _ = writeln!(out, "{}{name} {kind}", about(&format!("{name}:"), docs));
    }
    out.push_str("}\n");
    items(out, "Event", &union.fields());
    Ok(())
}

/// What readers and sinks give: an event, or news of its stream, as one type with the fields of all.
fn item(out: &mut String, surface: &Surface) -> Result<(), String> {
    words(out, &surface.items, "ItemKind", "Item", true);
    let gap = surface.records.get("Gap").ok_or("there is no Gap")?;
    *out += &render!("go/records.go#item");
    for Member { name, kind, docs } in surface.object("StreamEvent")?.fields.0.iter().chain(&gap.fields.0) {
        let (kind, _) =
            field_of(surface, kind).ok_or_else(|| format!("Go has no form for {kind} of Item.{name}"))?;
        let other = ITEM.iter().find(|(known, _)| known == name);
        let name = other.map_or_else(|| pascal(name), |(_, name)| (*name).to_owned());
        if !name.is_empty() {
            let _ = writeln!(out, "{}{name} {kind}", about(&format!("{name}:"), docs));
        }
    }
    out.push_str("}\n");
    let merged = &surface.merged;
    let _ = writeln!(out, "\n{}type Merged[T any] struct {{\nItem[T]", about("Merged is", &merged.docs));
    for Member { name, kind, docs } in merged.fields.0.iter().filter(|field| field.kind != "Item") {
        let (kind, _) =
            field_of(surface, kind).ok_or_else(|| format!("Go has no form for {kind} of Merged.{name}"))?;
        let name = pascal(name);
        let _ = writeln!(out, "{}{name} {kind}", about(&format!("{name}:"), docs));
    }
    out.push_str("}\n");
    Ok(())
}

/// The items of a list or set, for each field that may be one.
fn items(out: &mut String, name: &str, fields: &Members) {
    for field in &fields.0 {
        let Some(shape) = fields.shape_of(field) else { continue };
        let (bytes, shape) = (pascal(&field.name), pascal(&shape.name));
        let called = format!("{}Items", if bytes == "Value" { "" } else { &bytes });
        *out += &render!("go/records.go#items", called, bytes, name, shape);
    }
}

fn structure(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    let (any, of) = match &record.any {
        Some(any) => (format!("[{any} int64 | float64]"), format!("{name}[{any}]")),
        None => (String::new(), name.to_owned()),
    };
    let _ = writeln!(out, "\n{}type {name}{any} struct {{", about(&format!("{name} is"), &record.docs));
    let mut read = String::new();
    for field in &record.fields.0 {
        let Member { name: own, kind, docs } = field;
        let (kind, reads) =
            field_of(surface, kind).ok_or_else(|| format!("Go has no form for {kind} of {name}.{own}"))?;
        let own = pascal(own);
        let _ = writeln!(out, "{}{own} {kind}", about(&format!("{own}:"), docs));
        let _ = match record.fields.shape_of(field) {
            Some(shape) => writeln!(read, "r.{own}, r.{} = a.value()", pascal(&shape.name)),
            None if kind != "Shape" => writeln!(read, "r.{own} = {reads}"),
            // The value has said it.
            None if own == "Shape" => writeln!(read, "a.text()"),
            None => Ok(()),
        };
    }
    *out += &render!("go/records.go#struct_end", name, any, of, read);
    items(out, name, &record.fields);
    Ok(())
}

/// The type of a record's field, and how it is read.
pub(super) fn field_of(surface: &Surface, kind: &str) -> Option<(String, String)> {
    let (kind, read) = match kind {
        "u64" => ("uint64", "a.u64()"),
        "usize" | "u32" | "u8" => ("int", "int(a.u64())"),
        "Option<usize>" => ("*int", "optionalInt(a)"),
        "bool" => ("bool", "a.flag()"),
        "String" | "Option<String>" | "Key" => ("string", "a.text()"),
        "Vec<String>" => ("[]string", "all((*answer).text)(a)"),
        // Released programs may compare a RingEvent, which a slice would forbid.
        "Vec<usize>" => ("*[]int", "numbers(a)"),
        "&str" | "Option<&str>" => ("string", ""),
        "Headers" => ("[]HeaderField", "all(readHeader)(a)"),
        "Value" => ("T", ""),
        "Moment" => ("time.Time", ""),
        "Position" => ("Position", "readPosition(a)"),
        "N" => ("N", "number[N](a)"),
        "Shape" => ("Shape", ""),
        "Bytes" | "Option<Bytes>" => ("[]byte", "readBytes(a)"),
        "Vec<Bytes>" => ("[][]byte", "all(readBytes)(a)"),
        "Vec<Duration>" => ("[]time.Duration", "all((*answer).duration)(a)"),
        "EventId" | "Option<EventId>" => ("EventID", "EventID(a.text())"),
        "Duration" | "Option<Duration>" => ("time.Duration", "a.duration()"),
        "Option<Deadline>" => ("time.Time", "a.time()"),
        // A word that is absent is empty.
        _ if let Some(name) = typed(surface, inside(kind, "Option").unwrap_or(kind)) => {
            return Some((name.to_owned(), format!("{name}(a.text())")));
        }
        record if surface.records.contains_key(record) => {
            return Some((record.to_owned(), format!("read{record}(a)")));
        }
        _ => {
            let of = inside(kind, "Vec")?;
            return Some((format!("[]{of}"), format!("all(read{of})(a)")));
        }
    };
    Some((kind.to_owned(), read.to_owned()))
}
