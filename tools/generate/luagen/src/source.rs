//! Lines of Lua, each with the place that it comes from.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex_lite::Regex;

/// Texts by their paths.
pub(crate) type Files = BTreeMap<String, String>;

const DIRECTIVE_PREFIX: &str = "--#";

/// A comment, a string, or a name with the dot or bracket in front of it. Strings in long brackets are not supported.
pub(crate) static TOKEN: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"--.*|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|<[A-Za-z][\w.]*>|\.\.+|\.?\w+"#));

pub(crate) fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

#[derive(Clone)]
pub(crate) struct Line<'a> {
    pub(crate) path: &'a str,
    pub(crate) number: usize,
    /// Without its comment, unless that is a directive.
    pub(crate) code: String,
}

pub(crate) fn lines<'a>(path: &'a str, text: &'a str) -> impl Iterator<Item = Line<'a>> {
    text.lines().zip(1..).map(move |(line, number)| Line {
        path,
        number,
        code: without_comment(line).to_owned(),
    })
}

fn without_comment(line: &str) -> &str {
    // Most lines have none, and the search for tokens is slow without optimisation.
    if !line.contains("--") || line.trim_start().starts_with(DIRECTIVE_PREFIX) {
        return line;
    }
    let comment = TOKEN.find_iter(line).find(|token| token.as_str().starts_with("--"));
    comment.map_or(line, |comment| line[..comment.start()].trim_end())
}

impl Line<'_> {
    /// The word and the argument of a directive.
    pub(crate) fn directive(&self) -> Option<(&str, &str)> {
        let directive = self.code.trim().strip_prefix(DIRECTIVE_PREFIX)?;
        Some(directive.split_once(' ').unwrap_or((directive, "")))
    }

    /// Other code at the same place.
    pub(crate) const fn with_code(&self, code: String) -> Self {
        Self { path: self.path, number: self.number, code }
    }

    pub(crate) fn error(&self, cause: &str) -> String {
        format!("core/crates/redis/lua/{}:{}: {cause}", self.path, self.number)
    }
}
