//! Answers as bytes, for languages that may not be entered from any thread.
//!
//! Entering Go from a foreign thread, say, waits for a processor of Go's scheduler: in a program that computes it was
//! seen to take 136 ms. So no thread of the runtime does it, or leases and connections would wait too. They push into a queue.
//!
//! A caller that waits [takes](take) the answers itself, when a file descriptor is readable. That is one wake-up.
//! The answers that nobody waits for are handed over by a thread of their own.

use std::sync::OnceLock;
use std::thread;

use ponos::{Error, Result};

use crate::bell::Bell;
use crate::handle::Handle;
use crate::packed;
use crate::panics::caught;
use crate::plain::{Object, Plain};
use crate::queue::Queue;
use crate::submit::{Cancel, Submitted, place, submit};

/// Where answers wait.
struct Queues {
    taken: Queue,
    bell: Bell,
    called_back: Queue,
}

/// It stays empty if the system has no thread or file descriptor left. Then every call fails with that.
static QUEUES: OnceLock<Queues> = OnceLock::new();

/// Starts a thread of this name that gives `deliver` the batches of answers which are called back. Returns the file descriptor that is
/// readable when there are others to [`take`]. Later calls change nothing.
pub fn start(name: &str, deliver: impl Fn(&[u8]) + Send + 'static) -> Option<i32> {
    let run = move || {
        let queue = &QUEUES.wait().called_back;
        loop {
            let batch = batch_of(queue);
            match batch.is_empty() {
                // If an answer has come since the drain, this returns at once.
                true => thread::park(),
                false => drop(caught(|| deliver(&batch))),
            }
        }
    };
    if QUEUES.get().is_none() {
        let (bell, ring) = Bell::new().ok()?;
        let thread = thread::Builder::new().name(name.into()).spawn(run).ok()?.thread().clone();
        let called_back = Queue::new(move || thread.unpark());
        drop(QUEUES.set(Queues { taken: Queue::new(ring), bell, called_back }));
    }
    QUEUES.get().map(|queues| queues.bell.fd())
}

/// The batch of the answers that callers wait for.
#[must_use]
pub fn take() -> Vec<u8> {
    let Some(Queues { taken, bell, .. }) = QUEUES.get() else { return Vec::new() };
    bell.clear();
    batch_of(taken)
}

/// All that waits: the number of each call and the length of its answer, as 64 bits each, little-endian, and the answer.
fn batch_of(queue: &Queue) -> Vec<u8> {
    let answers = queue.drain();
    let mut batch = Vec::with_capacity(128 * answers.len());
    answers.into_iter().for_each(|(call, result)| add(&mut batch, call, result));
    batch
}

/// Adds an answer to a batch; its length stands before it, and is known after it.
fn add(batch: &mut Vec<u8>, call: u64, result: Result<Plain>) {
    batch.extend_from_slice(&call.to_le_bytes());
    let answer = batch.len() + 8;
    batch.extend_from_slice(&[0; 8]);
    pack_into(batch, result, &mut handle);
    let length = (batch.len() - answer) as u64;
    batch[answer - 8..answer].copy_from_slice(&length.to_le_bytes());
}

/// Packs a result: 0 and the value, or 1 and the error. Objects become handles.
#[must_use]
pub fn pack(result: Result<Plain>) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(64);
    pack_into(&mut bytes, result, &mut handle);
    bytes
}

fn handle(object: Object) -> u64 {
    Handle::Object(object).into_raw() as u64
}

/// Packs a result behind others; `number` gives a number for each object.
pub fn pack_into(bytes: &mut Vec<u8>, result: Result<Plain>, number: &mut impl FnMut(Object) -> u64) {
    bytes.push(u8::from(result.is_err()));
    packed::pack(result.unwrap_or_else(|error| (&error).into()), bytes, number);
}

/// Does an operation with packed arguments, among which `object` gives the object for a number. Gives its result; or, if the call has to
/// wait, what cancels it: then its answer comes in a batch, under the number `call`.
///
/// # Errors
/// None: a call that waits is on that side.
pub fn begin(
    on: &Object,
    op: &str,
    args: &[u8],
    object: impl Fn(u64) -> Object,
    call: u64,
    calls_back: bool,
) -> Result<Result<Plain>, Cancel> {
    let args = match packed::unpack(args, object) {
        Ok(args) => args,
        Err(error) => return Ok(Err(place(error, on, op))),
    };
    let Some(queues) = QUEUES.get() else {
        return Ok(Err(Error::internal(
            "answers cannot be delivered: there is no thread or file descriptor for it",
        )));
    };
    let queue = if calls_back { &queues.called_back } else { &queues.taken };
    match submit(on, op, args, move |result| queue.done(call, result)) {
        Submitted::Ready(result) => Ok(result),
        Submitted::Pending(cancel) => Err(cancel),
    }
}
