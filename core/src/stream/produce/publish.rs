//! Publishing: each call becomes one request that the engine does in one step.

use std::sync::Arc;

use bytes::Bytes;
use ponos_base::retry::Attempts;
use ponos_base::rt::span;
use ponos_base::time;
use ponos_engine::Statement;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::limits::{self, PARTS};
use ponos_model::op_id::OpId;
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::{Fate, Item, Publish, Refusal, Retention, Verdict};
use ponos_model::stream::record::{Draft, EventId, Record};
use ponos_model::stream::topic;
use ponos_store::machine::requests::Request;
use tracing::Instrument;

use super::reply::REPLY_TO;
use crate::stream::Stream;
use crate::stream::options::{PublishOptions, millis};

/// The result of publishing an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Published {
    /// The id of the event; `None` if it is delayed and has no number yet.
    pub id: Option<EventId>,
    /// Whether the stream already had an event with this `dedup_id`; then nothing was published.
    pub duplicate: bool,
}

/// An event of a batch: a topic, a payload, and options of its own.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Message {
    /// The topic.
    pub topic: String,
    /// The payload.
    pub payload: Bytes,
    /// Its headers, key, `dedup_id` and delay. A condition applies to the whole batch.
    pub options: PublishOptions,
}

impl Message {
    /// A message without options.
    #[must_use]
    pub fn new(topic: &str, payload: impl Into<Bytes>) -> Self {
        Self { topic: topic.to_owned(), payload: payload.into(), options: PublishOptions::default() }
    }
}

/// Publishing: atomic at the engine, at most once, even if the client has to retry.
///
/// *Errors* of all of it: `Invalid` for a bad topic (1 to 255 bytes, levels separated by dots, no white space
/// or wildcards), a payload over `max_value`, headers over 16 KiB or a key over 1 KiB; `Limited` if the
/// stream is full of events that a group has not acknowledged (see [`WhenBehind`](crate::stream::WhenBehind));
/// `Closed`, `Timeout`, `Unavailable` (see [`Error::maybe_applied`]). *Consistency*: when a call returns, the
/// events have their numbers, and every reader and group will get them. *Cost*: one round trip, and another
/// one after a retry or for a duplicate; on Redis, concurrent calls share it. If you cancel a call, its
/// events may still be published.
impl Stream {
    /// Publishes an event.
    ///
    /// *Errors*, *consistency*, *cost*: see [above](#impl-Stream-1).
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let orders = client.stream("publish").await?;
    /// let id = orders.publish("created", r#"{"id":7}"#).await?;
    /// assert_eq!(id.seq, 1);
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn publish(&self, topic: &str, payload: impl Into<Bytes>) -> Result<EventId> {
        let published = self.publish_with(topic, payload, PublishOptions::default()).await?;
        Ok(published.id.unwrap_or_default())
    }

    /// As [`Stream::publish`], with headers, a key, a `dedup_id`, a delay or a condition.
    ///
    /// *Errors*: `Conflict` if `expect_last` does not hold; `NotFound` if `if_exists` is given and there is
    /// no stream.
    pub async fn publish_with(
        &self,
        topic: &str,
        payload: impl Into<Bytes>,
        options: PublishOptions,
    ) -> Result<Published> {
        if let Some(parted) = self.parted() {
            return parted
                .publish(topic, payload.into(), options)
                .await
                .map_err(|error| error.at("stream.publish", self.name()));
        }
        let request = self.single(topic, &payload.into(), options);
        let calls = &self.shared.meters.publishes;
        let published = calls
            .end(calls.begin(), self.send(request).instrument(span("stream.publish", self.name())).await);
        let published = published
            .and_then(|all| all.first().copied().ok_or_else(|| Error::internal("an engine forgot an event")));
        published.map_err(|error| error.at("stream.publish", self.name()))
    }

