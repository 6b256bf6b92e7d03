//! The table of the calls that can be cancelled.
//!
//! A call is entered only once it is known to wait, so calls that are ready at once take no lock here. By then another
//! thread may have pulled its answer: whichever of the two comes second removes the entry.

use parking_lot::Mutex;

use crate::submit::Cancel;

#[derive(Debug)]
enum State {
    Begun(Cancel),
    Answered,
}

#[derive(Debug, Default)]
pub(super) struct Waiting(Mutex<foldhash::HashMap<u64, State>>);

impl Waiting {
    pub(super) fn begun(&self, call: u64, cancel: Cancel) {
        self.enter_or_remove(call, State::Begun(cancel));
    }

    pub(super) fn answered(&self, call: u64) {
        self.enter_or_remove(call, State::Answered);
    }

    pub(super) fn cancel(&self, call: u64) {
        let cancel = match self.0.lock().get(&call) {
            Some(State::Begun(cancel)) => cancel.clone(),
            _ => return,
        };
        // Without the lock, because it waits if the call is being polled.
        cancel.cancel();
    }

    fn enter_or_remove(&self, call: u64, state: State) {
        let mut calls = self.0.lock();
        if calls.remove(&call).is_none() {
            calls.insert(call, state);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answered_call_leaves_no_entry_in_either_order() {
        let waiting = Waiting::default();
        waiting.begun(1, Cancel::default());
        waiting.answered(1);
        waiting.answered(2);
        waiting.begun(2, Cancel::default());
        assert!(waiting.0.lock().is_empty());
    }
}
