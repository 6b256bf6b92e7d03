//! The locks in the lock file.

use std::fs::File;
use std::io;
use std::path::Path;

use super::disk;
use super::locks::{self, Byte, Mode};

const NEXT_WRITER_BYTE: Byte = Byte::numbered(0);
const WRITER_BYTE: Byte = Byte::numbered(1);

/// Windows does not say who has a lock, so each writer notes its pid behind the other notes.
const HOLDER_OFFSET_BYTES: u64 = 128;

/// Each client locks a byte for as long as it lives.
const fn byte_of(client: u64) -> Byte {
    Byte::numbered(2 + (client >> 3))
}

pub(crate) struct WriterLocks {
    file: File,
    client: u64,
}

impl WriterLocks {
    pub(crate) fn open(path: &Path, _database: &File, client: u64) -> io::Result<Self> {
        let file = locks::open(path, true)?;
        byte_of(client).lock(&file, Mode::Shared)?;
        Ok(Self { file, client })
    }

    pub(crate) const fn file(&self) -> &File {
        &self.file
    }

    pub(crate) fn lock_next_writer(&self) -> io::Result<()> {
        NEXT_WRITER_BYTE.lock(&self.file, Mode::Exclusive)
    }

    pub(crate) fn unlock_next_writer(&self) -> io::Result<()> {
        NEXT_WRITER_BYTE.unlock(&self.file)
    }

    pub(crate) fn has_next_writer(&self) -> bool {
        NEXT_WRITER_BYTE.refuses(&self.file, Mode::Shared)
    }

    pub(crate) fn lock_writer(&self) -> io::Result<()> {
        WRITER_BYTE.lock(&self.file, Mode::Exclusive).map(|()| self.note_holder())
    }

    pub(crate) fn try_lock_writer(&self) -> bool {
        WRITER_BYTE.try_lock(&self.file, Mode::Exclusive).map(|()| self.note_holder()).is_ok()
    }

    pub(crate) fn unlock_writer(&self) {
        drop(WRITER_BYTE.unlock(&self.file));
    }

    pub(crate) fn has_client(file: &File, client: u64) -> bool {
        byte_of(client).refuses(file, Mode::Exclusive)
    }

    pub(crate) fn holder(file: &File) -> Option<u32> {
        let mut pid = [0; size_of::<u32>()];
        disk::read_at(file, &mut pid, HOLDER_OFFSET_BYTES).ok()?;
        WRITER_BYTE.refuses(file, Mode::Shared).then_some(u32::from_be_bytes(pid))
    }

    fn note_holder(&self) {
        // A new file stays empty until its first notes, because zeros would look like notes.
        if self.file.metadata().is_ok_and(|file| file.len() > 0) {
            drop(disk::write_at(&self.file, &std::process::id().to_be_bytes(), HOLDER_OFFSET_BYTES));
        }
    }
}

impl Drop for WriterLocks {
    fn drop(&mut self) {
        drop(byte_of(self.client).unlock(&self.file));
    }
}
