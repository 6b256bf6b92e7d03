//! Notices that the files of an open database were deleted, moved, replaced or overwritten.

use std::path::{Path, PathBuf};

use ponos_model::error::{ErrorCode, ErrorKind, Result};

use crate::errors::{from_io, path_error};
use crate::header::Header;
use crate::sibling::sibling;
use crate::system::Guards;
use crate::system::disk::file_info;

/// The files as they were when the database was opened.
pub(crate) struct Files {
    /// The database, its index, its lock file and its log, each with its inode.
    inodes: Vec<(PathBuf, u64)>,
    pub(crate) cookie: u32,
}

/// Returns the size of a file, if it is still in its place.
pub(crate) fn check_not_replaced(file: &Path, inode: u64) -> Result<u64> {
    let found = file_info(file).ok().filter(|found| found.inode == inode);
    let what =
        "was deleted, moved or replaced while in use: put it back, or start a program that creates a new one";
    found.map(|found| found.bytes).ok_or_else(|| path_error(file, ErrorKind::Unavailable, what))
}

/// Refuses a log that was cut short. SQLite would write behind the hole, and move its zeros into the database.
pub(crate) fn check_log(path: &Path, guards: &Guards) -> Result<()> {
    let log = sibling(path, "wal");
    if guards.is_log_cut(&log) {
        return Err(
            path_error(&log, ErrorKind::Unavailable, "was emptied while in use").with_code(ErrorCode::Outage)
        );
    }
    Ok(())
}

impl Files {
    pub(crate) fn new(path: &Path, guards: &Guards) -> Result<Self> {
        let mut inodes = vec![(path.to_owned(), guards.inode)];
        for file in ["shm", "lock", "wal"].map(|suffix| sibling(path, suffix)) {
            let inode = file_info(&file).map_err(|error| from_io(&file, error))?.inode;
            inodes.push((file, inode));
        }
        let header = Header::read(&guards.database).map_err(|error| from_io(path, error))?;
        Ok(Self { inodes, cookie: header.cookie() })
    }

    /// Whether the log does not fit the database any more, and must not be moved into it.
    pub(crate) fn is_damaged(&self, guards: &Guards) -> bool {
        let has_own_log =
            self.inodes.last().is_some_and(|(log, inode)| check_not_replaced(log, *inode).is_ok());
        self.is_overwritten(guards) || (has_own_log && check_log(&self.inodes[0].0, guards).is_err())
    }

    /// Whether another file was copied over the database, or it was emptied.
    fn is_overwritten(&self, guards: &Guards) -> bool {
        Header::read(&guards.database).is_ok_and(|header| !header.has_log() || header.cookie() < self.cookie)
    }

    /// Refuses files that another process would not find. Returns the size of the log.
    pub(crate) fn check(&self, guards: &Guards) -> Result<u64> {
        let log_bytes =
            self.inodes.iter().try_fold(0, |_, (file, inode)| check_not_replaced(file, *inode))?;
        if self.is_overwritten(guards) {
            return Err(path_error(
                &self.inodes[0].0,
                ErrorKind::Unavailable,
                "was overwritten or emptied while in use",
            ));
        }
        check_log(&self.inodes[0].0, guards)?;
        Ok(log_bytes)
    }
}
