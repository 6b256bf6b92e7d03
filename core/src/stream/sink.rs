//! Sinks: consumers of a group, which share its events; each event is answered for.

mod crashes;
mod log_sink;

use std::ops::Deref;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time;
use ponos_engine::stream::{GroupEngine, Joined, other_settings};
use ponos_handler::lease::Lease;
use ponos_handler::{Runtime, Work};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::handler::call::CancelLevel;
use ponos_model::name;
use ponos_model::stream::consumer::Rules;
use ponos_model::stream::group::{ConsumerId, EventRef};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::{Settings, Start};
use tokio::sync::Notify;

pub(super) use self::log_sink::LogSink;
use super::acks::AckKind;
use super::buffer::DeliveryBuffer;
use super::event::{Event, Item};
use super::inspect::reads::Found;
use super::options::{SinkOptions, bookmark_of_parts, millis};
use super::produce::step::Ack;
use super::pull::{Pull, Pulled};
use super::shared::Shared;
use super::task::Task;
use super::{PartedSink, Stream};
use crate::handle::Handle;

/// A consumer of a group. It is cheap to clone, so that several tasks can take events from it.
///
/// It fetches up to `prefetch` events ahead. When the last clone is dropped, all events that are not
/// acknowledged go to other consumers at once.
///
/// If a consumer sends no heartbeat for five seconds, the others get its events. So when it cannot reach the
/// engine for that time, it delivers nothing until a heartbeat succeeds.
#[derive(Clone)]
pub struct Sink(pub(super) Source);

#[derive(Clone)]
pub(super) enum Source {
    Log(LogSink),
    Parts(Arc<PartedSink>),
}

struct Inner {
    buffer: Arc<DeliveryBuffer>,
    shared: Arc<Handle<Shared>>,
    group: String,
    /// If its events go to handlers.
    runtime: OnceLock<Weak<Runtime<Delivery>>>,
    /// The events whose handlers still run after an injected crash.
    crashed: Mutex<Vec<Ticket>>,
    /// If it is the sink of a part.
    parted: OnceLock<Weak<PartedSink>>,
}

impl Drop for Inner {
    fn drop(&mut self) {
        self.buffer.close();
    }
}

impl std::fmt::Debug for Sink {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.first().fmt(out)
    }
}

