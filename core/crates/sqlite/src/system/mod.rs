//! The locks, files and wake-ups of each operating system, under the same names.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(crate) use unix::{Alarm, Changes, Guards, Sql, WriterLocks, disk, fork};
#[cfg(windows)]
pub(crate) use windows::{Alarm, Changes, Guards, Sql, WriterLocks, disk, fork};
