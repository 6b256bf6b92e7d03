//! What the Python, Node, Go and Kotlin bindings share, so that none of them holds logic.
//!
//! A binding turns its language's values into [`Plain`] ones, [`submit()`]s an operation by name, and turns the
//! answer into its language. The hottest local reads are plain calls on [`ponos::Map`] instead.
//!
//! The modules, from the lowest layer to the highest; each uses those above it in this list:
//!
//! - Ground: [`runtime`]: the one runtime of a process, lazily made, safe after `fork`, shut down in order. [`blocking`]: how a thread
//!   waits that holds a lock of its language. `panics`: panics as errors. [`language`]: how errors name options and times.
//!   `loop_thread`: how long work leaves the thread of an event loop.
//! - Values: [`plain`]: what crosses the border. [`source`], [`items`], [`log`]: watchers and readers that many may ask, what readers
//!   and sinks give, and log records on their way to the host's logger. [`layout`]: the numbers of the packed form; what reads it in
//!   Go, Node and Kotlin follows from them.
//! - [`args`]: the arguments of a call, checked.
//! - [`api`]: every operation, described once.
//! - What the description is for a call: [`errors`]: what a language is told of an error; `operation`, `generated` (the table of all operations), `described` (arguments that are things
//!   of the description), `results` (what the core answers, as plain values), and [`packed`]: values, events and entries as bytes, for
//!   languages where it is expensive to make an object for each field.
//! - Calls: `ops` begins an operation by its name; [`submit`](mod@submit) polls it on the caller's thread; `task` polls it on the runtime
//!   if it has to wait. [`queue`]: finished calls on their way to a foreign event loop, one wake-up a batch.
//! - Callers: [`calls`]: the calls of an event loop that wait, with what the binding needs when they are answered; [`pause`]: when that
//!   loop is to have its turn, though calls are ready at once. [`watched`]: the same for a loop that watches file descriptors;
//!   [`waited`]: calls that block their thread. [`decoded`]: what codecs have made of the entries of a map.
//!   [`pulled`]: calls from any thread, whose answers one thread of the language pulls.
//! - C: [`handle`], [`deliver`]: handles as numbers and answers as bytes, for languages that speak C; [`c`] has
//!   the functions that they call.
#![allow(unexpected_cfgs, reason = "`apigen` is never set: only the generator reads the attributes in `api`")]

pub mod api;
pub mod args;
mod bell;
pub mod blocking;
pub mod c;
#[cfg(test)]
mod call_count_tests;
pub mod calls;
pub mod decoded;
pub mod deliver;
mod described;
mod error_detail;
pub mod errors;
mod generated;
pub mod handle;
mod hosted;
pub mod items;
pub mod language;
pub mod layout;
pub mod log;
mod log_sinks;
mod loop_thread;
mod names;
mod operation;
mod ops;
mod own_codec;
pub mod packed;
mod panics;
pub mod pause;
pub mod plain;
pub mod pulled;
pub mod queue;
mod results;
pub mod runtime;
pub mod source;
mod stopped;
#[cfg(test)]
mod stream_tests;
pub mod submit;
mod system;
mod task;
pub mod waited;
pub mod watched;

pub use args::mistyped;
pub use generated::OPERATIONS_ADDING_WORK;
pub use language::{Language, speak};
pub use panics::caught;
pub use plain::{Misuse, Object, Plain};
pub use runtime::{Held, Inside};
pub use submit::{Submitted, local, place, submit};

// Cargo.toml says why it is a dependency.
use futures as _;
