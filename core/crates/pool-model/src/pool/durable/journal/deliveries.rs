//! What the calls of a handler have got of its checkpoints, and what they have left.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use smol_str::SmolStr;

use super::{Journal, is_internal_signal};
use crate::pool::checkpoint::{
    Checkpoint, CheckpointKind, CheckpointState, MAX_BYTES, MAX_CHECKPOINTS, Stored, start_name,
};
use crate::pool::durable::replay::events::{CallEnd, Delivery, caught_name};
use crate::pool::durable::replay::{CallId, UNORDERED};
use crate::pool::wire::Wire;

/// At these shares of a limit of checkpoints, a task gets a warning. The results of children can exceed the limit.
const WARNING_PERCENTS: [usize; 2] = [80, 101];

#[derive(Debug, Default)]
pub(super) struct Delivered {
    bytes: usize,
    percent: usize,
    /// The call that has reached one of [`WARNING_PERCENTS`], with its share.
    warning: Option<(SmolStr, usize)>,
    /// The beginning of all checkpoints that this run makes for errors.
    first_error_at: Option<u64>,
    /// The last signal, with the last call that had begun by then.
    last_signal: Option<(SmolStr, CallId)>,
    /// A signal that came while the handler went on waiting for something else.
    background_signal: Option<SmolStr>,
    last_name: SmolStr,
}

impl Journal {
    /// Begins a call whose end is ordered. Returns how it has ended in an earlier run, if it has.
    pub fn begin_call(&mut self, name: &str) -> (CallId, Option<Delivery>) {
        self.moves += 1;
        self.unreached.remove(name);
        if !self.is_interrupted(name) {
            self.note_reaction();
        }
        self.open_names.insert(name.into());
        self.replay.begin(name)
    }

    /// Whether any run has made a call with this name. One that was interrupted, by a crash or a cancel, has no checkpoint.
    #[must_use]
    pub fn knows_call(&self, name: &str) -> bool {
        let is_cancelled = |name: &str| self.is_interrupted(name) || self.replay.has_recorded(name);
        self.get(name).is_some()
            || self.get(&caught_name(name)).is_some()
            || self.replay.is_unfinished(name)
            || self.replay.has_begun(name)
            || is_cancelled(name)
            || is_cancelled(&start_name(name))
    }

    /// A call can end in this way.
    pub fn complete(&mut self, call: CallId, end: Delivery, now: u64) {
        let Some(name) = self.replay.name_of(call).cloned() else { return };
        self.open_names.remove(&name);
        let mut delivery = Delivery { name, ..end };
        let checkpoint = self.checkpoints.get(&delivery.checkpoint_name()).map(|stored| &stored.checkpoint);
        let has_outcome = delivery.end == CallEnd::Outcome;
        let time = checkpoint.filter(|_| has_outcome).map_or(now, Checkpoint::outcome_time);
        delivery.checkpoint_began = match checkpoint {
            Some(checkpoint) => checkpoint.began,
            None => *self.delivered.first_error_at.get_or_insert(now),
        };
        // The handler may try that name again. A child stays started.
        if !has_outcome && self.kind_of(&delivery.name) != Some(CheckpointKind::Call) {
            self.free(&delivery.name);
        }
        self.replay.complete(call, time, |new| *new = delivery);
    }

    /// The handler gets the end of a call.
    pub fn deliver(&mut self, call: CallId) {
        let Some(name) = self.replay.name_of(call).cloned() else { return };
        self.moves += 1;
        if self.get(&name).is_some() {
            self.delivered.last_name = name.clone();
        }
        self.replay.deliver(call, self.kind_of(&name) == Some(CheckpointKind::Once));
        let Some(stored) = self.get(&name).filter(|_| self.replay.has_delivered(&name)) else { return };
        let bytes = stored.value.len();
        if stored.checkpoint.is_accepted_signal() {
            self.delivered.last_signal = Some((name.clone(), self.replay.last_call()));
        } else if let Some((signal, _)) = self.delivered.last_signal.take().filter(|(_, last)| call <= *last)
        {
            self.delivered.background_signal = Some(signal);
        }
        self.note_usage(&name, bytes);
    }

