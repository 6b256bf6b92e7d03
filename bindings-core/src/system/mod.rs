//! The calls that differ between operating systems.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(crate) use unix::{LocalStream, after_fork, block_broken_pipes, descriptor, stream_pair};
#[cfg(windows)]
pub(crate) use windows::{LocalStream, after_fork, block_broken_pipes, descriptor, stream_pair};
