//! Reads for operators: a page of events, the options and pending events of a group, and why it waits.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_engine::stream::Tail;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::map::value::Deadline;
use ponos_model::stream::group::{Activity, ConsumerId, Group, Member, Pending};
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::{Order, Settings, Start};
use ponos_model::stream::why::GroupSnapshot;
use ponos_model::{format, name};

use crate::stream::Stream;
use crate::stream::event::Event;
use ponos_macros::boxed;
use ponos_model::why::Why;

/// Stands for an error whose text a group does not have.
const NOT_KEPT: &str = "the error is not kept: the group has too many different ones";

/// The most events of one call.
const MOST: usize = 10_000;

/// After so many bytes of events a page ends.
pub(crate) const PAGE_BYTES: usize = 16 << 20;

/// How many events are read from the engine in one step.
pub(crate) const STEP: usize = 200;

/// The options and the position of a consumer group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupDetails {
    /// Its name.
    pub name: String,
    /// Patterns of the topics that it reads; none for all.
    pub topics: Vec<String>,
    /// Which events come in order: "none", "key" or "total".
    pub order: String,
    /// Into how many partitions the keys are divided; 1 without order by key.
    pub partitions: usize,
    /// How long a consumer may take to acknowledge an event.
    pub ack_wait: Duration,
    /// The pauses before the second, third … delivery.
    pub backoff: Vec<Duration>,
    /// How often an event is delivered at most; 0 means no limit.
    pub max_deliver: u32,
    /// The stream that gets events that are given up.
    pub dead_letter: Option<String>,
    /// Whether it is paused.
    pub paused: bool,
    /// Up to which event it has settled all. With parts, its number counts over all of them, and it is not the id of an event.
    pub position: EventId,
    /// Each cause for which its events wait, with their number; the first to remove comes first.
    pub causes: Vec<Why>,
    /// How long ago the oldest event that it has not settled was published.
    pub oldest: Duration,
    /// Its living consumers.
    pub consumers: Vec<ConsumerInfo>,
}

/// A consumer of a group, as it has reported up to five seconds ago. One that has had no events reports nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConsumerInfo {
    /// Its id.
    pub id: String,
    /// The name of its machine or pod.
    pub host: String,
    /// The id of its process.
    pub pid: u32,
    /// How many events its program works on.
    pub running: u64,
    /// How many events it answers in a minute.
    pub pace: u64,
    /// Since when its event loop is blocked, if it is.
    pub blocked_since: Option<Deadline>,
    /// How many events it has dropped, because they used up `max_deliver` and the group has no dead letter.
    pub dropped: u64,
    /// When it has dropped the last of them.
    pub last_dropped: Option<Deadline>,
}

impl ConsumerInfo {
    fn new((id, member): (&ConsumerId, &Member)) -> Self {
        let Activity { host, pid, running, pace, blocked_since, dropped, dropped_at, .. } =
            member.activity.clone().unwrap_or_default();
        Self {
            id: format!("{id:x}"),
            host,
            pid,
            running,
            pace,
            blocked_since: Deadline::new(blocked_since),
            dropped,
            last_dropped: Deadline::new(dropped_at),
        }
    }
}

/// An event that a group has taken and not settled.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PendingEvent {
    /// Its id.
    pub id: EventId,
    /// Its topic; empty if the event was trimmed or removed.
    pub topic: String,
    /// Its ordering key.
    pub key: Option<String>,
    /// The consumer that works on it or has prefetched it; absent while it waits for its next delivery.
    pub consumer: Option<String>,
    /// The first line of the error of its last failed handler. Beyond 16 different errors, it says that the text is not kept.
    pub error: Option<String>,
    /// How often it has been delivered.
    pub deliveries: u32,
    /// How long ago it was published.
    pub age: Duration,
    /// For how long its consumer has had it.
    pub held: Option<Duration>,
    /// When its backoff ends.
    pub due: Option<Deadline>,
}

/// A group and its stream, as they were read.
pub(crate) struct Found {
    pub(crate) group: Arc<Group>,
    pub(crate) settings: Settings,
    pub(crate) tail: Tail,
    lineage: Lineage,
}

impl Found {
    fn id(&self, seq: u64) -> EventId {
        self.lineage.name(EventId { seq, ..self.tail.last })
    }

    /// Whether an event was published in this history of the stream.
    pub(crate) fn has(&self, id: EventId) -> bool {
        id.seq > 0 && self.lineage.common(id).is_some_and(|common| common.seq == id.seq)
    }

    fn snapshot(&self, now: u64) -> GroupSnapshot<'_> {
        let Self { group, settings, tail, lineage } = self;
        GroupSnapshot { group, settings, lineage, first: tail.first, last: tail.last, now }
    }

    fn oldest(&self, max: usize, wanted: impl Fn(&Pending) -> bool) -> Vec<Pending> {
        let mut pending: Vec<_> = self.group.pending_events().filter(wanted).collect();
        pending.sort_unstable_by_key(|pending| pending.seq);
        pending.truncate(max);
        pending
    }
}

