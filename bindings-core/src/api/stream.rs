//! Streams, and reading them.

use std::sync::Arc;
use std::time::Duration;

use ponos::model::map::value::Deadline;
use ponos::stream::{GroupInfo, Item, MAX_WAIT, Message, Published, WhenBehind, merge};
use ponos::{EventId, Result, Statement};

use super::{ServeOptions, Serving, Sink, SinkOptions};
use crate::args::{Asker, Headers, Max, Needed, Start, Value, object_ttl};
use crate::source::{SharedMerged, SharedReader};

/// A stream: a log of events that any number of readers and consumer groups can read.
#[doc(alias = "stream")]
pub struct Stream(pub ponos::Stream);

/// How a stream is opened, and how many events it keeps.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "StreamOption")]
pub struct StreamOptions {
    /// How many events the stream keeps. Default: the stored limit, or 1,000,000.
    pub max_len: Option<u64>,
    /// How many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
    pub max_bytes: Option<u64>,
    /// How long events are kept; 0 means for ever. Older ones are not delivered, and are reported as a gap. But a group gets all that
    /// it has not acknowledged, unless `when_behind` is `skip`. Default: the stored limit, or for ever.
    pub max_age: Option<Duration>,
    /// What happens if the stream is full and a group has not acknowledged the oldest events. `keep` (the
    /// default) keeps them, up to four times the limits; then a publish fails with `Limited`. `skip` removes
    /// them, and the group gets a gap. `reject` keeps them, and a publish fails with `Limited` at once.
    pub when_behind: Option<WhenBehind>,
    /// It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only
    /// read.
    #[cfg_attr(apigen, go_option = "Access")]
    pub inspect: bool,
    /// The scope of the stream. Maps and streams of one scope can be changed together in one atomic step.
    pub scope: Needed<String>,
    /// The time to live of the whole stream, from its creation on. After it, the stream is destroyed with its events and groups. Default: the stored one, or none.
    pub ttl: Option<Duration>,
    /// A time to live of the whole stream that each publish renews. Default: the stored one, or none.
    pub sliding_ttl: Option<Duration>,
    /// Removes the time to live of the whole stream.
    pub persist: bool,
    /// Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event decides its part,
    /// and order holds within a key. Another number than the stored one is refused. Default: the stored number, or 1.
    #[cfg_attr(apigen, go_option = "Access")]
    pub parts: Option<usize>,
    /// Stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is lower than the stream's
    /// waits until this handle publishes, unless the stream has parts or these options name a time to live.
    pub store_limits: bool,
}

/// The state of a stream.
#[cfg_attr(apigen, added_from = "max_len")]
pub struct StreamInfo {
    /// How many events it contains.
    pub len: u64,
    /// How many bytes they take.
    pub bytes: u64,
    /// The first event that it still contains. With parts, its number counts over all of them, and it is not the id of an event.
    pub first: Option<EventId>,
    /// The last event that was published. With parts, its number counts over all of them, and it is not the id of an event.
    pub last: Option<EventId>,
    /// Its groups, by name.
    pub groups: Vec<GroupInfo>,
    /// How many events it keeps.
    pub max_len: u64,
    /// How many bytes of events it keeps.
    pub max_bytes: u64,
    /// How long it keeps events; nothing if that is not limited.
    pub max_age: Option<Duration>,
    /// What happens to events that a group has not acknowledged. If it was never given, they are kept until `max_age`.
    pub when_behind: Option<WhenBehind>,
    /// Its time to live, if it has a fixed one.
    pub ttl: Option<Duration>,
    /// Its time to live, if each publish renews it.
    pub sliding_ttl: Option<Duration>,
    /// When its time to live ends.
    pub expires: Option<Deadline>,
    /// The number of its parts.
    pub parts: usize,
}

/// How an event is published.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "PublishOption")]
pub struct PublishOptions {
    /// The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the other. Default: none.
    pub key: Option<String>,
    /// Names and values that are sent with the payload, up to 16 KiB.
    pub headers: Headers,
    /// An id against duplicates. If the stream already has an event with this id, nothing is published. Ids
    /// are remembered for at least two minutes, unless a million newer ones come.
    pub dedup_id: Option<String>,
    /// How long to wait before the event is published, up to 365 days. Default: no delay.
    pub delay: Option<Duration>,
    /// Only if the last event has this number; 0 means that there is no event.
    pub expect_last: Needed<u64>,
    /// Only if the stream exists.
    pub if_exists: bool,
}

/// Conditions for publishing a batch.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "PublishCondition")]
pub struct BatchOptions {
    /// Only if the last event has this number; 0 means that there is no event.
    pub expect_last: Needed<u64>,
    /// Only if the stream exists.
    pub if_exists: bool,
}

