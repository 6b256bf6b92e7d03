//! The pages of an export. It has the keys of the Redis engine, without prefix and scope, whichever engine has written it.

use bytes::Bytes;
use ponos_model::error::Error;

use super::batch::{STREAM_HEAD, is_format_1};
use super::map::RUN_FIELD;
use crate::object::Kind;

/// A run that no Redis server has.
pub(crate) const NO_RUN: u64 = 1;
/// Where the head of a stream has the run.
const RUN_AT: usize = 72;

/// Some items of one key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Page {
    /// The type of the key.
    pub key_type: KeyType,
    /// Its [name](KeyName).
    pub key: String,
    /// The words of the items.
    pub items: Vec<Bytes>,
}

impl Page {
    /// Gives the head of a map or stream on this page a run that no server has. The copy may be older than positions that clients
    /// have stored, so it has to begin a new generation.
    pub fn end_run(&mut self) {
        let Some(key) = KeyName::parse(&self.key).filter(|_| self.key_type == KeyType::Hash) else { return };
        let is_map = match (key.kind, key.part) {
            (Kind::Map, "h") => true,
            (Kind::Stream, "i") => false,
            _ => return,
        };
        let mut items = Vec::with_capacity(self.items.len() + 2);
        for [field, value] in self.items.as_chunks().0 {
            match &field[..] {
                RUN_FIELD if is_map => {}
                [] if is_map => {
                    items.extend([field.clone(), value.clone(), RUN_FIELD.into(), NO_RUN.to_string().into()]);
                }
                [] if value.len() >= STREAM_HEAD && !is_format_1(value) => {
                    let head = [&value[..RUN_AT], &NO_RUN.to_be_bytes(), &value[RUN_AT + 8..]].concat();
                    items.extend([field.clone(), head.into()]);
                }
                _ => items.extend([field.clone(), value.clone()]),
            }
        }
        self.items = items;
    }
}

/// The types of key that Ponos writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum KeyType {
    /// Its items are a field and a value.
    Hash,
    /// Its items are a score and a member.
    SortedSet,
    /// Its items are values.
    List,
    /// Its items are an id, a field and a value.
    Log,
}

impl KeyType {
    /// Its name in Redis.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Hash => "hash",
            Self::SortedSet => "zset",
            Self::List => "list",
            Self::Log => "stream",
        }
    }

    /// The type of a name.
    #[must_use]
    pub fn named(name: &[u8]) -> Option<Self> {
        [Self::Hash, Self::SortedSet, Self::List, Self::Log]
            .into_iter()
            .find(|each| each.name().as_bytes() == name)
    }

    /// The number of words of an item.
    #[must_use]
    pub const fn width(self) -> usize {
        match self {
            Self::List => 1,
            Self::Hash | Self::SortedSet => 2,
            Self::Log => 3,
        }
    }
}

/// The name of a key: `kind:name:part`, or for a group `part:length of the name:name:group`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyName<'a> {
    /// The kind of its object.
    pub kind: Kind,
    /// The name of its object.
    pub name: &'a str,
    /// Which of the object's keys it is.
    pub part: &'a str,
    /// The group, if it is the key of one.
    pub group: Option<&'a str>,
}

impl<'a> KeyName<'a> {
    /// Reads a name.
    #[must_use]
    pub fn parse(key: &'a str) -> Option<Self> {
        let (start, rest) = key.split_once(':')?;
        if let "g" | "p" = start {
            let (length, names) = rest.split_once(':')?;
            let (name, group) = names.split_at_checked(length.parse().ok()?)?;
            return Some(Self {
                kind: Kind::Stream,
                name,
                part: start,
                group: Some(group.strip_prefix(':')?),
            });
        }
        let (name, part) = rest.rsplit_once(':')?;
        Some(Self { kind: Kind::of_letter(start.parse().ok()?)?, name, part, group: None })
    }
}

impl std::fmt::Display for KeyName<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { kind, name, part, group } = self;
        match group {
            Some(group) => write!(out, "{part}:{}:{name}:{group}", name.len()),
            None => write!(out, "{}:{name}:{part}", kind.letter()),
        }
    }
}

/// The error of an import into a scope that has objects.
#[must_use]
pub fn not_empty() -> Error {
    Error::conflict(
        "the scope is not empty: destroy its objects (`ponos destroy`), or import into another scope or prefix",
    )
}
