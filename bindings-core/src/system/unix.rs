//! Linux and macOS.

use std::io;
use std::mem::MaybeUninit;
use std::os::fd::AsRawFd;
pub(crate) use std::os::unix::net::UnixStream as LocalStream;

pub(crate) fn stream_pair() -> io::Result<(LocalStream, LocalStream)> {
    LocalStream::pair()
}

pub(crate) fn descriptor(stream: &LocalStream) -> i32 {
    stream.as_raw_fd()
}

/// Returns whether the handler will run in each forked child.
///
/// # Safety
/// The handler takes no lock and allocates nothing.
#[allow(unsafe_code, reason = "pthread_atfork has no safe wrapper")]
pub(crate) unsafe fn after_fork(handler: extern "C" fn()) -> bool {
    // SAFETY: the caller promises that the handler can run in a child.
    unsafe { libc::pthread_atfork(None, None, Some(handler)) == 0 }
}

/// Makes a write to a lost connection an error on this thread, and not a signal as well. Rust and Python ignore that signal; a Go
/// program would end by it, because Go does not know this thread.
pub(crate) fn block_broken_pipes() {
    let mut signals = MaybeUninit::uninit();
    // SAFETY: the set is made by the first call, and the last one changes nothing but the mask of this thread.
    #[allow(unsafe_code, reason = "the standard library has no masks of signals")]
    unsafe {
        libc::sigemptyset(signals.as_mut_ptr());
        libc::sigaddset(signals.as_mut_ptr(), libc::SIGPIPE);
        libc::pthread_sigmask(libc::SIG_BLOCK, signals.as_ptr(), std::ptr::null_mut());
    }
}