    /// Publishes 1 to 1,000 events in order, all or none.
    ///
    /// *Errors*: as [`Stream::publish`]. If one event is refused, the whole batch is.
    pub async fn publish_batch(&self, messages: Vec<Message>) -> Result<Vec<Published>> {
        if let Some(parted) = self.parted() {
            return parted
                .publish_batch(messages)
                .await
                .map_err(|error| error.at("stream.publish_batch", self.name()));
        }
        let request = self.batch(&messages);
        drop(messages);
        let calls = &self.shared.meters.publishes;
        let published = calls.end(
            calls.begin(),
            self.send(request).instrument(span("stream.publish_batch", self.name())).await,
        );
        published.map_err(|error| error.at("stream.publish_batch", self.name()))
    }

    /// Returns the statement that publishes an event in a Postgres transaction of your own. The event is appended when that commits,
    /// also to a stream that is full, and not at all if it rolls back.
    ///
    /// *Errors*: `Invalid` as for [`Stream::publish_with`], for a condition, and on other engines; `Closed`. *Cost*: none; the
    /// statement inserts one row.
    pub fn publish_statement(
        &self,
        topic: &str,
        payload: impl Into<Bytes>,
        options: PublishOptions,
    ) -> Result<Statement> {
        if let Some(parted) = self.parted() {
            return parted
                .publish_statement(topic, payload.into(), options)
                .map_err(|error| error.at("stream.publish_statement", self.name()));
        }
        let statement = || {
            let _pass = self.shared.enter()?;
            let Publish { items, expect_last: None, if_exists: false, .. } =
                self.single(topic, &payload.into(), options)?
            else {
                return Err(Error::invalid(
                    "a transaction cannot check expect_last or if_exists: leave them out",
                ));
            };
            let id = &self.shared.id;
            let request =
                Request::publish(&id.scope, &id.name, &id.codec, &items[0], &self.shared.fallback_limits())
                    .naming(self.shared.own.policy.get());
            self.shared.engine.statement(&request)
        };
        statement().map_err(|error| error.at("stream.publish_statement", self.name()))
    }

    /// Checks an event that is published alone.
    pub(in crate::stream) fn single(
        &self,
        topic: &str,
        payload: &[u8],
        mut options: PublishOptions,
    ) -> Result<Publish> {
        self.check(topic, payload, &options)?;
        let reply_to = options.reply_to.take().map(|address| (REPLY_TO.to_owned(), address));
        options.headers.extend(reply_to);
        let PublishOptions { headers, key, expect_last, if_exists, .. } = &options;
        let draft = Draft { id: self.shared.next_ids(1), topic, key, headers, payload };
        self.keepable(draft.size(), options.dedup_id.len())?;
        let (expect_last, if_exists) = (*expect_last, *if_exists);
        let items = [item(Record::pack(draft), &options)].into();
        Ok(Publish { items, expect_last, if_exists, retry_after: None })
    }

    /// Checks a batch.
    pub(in crate::stream) fn batch(&self, messages: &[Message]) -> Result<Publish> {
        let number = messages.len();
        if number == 0 || number > PARTS {
            return Err(Error::invalid(format!("a batch has 1 to {PARTS} events, not {number}")));
        }
        let expect_last = messages.iter().find_map(|message| message.options.expect_last);
        let if_exists = messages.iter().any(|message| message.options.if_exists);
        let items = self.items(messages)?;
        Ok(Publish { items, expect_last, if_exists, retry_after: None })
    }

    /// Checks the events of a batch and packs them.
    pub(crate) fn items(&self, messages: &[Message]) -> Result<Arc<[Item]>> {
        for Message { topic, payload, options } in messages {
            self.check(topic, payload, options)?;
        }
        let first = self.shared.next_ids(messages.len());
        let drafts = messages.iter().zip(first.seq..).map(|(Message { topic, payload, options }, seq)| {
            let PublishOptions { headers, key, .. } = options;
            Draft { id: OpId { seq, ..first }, topic, key, headers, payload }
        });
        let ids = messages.iter().map(|message| message.options.dedup_id.len()).sum();
        self.keepable(drafts.clone().map(|draft| draft.size()).sum(), ids)?;
        let records = Record::pack_all(drafts).into_iter().zip(messages);
        Ok(records.map(|(record, message)| item(record, &message.options)).collect())
    }

