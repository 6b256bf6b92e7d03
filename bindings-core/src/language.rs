//! How errors speak: a caller reads of options and times as its language has them.
//!
//! Messages, the core's as ours, name an option in `snake_case` and have times in milliseconds or as Rust prints them.
//! Here, where errors cross the border, both become what the caller would write. What a URL has is the same everywhere.

use std::iter;
use std::sync::atomic::{AtomicU8, Ordering};

use crate::names::{GO_NAMES, NAMES, TIMES};

/// The language of those who call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Language {
    /// Options in camel case, times in milliseconds with their unit in the option's name.
    Node,
    /// Options in snake case, times in seconds.
    Python,
    /// Options as functions or fields, times as durations.
    Go,
    /// Options as named arguments in camel case, times as durations.
    Kotlin,
}

static LANGUAGE: AtomicU8 = AtomicU8::new(Language::Node as u8);

/// Says which language the callers of this library have.
pub fn speak(language: Language) {
    LANGUAGE.store(language as u8, Ordering::Relaxed);
}

/// The language of the callers.
pub(crate) fn spoken() -> Language {
    match LANGUAGE.load(Ordering::Relaxed) {
        0 => Language::Node,
        1 => Language::Python,
        2 => Language::Go,
        _ => Language::Kotlin,
    }
}

impl Language {
    /// The letters of an option's name in this language.
    fn letters(self, name: &str) -> impl Iterator<Item = char> {
        let (name, unit) = match (self, name) {
            (Self::Python, "from" | "start") => ("from_", ""),
            (Self::Node | Self::Kotlin, "start") => ("from", ""),
            (Self::Node, _) if TIMES.contains(&name) => (name, "Ms"),
            (Self::Go, "start") => ("From", ""),
            (Self::Go, "headers") => ("Header", ""),
            (Self::Go, _) => {
                (GO_NAMES.iter().find(|(option, _)| *option == name).map_or(name, |(_, own)| own), "")
            }
            _ => (name, ""),
        };
        let mut capital = self == Self::Go;
        let letter = move |letter: char| match letter {
            '_' if self != Self::Python => {
                capital = true;
                None
            }
            letter if std::mem::take(&mut capital) => Some(letter.to_ascii_uppercase()),
            letter => Some(letter),
        };
        name.chars().filter_map(letter).chain(unit.chars())
    }

    /// How a call spells an option, also one that messages spell as in a URL.
    #[must_use]
    pub fn spelled(self, name: &str) -> String {
        self.letters(name).collect()
    }

    /// What an option is called in this language; anything else, `the key` say, is as it was.
    #[must_use]
    pub fn option(self, name: &str) -> String {
        if TIMES.contains(&name) || NAMES.contains(&name) { self.spelled(name) } else { name.into() }
    }

    /// The name of an option that is true or false: it has no unit, even if another call has a time of that name.
    #[must_use]
    pub fn flag(self, name: &str) -> String {
        self.option(name).trim_end_matches("Ms").to_owned()
    }

    /// Whether an option is called so in this language.
    pub(crate) fn calls(self, name: &str, given: &str) -> bool {
        // The compilers of Go and Kotlin check the spelling, so options cross by the name that they have here.
        if matches!(self, Self::Go | Self::Kotlin) {
            name == given
        } else {
            self.letters(name).eq(given.chars())
        }
    }

    /// The unit of a number that is a time, and how many milliseconds it has.
    pub(crate) const fn unit(self) -> (&'static str, f64) {
        if matches!(self, Self::Python) { ("s", 1e3) } else { ("ms", 1.0) }
    }

    /// A time as this language has it.
    pub(crate) fn time(self, ms: f64) -> String {
        match self {
            Self::Python => format!("{} s", ms / 1e3),
            Self::Node => format!("{ms} ms"),
            Self::Go | Self::Kotlin if ms.abs() < 1e3 => format!("{ms}ms"),
            Self::Go | Self::Kotlin => format!("{}s", ms / 1e3),
        }
    }

