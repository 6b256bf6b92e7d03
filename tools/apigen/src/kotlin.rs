//! The classes that Kotlin programs use. They add codecs, named arguments and documentation to what uniffi generates.

mod classes;
mod records;
mod types;

use crate::docs::{Words, camel, paragraphs, spoken, wrapped};
use crate::uniffi::interface::{Field, Interface};

pub(crate) use types::class;

const FOLDER: &str = "bindings-kotlin/src/generated";

/// The width of a line of documentation.
const WIDTH: usize = 100;

/// The paths and the texts of the files.
pub(crate) fn files(all: &Interface<'_>) -> Result<[(String, String); 2], String> {
    Ok([
        (format!("{FOLDER}/Classes.kt"), classes::classes(all)?),
        (format!("{FOLDER}/Records.kt"), records::records(all)),
    ])
}

struct Kotlin;

impl Words for Kotlin {
    fn error(&self, kind: &str) -> String {
        format!("[PonosException.{kind}]")
    }

    fn name(&self, name: &str) -> String {
        format!("`{}`", camel(name))
    }

    fn heading(&self, name: &str) -> String {
        format!("{name}:")
    }
}

/// The lines of a KDoc comment.
fn docs(text: &str) -> Vec<String> {
    docs_with(text, &[])
}

fn docs_with(text: &str, parameters: &[Field]) -> Vec<String> {
    let mut parts: Vec<_> = paragraphs(text, &Kotlin).iter().map(|part| wrapped(part, WIDTH)).collect();
    let tag = |it: &Field| {
        wrapped(&format!("@param {} {}", types::parameter_name(it), spoken(&it.docs, &Kotlin)), WIDTH)
    };
    parts.push(parameters.iter().filter(|it| !it.docs.is_empty()).flat_map(tag).collect());
    parts.retain(|lines| !lines.is_empty());
    // Kotlin's comments nest, so a pattern must neither begin nor end one.
    parts
        .join(&String::new())
        .iter()
        .map(|line| line.replace("/*", "/&#42;").replace("*/", "&#42;/"))
        .collect()
}
