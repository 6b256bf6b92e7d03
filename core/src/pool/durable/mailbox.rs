//! Sending messages to the mailboxes of a task.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::checkpoint::{MAX_BYTES, MAX_CHECKPOINTS};
use ponos_pool_model::pool::command::{Add, Command, Notify, Reply, Signal};
use ponos_pool_model::pool::durable::mailbox::Envelope;
use ponos_pool_model::pool::records::State;
use ponos_pool_model::pool::task::Message;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::options::{TaskOptions, check_name};
use crate::pool::produce::enqueue::{NewTasks, explain_refusal};
use crate::pool::shared::checkpoints::OLD_RELEASE;
use crate::pool::shared::patience::Patience;
use crate::pool::shared::task::Task;

/// The name of a checkpoint also has to hold the numbers of a message and of its time-outs.
const MAX_MAILBOX_NAME_BYTES: usize = 160;

pub(super) fn check_mailbox(name: &str) -> Result<()> {
    if name.len() > MAX_MAILBOX_NAME_BYTES {
        return Err(Error::invalid(format!(
            "the name has {} bytes and the limit is {MAX_MAILBOX_NAME_BYTES}",
            name.len()
        )));
    }
    Ok(())
}

fn envelope(payload: Bytes) -> Envelope {
    Envelope { message: Message { payload, ..Message::default() }, ..Envelope::default() }
}

impl Task {
    /// Sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order, each once: see
    /// [`Job::next_message`](crate::pool::Job::next_message).
    ///
    /// *Errors*: `Conflict` if the task has ended; `Limited` above the limits of checkpoints; `Invalid`, `NotFound`, `Closed`,
    /// `Timeout`, `Unavailable`. *Consistency*: when this returns, the message is stored with the task. *Cost*: one round trip.
    pub async fn notify(&self, name: &str, payload: impl Into<Bytes>) -> Result<()> {
        self.post(name, &envelope(payload.into()), None).await.map_err(self.at("task.notify"))
    }

    /// As [`Task::notify`], but the handler skips the message if it has got one with this `dedup_id` from that mailbox. When the task
    /// begins again, it remembers the last 1,000 ids.
    ///
    /// *Errors*: `Invalid` for an empty id; as [`Task::notify`]. *Cost*: one round trip.
    pub async fn notify_once(&self, name: &str, payload: impl Into<Bytes>, dedup_id: &str) -> Result<()> {
        let mut envelope = envelope(payload.into());
        envelope.message.id = dedup_id.into();
        let sent = async {
            if dedup_id.is_empty() {
                return Err(Error::invalid("the dedup_id is empty: give one, or use notify"));
            }
            check_name("dedup_id", dedup_id)?;
            self.post(name, &envelope, None).await
        };
        sent.await.map_err(self.at("task.notify_once"))
    }

    /// Sends a request to the mailbox of this name, and waits for the [answer](crate::pool::Job::answer_to), at most `timeout`.
    ///
    /// *Errors*: as [`Task::notify`]; `NotFound` also if it gives no answer; `Timeout` if no answer came in time: the task may
    /// still process the request then. *Cost*: as [`Task::notify`], and the time of the handler.
    pub async fn ask(&self, name: &str, payload: impl Into<Bytes>, timeout: Duration) -> Result<Bytes> {
        let post = |message| async move {
            let answer_by = self.shared.engine.now().saturating_add(time::whole_ms(timeout));
            self.post(name, &Envelope { message, answer_by, ..Envelope::default() }, None).await?;
            Ok(self.id.clone())
        };
        drop(self.enter().await.map_err(self.at("task.ask"))?);
        self.shared.ask("task", payload.into(), timeout, post).await.map_err(self.at("task.ask"))
    }

    #[boxed]
    async fn post(&self, name: &str, envelope: &Envelope, start: Option<&Add>) -> Result<()> {
        let _pass = self.enter().await?;
        let shared = &self.shared;
        check_mailbox(name)?;
        shared.check_size("the message", &envelope.message.payload)?;
        if !shared.may_upgrade().await? {
            return Err(Error::conflict(OLD_RELEASE));
        }
        let signal = Signal {
            token: shared.new_token(),
            id: self.id.clone(),
            name: name.into(),
            value: envelope.encode(),
        };
        match shared
            .apply(Command::Notify(Notify { signal, start: start.cloned().into_iter().collect() }))
            .await
        {
            Ok(Reply::OldRelease(())) => Err(Error::conflict(OLD_RELEASE)),
            Err(error) if error.kind() == ErrorKind::Conflict => {
                Err(Error::conflict("the task has ended or is ending, or is a resident"))
            }
            // Otherwise a limit on waiting tasks has refused the start.
            Err(error) if error.kind() == ErrorKind::Limited && shared.task(&self.id).await?.is_some() => {
                Err(Error::new(
                    ErrorKind::Limited,
                    format!(
                        "a task may have {MAX_CHECKPOINTS} checkpoints and messages, of {MAX_BYTES} bytes: let it begin again"
                    ),
                ))
            }
            reply => reply.map(drop),
        }
    }
}

impl Pool {
    /// [Sends](Task::notify) a message to the task with the [id](TaskOptions::id) in `options`, and adds that task in the same step if
    /// it does not exist. One that is done or cancelled is replaced.
    ///
    /// *Errors*: `Invalid` without an id, or with a unique name or predecessors; `Conflict` if the task is a dead letter; those of
    /// [`Pool::enqueue_with`] and [`Task::notify`]. *Consistency*: a task that ends without this message begins again with it.
    /// *Cost*: one round trip; four to replace a task.
    pub async fn enqueue_and_notify(
        &self,
        kind: &str,
        payload: impl Into<Bytes>,
        name: &str,
        message: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Task> {
        let sent = async {
            let new = self.prepare(kind, vec![payload.into()], options)?;
            self.part_for(&new).await?.post_with_start(new, name, message.into()).await
        };
        sent.await.map_err(|error| error.at("pool.enqueue_and_notify", self.name()))
    }

    #[boxed]
    async fn post_with_start(&self, new: NewTasks, name: &str, message: Bytes) -> Result<Task> {
        if new.options.id.is_none() || new.options.unique.is_some() || !new.options.after.is_empty() {
            return Err(Error::invalid(
                "the task is found by its task_id: give that, and neither unique nor after",
            ));
        }
        let (id, add) = self.add_of_one(&new, false);
        let envelope = Envelope { start_body: add.tasks[0].1.clone(), ..envelope(message) };
        let add = new.marked(add);
        let task = self.handle(id);
        let mut patience = Patience::new(self.shared.timeout);
        loop {
            let refusal = match self.with_capacity(&new, || task.post(name, &envelope, Some(&add))).await {
                Err(error) if error.kind() == ErrorKind::Conflict => error,
                sent => return sent.map(|()| task),
            };
            match self.shared.task(&task.id).await? {
                Some(other) if other.spec.kind != new.kind || other.is_resident() => {
                    return Err(explain_refusal(&new, false, refusal));
                }
                Some(old) if old.head.state == State::Dead => {
                    return Err(Error::conflict("the task is a dead letter: retry it, or delete it"));
                }
                // Another sender may be faster, which the next attempt shows.
                Some(old) if old.head.state.has_ended() && task.delete_in(old.head.state).await.is_ok() => {
                    continue;
                }
                _ => {}
            }
            if !patience.pause().await {
                return Err(refusal);
            }
        }
    }
}