    /// Where a stream may be read from.
    pub(crate) const fn starts(self) -> &'static str {
        match self {
            Self::Python => {
                "\"first\", \"end\", a datetime with a time zone, {\"behind\": id}, {\"time\": seconds} or {\"last\": number}"
            }
            Self::Node => "\"first\", \"end\", { behind: id }, { time } or { last: number }",
            Self::Go => "FromFirst, FromEnd, FromBehind, FromTime or FromLast",
            Self::Kotlin => "a Start",
        }
    }

    /// What says when something was.
    pub(crate) const fn moments(self) -> &'static str {
        match self {
            Self::Python => "a number or a datetime with a time zone",
            Self::Node => "a time since 1970",
            Self::Go | Self::Kotlin => "a number",
        }
    }

    /// What chooses keys to watch.
    pub(crate) const fn filters(self) -> &'static str {
        match self {
            Self::Node => "text, { key }, { prefix }, { glob } or a list of them",
            Self::Python | Self::Go | Self::Kotlin => "text",
        }
    }

    /// A message with its options and times as this language has them.
    pub(crate) fn told(self, message: &str) -> String {
        let mut told = String::with_capacity(message.len() + 16);
        let (mut rest, mut in_ms) = (message, false);
        while !rest.is_empty() {
            let (piece, kind) = next_piece(rest);
            rest = &rest[piece.len()..];
            let unquoted = piece.trim_matches('"');
            match kind {
                // A parameter of a URL may have the name of an option.
                Piece::Word if is_option(piece, rest) && !told.ends_with(['?', '&']) => {
                    told.push_str(&self.option(piece));
                    let ms = rest.strip_prefix(" in ms");
                    in_ms = TIMES.contains(&piece) && (ms.is_some() || rest.starts_with("=\""));
                    rest = ms.unwrap_or(rest);
                }
                // The numbers that a group keeps: one, or several pauses.
                Piece::Quoted if in_ms && unquoted.split(' ').all(|each| each.parse::<f64>().is_ok()) => {
                    let times = unquoted.split(' ').map(|ms| self.time(ms.parse().unwrap_or_default()));
                    told.push_str(&times.collect::<Vec<_>>().join(", "));
                }
                Piece::Number => {
                    let given = if in_ms { 1.0 } else { 0.0 };
                    let (unit, factor) = unit_of(rest).unwrap_or(("", given));
                    match piece.parse::<f64>() {
                        Ok(number) if factor > 0.0 => told.push_str(&self.time(number * factor)),
                        _ => told.push_str(piece),
                    }
                    rest = &rest[unit.len()..];
                }
                _ => told.push_str(piece),
            }
        }
        told
    }
}

enum Piece {
    Word,
    Number,
    /// What a user has named, or a value: left as it is.
    Quoted,
    Other,
}

/// The next piece of a message, which is not empty.
fn next_piece(text: &str) -> (&str, Piece) {
    let while_true = |is: fn(char) -> bool| &text[..text.find(|letter| !is(letter)).unwrap_or(text.len())];
    let first = text.chars().next().unwrap_or_default();
    match first {
        '"' => {
            let mut escaped = false;
            let ends = |(_, letter): &(usize, char)| {
                let end = *letter == '"' && !escaped;
                escaped = *letter == '\\' && !escaped;
                end
            };
            let end = text.char_indices().skip(1).find(ends).map_or(text.len(), |(at, _)| at + 1);
            (&text[..end], Piece::Quoted)
        }
        '0'..='9' => (while_true(|letter| letter.is_ascii_digit() || letter == '.'), Piece::Number),
        _ if first.is_alphanumeric() || first == '_' => {
            (while_true(|letter| letter.is_alphanumeric() || letter == '_'), Piece::Word)
        }
        _ => (&text[..first.len_utf8()], Piece::Other),
    }
}

