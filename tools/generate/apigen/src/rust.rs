//! What the core of the bindings needs: the table of operations, and how their arguments are read.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;

use crate::docs::camel;
use crate::format::through;
use crate::go;
use crate::surface::{Choice, Field, Member, Object, Operation, Options, Record, Surface, Union, snake};
use crate::template::render;
use crate::types::Type;

/// The table of operations, and how arguments, options and records are read and shown.
pub(crate) fn surface(surface: &Surface, root: &Path) -> Result<String, String> {
    let mut out = render!("rust/generated.rs#head");
    out += &render!("rust/generated.rs#find");
    let _ = writeln!(out, "Some(match name {{");
    for (_, operation) in surface.operations() {
        let Operation { id, writes, local, .. } = operation;
        let begin = function(operation);
        let _ = writeln!(
            out,
            "{id:?} => &Operation {{ name: {id:?}, writes: {writes}, local: {local}, begin: {begin} }},"
        );
    }
    out.push_str("_ => return None,\n})\n}\n");
    out += "\n/// The operations that give a pool work.\n";
    let adding_work = surface.names_with("adds_work");
    let _ = writeln!(out, "pub const OPERATIONS_ADDING_WORK: &[&str] = &[{adding_work}];");
    for (object, operation) in surface.operations() {
        begin(&mut out, object, operation);
    }
    for (name, fields) in &surface.options {
        options(&mut out, name, fields, surface);
    }
    for object in &surface.objects {
        parts(&mut out, "part", object, &object.parts);
        parts(&mut out, "condition", object, &object.conditions);
    }
    surface.records.values().filter(|record| !record.path.is_empty()).for_each(|it| record(&mut out, it));
    surface.tagged.iter().for_each(|(name, union)| tagged(&mut out, name, union));
    for Choice { path, words, .. } in surface.choices.values() {
        let each = words.iter().map(|(word, _)| format!("({:?}, Self::{word}),", snake(word)));
        out += &render!("rust/generated.rs#words", path, words = each.collect::<String>());
    }
    formatted(&out, root)
}

/// The names by which errors know options, and that of the description.
pub(crate) fn names(surface: &Surface, root: &Path) -> Result<String, String> {
    let mut out =
        "//! @generated from `api/` by `make generate`: the names of options, and that of the description.\n"
            .to_owned();
    out += &render!("rust/generated.rs#schema", schema = surface.schema());
    spoken(&mut out, surface);
    formatted(&out, root)
}

/// The options whose names languages spell in their own way; what a URL has is the same everywhere.
fn spoken(out: &mut String, surface: &Surface) {
    let (mut times, mut others) = (BTreeSet::new(), BTreeSet::new());
    for (set, options) in &surface.options {
        for Field { name, kind, .. } in options.fields.iter().filter(|field| !field.is_scope()) {
            if matches!(kind, Type::All(_)) {
                // They are those of another set.
            } else if kind.is_time() {
                times.insert(name);
            } else if !surface.marks(set).has("verbatim") {
                others.insert(name);
            }
        }
    }
    let in_go = times.union(&others).map(|name| (name, go::function_name(surface, name)));
    let unusual: Vec<_> = in_go.filter(|(name, own)| *own != camel(&format!("_{name}"))).collect();
    let docs = "/// The options whose names in Go are more than a change of case.";
    let _ = writeln!(out, "\n{docs}\npub(crate) const GO_NAMES: &[(&str, &str)] = &{unusual:?};");
    for (name, docs, names) in [("TIMES", "that are times", times), ("NAMES", "that are none", others)] {
        let names: Vec<_> = names.into_iter().collect();
        let _ = writeln!(out, "\n/// The options {docs}.\npub(crate) const {name}: &[&str] = &{names:?};");
    }
}

/// A record as its fields cross, in their order.
fn record(out: &mut String, record: &Record) {
    let (any, of) = match &record.any {
        Some(any) => (format!("<{any}: Into<Self>>"), format!("{}<{any}>", record.path)),
        None => (String::new(), record.path.clone()),
    };
    *out += &render!("rust/generated.rs#record", any, of);
    for field in record.fields.shown() {
        let Member { name, kind, .. } = field;
        let _ = match record.fields.shape_of(field) {
            Some(shape) if kind.starts_with("Option<") => {
                writeln!(out, "of.{name}.map(|bytes| (bytes, of.{})).into(),", shape.name)
            }
            Some(shape) => writeln!(out, "(of.{name}, of.{}).into(),", shape.name),
            None if kind == "Bytes" => writeln!(out, "Self::Bytes(of.{name}),"),
            None if kind == "Vec<Bytes>" => {
                writeln!(out, "Self::List(of.{name}.into_iter().map(Self::Bytes).collect()),")
            }
            None if kind.starts_with("Vec<") => {
                writeln!(out, "Self::List(of.{name}.into_iter().map(Into::into).collect()),")
            }
            None => writeln!(out, "of.{name}.into(),"),
        };
    }
    out.push_str("])\n}\n}\n");
}