/// Which events a reader gets, and how fast.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ReaderOption")]
pub struct ReaderOptions {
    /// Where to start. Default: with events that are published from now on.
    pub from: Option<Start>,
    /// Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
    #[cfg_attr(apigen, go_option = "Choice")]
    pub topics: Vec<String>,
    /// Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as
    /// fast as possible.
    pub replay: Option<f64>,
}

/// Which events a reader of several streams gets, and how fast.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "MergeOption")]
pub struct MergeOptions {
    /// Where to start. Default: with events that are published from now on.
    pub from: Option<Start>,
    /// Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics.
    pub topics: Vec<String>,
    /// Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as
    /// fast as possible.
    pub replay: Option<f64>,
    /// How long an event may wait for earlier events of the other streams. Default: 50 ms.
    pub max_wait: Option<Duration>,
}

/// How long to wait for a reply.
pub struct RequestOptions {
    /// How long to wait for the reply. Has to be given.
    pub timeout: Duration,
}

/// # Writes
///
/// *Errors*: `Invalid` for a bad topic, key or size, `Closed`, `Timeout`, `Unavailable`, `Limited` if the
/// stream is full. *Cost*: one round trip; concurrent calls share it.
impl Stream {
    /// Publishes an event. If the client has to retry, the event is still published only once. The `topic`
    /// can have levels, separated by dots, such as "created.eu".
    ///
    /// *Errors*: `Invalid` for a bad topic (1 to 255 bytes, no white space or wildcards) or a payload over
    /// `max_value`; `Conflict` if `expect_last` does not hold; `NotFound` if `if_exists` is given and there
    /// is no stream; `Limited` if the stream is full of events that a group has not acknowledged.
    /// *Consistency*: when this returns, the event has its number, and every reader and group will get it.
    pub async fn publish(self, topic: String, payload: Value, options: PublishOptions) -> Result<Published> {
        self.0.publish_with(&topic, payload, options.core()).await
    }

    /// Publishes 1 to 1,000 events in order, all or none.
    ///
    /// *Errors*: as `publish`. If one event is refused, the whole batch is.
    pub async fn publish_batch(
        self,
        mut messages: Vec<Message>,
        options: BatchOptions,
    ) -> Result<Vec<Published>> {
        if let Some(first) = messages.first_mut() {
            (first.options.expect_last, first.options.if_exists) = (options.expect_last, options.if_exists);
        }
        self.0.publish_batch(messages).await
    }

    /// Publishes an event and waits for a reply to it. A consumer sends the reply with `reply`.
    ///
    /// *Errors*: as `publish`; `Invalid` for a `timeout` below 1 ms or over 100 years; `Timeout` if no reply
    /// came in time, and `Closed` if the stream was closed meanwhile: a consumer may still work on the
    /// request then. *Cost*: two round trips, and the time of the consumer.
    pub async fn request(self, topic: String, payload: Value, options: RequestOptions) -> Result<Value> {
        self.0.request(&topic, payload, options.timeout).await
    }

    /// Replies to an event that was published by `request`. Returns whether the reply could be delivered: on
    /// Redis and SQLite, whether the client that asked is still connected, even if the request has timed out; in memory,
    /// whether the call still waits; on Postgres, true unless the call was of this client.
    ///
    /// *Errors*: `Invalid` if the event is not a request, or for a payload over `max_value`. *Cost*: one
    /// round trip.
    pub async fn reply(self, event: Asker, payload: Value) -> Result<bool> {
        self.0.reply_to(event.0, payload).await
    }

    /// Removes an event: readers and groups that have not read it yet will not get it. Returns whether it was
    /// there. Its number is not used again.
    ///
    /// *Errors*: `Invalid` for a bad id. *Cost*: three round trips.
    pub async fn remove(self, id: EventId) -> Result<bool> {
        self.0.remove(id).await
    }

    /// Deletes the stream with its events and groups; returns whether it existed. Readers and sinks get an
    /// item that says so. They stay open, and continue when the next publish or sink creates the stream
    /// again. *Cost*: three round trips, and one for each 500 groups after the first 500.
    pub async fn destroy(self) -> Result<bool> {
        self.0.destroy().await
    }

    /// Deletes a consumer group, also the events that it has not acknowledged; returns whether it existed.
    /// An open sink creates the group again, behind the last event that it has taken. *Cost*: two round trips.
    pub async fn delete_group(self, group: String) -> Result<bool> {
        self.0.delete_group(&group).await
    }

    /// Is the deprecated name of `delete_group`.
    #[deprecated = "use `delete_group`"]
    pub async fn disband(self, group: String) -> Result<bool> {
        self.delete_group(group).await
    }
}