impl Stream {
    /// Joins a consumer group, and creates it if it does not exist. A new group gets every event that is
    /// published after this returns.
    ///
    /// *Errors*: `Invalid` for a bad name (1 to 200 bytes, no control characters or braces), or if the group
    /// has other options; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::stream::Item;
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let orders = client.stream("sink").await?;
    /// let billing = orders.sink("billing").await?;
    /// orders.publish("created", "7").await?;
    /// if let Some(Item::Event(event)) = billing.next().await.transpose()? {
    ///     println!("bill {:?}", event.payload());
    ///     event.ack().await?;
    /// }
    /// billing.close().await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn sink(&self, group: &str) -> Result<Sink> {
        self.sink_with(group, SinkOptions::default()).await
    }

    /// As [`Stream::sink`], with options: see [`SinkOptions`].
    ///
    /// *Errors*: `Invalid` for an option out of its limits; `NotFound` if `if_exists` is given and there is no stream.
    #[boxed]
    pub async fn sink_with(&self, group: &str, options: SinkOptions) -> Result<Sink> {
        let open = || async {
            match self.parted() {
                Some(parted) => {
                    self.call("stream.sink", parted.sink(self, group, &options)).await.map(Source::Parts)
                }
                None if options.behind.is_some() => Err(bookmark_of_parts()),
                None => {
                    Ok(Source::Log(self.open_sink(group, options.clone(), &Settings::default()).await?.0))
                }
            }
        };
        let source = self.shared.client.through_outages(open).await;
        source.map(Sink).map_err(|error| error.at("stream.sink", self.name()))
    }

    /// Returns the settings that a new group would get.
    pub(super) fn check_sink(&self, options: &SinkOptions, defaults: &Settings) -> Result<Settings> {
        let wanted = options.settings(defaults)?;
        self.check_dead_letter(&wanted)?;
        if self.shared.is_inspected {
            return Err(Error::invalid("an inspected stream has no sinks: open it without inspect"));
        }
        Ok(wanted)
    }

    /// Joins the group of one log, and returns its settings too. A new group has `defaults` where the options say nothing.
    #[boxed]
    pub(super) async fn open_sink(
        &self,
        group: &str,
        options: SinkOptions,
        defaults: &Settings,
    ) -> Result<(LogSink, Settings)> {
        let _pass = self.shared.enter()?;
        name::check(group)?;
        let wanted = self.check_sink(&options, defaults)?;
        let SinkOptions { max_in_flight, prefetch, mut from, .. } = options;
        if from == Start::Behind(EventId::default()) {
            from = Start::First; // the position of a reader that was there before the stream
        }
        if self.shared.listen().await? {
            self.shared.ask().await?;
        }
        let mut policy = None;
        if options.if_exists && self.shared.part.is_none() {
            policy = Some(self.shared.ask().await?.ok_or_else(no_stream_for_sink)?.record.policy);
        }
        // Heard from before the membership on, so that nothing falls between.
        let group_changed = Arc::new(Notify::new());
        self.shared.local.watch_group(group, group_changed.clone());
        let lease = Lease::new(Some(options.lease));
        let joining = self.join_group(group, &options, wanted, from);
        let (settings, membership) =
            match time::within(self.shared.deadline(), "joining the group", joining).await {
                Ok(joined) => joined,
                Err(error) => {
                    self.shared.local.unwatch_group(group, &group_changed);
                    return Err(error);
                }
            };
        lease.change(|lease, now| lease.renewed(0, now));
        let lease = if membership.has_heartbeats() { lease } else { Lease::new(None) };
        let rules = Rules { ack_wait: settings.ack_wait, max_in_flight, prefetch };
        let buffer = Arc::new(DeliveryBuffer::new(
            rules,
            lease,
            self.shared.meters.groups.get(group),
            self.shared.part_index(),
        ));
        let (shared, group) = (self.shared.clone(), group.to_owned());
        let incarnation = membership.generation();
        let task = Task::new(
            shared.clone(),
            buffer.clone(),
            group.clone(),
            settings.clone(),
            membership,
            group_changed,
            options.if_exists,
        );
        shared.add_sink(&group, &buffer);
        shared.tasks.spawn(task.run());
        let inner = Inner {
            buffer,
            shared,
            group,
            runtime: OnceLock::new(),
            crashed: Mutex::default(),
            parted: OnceLock::new(),
        };
        let sink = LogSink { inner: Arc::new(inner) };
        // The join may have created the stream.
        self.shared.after_write(incarnation, self.shared.deadline()).await;
        if let Some(policy) = policy.filter(|policy| policy.ttl_ms().is_some()) {
            // It may have expired just before the join. Then it has to expire again.
            let storing = self.shared.tracker.fill_in(policy);
            time::within(self.shared.deadline(), "joining the group", storing).await?;
        }
        Ok((sink, settings))
    }

    /// Becomes a member of a group, which is new, or has all that the options say; returns its settings.
    async fn join_group(
        &self,
        group: &str,
        options: &SinkOptions,
        mut settings: Settings,
        from: Start,
    ) -> Result<(Settings, Arc<dyn GroupEngine>)> {
        let joined = |Found { settings: theirs, group: state, .. }: &Found| {
            let wanted = options.settings(theirs)?;
            theirs
                .joined_by(&wanted, &state.control().former)
                .ok_or_else(|| other_settings(group, theirs, &wanted))
        };
        // It ends with the second try, unless the group is edited or created again in between.
        loop {
            match self.shared.link.join(group.to_owned(), settings.clone(), from).await? {
                Joined::Member(member) => return Ok((settings, member)),
                Joined::Other(theirs) => {
                    settings = options.settings(&theirs)?;
                    if settings != theirs {
                        settings = Box::pin(self.change_settings(group, joined)).await?;
                    }
                }
            }
        }
    }
}