    /// The name of the call whose end the handler has got last.
    #[must_use]
    pub const fn last_delivered(&self) -> &SmolStr {
        &self.delivered.last_name
    }

    pub(super) fn kind_of(&self, name: &str) -> Option<CheckpointKind> {
        self.get(name).map(|stored| stored.checkpoint.kind)
    }

    pub(super) fn note_usage(&mut self, name: &str, bytes: usize) {
        let delivered = &mut self.delivered;
        delivered.bytes += bytes;
        let percent =
            (100 * delivered.bytes).div_ceil(MAX_BYTES).max(100 * self.used.len() / MAX_CHECKPOINTS);
        let reached = std::mem::replace(&mut delivered.percent, percent) + 1..=percent;
        if self.replay.is_live() && WARNING_PERCENTS.iter().any(|percent| reached.contains(percent)) {
            delivered.warning = Some((name.into(), percent));
        }
    }

    /// The call that has brought the task near a limit of its checkpoints or above it, and the share of that limit.
    pub const fn take_limit_warning(&mut self) -> Option<(SmolStr, usize)> {
        self.delivered.warning.take()
    }

    /// The checkpoints that have to be stored before the new events. By them an operator sees and forgets an error.
    #[must_use]
    pub fn checkpoints_of_unstored_errors(&self) -> BTreeMap<SmolStr, Stored> {
        let checkpoint_of = |error: &Delivery| {
            let is_abandoned = error.end == CallEnd::Abandoned;
            let checkpoint = Checkpoint {
                state: if is_abandoned { CheckpointState::Cancelled } else { CheckpointState::Failed },
                began: error.checkpoint_began,
                failures: u32::from(!is_abandoned),
                error: Bytes::copy_from_slice(error.error.as_bytes()),
                among: UNORDERED.encode(),
                ..Checkpoint::default()
            };
            (error.checkpoint_name(), Stored { checkpoint, value: Bytes::new() })
        };
        self.replay
            .unstored_errors()
            .map(checkpoint_of)
            .filter(|(name, _)| self.get(name).is_none())
            .collect()
    }

    /// Whether the next run has anything to replay.
    #[must_use]
    pub fn needs_events(&self) -> bool {
        self.suspension.is_some()
            || !self.checkpoints.is_empty()
            || !self.replay.stored().is_empty()
            || self.replay.has_unstored_error()
    }

    /// The names and values of the signals that no call of the handler has got, and the updates up to which that holds.
    #[must_use]
    pub fn untaken_signals(&self) -> (Vec<(SmolStr, Bytes)>, u64) {
        let firsts =
            self.checkpoints.values().filter(|stored| stored.checkpoint.kind == CheckpointKind::First);
        let winners: BTreeSet<&[u8]> = firsts.map(|stored| &*stored.value).collect();
        let is_untaken = |(name, stored): &(&SmolStr, &Stored)| {
            // Release 0.3.0 has logged no deliveries, but a signal that it has waited for has the time of that wait.
            let may_be_taken_earlier = stored.checkpoint.due > 0 && !self.replay.has_begun(name);
            let is_taken =
                may_be_taken_earlier || self.replay.has_delivered(name) || winners.contains(name.as_bytes());
            stored.checkpoint.is_accepted_signal() && !is_taken && !is_internal_signal(name)
        };
        let mut untaken: Vec<_> = self.checkpoints.iter().filter(is_untaken).collect();
        untaken.sort_by_key(|(_, stored)| stored.checkpoint.order);
        (
            untaken.into_iter().map(|(name, stored)| (name.clone(), stored.value.clone())).collect(),
            self.seen.updates,
        )
    }

    /// A signal that a parallel wait has got, and that the handler may never have looked at.
    #[must_use]
    pub const fn background_signal(&self) -> Option<&SmolStr> {
        self.delivered.background_signal.as_ref()
    }

    /// The children that were started and have not ended.
    pub fn unfinished_children(&self) -> impl Iterator<Item = &SmolStr> {
        self.watched.iter().filter(|name| self.kind_of(name) == Some(CheckpointKind::Call))
    }
}
