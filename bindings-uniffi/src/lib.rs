//! The library under the Kotlin package: [`Border`] as functions that uniffi exports. None of them knows an operation.
//!
//! A buffer crosses as its address and its size. uniffi's own types for bytes are structures, for which JNA allocates
//! native memory in each call. uniffi exports no `unsafe fn`, so every function with an `address` relies on this: the
//! caller lends `size` bytes there, and does not touch them until the function returns.
//!
//! After a change here, also of a doc comment, run `tools/packaging/kotlin.sh generate`.
#![allow(unsafe_code, reason = "it reads and writes memory that the caller lends")]

use std::sync::LazyLock;

use ponos_bindings_core::pulled::Border;
use ponos_bindings_core::{Language, speak};

uniffi::setup_scaffolding!("ponos");

static BORDER: LazyLock<Border> = LazyLock::new(Border::default);

/// Makes errors spell options and times as Kotlin does. It comes before the first call.
#[uniffi::export]
fn start() {
    speak(Language::Kotlin);
}

/// Begins the call in the first `length` bytes of a buffer. Returns true if its answer has replaced it, and false if it waits.
#[uniffi::export]
fn submit(call: u64, handle: u64, address: u64, size: u32, length: u32) -> bool {
    // SAFETY: the caller lends the buffer.
    let buffer = unsafe { lent(address, size) };
    BORDER.submit(call, handle, buffer, length as usize)
}

/// Ends a call if it still waits. It is answered all the same.
#[uniffi::export]
fn cancel(call: u64) {
    BORDER.cancel(call);
}

/// Blocks until calls that waited have answers, writes a batch of them to a buffer, and returns its length.
#[uniffi::export]
fn next_answers(address: u64, size: u32) -> u64 {
    // SAFETY: the caller lends the buffer.
    let buffer = unsafe { lent(address, size) };
    BORDER.next_answers(buffer) as u64
}

/// Moves an answer that did not fit into a buffer of exactly its size.
#[uniffi::export]
fn take_large(call: u64, address: u64, size: u32) {
    let answer = BORDER.take_large(call).expect("the caller was told of a large answer");
    // SAFETY: the caller lends the buffer.
    let buffer = unsafe { lent(address, size) };
    buffer.copy_from_slice(&answer);
}

/// The name of an object; empty if it has none, or is freed.
#[uniffi::export]
fn name(handle: u64) -> String {
    BORDER.objects.name(handle)
}

/// Lets go of an object, without closing it.
#[uniffi::export]
fn free(handle: u64) {
    BORDER.objects.free(handle);
}

/// # Safety
/// `address` is that of `size` writable bytes, which nobody else uses for as long as `'a`.
unsafe fn lent<'a>(address: u64, size: u32) -> &'a mut [u8] {
    let start = std::ptr::with_exposed_provenance_mut(address as usize);
    // SAFETY: as the caller promises.
    unsafe { std::slice::from_raw_parts_mut(start, size as usize) }
}
