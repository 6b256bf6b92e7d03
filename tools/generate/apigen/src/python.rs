//! Python: classes and functions that check nothing and decide nothing, with their types and their documentation.

mod calls;
mod classes;
mod errors;
mod feeds;
mod form;
mod functions;
mod native;
mod options;
mod records;
mod starts;
mod stubs;

use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;

use self::form::Form;
use crate::Written;
use crate::docs::{Words, paragraphs, spoken, wrapped};
use crate::format::through;
use crate::surface::{Field, Member, Members, Surface};
use crate::template::render;
use crate::types::{Type, inside};

pub(crate) use native::native;

/// The longest line of a docstring: what the formatter allows, without the indentation.
const WIDTH: usize = 112;

/// How a place of a stream is written.
const PLACES: &str = " `\"first\"`, `\"end\"`, a `datetime` with a time zone, `{\"behind\": id}`, `{\"time\": seconds since 1970}` or \
     `{\"last\": number}`.";

/// The package. Generated modules lie among its others, because type checkers and tracebacks show the path of a definition.
const FOLDER: &str = "bindings-python/python/ponos";

/// All modules: those that both forms share, and those of each.
pub(crate) fn files(surface: &Surface, root: &Path) -> Result<Vec<Written>, String> {
    let file = |name: &str, text: String| {
        let path = format!("{FOLDER}/{name}.py");
        formatted(&text, &path, root).map(|text| (path, text))
    };
    let [asyncio, sync] = [false, true].map(|is_sync| Form { surface, root, is_sync });
    let writes: Vec<_> =
        surface.operations().filter(|(_, it)| it.writes).map(|(_, it)| it.id.clone()).collect();
    let mut files = vec![
        file("errors", errors::errors(surface)?)?,
        file("local", classes::local(asyncio)?)?,
        file("options", options::options(surface))?,
        file("records", records::records(surface)?)?,
        file("starts", starts::starts(surface))?,
        file("write_operations", render!("python/write_operations.py", writes))?,
    ];
    let (read_ahead, _) = surface.layout.sizes.get("READ_AHEAD").ok_or("layout.rs has no READ_AHEAD")?;
    for (folder, io) in [("", asyncio), ("sync/", sync)] {
        for (name, text) in [
            ("feed", render!("python/feed.py", io, read_ahead)),
            ("functions", functions::functions(io)),
            ("calls", classes::objects(io)?),
        ] {
            files.push(file(&format!("{folder}{name}"), text)?);
        }
    }
    for (name, text) in stubs::stubs(surface, root)? {
        let path = format!("{FOLDER}/{name}.pyi");
        files.push((path.clone(), formatted(&text, &path, root)?));
    }
    Ok(files)
}

struct Python;

impl Words for Python {
    fn error(&self, kind: &str) -> String {
        format!("`{kind}Error`")
    }

    fn name(&self, name: &str) -> String {
        format!("`{}`", spelled(name))
    }

    fn heading(&self, name: &str) -> String {
        format!("{name}:")
    }
}

/// Python has another meaning for one of the names.
fn spelled(name: &str) -> &str {
    if name == "from" { "from_" } else { name }
}

/// As ruff writes it, without the imports that nobody needs.
fn formatted(text: &str, name: &str, root: &Path) -> Result<String, String> {
    let mut text = text.to_owned();
    for arguments in [&["check", "--fix-only", "--select=F401,I,RUF022"][..], &["format"]] {
        let mut ruff = Command::new(root.join(".venv/bin/ruff"));
        ruff.args(arguments).args(["--quiet", "--no-cache", "--config"]).arg(root.join("ruff.toml"));
        ruff.args([&format!("--stdin-filename={name}"), "-"]);
        text = through(ruff, &text).map_err(|error| format!("{error}; make generate installs ruff"))?;
    }
    Ok(text)
}

/// A docstring with its quotes; what stands behind the first line is indented.
fn docstring(text: &str, options: &[&Field], example: Option<&str>, indentation: &str) -> String {
    let mut text = documentation(text, options, indentation).trim_start().to_owned();
    if let Some(example) = example {
        let inner = format!("\n{indentation}    ");
        let _ = write!(text, "\n{inner}{}", example.trim_end().replace('\n', &inner));
    }
    let end = if text.contains('\n') { format!("\n{indentation}") } else { String::new() };
    format!("\"\"\"{text}{end}\"\"\"")
}

