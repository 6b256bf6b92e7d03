//! The header of a file, and the files that are refused before SQLite or a lock file touches them.

use std::fs::File;
use std::path::Path;
use std::sync::Arc;

use ponos_model::error::{ErrorCode, ErrorKind, Result};
use ponos_store::records::u32_at;

use crate::errors::{from_io, path_error};
use crate::lock_file::Notes;
use crate::sibling::sibling;
use crate::system::{Guards, disk};

/// The format of the file, as its `user_version`.
pub(crate) const FORMAT_VERSION: u32 = 1;
/// The `application_id` of the file.
pub(crate) const APPLICATION_ID: u32 = u32::from_be_bytes(*b"Pnos");
/// The least cookie of a file in use. That of a copy by `sqlite3 .backup` begins at 1 again.
pub(crate) const LEAST_COOKIE: u32 = 1 << 20;

/// A part of the schema. It shows a file that was restored from `sqlite3 .dump`, which leaves the header's marks out.
const OWN_TABLE: &[u8] = b"CREATE TABLE state (run INTEGER NOT NULL, inode INTEGER NOT NULL, unflushed_boot";
const LARGEST_PAGE_BYTES: usize = 64 << 10;

/// The first bytes of a file, with zeros where it has none. The log may have a newer version of them.
pub(crate) struct Header([u8; 100]);

impl Header {
    pub(crate) fn read(file: &File) -> std::io::Result<Self> {
        let mut bytes = [0; 100];
        disk::read_at(file, &mut bytes, 0).map(|_| Self(bytes))
    }

    /// Whether it has a write-ahead log. A backup has none until it is opened.
    pub(crate) const fn has_log(&self) -> bool {
        self.0[18] == 2
    }

    /// The schema cookie. It never falls in the life of a file.
    pub(crate) fn cookie(&self) -> u32 {
        u32_at(&self.0, 40).unwrap_or(0)
    }

    fn format(&self) -> u32 {
        u32_at(&self.0, 60).unwrap_or(0)
    }

    fn application(&self) -> u32 {
        u32_at(&self.0, 68).unwrap_or(0)
    }
}

pub(crate) fn check_format(path: &Path, format: u32) -> Result<()> {
    if format > FORMAT_VERSION {
        let release = env!("CARGO_PKG_VERSION");
        let what = format!(
            "has format {format}, and ponos {release} reads up to format {FORMAT_VERSION}: upgrade ponos, unless another program has set its user_version"
        );
        return Err(path_error(path, ErrorKind::Invalid, &what));
    }
    Ok(())
}

/// Refuses a file that is neither empty nor one of this release.
pub(crate) fn check(path: &Path, guards: &Arc<Guards>) -> Result<()> {
    if guards.database.metadata().is_ok_and(|file| file.len() == 0) && !guards.is_in_use() {
        return Ok(());
    }
    let header = Header::read(&guards.database).map_err(|error| from_io(path, error))?;
    let is_sqlite = header.0.starts_with(b"SQLite format 3");
    if header.application() == APPLICATION_ID
        || guards.is_in_use()
        || (is_sqlite && has_own_table(&guards.database))
    {
        check_siblings(path, guards, &header)?;
        return check_format(path, header.format());
    }
    let what = if is_sqlite {
        guards.keep_foreign_locks();
        "is the database of another program: give ponos a file of its own"
    } else if header.0.starts_with(b"ponos export") {
        "is an export: load it into a new file with `ponos import`"
    } else {
        "is not a SQLite database, or its beginning is damaged: name another file"
    };
    Err(path_error(path, ErrorKind::Invalid, what))
}

fn has_own_table(file: &File) -> bool {
    let mut start = vec![0; LARGEST_PAGE_BYTES];
    disk::read_at(file, &mut start, 0).is_ok() && start.windows(OWN_TABLE.len()).any(|text| text == OWN_TABLE)
}

/// Refuses a log and an index that are not those of this file. Their clients may be about to let go of them, or to finish the file.
fn check_siblings(path: &Path, guards: &Guards, header: &Header) -> Result<()> {
    let size = |suffix| sibling(path, suffix).metadata().map(|file| file.len()).ok();
    let is_copy = !header.has_log() || header.cookie() < Notes::beside(path).cookie;
    let what = if guards.has_foreign_index(path) || (is_copy && guards.is_in_use()) {
        "has replaced a file that is still in use: stop the programs that have that one open"
    } else if guards.is_in_use() && (size("shm").is_none() || size("wal").is_none()) {
        "is in use under another name, or its -wal or -shm was deleted: use no hard link, and mount its whole folder"
    } else if is_copy && size("wal") > Some(0) {
        "is a backup, and the files -wal and -shm beside it belong to an earlier file: move them away"
    } else {
        return Ok(());
    };
    Err(path_error(path, ErrorKind::Invalid, what).with_code(ErrorCode::Outage))
}
