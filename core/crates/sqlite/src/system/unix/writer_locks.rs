//! The locks in the lock file.

use std::fs::File;
use std::io;
use std::path::Path;

use libc::{F_OFD_SETLK, F_OFD_SETLKW, F_RDLCK, F_UNLCK, F_WRLCK};

use super::fork::{self, PrivateFile};
use super::locks::{self, Bytes, fcntl, foreign_lock};

/// Where the locks of the next writer and of the current one begin in the lock file. Each is as long as the pid of its holder.
const NEXT_WRITER_OFFSET_BYTES: i64 = 0;
const WRITER_OFFSET_BYTES: i64 = 1 << 32;
/// Behind them, each client locks a byte for as long as it lives.
const CLIENTS_OFFSET_BYTES: i64 = 2 << 32;

const fn byte_of(client: u64) -> Bytes {
    (CLIENTS_OFFSET_BYTES + (client >> 2) as i64, 1)
}

fn own_bytes(offset: i64) -> Bytes {
    (offset, std::process::id().into())
}

pub(crate) struct WriterLocks(PrivateFile);

impl WriterLocks {
    pub(crate) fn open(path: &Path, database: &File, client: u64) -> io::Result<Self> {
        let pass = fork::enter();
        let file = locks::open_beside(path, database)?;
        fcntl(&file, F_OFD_SETLK, F_RDLCK, byte_of(client))?;
        Ok(Self(PrivateFile::new(file, &pass)))
    }

    pub(crate) fn file(&self) -> &File {
        &self.0
    }

    pub(crate) fn lock_next_writer(&self) -> io::Result<()> {
        fcntl(&self.0, F_OFD_SETLKW, F_WRLCK, own_bytes(NEXT_WRITER_OFFSET_BYTES)).map(drop)
    }

    pub(crate) fn unlock_next_writer(&self) -> io::Result<()> {
        fcntl(&self.0, F_OFD_SETLK, F_UNLCK, (NEXT_WRITER_OFFSET_BYTES, WRITER_OFFSET_BYTES)).map(drop)
    }

    pub(crate) fn has_next_writer(&self) -> bool {
        foreign_lock(&self.0, (NEXT_WRITER_OFFSET_BYTES, 1)).is_some()
    }

    pub(crate) fn lock_writer(&self) -> io::Result<()> {
        fcntl(&self.0, F_OFD_SETLKW, F_WRLCK, own_bytes(WRITER_OFFSET_BYTES)).map(drop)
    }

    pub(crate) fn try_lock_writer(&self) -> bool {
        fcntl(&self.0, F_OFD_SETLK, F_WRLCK, own_bytes(WRITER_OFFSET_BYTES)).is_ok()
    }

    pub(crate) fn unlock_writer(&self) {
        let bytes = (WRITER_OFFSET_BYTES, CLIENTS_OFFSET_BYTES - WRITER_OFFSET_BYTES);
        drop(fcntl(&self.0, F_OFD_SETLK, F_UNLCK, bytes));
    }

    pub(crate) fn has_client(file: &File, client: u64) -> bool {
        foreign_lock(file, byte_of(client)).is_some()
    }

    pub(crate) fn holder(file: &File) -> Option<u32> {
        [WRITER_OFFSET_BYTES, NEXT_WRITER_OFFSET_BYTES]
            .into_iter()
            .find_map(|start| foreign_lock(file, (start, 1)))
            .map(|lock| lock.l_len as u32)
    }
}
