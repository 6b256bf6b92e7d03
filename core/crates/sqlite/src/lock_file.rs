//! The lock file, by which writers take turns. SQLite's own way is to sleep and try again, which starves a light writer.
//!
//! Its content is a few notes. They are not flushed, and no restore of the database takes them back.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use libc::{F_OFD_SETLK, F_OFD_SETLKW, F_RDLCK, F_UNLCK, F_WRLCK};
use ponos_model::store_time::StoreTime;
use ponos_store::records::u64_at;

use crate::fork::{self, PrivateFile};
use crate::locks::{self, Bytes, fcntl, foreign_lock};
use crate::sibling::sibling;

/// Where the locks of the next writer and of the current one begin in the lock file. Each is as long as the pid of its holder.
const NEXT_WRITER_OFFSET_BYTES: i64 = 0;
const WRITER_OFFSET_BYTES: i64 = 1 << 32;
/// Behind them, each client locks a byte for as long as it lives.
const CLIENTS_OFFSET_BYTES: i64 = 2 << 32;

const fn byte_of(client: u64) -> Bytes {
    (CLIENTS_OFFSET_BYTES + (client >> 2) as i64, 1)
}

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
        let length = file.read_at(&mut bytes, 0).unwrap_or(0);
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

pub(crate) struct LockFile(PrivateFile);

/// The right to write, until it is dropped.
pub(crate) struct WriteLock(Arc<LockFile>);

impl LockFile {
    pub(crate) fn open(path: &Path, database: &File, client: u64) -> io::Result<Arc<Self>> {
        let pass = fork::enter();
        let file = locks::open_beside(&sibling(path, "lock"), database)?;
        fcntl(&file, F_OFD_SETLK, F_RDLCK, byte_of(client))?;
        Ok(Arc::new(Self(PrivateFile::new(file, &pass))))
    }

    /// Waits for the turn. The next writer holds a lock too, so the current one cannot get ahead of it again.
    pub(crate) fn take(self: &Arc<Self>) -> io::Result<WriteLock> {
        let process = i64::from(std::process::id());
        fcntl(&self.0, F_OFD_SETLKW, F_WRLCK, (NEXT_WRITER_OFFSET_BYTES, process))?;
        let turn = fcntl(&self.0, F_OFD_SETLKW, F_WRLCK, (WRITER_OFFSET_BYTES, process))
            .map(|_| WriteLock(self.clone()));
        fcntl(&self.0, F_OFD_SETLK, F_UNLCK, (NEXT_WRITER_OFFSET_BYTES, process))?;
        turn
    }

    /// Takes the turn if no other writer has it or waits for it.
    pub(crate) fn try_take(self: &Arc<Self>) -> Option<WriteLock> {
        if self.has_next_writer() {
            return None;
        }
        fcntl(&self.0, F_OFD_SETLK, F_WRLCK, (WRITER_OFFSET_BYTES, i64::from(std::process::id()))).ok()?;
        Some(WriteLock(self.clone()))
    }

    pub(crate) fn has_next_writer(&self) -> bool {
        foreign_lock(&self.0, (NEXT_WRITER_OFFSET_BYTES, 1)).is_some()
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
        drop(self.0.write_at(bytes, offset as u64));
    }

    pub(crate) fn notes(&self) -> Notes {
        Notes::read(&self.0)
    }

    pub(crate) fn has_client(path: &Path, client: u64) -> bool {
        File::open(sibling(path, "lock")).is_ok_and(|file| foreign_lock(&file, byte_of(client)).is_some())
    }

    /// The pid of the process that others wait for, as it is in its own container.
    pub(crate) fn holder(path: &Path) -> Option<u32> {
        let file = File::open(sibling(path, "lock")).ok()?;
        [WRITER_OFFSET_BYTES, NEXT_WRITER_OFFSET_BYTES]
            .into_iter()
            .find_map(|start| foreign_lock(&file, (start, 1)))
            .map(|lock| lock.l_len as u32)
    }
}

impl Drop for WriteLock {
    fn drop(&mut self) {
        drop(fcntl(
            &self.0.0,
            F_OFD_SETLK,
            F_UNLCK,
            (WRITER_OFFSET_BYTES, CLIENTS_OFFSET_BYTES - WRITER_OFFSET_BYTES),
        ));
    }
}
