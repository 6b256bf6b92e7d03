//! The classes that Kotlin programs use. Each method names its operation, passes its arguments, and gives the answer its type.

mod classes;
mod interface;
mod kind;
mod layout;
mod records;
mod types;

use minijinja::Value;

use crate::docs::{Words, camel, paragraphs, spoken, wrapped};
use crate::surface::Surface;
use interface::{Field, Interface};

pub(crate) use types::class;

const FOLDER: &str = "bindings-kotlin/src/generated";

/// The width of a line of documentation.
const WIDTH: usize = 100;

/// The paths and the texts of the files.
pub(crate) fn files(surface: &Surface) -> Result<[(String, String); 3], String> {
    let all = Interface::new(surface)?;
    Ok([
        (format!("{FOLDER}/Classes.kt"), classes::classes(&all)?),
        (format!("{FOLDER}/Layout.kt"), layout::layout(surface)?),
        (format!("{FOLDER}/Records.kt"), records::records(&all)),
    ])
}

/// A list for a template.
fn each<T>(items: impl IntoIterator<Item = T>, view: impl FnMut(T) -> Value) -> Vec<Value> {
    items.into_iter().map(view).collect()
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
