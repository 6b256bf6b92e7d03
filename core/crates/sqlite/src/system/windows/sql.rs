//! A connection of SQLite, with SQLite's own locks.

use std::io;
use std::path::Path;
use std::sync::Arc;

use rusqlite::{Connection, OpenFlags};

use super::guards::Guards;

pub(crate) struct Sql(Connection);

impl Sql {
    pub(crate) fn open(
        path: &Path,
        flags: OpenFlags,
        _guards: &Arc<Guards>,
    ) -> io::Result<rusqlite::Result<Self>> {
        Ok(Connection::open_with_flags(path, flags).map(Self))
    }

    pub(crate) const fn get(&self) -> &Connection {
        &self.0
    }
}
