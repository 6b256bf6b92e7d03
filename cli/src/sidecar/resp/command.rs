//! The table of commands.

use std::ops::RangeInclusive;

use bytes::Bytes;

use super::reply::{Answer, Reply, excerpt};
use super::{parser, unsupported};
use crate::sidecar::refusals::Reason;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    Read,
    Write,
    /// Its key belongs to the limiter, not to the store.
    Limit,
    /// It has no keys, and runs when all earlier commands of its connection have ended.
    Server,
    /// The same, and it uses the state of its connection.
    Session,
}

/// The arguments that are keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Keys {
    None,
    One,
    All,
    Pairs,
}

const MANY: usize = usize::MAX;

/// Each name with its numbers of arguments. Frequent commands come first.
pub(super) static TABLE: &[(&str, RangeInclusive<usize>, Class, Keys)] = &[
    ("get", 1..=1, Class::Read, Keys::One),
    ("set", 2..=MANY, Class::Write, Keys::One),
    ("incr", 1..=1, Class::Write, Keys::One),
    ("del", 1..=MANY, Class::Write, Keys::All),
    ("publish", 2..=2, Class::Server, Keys::None),
    ("cl.throttle", 4..=5, Class::Limit, Keys::One),
    ("mget", 1..=MANY, Class::Read, Keys::All),
    ("exists", 1..=MANY, Class::Read, Keys::All),
    ("strlen", 1..=1, Class::Read, Keys::One),
    ("type", 1..=1, Class::Read, Keys::One),
    ("ttl", 1..=1, Class::Read, Keys::One),
    ("pttl", 1..=1, Class::Read, Keys::One),
    ("expiretime", 1..=1, Class::Read, Keys::One),
    ("pexpiretime", 1..=1, Class::Read, Keys::One),
    ("decr", 1..=1, Class::Write, Keys::One),
    ("getdel", 1..=1, Class::Write, Keys::One),
    ("persist", 1..=1, Class::Write, Keys::One),
    ("incrby", 2..=2, Class::Write, Keys::One),
    ("decrby", 2..=2, Class::Write, Keys::One),
    ("append", 2..=2, Class::Write, Keys::One),
    ("setnx", 2..=2, Class::Write, Keys::One),
    ("getset", 2..=2, Class::Write, Keys::One),
    ("setex", 3..=3, Class::Write, Keys::One),
    ("psetex", 3..=3, Class::Write, Keys::One),
    ("getex", 1..=MANY, Class::Write, Keys::One),
    ("expire", 2..=MANY, Class::Write, Keys::One),
    ("pexpire", 2..=MANY, Class::Write, Keys::One),
    ("expireat", 2..=MANY, Class::Write, Keys::One),
    ("pexpireat", 2..=MANY, Class::Write, Keys::One),
    ("unlink", 1..=MANY, Class::Write, Keys::All),
    ("mset", 2..=MANY, Class::Write, Keys::Pairs),
    ("scan", 1..=MANY, Class::Server, Keys::None),
    ("pubsub", 1..=MANY, Class::Server, Keys::None),
    ("config", 1..=MANY, Class::Server, Keys::None),
    ("keys", 1..=1, Class::Server, Keys::None),
    ("echo", 1..=1, Class::Server, Keys::None),
    ("select", 1..=1, Class::Server, Keys::None),
    ("dbsize", 0..=0, Class::Server, Keys::None),
    ("time", 0..=0, Class::Server, Keys::None),
    ("flushdb", 0..=1, Class::Server, Keys::None),
    ("flushall", 0..=1, Class::Server, Keys::None),
    ("ping", 0..=1, Class::Server, Keys::None),
    ("info", 0..=MANY, Class::Server, Keys::None),
    ("auth", 1..=2, Class::Session, Keys::None),
    ("hello", 0..=MANY, Class::Session, Keys::None),
    ("quit", 0..=MANY, Class::Session, Keys::None),
    ("unsubscribe", 0..=MANY, Class::Session, Keys::None),
    ("punsubscribe", 0..=MANY, Class::Session, Keys::None),
    ("client", 1..=MANY, Class::Session, Keys::None),
    ("subscribe", 1..=MANY, Class::Session, Keys::None),
    ("psubscribe", 1..=MANY, Class::Session, Keys::None),
    ("multi", 0..=0, Class::Session, Keys::None),
    ("exec", 0..=0, Class::Session, Keys::None),
    ("discard", 0..=0, Class::Session, Keys::None),
    ("reset", 0..=0, Class::Session, Keys::None),
];

