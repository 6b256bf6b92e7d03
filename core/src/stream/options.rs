//! Options of streams, of publishing, of readers and of sinks, each with its default.

use std::time::Duration;

use bytes::Bytes;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::handler::lease;
use ponos_model::limits::CALL;
use ponos_model::name;
use ponos_model::policy::{Policy, Ttl};
use ponos_model::stream::bookmark::Bookmark;
use ponos_model::stream::group::PartitionId;
use ponos_model::stream::log::{Retention, WhenBehind};
use ponos_model::stream::record::{MAX_HEADER, MAX_HEADERS, MAX_KEY};
use ponos_model::stream::settings::{Order, Settings, Start};
use ponos_model::stream::topic::Topics;

/// How a stream is opened. The limits and the time to live that are set here are stored with it, and the others stay as they are.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StreamOptions {
    /// The name of the codec of the payloads, which is stored with the stream. Default: `bytes`.
    pub codec: String,
    /// How many events the stream keeps. A field that has its default counts only if it was set by its method.
    pub retention: Retention,
    /// Whether it is opened as a tool needs it: see [`StreamOptions::inspect()`].
    pub inspect: bool,
    /// The number of its parts: see [`StreamOptions::parts()`].
    pub parts: Option<usize>,
    /// Whether lower limits apply without a publish: see [`StreamOptions::store_limits()`].
    pub store_limits: bool,
    named: Policy,
    /// As it was given, before it was rounded up to milliseconds.
    exact_max_age: Duration,
}

impl Default for StreamOptions {
    fn default() -> Self {
        Self {
            codec: "bytes".into(),
            retention: Retention::default(),
            inspect: false,
            parts: None,
            store_limits: false,
            named: Policy::default(),
            exact_max_age: Duration::ZERO,
        }
    }
}

impl StreamOptions {
    /// Sets the name of the codec.
    #[must_use]
    pub fn codec(mut self, name: &str) -> Self {
        name.clone_into(&mut self.codec);
        self
    }

    /// Opens an existing stream with whatever codec it has, also for a read-only user; else the error is `NotFound`. The other
    /// options are ignored. The handle is apart from others of the client. It migrates nothing, changes no setting, and has no sinks.
    #[must_use]
    pub const fn inspect(mut self) -> Self {
        self.inspect = true;
        self
    }

    /// Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event decides its part.
    /// The number is stored, and another one is refused (default: the stored one, or 1).
    ///
    /// Order and `dedup_id` then hold within a key, and a `max_len` or `max_bytes` that is set is divided among the parts. Total
    /// order, `expect_last`, batches with several keys, atomic steps and a sliding time to live are refused. A reader resumes from
    /// its [`bookmark`](super::Reader::bookmark).
    #[must_use]
    pub const fn parts(mut self, count: usize) -> Self {
        self.parts = Some(count);
        self
    }

    /// Stores the limits when the stream is opened, even if that removes events. By default, a limit that is lower than the stream's
    /// waits until this handle publishes, unless the stream has parts or these options name a time to live.
    #[must_use]
    pub const fn store_limits(mut self) -> Self {
        self.store_limits = true;
        self
    }

    /// Sets how many events the stream keeps (default 1,000,000).
    #[must_use]
    pub const fn max_len(mut self, events: u64) -> Self {
        self.retention.max_len = events;
        self.named.max_len = Some(events);
        self
    }

    /// Sets how many bytes of events the stream keeps (default 256 MiB).
    #[must_use]
    pub const fn max_bytes(mut self, bytes: u64) -> Self {
        self.retention.max_bytes = bytes;
        self.named.max_bytes = Some(bytes);
        self
    }

    /// Sets how long events are kept (default, and for zero: for ever). Older ones are not delivered, and are reported as a gap.
    /// But a group gets all that it has not acknowledged, unless [`when_behind`](Self::when_behind) is set to skip them.
    #[must_use]
    pub fn max_age(mut self, age: Duration) -> Self {
        self.retention.max_age = millis(age);
        self.named.max_age = Some(millis(age));
        self.exact_max_age = age;
        self
    }

