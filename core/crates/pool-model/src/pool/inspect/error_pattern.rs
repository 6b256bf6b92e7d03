//! The pattern of an error: what the errors of many tasks have in common when they have one cause.

mod causes;
mod places;
#[cfg(test)]
mod tests;

use self::causes::{headline, innermost, without_checkpoints};
use self::places::without_places;

const MAX_LINE_CHARS: usize = 200;

/// Stands for a part that differs from task to task.
const PLACEHOLDER: char = '…';

/// Stands between the pattern of an error's first line and that of its cause.
const CAUSED_BY: &str = "; caused by ";

/// Ends a pattern that means only the errors without a cause.
const WITHOUT_CAUSE: &str = "; no cause given";

/// The first line of an error, and its innermost cause unless that line quotes it. Both have a placeholder for each path,
/// address and word with a digit. A status code stays, because it tells causes apart.
#[must_use]
pub fn error_pattern(error: &str) -> String {
    let line = without_checkpoints(headline(error));
    let first = line_pattern(line);
    match innermost(error).map(without_checkpoints).filter(|cause| !quotes(line, cause)) {
        Some(cause) => format!("{first}{CAUSED_BY}{}", line_pattern(&without_quoted_words(cause))),
        None => first,
    }
}

/// Whether a filter with this pattern means this error. A pattern without a cause means its first line with any cause, and
/// may have its paths and hosts: programs have stored such patterns of release 0.4.0.
#[must_use]
pub fn has_pattern(error: &str, typed: &str) -> bool {
    // People type the placeholder as three dots.
    let is = |typed: &str, pattern: &str| typed.replace("...", "…") == pattern.replace("...", "…");
    let pattern = error_pattern(error);
    if let Some(first_line) = typed.strip_suffix(WITHOUT_CAUSE) {
        return is(first_line, &pattern);
    }
    let with_places: String =
        without_numbers(without_checkpoints(headline(error))).chars().take(MAX_LINE_CHARS).collect();
    is(typed, &pattern) || is(typed, without_cause(&pattern)) || is(typed, with_places.trim_end())
}

/// The part of a pattern that stands for the first line.
#[must_use]
pub fn without_cause(pattern: &str) -> &str {
    pattern.split_once(CAUSED_BY).map_or(pattern, |(first_line, _)| first_line)
}

/// The pattern of the errors that have this first line and no cause.
#[must_use]
pub fn only_without_cause(first_line: &str) -> String {
    format!("{first_line}{WITHOUT_CAUSE}")
}

/// A long line loses its middle: Go and Python's `requests` name the cause at the end.
fn line_pattern(line: &str) -> String {
    let pattern = without_numbers(&without_places(line));
    let letters: Vec<char> = pattern.trim_end().chars().collect();
    if letters.len() <= MAX_LINE_CHARS {
        return letters.into_iter().collect();
    }
    let (start, end) = (&letters[..MAX_LINE_CHARS / 2 - 1], &letters[letters.len() - MAX_LINE_CHARS / 2..]);
    start.iter().chain(&[PLACEHOLDER]).chain(end).collect()
}

/// Whether a line has the message of a cause in it, as a wrapper's often does.
fn quotes(line: &str, cause: &str) -> bool {
    let message = cause.split_once(": ").map_or(cause, |(_, message)| message).trim();
    line.contains(if message.is_empty() { cause } else { message })
}

/// Python counts any exception that was being handled as a cause, such as a `KeyError` with a user's name.
fn without_quoted_words(cause: &str) -> String {
    let is_value = |part: &str| !part.is_empty() && !part.contains(' ');
    let parts: Vec<&str> = cause.split('\'').collect();
    let is_quoted = |at: usize| at % 2 == 1 && at + 1 < parts.len();
    let shown =
        parts.iter().enumerate().map(|(at, &part)| if is_quoted(at) && is_value(part) { "…" } else { part });
    shown.collect::<Vec<_>>().join("'")
}

fn without_numbers(line: &str) -> String {
    let is_in_word = |letter: char| letter.is_alphanumeric() || "-_.@/".contains(letter);
    let mut pattern = String::new();
    for piece in line.split_inclusive(|letter| !is_in_word(letter)) {
        let word = piece.trim_end_matches(|letter| !is_in_word(letter) || letter == '.');
        if varies(word) && !is_status(word, &pattern) {
            pattern.push(PLACEHOLDER);
            pattern.push_str(&piece[word.len()..]);
        } else {
            pattern.push_str(piece);
        }
    }
    pattern
}

fn varies(word: &str) -> bool {
    word.contains(|letter: char| letter.is_ascii_digit() || letter == '@')
}

fn is_status(word: &str, before: &str) -> bool {
    let before = before.trim_end_matches([' ', ':', '=', '(']);
    word.len() <= 3 && ends_with_any(before, &["http", "status", "code", "error", "errno"])
}

/// In upper or lower case.
fn ends_with_any(text: &str, endings: &[&str]) -> bool {
    let last_bytes = |count: usize| &text.as_bytes()[text.len().saturating_sub(count)..];
    endings.iter().any(|ending| last_bytes(ending.len()).eq_ignore_ascii_case(ending.as_bytes()))
}
