//! `SCAN` and `KEYS`. A store goes on behind a key, and clients need a number, so the sidecar remembers the key of each cursor.

use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_apps::Filter;

use super::command::{integer, keyword};
use super::keyspace::{Keyspace, Space};
use super::reply::{Answer, Reply};
use crate::sidecar::services::MAX_BYTES;

/// The memory of all cursors. Beyond it, the oldest are forgotten.
const CURSOR_BYTES: usize = 4 << 20;
const MAX_COUNT: usize = 1_000;

type Position = (Space, String);

pub(super) struct Cursors {
    /// The number of the oldest position.
    first: u64,
    positions: VecDeque<Position>,
    bytes: usize,
}

impl Cursors {
    /// Numbers begin at a random point, so that a cursor of another process is unknown here. They fit into a JavaScript number.
    pub(super) fn new() -> Self {
        Self { first: 1 + (RandomState::new().hash_one(()) >> 12), positions: VecDeque::new(), bytes: 0 }
    }

    fn find(&self, cursor: u64) -> Option<Position> {
        match cursor {
            0 => Some((Space::Text, String::new())),
            _ => self.positions.get(usize::try_from(cursor.checked_sub(self.first)?).ok()?).cloned(),
        }
    }

    fn add(&mut self, position: Position) -> u64 {
        let size = |(_, key): &Position| size_of::<Position>() + key.len();
        self.bytes += size(&position);
        while self.bytes > CURSOR_BYTES
            && let Some(oldest) = self.positions.pop_front()
        {
            (self.first, self.bytes) = (self.first + 1, self.bytes - size(&oldest));
        }
        self.positions.push_back(position);
        self.first + self.positions.len() as u64 - 1
    }
}

pub(super) async fn scan(keyspace: &Keyspace, cursors: &Mutex<Cursors>, words: &[Bytes]) -> Answer {
    let start = integer(&words[0]).ok().and_then(|cursor| cursors.lock().find(cursor.try_into().ok()?));
    let start = start.ok_or_else(|| {
        Reply::error("invalid cursor: it is too old or from another sidecar; begin again at 0")
    })?;
    let (mut pattern, mut count, mut next) = (None, 10, Some(start));
    for option in words[1..].chunks(2) {
        match (&*keyword(&option[0]), option.get(1)) {
            ("match", Some(glob)) => pattern = matcher(glob),
            ("count", Some(number)) if integer(number)? > 0 => {
                count = MAX_COUNT.min(integer(number)? as usize);
            }
            ("type", Some(name)) => next = next.filter(|_| keyword(name) == "string"),
            _ => return Err(Reply::syntax_error()),
        }
    }
    let mut keys = Vec::new();
    while keys.len() < count
        && let Some((space, after)) = next
    {
        let page = keyspace.store(space).page(&after).await?;
        next = match page.last() {
            Some((last, _)) => Some((space, last.clone())),
            None => (space == Space::Text).then(|| (Space::Binary, String::new())),
        };
        keys.extend(
            page.into_iter().filter(|(_, found)| found.value.is_some()).map(|(key, _)| space.key(key)),
        );
    }
    keys.retain(|key| pattern.as_ref().is_none_or(|pattern| pattern.matches(key)));
    let cursor = next.map_or(0, |position| cursors.lock().add(position));
    Ok(Reply::Array(vec![
        Reply::text(cursor.to_string()),
        Reply::Array(keys.into_iter().map(Reply::Bulk).collect()),
    ]))
}

pub(super) async fn keys(keyspace: &Keyspace, glob: &Bytes) -> Answer {
    let (pattern, mut keys, mut bytes) = (matcher(glob), Vec::new(), 0);
    for space in Space::BOTH {
        let mut stored = keyspace.store(space).keys();
        while let Some((key, _)) = stored.next().await? {
            let key = space.key(key);
            if pattern.as_ref().is_none_or(|pattern| pattern.matches(&key)) {
                bytes += size_of::<Reply>() + key.len();
                keys.push(Reply::Bulk(key));
            }
            if bytes > MAX_BYTES {
                return Err(Reply::too_large("use SCAN"));
            }
        }
    }
    Ok(Reply::Array(keys))
}

/// None for all keys.
fn matcher(glob: &Bytes) -> Option<Filter> {
    (glob != "*").then(|| Filter::Glob(glob.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_cursors_are_forgotten() {
        let mut cursors = Cursors::new();
        let key = |number: usize| format!("{number:060000}");
        let given: Vec<u64> = (0..100).map(|number| cursors.add((Space::Text, key(number)))).collect();
        assert!(cursors.find(given[0]).is_none() && cursors.find(given[99] + 1).is_none());
        assert!((50..100).all(|number| cursors.find(given[number]) == Some((Space::Text, key(number)))));
    }
}
