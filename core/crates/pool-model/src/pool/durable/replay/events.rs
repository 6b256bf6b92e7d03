//! The event log of a durable function. Checkpoints store results; the log stores the order in which the handler got them, and what
//! else a replay or a retry has to know. A *call* is one of the handler's calls of its job, and a *delivery* is its end reaching the handler.
//!
//! Events are opaque to the engine. Workers of release 0.3.0 write none, so a replay orders their checkpoints by time.

use bytes::Bytes;
use smol_str::{SmolStr, format_smolstr};

use crate::pool::TaskId;
use crate::pool::checkpoint::{CANCEL_SIGNAL, Checkpoint};
use crate::pool::wire::{codes, structs, tagged};

/// How a call has ended for the handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum CallEnd {
    /// With the outcome of its checkpoint.
    #[default]
    Outcome,
    /// With the error of a function that has no retries.
    Error,
    /// With the time-out of such a function.
    TimedOut,
    /// The handler has cancelled it: it lost a race, or a time-out of the language fired.
    Abandoned,
    /// With the error by which a task that compensates learns of its cancel.
    Interrupted,
}

codes!(CallEnd { Outcome, Error, TimedOut, Abandoned, Interrupted });

structs! {
    /// The end of one call.
    pub struct Delivery {
        /// Its position among all deliveries of the task, from 1 on.
        pub number: u64,
        /// The name of the call.
        pub name: SmolStr,
        /// How it has ended.
        pub end: CallEnd,
        /// When its [checkpoint](Delivery::checkpoint_name) began. If an operator deletes that checkpoint, the time no longer
        /// matches, and a replay ignores this delivery.
        pub checkpoint_began: u64,
        /// The newest call of another branch at that time, which a replay waits for first. Empty if there was none.
        pub after: SmolStr,
        /// How long an abandoned call was open.
        pub open_ms: u64,
        /// The first line of an error.
        pub error: SmolStr,
        /// What its language needs to make that error again.
        pub error_detail: Bytes,
    }

    /// A task that `job.enqueue` has added.
    pub struct Enqueued {
        /// What a later run recognises the call by.
        pub fingerprint: u64,
        /// The task.
        pub id: TaskId,
        /// Whether the function of a step was running. The call may have come from inside it, and then a replay does not make it.
        pub is_beside_function: bool,
    }

    /// The handler has got a stored error, and has then begun another step.
    pub struct WentPast {
        /// The checkpoint with the error.
        pub name: SmolStr,
        /// When that began.
        pub checkpoint_began: u64,
        /// The other step.
        pub step: SmolStr,
    }

    /// What a run has written, for a worker that has cached the earlier checkpoints.
    pub struct RunWrites {
        /// The number of the run, from 1 on.
        pub start: u32,
        /// The names of the checkpoints.
        pub names: Vec<SmolStr>,
    }

    /// A range of deliveries, by their numbers.
    pub struct DeliveryRange {
        /// The first one.
        pub start: u64,
        /// The one after the last.
        pub end: u64,
    }

    /// How far a failed attempt has got.
    pub struct AttemptProgress {
        /// The number of outcomes that its handler had got.
        pub outcome_count: u64,
        /// The hash of its cursor, or 0.
        pub cursor_hash: u64,
    }

    /// A line of `job.log`.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct LoggedLine {
        /// The hash of its text.
        pub text_hash: u64,
        /// Whether the function of a step ran meanwhile.
        pub is_beside_function: bool,
    }

    /// The calls that a cancel ends.
    pub struct Interruption {
        /// The time of the cancel.
        pub cancel_began: u64,
        /// The names of the calls.
        pub calls: Vec<SmolStr>,
    }

    /// What a language needs to make a stored error again.
    pub struct ErrorDetail {
        /// The name of the step that has failed.
        pub name: SmolStr,
        /// The bytes that the language has given.
        pub detail: Bytes,
    }
}

tagged! {
    /// An entry of the log.
    pub enum Event {
        /// The handler has got the end of a call.
        Delivered(Delivery) = 1,
        /// It has added a task.
        Enqueued(Enqueued) = 2,
        /// The errors of this name do not count any more, so its function runs again.
        Retried(SmolStr) = 3,
        /// A replay need not wait for these deliveries, because the handler has taken another path since.
        PassedOver(DeliveryRange) = 4,
        /// An attempt has failed.
        Failed(AttemptProgress) = 5,
        /// A run has ended in a wait.
        Suspended(RunWrites) = 6,
        /// The handler has logged a line.
        Logged(LoggedLine) = 7,
        /// A parallel branch has taken this many milliseconds to reach a call. A replay waits that much longer for missing calls.
        SlowBranch(u64) = 8,
        /// A retry must not undo this error.
        WentPast(WentPast) = 9,
        /// A cancel has ended some calls.
        Interrupted(Interruption) = 10,
        /// A step has failed with an error that its language can make again.
        ErrorDetail(ErrorDetail) = 11,
        /// Revokes the last [`Event::Interrupted`], whose calls were compensations. They run, and the cancel ends the next call instead.
        Spared(()) = 12,
    }
}

/// The end of the name of a caught error's checkpoint.
pub const CAUGHT_SUFFIX: &str = " (caught)";

/// The name of the checkpoint for a caught error of this function.
#[must_use]
pub fn caught_name(function: &str) -> SmolStr {
    format_smolstr!("{function}{CAUGHT_SUFFIX}")
}

impl CallEnd {
    /// Whether a function has failed.
    #[must_use]
    pub const fn is_failure(self) -> bool {
        matches!(self, Self::Error | Self::TimedOut)
    }
}

impl Delivery {
    /// The checkpoint that it belongs to. A caught error has one of its own, because its name may still get a result.
    #[must_use]
    pub fn checkpoint_name(&self) -> SmolStr {
        match self.end {
            CallEnd::Outcome => self.name.clone(),
            CallEnd::Interrupted => CANCEL_SIGNAL.into(),
            _ => caught_name(&self.name),
        }
    }
}

/// The step that the handler has begun after it got the error of a checkpoint.
#[must_use]
pub fn step_after<'a>(name: &str, checkpoint: &Checkpoint, events: &'a [Event]) -> Option<&'a SmolStr> {
    events.iter().find_map(|event| match event {
        Event::WentPast(past) if past.name == name && past.checkpoint_began == checkpoint.began => {
            Some(&past.step)
        }
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pool::wire::Wire;

    #[test]
    fn events_have_the_bytes_of_release_0_4_0() {
        let name = SmolStr::new("pay");
        let detail = Bytes::from_static(b"declined");
        let calls = vec![name.clone()];
        let events = [
            (Event::PassedOver(DeliveryRange { start: 1, end: 2 }), (4_u8, (1_u64, 2_u64)).encode()),
            (
                Event::Failed(AttemptProgress { outcome_count: 1, cursor_hash: 2 }),
                (5_u8, (1_u64, 2_u64)).encode(),
            ),
            (
                Event::Logged(LoggedLine { text_hash: 1, is_beside_function: true }),
                (7_u8, (1_u64, true)).encode(),
            ),
            (
                Event::Interrupted(Interruption { cancel_began: 1, calls: calls.clone() }),
                (10_u8, (1_u64, calls)).encode(),
            ),
            (
                Event::ErrorDetail(ErrorDetail { name: name.clone(), detail: detail.clone() }),
                (11_u8, (name, detail)).encode(),
            ),
        ];
        for (event, stored) in events {
            assert_eq!(event.encode(), stored, "{event:?}");
        }
    }
}