pub(super) fn no_stream_for_sink() -> Error {
    Error::not_found("the stream does not exist, and this consumer has if_exists")
}

impl Sink {
    fn first(&self) -> &LogSink {
        match &self.0 {
            Source::Log(sink) => sink,
            Source::Parts(sink) => sink.first(),
        }
    }

    /// The name of its group.
    #[must_use]
    pub fn group(&self) -> &str {
        self.first().group()
    }

    /// The next item: an event, which you have to acknowledge or give back, a gap or a deletion; `None` when
    /// the sink or the stream is closed in this client.
    ///
    /// If the engine cannot be reached, it waits. *Errors*: `Internal` and `Invalid` if the data at the
    /// engine are not those of a group of Ponos; then the sink ends. Cancel safe: no item is lost.
    pub async fn next(&self) -> Option<Result<Item<Delivery>>> {
        match &self.0 {
            Source::Log(sink) => sink.next().await,
            Source::Parts(sink) => sink.next_batch(1).await.map(|mut batch| batch.pop()).transpose(),
        }
    }

    /// Waits for an item, then returns all items that are there, at most `max`; empty at the end.
    ///
    /// *Errors*: as [`Sink::next`]. Cancel safe. Together with [`Sink::ack_batch`] this is faster for many
    /// events.
    pub async fn next_batch(&self, max: usize) -> Result<Vec<Item<Delivery>>> {
        match &self.0 {
            Source::Log(sink) => sink.next_batch(max).await,
            Source::Parts(sink) => sink.next_batch(max).await,
        }
    }

    /// Waits until [`Sink::try_next_batch`] has items, or until the end. It takes no items, so no `ack_wait`
    /// begins.
    ///
    /// Cancel safe.
    pub async fn ready(&self) {
        match &self.0 {
            Source::Log(sink) => sink.ready().await,
            Source::Parts(sink) => sink.ready().await,
        }
    }

    /// Returns the items that are there, at most `max`, without waiting; `None` at the end.
    ///
    /// *Errors*: as [`Sink::next`].
    pub fn try_next_batch(&self, max: usize) -> Option<Result<Vec<Item<Delivery>>>> {
        match &self.0 {
            Source::Log(sink) => sink.try_next_batch(max),
            Source::Parts(sink) => sink.try_next_batch(max),
        }
    }

    /// Converts the sink to a [`futures_core::Stream`].
    pub fn into_stream(self) -> impl futures_core::Stream<Item = Result<Item<Delivery>>> + Send + Unpin {
        Pulled::new(self)
    }

    /// Acknowledges several events of this sink. When this returns, none of them is delivered again.
    ///
    /// *Errors*: the first error that [`Delivery::ack`] would return; the other events are acknowledged
    /// anyway. *Cost*: one round trip for all.
    pub async fn ack_batch<'a>(&self, events: impl IntoIterator<Item = &'a Delivery>) -> Result<()> {
        self.ack_tickets(events.into_iter().map(Delivery::ticket)).await
    }

    /// As [`Sink::ack_batch`], for events that are identified by their tickets.
    pub async fn ack_tickets(&self, tickets: impl IntoIterator<Item = Ticket>) -> Result<()> {
        match &self.0 {
            Source::Log(sink) => sink.inner.answer("sink.ack", tickets, AckKind::Done).await,
            Source::Parts(sink) => sink.ack(tickets.into_iter().collect()).await,
        }
    }

    /// Returns an event of this sink by its ticket, to acknowledge it without the [`Delivery`].
    #[doc(hidden)]
    #[must_use]
    pub fn redeem(&self, ticket: Ticket) -> Answer<'_> {
        let sink = match &self.0 {
            Source::Log(sink) => sink,
            Source::Parts(sink) => sink.sink_of(ticket),
        };
        Answer { ticket, inner: &sink.inner }
    }

    /// Leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged
    /// go to other consumers at once. Prefetched events do not count as delivered.
    ///
    /// *Errors*: `Timeout` or `Unavailable` if the engine cannot be reached; then others get the events after
    /// about five seconds. A second call does nothing.
    #[boxed]
    pub async fn close(&self) -> Result<()> {
        match &self.0 {
            Source::Log(sink) => sink.close().await,
            Source::Parts(sink) => sink.close().await,
        }
    }
}

