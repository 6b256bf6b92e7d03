//! Consumer groups: consumers that share the events of a stream.

use std::time::Duration;

use ponos::stream::{CancelLevel, Item, Order, Ticket};
use ponos::{Delivery, Error, Result, StepBuilder};

use crate::args::{Max, Start, Tickets};
use crate::stopped::{EVENT, stopped};

/// A consumer of a group. The consumers of a group share the events of a stream. Acknowledge each event, or
/// give it back. Gaps and deletions, as a reader gets them, need no answer.
///
/// The `ack_wait` of an event begins when the program gets it, not when it is prefetched. Closing the sink
/// gives all events that are not acknowledged to other consumers at once. If the engine cannot be reached for
/// most of its `lease`, the sink delivers nothing: by then other consumers may have its events.
#[doc(alias = "sink")]
#[cfg_attr(apigen, delivers = "Delivery")]
pub struct Sink(pub ponos::Sink);

/// Which events a group gets in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(apigen, go_name = "Order")]
pub enum Ordering {
    /// No order: any free consumer gets the next event.
    None,
    /// The events of one key are in order: the next one comes only when the one before it is acknowledged or
    /// a dead letter.
    Key,
    /// All events are in order: the next one comes only when the one before it is acknowledged or a dead letter.
    Total,
}

/// How a consumer group works. `from`, `if_exists`, `lease`, `max_in_flight` and `prefetch` are those of this consumer. All others
/// belong to the group: its first consumer sets them, and later ones leave them out or give the same.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "SinkOption")]
pub struct SinkOptions {
    /// Where a new group starts. Default: with events that are published from now on.
    pub from: Option<Start>,
    /// Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
    pub topics: Vec<String>,
    /// Which events come in order: `none` (the default), the events of one `key`, or all of them (`total`).
    #[cfg_attr(apigen, go_name = "InOrder")]
    pub order: Option<Ordering>,
    /// For an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one
    /// consumer at a time. Default: 64.
    pub partitions: Option<u16>,
    /// How long a consumer may take to acknowledge an event; then it is delivered again. Default: 30 s.
    pub ack_wait: Option<Duration>,
    /// The pauses before the second, third … delivery of an event; the last one is used for all that follow.
    /// Default: no pause.
    pub backoff: Vec<Duration>,
    /// How often an event is delivered at most; then it is a dead letter. Default: no limit.
    pub max_deliver: Option<u32>,
    /// The name of the stream that gets the dead letters, with the reason in the header
    /// "ponos-reason", and the last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened without a scope, that
    /// is the scope with its own name. Default: they are dropped.
    pub dead_letter: Option<String>,
    /// How many events may be delivered and not acknowledged at the same time. Default: 1,000.
    pub max_in_flight: Option<usize>,
    /// How many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256.
    pub prefetch: Option<usize>,
    /// How long this consumer keeps its events without a heartbeat, from 1 s to 5 min. Default: 5 s.
    #[cfg_attr(apigen, go_own_name = "ConsumerLease")]
    pub lease: Option<Duration>,
    /// Joins only if the stream exists, and never creates it again. Otherwise the error is `NotFound`.
    #[cfg_attr(apigen, go_own_name = "IfStreamExists")]
    pub if_exists: bool,
}

/// When an event is delivered again.
#[derive(Default)]
#[cfg_attr(apigen, by_hand = "go")]
pub struct NackOptions {
    /// How long to wait before the next delivery. Default: the `backoff` of the group.
    pub delay: Option<Duration>,
}

/// # Writes
///
/// *Errors*: `Fenced` if the event does not belong to this consumer any more, because it was acknowledged
/// before, or not in time; `Conflict` while an earlier answer to it is on its way; `Closed`, `Timeout`,
/// `Unavailable`. *Cost*: one round trip; concurrent calls share it.
impl Sink {
    /// Acknowledges several events. When this returns, none of them is delivered again. Gaps and deletions
    /// among them are ignored.
    ///
    /// *Errors*: the first error, if there is one; the other events are acknowledged anyway. *Cost*: one
    /// round trip for all.
    pub async fn ack(self, events: Tickets) -> Result<()> {
        self.0.ack_tickets(events.0).await
    }

    /// Gives an event back, because it could not be processed: it is delivered again.
    pub async fn nack(self, event: Ticket, options: NackOptions) -> Result<()> {
        let event = self.0.redeem(event);
        match options.delay {
            Some(delay) => event.nack_after(delay).await,
            None => event.nack().await,
        }
    }

    /// Gives an event up, because it can never be processed. It goes to the dead-letter stream of the group
    /// at once, with the reason; if there is none, it is dropped.
    pub async fn term(self, event: Ticket, reason: String) -> Result<()> {
        self.0.redeem(event).term(&reason).await
    }