impl Stream {
    /// Returns the statement that publishes an event in a Postgres transaction of your own. The event is appended when that commits,
    /// also to a stream that is full, and not at all if it rolls back.
    ///
    /// *Errors*: `Invalid` as for `publish`, for `expect_last` and `if_exists`, and on other engines; `Closed`. *Cost*: none; the
    /// statement inserts one row.
    pub fn publish_statement(
        self,
        topic: String,
        payload: Value,
        options: PublishOptions,
    ) -> Result<Statement> {
        self.0.publish_statement(&topic, payload, options.core())
    }
}

/// # Reading
impl Stream {
    /// Opens a reader. It gets every event from its start on, in order, each once.
    ///
    /// *Errors*: `Invalid` for a bad start, pattern or speed; `NotFound` if the reader is to start after an
    /// event, and the stream was deleted since then. *Cost*: one round trip to open, one for each 500 past
    /// events, none for new ones.
    pub async fn reader(self, options: ReaderOptions) -> Result<Reader> {
        let options = options.core();
        let has_filter = !options.topics.is_empty();
        let reader = self.0.reader_with(options).await?;
        Ok(Reader(SharedReader::read(reader, self.0.name(), has_filter)))
    }

    /// Reads several streams as one, ordered by time. The streams may belong to several clients, and each has
    /// its own codec.
    ///
    /// An event waits until all other streams have shown a later one, but at most `max_wait`. An event that
    /// comes too late for its place is delivered at once, and marked as `late`.
    ///
    /// *Errors*: `Invalid` for no streams or a bad `max_wait`; otherwise as `reader`. *Consistency*: the
    /// order is that of the engine's clock; with several engines, each event has the time of its own engine.
    /// *Cost*: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait
    /// in memory.
    pub async fn merge(streams: Vec<Self>, options: MergeOptions) -> Result<MergedReader> {
        let MergeOptions { from, topics, replay, max_wait } = options;
        let options = ReaderOptions { from, topics, replay }.core();
        let streams: Vec<ponos::Stream> = streams.into_iter().map(|stream| stream.0).collect();
        let reader = merge(&streams, options, max_wait.unwrap_or(MAX_WAIT)).await?;
        Ok(MergedReader(SharedMerged::merge(reader)))
    }

    /// Joins a consumer group, and creates it if it does not exist. Each event goes to one consumer of the
    /// group, until it is acknowledged. The options `from`, `lease`, `max_in_flight` and `prefetch` are those of this
    /// consumer. All others belong to the group: its first consumer sets them, and later ones leave them out
    /// or give the same. They may add `backoff`, `max_deliver` and `dead_letter`; other changes need `edit_group`.
    ///
    /// *Errors*: `Invalid` for a bad name or option, or if the group has other options; `NotFound` as for
    /// `reader`. *Consistency*: a new group gets every event that is published after this returns. *Cost*:
    /// two round trips.
    pub async fn sink(self, group: String, options: SinkOptions) -> Result<Sink> {
        self.0.sink_with(&group, options.core()?).await.map(Sink)
    }

    /// Joins a consumer group, and calls a handler for each event. If the handler returns, the event is
    /// acknowledged. If it fails, the error is logged and the event is delivered again, after the `backoff`
    /// of the group. A group without one waits 100 ms, and twice as long after each further failure, up to
    /// 30 s. By default this never ends: set `max_deliver` and `dead_letter` to limit it.
    ///
    /// The event stays with its handler as long as it runs: its `ack_wait` starts again and again. If this process loses the
    /// event, for example because it cannot reach the engine for too long, the handler is cancelled. A
    /// handler may also acknowledge the event itself, for example with `ack_with`, as its last action.
    ///
    /// *Errors*: as `sink`; `Invalid` for a concurrency below 1 or over 100,000. *Consistency*: at least
    /// once. If the process dies, other consumers get the events that its handlers were working on. *Cost*:
    /// as `sink`, and a round trip for each acknowledgement; concurrent ones share it.
    #[cfg_attr(apigen, by_hand = "go")]
    #[cfg_attr(apigen, kotlin_last = "lease share_with if_exists")]
    pub async fn serve(self, group: String, options: ServeOptions) -> Result<Serving> {
        let serving = self.0.serve_hosted(&group, options.core()?).await?;
        Ok(Serving(Arc::new(serving)))
    }

    /// Returns the length, the size and the settings of the stream, and the state of its groups; nothing if it does not
    /// exist.
    pub async fn info(self) -> Result<Option<StreamInfo>> {
        let Some((info, settings)) = self.0.info_with_settings().await? else { return Ok(None) };
        Ok(Some(StreamInfo {
            len: info.len,
            bytes: info.bytes,
            first: info.first,
            last: info.last,
            groups: info.groups,
            max_len: settings.max_len,
            max_bytes: settings.max_bytes,
            max_age: settings.max_age,
            when_behind: settings.when_behind,
            ttl: settings.ttl.fixed(),
            sliding_ttl: settings.ttl.sliding(),
            expires: settings.expires,
            parts: self.0.parts(),
        }))
    }

