//! The imports of a generated file.

use std::fmt::Write as _;

/// The text of a file without the imports that it does not need.
pub(super) fn needed(text: &str, file: &str) -> String {
    let (imports, code): (Vec<&str>, Vec<&str>) = text.lines().partition(|line| line.starts_with("import "));
    let is_comment = |line: &&str| line.trim_start().starts_with(['*', '/']);
    let said: String = code.iter().filter(|line| !is_comment(line)).copied().collect::<Vec<_>>().join("\n");
    let (code, mut out) = (code.join("\n"), String::new());
    let is_used = |name: &str| {
        let name = name.trim().trim_start_matches("type ").trim_start_matches("* as ").trim();
        let mut words = said.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        words.any(|word| word == name)
    };
    let own = format!("\"./{file}.js\";");
    for import in imports.into_iter().filter(|import| !import.ends_with(&own)) {
        let Some((names, from)) = import.trim_start_matches("import ").rsplit_once(" from ") else {
            continue;
        };
        let kind = if names.starts_with("type ") { "type " } else { "" };
        let names = names.trim_start_matches("type ");
        let (open, close) = if names.starts_with('{') { ("{ ", " }") } else { ("", "") };
        let names: Vec<&str> =
            names.trim_matches(['{', '}']).split(',').filter(|name| is_used(name)).collect();
        if !names.is_empty() {
            let _ = writeln!(out, "import {kind}{open}{}{close} from {from}", names.join(","));
        }
    }
    let (first, rest) = code.split_once('\n').unwrap_or((&code, ""));
    format!("{first}\n\n{out}{rest}\n")
}