/// A text as a docstring has it: what it does, its options, and then its errors, consistency and cost, a line each.
fn documentation(text: &str, options: &[&Field], indentation: &str) -> String {
    let is_part =
        |text: &String| ["Errors:", "Consistency:", "Cost:"].iter().any(|part| text.starts_with(part));
    let (parts, about): (Vec<_>, Vec<_>) = paragraphs(text, &Python).into_iter().partition(is_part);
    let lines = |paragraphs: Vec<String>| {
        let lines = paragraphs.iter().flat_map(|text| wrapped(text, WIDTH - 2));
        lines.map(|line| format!("{indentation}{line}")).collect::<Vec<_>>().join("\n")
    };
    let mut texts: Vec<String> = about.into_iter().map(|paragraph| lines(vec![paragraph])).collect();
    texts.extend([arguments(options, indentation), lines(parts)]);
    texts.retain(|text| !text.is_empty());
    texts.join("\n\n")
}

/// The section `Args`, which editors read. For a keyword, Pyright shows one line: the first that has its name before a colon or a
/// bracket. So an option has one line however long, and `after` stands before `retry_after`.
fn arguments(options: &[&Field], indentation: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for option in options {
        let name = spelled(&option.name);
        let hides =
            |line: &String| line.contains(&format!("{name}: ")) || line.contains(&format!("{name} ("));
        let at = lines.iter().position(hides).unwrap_or(lines.len());
        lines.insert(at, format!("{indentation}    {name}: {}", spoken(&meaning(option), &Python)));
    }
    if lines.is_empty() { String::new() } else { format!("{indentation}Args:\n{}", lines.join("\n")) }
}

/// The doc of an option, with its unit or its forms.
fn meaning(Field { kind, docs, .. }: &Field) -> String {
    let unit = if kind.is_time() { " In seconds." } else { "" };
    let places = if kind.is_one("Start") { PLACES } else { "" };
    let (about, default) = docs.split_at(docs.find("Default").unwrap_or(docs.len()));
    format!("{}{unit}{places} {default}", about.trim_end()).trim_end().to_owned()
}

/// An option that only Python has, for a docstring.
fn own_option(name: &str, docs: &str) -> Field {
    Field { name: name.to_owned(), kind: Type::One("String".to_owned()), docs: docs.to_owned() }
}

/// The words of a choice, as a type.
fn literal(surface: &Surface, choice: &str) -> Option<String> {
    let names = surface.choices.get(choice)?.names();
    Some(format!("Literal[{}]", names.iter().map(|name| format!("{name:?}")).collect::<Vec<_>>().join(", ")))
}

/// The type of an argument as it is written.
fn annotation(surface: &Surface, kind: &Type) -> String {
    let inner = |inner| annotation(surface, inner);
    match kind {
        Type::One(name) => match name.as_str() {
            "String" | "EventId" => "str".to_owned(),
            "File" => "str | PathLike[str]".to_owned(),
            "Value" => "V".to_owned(),
            "Bytes" => "bytes".to_owned(),
            "bool" => "bool".to_owned(),
            "f64" => "float".to_owned(),
            "Duration" => "float | timedelta".to_owned(),
            "Timestamp" => "float | datetime".to_owned(),
            "Start" => "Start".to_owned(),
            "Headers" => "Headers | None".to_owned(),
            "Defaults" => "Mapping[str, KindOptions] | None".to_owned(),
            "Message" => "Message[V]".to_owned(),
            "Payloads" => "Mapping[str, V]".to_owned(),
            "Serving" => "Serving[Any]".to_owned(),
            "Step" => "Step".to_owned(),
            "Take" => "tuple[Limiter, str] | tuple[Limiter, str, int]".to_owned(),
            "Asker" => "StreamEvent[Any]".to_owned(),
            choice => literal(surface, choice).unwrap_or_else(|| "int".to_owned()),
        },
        Type::Optional(of) | Type::Needed(of) if of.is_value() => "V | NotGiven".to_owned(),
        Type::Optional(of) | Type::Needed(of) => format!("{} | None", inner(of)),
        Type::Many(of) if of.is_one("String") => "Topics".to_owned(),
        Type::Many(of) => format!("Iterable[{}]", inner(of)),
        Type::All(name) => name.clone(),
    }
}

