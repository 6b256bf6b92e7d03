//! The table of commands, and the errors for those that are not in it.

use std::ops::RangeInclusive;

use bytes::Bytes;

use super::parser;
use super::reply::{Answer, Reply, excerpt};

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
        let found = TABLE.iter().find(|(name, ..)| word.eq_ignore_ascii_case(name.as_bytes()));
        let (name, counts, class, keys) = found.ok_or_else(|| unsupported(&word))?;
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

    /// About how much memory it takes.
    pub(super) fn bytes(&self) -> usize {
        size_of::<Self>() + self.arguments.iter().map(|word| size_of::<Bytes>() + word.len()).sum::<usize>()
    }

    pub(super) fn unsupported_subcommand(&self, supported: &str) -> Reply {
        let (name, word) = (self.name.to_uppercase(), excerpt(&self.arguments[0]));
        Reply::error(format!(
            "unknown subcommand '{word}' or wrong arguments: the Ponos sidecar supports only {name} {supported}"
        ))
    }
}

/// An option or a subcommand in lower case.
pub(super) fn keyword(word: &[u8]) -> String {
    excerpt(word).to_ascii_lowercase()
}

pub(super) fn integer(word: &[u8]) -> Answer<i64> {
    parser::integer(word).ok_or_else(|| Reply::error("value is not an integer or out of range"))
}

/// Clients that can do without a command look for the first words. The arguments are left out: they may be secret.
fn unsupported(name: &[u8]) -> Reply {
    let advice = match &*keyword(name) {
        "eval" | "evalsha" | "eval_ro" | "evalsha_ro" | "script" | "fcall" | "function" => {
            "it runs no scripts; for rate limits use CL.THROTTLE"
        }
        "watch" | "unwatch" => "use SET NX, a MULTI on one key, or If-Match over HTTP",
        "cluster" | "readonly" | "asking" | "sentinel" => {
            "each sidecar serves all keys, so connect as to a single server"
        }
        _ => "it has strings, whole-number counters, expiry, SCAN, pub/sub and CL.THROTTLE",
    };
    Reply::error(format!("unknown command '{}': not supported by the Ponos sidecar; {advice}", excerpt(name)))
}
