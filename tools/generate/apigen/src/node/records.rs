//! What operations give, and the words of the core: types with the same fields and names.

use std::fmt::Write as _;

use minijinja::Value;

use super::{Node, comment, lower};
use crate::docs::camel;
use crate::surface::{Choice, Member, Record, Surface, Union, snake};
use crate::template::render;
use crate::types::inside;

/// The file of the choices.
pub(super) fn words(words: &Node, surface: &Surface) -> String {
    let mut out = render!("node/file.ts#head", about = "the words of the core");
    for (name, choice) in &surface.choices {
        choices(&mut out, words, name, choice, surface.marks(name).has("numbered"));
    }
    out
}

/// The file of the records.
pub(super) fn records(words: &Node, surface: &Surface) -> Result<String, String> {
    let mut out = render!("node/file.ts#records", choices = Value::from_iter(surface.choices.keys()));
    for (name, union) in &surface.unions {
        events(&mut out, words, surface, name, union)?;
    }
    for (name, of) in surface.records.iter().filter(|(name, _)| !surface.marks(name).is_by_hand("node")) {
        record(&mut out, words, surface, name, of)?;
    }
    for (name, union) in &surface.tagged {
        tagged(&mut out, words, surface, name, union)?;
    }
    Ok(out)
}

/// An item of several streams.
pub(super) fn merged(out: &mut String, words: &Node, record: &Record) {
    let _ = writeln!(out, "\n{}export interface Merged<T> {{", comment(words, "", &record.docs, None));
    for Member { name, kind, docs } in &record.fields.0 {
        let kind = match kind.as_str() {
            "usize" => "number",
            "bool" => "boolean",
            _ => "StreamItem<T>",
        };
        let _ = writeln!(out, "{}  readonly {name}: {kind};", comment(words, "  ", docs, None));
    }
    out.push_str("}\n");
}

/// A type that is one of a few words, and what each of them means.
fn choices(out: &mut String, words: &Node, name: &str, choice: &Choice, is_numbered: bool) {
    let each = choice.words.iter().map(|(word, docs)| {
        let docs = docs.split("\n\n").next().unwrap_or_default().replace('\n', " ");
        format!("- `{:?}`: {docs}", snake(word))
    });
    let docs = format!("{}\n\n{}", choice.docs, each.collect::<Vec<_>>().join("\n\n"));
    let names: Vec<String> = choice.names().iter().map(|name| format!("{name:?}")).collect();
    let docs = comment(words, "", &docs, None).replace("\n *\n * - ", "\n * - ").replacen(
        "\n * - ",
        "\n *\n * - ",
        1,
    );
    let _ = writeln!(out, "\n{docs}export type {name} = {};", names.join(" | "));
    if is_numbered {
        let all = snake(name).to_uppercase() + "S";
        *out += &render!("node/records.ts#numbered", all, name, names = names.join(", "));
    }
}

/// One of several things that happen: a type for each, and one for all.
fn events(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    name: &str,
    union: &Union,
) -> Result<(), String> {
    let (mut all, suffix) = (Vec::new(), name.trim_start_matches("Map"));
    for (variant, of) in &union.variants {
        let generic =
            if of.fields.0.iter().any(|field| of.fields.shape_of(field).is_some()) { "<T>" } else { "" };
        let docs = comment(words, "", &of.docs, None);
        let kind = of.kind.as_deref().unwrap_or_default();
        *out += &render!("node/records.ts#event", docs, variant, suffix, generic, kind);
        for field in of.fields.shown() {
            let Fielded { name, kind, .. } = field_of(surface, field, of.fields.shape_of(field).is_some())
                .ok_or_else(|| format!("Node has no form for {} of {variant}.{}", field.kind, field.name))?;
            let _ = writeln!(out, "{}  readonly {name}: {kind};", comment(words, "  ", &field.docs, None));
        }
        if !of.fields.0.iter().any(|field| field.name == "revision") {
            out.push_str("  /** The revision that it belongs to. */\n  readonly revision: bigint;\n");
        }
        out.push_str("}\n");
        all.push(format!("{variant}{suffix}{generic}"));
    }
    let docs = comment(words, "", &format!("{}\n\n`kind` tells which of them it is.", union.docs), None);
    let _ = writeln!(out, "\n{docs}export type {name}<T> = {};", all.join(" | "));
    Ok(())
}

