//! The script of pools as a library of Redis Functions, which sets itself up once and not in each call.
//!
//! It is only a faster form of the same script. A client begins with the script, tries the library in the background, and goes back
//! to the script at any refusal. The name of a library has the hash of its text, so releases do not replace each other's.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// What the names of the libraries of all releases begin with.
pub(crate) const NAME_PREFIX: &str = "ponos_";
/// What the names of its functions begin with in the source.
const PLACEHOLDER: &str = "LIBRARY";

/// A program that makes fewer calls gains less than it costs to send the library.
const CALLS_BEFORE_LOADING: u64 = 100;
/// After a failed attempt, the next one comes when the number of calls has grown by this factor.
const RETRY_FACTOR: u64 = 4;
const MAX_CALLS_BETWEEN_ATTEMPTS: u64 = 1_000_000;

pub(crate) struct Library {
    pub(crate) name: String,
    pub(crate) text: String,
}

impl Library {
    pub(crate) fn new(source: &str) -> Self {
        let name = format!("{NAME_PREFIX}{:.16}", redis::Script::new(source).get_hash());
        // The name replaces a comment, so the server counts lines as the file does.
        let (_, code) = source.split_once('\n').unwrap_or_default();
        Self { text: format!("#!lua name={name}\n{}", code.replace(PLACEHOLDER, &name)), name }
    }
}

/// Whether one server has the library, and when to try it next.
pub(crate) struct Availability {
    is_loaded: AtomicBool,
    /// The calls that were made without it.
    script_calls: AtomicU64,
    next_attempt: AtomicU64,
}

impl Default for Availability {
    fn default() -> Self {
        Self { is_loaded: false.into(), script_calls: 0.into(), next_attempt: CALLS_BEFORE_LOADING.into() }
    }
}

impl Availability {
    pub(crate) fn is_loaded(&self) -> bool {
        self.is_loaded.load(Ordering::Relaxed)
    }

    /// Counts a call of the script. Returns whether it is time to try the library.
    pub(crate) fn count_script_call(&self) -> bool {
        let calls = self.script_calls.fetch_add(1, Ordering::Relaxed) + 1;
        let later = (calls * RETRY_FACTOR).min(calls + MAX_CALLS_BETWEEN_ATTEMPTS);
        let postpone = |next| (next <= calls).then_some(later);
        self.next_attempt.try_update(Ordering::Relaxed, Ordering::Relaxed, postpone).is_ok()
    }

    pub(crate) fn note_loaded(&self) {
        self.is_loaded.store(true, Ordering::Relaxed);
    }

    /// The server has lost the library, or no longer lets this user call it.
    pub(crate) fn note_refusal(&self) {
        self.is_loaded.store(false, Ordering::Relaxed);
        let calls = self.script_calls.load(Ordering::Relaxed);
        self.next_attempt.store(calls + CALLS_BEFORE_LOADING, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_that_refuses_the_library_is_asked_less_and_less_often() {
        let availability = Availability::default();
        let attempts: Vec<_> = (1..=10_000).filter(|_| availability.count_script_call()).collect();
        assert_eq!(attempts, [100, 400, 1_600, 6_400]);
        availability.note_refusal();
        assert_eq!((1..=200).find(|_| availability.count_script_call()), Some(100));
    }
}
