//! Calls whose thread does nothing else until their answer is there.

use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use parking_lot::Mutex;
use ponos::Result;
use ponos::border::as_blocking_caller;

use crate::plain::{Object, Plain};
use crate::submit::{Cancel, Submitted, submit};

/// A call that a thread waits for. Between its looks the thread can do what its host wants, such as to hear of signals.
#[derive(Debug)]
pub struct Waited {
    answer: Mutex<Receiver<Result<Plain>>>,
    cancel: Cancel,
}

impl Waited {
    /// Begins the operation of this name on an object: gives its result, if that is there at once.
    ///
    /// # Errors
    /// None: a call that has to wait is on that side.
    pub fn begin(on: &Object, op: &str, args: Vec<Plain>) -> Result<Result<Plain>, Self> {
        let (tell, answer) = sync_channel(1);
        match as_blocking_caller(|| submit(on, op, args, move |result| drop(tell.send(result)))) {
            Submitted::Ready(result) => Ok(result),
            Submitted::Pending(cancel) => Err(Self { answer: Mutex::new(answer), cancel }),
        }
    }

    /// Waits for the result, but no longer than this.
    pub fn look(&self, patience: Duration) -> Option<Result<Plain>> {
        self.answer.lock().recv_timeout(patience).ok()
    }

    /// Ends the call; a write may still be applied.
    pub fn cancel(&self) {
        self.cancel.cancel();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::submit::tests::{ask, map};

    #[test]
    fn who_waits_gets_the_answer_when_it_is_there_or_the_call_is_ended() {
        let map = map("waited");
        let wait = |revision| Waited::begin(&map, "map.wait_for", vec![Plain::Int(revision)]);
        let (first, second) = (wait(1).expect_err("waits"), wait(2).expect_err("waits"));
        assert!(first.look(Duration::ZERO).is_none());
        ask(&map, "map.set", ["k".into(), "v".into()]);
        let long = Duration::from_secs(20);
        assert!(matches!(first.look(long), Some(Ok(_))));
        second.cancel();
        assert!(matches!(second.look(long), Some(Err(_))));
        assert!(matches!(wait(1), Ok(Ok(_))), "it is there at once");
    }
}