/// A record with several forms: a type for each, their union, and the function that reads one.
fn tagged(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    name: &str,
    union: &Union,
) -> Result<(), String> {
    let (mut types, mut lists, mut cases) = (Vec::new(), Vec::new(), String::new());
    for (called, form) in union.forms(name) {
        record(out, words, surface, &called, form)?;
        let (generic, values) = if form.fields.has_value() { ("<T>", ", values") } else { ("", "") };
        let kind = form.kind.as_deref().unwrap_or_default();
        let _ = writeln!(cases, "case {kind:?}: return {}(fields{values});", lower(&called));
        types.push(format!("{called}{generic}"));
        lists.push(format!("{called}Fields"));
    }
    *out += &render!(
        "node/records.ts#tagged",
        docs = comment(words, "", &union.docs, None),
        name,
        types = types.join(" | "),
        lists = lists.join(" | "),
        read = lower(name),
        cases
    );
    Ok(())
}

/// A field of a record: its name and type here, its type as it crosses, and how it is read.
struct Fielded {
    name: String,
    kind: String,
    crosses: String,
    read: String,
}

impl Fielded {
    /// Whether it is the id of an event, whose number is a field too.
    fn has_seq(&self) -> bool {
        self.name == "id" && self.kind == "string | undefined"
    }
}

/// The type of a record, and the function that reads it.
fn record(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    name: &str,
    record: &Record,
) -> Result<(), String> {
    let generic = match (&record.any, record.fields.has_value()) {
        (Some(any), _) => format!("<{any}>"),
        (None, true) => "<T>".to_owned(),
        (None, false) => String::new(),
    };
    let _ = writeln!(out, "\n{}export interface {name}{generic} {{", comment(words, "", &record.docs, None));
    if let Some(kind) = &record.kind {
        let _ = writeln!(out, "  /** The word that tells it from the other items of a loop. */");
        let _ = writeln!(out, "  readonly kind: {kind:?};");
    }
    let mut fields = Vec::new();
    let renamed = surface.marks(name).get("renamed").zip(surface.marks(name).get("formerly"));
    for member in record.fields.shown() {
        let of = field_of(surface, member, record.fields.is_value(member))
            .ok_or_else(|| format!("Node has no form for {} of {name}.{}", member.kind, member.name))?;
        let Fielded { name: field, kind, .. } = &of;
        let _ = writeln!(out, "{}  readonly {field}: {kind};", comment(words, "  ", &member.docs, None));
        if let Some((_, former)) = renamed.filter(|(now, _)| *now == member.name) {
            let _ = writeln!(out, "  /** @deprecated Use `{field}`. */\n  readonly {former}: {kind};");
        }
        if of.has_seq() {
            *out += &render!("node/records.ts#seq");
        }
        fields.push(of);
    }
    out.push_str("}\n");
    // Of what comes among the events of a stream, their reader knows the form.
    if record.kind.is_none() || !surface.records.contains_key(name) {
        reader(out, name, &generic, record, &fields, renamed);
    }
    Ok(())
}

