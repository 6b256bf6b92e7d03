//! Go's options: functions whose types say which calls take them, so that a wrong one does not compile.
//!
//! A field that several calls have is one function, whose result is an option of each of them. Types embed each other: what one
//! call takes, another with the same fields and more takes as well.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use std::process::Command;

use super::{about, pascal};
use crate::format::through;
use crate::surface::{Field, Operation, Surface, snake};
use crate::template::render;
use crate::types::Type;

/// Whether calls take this set as a struct. New sets are: each option function is a name in the whole package.
pub(crate) fn is_struct(surface: &Surface, set: &str) -> bool {
    let marks = surface.marks(set);
    // An option that has to be given is an argument.
    let optional = |it| surface.options(it).iter().all(|field| field.kind.may_be_absent());
    !marks.has("go_option") && !marks.is_by_hand("go") && surface.taking(set).any(optional)
}

/// An attribute of the function that all options of this name share.
fn mark<'a>(surface: &'a Surface, option: &str, name: &str) -> Option<&'a str> {
    let mut sets = surface.options.keys().filter(|set| surface.marks(set).has("go_option"));
    sets.find_map(|set| surface.marks(&format!("{set}.{option}")).get(name))
}

/// Types that have functions of their own: one for each place to start, and those written by hand.
const COMPOUND: &[&str] = &["Start", "Headers", "Defaults"];

/// What a place to start needs: what the function takes, and what crosses.
const PLACES: &[(&str, &str, &str)] = &[
    ("Behind", "id EventID", "string(id)"),
    ("Time", "at time.Time", "at.UnixMilli()"),
    ("Last", "events int", "events"),
];

/// A set of options that one or more calls take.
struct Set<'a> {
    name: &'a str,
    docs: &'a str,
    /// The type of its options.
    option: &'a str,
    fields: Vec<&'a Field>,
    /// The fields that count when sets are compared.
    compared: Vec<&'a str>,
}

impl Set<'_> {
    fn has(&self, field: &str) -> bool {
        self.fields.iter().any(|own| own.name == field)
    }

    /// Whether another set has all of its fields, and more; of two with the same, that of a store has more.
    fn is_within(&self, other: &Self) -> bool {
        let size = |set: &Self| (set.compared.len(), set.name);
        size(self) < size(other) && self.compared.iter().all(|field| other.has(field))
    }
}

/// The type of the options that a call takes one by one.
pub(super) fn taken_by(surface: &Surface, name: &str) -> Option<String> {
    surface.marks(name).get("go_option").map(str::to_owned)
}

/// The end of the comment of a call: its options. A function that several calls share can say only what it means for one of them.
pub(super) fn listed(surface: &Surface, operation: &Operation) -> String {
    if operation.options.as_ref().and_then(|set| taken_by(surface, set)).is_none() {
        return String::new();
    }
    let mut out = String::new();
    for field in surface.each(surface.options(operation)).into_iter().filter(|field| !field.is_scope()) {
        let functions = match field.kind.name() {
            "Start" => {
                let each = surface.starts.variants.iter().map(|(name, _)| format!("[From{name}]"));
                each.collect::<Vec<_>>().join(", ")
            }
            "Headers" => "[Header]".to_owned(),
            _ => format!("[{}]", own_name(surface, field)),
        };
        let item = about(&format!("{functions}:"), &field.docs).replace("// ", "//     ");
        out += &item.replacen("//     ", "//   - ", 1);
    }
    if out.is_empty() { out } else { format!("//\n// Options:\n{out}") }
}

/// The whole file.
pub(crate) fn options(surface: &Surface) -> Result<String, String> {
    let sets = sets(surface);
    let mut out = render!("go/file.go#head", source = "api", imports = "time");
    structures(&mut out, surface)?;
    sets.iter().for_each(|set| kind(&mut out, set, &sets));
    let mut made = BTreeSet::new();
    for field in sets.iter().flat_map(|set| &set.fields) {
        if made.insert(own_name(surface, field)) && !COMPOUND.iter().any(|kind| field.kind.is_one(kind)) {
            function(&mut out, surface, field, &sets)?;
        }
    }
    starts(&mut out, surface);
    through(Command::new("gofmt"), &out)
}

/// The functions that say where to start.
fn starts(out: &mut String, surface: &Surface) {
    for (name, place) in &surface.starts.variants {
        let word = snake(name);
        let (takes, given) = PLACES.iter().find(|(known, ..)| known == name).map_or_else(
            || ("", format!("{word:?}")),
            |(_, takes, given)| (*takes, format!("[]any{{{word:?}, {given}}}")),
        );
        let docs =
            about(&format!("From{name} starts"), &place.docs.replace(" (milliseconds since 1970)", ""));
        let _ =
            writeln!(out, "\n{docs}func From{name}({takes}) Choice {{ return option{{\"from\", {given}}} }}");
    }
}