impl Pull for Sink {
    type Item = Result<Item<Delivery>>;

    async fn pull(&mut self) -> Option<Result<Item<Delivery>>> {
        self.next().await
    }
}

/// Identifies an event that a sink has delivered, for that sink.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ticket {
    /// Which of the sink's memberships of its group.
    pub membership: u64,
    /// The sink's name in the group.
    pub consumer: ConsumerId,
    /// The partition of the group, and the event's number.
    pub place: EventRef,
}

/// An event that a sink has delivered: acknowledge it ([`ack`](Answer::ack)), or give it back
/// ([`nack`](Answer::nack)) or up ([`term`](Answer::term)). It has all methods of [`Event`].
///
/// If it is dropped without that, it is delivered again after its `ack_wait`.
#[derive(Clone)]
pub struct Delivery {
    event: Event,
    ticket: Ticket,
    count: u32,
    inner: Arc<Inner>,
}

impl Work for Delivery {
    fn label(&self) -> String {
        format!("the event {} of the group {}", self.id(), self.inner.group)
    }
}

impl Deref for Delivery {
    type Target = Event;

    fn deref(&self) -> &Event {
        &self.event
    }
}

impl std::fmt::Debug for Delivery {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Delivery({:?}, number {})", self.event, self.count)
    }
}

impl Delivery {
    /// The event, for good.
    #[must_use]
    pub fn event(&self) -> &Event {
        &self.event
    }

    /// How often it has been delivered, including this time.
    #[must_use]
    pub const fn count(&self) -> u32 {
        self.count
    }

    /// The name of its stream.
    #[must_use]
    pub fn stream(&self) -> &str {
        self.answer().stream()
    }

    /// The sink that has delivered it.
    #[must_use]
    pub fn sink(&self) -> Sink {
        let parted = self.inner.parted.get().and_then(Weak::upgrade);
        Sink(parted.map_or_else(|| Source::Log(LogSink { inner: self.inner.clone() }), Source::Parts))
    }

    /// Its ticket.
    #[must_use]
    pub const fn ticket(&self) -> Ticket {
        self.ticket
    }

    pub(crate) fn answer(&self) -> Answer<'_> {
        Answer { ticket: self.ticket, inner: &self.inner }
    }

    /// Has the event stay with its handler; whether it still does.
    pub(super) fn keep(&self) -> bool {
        self.inner.buffer.keep(self.ticket.membership, self.ticket.place)
    }

    /// See [`Answer::ack`].
    pub async fn ack(&self) -> Result<()> {
        self.answer().ack().await
    }

    /// See [`Answer::nack`].
    pub async fn nack(&self) -> Result<()> {
        self.answer().nack().await
    }

    /// See [`Answer::nack_after`].
    pub async fn nack_after(&self, delay: Duration) -> Result<()> {
        self.answer().nack_after(delay).await
    }

    /// See [`Answer::term`].
    pub async fn term(&self, reason: &str) -> Result<()> {
        self.answer().term(reason).await
    }

    /// See [`Answer::progress`].
    pub fn progress(&self) -> Result<()> {
        self.answer().progress()
    }

    /// Why the work on it should stop, if it should. It checks the lease by the clock, so it is right at once after a pause of the
    /// process. Ask before an effect that must not be repeated.
    #[must_use]
    pub fn stop_reason(&self) -> Option<CancelLevel> {
        self.answer().stop_reason()
    }
}

/// Acknowledges an event, or gives it back. *Errors* of all methods: `Fenced` if the event does not belong to
/// this consumer any more, because it was acknowledged before, or not in time; `Conflict` while an earlier
/// answer to it is on its way; `Closed`, `Timeout`, `Unavailable`.
#[derive(Clone, Copy)]
pub struct Answer<'a> {
    ticket: Ticket,
    inner: &'a Inner,
}

