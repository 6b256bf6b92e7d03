//! Backup: copies one snapshot of the database to another file, by `VACUUM INTO`.
//!
//! A `fork()` of the process has to wait while a thread is inside SQLite, so a long backup gives way to it regularly.

use std::ffi::{c_int, c_void};
use std::path::Path;

use ponos_model::error::{ErrorKind, Result};

use crate::connection::Connection;
use crate::errors::{from_io, from_sqlite, path_error};
use crate::sibling::sibling;
use crate::system::fork;

/// After this many instructions of SQLite, which copy a few rows, a fork may happen.
const INSTRUCTIONS_BETWEEN_FORKS: c_int = 16;

/// Writes the backup into an empty file. The caller has to flush it: here an fsync would block `fork()`.
pub(crate) fn write(source: Connection, copy: &Path) -> Result<()> {
    let copy = std::path::absolute(copy).map_err(|error| from_io(copy, error))?;
    // Some file systems have no permissions.
    drop(
        source
            .guards
            .database
            .metadata()
            .and_then(|file| std::fs::set_permissions(&copy, file.permissions())),
    );
    let write = |sql: &rusqlite::Connection| {
        sql.execute_batch("PRAGMA synchronous = OFF")?;
        allow_forks(sql);
        sql.execute("VACUUM INTO CAST(?1 AS TEXT)", [copy.as_os_str().as_encoded_bytes()])?;
        // Without the identity of the file and its log of commits, clients take the copy for a restored file, even at the same path.
        rusqlite::Connection::open(&copy)?
            .execute_batch("PRAGMA synchronous = OFF; UPDATE state SET inode = 0; DELETE FROM commits")
    };
    source.with(|sql| Ok(write(sql)))?.map_err(|error| {
        drop(std::fs::remove_file(sibling(&copy, "journal")));
        match from_sqlite(&source.path, error) {
            full if full.kind() == ErrorKind::Limited => path_error(
                &source.path,
                ErrorKind::Limited,
                "does not fit on the disk of its backup: choose another place",
            ),
            other => other,
        }
    })
}

/// Installs a progress handler that lets a waiting `fork()` go on. That is safe: between two instructions SQLite holds no mutex, and
/// a child process does not inherit the locks of the snapshot.
#[expect(unsafe_code, reason = "the progress handler is a C interface")]
fn allow_forks(sql: &rusqlite::Connection) {
    extern "C" fn give_way(_: *mut c_void) -> c_int {
        fork::give_way();
        0
    }
    // SAFETY: the connection is open, and the handler uses no argument.
    unsafe {
        rusqlite::ffi::sqlite3_progress_handler(
            sql.handle(),
            INSTRUCTIONS_BETWEEN_FORKS,
            Some(give_way),
            std::ptr::null_mut(),
        );
    }
}