    /// Sets what happens if the stream is full and a group has not acknowledged the oldest events (default:
    /// they are kept).
    #[must_use]
    pub const fn when_behind(mut self, what: WhenBehind) -> Self {
        self.retention.when_behind = what;
        self.named.when_behind = Some(what);
        self
    }

    /// Sets the time to live of the whole stream, with its events and groups (default: unlimited).
    #[must_use]
    pub const fn ttl(mut self, ttl: Ttl) -> Self {
        self.named.ttl = Some(ttl);
        self
    }

    /// Whether lower limits apply without a publish. A program that names parts or a time to live is of release 0.4.0 or later, which
    /// stored all limits at once.
    pub(crate) const fn stores_at_once(&self) -> bool {
        self.store_limits || self.parts.is_some() || self.named.ttl.is_some()
    }

    pub(crate) fn check(&self) -> Result<()> {
        let Retention { max_len, max_bytes, .. } = self.retention;
        name::check_codec(&self.codec)?;
        let age = self.exact_max_age;
        if !age.is_zero() && age < Duration::from_millis(1) {
            return Err(Error::invalid(format!(
                "max_age is {age:?}, which would remove every event: check its unit"
            )));
        }
        if max_len == 0 || max_bytes == 0 {
            return Err(Error::invalid(format!(
                "max_len={max_len} and max_bytes={max_bytes} must be at least 1: a stream keeps something"
            )));
        }
        Ok(())
    }

    /// The settings that are named: by a method, or by a field of `retention` that differs from its default.
    pub(crate) fn policy(&self) -> Policy {
        fn named<T: PartialEq>(value: T, default: T, by_method: Option<T>) -> Option<T> {
            (by_method.is_some() || value != default).then_some(value)
        }
        let default = Retention::default();
        Policy {
            max_len: named(self.retention.max_len, default.max_len, self.named.max_len),
            max_bytes: named(self.retention.max_bytes, default.max_bytes, self.named.max_bytes),
            max_age: named(self.retention.max_age, default.max_age, self.named.max_age),
            when_behind: named(self.retention.when_behind, default.when_behind, self.named.when_behind),
            ttl: self.named.ttl,
        }
    }
}

/// How an event is published.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct PublishOptions {
    /// Names and values that are sent with the payload.
    pub headers: Vec<(String, Bytes)>,
    /// The ordering key: see [`Order::ByKey`]. Empty for none.
    pub key: String,
    /// An id against duplicates: if the stream already has an event with this id, nothing is published. Ids
    /// are remembered for at least two minutes, unless a million newer ones come. Empty for none.
    pub dedup_id: String,
    /// How long to wait before the event is published.
    pub delay: Duration,
    /// Publishes only if the last event has this number; 0 means that there is no event.
    pub expect_last: Option<u64>,
    /// Publishes only if the stream exists.
    pub if_exists: bool,
    /// Where a reply is wanted.
    pub(super) reply_to: Option<Bytes>,
}

impl PublishOptions {
    /// Adds a header. Names that begin with `ponos-` are those that Ponos gives to dead letters and requests. Such an event can be
    /// published again with its headers; if it is given up, they are replaced.
    #[must_use]
    pub fn header(mut self, name: &str, value: impl Into<Bytes>) -> Self {
        self.headers.push((name.to_owned(), value.into()));
        self
    }

    /// Sets the ordering key. A group with [`Order::ByKey`] gets the events of one key one after the other.
    #[must_use]
    pub fn key(mut self, key: &str) -> Self {
        key.clone_into(&mut self.key);
        self
    }

    /// Sets an id against duplicates: if the stream already has an event with this id, nothing is published.
    /// Ids are remembered for at least two minutes, unless a million newer ones come.
    #[must_use]
    pub fn dedup_id(mut self, id: &str) -> Self {
        id.clone_into(&mut self.dedup_id);
        self
    }