    /// Acknowledges an event and does the writes of a step, in one atomic step: both happen, or neither.
    ///
    /// *Errors*: `Conflict` if a condition of the step does not hold; then nothing has changed, and the event
    /// can still be answered in another way; `Invalid` if a part of the step is not in the scope of the
    /// event's stream; the errors of its parts. *Cost*: one round trip.
    pub async fn ack_with(self, event: Ticket, step: Step) -> Result<()> {
        self.0.redeem(event).ack_with(step.0).await
    }
}

/// # Taking
impl Sink {
    /// Waits for events and returns them, at most `max`; returns none at the end.
    pub async fn next(self, max: Max) -> Result<Vec<Item<Delivery>>> {
        self.0.next_batch(max.0).await
    }

    /// Waits until there is something to take, or the end.
    #[doc(hidden)]
    pub async fn wait(self, _max: Max) -> Result<()> {
        self.0.ready().await;
        Ok(())
    }

    /// Returns the events that are there, at most `max`, without waiting; nothing at the end.
    #[doc(hidden)]
    pub fn take(&self, max: Max) -> Result<Option<Vec<Item<Delivery>>>> {
        self.0.try_next_batch(max.0).transpose()
    }

    /// Tells the group that the program still works on an event: its `ack_wait` starts again. *Cost*: no
    /// round trip.
    pub fn progress(&self, event: Ticket) -> Result<()> {
        self.0.redeem(event).progress()
    }

    /// Returns the name of the stream that an event is from.
    pub fn stream(&self, event: Ticket) -> Result<String> {
        Ok(self.0.redeem(event).stream().to_owned())
    }

    /// Returns why the work on an event should stop, if it should: its consumer closes and it may finish ("draining"), its grace is
    /// over ("cancelled"), or the consumer has lost it ("fenced").
    ///
    /// It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect that must not be repeated.
    pub fn stop_reason(&self, event: Ticket) -> Result<Option<CancelLevel>> {
        Ok(self.0.redeem(event).stop_reason())
    }

    /// Fails with the error that the handler of an event is cancelled with, if it has to stop.
    #[doc(hidden)]
    pub fn check(&self, event: Ticket) -> Result<()> {
        self.0.redeem(event).stop_reason().and_then(|level| stopped(level, &EVENT)).map_or(Ok(()), Err)
    }

    /// Leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged
    /// go to other consumers at once. A second call does nothing.
    ///
    /// *Errors*: `Timeout` or `Unavailable` if the engine cannot be reached; then others get the events after
    /// its `lease`.
    pub async fn close(self) -> Result<()> {
        self.0.close().await
    }
}

/// Writes to maps and new events for streams, in one atomic step: all or nothing. Nothing happens before
/// `commit`, or before an event is acknowledged with the step (`ack_with`). All maps and streams have to be
/// in one scope.
#[doc(alias = "step")]
#[cfg_attr(apigen, by_hand = "python node go")]
pub struct Step(pub StepBuilder);

/// # Writes
impl Step {
    /// Does the step, without an event.
    ///
    /// *Errors*: `Invalid` if it is empty, has parts of several scopes, a bad part or over 1,000 parts;
    /// `Conflict` if a condition does not hold; then nothing has changed; the errors of its parts.
    /// *Consistency*: when this returns, the local copies of the maps show the step. At the engine nobody
    /// ever sees only a part of it. *Cost*: one round trip.
    pub async fn commit(step: Self) -> Result<()> {
        step.0.commit().await
    }
}

impl SinkOptions {
    pub(super) fn core(self) -> Result<ponos::stream::SinkOptions> {
        let mut options = ponos::stream::SinkOptions::default();
        // A list cannot be told from none, and who says neither joins the group as it is.
        options.topics = Some(self.topics).filter(|topics| !topics.is_empty());
        options.backoff = Some(self.backoff).filter(|pauses| !pauses.is_empty());
        match self.from {
            Some(Start::At(start)) => options.from = start,
            Some(Start::Behind(bookmark)) => options = options.behind(bookmark),
            None => {}
        }
        options.order = match (self.order, self.partitions) {
            (Some(Ordering::Key), partitions) => Some(Order::ByKey(partitions.unwrap_or(Order::PARTITIONS))),
            (_, Some(partitions)) => {
                let message = format!("partitions={partitions} is for order=\"key\" alone");
                return Err(Error::invalid(message));
            }
            (Some(Ordering::None), None) => Some(Order::None),
            (Some(Ordering::Total), None) => Some(Order::Total),
            (None, None) => None,
        };
        (options.ack_wait, options.max_deliver) = (self.ack_wait, self.max_deliver);
        options.dead_letter = self.dead_letter;
        options.if_exists = self.if_exists;
        options.max_in_flight = self.max_in_flight.unwrap_or(options.max_in_flight);
        options.lease = self.lease.unwrap_or(options.lease);
        options.prefetch = self.prefetch.unwrap_or(options.prefetch);
        Ok(options)
    }
}
