//! The handle of a task. The other folders give it their calls.

use bytes::Bytes;
use ponos_base::rt::Pass;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::inspect::archive::Archived;
use ponos_pool_model::pool::keys::{self};
use ponos_pool_model::pool::records::{self, State};
use ponos_pool_model::pool::task::{self, Options, is_id};
use ponos_pool_model::pool::wire::Wire;

use crate::handle::Handle;
use crate::pool::Pool;
use crate::pool::shared::Shared;
use crate::pool::shared::location::Location;

/// A task of a pool.
#[derive(Clone, Debug)]
pub struct Task {
    pub(crate) shared: Location,
    pub(crate) id: TaskId,
    pub(crate) is_new: bool,
}

pub(crate) fn gone() -> Error {
    Error::not_found(
        "there is no such task: it has ended and is not kept any more (see keep_done_for and keep_done of the workers), \
         it was never added, its transaction has not committed, or it was lost in a failover or a restart of the server",
    )
}

impl Pool {
    /// Returns a task by its id, as [`Task::id`] returns it, in any process.
    ///
    /// *Errors*: `Invalid` for a bad id. *Cost*: none; it does not check whether the task exists.
    pub fn task(&self, id: &str) -> Result<Task> {
        if !is_id(id) {
            let message = format!(
                "{} is no id of a task of this pool: use the one that `enqueue` has returned; if you gave it this id, that is {}",
                quoted(id),
                quoted(&task::id(&self.tenant, id))
            );
            return Err(Error::invalid(message).at("pool.task", self.name()));
        }
        Ok(self.handle(id.into()))
    }

    pub(crate) fn handle(&self, id: TaskId) -> Task {
        let shared =
            self.parts().map_or_else(|| Location::known(self.shared.clone()), |parted| parted.location(&id));
        Task { shared, id, is_new: false }
    }
}

impl Task {
    /// Its id, which is valid in all processes: see [`Pool::task`].
    #[must_use]
    pub fn id(&self) -> String {
        self.id.to_string()
    }

    /// Whether the call that has returned this handle has added the task. It is false if a task with that [id](crate::pool::TaskOptions::id)
    /// was there, or has got the payload by debouncing. If two calls race and one loses its connection, both may say true.
    #[must_use]
    pub const fn is_new(&self) -> bool {
        self.is_new
    }

    /// Lets a call in, and finds the part of the task.
    pub(crate) async fn enter(&self) -> Result<Pass> {
        let pass = self.shared.enter()?;
        self.shared.find(&self.id).await?;
        Ok(pass)
    }

    pub(crate) fn at(&self, operation: &'static str) -> impl FnOnce(Error) -> Error + '_ {
        move |error| error.at(operation, &self.shared.id.name)
    }

    /// The task with its options and its payload.
    #[boxed]
    pub(crate) async fn input(&self) -> Result<(records::Task, Options, Bytes)> {
        let (task, mut body) = self.shared.or_gone(self.shared.task_with_body(&self.id).await?).await?;
        if task.head.state == State::Done {
            let archived = self.shared.get(&[keys::archived(task.head.at)]).await?.pop().flatten();
            let missing = || {
                Error::not_found(
                    "the task is done, and only its result is kept: see keep_record_bytes of the workers",
                )
            };
            body = archived.and_then(Archived::decode).ok_or_else(missing)?.body;
        }
        let (options, payload) =
            task.input(&body).ok_or_else(|| crate::pool::shared::reads::unreadable(&self.id))?;
        Ok((task, options, payload))
    }
}

impl Handle<Shared> {
    /// What was read of a task, or the likeliest reason why it is missing.
    pub(crate) async fn or_gone<T>(&self, found: Option<T>) -> Result<T> {
        match found {
            Some(found) => Ok(found),
            None if self.read(|| self.link.has_lost_writes()).await? => Err(Error::not_found(
                "there is no such task, and the server has lost writes of this client (a failover or a restart, or the pool was \
                 deleted): enqueue it again, unless it has run",
            )),
            None => Err(gone()),
        }
    }
}
