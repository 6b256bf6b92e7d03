//! The one way in for everything but the hottest reads.
#![allow(unsafe_code, reason = "it reads and writes memory that the caller lends")]

use std::ptr;

use crate::deliver::{begin, pack, take};
use crate::handle::{Handle, bytes, copy};
use crate::panics::caught;

/// What [`ponos_submit`] has led to.
#[repr(C)]
#[derive(Debug)]
pub struct PonosReply {
    /// Whether the call has to wait.
    pub waits: bool,
    /// Not 0: what is to be freed once the call is done; of a call that waits, what cancels it, else an answer.
    pub held: usize,
    /// An answer that did not fit, until it is freed.
    pub data: *const u8,
    /// The length of the answer, if it is there.
    pub len: usize,
}

/// Does the operation of this name on an object, or on none, polling it once on this thread.
///
/// If it need not wait, the answer is in `out`, or where the reply says, and nothing
/// more is heard of it. If it has to, the answer comes exactly once, under the number `call`, and perhaps before this returns:
/// from another thread if it `calls_back`, and else from [`ponos_take`]. An answer is 0 and a packed value, or 1 and a packed error.
///
/// # Safety
/// `on` and the objects among the arguments are 0 or live handles. `op` and `args` have as many readable bytes as said,
/// `out` has `room` writable ones; none of them is kept.
#[allow(
    clippy::too_many_arguments,
    reason = "one crossing: a language may not pass a struct with pointers of its own"
)]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn ponos_submit(
    on: usize,
    op: *const u8,
    op_len: usize,
    args: *const u8,
    args_len: usize,
    call: u64,
    cancellable: bool,
    calls_back: bool,
    out: *mut u8,
    room: usize,
) -> PonosReply {
    // SAFETY: the caller lends these for this call, and passes a live handle or 0.
    let (op, args, on) = unsafe { (bytes(op, op_len), bytes(args, args_len), Handle::object(on)) };
    // SAFETY: the caller packs the numbers of live handles.
    let object = |number| unsafe { Handle::object(number as usize) }.clone();
    let op = std::str::from_utf8(op).unwrap_or_default();
    let begun = caught(|| begin(on, op, args, object, call, calls_back));
    match begun.unwrap_or_else(|error| Ok(Err(error))) {
        // SAFETY: the caller lends `room` bytes.
        Ok(result) => unsafe { reply(pack(result), out, room) },
        Err(cancel) => {
            let held = if cancellable { Handle::Cancel(cancel).into_raw() } else { 0 };
            PonosReply { waits: true, held, data: ptr::null(), len: 0 }
        }
    }
}

/// Takes the batch of answers that callers wait for. It may be empty, and it is in `out` or where the reply says.
///
/// # Safety
/// `out` has `room` writable bytes; it is not kept.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn ponos_take(out: *mut u8, room: usize) -> PonosReply {
    // SAFETY: as the caller promises.
    unsafe { reply(caught(take).unwrap_or_default(), out, room) }
}

/// # Safety
/// `out` has `room` writable bytes.
unsafe fn reply(answer: Vec<u8>, out: *mut u8, room: usize) -> PonosReply {
    let data = answer.as_ptr();
    let len = answer.len();
    // SAFETY: memory that the caller lends does not overlap with ours.
    let fits = unsafe { copy(&answer, out, room) };
    let held = if fits { 0 } else { Handle::Answer(answer).into_raw() };
    PonosReply { waits: false, held, data, len }
}

/// Ends a call that waits: it is still delivered, as `Closed` if this came in time. A write that was sent may
/// still be applied.
///
/// # Safety
/// `cancel` came from a reply and is not freed yet.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn ponos_cancel(cancel: usize) {
    // SAFETY: as the caller promises.
    if let Some(Handle::Cancel(cancel)) = unsafe { Handle::get(cancel) } {
        drop(caught(|| cancel.cancel()));
    }
}
