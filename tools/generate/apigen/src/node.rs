//! Node: classes that check nothing and decide nothing, their options and what they give, with types and documentation.

mod calls;
mod feeds;
mod format;
mod forms;
mod functions;
mod imports;
mod kinds;
mod library;

mod options;
mod records;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use minijinja::Value;

use crate::docs::{Words, camel, paragraphs, wrapped};
use crate::format::through;
use crate::surface::{Field, Surface, snake};
use crate::template::render;
use crate::types::Type;
use crate::{Written, classes};

pub(crate) use library::library;

/// The longest line of a comment, without its indentation and star.
const WIDTH: usize = 106;

/// Node's words; times have their unit in their name.
#[derive(Default)]
struct Node(BTreeSet<String>);

impl Words for Node {
    fn error(&self, kind: &str) -> String {
        format!("`{}`", snake(kind))
    }

    fn name(&self, name: &str) -> String {
        // What a URL has is the same everywhere.
        if name == "max_value" {
            return format!("`{name}`");
        }
        let name = if name == "None" { "undefined" } else { name };
        format!("`{}{}`", camel(name), if self.0.contains(name) { "Ms" } else { "" })
    }

    fn heading(&self, name: &str) -> String {
        if name == "Deprecated" { "@deprecated".to_owned() } else { format!("*{name}*:") }
    }
}

/// The folder of the generated files.
pub(crate) const FOLDER: &str = "bindings-node/ts/generated";

/// All files. Each class has one of its own, so that none needs another in a cycle.
pub(crate) fn files(surface: &Surface, root: &Path) -> Result<Vec<Written>, String> {
    let (words, all) = (&words(surface), classes::all(surface));
    let classes: Value =
        all.iter().filter(|class| !calls::is_extended(class)).map(|class| class.name).collect();
    let feeds: Value = surface.objects.iter().filter(|it| it.item().is_some()).map(|it| &it.name).collect();
    let functions: Vec<_> = surface.entry_points().map(|it| camel(&it.function)).collect();
    let head =
        render!("node/file.ts#calls", classes, feeds, choices = Value::from_iter(surface.choices.keys()));
    let (options, of_handlers) = options::options(words, surface);
    let files = [
        ("exports", render!("node/file.ts#exports", classes, functions)),
        ("feeds", head.clone() + &feeds::feeds(words, surface, root)),
        ("format", format::format(surface)),
        ("functions", head.clone() + &functions::functions(words, surface, root)),
        ("handler_options", of_handlers),
        ("heads", format::heads(surface)?),
        ("kinds", render!("node/file.ts#kinds") + &kinds::kinds(words, surface, root)),
        ("options", options),
        ("records", records::records(words, surface)?),
        ("words", records::words(words, surface)),
    ];
    let mut files = files.map(|(name, text)| (name.to_owned(), text)).to_vec();
    for class in &all {
        let mut text = head.clone();
        calls::write(&mut text, words, surface, class, root)?;
        files.push((class.name.to_lowercase() + if calls::is_extended(class) { "_calls" } else { "" }, text));
    }
    let finished = |(name, text): Written| {
        Ok((format!("{FOLDER}/{name}.ts"), formatted(&imports::needed(&text, &name), &name, root)?))
    };
    files.into_iter().map(finished).collect()
}

/// Node's words for what this surface has.
fn words(surface: &Surface) -> Node {
    let fields = surface.options.values().flat_map(|options| &options.fields);
    Node(fields.filter(|field| field.kind.is_time()).map(|field| field.name.clone()).collect())
}

/// As biome writes it.
fn formatted(text: &str, name: &str, root: &Path) -> Result<String, String> {
    let package = root.join("bindings-node");
    let mut biome = Command::new(package.join("node_modules/.bin/biome"));
    biome.args(["check", "--write", &format!("--stdin-file-path=ts/{name}.ts")]).current_dir(package);
    through(biome, text).map_err(|error| format!("{error}; make generate installs biome"))
}

/// A type's name as that of a function.
fn lower(name: &str) -> String {
    let mut letters = name.chars();
    letters.next().map(|first| first.to_lowercase().chain(letters).collect()).unwrap_or_default()
}

fn generic(fields: &[&Field]) -> &'static str {
    if fields.iter().any(|field| field.kind.has_value()) { "<T>" } else { "" }
}

/// A comment with a text and, perhaps, an example.
fn comment(words: &Node, indentation: &str, text: &str, example: Option<&str>) -> String {
    let mut lines: Vec<String> = Vec::new();
    for paragraph in paragraphs(text, words) {
        if !lines.is_empty() && !paragraph.starts_with("*C") {
            lines.push(String::new());
        }
        lines.extend(wrapped(&paragraph, WIDTH));
    }
    if let Some(example) = example {
        lines.extend(["", "@example"].map(str::to_owned));
        lines.extend(example.trim_end().lines().map(str::to_owned));
    }
    if let [line] = &lines[..] {
        return format!("{indentation}/** {line} */\n");
    }
    let lines = lines.iter().map(|line| format!("{indentation} * {line}").trim_end().to_owned());
    format!("{indentation}/**\n{}\n{indentation} */\n", lines.collect::<Vec<_>>().join("\n"))
}

/// A name with its unit.
pub(crate) fn named(name: &str, kind: &Type) -> String {
    format!("{}{}", camel(name), if kind.is_time() { "Ms" } else { "" })
}

/// A type as it is written.
fn written(surface: &Surface, kind: &Type) -> String {
    match kind {
        Type::One(name) => match name.as_str() {
            "String" | "EventId" | "File" => "string",
            "Value" => "T",
            "Bytes" => "Uint8Array",
            "bool" => "boolean",
            "i64" | "u64" | "Sum" => "bigint | number",
            "Timestamp" => "Date | number",
            "Start" => "StreamStart",
            "Headers" => "EventHeaders",
            "Defaults" => "Readonly<Record<string, KindOptions>>",
            "Message" => "Message<T>",
            "Asker" => "StreamEvent<unknown>",
            "Payloads" => "Readonly<Record<string, T>> | ReadonlyMap<string, T>",
            "Serving" => "Serving",
            "Step" => "Step",
            "Take" => "Take",
            choice if surface.choices.contains_key(choice) => choice,
            _ => "number",
        }
        .to_owned(),
        Type::Optional(inner) | Type::Needed(inner) => written(surface, inner),
        Type::Many(inner) => format!("Iterable<{}>", written(surface, inner)),
        Type::All(name) => name.clone(),
    }
}