/// What is known of an event without keeping its payload.
#[derive(Default)]
pub(crate) struct Summary {
    topic: String,
    pub(crate) key: String,
    pub(crate) at: Option<u64>,
}

/// Looking at a stream. *Errors* of all of it: `NotFound` if there is no such group; `Invalid` for a bad name, or a `max`
/// that is not from 1 to 10,000; `Closed`, `Timeout`, `Unavailable`.
impl Stream {
    /// The name of the codec of its payloads. With [`inspect`](crate::stream::StreamOptions::inspect) it was read from the engine.
    #[must_use]
    pub fn stored_codec(&self) -> &str {
        format::canonical_codec(&self.shared.id.codec)
    }

    /// Reads a page of up to `max` events or about 16 MiB, without waiting for new ones. The next page starts behind the last
    /// event, and is empty at the end.
    ///
    /// *Cost*: a few round trips, and one for each 200 events.
    #[boxed]
    pub async fn events(&self, from: Start, max: usize) -> Result<Vec<Event>> {
        if let Some(parted) = self.parted() {
            return self.call("stream.events", parted.events(from, max)).await;
        }
        self.call("stream.events", async {
            check_max(max)?;
            let (mut next, mut events, mut bytes) = (self.start(from).await?.0.next(), Vec::new(), 0);
            while events.len() < max
                && bytes < PAGE_BYTES
                && let Some(page) = self.read_on(&mut next, STEP.min(max.max(16))).await?
            {
                bytes += page.iter().map(|event| event.record.packed().len()).sum::<usize>();
                events.extend(page);
            }
            events.truncate(max);
            Ok(events)
        })
        .await
    }

    /// Returns the options, the position and the consumers of a group, and why its events wait. *Cost*: three round trips.
    #[boxed]
    pub async fn group(&self, group: &str) -> Result<GroupDetails> {
        if let Some(parted) = self.parted() {
            return self.call("stream.group", parted.group(group)).await;
        }
        let read = async {
            let found = self.find(group).await?;
            let published = self.oldest_unsettled(&found).await?;
            Ok((found, published))
        };
        let (found, published) = self.call("stream.group", read).await?;
        let now = self.shared.engine.now();
        let living = found.group.members().iter().filter(|(_, member)| member.is_alive(now));
        let settings = &found.settings;
        let order = match settings.order {
            Order::None => "none",
            Order::ByKey(_) => "key",
            Order::Total => "total",
        };
        Ok(GroupDetails {
            name: group.to_owned(),
            topics: settings.topics.patterns().map(Into::into).collect(),
            order: order.to_owned(),
            partitions: found.group.partitions().len(),
            ack_wait: Duration::from_millis(settings.ack_wait),
            backoff: settings.backoff.iter().copied().map(Duration::from_millis).collect(),
            max_deliver: settings.max_deliver,
            dead_letter: Some(settings.dead_letter.clone()).filter(|name| !name.is_empty()),
            paused: found.group.control().is_paused,
            position: found.id(found.group.floor()),
            causes: found.snapshot(now).causes(),
            oldest: Duration::from_millis(published.map_or(0, |at| now.saturating_sub(at))),
            consumers: living.map(ConsumerInfo::new).collect(),
        })
    }

    /// When the first event behind the position of a group was published.
    async fn oldest_unsettled(&self, found: &Found) -> Result<Option<u64>> {
        let mut next = found.tail.first.max(found.group.floor() + 1);
        if next > found.tail.last.seq {
            return Ok(None);
        }
        Ok(self.read_on(&mut next, 1).await?.and_then(|page| Some(page.first()?.at)))
    }

    /// Lists the oldest `max` events that a group has taken and not settled.
    ///
    /// *Cost*: two round trips, and one for each run of neighbouring events.
    #[boxed]
    pub async fn pending(&self, group: &str, max: usize) -> Result<Vec<PendingEvent>> {
        if let Some(parted) = self.parted() {
            return self.call("stream.pending", parted.pending(group, max)).await;
        }
        self.call("stream.pending", async {
            check_max(max)?;
            let found = self.find(group).await?;
            let pending = found.oldest(max, |_| true);
            let mut events = self.summaries(pending.iter().map(|pending| pending.seq).collect()).await?;
            let now = self.shared.engine.now();
            let ago = |then| Duration::from_millis(now.saturating_sub(then));
            let text = |error: &str| if error.is_empty() { NOT_KEPT } else { error }.to_owned();
            let describe = |pending @ Pending { seq, count, holder, due, .. }| {
                let Summary { topic, key, at } = events.remove(&seq).unwrap_or_default();
                PendingEvent {
                    id: found.id(seq),
                    topic,
                    key: Some(key).filter(|key| !key.is_empty()),
                    consumer: holder.map(|(consumer, _)| format!("{consumer:x}")),
                    error: found.group.error_of(&pending).map(text),
                    deliveries: count,
                    age: ago(at.unwrap_or(now)),
                    held: holder.map(|(_, since)| ago(since)),
                    due: Deadline::new(due).filter(|_| due > now),
                }
            };
            Ok(pending.into_iter().map(describe).collect())
        })
        .await
    }

