//! Reads `bindings-core/src/api`, the description of the public surface, and writes what follows from it.
//!
//! `apigen` writes; `apigen --check` writes nothing and ends with 1 if a file is not as it would be. What is wrong in the
//! description is said with its file and line, and nothing is written.
#![allow(clippy::print_stdout, reason = "a program prints")]

mod check;
mod classes;
mod composites;
mod docs;
mod drivers;
mod format;
mod go;
mod header;
mod kotlin;
mod layout;
mod marks;
mod names;
mod node;
mod option_tables;
mod python;
mod read;
mod records;
mod rust;
mod surface;
mod template;
mod types;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

use crate::names::Names;
use crate::surface::Surface;

/// Where the description is.
const DESCRIPTION: &str = "bindings-core/src/api";

/// Where the scenarios are, which all languages run.
const SCENARIOS: &str = "tests/spec";

/// A file that is written, and what it holds.
type Written = (String, String);

fn main() -> ExitCode {
    let check = std::env::args().any(|argument| argument == "--check");
    let root = std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned());
    // Whole, because formatters run in folders of their own.
    let root = std::path::absolute(&root).unwrap_or_else(|_| root.into());
    match run(&root, check) {
        Ok(said) => {
            println!("{said}");
            ExitCode::SUCCESS
        }
        Err(wrong) => {
            println!("{}", wrong.join("\n"));
            ExitCode::FAILURE
        }
    }
}

fn run(root: &Path, check: bool) -> Result<String, Vec<String>> {
    let surface = read::folder(root, DESCRIPTION)?;
    has_scenarios(root, &surface)?;
    let files = files(&surface, root).map_err(|wrong| vec![wrong])?;
    let mut stale = leftovers(root, &files);
    for (path, text) in files {
        let path = root.join(path);
        if std::fs::read_to_string(&path).is_ok_and(|known| known == text) {
            continue;
        }
        if check {
            stale.push(format!("{} is not what the description says: run make generate", path.display()));
        } else {
            let folder = path.parent().map_or(Ok(()), std::fs::create_dir_all);
            folder
                .and_then(|()| std::fs::write(&path, text))
                .map_err(|error| vec![format!("{}: {error}", path.display())])?;
        }
    }
    let operations = surface.operations().count();
    if stale.is_empty() {
        Ok(format!("{operations} operations of {} objects", surface.objects.len()))
    } else {
        Err(stale)
    }
}

/// The sources in Node's folder of generated code that are not generated, or not any more.
fn leftovers(root: &Path, files: &[Written]) -> Vec<String> {
    let paths: BTreeSet<_> = files.iter().map(|(path, _)| root.join(path)).collect();
    let found =
        std::fs::read_dir(root.join(node::FOLDER)).into_iter().flatten().flatten().map(|entry| entry.path());
    let sources = found.filter(|path| path.extension().is_some_and(|it| it == "ts"));
    sources
        .filter(|path| !paths.contains(path))
        .map(|path| format!("{} is not generated: delete or move it", path.display()))
        .collect()
}

/// Each operation has a scenario that all languages run.
fn has_scenarios(root: &Path, surface: &Surface) -> Result<(), Vec<String>> {
    let unread = |error: std::io::Error| vec![format!("{SCENARIOS}: {error}")];
    let mut steps = String::new();
    for file in std::fs::read_dir(root.join(SCENARIOS)).map_err(unread)? {
        let path = file.map_err(unread)?.path();
        if path.is_file() {
            steps += &std::fs::read_to_string(path).map_err(unread)?;
        }
    }
    let lacks = |id: &str| !steps.contains(&format!("\"do\": \"{id}\""));
    let lacking = surface.operations().filter(|(_, operation)| operation.public && lacks(&operation.id));
    let wrong: Vec<String> = lacking
        .map(|(_, it)| format!("{}: {} has no scenario: no step in {SCENARIOS} does it", it.place, it.id))
        .collect();
    if wrong.is_empty() { Ok(()) } else { Err(wrong) }
}

/// All that is written.
fn files(surface: &Surface, root: &Path) -> Result<Vec<Written>, String> {
    let names = Names::read(surface, root)?;
    let packages = python::files(surface, root)?.into_iter().chain(node::files(surface, root)?);
    let packages = packages.chain(kotlin::files(surface)?);
    let others = [
        ("bindings-core/src/generated.rs", rust::surface(surface, root)?),
        ("bindings-core/src/names.rs", rust::names(surface, root)?),
        ("bindings-python/src/data.rs", python::native(surface, root)?),
        ("bindings-node/ts/library.ts", node::library(root)?),
        ("bindings-go/calls_gen.go", go::calls(surface)?),
        ("bindings-go/format_gen.go", go::format(surface)?),
        ("bindings-go/options_gen.go", go::options(surface)?),
        ("bindings-go/records_gen.go", go::records(surface)?),
        (header::FILE, header::text(root)?),
        ("tests/programs/drivers/go/options.go", go::driver(surface)?),
        ("docs/api.md", names.page()),
        ("docs/reference/options.md", option_tables::page(surface)),
        ("tests/programs/drivers/operations.json", drivers::table(surface, &names)),
    ];
    Ok(packages.chain(others.map(|(path, text)| (path.to_owned(), text))).collect())
}
