//! A handler writes output, and publishes values.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::output::TooLarge;
use ponos_pool_model::pool::output::writer::{Flush, Place};
use ponos_pool_model::pool::output::{MAX_OUTPUT_BYTES, MAX_PUBLISHED_BYTES, PublishedValue};
use tokio::sync::oneshot;

use crate::pool::durable::ordering::Written;
use crate::pool::durable::origin::Origin;
use crate::pool::options::check_name;
use crate::pool::shared::fenced;
use crate::pool::worker::job::Job;

impl Job {
    /// Adds a chunk to the output of the task, which [`Task::next_output`](crate::pool::Task::next_output) reads in any process. If its
    /// step or its attempt does not succeed, readers are told to discard it. A replay does not write it again.
    ///
    /// *Errors*: `Limited` above 4 MiB, where each chunk counts 8 bytes and the name of its step too; `Invalid` for a resident;
    /// `Suspended` and `Fenced` if this run is over. *Consistency*: it is stored before the next checkpoint and before the task ends.
    /// *Cost*: it does not wait. The chunks of 100 ms share one write.
    pub fn output(&self, text: &str) -> Result<()> {
        self.output_from(Origin::in_rust(), text)
    }

    #[doc(hidden)]
    pub fn output_from(&self, origin: Origin, text: &str) -> Result<()> {
        self.add_chunk(origin, text).map_err(|error| error.at("job.output", self.kind()))
    }

    fn add_chunk(&self, origin: Origin, text: &str) -> Result<()> {
        if self.run.task.is_resident() {
            return Err(Error::invalid(
                "a resident has no output, because it has no last try: publish values, or use a stream",
            ));
        }
        self.note_activity();
        self.check_unended()?;
        let place = match self.try_of(origin)? {
            Some((_, step)) => Place::Step(step),
            None => {
                self.check_unreturned()?;
                self.any_running_step().map_or(Place::Outside, Place::Beside)
            }
        };
        let journal = self.run.journal();
        let written = self.run.output().write(place, Bytes::copy_from_slice(text.as_bytes()), &journal);
        drop(journal);
        written.map_err(|TooLarge(bytes)| {
            let message = format!(
                "the output would have {bytes} bytes and the limit is {MAX_OUTPUT_BYTES}: write less, or use a stream"
            );
            Error::new(ErrorKind::Limited, message)
        })?;
        self.note_sign_of_life();
        self.runner.flush_output_soon(&self.run);
        Ok(())
    }

    /// Stores a value under a name, in the place of the last one. Any process reads it with
    /// [`Task::published`](crate::pool::Task::published), for as long as the task is kept. A replay does not set it back to an earlier one.
    ///
    /// *Errors*: `Limited` if all values and their names have over 64 KiB; `Suspended` and `Fenced` if this run is over. *Cost*: one round
    /// trip, which sends all values of the task.
    pub async fn publish(&self, name: &str, value: impl Into<Bytes>) -> Result<()> {
        let value = value.into();
        let published =
            self.in_turn(Written("publish", name.as_bytes()), self.store_value(name, value)).await;
        published.map_err(|error| error.at("job.publish", self.kind()))
    }

    #[boxed]
    async fn store_value(&self, name: &str, value: Bytes) -> Result<()> {
        check_name("the name", name)?;
        let is_replaying = self.is_replaying();
        self.check_unended()?;
        let value =
            PublishedValue { name: name.into(), value, step: self.any_running_step().unwrap_or_default() };
        let published = {
            let journal = self.run.journal();
            self.run.output().publish(value, is_replaying.then_some(&journal))
        };
        published.map_err(|TooLarge(bytes)| {
            let message = format!(
                "with {} the published values would have {bytes} bytes and the limit is {MAX_PUBLISHED_BYTES}: store large values elsewhere",
                quoted(name)
            );
            Error::new(ErrorKind::Limited, message)
        })?;
        self.note_sign_of_life();
        let Self { runner, run, .. } = self.clone();
        let (done, stored) = oneshot::channel();
        self.runner
            .tasks
            .spawn(async move { drop(done.send(runner.flush_output(&run, Flush::Changes).await)) });
        let stored = stored.await.unwrap_or_else(|_| Err(fenced()));
        self.check_awake().and(stored)
    }

    /// To be called before the run does something new.
    pub(in crate::pool::durable) fn publish_replayed_values(&self) {
        if self.run.has_output() && !self.run.journal().is_behind() {
            self.run.output().end_replay_of_values();
            self.runner.flush_output_soon(&self.run);
        }
    }

    fn check_unended(&self) -> Result<()> {
        self.check_run()?;
        if self.run.control.borrow().outcome.is_some() {
            return Err(Error::conflict("the task has ended already"));
        }
        Ok(())
    }

    fn note_sign_of_life(&self) {
        self.run.control.send_if_modified(|control| {
            control.last_sign = self.engine_time();
            false
        });
    }

    /// To be called before a value is remembered. A step that goes on at this value keeps the output of its earlier rounds.
    pub(super) fn mark_round(&self, name: &str, value: &[u8]) {
        const UNKNOWN: &str = "several steps run, so remember cannot keep the output of its step for a retry: run such steps one by one, or as children";
        if !self.run.has_output() {
            return;
        }
        match self.try_of(Origin::in_rust()) {
            Ok(Some((_, step))) => self.run.output().mark_round(step, name, value),
            Ok(None) => {}
            Err(_) => self.warn_once(UNKNOWN),
        }
    }

    /// A try of this step has ended without a result. A handler that is stopped keeps its output until it runs again.
    pub(super) fn discard_output_of(&self, step: &str) {
        const KEPT: &str = "output that was written while a failed step ran is kept, because it did not come from that step's context: \
            if it belongs to the step, call output in the step's own function, or in a task that the step starts";
        if self.run.has_output() && self.records_errors() {
            if self.run.output().has_chunks_beside(step) {
                self.warn_once(KEPT);
            }
            let journal = self.run.journal();
            self.run.output().discard_step(step, &journal);
            drop(journal);
            self.runner.flush_output_soon(&self.run);
        }
    }
}
