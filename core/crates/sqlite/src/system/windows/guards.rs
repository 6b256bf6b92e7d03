//! A client's own handle of the database, whose lock shows that the file is in use.

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::Arc;

use super::disk;
use super::locks::{self, Byte, Mode};

/// Each client locks it once the file is checked and ready.
const READY_BYTE: Byte = Byte::numbered(0);
/// Is locked during a test of that. Two tests at once would take each other for a client.
const TESTING_BYTE: Byte = Byte::numbered(1);

pub(crate) struct Guards {
    pub(crate) database: File,
    pub(crate) inode: u64,
}

impl Guards {
    pub(crate) fn of(path: &Path, creates: bool) -> io::Result<Arc<Self>> {
        let database = locks::open(path, creates)?;
        Ok(Arc::new(Self { database, inode: disk::file_info(path)?.inode }))
    }

    /// Whether any client has the file open.
    pub(crate) fn is_in_use(&self) -> bool {
        // If the disk has no locks, the wait for the write lock reports that.
        if TESTING_BYTE.lock(&self.database, Mode::Exclusive).is_err() {
            return false;
        }
        let is_in_use = READY_BYTE.refuses(&self.database, Mode::Exclusive);
        drop(TESTING_BYTE.unlock(&self.database));
        is_in_use
    }

    pub(crate) fn set_ready(&self) -> io::Result<()> {
        READY_BYTE.lock(&self.database, Mode::Shared)
    }

    /// A database in use cannot be replaced.
    pub(crate) const fn has_foreign_index(&self, _path: &Path) -> bool {
        false
    }

    /// Windows does not say who has a lock.
    pub(crate) const fn foreign_writer(&self) -> Option<u32> {
        None
    }

    /// This cannot be told: a read of the index need not agree with SQLite's mapping of it.
    pub(crate) const fn is_log_cut(&self, _log: &Path) -> bool {
        false
    }

    /// SQLite's own locks need no copies.
    pub(crate) const fn lock(&self, _path: &Path) -> io::Result<()> {
        Ok(())
    }

    /// Closing a handle ends only its own locks.
    pub(crate) const fn keep_foreign_locks(&self) {}
}

impl Drop for Guards {
    fn drop(&mut self) {
        drop(READY_BYTE.unlock(&self.database));
    }
}