    /// Refuses so many bytes of events if that is too much for one call, or if the stream would let go of them at once.
    /// Their `ids` against duplicates are sent with them, but not kept in the log.
    fn keepable(&self, bytes: usize, ids: usize) -> Result<()> {
        limits::check("what is published", bytes + ids, self.shared.max_value)?;
        let policy = self.shared.tracker.reading().record.policy.or(self.shared.own.policy.get());
        let most = policy.retention(Retention::default()).max_bytes;
        if bytes as u64 > most {
            // A program that only publishes hears of no change, so the limit may have been raised.
            let handle = self.shared.clone();
            self.shared.tasks.spawn(async move { drop(handle.ask().await) });
            let keeper = if self.shared.part.is_some() { "each part" } else { "the stream" };
            let message = format!(
                "the events take {bytes} bytes and {keeper} keeps at most max_bytes={most}: open it with more"
            );
            return Err(Error::invalid(message));
        }
        Ok(())
    }

    fn check(&self, topic: &str, payload: &[u8], options: &PublishOptions) -> Result<()> {
        topic::check(topic)
            .map_err(|fault| Error::invalid(format!("the topic {}: {fault}", quoted(topic))))?;
        self.shared.fits(payload)?;
        options.check()
    }

    /// Sends a request until there is a verdict; one that may have arrived is sent as a retry.
    async fn send(&self, request: Result<Publish>) -> Result<Vec<Published>> {
        let shared = &self.shared;
        let _pass = shared.enter()?;
        let mut request = request?;
        let before = shared.local.known().last;
        let deadline = shared.deadline();
        let mut attempts = Attempts::until(deadline);
        loop {
            request.retry_after = attempts.repeats.then_some(before);
            let sent = shared.link.publish(&request, shared.fallback_limits());
            if let Some(verdict) = attempts.make("publishing", sent).await? {
                return match (verdict, request.expect_last) {
                    (Verdict::Done { generation, fates }, _) => {
                        let known = |fate: &Fate| matches!(fate, Fate::Duplicate(1..));
                        let lineage = if attempts.repeats || fates.iter().any(known) {
                            // What was there before may be of an older generation.
                            let naming = time::within(deadline, "naming it", shared.link.lineage());
                            naming.await.map_err(|error| error.with_maybe_applied(true))?
                        } else {
                            Lineage::default()
                        };
                        shared.after_publish(generation, deadline).await;
                        Ok(fates.into_iter().map(|fate| published(generation, fate, &lineage)).collect())
                    }
                    (Verdict::Refused(Refusal::LastDiffers), Some(last)) => {
                        Err(Error::conflict(format!("the last event of the stream is not number {last}")))
                    }
                    (Verdict::Refused(refusal), _) => Err(refused(refusal)),
                };
            }
        }
    }
}

fn item(record: Record, options: &PublishOptions) -> Item {
    Item { record, dedup: options.dedup_id.as_str().into(), delay: millis(options.delay) }
}

fn published(generation: u64, fate: Fate, lineage: &Lineage) -> Published {
    let id = |seq| (seq > 0).then(|| lineage.name(EventId { generation, seq }));
    match fate {
        Fate::Appended(seq) => Published { id: id(seq), duplicate: false },
        Fate::Duplicate(seq) => Published { id: id(seq), duplicate: true },
        Fate::Delayed => Published { id: None, duplicate: false },
    }
}

/// The error for a refused request.
pub(crate) fn refused(refusal: Refusal) -> Error {
    match refusal {
        Refusal::LastDiffers => Error::conflict("the last event of the stream is another one"),
        Refusal::Missing => Error::not_found("the stream does not exist, and this publish wants it to"),
        Refusal::Full => Error::new(
            ErrorKind::Limited,
            "the stream is full of events that a group has not settled; let it catch up, delete the group, or open the \
             stream with another when_behind",
        ),
        Refusal::Unknown => {
            let message = "the answer to a publish was lost, and the log does not reach back to tell whether it was done";
            Error::unavailable(message).with_maybe_applied(true)
        }
    }
}
