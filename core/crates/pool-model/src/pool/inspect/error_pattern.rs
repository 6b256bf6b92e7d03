//! The pattern of an error: what the errors of many tasks have in common when they have one cause.

/// The most characters of a pattern.
const LONGEST: usize = 200;

/// Stands for a part that differs from task to task.
const PLACEHOLDER: char = '…';

/// The first line of an error, with a placeholder for each word that has a digit or is an address. A status code
/// stays, because it tells causes apart.
#[must_use]
pub fn error_pattern(error: &str) -> String {
    let line = root_cause(headline(error));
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
    pattern.chars().take(LONGEST).collect::<String>().trim_end().to_owned()
}

/// The first line; of a group of Python's exceptions, that of its first member.
fn headline(error: &str) -> &str {
    let first = error.trim_start().lines().next().unwrap_or_default();
    if !first.contains("ExceptionGroup") {
        return first;
    }
    error.lines().find_map(|line| line.strip_prefix("with ")).unwrap_or(first)
}

/// The error of a step or a child without what its parents have put around it, so that all of them are in one group.
fn root_cause(mut line: &str) -> &str {
    while let Some((_, named)) = line.split_once("the checkpoint \"")
        && let Some((_, failure)) = named.split_once("\" has failed")
        && let Some((_, cause)) = failure.split_once(" with: ")
    {
        line = cause;
    }
    line
}

fn varies(word: &str) -> bool {
    word.contains(|letter: char| letter.is_ascii_digit() || letter == '@')
}

fn is_status(word: &str, before: &str) -> bool {
    let before = before.trim_end_matches([' ', ':', '=', '(']).to_lowercase();
    let is_announced = ["http", "status", "code", "error", "errno"].iter().any(|name| before.ends_with(name));
    is_announced && word.len() <= 3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_and_addresses_do_not_split_a_group_but_causes_do() {
        for (error, pattern) in [
            ("OSError: order 503 timed out after 2.5s.\n  at send", "OSError: order … timed out after …."),
            ("no mailbox 'ann@example.com' (7f3a-9c)", "no mailbox '…' (…)"),
            ("HTTP 503 from /orders/17", "HTTP 503 from …"),
            ("KeyError: 'größe'", "KeyError: 'größe'"),
            (
                "ConflictError: the checkpoint \"pay\" has failed: its task \"t.x\" was given up with: OSError: down",
                "OSError: down",
            ),
            ("", ""),
        ] {
            assert_eq!(error_pattern(error), pattern);
            assert_eq!(error_pattern(pattern), pattern);
        }
    }
}