impl std::fmt::Debug for Answer<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Answer({:?})", self.ticket)
    }
}

impl<'a> Answer<'a> {
    /// Acknowledges the event. When this returns, it is not delivered again.
    ///
    /// *Cost*: a round trip; concurrent calls share it.
    pub async fn ack(self) -> Result<()> {
        self.inner.answer("sink.ack", [self.ticket], AckKind::Done).await
    }

    /// Gives the event back, because it could not be processed. It is delivered again after the `backoff` of
    /// the group.
    pub async fn nack(self) -> Result<()> {
        self.inner.answer("sink.nack", [self.ticket], AckKind::Back(None)).await
    }

    /// As [`Answer::nack`], but delivered again after this time.
    pub async fn nack_after(self, delay: Duration) -> Result<()> {
        self.inner.answer("sink.nack", [self.ticket], AckKind::Back(Some(millis(delay)))).await
    }

    /// Gives the event up, because it can never be processed. It goes to the dead-letter stream of the group
    /// at once, with the first 1,000 bytes of `reason`; if there is none, it is dropped.
    pub async fn term(self, reason: &str) -> Result<()> {
        let fate = AckKind::Dead { reason: reason.to_owned(), error: String::new() };
        self.inner.answer("sink.term", [self.ticket], fate).await
    }

    /// Tells the group that the program still works on the event: its `ack_wait` starts again. No round trip.
    pub fn progress(self) -> Result<()> {
        let Ticket { membership, place: event_ref, .. } = self.ticket;
        let done = self.inner.buffer.progress(membership, event_ref);
        done.map_err(|error| error.at("sink.progress", &self.inner.group))
    }

    /// See [`Delivery::stream`].
    #[doc(hidden)]
    #[must_use]
    pub fn stream(self) -> &'a str {
        &self.inner.shared.id.name
    }

    /// See [`Delivery::stop_reason`].
    #[must_use]
    pub fn stop_reason(self) -> Option<CancelLevel> {
        let is_this =
            |event: &Option<Delivery>| event.as_ref().is_some_and(|event| event.ticket == self.ticket);
        let of_sink = self.inner.buffer.stop_reason(self.ticket.membership, self.ticket.place);
        let Some(runtime) = self.inner.runtime.get().and_then(Weak::upgrade) else { return of_sink };
        runtime.with(|calls| {
            // A running handler may have acknowledged its event by itself.
            let has_ended = || !calls.iter().any(|(_, call)| is_this(&call.data.work));
            calls.level_of(|entry| is_this(&entry.work)).or_else(|| of_sink.filter(|_| has_ended()))
        })
    }

    /// The event, as the part of a step.
    pub(crate) fn part(self) -> Ack<'a> {
        let Inner { shared, buffer, group, .. } = self.inner;
        let Ticket { membership, consumer, place: event_ref } = self.ticket;
        Ack { shared, buffer, group, membership, consumer, event_ref }
    }
}

impl Inner {
    async fn answer(
        &self,
        operation: &'static str,
        tickets: impl IntoIterator<Item = Ticket>,
        fate: AckKind,
    ) -> Result<()> {
        let event_ref_of = |ticket: Ticket| (ticket.membership, ticket.place);
        let (hears, refused) = if self.injects_crashes() {
            let (surviving, crash) = self.without_crashed(tickets, &fate);
            let (hears, refused) = self.buffer.answer(surviving.into_iter().map(event_ref_of), fate);
            let crash = self.after_cancellation(crash).await;
            (hears, crash.and(refused))
        } else {
            self.buffer.answer(tickets.into_iter().map(event_ref_of), fate)
        };
        let told = async { hears.await.unwrap_or_else(|_| Err(Error::closed("the sink is closed"))) };
        let heard = time::within(self.shared.deadline(), "the answer", told).await;
        let heard = heard.map_err(|error| match error.kind() {
            ErrorKind::Timeout => error.with_maybe_applied(true),
            _ => error,
        });
        refused.and(heard).map_err(|error| self.shared.explain(error).at(operation, &self.group))
    }
}
