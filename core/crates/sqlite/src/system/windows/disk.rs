//! Facts about files, their disks and the machine.
#![allow(unsafe_code, reason = "the standard library lacks these calls")]

use std::ffi::OsString;
use std::fs::{File, OpenOptions};
use std::io;
use std::os::windows::ffi::OsStrExt;
use std::os::windows::fs::{FileExt, OpenOptionsExt};
use std::os::windows::io::AsRawHandle;
use std::path::{Component, Path, PathBuf, Prefix};

use ponos_base::time;
use windows_sys::Win32::Storage::FileSystem::{
    BY_HANDLE_FILE_INFORMATION, GetDiskFreeSpaceExW, GetDriveTypeW, GetFileInformationByHandle,
};
use windows_sys::Win32::System::SystemInformation::GetTickCount64;
use windows_sys::Win32::System::WindowsProgramming::DRIVE_REMOTE;

/// Lifts the limit of 260 characters.
const VERBATIM_PREFIX: &str = r"\\?\";
/// A longer path keeps that prefix. The rest is for the name of a file and its suffix.
const LONGEST_PLAIN_PATH_BYTES: usize = 128;

/// Two boots are at least this far apart.
const BOOT_TIME_STEP_MS: u64 = 10_000;

pub(crate) struct FileInfo {
    pub(crate) inode: u64,
    pub(crate) bytes: u64,
}

/// The outcome of a call that returns zero for an error.
pub(super) fn checked(returned: i32) -> io::Result<()> {
    if returned == 0 { Err(io::Error::last_os_error()) } else { Ok(()) }
}

fn wide(path: &Path) -> Vec<u16> {
    path.as_os_str().encode_wide().chain([0]).collect()
}

fn prefix_of(path: &Path) -> Option<Prefix<'_>> {
    if let Component::Prefix(prefix) = path.components().next()? { Some(prefix.kind()) } else { None }
}

pub(crate) fn file_info(file: &Path) -> io::Result<FileInfo> {
    // A handle without rights is in nobody's way.
    let file = OpenOptions::new().access_mode(0).open(file)?;
    let mut found = BY_HANDLE_FILE_INFORMATION::default();
    // SAFETY: the file is open, and the call fills such a struct.
    checked(unsafe { GetFileInformationByHandle(file.as_raw_handle(), &raw mut found) })?;
    let joined = |high: u32, low: u32| (u64::from(high) << u32::BITS) | u64::from(low);
    Ok(FileInfo {
        inode: joined(found.nFileIndexHigh, found.nFileIndexLow),
        bytes: joined(found.nFileSizeHigh, found.nFileSizeLow),
    })
}

pub(crate) fn read_at(file: &File, into: &mut [u8], offset: u64) -> io::Result<usize> {
    file.seek_read(into, offset)
}

pub(crate) fn write_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<usize> {
    file.seek_write(bytes, offset)
}

/// An open database cannot be deleted.
pub(crate) const fn has_name(_file: &File) -> bool {
    true
}

pub(crate) fn is_forbidden(file: &Path) -> bool {
    let opened = OpenOptions::new().read(true).write(true).open(file);
    opened.is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied)
}

pub(crate) fn free_and_total_bytes(file: &Path) -> io::Result<(u64, u64)> {
    let folder = wide(file.parent().unwrap_or(file));
    let mut free = 0;
    let mut total = 0;
    // SAFETY: the name ends with a zero, and the last pointer may be null.
    checked(unsafe {
        GetDiskFreeSpaceExW(folder.as_ptr(), &raw mut free, &raw mut total, std::ptr::null_mut())
    })?;
    Ok((free, total))
}

/// SQLAlchemy and the URLs of files put a slash in front of the drive.
pub(crate) fn path_of_url(written: &str) -> &Path {
    let bare = Path::new(written.trim_start_matches('/'));
    if prefix_of(bare).is_some() { bare } else { Path::new(written) }
}

fn verbatim(absolute: &Path) -> PathBuf {
    let is_plain = matches!(prefix_of(absolute), Some(Prefix::Disk(_)));
    let mut name = OsString::from(if is_plain { VERBATIM_PREFIX } else { "" });
    name.push(absolute);
    name.into()
}

/// The path without links, as users write it.
pub(crate) fn real_path(path: &Path) -> io::Result<PathBuf> {
    path.metadata()?;
    // Some drivers, such as those of RAM disks, cannot say the final name of a file.
    let real = path.canonicalize().unwrap_or_else(|_| verbatim(path));
    let is_on_drive = matches!(prefix_of(&real), Some(Prefix::VerbatimDisk(_)));
    let plain = real.to_str().and_then(|text| text.strip_prefix(VERBATIM_PREFIX));
    Ok(plain
        .filter(|plain| is_on_drive && plain.len() <= LONGEST_PLAIN_PATH_BYTES)
        .map(PathBuf::from)
        .unwrap_or(real))
}

/// A text that changes when the machine restarts. It also does if the clock is set, which only begins a run without need.
pub(crate) fn boot_id() -> String {
    // SAFETY: the call has no arguments.
    let uptime_ms = unsafe { GetTickCount64() };
    (time::wall_ms().saturating_sub(uptime_ms) / BOOT_TIME_STEP_MS).to_string()
}

pub(crate) fn remote_file_system(path: &Path) -> Option<String> {
    let is_remote = match prefix_of(path)? {
        Prefix::UNC(..) | Prefix::VerbatimUNC(..) => true,
        Prefix::Disk(letter) | Prefix::VerbatimDisk(letter) => {
            let root = wide(Path::new(&format!(r"{}:\", char::from(letter))));
            // SAFETY: the name ends with a zero.
            unsafe { GetDriveTypeW(root.as_ptr()) == DRIVE_REMOTE }
        }
        _ => false,
    };
    is_remote.then(|| "a network drive".to_owned())
}
