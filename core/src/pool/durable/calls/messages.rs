//! Mailbox reads and replies to requests, for the handler of a task.

use std::collections::VecDeque;
use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::checkpoint::{Restart, timeout_name};
use ponos_pool_model::pool::durable::mailbox::{Envelope, checkpoint_name, mailbox_of};
use ponos_pool_model::pool::keys::part;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;
use smol_str::SmolStr;

use crate::pool::durable::mailbox::check_mailbox;
use crate::pool::durable::origin::Origin;
use crate::pool::produce::requests::answer;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl Job {
    /// Waits for the next [message](crate::pool::Task::notify) in the mailbox of this name, and returns it; `None` if the `timeout` is
    /// over first. Meanwhile the task is [suspended](Job::sleep).
    ///
    /// *Errors*: as [`Job::sleep`]. *Consistency*: all runs get the same messages and time-outs. *Cost*: a checkpoint, and another for a timeout.
    #[boxed]
    pub async fn next_message(&self, name: &str, timeout: Option<Duration>) -> Result<Option<Bytes>> {
        let received = async {
            check_mailbox(name)?;
            self.check_outside_steps(Origin::in_rust(), name)?;
            self.note_exact_call();
            self.send_answer(name, None);
            // Duplicates do not extend the timeout, so it counts from the first wait.
            let mut began: Option<u64> = None;
            loop {
                let waited = began.map_or(0, |began| self.engine_time().saturating_sub(began));
                let left = timeout.map(|timeout| timeout.saturating_sub(Duration::from_millis(waited)));
                let Some(envelope) = self.next_envelope(name, left).await? else { return Ok(None) };
                if self.is_duplicate(name, &envelope) {
                    began = began.or_else(|| self.start_of_last_wait(name));
                    continue;
                }
                let payload = envelope.message.payload.clone();
                let ends = self.run.journal().replay.ends();
                let mut mailboxes = self.run.durable.mailboxes.lock();
                let mailbox = mailboxes.entry(name.into()).or_default();
                mailbox.received += 1;
                mailbox.ends = ends;
                mailbox.request = envelope.message.asks.then_some(envelope);
                return Ok(Some(payload));
            }
        };
        received.await.map_err(|error: Error| error.at("job.next_message", self.kind()))
    }

    async fn next_envelope(&self, name: &str, timeout: Option<Duration>) -> Result<Option<Envelope>> {
        let number = self.run.durable.mailboxes.lock().entry(name.into()).or_default().taken + 1;
        // The backlog is there from the start of the round, as the payload is, so it needs no checkpoints.
        let carried = self.run.durable.carried.lock().backlogs.get_mut(name).and_then(VecDeque::pop_front);
        if let Some(envelope) = carried {
            return self.check_open().map(|()| Some(Envelope::open(envelope)));
        }
        let checkpoint = checkpoint_name(name, number);
        if self.run.journal().has_wait_for(&checkpoint) {
            return Err(Error::invalid(format!(
                "an earlier call still waits for the mailbox {}: keep that call for the next race, or use one mailbox with a timeout",
                quoted(name)
            )));
        }
        if !self.ends_within(&checkpoint, timeout).await? {
            return Ok(None);
        }
        let envelope = Envelope::open(self.wait(&checkpoint, None).await?.unwrap_or_default());
        self.run.durable.mailboxes.lock().entry(name.into()).or_default().taken = number;
        Ok(Some(envelope))
    }

    /// When a run began the wait with a timeout that has got the last message of this mailbox.
    fn start_of_last_wait(&self, mailbox: &str) -> Option<u64> {
        let taken = self.run.durable.mailboxes.lock().get(mailbox).map_or(0, |cursor| cursor.taken);
        let message = checkpoint_name(mailbox, taken);
        let count = self.run.durable.names.lock().timed_waits.get(&message).copied().unwrap_or(0);
        self.run.journal().get(&timeout_name(&message, count)).map(|stored| stored.checkpoint.began)
    }

    /// Names the last message of this mailbox; or, without a name, the last thing that the handler has got, if that is a message.
    pub(in crate::pool::durable) fn last_message(&self, mailbox: Option<&str>) -> Option<SmolStr> {
        let ends = self.run.journal().replay.ends();
        let mailboxes = self.run.durable.mailboxes.lock();
        let mut read = mailboxes.iter().filter(|(_, cursor)| cursor.received > 0);
        let (name, cursor) =
            read.find(|(name, cursor)| mailbox.map_or(cursor.ends == ends, |it| it == *name))?;
        Some(checkpoint_name(name, cursor.received))
    }

    /// Notes the dedup id of a message. Returns whether the handler has got one with that id before.
    fn is_duplicate(&self, mailbox: &str, Envelope { message, .. }: &Envelope) -> bool {
        if message.asks || message.id.is_empty() {
            return false;
        }
        let ids = &mut self.run.durable.carried.lock().dedup_ids;
        let position = ids.len();
        *ids.entry((mailbox.into(), message.id.clone())).or_insert(position) != position
    }

    /// Answers the last message of this mailbox, if its sender has [asked](crate::pool::Task::ask). Otherwise it does nothing.
    ///
    /// *Errors*: `Invalid` above `max_value`, and before the first message of that mailbox; `Suspended`. *Cost*: it does not wait.
    pub fn answer_to(&self, name: &str, answer: impl Into<Bytes>) -> Result<()> {
        let answer = answer.into();
        self.check_awake()?;
        self.check_size("job.answer_to", "the answer", &answer)?;
        if self.run.durable.mailboxes.lock().get(name).is_none_or(|mailbox| mailbox.received == 0) {
            let message = format!("the handler has got no message from the mailbox {}", quoted(name));
            return Err(Error::invalid(message).at("job.answer_to", self.kind()));
        }
        self.send_answer(name, Some(answer.to_vec()));
        Ok(())
    }

    /// A replay answers again while the sender may wait, because the earlier run may have crashed first.
    fn send_answer(&self, name: &str, value: Option<Vec<u8>>) {
        let request =
            self.run.durable.mailboxes.lock().get_mut(name).and_then(|mailbox| mailbox.request.take());
        let Some(request) = request.filter(|request| self.engine_time() <= request.answer_by) else { return };
        // The earlier run may have answered inside a function of `once`, and that answer may still be on its way.
        if value.is_none() && self.run.journal().is_replaying() {
            return;
        }
        let Self { runner, run, .. } = self.uncounted();
        run.control.send_modify(|control| control.writes += 1);
        self.runner.tasks.spawn(async move {
            // The answer may depend on the order of the messages of several mailboxes.
            drop(runner.write_events(&run).await);
            answer(&*runner.pool.shared.engine, request.message.id.into(), value).await;
            run.control.send_modify(|control| control.writes -= 1);
        });
    }
}

impl Runner {
    /// Refuses further messages to a task whose handler has returned. Returns its outcome, if it cannot be done yet.
    #[boxed]
    pub(in crate::pool::durable) async fn close_mailboxes(&self, run: &Run) -> Option<Outcome> {
        let closed = self.write_part(run, part::CLOSED, run.task.head.fence.encode()).await;
        if closed.is_err() || self.read_updates(run).await.is_err() {
            return Some(Outcome::Postponed(0));
        }
        let (untaken, _) = run.untaken_signals();
        // Without a reader of its mailbox, a message would start the task again and again.
        let has_reader =
            |name: &str| mailbox_of(name).is_some_and(|name| run.durable.mailboxes.lock().contains_key(name));
        let late = untaken.into_iter().filter(|(name, _)| has_reader(name));
        // A moment later, its sender would have replaced the task.
        let body = late.map(|(_, value)| Envelope::open(value).start_body).find(|body| !body.is_empty())?;
        Some(Outcome::Again(Restart { body, ..Restart::default() }))
    }
}