fn reader(
    out: &mut String,
    name: &str,
    generic: &str,
    record: &Record,
    fields: &[Fielded],
    renamed: Option<(&str, &str)>,
) {
    let mut taken: Vec<String> = record.kind.iter().map(|kind| format!("kind: {kind:?}")).collect();
    let mut names = vec!["kind".to_owned(); taken.len()];
    let mut made = names.clone();

    let (mut late, mut later) = (String::new(), String::new());
    for (member, of) in record.fields.shown().zip(fields) {
        let Fielded { name: field, kind, crosses, read } = of;
        taken.push(format!("{field}: {crosses}"));
        if member.kind == "Value" {
            let _ = writeln!(later, "attempted(record, {field:?}, () => {read});");
        } else if record.fields.is_value(member) && kind.contains("undefined") {
            // A value that the codec cannot read must not make a write that is done look failed.
            let all = made.join(", ");
            let _ = writeln!(late, "if ({field} === undefined) return data({{ {all}, {field} }});");
            let _ = writeln!(later, "later(record, {field:?}, () => values.decode({field}));");
        } else {
            made.push(if read == field { field.clone() } else { format!("{field}: {read}") });
        }
        if of.has_seq() {
            made.push("seq: id === undefined ? id : BigInt(id.slice(id.indexOf(\"-\") + 1))".to_owned());
        }
        names.push(if *crosses == format!("{kind}Fields") { lower(crosses) } else { field.clone() });
    }
    let lazy = if late.is_empty() { "" } else { ", true" };
    let (taken, made, names, reads) = (taken.join(", "), made.join(", "), names.join(", "), lower(name));
    let crossing = if record.any.is_some() { "<N>" } else { "" };
    *out += &render!("node/records.ts#fields", name, crossing, taken);
    let values = if record.fields.has_value() { ", values: Values<T>" } else { "" };
    let head = format!(
        "export const {reads} = {generic}([{names}]: {name}Fields{crossing}{values}): {name}{generic} =>"
    );
    let _ = match (later.is_empty(), renamed) {
        (true, None) => writeln!(out, "{head} data({{ {made} }});"),
        (true, Some((now, was))) => writeln!(out, "{head} formerly(data({{ {made} }}), {was:?}, {now});"),
        (false, _) => out.write_str(&render!(
            "node/records.ts#lazy_reader",
            head,
            late,
            made,
            name,
            generic,
            later,
            lazy
        )),
    };
}

fn field_of(surface: &Surface, field: &Member, is_value: bool) -> Option<Fielded> {
    let (name, kind) = (&field.name, field.kind.as_str());
    let camel = camel(name);
    let same = |kind: &str| (camel.clone(), kind.to_owned(), kind.to_owned(), camel.clone());
    let (name, kind, crosses, read) = match kind {
        _ if is_value && kind.starts_with("Option<") => {
            (camel.clone(), "T | undefined".to_owned(), "Content | undefined".to_owned(), camel)
        }
        _ if is_value => {
            (camel.clone(), "T".to_owned(), "Content".to_owned(), format!("values.decode({camel})"))
        }
        // Numbers that go on for ever.
        "u64" if ["revision", "generation", "version"].contains(&name.as_str()) => same("bigint"),
        "u64" => (camel.clone(), "number".to_owned(), "bigint".to_owned(), format!("Number({camel})")),
        "usize" | "u32" | "u8" => same("number"),
        "bool" => same("boolean"),
        "N" => same("N"),
        "String" | "EventId" | "Key" => same("string"),
        "Position" => same("Position"),
        "Option<EventId>" | "Option<String>" => same("string | undefined"),
        "Option<usize>" => same("number | undefined"),
        "Vec<String>" => same("string[]"),
        "Bytes" => same("Uint8Array"),
        "Vec<Bytes>" => same("Uint8Array[]"),
        "Headers" => same("[name: string, value: Uint8Array][]"),
        "Vec<Duration>" => {
            let read = format!("{camel}Ms.map((each) => Number(each) / 1e3)");
            (format!("{camel}Ms"), "number[]".to_owned(), "bigint[]".to_owned(), read)
        }
        "Vec<usize>" => same("number[]"),
        "Option<Deadline>" => same("Date | undefined"),
        "Duration" => {
            let name = format!("{camel}Ms");
            let read = format!("Number({name}) / 1e3");
            (name, "number".to_owned(), "bigint".to_owned(), read)
        }
        "Option<Duration>" => {
            let name = format!("{camel}Ms");
            let read = format!("{name} === undefined ? undefined : Number({name}) / 1e3");
            (name, "number | undefined".to_owned(), "bigint | undefined".to_owned(), read)
        }
        choice if surface.choices.contains_key(choice) => same(choice),
        _ if let Some(choice) =
            inside(kind, "Option").filter(|choice| surface.choices.contains_key(*choice)) =>
        {
            same(&format!("{choice} | undefined"))
        }
        record if surface.records.contains_key(record) => {
            // Its parameter is named by its type, so that it does not hide the function that reads it.
            let read = format!("{reader}({reader}Fields)", reader = lower(record));
            (camel, record.to_owned(), format!("{record}Fields"), read)
        }
        _ => {
            let of = inside(kind, "Vec")?;
            (camel.clone(), format!("{of}[]"), format!("{of}Fields[]"), format!("{camel}.map({})", lower(of)))
        }
    };
    Some(Fielded { name, kind, crosses, read })
}
