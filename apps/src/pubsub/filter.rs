//! Filters, and which topics they match.

use bytes::Bytes;
use ponos::{Error, Result};

/// The longest topic with levels, as for streams; and the longest one of any bytes.
const PATH: usize = 255;
const RAW: usize = 4_096;

/// A choice of topics.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Filter {
    /// Levels with dots between them, as in `orders.*.created`: `*` stands for one level and `>`, as the last, for one or more.
    Topics(String),
    /// The one topic with these bytes.
    Exact(Bytes),
    /// A pattern as Redis has it, with `*`, `?`, `[a-z]`, `[^a]` and `\`. Each one is tried for every message.
    Glob(Bytes),
}

impl Filter {
    /// Whether it matches a topic.
    #[must_use]
    pub fn matches(&self, topic: &[u8]) -> bool {
        match self {
            Self::Exact(exact) => exact == topic,
            Self::Glob(pattern) => glob(pattern, topic),
            Self::Topics(pattern) => {
                let mut given = levels(topic);
                let fits = |wanted: &[u8]| {
                    given.next().is_some_and(|level| matches!(wanted, b"*" | b">") || wanted == level)
                };
                levels(pattern.as_bytes()).all(fits) && (pattern.ends_with('>') || given.next().is_none())
            }
        }
    }

    pub(super) fn check(&self) -> Result<()> {
        match self {
            Self::Exact(bytes) | Self::Glob(bytes) => check_raw(bytes),
            Self::Topics(pattern) => {
                let is_misplaced = |level: &str| level.len() > 1 && level.contains(['*', '>']);
                let is_wrong = pattern.contains(">.") || pattern.split('.').any(is_misplaced);
                check_path(
                    "filter",
                    pattern,
                    is_wrong.then_some("* stands alone in a level, and > alone in the last one"),
                )
            }
        }
    }
}

pub(super) fn levels(topic: &[u8]) -> impl Iterator<Item = &[u8]> + Clone {
    topic.split(|byte| *byte == b'.')
}

pub(super) fn check_topic(topic: &str) -> Result<()> {
    check_path("topic", topic, topic.contains(['*', '>']).then_some("only a filter may have * or >"))
}

pub(super) fn check_raw(topic: &[u8]) -> Result<()> {
    if topic.len() > RAW {
        return Err(Error::invalid(format!("the topic has {} bytes; the limit is {RAW}", topic.len())));
    }
    Ok(())
}

fn check_path(what: &str, path: &str, wildcards: Option<&str>) -> Result<()> {
    let fault = if !(1..=PATH).contains(&path.len()) {
        return Err(Error::invalid(format!("the {what} has {} bytes; it must have 1 to {PATH}", path.len())));
    } else if path.contains(|character: char| character.is_whitespace() || character.is_control()) {
        Some("it has white space or a control character")
    } else if levels(path.as_bytes()).any(<[u8]>::is_empty) {
        Some("write levels with single dots between them")
    } else {
        wildcards
    };
    fault.map_or(Ok(()), |fault| Err(Error::invalid(format!("{path:?} is no {what}: {fault}"))))
}

/// It goes back only to the last `*`, so no pattern takes more than the product of the lengths.
pub(super) fn glob(mut pattern: &[u8], mut text: &[u8]) -> bool {
    let mut star: Option<(&[u8], &[u8])> = None;
    while let [byte, after @ ..] = text {
        if let [b'*', rest @ ..] = pattern {
            (pattern, star) = (rest, Some((rest, text)));
        } else if let Some(rest) = glob_byte(pattern, *byte) {
            (pattern, text) = (rest, after);
        } else if let Some((rest, [_, later @ ..])) = star {
            (pattern, text, star) = (rest, later, Some((rest, later)));
        } else {
            return false;
        }
    }
    pattern.iter().all(|byte| *byte == b'*')
}

/// The rest of a pattern, if its first element matches a byte.
fn glob_byte(pattern: &[u8], byte: u8) -> Option<&[u8]> {
    let (mut class, is_wanted) = match pattern {
        [] => return None,
        [b'?', rest @ ..] => return Some(rest),
        [b'[', b'^', class @ ..] => (class, false),
        [b'[', class @ ..] => (class, true),
        [b'\\', wanted, rest @ ..] | [wanted, rest @ ..] => return (*wanted == byte).then_some(rest),
    };
    let mut is_found = false;
    loop {
        let (from, to, rest) = match class {
            [b']', rest @ ..] | rest @ [] => return (is_found == is_wanted).then_some(rest),
            [b'\\', only, rest @ ..] => (only, only, rest),
            [from, b'-', to, rest @ ..] => (from, to, rest),
            [only, rest @ ..] => (only, only, rest),
        };
        is_found |= (from.min(to)..=from.max(to)).contains(&&byte);
        class = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn globs_have_stars_classes_and_escapes() {
        let cases = [
            ("a*c", "abcbc", "abcb"),
            ("a?", "ab", "a"),
            ("[b-a]x", "ax", "cx"),
            ("[^a]", "b", "a"),
            (r"\*", "*", "a"),
            (r"[\]]", "]", "a"),
            ("[a", "a", "["),
        ];
        for (pattern, hit, miss) in cases {
            assert_eq!(
                [hit, miss].map(|text| glob(pattern.as_bytes(), text.as_bytes())),
                [true, false],
                "{pattern}"
            );
        }
        assert!(!glob(("a*".repeat(500) + "b").as_bytes(), &[b'a'; 2_000]));
    }

    #[test]
    fn a_misplaced_wildcard_is_refused() {
        for pattern in ["a.>.b", "a*", "a.b>", "a..b", "", "a b"] {
            assert!(Filter::Topics(pattern.into()).check().is_err(), "{pattern}");
        }
        assert!(check_topic("a.*").is_err() && Filter::Topics("*.größe.>".into()).check().is_ok());
    }
}
