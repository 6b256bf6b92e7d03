//! The lock file, by which writers take turns. SQLite's own way is to sleep and try again, which starves a light writer.
//!
//! Its content is a few notes. They are not flushed, and no restore of the database takes them back.

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::Arc;

use ponos_model::store_time::StoreTime;
use ponos_store::records::u64_at;

use crate::sibling::sibling;
use crate::system::{WriterLocks, disk};

const COMMIT_OFFSET: usize = 0;
const COOKIE_OFFSET: usize = 8;
const STORE_TIME_OFFSET: usize = 16;
const WALL_TIME_OFFSET: usize = 24;
const NOTES_BYTES: usize = 32;

#[derive(Default)]
pub(crate) struct Notes {
    /// The number of the last commit.
    pub(crate) commit: Option<i64>,
    /// The [cookie](crate::header::Header::cookie) that the file had when its first client opened it.
    pub(crate) cookie: u32,
    /// The last time that was ahead of the wall clock.
    pub(crate) time: StoreTime,
}

impl Notes {
    fn read(file: &File) -> Self {
        let mut bytes = [0; NOTES_BYTES];
        let length = disk::read_at(file, &mut bytes, 0).unwrap_or(0);
        let number = |offset| u64_at(&bytes[..length], offset);
        Self {
            commit: number(COMMIT_OFFSET).map(u64::cast_signed),
            cookie: number(COOKIE_OFFSET).unwrap_or(0) as u32,
            time: StoreTime {
                store: number(STORE_TIME_OFFSET).unwrap_or(0),
                wall: number(WALL_TIME_OFFSET).unwrap_or(0),
            },
        }
    }

    pub(crate) fn beside(path: &Path) -> Self {
        File::open(sibling(path, "lock")).map(|file| Self::read(&file)).unwrap_or_default()
    }
}

pub(crate) struct LockFile(WriterLocks);

/// The right to write, until it is dropped.
pub(crate) struct WriteLock(Arc<LockFile>);

impl LockFile {
    pub(crate) fn open(path: &Path, database: &File, client: u64) -> io::Result<Arc<Self>> {
        Ok(Arc::new(Self(WriterLocks::open(&sibling(path, "lock"), database, client)?)))
    }

    /// Waits for the write lock. The next writer holds a lock too, so the current one cannot get ahead of it again.
    pub(crate) fn take(self: &Arc<Self>) -> io::Result<WriteLock> {
        self.0.lock_next_writer()?;
        let write_lock = self.0.lock_writer().map(|()| WriteLock(self.clone()));
        self.0.unlock_next_writer()?;
        write_lock
    }

    /// Takes the write lock if no other writer has it or waits for it.
    pub(crate) fn try_take(self: &Arc<Self>) -> Option<WriteLock> {
        (!self.has_next_writer() && self.0.try_lock_writer()).then(|| WriteLock(self.clone()))
    }

    pub(crate) fn has_next_writer(&self) -> bool {
        self.0.has_next_writer()
    }

    /// Notes the number of the last commit. The change rings the [bell](crate::bell) of each process.
    pub(crate) fn ring(&self, commit: i64) {
        self.note(COMMIT_OFFSET, &commit.to_be_bytes());
    }

    pub(crate) fn note_cookie(&self, cookie: u32) {
        self.note(COOKIE_OFFSET, &u64::from(cookie).to_be_bytes());
    }

    pub(crate) fn note_time(&self, time: StoreTime) {
        self.note(STORE_TIME_OFFSET, [time.store, time.wall].map(u64::to_be_bytes).as_flattened());
    }

    fn note(&self, offset: usize, bytes: &[u8]) {
        // No commit depends on a note, and other processes find each within a second.
        drop(disk::write_at(self.0.file(), bytes, offset as u64));
    }

    pub(crate) fn notes(&self) -> Notes {
        Notes::read(self.0.file())
    }

    pub(crate) fn has_client(path: &Path, client: u64) -> bool {
        File::open(sibling(path, "lock")).is_ok_and(|file| WriterLocks::has_client(&file, client))
    }

    /// The pid of the process that others wait for, as it is in its own container.
    pub(crate) fn holder(path: &Path) -> Option<u32> {
        WriterLocks::holder(&File::open(sibling(path, "lock")).ok()?)
    }
}

impl Drop for WriteLock {
    fn drop(&mut self) {
        self.0.0.unlock_writer();
    }
}