    /// Publishes the event after this time.
    #[must_use]
    pub const fn delay(mut self, delay: Duration) -> Self {
        self.delay = delay;
        self
    }

    /// Publishes only if the last event has this number; 0 means that there is no event.
    #[must_use]
    pub const fn expect_last(mut self, seq: u64) -> Self {
        self.expect_last = Some(seq);
        self
    }

    /// Publishes only if the stream exists.
    #[must_use]
    pub const fn if_exists(mut self) -> Self {
        self.if_exists = true;
        self
    }

    pub(super) fn check(&self) -> Result<()> {
        for (what, text) in [("key", &self.key), ("dedup_id", &self.dedup_id)] {
            if text.len() > MAX_KEY {
                return Err(Error::invalid(format!(
                    "the {what} has {} bytes; at most {MAX_KEY}",
                    text.len()
                )));
            }
        }
        for (name, _) in &self.headers {
            if name.is_empty() || name.len() > MAX_HEADER {
                return Err(Error::invalid(format!(
                    "the header {} must have 1 to {MAX_HEADER} bytes",
                    quoted(name)
                )));
            }
        }
        let bytes: usize = self.headers.iter().map(|(name, value)| name.len() + value.len() + 3).sum();
        if bytes > MAX_HEADERS {
            return Err(Error::invalid(format!("the headers take {bytes} bytes; at most {MAX_HEADERS}")));
        }
        if self.delay > MAX_DELAY {
            return Err(Error::invalid(format!("the delay is {:?}; at most 365 days", self.delay)));
        }
        Ok(())
    }
}

/// How headers begin that ponos itself adds to events.
pub(super) const OURS: &str = "ponos-";

/// The longest that anything may wait for: 100 years.
pub(super) const LONGEST: Duration = Duration::from_secs(100 * 365 * 24 * 3_600);

const MAX_DELAY: Duration = Duration::from_secs(365 * 24 * 3_600);

/// Which events a reader gets, and how fast.
#[derive(Clone, Debug, PartialEq, Default)]
#[non_exhaustive]
pub struct ReaderOptions {
    /// Where to start. Default: with events that are published from now on.
    pub from: Start,
    /// Patterns of the topics to read. Default: all.
    pub topics: Vec<String>,
    /// Replays past events at their original pace, multiplied by this factor. Default: as fast as possible.
    pub replay: Option<f64>,
    /// A start in a stream with parts. It counts before `from`.
    pub(super) behind: Option<Bookmark>,
}

impl ReaderOptions {
    /// Sets where to start.
    #[must_use]
    pub const fn from(mut self, start: Start) -> Self {
        self.from = start;
        self
    }

    /// Starts behind a [`bookmark`](super::Reader::bookmark), in place of `from`.
    #[must_use]
    pub fn behind(self, bookmark: Bookmark) -> Self {
        match bookmark.single() {
            Some(id) => self.in_one_part(Start::Behind(id)),
            None => Self { behind: Some(bookmark), ..self },
        }
    }

    pub(super) fn in_one_part(self, from: Start) -> Self {
        Self { from, behind: None, ..self }
    }

    /// Reads only events whose topic matches one of the patterns: `*` matches one level, `>` all that follow.
    #[must_use]
    pub fn topics<T: Into<String>>(mut self, patterns: impl IntoIterator<Item = T>) -> Self {
        self.topics = patterns.into_iter().map(Into::into).collect();
        self
    }

    /// Replays past events at their original pace, multiplied by `speed`: 2.0 is twice as fast.
    #[must_use]
    pub const fn replay(mut self, speed: f64) -> Self {
        self.replay = Some(speed);
        self
    }

    pub(super) fn check(&self) -> Result<Topics> {
        if self.replay.is_some_and(|speed| !(speed.is_finite() && speed > 0.0)) {
            return Err(Error::invalid(format!("replay={:?} must be above 0", self.replay.unwrap_or(0.0))));
        }
        topics(&self.topics)
    }
}

