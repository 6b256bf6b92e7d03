//! The locks of Ponos on a file. They belong to an open file, and not to its process as those of SQLite do. So they last when the
//! program closes the same file elsewhere, as a copy or a second SQLite library does.
#![allow(unsafe_code, reason = "no library has these locks on Linux and macOS")]

use std::fs::{File, OpenOptions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::Path;

use libc::{F_OFD_GETLK, F_UNLCK, F_WRLCK, c_int};

/// The start and the length of a range of bytes.
pub(crate) type Bytes = (i64, i64);

pub(crate) fn fcntl(
    file: &File,
    command: c_int,
    kind: impl Into<c_int>,
    (start, length): Bytes,
) -> io::Result<libc::flock> {
    // SAFETY: the struct has only numbers.
    let mut lock: libc::flock = unsafe { std::mem::zeroed() };
    lock.l_type = kind.into() as _;
    lock.l_start = start;
    lock.l_len = length;
    // SAFETY: these commands take a pointer to such a struct, and the file is open.
    while unsafe { libc::fcntl(file.as_raw_fd(), command, &raw mut lock) } == -1 {
        let error = io::Error::last_os_error();
        if error.kind() != io::ErrorKind::Interrupted {
            return Err(error);
        }
    }
    Ok(lock)
}

/// A lock that another open file has on these bytes.
pub(crate) fn foreign_lock(file: &File, bytes: Bytes) -> Option<libc::flock> {
    let lock = fcntl(file, F_OFD_GETLK, F_WRLCK, bytes).ok()?;
    (c_int::from(lock.l_type) != c_int::from(F_UNLCK)).then_some(lock)
}

pub(crate) fn open(path: &Path, creates: bool) -> io::Result<File> {
    OpenOptions::new()
        .custom_flags(libc::O_NOFOLLOW)
        .read(true)
        .write(true)
        .create(creates)
        .truncate(false)
        .open(path)
}

/// Opens or creates a file beside a database, for all users of that, as SQLite does.
pub(crate) fn open_beside(path: &Path, database: &File) -> io::Result<File> {
    let file = open(path, true)?;
    let like = database.metadata()?;
    // Only the owner can.
    drop(file.set_permissions(like.permissions()));
    drop(std::os::unix::fs::fchown(&file, Some(like.uid()), Some(like.gid())));
    Ok(file)
}
