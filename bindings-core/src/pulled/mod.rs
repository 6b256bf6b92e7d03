//! Packed calls from any thread, whose late answers one thread of the language pulls in batches.
//!
//! No thread of the runtime enters the language, so leases are renewed while its garbage collector pauses it.
//!
//! The language numbers its calls, and never uses a number twice. Each call gets exactly one answer, also if it is
//! cancelled. The first byte of an answer says what follows:
//!
//! | Byte | What follows |
//! |---|---|
//! | 0 | a [packed] value |
//! | 1 | a packed list for an error: its kind, its text, whether the write may have been applied, and its causes |
//! | 2 | the length of an answer that did not fit, as 64 bits: [`Border::take_large`] has that answer |

mod objects;
#[cfg(test)]
mod tests;
mod waiting;

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, mpsc};

use parking_lot::Mutex;
use ponos::{Error, Result};

use crate::errors::told;
use crate::packed;
use crate::plain::Plain;
use crate::queue::{Item, Queue};
use crate::submit::{Submitted, submit};
pub use objects::Objects;
use waiting::Waiting;

/// The first byte of the notice that stands for a large answer, and the size of that notice.
const LARGE: u8 = 2;
const NOTICE: usize = 1 + size_of::<u64>();

/// In a batch, the number of its call and its length stand before each answer.
const HEAD: usize = size_of::<u64>() + size_of::<u32>();

/// Every buffer for answers has at least this many bytes.
pub const SMALLEST_BUFFER: usize = HEAD + NOTICE;

/// The calls and the objects of a language.
#[derive(Debug)]
pub struct Border {
    /// The objects that answers have given to the language.
    pub objects: Objects,
    waiting: Waiting,
    queue: Arc<Queue>,
    inbox: Mutex<Inbox>,
    /// Answers that did not fit, by call: at most one for each call in flight.
    large: Mutex<HashMap<u64, Vec<u8>>>,
}

/// The state of the thread that pulls.
#[derive(Debug)]
struct Inbox {
    bell: mpsc::Receiver<()>,
    /// Results that have left the queue, and are in no batch yet.
    results: VecDeque<Item>,
}

impl Default for Border {
    fn default() -> Self {
        let (ring, bell) = mpsc::sync_channel(1);
        // If the channel is full, the thread is going to wake anyway.
        let queue = Queue::new(move || ring.try_send(()).unwrap_or_default());
        Self {
            objects: Objects::default(),
            waiting: Waiting::default(),
            queue: Arc::new(queue),
            inbox: Mutex::new(Inbox { bell, results: VecDeque::new() }),
            large: Mutex::default(),
        }
    }
}

impl Border {
    /// Begins the call that is packed in the first `length` bytes of `buffer`, on the object with the number `on`.
    ///
    /// Returns true if its answer has replaced it there. Otherwise the answer comes in a batch, perhaps before this returns.
    pub fn submit(&self, call: u64, on: u64, buffer: &mut [u8], length: usize) -> bool {
        let result = match self.begin(call, on, &buffer[..length]) {
            Ok(Submitted::Pending(cancel)) => {
                self.waiting.begun(call, cancel);
                return false;
            }
            Ok(Submitted::Ready(result)) => result,
            Err(error) => Err(error),
        };
        self.write_answer(call, result, buffer);
        true
    }

    /// Ends a call if it still waits, so that its answer comes at once. A write may still be applied.
    pub fn cancel(&self, call: u64) {
        self.waiting.cancel(call);
    }

    /// Waits for answers, writes as many to `buffer` as it has room for, and returns the length of that batch.
    ///
    /// Before each answer stand the number of its call, as 64 bits, and its length, as 32 bits.
    pub fn next_answers(&self, buffer: &mut [u8]) -> usize {
        let mut inbox = self.inbox.lock();
        while inbox.results.is_empty() {
            inbox.bell.recv().expect("the queue keeps the sender");
            inbox.results = self.queue.drain();
        }
        let mut filled = 0;
        while buffer.len() - filled >= SMALLEST_BUFFER
            && let Some((call, result)) = inbox.results.pop_front()
        {
            self.waiting.answered(call);
            let (head, room) = buffer[filled..].split_at_mut(HEAD);
            let length = self.write_answer(call, result, room);
            let (call_field, length_field) = head.split_at_mut(size_of::<u64>());
            call_field.copy_from_slice(&call.to_le_bytes());
            length_field.copy_from_slice(&packed::length(length));
            filled += HEAD + length;
        }
        filled
    }

    /// Takes the answer of a call that was too large for its buffer.
    pub fn take_large(&self, call: u64) -> Option<Vec<u8>> {
        self.large.lock().remove(&call)
    }

    fn begin(&self, call: u64, on: u64, request: &[u8]) -> Result<Submitted> {
        let on = self.objects.get(on)?;
        let (op, args) = packed::unpack_call(request, |number| self.objects.get(number).unwrap_or_default())?;
        let queue = self.queue.clone();
        Ok(submit(&on, op, args, move |result| queue.done(call, result)))
    }

    /// Writes an answer, or the notice that it is large, and returns the length of what it has written.
    fn write_answer(&self, call: u64, result: Result<Plain>, room: &mut [u8]) -> usize {
        let mut answer = Vec::with_capacity(256);
        answer.push(u8::from(result.is_err()));
        let value = result.unwrap_or_else(|error| failure(&error));
        packed::pack(value, &mut answer, &mut |object| self.objects.add(object));
        if let Some(place) = room.get_mut(..answer.len()) {
            place.copy_from_slice(&answer);
            return answer.len();
        }
        room[0] = LARGE;
        room[1..NOTICE].copy_from_slice(&(answer.len() as u64).to_le_bytes());
        self.large.lock().insert(call, answer);
        NOTICE
    }
}

/// An error with its whole text, so that the language need not put that together.
fn failure(error: &Error) -> Plain {
    let (kind, message, operation, object, maybe_applied, causes, _) = told(error);
    let translated = Error::new(error.kind(), message).at(operation, &object);
    let text = translated.with_maybe_applied(maybe_applied).to_string();
    Plain::List(vec![kind.into(), text.into(), maybe_applied.into(), causes.into()])
}
