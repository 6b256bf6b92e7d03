//! The errors of SQLite and of the file system, in the words of Ponos.

use std::io;
use std::path::Path;

use ponos_model::error::{Error, ErrorKind};
use rusqlite::{ErrorCode, ffi};

use crate::sibling::sibling;
use crate::system::disk;

/// An error about the file. `what` continues a sentence that begins with its path.
pub(crate) fn path_error(path: &Path, kind: ErrorKind, what: &str) -> Error {
    Error::new(kind, format!("the file {path:?} {what}"))
}

pub(crate) fn full(path: &Path) -> Error {
    path_error(
        path,
        ErrorKind::Limited,
        "is on a full disk: free some space, or let the workers finish their tasks",
    )
}

pub(crate) fn over_quota(path: &Path) -> Error {
    path_error(
        path,
        ErrorKind::Limited,
        "cannot grow, because this user's disk quota is full: free some space, or raise the quota",
    )
}

/// Whether a lack of room may have struck after the log had the whole commit. Pages are written before that, and the index grows after it.
pub(crate) fn may_follow_commit(error: &rusqlite::Error) -> bool {
    error.sqlite_error().is_some_and(|code| code.extended_code.get() != ffi::SQLITE_IOERR_WRITE)
}

pub(crate) fn damaged(path: &Path, why: &str) -> Error {
    path_error(
        path,
        ErrorKind::Internal,
        &format!("is damaged ({why}): restore it from a backup, without its old -wal and -shm"),
    )
}

pub(crate) fn is_busy(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy)
}

pub(crate) fn from_sqlite(path: &Path, error: rusqlite::Error) -> Error {
    let Some(code) = error.sqlite_error() else { return damaged(path, &error.to_string()) };
    match code.code {
        ErrorCode::DiskFull => full(path),
        _ if code.extended_code.get() == ffi::SQLITE_IOERR_SHMSIZE => full(path).with_maybe_applied(true),
        ErrorCode::Unknown if error.to_string().starts_with("no such table") => path_error(
            path,
            ErrorKind::Unavailable,
            &format!("has lost tables of ponos ({error}): restore it, or delete it to begin afresh"),
        ),
        ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase | ErrorCode::Unknown => {
            damaged(path, &error.to_string())
        }
        ErrorCode::DatabaseBusy => locked(path, None, None).with_code(ponos_model::error::ErrorCode::Locked),
        ErrorCode::CannotOpen | ErrorCode::ReadOnly | ErrorCode::PermissionDenied => forbidden(path, &error),
        _ => path_error(path, ErrorKind::Unavailable, &format!("cannot be used: {error}")).with_source(error),
    }
}

pub(crate) fn from_io(path: &Path, error: io::Error) -> Error {
    match error.kind() {
        io::ErrorKind::StorageFull => full(path),
        io::ErrorKind::QuotaExceeded => over_quota(path),
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => forbidden(path, &error),
        _ => path_error(path, ErrorKind::Unavailable, &format!("cannot be used: {error}")).with_source(error),
    }
}

fn forbidden(path: &Path, error: &dyn std::fmt::Display) -> Error {
    let mut files =
        [path.to_owned()].into_iter().chain(["lock", "shm", "wal"].map(|suffix| sibling(path, suffix)));
    let at_fault = files.find(|file| disk::is_forbidden(file));
    let what = format!(
        "cannot be written ({error}): this user has to write the database, its -lock, -shm and -wal, and their folder"
    );
    path_error(at_fault.as_deref().unwrap_or(path), ErrorKind::Invalid, &what)
}

/// The error of a call that has waited too long. `write_lock` is the process that has the write lock, and `writer` one that has a transaction open.
pub(crate) fn locked(path: &Path, write_lock: Option<u32>, writer: Option<u32>) -> Error {
    let own = std::process::id();
    let what = match (write_lock, writer) {
        (_, Some(writer)) if writer == own => {
            "is held by a transaction of this process: commit that before the call, or give ponos a file of its own".to_owned()
        }
        // The one with the write lock only waits for it.
        (_, Some(writer)) if write_lock != Some(writer) => {
            format!("is held by process {writer}: another program has a transaction open on it")
        }
        (Some(write_lock), _) if write_lock != own => {
            format!("is held by process {write_lock}, which is stopped or waits for its disk: resume or end it")
        }
        _ => "takes no writes in time: another program has a transaction open on it, or its disk is slow".to_owned(),
    };
    path_error(path, ErrorKind::Unavailable, &what)
}
