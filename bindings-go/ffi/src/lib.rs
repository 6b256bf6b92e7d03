//! The library under the Go module: the [C interface](ponos_bindings_core::c) of all languages, and how answers reach Go.
//!
//! A Go program cannot fork without `exec`, so handles are not guarded against it.
#![allow(unsafe_code, reason = "it calls a function of Go")]

pub use ponos_bindings_core::c::{ponos_free, ponos_live, read, submit};
use ponos_bindings_core::{Language, caught, deliver, speak};

/// A function of Go that takes a batch of answers, and neither waits nor keeps its memory: each is the number that Go
/// gave the call and a length, as 64 bits each, little-endian, and that many bytes.
pub type PonosDeliver = unsafe extern "C" fn(batch: *const u8, len: usize);

/// Begins to deliver; to be called before anything else, and once: later calls change nothing.
///
/// Returns the file descriptor that is readable when `ponos_take` has answers, or -1. It does not block, and must not be closed.
///
/// # Safety
/// `deliver` may be called from any thread until the process ends.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn ponos_start(deliver: PonosDeliver) -> i32 {
    // SAFETY: the caller gives a function that may be called here; the batch outlives the call.
    let give = move |batch: &[u8]| unsafe { deliver(batch.as_ptr(), batch.len()) };
    speak(Language::Go);
    caught(|| deliver::start("ponos-go", give)).ok().flatten().unwrap_or(-1)
}

#[cfg(test)]
mod tests;