    /// Says why a group, or one event in it, waits, and what would end the wait.
    ///
    /// *Errors*: `NotFound` also for an event that was never published. *Cost*: as [`Stream::pending`].
    #[boxed]
    pub async fn why(&self, group: &str, event: Option<EventId>) -> Result<Why> {
        if let Some(parted) = self.parted() {
            return self.call("stream.why", parted.why(group, event)).await;
        }
        self.call("stream.why", async {
            let found = self.find(group).await?;
            let snapshot = found.snapshot(self.shared.engine.now());
            let settings = &found.settings;
            let Some(id) = event else { return Ok(snapshot.of_group()) };
            if !found.has(id) {
                return Err(Error::not_found(format!(
                    "the stream has no event {}",
                    self.shared.global_id(id)
                )));
            }
            let page = self.read_on(&mut { id.seq }, 1).await?.unwrap_or_default();
            let record = page.first().filter(|event| event.id.seq == id.seq).map(|event| &event.record);
            let (key, order) = (record.map_or("", |record| record.key()), settings.order);
            let partition = settings.partitions().map(|_| order.partition_of(key));
            let mut earlier =
                found.oldest(MOST, |other| Some(other.partition) == partition && other.seq < id.seq);
            if let Order::ByKey(_) = order {
                let events = self.summaries(earlier.iter().map(|other| other.seq).collect()).await?;
                earlier.retain(|other| events.get(&other.seq).is_some_and(|other| other.key == key));
            }
            Ok(snapshot.of_event(id.seq, record, &earlier))
        })
        .await
    }

    /// Runs a call while the stream is open, and names it in its error.
    pub(crate) async fn call<T>(
        &self,
        operation: &'static str,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let placed = |error: Error| error.at(operation, self.name());
        let _pass = self.shared.enter().map_err(placed)?;
        call.await.map_err(placed)
    }

    #[boxed]
    pub(crate) async fn find(&self, name: &str) -> Result<Found> {
        name::check(name)?;
        let group =
            time::within(self.shared.deadline(), "reading the group", self.shared.link.find_group(name))
                .await?;
        // After the group, so that the stream has all its events.
        let (tail, lineage) = tokio::try_join!(self.shared.ask(), self.shared.lineage())?;
        let (group, tail) = group.zip(tail).ok_or_else(|| no_group(name))?;
        let unknown = || {
            Error::invalid(format!("the group {} has settings that this version does not know", quoted(name)))
        };
        Ok(Found {
            settings: Settings::read(&group.control().settings).ok_or_else(unknown)?,
            group,
            tail,
            lineage,
        })
    }

    /// Reads about `most` events from `next` on, without removed ones, and moves `next` behind them. `None` at the end.
    #[boxed]
    pub(crate) async fn read_on(&self, next: &mut u64, most: usize) -> Result<Option<Vec<Event>>> {
        let batches =
            time::within(self.shared.deadline(), "reading", self.shared.link.read(*next, most)).await?;
        let Some(last) = batches.last().map(|batch| batch.last()).filter(|last| last >= next) else {
            return Ok(None);
        };
        let from = std::mem::replace(next, last + 1);
        let events = batches.iter().flat_map(|batch| {
            let (generation, at) = (batch.generation, batch.at);
            batch.from(from).map(move |(seq, record)| Event {
                id: EventId { generation, seq },
                at,
                record: record.clone(),
            })
        });
        Ok(Some(events.filter(|event| !event.record.is_removed()).collect()))
    }

    /// Those of these events that are still there.
    #[boxed]
    pub(crate) async fn summaries(&self, mut seqs: Vec<u64>) -> Result<BTreeMap<u64, Summary>> {
        seqs.sort_unstable();
        let (mut found, mut left) = (BTreeMap::new(), &seqs[..]);
        while let Some(mut next) = left.first().copied() {
            let near = left[left.partition_point(|seq| *seq < next + STEP as u64) - 1] - next + 1;
            let Some(page) = self.read_on(&mut next, near as usize).await? else { break };
            for Event { id, at, record } in
                page.into_iter().filter(|event| left.binary_search(&event.id.seq).is_ok())
            {
                found.insert(
                    id.seq,
                    Summary { topic: record.topic().into(), key: record.key().into(), at: Some(at) },
                );
            }
            left = &left[left.partition_point(|seq| *seq < next)..];
        }
        Ok(found)
    }
}

pub(crate) fn check_max(max: usize) -> Result<()> {
    if (1..=MOST).contains(&max) {
        Ok(())
    } else {
        Err(Error::invalid(format!("max={max} must be between 1 and {MOST}")))
    }
}

pub(crate) fn no_group(name: &str) -> Error {
    Error::not_found(format!("the stream has no group {}", quoted(name)))
}
