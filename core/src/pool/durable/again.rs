//! What a task takes along when it begins again: its untaken signals, its unread messages, their dedup ids, and the seed of its tokens.
//!
//! A few messages become checkpoints of the next round. A long backlog stays apart, in one value. Otherwise each round would store all
//! of it again, message by message.

use std::sync::atomic::Ordering;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::checkpoint::{CARRIED_SIGNAL, Restart};
use ponos_pool_model::pool::durable::journal::Journal;
use ponos_pool_model::pool::durable::mailbox::{Carried, checkpoint_name, mailbox_of, renumber};
use ponos_pool_model::pool::records;
use ponos_pool_model::pool::task::{Outcome, TokenSeed};
use ponos_pool_model::pool::wire::Wire;
use smol_str::SmolStr;

use super::state::CarriedState;
use crate::pool::worker::done::Done;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// From this many unread messages on, they are kept apart.
const MIN_BACKLOG: usize = 32;

/// How many dedup ids a task takes along.
const MAX_DEDUP_IDS: usize = 1_000;

impl Job {
    /// The handler asks to begin again. That ends the run of a workflow at once, and this fails with `Suspended`.
    #[doc(hidden)]
    pub fn ask_for_again(&self, payload: &Bytes) -> Result<()> {
        self.end_if_workflow(&Done::Again(payload.clone()));
        if self.is_workflow() { self.check_awake() } else { Ok(()) }
    }
}

impl Run {
    pub(super) fn load_carried(&self, journal: &Journal) {
        let stored = journal.get(CARRIED_SIGNAL).and_then(|stored| Carried::decode(stored.value.clone()));
        let Some(Carried { seed, messages, dedup_ids }) = stored else { return };
        let mut state = CarriedState {
            seed: Some(seed),
            dedup_ids: dedup_ids.into_iter().zip(0..).collect(),
            ..CarriedState::default()
        };
        for (mailbox, envelope) in messages {
            state.backlogs.entry(mailbox).or_default().push_back(envelope);
        }
        *self.durable.carried.lock() = state;
    }

    /// As [`Journal::untaken_signals`], with the backlog in front. Its messages have the number 0.
    pub(super) fn untaken_signals(&self) -> (Vec<(SmolStr, Bytes)>, u64) {
        let mut signals = Vec::new();
        for (mailbox, backlog) in &self.durable.carried.lock().backlogs {
            let name = checkpoint_name(mailbox, 0);
            signals.extend(backlog.iter().map(|envelope| (name.clone(), envelope.clone())));
        }
        let (stored, updates) = self.journal().untaken_signals();
        signals.extend(stored);
        (signals, updates)
    }
}

impl Runner {
    /// A task that begins again takes along the signals that it has not taken: their senders were told that they are stored.
    #[boxed]
    pub(super) async fn with_carried(&self, run: &Run, restart: Restart) -> Outcome {
        if self.read_updates(run).await.is_err() {
            return Outcome::Postponed(0);
        }
        let has_children = run.journal().unfinished_children().next().is_some();
        let children = if has_children {
            self.pool.shared.live_children(&run.task).await.unwrap_or_default()
        } else {
            Vec::new()
        };
        let records::Task { id, spec, .. } = &run.task;
        if let Some(name) = children.first() {
            tracing::warn!(?id, kind = ?spec.kind, ?name, "a task begins again, which cancels a child: join it first, or start it detached");
        }
        if let Some(name) = run.journal().background_signal() {
            tracing::warn!(?id, kind = ?spec.kind, ?name, "a task begins again without a signal that a parallel wait has taken");
        }
        let (mut signals, updates) = run.untaken_signals();
        if let Some(carried) = self.carry(run, &mut signals).await {
            signals.push((CARRIED_SIGNAL.into(), carried.encode()));
        }
        renumber(&mut signals);
        Outcome::Again(Restart { updates, signals, ..restart })
    }

    /// What the next round gets apart from its checkpoints, if anything. It takes a long backlog out of `signals`.
    async fn carry(&self, run: &Run, signals: &mut Vec<(SmolStr, Bytes)>) -> Option<Carried> {
        let has_backlog =
            signals.iter().filter(|(name, _)| mailbox_of(name).is_some()).count() >= MIN_BACKLOG;
        let has_seed = run.token_seed().is_some();
        // A run that only replays its steps uses no token.
        let needs_seed =
            has_seed || self.is_workflow(run) || run.durable.has_used_token.load(Ordering::Relaxed);
        let mut ids: Vec<_> = run.durable.carried.lock().dedup_ids.clone().into_iter().collect();
        if !has_backlog && !needs_seed && ids.is_empty() {
            return None;
        }
        let has_older_workers = self.has_older_workers().await;
        // An older worker ignores what is carried. But the seed of this round must not stay for the next one.
        if has_older_workers && !has_seed {
            return None;
        }
        let mut messages = Vec::new();
        if has_backlog && !has_older_workers {
            signals.retain(|(name, value)| {
                let mailbox = mailbox_of(name);
                messages.extend(mailbox.map(|mailbox| (mailbox.into(), value.clone())));
                mailbox.is_none()
            });
        }
        ids.sort_by_key(|(_, position)| *position);
        let dedup_ids = ids.drain(ids.len().saturating_sub(MAX_DEDUP_IDS)..).map(|(id, _)| id).collect();
        let seed = if has_older_workers {
            TokenSeed::default()
        } else {
            self.new_seed(self.token_of(run, CARRIED_SIGNAL).as_bytes())
        };
        Some(Carried { seed, messages, dedup_ids })
    }
}
