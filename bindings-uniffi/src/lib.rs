//! The operations of Ponos as typed objects, records and errors, from which uniffi's generators make a language.
//!
//! `tools/apigen` writes `generated.rs` from the description. Each method there calls `submit`, so checks, error texts and the runtime are
//! those of the other bindings. The description itself cannot be exported: it takes `self` by value, and has `usize`, tuples and records
//! of other crates.
//!
//! - `call`: a call as a future, and the thread that wakes it.
//! - `lower`: arguments as plain values. `lift`: answers as typed ones.
//! - `views`: one object of the core under another type.
#![allow(unreachable_pub, reason = "uniffi exports these names, and no Rust crate uses them")]

mod call;
mod generated;
mod lift;
mod lower;
mod views;

use ponos::Bytes;
use ponos_bindings_core::{Language, speak};

uniffi::setup_scaffolding!("ponos");

uniffi::custom_type!(Bytes, Vec<u8>, {
    remote,
    lower: |bytes| bytes.into(),
    try_lift: |bytes| Ok(bytes.into()),
});

/// A length of time in milliseconds. uniffi's own type refuses a negative one without naming the option.
pub struct Millis(f64);
uniffi::custom_newtype!(Millis, f64);

/// A point in time, in milliseconds since 1970.
pub struct Moment(i64);
uniffi::custom_newtype!(Moment, i64);

/// A name and a value that travel with a payload.
#[derive(uniffi::Record)]
pub struct Header {
    name: String,
    value: Bytes,
}

/// Makes errors spell options and times as Kotlin does.
#[uniffi::export]
pub fn speak_kotlin() {
    speak(Language::Kotlin);
}
