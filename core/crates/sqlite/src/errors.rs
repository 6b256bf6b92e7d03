//! The errors of SQLite and of the file system, in the words of Ponos.

use std::io;
use std::path::Path;

use ponos_model::error::{Error, ErrorKind};
use rusqlite::{ErrorCode, ffi};

/// An error about the file. `what` continues a sentence that begins with its path.
pub(crate) fn about(path: &Path, kind: ErrorKind, what: &str) -> Error {
    Error::new(kind, format!("the file {path:?} {what}"))
}

pub(crate) fn full(path: &Path) -> Error {
    about(
        path,
        ErrorKind::Limited,
        "is on a full disk: free some space, or let the workers finish their tasks",
    )
}

pub(crate) fn damaged(path: &Path, why: &str) -> Error {
    about(
        path,
        ErrorKind::Internal,
        &format!("is damaged ({why}): restore it from a backup, without its old -wal and -shm"),
    )
}

pub(crate) fn is_busy(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy)
}

pub(crate) fn of_sqlite(path: &Path, error: rusqlite::Error) -> Error {
    let Some(code) = error.sqlite_error() else { return damaged(path, &error.to_string()) };
    match code.code {
        ErrorCode::DiskFull => full(path),
        _ if code.extended_code.get() == ffi::SQLITE_IOERR_SHMSIZE => full(path),
        ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase | ErrorCode::Unknown => {
            damaged(path, &error.to_string())
        }
        ErrorCode::DatabaseBusy => held(path, None),
        ErrorCode::CannotOpen | ErrorCode::ReadOnly | ErrorCode::PermissionDenied => forbidden(path, &error),
        _ => about(path, ErrorKind::Unavailable, &format!("cannot be used: {error}")).with_source(error),
    }
}

pub(crate) fn of_io(path: &Path, error: io::Error) -> Error {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => full(path),
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => forbidden(path, &error),
        _ => about(path, ErrorKind::Unavailable, &format!("cannot be used: {error}")).with_source(error),
    }
}

fn forbidden(path: &Path, error: &dyn std::fmt::Display) -> Error {
    about(
        path,
        ErrorKind::Invalid,
        &format!("cannot be written ({error}): this user has to write it and its folder"),
    )
}

/// The error of a call that has waited too long for its turn.
pub(crate) fn held(path: &Path, process: Option<u64>) -> Error {
    let what = match process.filter(|process| *process != u64::from(std::process::id())) {
        Some(process) => {
            format!("is held by process {process}, which is stopped or waits for its disk: resume or end it")
        }
        None => "takes no writes in time: another program has a transaction open on it, or its disk is slow"
            .to_owned(),
    };
    about(path, ErrorKind::Unavailable, &what)
}
