//! The failed attempts of a task. They are one part of it, of bounded size.
//!
//! Retries mostly fail with the same error, and a stack is long. So the last error is only in the part `ERROR`, and an attempt
//! stores the error that it has replaced there, if that was another.

use bytes::Bytes;

use crate::pool::WorkerId;
use crate::pool::constants::{MAX_ATTEMPTS_BYTES, MAX_ATTEMPTS_KEPT};
use crate::pool::keys::part;
use crate::pool::wire::{Wire, structs};

structs! {
    /// A run that has failed.
    pub struct Failure {
        /// Which start of the task it was.
        pub number: u32,
        /// Its fence, which is the time of its start.
        pub fence: u64,
        /// When it ended.
        pub ended: u64,
        /// Its worker; 0 if it was left open.
        pub worker: WorkerId,
        /// Whether its worker died. Then it has no error.
        pub crashed: bool,
        /// The error of the failure before, if that differs.
        pub replaced: Bytes,
    }
}

/// The part with the place of a start whose worker has died. Later starts use the same parts again, so they stay few.
#[must_use]
pub fn location_part(start: u32) -> Vec<u8> {
    [part::LOCATION, &[(start % MAX_ATTEMPTS_KEPT as u32) as u8]].concat()
}

/// Adds a failure to the stored ones, and drops the oldest.
#[must_use]
pub fn append(stored: Option<Bytes>, failure: Failure) -> Bytes {
    let mut failures: Vec<Failure> = stored.and_then(Wire::decode).unwrap_or_default();
    failures.push(failure);
    while failures.len() > MAX_ATTEMPTS_KEPT
        || failures.iter().map(|each| each.replaced.len()).sum::<usize>() > MAX_ATTEMPTS_BYTES
    {
        failures.remove(0);
    }
    failures.encode()
}

/// The stored failures with their errors, oldest first.
#[must_use]
pub fn with_errors(stored: Option<Bytes>, mut last_error: Option<Bytes>) -> Vec<(Failure, Option<Bytes>)> {
    let failures: Vec<Failure> = stored.and_then(Wire::decode).unwrap_or_default();
    let mut all = Vec::new();
    for failure in failures.into_iter().rev() {
        let error = last_error.clone().filter(|_| !failure.crashed);
        if !failure.replaced.is_empty() {
            last_error = Some(failure.replaced.clone());
        }
        all.push((failure, error));
    }
    all.reverse();
    all
}
