//! What operations give, and the words of the core: types with the same fields and names.

use std::fmt::Write as _;
use std::process::Command;

use super::{about, pascal};
use crate::format::through;
use crate::surface::{Choice, Member, Members, Record, Surface, Union, snake};
use crate::types::inside;

/// The fields of an event of a stream that have another name among items, with the payload as the codec reads it, and those of a
/// gap, whose id is that of the item.
const ITEM: &[(&str, &str)] = &[("value", "Payload"), ("count", "Missing"), ("first_missing", "")];

const HEAD: &str = r#"// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import "time"

// numbers reads a list, which is nil if it is empty.
func numbers(a *answer) *[]int {
	if found := all((*answer).int)(a); len(found) > 0 {
		return &found
	}
	return nil
}

func readBytes(a *answer) []byte { return clone(a.borrowed()) }

// optionalInt reads a number for which 0 and absent differ.
func optionalInt(a *answer) *int {
	if a.byte() == isNil {
		return nil
	}
	found := int(a.rawU64())
	return &found
}
"#;

/// The choices that Go has a type for: its name, what its words begin with, and whether they cross by number.
const CHOICES: &[(&str, &str, &str, bool)] = &[
    ("AttemptOutcome", "AttemptOutcome", "Attempt", false),
    ("CancelLevel", "StopReason", "Stop", false),
    ("CatchUp", "CatchUp", "CatchUp", false),
    ("ClientStatus", "ClientStatus", "Client", false),
    ("ErrorKind", "ErrorKind", "Err", false),
    ("EventKind", "EventKind", "Event", true),
    ("Mode", "Mode", "Mode", false),
    ("Moves", "Moves", "Moves", false),
    ("ObjectKind", "ObjectKind", "Object", false),
    ("Ordering", "Order", "Order", false),
    ("Overlap", "Overlap", "Overlap", false),
    ("Persistence", "Persistence", "Persistence", false),
    ("Consistency", "Consistency", "Level", false),
    ("Reason", "Reason", "Reason", true),
    ("RingEventKind", "RingEventKind", "Ring", false),
    ("Severity", "Severity", "Severity", false),
    ("Shape", "Shape", "Shape", true),
    ("State", "State", "State", false),
    ("TaskState", "TaskState", "Task", false),
    ("WaitCause", "WaitCause", "Cause", false),
    ("WhenBehind", "Behind", "Behind", false),
    ("WhenDown", "WhenDown", "Down", false),
];

/// The type of a choice, if Go has one.
pub(super) fn typed(choice: &str) -> Option<&'static str> {
    CHOICES.iter().find(|(known, ..)| *known == choice).map(|(_, name, ..)| *name)
}

/// The whole file.
pub(crate) fn records(surface: &Surface) -> Result<String, String> {
    let mut out = HEAD.to_owned();
    let schema = surface.schema();
    let _ = writeln!(
        out,
        "\n// schema names the description that this package is made of.\nvar schema = {schema:?}"
    );
    for (choice, name, prefix, is_numbered) in CHOICES {
        let found = surface.choices.get(*choice).ok_or_else(|| format!("there is no {choice}"))?;
        words(&mut out, found, name, prefix, *is_numbered);
    }
    if let Some(union) = surface.unions.get("MapEvent") {
        event(&mut out, union)?;
    }
    item(&mut out, surface)?;
    // What comes among events is one type with them.
    for (name, record) in surface.records.iter().filter(|(_, record)| record.kind.is_none()) {
        if is_coded(surface, name) {
            coded(&mut out, (name, &record.docs), "", &record.fields, &reads(&record.fields))?;
        } else {
            structure(&mut out, name, record)?;
        }
    }
    for (name, union) in &surface.tagged {
        tagged(&mut out, name, union)?;
    }
    through(Command::new("gofmt"), &out)
}

/// Whether a record has a field of the codec's type.
pub(super) fn is_coded(surface: &Surface, name: &str) -> bool {
    let has_value = |record: &Record| record.fields.0.iter().any(|field| field.kind == "Value");
    surface.tagged.contains_key(name) || surface.records.get(name).is_some_and(has_value)
}

/// A record with several forms, as one struct with a kind and the fields of all.
fn tagged(out: &mut String, name: &str, union: &Union) -> Result<(), String> {
    let kinds = Choice {
        docs: format!("The form of a [{name}]."),
        words: union.variants.iter().map(|(variant, form)| (variant.clone(), form.docs.clone())).collect(),
        ..Choice::default()
    };
    words(out, &kinds, &format!("{name}Kind"), name.trim_end_matches("Event"), false);
    let cases: String = union
        .forms(name)
        .iter()
        .map(|(kind, form)| format!("case {kind}:\n{}", reads(&form.fields)))
        .collect();
    let kind = format!("// Kind: its form. The fields of other forms are zero.\nKind {name}Kind\n");
    let read = format!("switch r.Kind = word[{name}Kind](a); r.Kind {{\n{cases}}}\n");
    coded(out, (name, &union.docs), &kind, &union.fields(), &read)?;
    let _ = writeln!(out, "\nfunc (r {name}[T]) fault() error {{ return r.Err }}");
    Ok(())
}