/// Those that are given one by one.
fn sets(surface: &Surface) -> Vec<Set<'_>> {
    let mut sets: Vec<Set<'_>> = Vec::new();
    for (_, operation) in surface.operations().filter(|(_, operation)| operation.public) {
        let Some((name, options)) =
            operation.options.as_ref().and_then(|name| surface.options.get_key_value(name))
        else {
            continue;
        };
        let fields: Vec<&Field> =
            surface.each(&options.fields).into_iter().filter(|field| !field.is_scope()).collect();
        let Some(option) = surface.marks(name).get("go_option") else { continue };
        if !sets.iter().any(|other| other.option == option) {
            let names = fields.iter().map(|field| field.name.as_str());
            let compared = names.filter(|field| mark(surface, field, "opening_only").is_none()).collect();
            sets.push(Set { name, docs: &options.docs, option, fields, compared });
        }
    }
    sets
}

/// The type of the options of a set.
fn kind(out: &mut String, set: &Set<'_>, sets: &[Set<'_>]) {
    let name = set.option;
    let docs = about(&format!("{name} says"), set.docs);
    let _ = writeln!(out, "\n{docs}type {name} interface {{");
    let around: Vec<String> =
        sets.iter().filter(|other| set.is_within(other)).map(|other| format!("{}\n", other.option)).collect();
    out.push_str(if around.is_empty() { "anyOption\n" } else { "" });
    around.iter().for_each(|other| out.push_str(other));
    *out += &render!("go/options.go#interface_end", name);
}

pub(crate) fn function_name(surface: &Surface, option: &str) -> String {
    mark(surface, option, "go_name").map_or_else(|| pascal(option), str::to_owned)
}

/// The same, for a field that may have a function of its own: the result type of a released function cannot change.
pub(super) fn own_name(surface: &Surface, field: &Field) -> String {
    let set = surface.options.iter().find(|(_, set)| set.fields.iter().any(|own| std::ptr::eq(own, field)));
    let own = set.and_then(|(set, _)| surface.marks(&format!("{set}.{}", field.name)).get("go_own_name"));
    own.map_or_else(|| function_name(surface, &field.name), str::to_owned)
}

/// The function or the field of a struct that gives an option. A set that is written by hand has neither.
pub(crate) fn option_name(surface: &Surface, set: &str, field: &Field) -> Option<String> {
    if is_struct(surface, set) {
        return Some(format!("{set}.{}", pascal(&field.name)));
    }
    let name = match (field.kind.name(), taken_by(surface, set)?.as_str()) {
        ("Start", _) => "From…".to_owned(),
        ("Headers", "PublishOption") => "Header".to_owned(),
        ("Headers", _) => "TaskHeader".to_owned(),
        _ => own_name(surface, field),
    };
    Some(name)
}

/// Whether the function of an option is generic over the type of a sum.
pub(super) fn is_bound(surface: &Surface, option: &str) -> bool {
    mark(surface, option, "bound").is_some()
}

