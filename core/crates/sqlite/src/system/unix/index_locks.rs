//! The locks of a connection's transactions, on the bytes that SQLite uses but as [locks of an open file](super::locks).
//!
//! SQLite's own belong to the process. A second SQLite library in it, such as Python's, would not see them, and write at the same time.
#![allow(unsafe_code, reason = "the methods of a file are a C interface of SQLite")]

use std::io::ErrorKind::{PermissionDenied, WouldBlock};
use std::ptr;
use std::sync::Arc;

use libc::{F_OFD_SETLK, F_RDLCK, F_UNLCK, F_WRLCK, c_int};
use rusqlite::ffi;

use super::fork::PrivateFile;
use super::guards::WRITER;
use super::locks::fcntl;

/// A connection's methods of its database file. They are first, so the pointer to them is one to this.
#[repr(C)]
pub(crate) struct IndexLocks {
    methods: ffi::sqlite3_io_methods,
    pub(crate) index: PrivateFile,
}

impl IndexLocks {
    /// Replaces the method that locks the index.
    ///
    /// # Safety
    /// The connection has run no statement yet, and is closed before the result is dropped.
    pub(crate) unsafe fn install(sql: &rusqlite::Connection, index: PrivateFile) -> Arc<Self> {
        let mut file: *mut ffi::sqlite3_file = ptr::null_mut();
        // SAFETY: this control writes the pointer to the file, which is open for as long as the connection. No other thread uses that.
        unsafe {
            ffi::sqlite3_file_control(
                sql.handle(),
                c"main".as_ptr(),
                ffi::SQLITE_FCNTL_FILE_POINTER,
                (&raw mut file).cast(),
            );
            assert!(!file.is_null() && !(*file).pMethods.is_null(), "a connection has its file open");
            let methods = ffi::sqlite3_io_methods { xShmLock: Some(lock_index), ..*(*file).pMethods };
            let locks = Arc::new(Self { methods, index });
            (*file).pMethods = Arc::as_ptr(&locks).cast();
            locks
        }
    }
}

unsafe extern "C" fn lock_index(
    file: *mut ffi::sqlite3_file,
    first: c_int,
    count: c_int,
    flags: c_int,
) -> c_int {
    // SAFETY: only the methods of an `IndexLocks` have this function, and that outlives the file.
    let locks = unsafe { &*(*file).pMethods.cast::<IndexLocks>() };
    let kind = match (flags & ffi::SQLITE_SHM_UNLOCK, flags & ffi::SQLITE_SHM_SHARED) {
        (0, 0) => F_WRLCK,
        (0, _) => F_RDLCK,
        _ => F_UNLCK,
    };
    match fcntl(&locks.index, F_OFD_SETLK, kind, (WRITER.0 + i64::from(first), count.into())) {
        Ok(_) => ffi::SQLITE_OK,
        Err(error) if matches!(error.kind(), WouldBlock | PermissionDenied) => ffi::SQLITE_BUSY,
        Err(_) => ffi::SQLITE_IOERR_SHMLOCK,
    }
}
