//! A worker's copy of the inbox of a resident, which is an actor. Its handler takes the messages in batches, called turns, and the engine
//! *accepts* a turn by storing its effects. The copy is fetched as soon as the engine signals a change, so a request to stop also reaches
//! a handler that never asks for messages.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::handler::call::{CancelLevel, Interrupt};
use ponos_pool_model::pool::command::{Command, Receive, Received, Reply};
use ponos_pool_model::pool::task::{Message, Outcome};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// What has come for a resident.
#[derive(Default)]
pub(crate) struct Mail {
    /// The messages that no accepted turn has had, each with its stored size.
    pub(super) messages: VecDeque<(Message, usize)>,
    /// The number of the next one to fetch.
    pub(super) next: u64,
    /// How many turns were accepted, by all runs.
    pub(super) turns: u64,
    /// What the run before has kept.
    pub(super) kept: Option<Bytes>,
    /// Whether the engine has more.
    pub(super) has_updates: bool,
    /// Whether the resident ends after these messages.
    pub(super) stops: bool,
    /// Whether its next turn is its last one on this worker.
    pub(super) drains: bool,
    /// Whether that is so once it has no messages.
    pub(super) moves_when_idle: bool,
    /// Whether the end of its grace ends the task for good: it is a resident that was stopped.
    pub(super) ends_with_grace: bool,
    /// Whether a turn is being stored.
    pub(super) is_accepting: bool,
    /// Whether the handler has asked for a turn.
    pub(super) has_reader: bool,
}

impl Mail {
    /// The number of messages that accepted turns have had, in all runs.
    pub(super) fn accepted(&self) -> u64 {
        self.next.saturating_sub(self.messages.len() as u64)
    }

    /// The outcome of the run, if it ends after this number of further messages.
    pub(super) fn outcome_after(&self, messages: usize) -> Option<Outcome> {
        if self.stops && messages == self.messages.len() {
            return Some(Outcome::Done(Bytes::new()));
        }
        let moves = self.drains || (self.moves_when_idle && self.messages.is_empty());
        moves.then_some(Outcome::Postponed(0))
    }
}

impl Runner {
    #[boxed]
    pub(super) async fn fetch_mail(&self, run: &Run) -> Infallible {
        loop {
            run.until(|control| control.mail.has_updates).await;
            if self.receive(run, false).await.is_err() {
                run.call.with(|calls, id| calls.stop(id, CancelLevel::Fenced, Interrupt::Lost));
                return pending().await;
            }
        }
    }

    /// Fetches the next messages.
    pub(super) async fn receive(&self, run: &Run, is_first: bool) -> Result<()> {
        let mut from = 0;
        run.control.send_modify(|control| (from, control.mail.has_updates) = (control.mail.next, false));
        let receive = Command::Receive(Receive { claim: run.task.claim(), from, is_first });
        let Reply::Received(Received { cancelled, inbox, mut kept, messages }) =
            self.commit(run, Arc::new(receive), None).await?
        else {
            return Err(Error::internal("the engine has sent no messages"));
        };
        if cancelled {
            run.call.tell(CancelLevel::Cancelled);
        }
        run.control.send_modify(|control| {
            let mail = &mut control.mail;
            if is_first {
                (mail.turns, mail.kept) = (inbox.turns, kept.pop());
            }
            mail.next = from.max(inbox.first) + messages.len() as u64;
            // An unreadable message is handed on empty, so that those behind it are not stuck.
            mail.messages.extend(
                messages
                    .into_iter()
                    .map(|bytes| (Message::decode(bytes.clone()).unwrap_or_default(), bytes.len())),
            );
            mail.has_updates |= mail.next < inbox.next;
            mail.drains |= cancelled;
            mail.stops = inbox.stopping && mail.next == inbox.next;
        });
        self.restart_stop_grace(run);
        Ok(())
    }

    /// Gives a resident that was stopped the grace for its next turn. So one that works through its messages is not cut short,
    /// and one that never asks for them ends.
    pub(super) fn restart_stop_grace(&self, run: &Run) {
        let mut has_messages = true;
        run.control.send_if_modified(|control| {
            let is_pressed = control.mail.stops && !control.mail.drains;
            if is_pressed {
                run.call.with(|calls, id| calls.set_grace(id, self.options.grace));
                control.mail.ends_with_grace = true;
                has_messages = !control.mail.messages.is_empty();
            }
            is_pressed
        });
        if !has_messages {
            run.call.tell(CancelLevel::Draining);
        }
    }
}