/// The function that makes an option.
fn function(out: &mut String, surface: &Surface, field: &Field, sets: &[Set<'_>]) -> Result<(), String> {
    let name = own_name(surface, field);
    let has_it = |set: &&Set<'_>| set.fields.iter().any(|other| own_name(surface, other) == name);
    let of: Vec<&Set<'_>> = sets.iter().filter(has_it).collect();
    let narrowest =
        of.iter().find(|set| of.iter().all(|other| set.name == other.name || set.is_within(other)));
    let result =
        mark(surface, &field.name, "go_option").or_else(|| Some(narrowest?.option)).ok_or_else(|| {
            format!("Go has no type for {}, which several calls have: name it by go_option", field.name)
        })?;
    let (takes, value) = taken(surface, field)
        .ok_or_else(|| format!("Go has no form for the option {}: teach go/options.rs", field.name))?;
    let docs = about(&format!("{name}:"), &field.docs);
    let _ = writeln!(
        out,
        "\n{docs}func {name}{}({takes}) {result} {{ return option{{{:?}, {value}}} }}",
        if is_bound(surface, &field.name) { "[N int | int64 | float64]" } else { "" },
        field.name
    );
    Ok(())
}

/// What a function takes, and what crosses.
fn taken(surface: &Surface, Field { name, kind, .. }: &Field) -> Option<(String, String)> {
    let has = |attribute| mark(surface, name, attribute).is_some();
    let (takes, value) = match kind {
        _ if kind.is_list() && kind.name() == "String" => {
            let items = mark(surface, name, "items").unwrap_or("patterns");
            return Some((format!("{items} ...string"), format!("listed({items})")));
        }
        _ if has("zero_matters") && kind.is_one("bool") => {
            let verb = name.split('_').next()?;
            return Some((format!("{verb} bool"), verb.to_owned()));
        }
        _ if has("bound") => ("sum N", "sum"),
        _ if has("lifetime") => ("d time.Duration", "unless(d, Forever)"),
        _ => by_type(kind)?,
    };
    Some((takes.to_owned(), value.to_owned()))
}

/// The same for an option without attributes.
fn by_type(kind: &Type) -> Option<(&'static str, &'static str)> {
    Some(match kind {
        Type::Many(inner) if inner.is_time() => ("pauses ...time.Duration", "listed(pauses)"),
        Type::Needed(inner) if inner.is_one("u64") => ("number uint64", "number"),
        Type::Optional(inner) | Type::Needed(inner) => return by_type(inner),
        Type::One(name) => match name.as_str() {
            "bool" => ("", "true"),
            "Duration" => ("d time.Duration", "d"),
            "Timestamp" => ("t time.Time", "t.UnixMilli()"),
            "String" => ("name string", "name"),
            "Value" => ("value []byte", "value"),
            "Serving" => ("other *Serving", "other.argument()"),
            "Ordering" => ("order Order", "string(order)"),
            "WhenBehind" => ("what Behind", "string(what)"),
            "CatchUp" => ("how CatchUp", "string(how)"),
            "Moves" => ("when Moves", "string(when)"),
            "Consistency" => ("level Consistency", "string(level)"),
            "Overlap" => ("how Overlap", "string(how)"),
            "f64" => ("factor float64", "factor"),
            "u64" | "usize" | "u32" | "u16" | "u8" => ("n int", "n"),
            _ => return None,
        },
        Type::Many(_) | Type::All(_) => return None,
    })
}

/// The options that are fields of one value: structs, and those of an event among others.
fn structures(out: &mut String, surface: &Surface) -> Result<(), String> {
    let of = |name: &str| surface.options.get(name).ok_or_else(|| format!("there are no {name}"));
    let (publish, batch) = (of("PublishOptions")?, of("BatchOptions")?);
    for (name, options) in surface.options.iter().filter(|(name, _)| is_struct(surface, name)) {
        structure(out, surface, name, &options.docs, "", &surface.each(&options.fields));
    }
    let own = |field: &&Field| !batch.fields.iter().any(|other| other.name == field.name);
    let docs = "An event of a batch or of a step, with options as [Stream.Publish] has them.";
    let has = "// Topic: the topic that it is published to.\nTopic string\n\
               // Payload: its value, which the codec of the stream encodes.\nPayload T\n";
    let own: Vec<_> = publish.fields.iter().filter(own).collect();
    structure(out, surface, "Message[T any]", docs, has, &own);
    Ok(())
}

fn structure(out: &mut String, surface: &Surface, name: &str, docs: &str, has: &str, fields: &[&Field]) {
    let _ = writeln!(out, "\n{}type {name} struct {{\n{has}", about(&format!("{}:", called(name)), docs));
    let mut body = String::new();
    let zero_matters = |field: &str| surface.marks(&format!("{name}.{field}")).has("zero_matters");
    for Field { name, kind, docs } in fields {
        let field = pascal(name);
        let (kind, given) = match super::written(kind) {
            _ if kind.is_one("Headers") => ("[]HeaderField", format!("listed(o.{field})")),
            _ if kind.is_one("Timestamp") => {
                ("time.Time", format!("unless(o.{field}.UnixMilli(), time.Time{{}}.UnixMilli())"))
            }
            word @ ("EventID" | "Mode" | "TaskState" | "WhenDown") => {
                (word, format!("unless(string(o.{field}), \"\")"))
            }
            "int" if zero_matters(name) => ("*int", format!("pointee(o.{field})")),
            "string" if zero_matters(name) => ("*string", format!("pointee(o.{field})")),
            "time.Duration" if zero_matters(name) => ("*time.Duration", format!("pointee(o.{field})")),
            "time.Duration" if matches!(kind, Type::Many(_)) => {
                ("[]time.Duration", format!("listed(o.{field})"))
            }
            "string" if matches!(kind, Type::Many(_)) => ("[]string", format!("listed(o.{field})")),
            "string" => ("string", format!("unless(o.{field}, \"\")")),
            "bool" => ("bool", format!("unless(o.{field}, false)")),
            kind => (kind, format!("unless(o.{field}, 0)")),
        };
        let _ = writeln!(out, "{}{field} {kind}", about(&format!("{field}:"), docs));
        let _ = writeln!(body, "given.add({name:?}, {given})");
    }
    let of = name.replace(" any", "");
    *out += &render!("go/options.go#struct_end", of, body);
}

/// The name of a type without its parameters.
fn called(name: &str) -> &str {
    name.split('[').next().unwrap_or(name)
}
