//! A stream's parts in a step over several objects of a scope: events to publish, and an event to acknowledge.

use std::sync::Arc;

use ponos_base::rt::Pass;
use ponos_base::time::Instant;
use ponos_engine::step::{Home, Settlement};
use ponos_engine::stream::StreamId;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::stream::group::{ConsumerId, EventRef};
use ponos_model::stream::log::{Publish, Retention, Verdict};
use ponos_model::stream::record::EventId;

use super::publish::Message;
use crate::handle::Handle;
use crate::stream::buffer::{DeliveryBuffer, too_late};
use crate::stream::{Shared, Stream, no_steps};

/// What is to be published to one stream, checked.
#[derive(Debug)]
pub(crate) struct Part {
    shared: Arc<Handle<Shared>>,
    request: Publish,
}

impl Part {
    pub(crate) fn new(stream: &Stream, messages: &[Message]) -> Result<Self> {
        if stream.parted().is_some() {
            return Err(no_steps());
        }
        let request = Publish { items: stream.items(messages)?, ..Publish::default() };
        Ok(Self { shared: stream.shared.clone(), request })
    }

    /// Which stream.
    pub(crate) fn id(&self) -> &StreamId {
        &self.shared.id
    }

    /// Where it is.
    pub(crate) fn home(&self) -> Home {
        self.shared.home()
    }

    /// Keeps the stream open until the step is done, unless it is closed.
    pub(crate) fn enter(&self) -> Result<Pass> {
        self.shared.enter()
    }

    /// How many events it has.
    pub(crate) fn len(&self) -> usize {
        self.request.items.len()
    }

    /// How many bytes it takes.
    pub(crate) fn size(&self) -> usize {
        self.request.items.iter().map(|item| item.record.packed().len() + item.dedup.len()).sum()
    }

    /// The largest payload of its stream.
    pub(crate) fn max_value(&self) -> usize {
        self.shared.max_value
    }

    /// Where the stream is now: before the step is tried for the first time.
    pub(crate) fn position(&self) -> EventId {
        self.shared.local.known().last
    }

    /// Which stream, and what is asked of it; for a retry, with where it was before the first attempt.
    pub(crate) fn request(&self, retry_after: Option<EventId>) -> (StreamId, Publish, Retention) {
        (self.id().clone(), Publish { retry_after, ..self.request.clone() }, self.shared.fallback_limits())
    }

    /// Makes sure that what was published expires in time.
    pub(crate) async fn after_write(&self, verdict: &Verdict, deadline: Instant) {
        if let Verdict::Done { generation, .. } = verdict {
            self.shared.after_publish(*generation, deadline).await;
        }
    }
}

/// An event that a step acknowledges.
pub(crate) struct Ack<'a> {
    pub(in crate::stream) shared: &'a Shared,
    pub(in crate::stream) buffer: &'a DeliveryBuffer,
    pub(crate) group: &'a str,
    pub(crate) membership: u64,
    pub(crate) consumer: ConsumerId,
    pub(crate) event_ref: EventRef,
}

impl Ack<'_> {
    /// Refuses an event of a stream with parts.
    pub(crate) fn check(&self) -> Result<()> {
        if self.shared.part.is_some() { Err(no_steps()) } else { Ok(()) }
    }

    /// The name of its stream.
    pub(crate) fn stream(&self) -> &str {
        &self.shared.id.name
    }

    /// Where its stream is.
    pub(crate) fn home(&self) -> Home {
        self.shared.home()
    }

    /// The error for an event that the group has taken from this consumer.
    pub(crate) fn refused() -> Error {
        too_late()
    }

    /// Runs `step`, and accepts no other answer to the event meanwhile. `step` gets the request to the group, and whether the group
    /// has certainly given the event to this consumer.
    pub(crate) async fn during<F>(&self, step: impl FnOnce(Settlement, bool) -> F) -> Result<()>
    where
        F: Future<Output = Result<()>>,
    {
        let Self { buffer, membership, event_ref, .. } = *self;
        buffer.reserve(membership, event_ref)?;
        let mut reserved = Reserved(Some(self));
        let done = step(self.settlement(), buffer.is_given()).await;
        reserved.0 = None;
        match &done {
            Ok(()) => buffer.settled(membership, event_ref, true),
            Err(error) if error.kind() == ErrorKind::Fenced => buffer.settled(membership, event_ref, false),
            // It may get another answer; if the step was done after all, the group will say so then.
            Err(error) => buffer.unreserve(membership, event_ref, error.maybe_applied()),
        }
        done
    }

    fn settlement(&self) -> Settlement {
        Settlement {
            stream: self.stream().to_owned(),
            group: self.group.to_owned(),
            consumer: self.consumer,
            event: self.event_ref,
        }
    }
}

/// Frees the event for another answer if the caller cancels the step.
struct Reserved<'a>(Option<&'a Ack<'a>>);

impl Drop for Reserved<'_> {
    fn drop(&mut self) {
        if let Some(ack) = self.0 {
            ack.buffer.unreserve(ack.membership, ack.event_ref, true);
        }
    }
}