/// A supported command with a right number of arguments.
#[derive(Clone, Debug)]
pub(super) struct Command {
    pub(super) name: &'static str,
    pub(super) class: Class,
    pub(super) arguments: Vec<Bytes>,
    keys: Keys,
}

impl Command {
    pub(super) fn new(mut words: Vec<Bytes>) -> Answer<Self> {
        let word = words.remove(0);
        let (name, counts, class, keys) = find(&word).ok_or_else(|| unsupported::refusal(&word))?;
        if !counts.contains(&words.len()) || (*keys == Keys::Pairs && !words.len().is_multiple_of(2)) {
            return Err(Reply::error(format!("wrong number of arguments for '{name}' command")));
        }
        Ok(Self { name, class: *class, arguments: words, keys: *keys })
    }

    pub(super) fn keys(&self) -> impl ExactSizeIterator<Item = &Bytes> {
        match self.keys {
            Keys::None => self.arguments[..0].iter().step_by(1),
            Keys::One => self.arguments[..1].iter().step_by(1),
            Keys::All => self.arguments.iter().step_by(1),
            Keys::Pairs => self.arguments.iter().step_by(2),
        }
    }

    /// The same command for one of its keys, if all its arguments are keys.
    pub(super) fn only(&self, key: &Bytes) -> Self {
        Self { arguments: vec![key.clone()], ..*self }
    }

    /// Its key, if it has one and a step on that key can run it.
    pub(super) fn only_key(&self) -> Option<&Bytes> {
        let is_on_store = matches!(self.class, Class::Read | Class::Write);
        self.arguments.first().filter(|first| is_on_store && self.keys().all(|key| key == *first))
    }

    /// How many values its reply may have.
    pub(super) fn values(&self) -> usize {
        match self.name {
            "get" | "mget" | "getdel" | "getex" | "getset" => self.keys().len(),
            "set" => self.arguments[2..].iter().any(|word| word.eq_ignore_ascii_case(b"get")).into(),
            _ => 0,
        }
    }

    /// About how much memory it takes.
    pub(super) fn bytes(&self) -> usize {
        size_of::<Self>() + self.arguments.iter().map(|word| size_of::<Bytes>() + word.len()).sum::<usize>()
    }

    pub(super) fn unsupported_subcommand(&self, supported: &str) -> Reply {
        let (name, word) = (self.name.to_uppercase(), excerpt(&self.arguments[0]));
        Reply::refused(
            Reason::Unsupported,
            format!(
                "unknown subcommand '{word}' or wrong arguments: the Ponos sidecar supports only {name} {supported}"
            ),
        )
    }
}

/// An option or a subcommand in lower case.
pub(super) fn keyword(word: &[u8]) -> String {
    excerpt(word).to_ascii_lowercase()
}

pub(super) fn integer(word: &[u8]) -> Answer<i64> {
    parser::integer(word).ok_or_else(|| Reply::error("value is not an integer or out of range"))
}

fn find(word: &[u8]) -> Option<&'static (&'static str, RangeInclusive<usize>, Class, Keys)> {
    TABLE.iter().find(|(name, ..)| word.eq_ignore_ascii_case(name.as_bytes()))
}

/// The name under which the command with this first word is counted.
pub(super) fn name_of(word: &[u8]) -> &'static str {
    find(word).map_or_else(|| unsupported::name_of(word), |(name, ..)| name)
}