    /// Ends this handle: its readers end, and its sinks leave their groups. Other handles of the stream go on, and the stream itself
    /// stays at the engine. A second call does nothing.
    pub async fn release(self) -> Result<()> {
        self.0.release().await;
        Ok(())
    }

    /// Ends all handles of the stream in this client, each as `release` does. It warns if that ends a reader or sink of another
    /// handle. A second call does nothing.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }
}

impl StreamOptions {
    pub(super) fn core(self, codec: String) -> Result<ponos::StreamOptions> {
        let mut options = ponos::StreamOptions::default().codec(&codec);
        options.inspect = self.inspect;
        options.parts = self.parts;
        options.store_limits = self.store_limits;
        if let Some(events) = self.max_len {
            options = options.max_len(events);
        }
        if let Some(bytes) = self.max_bytes {
            options = options.max_bytes(bytes);
        }
        if let Some(age) = self.max_age {
            options = options.max_age(age);
        }
        if let Some(choice) = self.when_behind {
            options = options.when_behind(choice);
        }
        if let Some(ttl) = object_ttl(self.ttl, self.sliding_ttl, self.persist)? {
            options = options.ttl(ttl);
        }
        Ok(options)
    }
}

impl PublishOptions {
    pub(crate) fn core(self) -> ponos::stream::PublishOptions {
        let mut options = ponos::stream::PublishOptions::default();
        options.headers = self.headers.0;
        options.key = self.key.unwrap_or_default();
        options.dedup_id = self.dedup_id.unwrap_or_default();
        options.delay = self.delay.unwrap_or_default();
        (options.expect_last, options.if_exists) = (self.expect_last, self.if_exists);
        options
    }
}

impl ReaderOptions {
    fn core(self) -> ponos::stream::ReaderOptions {
        let mut options = ponos::stream::ReaderOptions::default().topics(self.topics);
        match self.from {
            Some(Start::At(start)) => options.from = start,
            Some(Start::Behind(bookmark)) => options = options.behind(bookmark),
            None => {}
        }
        options.replay = self.replay;
        options
    }
}

/// Every event of a stream from its start on, in order, each once.
///
/// Besides events, a reader returns two other items. A gap says that events were trimmed before they could be
/// read. A deletion says that the stream was deleted; what follows belongs to the new stream of that name. If
/// the engine cannot be reached, the reader waits. It ends when the stream or the reader is closed.
#[doc(alias = "reader")]
pub struct Reader(pub Arc<SharedReader>);

impl Reader {
    /// Waits for events and returns them, at most `max`; returns none at the end.
    pub async fn next(self, max: Max) -> Result<Vec<Item>> {
        self.0.shared.next(max.0).await
    }

    /// Waits until there is something to take, or the end.
    #[doc(hidden)]
    pub async fn wait(self, max: Max) -> Result<()> {
        self.0.shared.ready(max.0).await
    }

    /// Returns the events that are there, at most `max`, without waiting; nothing at the end.
    #[doc(hidden)]
    pub fn take(&self, max: Max) -> Result<Option<Vec<Item>>> {
        Ok(self.0.shared.take(max.0))
    }

    /// Returns the position of the reader. Another reader that starts there continues after the last item
    /// that this one has returned. In a stream with parts, it has an id for each part.
    pub fn position(&self, untold: Option<usize>) -> Result<String> {
        Ok(self.0.position(untold.unwrap_or(0)).to_string())
    }
}

/// # Local
impl Reader {
    /// Closes the reader.
    pub fn close(&self) -> Result<()> {
        self.0.shared.close();
        Ok(())
    }
}

/// Several streams, read as one. Events are ordered by time, then by the number of the stream; events of one
/// stream always keep their order. Gaps and deletions come at their place in the stream. It ends when all
/// streams are closed, or when this reader is.
#[doc(alias = "merged")]
pub struct MergedReader(pub Arc<SharedMerged>);

impl MergedReader {
    /// Waits for events and returns them, at most `max`; returns none at the end.
    pub async fn next(self, max: Max) -> Result<Vec<ponos::stream::Merged>> {
        self.0.next(max.0).await
    }

    /// Waits until there is something to take, or the end.
    #[doc(hidden)]
    pub async fn wait(self, max: Max) -> Result<()> {
        self.0.ready(max.0).await
    }

    /// Returns the events that are there, at most `max`, without waiting; nothing at the end.
    #[doc(hidden)]
    pub fn take(&self, max: Max) -> Result<Option<Vec<ponos::stream::Merged>>> {
        Ok(self.0.take(max.0))
    }
}

/// # Local
impl MergedReader {
    /// Closes the reader.
    pub fn close(&self) -> Result<()> {
        self.0.close();
        Ok(())
    }
}
