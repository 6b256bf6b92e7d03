//! Safety under `fork`.
//!
//! A child shares SQLite's table of open files with the connections that it inherits, and never uses or closes those. So a fork waits
//! until no thread is inside SQLite: then that table has no lock of a transaction, and no mutex is held.
#![allow(unsafe_code, reason = "handlers of fork are a C interface")]

use std::fs::File;
use std::ops::Deref;
use std::os::fd::{AsRawFd, RawFd};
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

/// Lets a waiting fork happen. The caller has a [`Pass`], and holds no mutex of SQLite.
pub(crate) fn give_way() {
    if FORKING.load(SeqCst) > 0 {
        drop(Pass(()));
        std::mem::forget(enter());
    }
}

/// A file that a child does not inherit. It would keep the file's locks after its parent is killed.
pub(crate) struct PrivateFile {
    file: Option<File>,
    generation: u64,
}

impl PrivateFile {
    /// The file was opened under this pass.
    pub(crate) fn new(file: File, pass: &Pass) -> Self {
        pass.close_in_child(file.as_raw_fd(), true);
        Self { file: Some(file), generation: generation() }
    }

    /// Whether it is that of a parent, and closed here.
    pub(crate) fn is_inherited(&self) -> bool {
        self.generation != generation()
    }
}

impl Deref for PrivateFile {
    type Target = File;

    fn deref(&self) -> &File {
        self.file.as_ref().expect("the file is open until the drop")
    }
}

impl Drop for PrivateFile {
    fn drop(&mut self) {
        if self.is_inherited() {
            return std::mem::forget(self.file.take());
        }
        let pass = enter();
        pass.close_in_child(self.as_raw_fd(), false);
        self.file = None;
    }
}

impl Pass {
    fn close_in_child(&self, file: RawFd, closes: bool) {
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