fn default(kind: &Type) -> &'static str {
    match kind {
        Type::Optional(inner) | Type::Needed(inner) if inner.is_value() => " = ...",
        Type::Optional(_) | Type::Needed(_) => " = None",
        Type::Many(inner) if inner.is_one("Message") => "",
        Type::Many(_) => " = ()",
        Type::One(name) if name == "Headers" || name == "Defaults" => " = None",
        Type::One(name) if name == "bool" => " = False",
        Type::One(name) if name == "Sum" => " = 1",
        Type::One(_) | Type::All(_) => "",
    }
}

/// How a value crosses.
fn sent(name: &str, kind: &Type) -> String {
    let name = spelled(name);
    match kind {
        Type::One(kind) => match kind.as_str() {
            "Value" => format!("self._encode({name})"),
            "File" => format!("{name} and fspath({name})"),
            // Its headers say who has asked. The core refuses what is no event.
            "Asker" => format!("list({name}.headers.items()) if hasattr({name}, \"headers\") else {name}"),
            "Payloads" => format!("[[key, self._encode(payload)] for key, payload in {name}.items()]"),
            "Serving" => format!("getattr({name}, \"_handle\", {name})"),
            "Step" => format!("getattr({name}, \"_parts\", {name})"),
            _ => name.to_owned(),
        },
        Type::Optional(inner) | Type::Needed(inner) => match &**inner {
            Type::One(kind) if kind == "Value" => format!("given({name}, self._encode)"),
            inner => sent(name, inner),
        },
        Type::Many(inner) if inner.is_time() => format!("list({name})"),
        Type::Many(inner) if inner.is_one("Message") => format!("packed({name}, self._encode)"),
        Type::Many(inner) if inner.is_one("Take") => format!("with_handles({name})"),
        Type::Many(inner) if inner.is_value() => {
            format!("encode_all(self._encode, {name})")
        }
        _ => name.to_owned(),
    }
}

/// What is taken by name, as parameters.
fn named(surface: &Surface, options: &[&Field], default: impl Fn(&Type) -> &'static str) -> Vec<String> {
    let each = |Field { name, kind, .. }: &&Field| {
        format!("{}: {}{}", spelled(name), annotation(surface, kind), default(kind))
    };
    options.iter().map(each).collect()
}

/// The same on its way to the core: in a list, because one of them may be a record itself.
fn listed(options: &[&Field]) -> String {
    let each = options.iter().map(|Field { name, kind, .. }| sent(name, kind));
    format!("[{}]", each.collect::<Vec<_>>().join(", "))
}

/// The type of a field of what is given, as the core or the description writes it.
fn given(surface: &Surface, kind: &str) -> Option<String> {
    if let Some(of) = inside(kind, "Option") {
        return Some(format!("{} | None", given(surface, of)?));
    }
    if let Some(of) = inside(kind, "Vec") {
        return Some(format!("list[{}]", given(surface, of)?));
    }
    if surface.records.contains_key(kind) {
        return Some(kind.to_owned());
    }
    let known = match kind {
        "&str" | "String" | "EventId" => "str",
        "u64" | "u32" | "u8" | "usize" => "int",
        "bool" => "bool",
        "Duration" | "Deadline" | "Moment" => "float",
        "Bytes" => "bytes",
        "Headers" => "dict[str, bytes]",
        "Value" => "V",
        "N" => "N",
        choice => return literal(surface, choice),
    };
    Some(known.to_owned())
}

/// The type of a field among others, one of which may say how its bytes are read.
fn field_of(surface: &Surface, fields: &Members, field: &Member) -> Result<String, String> {
    let found = match fields.shape_of(field) {
        Some(_) if field.kind.starts_with("Option<") => Some("V | None".to_owned()),
        Some(_) => Some("V".to_owned()),
        None => given(surface, &field.kind),
    };
    found.ok_or_else(|| format!("Python has no form for {} of {}: teach python.rs", field.kind, field.name))
}