pub(super) fn bookmark_of_parts() -> Error {
    Error::invalid("the position is of a stream with parts, and this one has none")
}

fn topics(patterns: &[String]) -> Result<Topics> {
    Topics::new(patterns)
        .map_err(|(pattern, fault)| Error::invalid(format!("the filter {}: {fault}", quoted(&pattern))))
}

/// How a consumer group works. `from`, `lease`, `max_in_flight` and `prefetch` are those of this consumer. All others
/// belong to the group: its first consumer sets them, and later ones leave them out or give the same. They may add
/// `backoff`, `max_deliver` and `dead_letter`; other changes need [`edit_group`](super::Stream::edit_group).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SinkOptions {
    /// Where a new group starts. Default: with events that are published from now on.
    pub from: Start,
    /// Patterns of the topics to read. Default: all.
    pub topics: Option<Vec<String>>,
    /// Which events come in order. Default: none, any free consumer gets the next event.
    pub order: Option<Order>,
    /// How long a consumer may take to acknowledge an event; then it is delivered again. Default: 30 s.
    pub ack_wait: Option<Duration>,
    /// The pauses before the second, third … delivery; the last one is used for all that follow. Default: no
    /// pause.
    pub backoff: Option<Vec<Duration>>,
    /// How often an event is delivered at most; then it is given up. 0 means no limit, which is the default.
    pub max_deliver: Option<u32>,
    /// The name of the stream that gets events that are given up, with the reason in the header `ponos-reason` and the last error of a
    /// handler in `ponos-error`. It is in the same scope as this stream: if
    /// this one was opened without a scope, that is the scope with its own name. Default: they are dropped.
    pub dead_letter: Option<String>,
    /// How many events may be delivered and not acknowledged at the same time. Default: 1,000.
    pub max_in_flight: usize,
    /// How many events are fetched ahead of the program. Default: 256.
    pub prefetch: usize,
    /// How long this consumer keeps its events without a heartbeat, from 1 s to 5 min. Default: 5 s.
    pub lease: Duration,
    /// Joins only if the stream exists, and never creates it again. Default: `false`.
    pub if_exists: bool,
    /// A start in a stream with parts. It counts before `from`.
    pub(super) behind: Option<Bookmark>,
}

impl Default for SinkOptions {
    fn default() -> Self {
        Self {
            from: Start::End,
            topics: None,
            order: None,
            ack_wait: None,
            backoff: None,
            max_deliver: None,
            dead_letter: None,
            max_in_flight: 1_000,
            prefetch: 256,
            lease: Duration::from_millis(lease::LEASE),
            if_exists: false,
            behind: None,
        }
    }
}

impl SinkOptions {
    /// Sets where a new group starts.
    #[must_use]
    pub const fn from(mut self, start: Start) -> Self {
        self.from = start;
        self
    }

    /// Starts behind a [`bookmark`](super::Reader::bookmark), in place of `from`.
    #[must_use]
    pub fn behind(self, bookmark: Bookmark) -> Self {
        match bookmark.single() {
            Some(id) => self.in_one_part(Start::Behind(id)),
            None => Self { behind: Some(bookmark), ..self },
        }
    }

    pub(super) fn in_one_part(self, from: Start) -> Self {
        Self { from, behind: None, ..self }
    }

    /// Joins only if the stream exists.
    #[must_use]
    pub const fn if_exists(mut self) -> Self {
        self.if_exists = true;
        self
    }

    /// Reads only events whose topic matches one of the patterns: `*` matches one level, `>` all that follow.
    #[must_use]
    pub fn topics<T: Into<String>>(mut self, patterns: impl IntoIterator<Item = T>) -> Self {
        self.topics = Some(patterns.into_iter().map(Into::into).collect());
        self
    }