/// Whether a word is an option's name there: many are words of English too.
fn is_option(word: &str, rest: &str) -> bool {
    let named = word.contains('_') || rest.starts_with('=') || rest.starts_with(" in ms");
    named && (TIMES.contains(&word) || NAMES.contains(&word))
}

/// The unit behind a number, as Rust prints durations or with a space between, and how many milliseconds it is.
fn unit_of(text: &str) -> Option<(&'static str, f64)> {
    let units = [("ns", 1e-6), ("µs", 1e-3), ("ms", 1.0), ("s", 1e3), (" ms", 1.0)];
    let ends = |unit: &str| {
        let rest = text.strip_prefix(unit)?;
        (!rest.starts_with(char::is_alphanumeric)).then_some(())
    };
    iter::zip(units, units.map(|(unit, _)| ends(unit))).find_map(|(unit, is)| is.map(|()| unit))
}

#[cfg(test)]
mod tests {
    use super::Language::{Go, Node, Python};
    use super::*;

    fn all(message: &str) -> [String; 3] {
        [Python, Node, Go].map(|language| language.told(message))
    }

    #[test]
    fn options_are_called_as_the_language_has_them() {
        let names = ["if_revision", "ack_wait", "ttl", "from", "start", "dedup_id", "the key"];
        let called = |language: Language| names.map(|name| language.option(name)).join(" ");
        assert_eq!(called(Python), "if_revision ack_wait ttl from_ from_ dedup_id the key");
        assert_eq!(called(Node), "ifRevision ackWaitMs ttlMs from from dedupId the key");
        assert_eq!(called(Go), "IfRevision AckWait TTL From From DedupID the key");
        assert!(Node.calls("ack_wait", "ackWaitMs") && !Node.calls("ack_wait", "ackWait"));
    }

    #[test]
    fn messages_of_the_core_name_options_and_times_as_the_caller_does() {
        assert_eq!(
            all("ack_wait in ms=0 must be between 1 and 86400000"),
            [
                "ack_wait=0 s must be between 0.001 s and 86400 s",
                "ackWaitMs=0 ms must be between 1 ms and 86400000 ms",
                "AckWait=0ms must be between 1ms and 86400s"
            ]
        );
        assert_eq!(
            all("the group \"ttl=5\" has ack_wait=\"20000\", not \"30000\" and max_deliver=\"3\", not \"0\""),
            [
                "the group \"ttl=5\" has ack_wait=20 s, not 30 s and max_deliver=\"3\", not \"0\"",
                "the group \"ttl=5\" has ackWaitMs=20000 ms, not 30000 ms and maxDeliver=\"3\", not \"0\"",
                "the group \"ttl=5\" has AckWait=20s, not 30s and MaxDeliver=\"3\", not \"0\""
            ]
        );
        assert_eq!(
            all("no answer within 5000 ms; the delay is 1.5s, at most 365 days"),
            [
                "no answer within 5 s; the delay is 1.5 s, at most 365 days",
                "no answer within 5000 ms; the delay is 1500 ms, at most 365 days",
                "no answer within 5s; the delay is 1.5s, at most 365 days"
            ]
        );
        assert_eq!(Node.told("backoff=\"100 5000\", not \"\""), "backoffMs=100 ms, 5000 ms, not \"\"");
        assert_eq!(
            Go.told("the bounds are empty: min=2 is above max=1"),
            "the bounds are empty: AtLeast=2 is above AtMost=1"
        );
    }

    #[test]
    fn what_names_no_option_is_as_it_was() {
        for message in [
            "raise it with ?max_value= in the url, or store less",
            "open memory://?replay=check&lease=5",
            "the key is present, from the start, in order, with a delay",
            "the event 1700000000000-7 is gone; 64 bytes, 5 shards, \"an open \\\" quote 5 ms",
            "é 1.2.3.4 ☃",
            "",
        ] {
            assert_eq!(all(message), [message; 3]);
        }
    }
}
