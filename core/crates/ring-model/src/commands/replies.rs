//! The reply cache of a runner: a [command](super::stateful) that is sent again gets the same answer, and does not run twice.

use std::collections::BTreeMap;

use super::stateful::{Applied, Apply};

/// How many bytes of answers are kept for one caller. Beyond that the oldest go, and only ledgers recognise their calls.
const BYTES: usize = 32 << 20;

/// The calls of one caller that it still waits for.
#[derive(Clone, Debug, Default)]
pub struct Replies {
    oldest: u64,
    /// The calls that are not answered yet, and whether each was sent again.
    running: BTreeMap<u64, bool>,
    answered: BTreeMap<u64, Applied>,
    bytes: usize,
    /// When its last call came.
    pub heard: u64,
}

/// What to do with a call that has come.
#[derive(Debug, PartialEq, Eq)]
pub enum Admission {
    /// Run it.
    Run,
    /// Send this answer again.
    Answer(Applied),
    /// Nothing: it is running, or its caller has gone on.
    Ignore,
}

impl Replies {
    /// Takes note of a call.
    pub fn admit(&mut self, apply: &Apply, now: u64) -> Admission {
        (self.oldest, self.heard) = (self.oldest.max(apply.oldest), now);
        while let Some(first) = self.answered.first_entry()
            && (*first.key() < self.oldest || self.bytes > BYTES)
        {
            self.bytes -= first.remove().size();
        }
        if let Some(is_repeated) = self.running.get_mut(&apply.call) {
            *is_repeated |= apply.is_repeat;
            return Admission::Ignore;
        }
        match self.answered.get(&apply.call) {
            _ if apply.call < self.oldest => Admission::Ignore,
            Some(answer) if answer.is_final || !apply.is_repeat => Admission::Answer(answer.clone()),
            _ => {
                self.running.insert(apply.call, apply.is_repeat);
                Admission::Run
            }
        }
    }

    /// Whether a running call was sent more than once, perhaps also to another peer.
    #[must_use]
    pub fn is_repeated(&self, call: u64) -> bool {
        self.running.get(&call) == Some(&true)
    }

    /// A call is answered.
    pub fn answer(&mut self, answer: Applied) {
        self.running.remove(&answer.call);
        self.bytes += answer.size();
        self.bytes -= self.answered.insert(answer.call, answer).as_ref().map_or(0, Applied::size);
    }

    /// A call is dropped without an answer. It runs if it comes again.
    pub fn drop_call(&mut self, call: u64) {
        self.running.remove(&call);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_answer_that_is_not_final_is_run_again_for_a_repeat() {
        for is_final in [false, true] {
            let (mut replies, first) = (Replies::default(), Apply { call: 3, ..Apply::default() });
            let repeat = Apply { is_repeat: true, ..first.clone() };
            assert_eq!(
                [replies.admit(&first, 0), replies.admit(&repeat, 0)],
                [Admission::Run, Admission::Ignore]
            );
            assert!(replies.is_repeated(3));
            let answer = Applied { call: 3, ending: Ok("x".into()), is_final };
            replies.answer(answer.clone());
            assert_eq!(replies.admit(&first, 0), Admission::Answer(answer));
            assert_eq!(replies.admit(&repeat, 0) == Admission::Run, !is_final);
            replies.admit(&Apply { call: 4, oldest: 4, ..Apply::default() }, 0);
            assert_eq!((replies.admit(&first, 0), replies.bytes), (Admission::Ignore, 0));
        }
    }
}
