//! The keys of Redis clients in two stores: UTF-8 keys as they are, and all others spelled as text in a store of their own.

use std::borrow::Cow;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::try_join_all;
use ponos::ring::{Mode, ReadOptions, Store, WriteOptions};
use ponos::{Error, ErrorKind, Result};

use super::command::Command;
use super::evaluate::Entry;
use super::reply::Protocol;
use super::step;
use crate::sidecar::services::Services;

/// How many keys one connection reads or writes at the same time.
pub(super) const IN_FLIGHT: usize = 128;

/// How many of them may be reads of values, which can be large.
pub(super) const READS: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Space {
    Text,
    /// A colon, so that no key is empty, and then each byte as the character of its number.
    Binary,
}

impl Space {
    pub(super) const BOTH: [Self; 2] = [Self::Text, Self::Binary];

    pub(super) fn of(key: &[u8]) -> (Self, Cow<'_, str>) {
        match str::from_utf8(key) {
            Ok(text) if !text.is_empty() => (Self::Text, text.into()),
            _ => (Self::Binary, b":".iter().chain(key).copied().map(char::from).collect()),
        }
    }

    /// The key of the client, from that of the store.
    pub(super) fn key(self, stored: String) -> Bytes {
        match self {
            Self::Text => stored.into(),
            Self::Binary => stored.chars().skip(1).map(|letter| letter as u8).collect(),
        }
    }
}

pub(super) struct Keyspace([Store; 2]);

impl Keyspace {
    pub(super) fn open(services: &Services) -> Result<Self> {
        let open = |name: &str| -> Result<Store> {
            let store = services.store(name, services.options.copies)?;
            store.define(step::NAME, Mode::Exact, step::run)?;
            Ok(store)
        };
        let name = &services.options.name;
        Ok(Self([open(name)?, open(&format!("{name}.binary"))?]))
    }

    pub(super) const fn store(&self, space: Space) -> &Store {
        &self.0[space as usize]
    }

    pub(super) async fn get(&self, key: &[u8]) -> Result<Entry> {
        let (space, key) = Space::of(key);
        let found = self.store(space).get_with(&key, ReadOptions::default()).await?;
        Ok(Entry { value: found.value, expires: found.expires.map(|ms| ms.try_into().unwrap_or(i64::MAX)) })
    }

    pub(super) async fn set(&self, key: &[u8], value: &Bytes, ttl: Option<Duration>) -> Result<()> {
        let ((space, key), mut options) = (Space::of(key), WriteOptions::default());
        options.ttl = ttl;
        self.store(space).set_with(&key, value.clone(), options).await.map(drop)
    }

    /// Runs commands on their one key in one step, and returns their encoded replies.
    pub(super) async fn apply(&self, key: &[u8], commands: &[Command], protocol: Protocol) -> Result<Bytes> {
        let (space, key) = Space::of(key);
        self.store(space).apply(step::NAME, &key, step::payload(commands, protocol)).await.map_err(for_client)
    }

    /// Says whether a value would be refused, and writes nothing.
    pub(super) fn check_set(&self, key: &[u8], value: &Bytes) -> Result<()> {
        let (space, key) = Space::of(key);
        self.store(space).check_set(&key, value)
    }

    pub(super) fn check_key(&self, key: &[u8]) -> Result<()> {
        let (space, key) = Space::of(key);
        self.store(space).owners(&key, false).map(drop)
    }

    pub(super) async fn count(&self) -> Result<usize> {
        Ok(self.store(Space::Text).count().await? + self.store(Space::Binary).count().await?)
    }

    pub(super) async fn clear(&self) -> Result<()> {
        for store in &self.0 {
            let mut keys = store.keys();
            loop {
                let mut deletes = Vec::new();
                while deletes.len() < IN_FLIGHT
                    && let Some((key, _)) = keys.next().await?
                {
                    deletes.push(async move { store.delete(&key).await });
                }
                if try_join_all(deletes).await?.is_empty() {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// A client knows nothing of the step. That fails only if a value or the replies are too large, or if the key's owner is of an older release.
fn for_client(error: Error) -> Error {
    let command = format!("the command {:?}", step::NAME);
    let restated = match error.message().strip_prefix(&format!("{command} failed: ")) {
        Some(why) if error.kind() == ErrorKind::Conflict => {
            Error::invalid(why.replace("its state", "the value").replace("its result", "the reply"))
        }
        _ => Error::new(error.kind(), error.message().replace(&command, "the command")),
    };
    restated.with_maybe_applied(error.maybe_applied())
}