/// A record with several forms, as it crosses: the word of its form, and the fields of that.
fn tagged(out: &mut String, name: &str, union: &Union) {
    *out += &render!("rust/generated.rs#tagged", name);
    for (variant, form) in &union.variants {
        let names: Vec<&str> = form.fields.0.iter().map(|field| field.name.as_str()).collect();
        let pattern = if names.is_empty() { String::new() } else { format!("{{ {} }}", names.join(", ")) };
        let fields: String = names.iter().map(|name| format!(", {name}.into()")).collect();
        let _ =
            writeln!(out, "api::{name}::{variant} {pattern} => vec![{:?}.into(){fields}],", snake(variant));
    }
    out.push_str("})\n}\n}\n");
}

/// What reads one of several parts by its name.
fn parts(out: &mut String, what: &str, object: &Object, parts: &[Operation]) {
    let Some(first) = parts.first() else { return };
    *out += &render!("rust/generated.rs#parts", what, result = first.result);
    for part in parts {
        let (taken, given) = taken(part);
        let call = format!("api::{}::{}({})", object.name, part.function, given.join(", "));
        *out += &render!("rust/generated.rs#part", function = part.function, taken, call);
    }
    *out += &render!("rust/generated.rs#parts_end", what);
}

/// What takes the arguments of an operation, and their names.
fn taken(operation: &Operation) -> (String, Vec<&str>) {
    let (mut out, mut given) = (String::new(), Vec::new());
    for (name, kind) in &operation.arguments {
        let called = if kind.is_bare() { name.clone() } else { format!("the {name}") };
        let _ = writeln!(out, "let {name} = args.take({called:?})?;");
        given.push(name.as_str());
    }
    if operation.options.is_some() {
        out.push_str("let options = args.options()?;\n");
        given.push("options");
    }
    (out, given)
}

/// The name of the function that begins an operation.
fn function(operation: &Operation) -> String {
    operation.id.replace('.', "_")
}

fn begin(out: &mut String, object: Option<&Object>, operation: &Operation) {
    let on = if operation.on_object { "on" } else { "_" };
    let takes = !operation.arguments.is_empty() || operation.options.is_some();
    let args = if takes { "args" } else { "_" };
    let name = function(operation);
    let _ = writeln!(out, "\nfn {name}({on}: &Object, {args}: &mut Args) -> Result<Begun> {{");
    let of = object.map_or_else(|| "api".to_owned(), |object| format!("api::{}", object.name));
    if operation.on_object {
        let _ = writeln!(out, "let on: {of} = target(on)?;");
    }
    let (taken, given) = taken(operation);
    out.push_str(&taken);
    let callee = if operation.on_object { "on.".to_owned() } else { format!("{of}::") };
    let call = format!("{callee}{}({})", operation.function, given.join(", "));
    let _ = if operation.waits {
        writeln!(out, "Ok(waits({call}))")
    } else {
        writeln!(out, "Ok(Begun::Ready({call}?.into()))")
    };
    out.push_str("}\n");
}

fn options(out: &mut String, name: &str, options: &Options, surface: &Surface) {
    let _ = writeln!(out, "\nimpl Options for api::{name} {{");
    if !options.hidden.is_empty() {
        let _ = writeln!(out, "const HIDDEN: usize = {};", options.hidden.len());
    }
    let times = || surface.options.values().flat_map(|set| &set.fields).filter(|field| field.kind.is_time());
    let flags = surface.each(&options.fields).into_iter().filter(|field| field.kind.is_one("bool"));
    let flags: Vec<_> =
        flags.map(|flag| &flag.name).filter(|flag| times().any(|time| time.name == **flag)).collect();
    if !flags.is_empty() {
        let _ = writeln!(out, "const FLAGS: &'static [&'static str] = &{flags:?};");
    }
    let conditions = surface.marks(name).list("conditions");
    if !conditions.is_empty() {
        let _ = writeln!(out, "const CONDITIONS: &'static [&'static str] = &{conditions:?};");
    }
    out.push_str("const NAMES: &'static [(&'static str, Option<&'static str>)] = &[\n");
    for Field { name: field, kind, .. } in surface.each(&options.fields).into_iter().chain(&options.hidden) {
        let wanted = match kind {
            Type::Needed(inner) => format!("Some(<{} as Argument>::WANTED)", inner.name()),
            _ => "None".to_owned(),
        };
        let _ = writeln!(out, "({field:?}, {wanted}),");
    }
    *out += &render!("rust/generated.rs#read_options");
    for Field { name: field, kind, .. } in options.fields.iter().chain(&options.hidden) {
        let _ = match kind {
            Type::All(_) => writeln!(out, "{field}: Options::read(args)?,"),
            _ if kind.is_one("Duration") && surface.marks(&format!("{name}.{field}")).has("zero_matters") => {
                writeln!(out, "{field}: args.option(\"time left\")?,")
            }
            _ if kind.may_be_absent() => writeln!(out, "{field}: args.option({field:?})?,"),
            _ => writeln!(out, "{field}: args.take({field:?})?,"),
        };
    }
    out.push_str("})\n}\n}\n");
}

/// As rustfmt writes it.
pub(crate) fn formatted(code: &str, root: &Path) -> Result<String, String> {
    let mut rustfmt = Command::new("rustfmt");
    rustfmt.args(["--edition", "2024", "--emit", "stdout", "--config-path"]).arg(root.join("rustfmt.toml"));
    through(rustfmt, code)
}