    /// Sets which events come in order.
    #[must_use]
    pub const fn order(mut self, order: Order) -> Self {
        self.order = Some(order);
        self
    }

    /// Sets how long a consumer may take to acknowledge an event before it is delivered again.
    #[must_use]
    pub const fn ack_wait(mut self, time: Duration) -> Self {
        self.ack_wait = Some(time);
        self
    }

    /// Sets the pauses before the second, third … delivery; the last one is used for all that follow.
    #[must_use]
    pub fn backoff(mut self, pauses: impl IntoIterator<Item = Duration>) -> Self {
        self.backoff = Some(pauses.into_iter().collect());
        self
    }

    /// Sets how often an event is delivered at most; 0 means no limit. The death of a consumer counts only against
    /// an event that also kills one while it runs alone.
    #[must_use]
    pub const fn max_deliver(mut self, times: u32) -> Self {
        self.max_deliver = Some(times);
        self
    }

    /// Sets the stream that gets events that are given up: the name of a stream in the same scope as this
    /// one.
    #[must_use]
    pub fn dead_letter(mut self, stream: &str) -> Self {
        self.dead_letter = Some(stream.to_owned());
        self
    }

    /// Sets how many events may be delivered and not acknowledged at the same time.
    #[must_use]
    pub const fn max_in_flight(mut self, events: usize) -> Self {
        self.max_in_flight = events;
        self
    }

    /// Sets how long this consumer keeps its events without a heartbeat.
    #[must_use]
    pub const fn lease(mut self, time: Duration) -> Self {
        self.lease = time;
        self
    }

    /// Sets how many events are fetched ahead of the program.
    #[must_use]
    pub const fn prefetch(mut self, events: usize) -> Self {
        self.prefetch = events;
        self
    }

    /// What the group is to be set to; what is left out is as in `otherwise`.
    pub(super) fn settings(&self, otherwise: &Settings) -> Result<Settings> {
        let between = |what: &str, value: u64, least: u64, most: u64| {
            let message = || format!("{what}={value} must be between {least} and {most}");
            if (least..=most).contains(&value) { Ok(()) } else { Err(Error::invalid(message())) }
        };
        let backoff = self.backoff.as_ref().map(|pauses| pauses.iter().copied().map(millis).collect());
        let settings = Settings {
            topics: self.topics.as_ref().map_or_else(|| Ok(otherwise.topics.clone()), |own| topics(own))?,
            order: self.order.unwrap_or(otherwise.order),
            ack_wait: self.ack_wait.map_or(otherwise.ack_wait, millis),
            backoff: backoff.unwrap_or_else(|| otherwise.backoff.clone()),
            max_deliver: self.max_deliver.unwrap_or(otherwise.max_deliver),
            dead_letter: self.dead_letter.clone().unwrap_or_else(|| otherwise.dead_letter.clone()),
        };
        let filters: usize = settings.topics.patterns().map(|pattern| pattern.len() + 1).sum();
        between("the bytes of topics", filters as u64, 0, CALL as u64)?;
        between("max_in_flight", self.max_in_flight as u64, 1, 1_000_000)?;
        lease::check(self.lease)?;
        between("prefetch", self.prefetch as u64, 0, 100_000)?;
        between("ack_wait in ms", settings.ack_wait, 1, DAY_MS)?;
        between("the number of pauses in backoff", settings.backoff.len() as u64, 0, 100)?;
        let longest = settings.backoff.iter().copied().max().unwrap_or(0);
        between("the longest pause of backoff in ms", longest, 0, DAY_MS)?;
        if let Order::ByKey(partitions) = settings.order {
            between("partitions", u64::from(partitions), 1, u64::from(MAX_PARTITIONS))?;
        }
        Ok(settings)
    }
}

const DAY_MS: u64 = 24 * 3_600_000;

/// The most partitions of a group.
const MAX_PARTITIONS: PartitionId = 1_024;

/// Whole milliseconds, rounded up: a short time is not none.
pub(super) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX)
}
