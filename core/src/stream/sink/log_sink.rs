//! The consumer of one log: a stream without parts, or one part.

use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_handler::{Host, Runtime};
use ponos_model::error::Result;

use super::{Delivery, Inner, Ticket};
use crate::stream::acks::AckKind;
use crate::stream::buffer::{Delivered, DeliveryBuffer};
use crate::stream::{Item, PartedSink};

/// Its methods are described at [`Sink`](super::Sink).
#[derive(Clone)]
pub(in crate::stream) struct LogSink {
    pub(super) inner: Arc<Inner>,
}

impl std::fmt::Debug for LogSink {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Sink({:?} of {:?})", self.inner.group, self.inner.shared.id.name)
    }
}

impl LogSink {
    pub(in crate::stream) fn part_index(&self) -> usize {
        self.inner.shared.part_index()
    }

    pub(in crate::stream) fn belong_to(&self, parted: &Arc<PartedSink>) {
        self.inner.parted.get_or_init(|| Arc::downgrade(parted));
    }

    /// Reads the `ack_wait` of its group, which an edit may change. It does not keep the sink open.
    pub(in crate::stream) fn ack_wait(&self) -> Duration {
        Duration::from_millis(self.inner.buffer.with(|contents| contents.consumer.ack_wait()))
    }

    pub(in crate::stream) fn stream_has_ttl(&self) -> bool {
        self.inner.shared.tracker.has_ttl()
    }

    pub(in crate::stream) fn buffer(&self) -> &DeliveryBuffer {
        &self.inner.buffer
    }

    /// A runtime for the handlers of its events. They are cancelled when the sink ends, before it gives their events back.
    pub(in crate::stream) fn start_runtime(&self, host: Host) -> Arc<Runtime<Delivery>> {
        // The consumer has the limit, because it may share that with others.
        let runtime = Runtime::new(host, usize::MAX, self.inner.buffer.lease.clone());
        let weak = self.inner.runtime.get_or_init(|| Arc::downgrade(&runtime)).clone();
        self.inner.buffer.serve(move || {
            if let Some(runtime) = weak.upgrade() {
                runtime.with(|calls| calls.close(Duration::ZERO));
            }
        });
        runtime
    }

    fn batch(&self, first: Result<Item<Delivered>>, max: usize) -> Result<Vec<Item<Delivery>>> {
        let mut batch = vec![first.map_err(|error| error.at("sink.next", &self.inner.group))?];
        self.inner.buffer.take_more(&mut batch, max);
        Ok(batch.into_iter().map(|item| self.delivery(item)).collect())
    }

    /// What is ready now, at most `max`, for handlers that work side by side; nothing at the end.
    pub(in crate::stream) fn take_apart(&self, max: usize) -> Vec<Item<Delivery>> {
        self.inner.buffer.take_apart(max).into_iter().map(|item| self.delivery(item)).collect()
    }

    /// Answers several events the same way.
    pub(in crate::stream) async fn answer(
        &self,
        operation: &'static str,
        events: Vec<Ticket>,
        fate: AckKind,
    ) -> Result<()> {
        self.inner.answer(operation, events, fate).await
    }

    /// As [`LogSink::close`], without waiting for it.
    pub(in crate::stream) fn leave(&self) {
        self.inner.buffer.close();
    }

    fn delivery(&self, item: Item<Delivered>) -> Item<Delivery> {
        let item = self.inner.shared.global_item(item, |delivered| &mut delivered.event);
        item.map(|Delivered { event, event_ref, count, membership, consumer }| {
            let ticket = Ticket { membership, consumer, place: event_ref };
            Delivery { event, ticket, count, inner: self.inner.clone() }
        })
    }

    pub(in crate::stream) fn group(&self) -> &str {
        &self.inner.group
    }

    pub(in crate::stream) async fn next(&self) -> Option<Result<Item<Delivery>>> {
        let next = self.inner.buffer.next().await?;
        Some(next.map(|item| self.delivery(item)).map_err(|error| error.at("sink.next", &self.inner.group)))
    }

    pub(in crate::stream) async fn next_batch(&self, max: usize) -> Result<Vec<Item<Delivery>>> {
        let Some(first) = self.inner.buffer.next().await else { return Ok(Vec::new()) };
        self.batch(first, max)
    }

    pub(in crate::stream) async fn ready(&self) {
        self.inner.buffer.ready().await;
    }

    pub(in crate::stream) fn try_next_batch(&self, max: usize) -> Option<Result<Vec<Item<Delivery>>>> {
        match self.inner.buffer.take_one() {
            None => Some(Ok(Vec::new())),
            Some(first) => Some(self.batch(first?, max)),
        }
    }

    pub(in crate::stream) async fn close(&self) -> Result<()> {
        self.inner.buffer.close();
        let ended =
            time::within(self.inner.shared.deadline(), "leaving the group", self.inner.buffer.ended());
        ended.await.map_err(|error| self.inner.shared.explain(error).at("sink.close", &self.inner.group))
    }
}
