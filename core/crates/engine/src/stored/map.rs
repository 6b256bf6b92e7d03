//! A map in a store.

use ponos_model::map::value::{Entry, Key, Position};
use ponos_store::machine::{Command, MapLimits, map};

use super::handle::Handle;
use crate::{Log, MapEngine, Page, Reply, Request, Tip, Verdict};

/// The entries of a page when a whole map is loaded.
const PAGE: usize = 10_000;

pub(super) struct StoredMap {
    pub(super) handle: Handle,
    pub(super) limits: MapLimits,
}

impl MapEngine for StoredMap {
    fn write(&self, request: Request) -> Reply<'_, Verdict> {
        self.handle.store.apply(Command::Map(self.handle.object.clone(), request, self.limits))
    }

    fn tip(&self) -> Reply<'_, Option<Tip>> {
        self.handle.read(map::tip)
    }

    /// The answer to a command follows them.
    fn await_messages(&self) -> Reply<'_, ()> {
        self.handle.store.apply(Command::Ping)
    }

    fn scan(&self, cursor: u64) -> Reply<'_, Page> {
        self.scan_some(cursor, PAGE)
    }

    fn scan_some(&self, cursor: u64, most: usize) -> Reply<'_, Page> {
        self.handle.read(move |tx, object| {
            let (entries, cursor) = map::scan(tx, object, cursor, most)?;
            Ok(Page { entries: Box::new(entries.into_iter().map(Ok)), cursor })
        })
    }

    fn count_keys(&self) -> Reply<'_, u64> {
        self.handle.read(map::count_keys)
    }

    fn read(&self, key: Key) -> Reply<'_, Option<Entry>> {
        self.handle.read(move |tx, object| map::read(tx, object, &key))
    }

    fn log(&self, from: Position) -> Reply<'_, Log> {
        self.handle.read(move |tx, object| map::changes(tx, object, from))
    }
}
