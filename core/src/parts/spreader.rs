//! The choice of a part for tasks and events that can be in any.
//!
//! A write that has got no answer may have been applied, so it cannot go to another part. Therefore a part gets such a write only if it
//! has just answered, and is asked with a read first if it has not.

use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_model::error::{ErrorKind, Result};

use super::{SLOW_PART, ask_all};

/// A part that has failed is asked again after this time.
const PROBE_PAUSE: Duration = Duration::from_secs(3);

pub(crate) struct Spreader {
    state: Mutex<State>,
    /// Concurrent callers share one probe. Absent if parts cannot fail alone.
    probing: Option<tokio::sync::Mutex<()>>,
}

struct State {
    /// The part whose turn it is, and how many items it has taken.
    turn: Option<(usize, u64)>,
    parts: Vec<Health>,
}

#[derive(Clone, Copy)]
enum Health {
    Unknown,
    AnsweredAt(Instant),
    AvoidedUntil(Instant),
}

impl Health {
    const fn is_avoided(self) -> bool {
        matches!(self, Self::AvoidedUntil(_))
    }
}

impl Spreader {
    pub(crate) fn new(parts: usize, has_shards: bool) -> Self {
        let state = State { turn: None, parts: vec![Health::Unknown; parts] };
        Self { state: Mutex::new(state), probing: has_shards.then(Default::default) }
    }

    /// Chooses the first turn, unless there has been one.
    pub(crate) fn begin_with(&self, turn: impl FnOnce() -> (usize, u64)) {
        self.state.lock().turn.get_or_insert_with(turn);
    }

    pub(crate) fn avoid(&self, index: usize) {
        self.state.lock().parts[index] = Health::AvoidedUntil(time::awake() + PROBE_PAUSE);
    }

    /// Takes in the outcome of a call to a part.
    pub(crate) fn note<T>(&self, index: usize, outcome: &Result<T>) {
        match outcome {
            Err(error) if error.is_outage() => self.avoid(index),
            _ => self.state.lock().parts[index] = Health::AnsweredAt(time::awake()),
        }
    }

    /// The next part that is not known to be missing. Each takes `per_turn` items in a row, so that concurrent callers share their calls.
    pub(crate) fn next(&self, items: u64, per_turn: u64) -> usize {
        let State { turn, parts } = &mut *self.state.lock();
        let count = parts.len();
        // Any part, because a program may add only one item.
        let (index, taken) = turn.get_or_insert_with(|| (time::random_u64() as usize % count, 0));
        let is_usable = |index: &usize| !parts[*index].is_avoided();
        if *taken >= per_turn || !is_usable(index) {
            let usable = (1..=count).map(|distance| (*index + distance) % count).find(is_usable);
            (*index, *taken) = (usable.unwrap_or((*index + 1) % count), 0);
        }
        *taken += items;
        *index
    }

    /// The same, after `probe` has shown that the part answers. If none does, it is any.
    pub(crate) async fn choose<F: Future<Output = Result<()>>>(
        &self,
        items: u64,
        per_turn: u64,
        probe: impl Fn(usize) -> F,
    ) -> usize {
        let probe = &probe;
        let probe_briefly = |index: usize| async move {
            let outcome = time::within(time::after(SLOW_PART), "the answer", probe(index)).await;
            self.note(index, &outcome);
        };
        let due = self.take_due_probes();
        if !due.is_empty() {
            Box::pin(join_all(due.into_iter().map(probe_briefly))).await;
        }
        let index = self.next(items, per_turn);
        let Some(probing) = self.probing.as_ref().filter(|_| !self.has_just_answered(index)) else {
            return index;
        };
        let after_probes = async {
            let _alone = probing.lock().await;
            let is_avoided = |index: usize| self.state.lock().parts[index].is_avoided();
            let index = if is_avoided(index) { self.next(items, per_turn) } else { index };
            if self.has_just_answered(index) || is_avoided(index) {
                return index;
            }
            probe_briefly(index).await;
            if !is_avoided(index) {
                return index;
            }
            // Its shard may have many parts, so all are asked at once.
            let count = self.state.lock().parts.len();
            let probes: Vec<_> = (0..count).map(probe).collect();
            let outcomes = ask_all(SLOW_PART, probes).await;
            outcomes.iter().enumerate().for_each(|(index, outcome)| self.note(index, outcome));
            self.next(items, per_turn)
        };
        Box::pin(after_probes).await
    }

    /// Whether a write that has failed like this should go to another part. After a timeout, its caller has no time left.
    pub(crate) fn may_try_another<T>(&self, outcome: &Result<T>) -> bool {
        outcome.as_ref().is_err_and(|error| {
            error.is_outage() && error.kind() != ErrorKind::Timeout && !error.maybe_applied()
        }) && self.state.lock().parts.iter().any(|part| !part.is_avoided())
    }

    fn has_just_answered(&self, index: usize) -> bool {
        matches!(self.state.lock().parts[index], Health::AnsweredAt(at) if time::awake() < at + SLOW_PART)
    }

    fn take_due_probes(&self) -> Vec<usize> {
        let mut due = Vec::new();
        for (index, part) in self.state.lock().parts.iter_mut().enumerate() {
            if let Health::AvoidedUntil(until) = part
                && *until <= time::awake()
            {
                *until = time::awake() + PROBE_PAUSE;
                due.push(index);
            }
        }
        due
    }
}
