//! Generates the scripts of the Redis engine from their Lua sources.
//!
//! Each source file that no other one includes is a script. [`link`] joins its files, and [`names`] replaces the
//! names that Rust defines. `docs/internals/redis.md` describes both for those who write Lua.

mod link;
mod names;
mod source;
mod state;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{fs, io};

use crate::names::Names;
use crate::source::{Files, Line};

/// The engine puts a script's flags in the place of this line, so a server counts lines as the file does.
const FIRST_LINE: &str = "-- @generated from core/crates/redis/lua by `make generate`; do not edit.\n";

fn main() -> ExitCode {
    match write_scripts() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn write_scripts() -> Result<(), Box<dyn std::error::Error>> {
    let scripts = generate(&read_folder("lua")?)?;
    let output = folder("generated");
    fs::create_dir_all(&output)?;
    let existing = read_folder("generated")?;
    for name in existing.keys().filter(|name| !scripts.contains_key(*name)) {
        fs::remove_file(output.join(name))?;
    }
    // An unchanged file keeps its time, so that cargo builds nothing again.
    for (name, text) in scripts.iter().filter(|(name, text)| existing.get(*name) != Some(text)) {
        fs::write(output.join(name), text)?;
    }
    Ok(())
}

/// A folder of the Redis engine's crate.
fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../core/crates/redis").join(name)
}

fn read_folder(name: &str) -> io::Result<Files> {
    let mut files = BTreeMap::new();
    let mut prefixes = vec![String::new()];
    while let Some(prefix) = prefixes.pop() {
        for entry in fs::read_dir(folder(name).join(&prefix))? {
            let entry = entry?;
            let path = format!("{prefix}{}", entry.file_name().display());
            if entry.file_type()?.is_dir() {
                prefixes.push(path + "/");
            } else if path.ends_with(".lua") {
                files.insert(path, fs::read_to_string(entry.path())?);
            }
        }
    }
    Ok(files)
}

/// The scripts by their file names, or a message that begins with a source file and line.
fn generate(sources: &Files) -> Result<Files, String> {
    let names = Names::of_all_scripts();
    let lines = sources.iter().flat_map(|(path, text)| source::lines(path, text));
    let included: BTreeSet<_> = lines.filter_map(|line| Some(line.directive()?.1.to_owned())).collect();
    let mut scripts = Files::new();
    for path in sources.keys().filter(|path| !included.contains(*path) && *path != link::PRELUDE) {
        scripts.insert(path.replace('/', "."), with_line_markers(&link::script(path, sources, &names)?));
    }
    Ok(scripts)
}

/// A marker names the origin of the next line. By these, the engine finds the source of a line in an error.
fn with_line_markers(lines: &[Line<'_>]) -> String {
    let mut script = FIRST_LINE.to_owned();
    let mut expected = ("", 0);
    for line in lines {
        if (line.path, line.number) != expected {
            // An empty line only keeps the count right, and the next marker does that too.
            if line.code.is_empty() {
                continue;
            }
            script += &format!("{}{}:{}\n", names::constants::LINE_MARKER, line.path, line.number);
        }
        script += &line.code;
        script.push('\n');
        expected = (line.path, line.number + 1);
    }
    script
}
