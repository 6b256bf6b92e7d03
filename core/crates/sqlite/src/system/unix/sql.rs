//! A connection of SQLite that is safe beside a second SQLite library in the process.
#![allow(unsafe_code, reason = "its locks are behind the C interface of SQLite")]

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use rusqlite::{Connection, OpenFlags};

use super::fork;
use super::guards::Guards;
use super::index_locks::IndexLocks;

const HAS_FOREIGN_TABLES: &str = "SELECT count(*) > 0 FROM sqlite_schema WHERE tbl_name NOT IN ('rows', 'large', 'commits', 'state') AND tbl_name NOT LIKE 'sqlite%'";

pub(crate) struct Sql {
    connection: Option<Connection>,
    /// Absent while the file has no log.
    locks: Option<Arc<IndexLocks>>,
    guards: Arc<Guards>,
}

impl Sql {
    pub(crate) fn open(
        path: &Path,
        flags: OpenFlags,
        guards: &Arc<Guards>,
    ) -> io::Result<rusqlite::Result<Self>> {
        let index = guards.lend_index(path)?;
        // It is dropped before an unused index, which takes a pass of its own.
        let _pass = fork::enter();
        let connection = match Connection::open_with_flags(path, flags) {
            Ok(connection) => connection,
            Err(error) => return Ok(Err(error)),
        };
        // SAFETY: the connection is new, and `drop` closes it first.
        let locks = index.map(|index| unsafe { IndexLocks::install(&connection, index) });
        Ok(Ok(Self { connection: Some(connection), locks, guards: guards.clone() }))
    }

    pub(crate) const fn get(&self) -> &Connection {
        self.connection.as_ref().expect("the connection is open until the drop")
    }
}

impl Drop for Sql {
    fn drop(&mut self) {
        let pass = fork::enter();
        let is_shared = self.locks.is_some()
            && self.get().query_row(HAS_FOREIGN_TABLES, [], |row| row.get(0)).unwrap_or(false);
        // With its last connection SQLite closes the files, which would end the locks of another library in this process.
        if is_shared && !self.guards.has_lasting_connection.swap(true, Ordering::SeqCst) {
            self.guards.keep_foreign_locks();
            return std::mem::forget((self.connection.take(), self.locks.take()));
        }
        self.connection = None;
        if let Some(locks) = self.locks.take().and_then(Arc::into_inner) {
            self.guards.take_back(locks.index, &pass);
        }
    }
}
