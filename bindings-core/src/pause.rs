//! When an event loop is to have its turn, though calls are ready at once.
//!
//! A program that awaits such calls one after the other would keep timers, sockets and other tasks of its loop from ever
//! running. So once the loop had no turn for 5 ms, the next answers are late: they come by turns of the loop, a few at
//! once, who share that time, or the first of them would have all of it.

use std::cell::Cell;
use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use crate::queue::Item;

/// How long calls that are ready at once may keep a loop from its turn.
const LONGEST: Duration = Duration::from_millis(5);

/// How many callers go on with a turn of the loop, as long as such have much to do.
const FEW: usize = 4;

/// What is left of the time between two turns.
#[derive(Clone, Copy, Debug)]
struct Left {
    /// When the loop is to have its next turn.
    turn: Instant,
    /// When the caller that runs now is to let the next one run.
    caller: Instant,
    /// How long each caller may run.
    share: Duration,
}

impl Left {
    /// After a turn that has answered so many callers.
    fn after(now: Instant, callers: usize) -> Self {
        let share = LONGEST / u32::try_from(callers.clamp(1, FEW)).unwrap_or(1);
        Self { turn: now + LONGEST, caller: now + share, share }
    }

    /// Whether the caller that runs now has to wait.
    fn is_over(&self, now: Instant) -> bool {
        now >= self.turn.min(self.caller)
    }

    /// The caller that ran waits, and the next one begins.
    fn next(&mut self, now: Instant) {
        self.caller = now + self.share;
    }
}

thread_local! {
    /// That of this thread's loop; `None` before its first turn.
    static LEFT: Cell<Option<Left>> = const { Cell::new(None) };
}

#[allow(
    clippy::disallowed_methods,
    reason = "it measures what the host's thread does, not a protocol's time"
)]
fn now() -> Instant {
    Instant::now()
}

/// Whether the loop of this thread is to have its turn before its program goes on.
#[must_use]
pub fn is_due() -> bool {
    LEFT.get().is_none_or(|left| left.is_over(now()))
}

/// As [`is_due`]; whoever is told so waits for an answer that comes through the queue, and the next one runs.
pub(crate) fn begins() -> bool {
    let now = now();
    let Some(mut left) = LEFT.get() else { return true };
    let over = left.is_over(now);
    if over {
        left.next(now);
        LEFT.set(Some(left));
    }
    over
}

/// Answers that were ready at once, in the order in which their callers go on.
#[derive(Debug, Default)]
pub(crate) struct Late {
    answers: VecDeque<Item>,
    /// How many have come with the last turn.
    last: usize,
    /// The pending calls whose answers must not overtake these.
    kept_behind: BTreeSet<u64>,
}

impl Late {
    /// Adds one; whether it is the first, for which the loop is to be woken.
    pub(crate) fn add(&mut self, answer: Item) -> bool {
        self.answers.push_back(answer);
        self.answers.len() == 1
    }

    /// Makes the answer of a pending call wait behind those that are late when it arrives.
    pub(crate) fn keep_behind(&mut self, call: u64) {
        self.kept_behind.insert(call);
    }

    /// Takes the answers that are [kept behind](Self::keep_behind) out of those that have arrived.
    pub(crate) fn hold_back(&mut self, arrived: &mut VecDeque<Item>) {
        while let Some(place) = arrived.iter().position(|(call, _)| self.kept_behind.remove(call)) {
            self.answers.extend(arrived.remove(place));
        }
    }

    /// The loop of this thread has its turn: who goes on with it. They are twice as many each time, unless those before
    /// have taken all the time.
    pub(crate) fn turn(&mut self) -> impl Iterator<Item = Item> {
        self.last = if is_due() { FEW } else { (self.last * 2).max(FEW) }.min(self.answers.len());
        LEFT.set(Some(Left::after(now(), self.last)));
        self.answers.drain(..self.last)
    }

    /// Whether there are more.
    pub(crate) fn is_empty(&self) -> bool {
        self.answers.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plain::Plain;

    #[test]
    fn a_caller_that_is_alone_has_all_the_time_and_then_none() {
        let begin = now();
        let left = Left::after(begin, 1);
        assert!(!left.is_over(begin + LONGEST / 2));
        assert!(left.is_over(begin + LONGEST));
        assert!(left.is_over(begin + LONGEST), "the next one, too: the loop is to have its turn");
    }

    #[test]
    fn callers_that_go_on_together_share_the_time() {
        let begin = now();
        let (mut left, share) = (Left::after(begin, 4), LONGEST / 4);
        for caller in 0..4 {
            assert!(!left.is_over(begin + share * caller + share / 2), "{caller}");
            let end = begin + share * (caller + 1);
            assert!(left.is_over(end), "{caller}");
            left.next(end);
        }
        assert!(left.is_over(begin + LONGEST + share / 2), "a fifth one");
    }

    #[test]
    fn late_answers_come_by_turns_in_their_order_and_ever_more_if_they_take_no_time() {
        let mut late = Late::default();
        let first = (1..=100).filter(|call| late.add((*call, Ok(Plain::Nil)))).count();
        assert_eq!(first, 1, "the loop is woken once");
        let mut calls = Vec::new();
        let mut turns = Vec::new();
        while !late.is_empty() {
            // As if the callers before had taken nothing, or all.
            LEFT.set(Some(Left::after(if turns.len() == 3 { now() - LONGEST } else { now() }, 1)));
            let before = calls.len();
            calls.extend(late.turn().map(|(call, _)| call));
            turns.push(calls.len() - before);
        }
        assert_eq!((turns, calls), (vec![4, 8, 16, 4, 8, 16, 32, 12], (1..=100).collect()));
    }
}