/// A struct with a field of the codec's type, and the method of a codec that reads it.
fn coded(
    out: &mut String,
    (name, docs): (&str, &str),
    first: &str,
    fields: &Members,
    read: &str,
) -> Result<(), String> {
    let _ = write!(out, "\n{}type {name}[T any] struct {{\n{first}", about(&format!("{name} is"), docs));
    for Member { name: own, kind, docs } in &fields.0 {
        let (kind, _) = field_of(kind).ok_or_else(|| format!("Go has no form for {kind} of {name}.{own}"))?;
        let own = pascal(own);
        let _ = writeln!(out, "{}{own} {kind}", about(&format!("{own}:"), docs));
    }
    let _ = writeln!(
        out,
        "// Err: why the codec cannot read it, of kind ErrInvalid.\nErr error\n}}\n\n\
         func (c coder[T]) read{name}(a *answer) (r {name}[T]) {{\na.list()\n{read}return r\n}}"
    );
    Ok(())
}

/// The statements that read the fields of such a struct.
fn reads(fields: &Members) -> String {
    let statement = |Member { name, kind, .. }: &Member| match kind.as_str() {
        "Value" => format!("r.{}, r.Err = c.Decode(readReply(a))\n", pascal(name)),
        kind => format!("r.{} = {}\n", pascal(name), field_of(kind).unwrap_or_default().1),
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
fn event(out: &mut String, union: &Union) -> Result<(), String> {
    let docs = about("Event is", &union.docs);
    let _ = writeln!(out, "\n{docs}type Event struct {{\n// Kind: which of them it is.\nKind EventKind");
    for Member { name, kind, docs } in &union.fields().0 {
        let (kind, _) = field_of(kind).ok_or_else(|| format!("Go has no form for {kind} of Event.{name}"))?;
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
    let _ = writeln!(
        out,
        "\n// Item is what comes next in a stream: an event, or news of the stream. It is the caller's.\n\
         type Item[T any] struct {{\n// Kind: which of them it is.\nKind ItemKind\n\
         // Err: why the codec cannot read the payload, of kind ErrInvalid.\nErr error"
    );
    for Member { name, kind, docs } in surface.object("StreamEvent")?.fields.0.iter().chain(&gap.fields.0) {
        let (kind, _) = field_of(kind).ok_or_else(|| format!("Go has no form for {kind} of Item.{name}"))?;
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
            field_of(kind).ok_or_else(|| format!("Go has no form for {kind} of Merged.{name}"))?;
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
        let _ = writeln!(
            out,
            "\n// {called} are those of {bytes}, in order, if that is a list or set; else nil.\n\
             func (r {name}) {called}() [][]byte {{ return split(r.{bytes}, r.{shape}) }}"
        );
    }
}

fn structure(out: &mut String, name: &str, record: &Record) -> Result<(), String> {
    let (any, of) = match &record.any {
        Some(any) => (format!("[{any} int64 | float64]"), format!("{name}[{any}]")),
        None => (String::new(), name.to_owned()),
    };
    let _ = writeln!(out, "\n{}type {name}{any} struct {{", about(&format!("{name} is"), &record.docs));
    let mut read = String::new();
    for field in &record.fields.0 {
        let Member { name: own, kind, docs } = field;
        let (kind, reads) =
            field_of(kind).ok_or_else(|| format!("Go has no form for {kind} of {name}.{own}"))?;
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
    let _ = writeln!(
        out,
        "}}\n\nfunc read{name}{any}(a *answer) (r {of}) {{\nif a.list() < 0 {{\nreturn r\n}}\n{read}return r\n}}"
    );
    items(out, name, &record.fields);
    Ok(())
}

/// The type of a record's field, and how it is read.
pub(super) fn field_of(kind: &str) -> Option<(String, String)> {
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
        choice if typed(choice).is_some() => {
            let name = typed(choice)?;
            return Some((name.to_owned(), format!("{name}(a.text())")));
        }
        _ => {
            let of = inside(kind, "Vec")?;
            return Some((format!("[]{of}"), format!("all(read{of})(a)")));
        }
    };
    Some((kind.to_owned(), read.to_owned()))
}
