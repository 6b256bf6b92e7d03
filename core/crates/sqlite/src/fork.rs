//! Safety under `fork`.
//!
//! A child shares SQLite's table of open files with the connections that it inherits, and never uses or closes those. So a fork waits
//! until no thread is inside SQLite: then that table has no lock of a transaction, and no mutex is held.
#![allow(unsafe_code, reason = "handlers of fork are a C interface")]

use std::os::fd::RawFd;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::sync::{Mutex, Once, PoisonError};
use std::time::Duration;

/// The numbers of threads that have a [`Pass`], and that are forking.
static INSIDE: AtomicUsize = AtomicUsize::new(0);
static FORKING: AtomicUsize = AtomicUsize::new(0);
static GENERATION: AtomicU64 = AtomicU64::new(0);
static CLOSED_IN_CHILD: Mutex<Vec<RawFd>> = Mutex::new(Vec::new());

/// Keeps the process from forking. A thread must not have two.
pub(crate) struct Pass(());

pub(crate) fn enter() -> Pass {
    static HANDLERS: Once = Once::new();
    // SAFETY: the handlers are functions without arguments, which do not unwind.
    HANDLERS.call_once(|| unsafe { _ = libc::pthread_atfork(Some(before), Some(in_parent), Some(in_child)) });
    loop {
        INSIDE.fetch_add(1, SeqCst);
        let pass = Pass(());
        if FORKING.load(SeqCst) == 0 {
            return pass;
        }
        drop(pass);
        pause();
    }
}

impl Pass {
    /// Says whether a child has to close a file. It would keep the file's locks after its parent is killed.
    pub(crate) fn close_in_child(&self, file: RawFd, closes: bool) {
        let mut files = CLOSED_IN_CHILD.lock().unwrap_or_else(PoisonError::into_inner);
        files.retain(|each| *each != file);
        files.extend(closes.then_some(file));
    }
}

impl Drop for Pass {
    fn drop(&mut self) {
        INSIDE.fetch_sub(1, SeqCst);
    }
}

/// A number that is higher in a child than in its parent.
pub(crate) fn generation() -> u64 {
    GENERATION.load(SeqCst)
}

/// A condition variable would leave the waiting threads of the parent in the child's queue.
fn pause() {
    std::thread::park_timeout(Duration::from_micros(100));
}

extern "C" fn before() {
    FORKING.fetch_add(1, SeqCst);
    while INSIDE.load(SeqCst) > 0 {
        pause();
    }
}

extern "C" fn in_parent() {
    FORKING.fetch_sub(1, SeqCst);
}

extern "C" fn in_child() {
    INSIDE.store(0, SeqCst);
    FORKING.store(0, SeqCst);
    GENERATION.fetch_add(1, SeqCst);
    for file in CLOSED_IN_CHILD.lock().unwrap_or_else(PoisonError::into_inner).drain(..) {
        // SAFETY: the owner of the file is a thread of the parent, which does not exist here.
        unsafe { libc::close(file) };
    }
}
