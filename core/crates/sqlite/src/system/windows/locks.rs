//! Locks of single bytes, by the rules of `LockFileEx`:
//!
//! - A lock forbids writes to its bytes, and a shared one even those of its holder. So all lie beyond the largest database.
//! - An unlock has to name the very bytes of one lock, and a lock cannot change its mode.
//! - The locks of a closed handle may last a while, so their owners unlock them.
#![allow(unsafe_code, reason = "the standard library locks only whole files")]

use std::fs::{File, OpenOptions};
use std::io;
use std::os::windows::fs::OpenOptionsExt;
use std::os::windows::io::AsRawHandle;
use std::path::Path;

use windows_sys::Win32::Storage::FileSystem::{
    FILE_SHARE_READ, FILE_SHARE_WRITE, LOCKFILE_EXCLUSIVE_LOCK, LOCKFILE_FAIL_IMMEDIATELY, LockFileEx,
    UnlockFile,
};
use windows_sys::Win32::System::IO::OVERLAPPED;

use super::disk::checked;

const FIRST_LOCK_OFFSET_BYTES: u64 = 1 << 62;

#[derive(Clone, Copy)]
#[repr(u32)]
pub(super) enum Mode {
    Shared = 0,
    Exclusive = LOCKFILE_EXCLUSIVE_LOCK,
}

/// The offset of a lock.
#[derive(Clone, Copy)]
pub(super) struct Byte {
    low: u32,
    high: u32,
}

impl Byte {
    pub(super) const fn numbered(number: u64) -> Self {
        let offset = FIRST_LOCK_OFFSET_BYTES + number;
        Self { low: offset as u32, high: (offset >> u32::BITS) as u32 }
    }

    pub(super) fn lock(self, file: &File, mode: Mode) -> io::Result<()> {
        self.lock_with(file, mode as u32)
    }

    pub(super) fn try_lock(self, file: &File, mode: Mode) -> io::Result<()> {
        self.lock_with(file, mode as u32 | LOCKFILE_FAIL_IMMEDIATELY)
    }

    pub(super) fn unlock(self, file: &File) -> io::Result<()> {
        // SAFETY: the file is open.
        checked(unsafe { UnlockFile(file.as_raw_handle(), self.low, self.high, 1, 0) })
    }

    /// Whether another lock is in the way. Windows has no query for that, so this has the lock for a moment.
    pub(super) fn refuses(self, file: &File, mode: Mode) -> bool {
        self.try_lock(file, mode).and_then(|()| self.unlock(file)).is_err()
    }

    fn lock_with(self, file: &File, flags: u32) -> io::Result<()> {
        let mut place = OVERLAPPED::default();
        place.Anonymous.Anonymous.Offset = self.low;
        place.Anonymous.Anonymous.OffsetHigh = self.high;
        // SAFETY: the file is open for synchronous calls, so `place` is not used after this one.
        checked(unsafe { LockFileEx(file.as_raw_handle(), flags, 0, 1, 0, &raw mut place) })
    }
}

/// Nobody can delete or rename the file while it is open.
pub(super) fn open(path: &Path, creates: bool) -> io::Result<File> {
    OpenOptions::new()
        .share_mode(FILE_SHARE_READ | FILE_SHARE_WRITE)
        .read(true)
        .write(true)
        .create(creates)
        .truncate(false)
        .open(path)
}
