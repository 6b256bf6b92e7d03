//! What is known about a stream, and what may be done to it as a whole.

use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_model::name;
use ponos_model::policy::Ttl;
use ponos_model::stream::group::Group;
use ponos_model::stream::log::{Retention, WhenBehind};
use ponos_model::stream::record::EventId;

use crate::stream::Stream;

/// The state of a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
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
}

/// The settings of a stream: those that are stored with it, and the defaults of the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StreamSettings {
    /// How many events it keeps.
    pub max_len: u64,
    /// How many bytes of events it keeps.
    pub max_bytes: u64,
    /// How long it keeps events, if that is limited.
    pub max_age: Option<Duration>,
    /// What happens to events that a group has not acknowledged. If it was never set, they are kept until `max_age`.
    pub when_behind: Option<WhenBehind>,
    /// The time to live of the whole stream.
    pub ttl: Ttl,
    /// When that ends, unless a publish renews a sliding one.
    pub expires: Option<Deadline>,
}

/// The state of a consumer group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupInfo {
    /// Its name.
    pub name: String,
    /// How many events no consumer has taken yet.
    pub lag: u64,
    /// How many events consumers have taken and not acknowledged.
    pub pending: u64,
    /// For how long the oldest of these has been with its consumer; nothing if there is none.
    pub oldest_pending: Option<Duration>,
    /// How many consumers it has: those with a heartbeat within their lease.
    pub consumers: usize,
}

/// The stream as a whole. *Errors* of all of it: `Closed`, `Timeout`, `Unavailable`.
impl Stream {
    /// The state of the stream and of its groups; `None` if it does not exist.
    ///
    /// *Consistency*: as the engine has it; each group is read separately. *Cost*: two round trips, and one
    /// for each 500 groups.
    #[boxed]
    pub async fn info(&self) -> Result<Option<StreamInfo>> {
        Ok(self.info_with_settings().await?.map(|(info, _)| info))
    }

    /// As [`Stream::info`], with the settings of the stream.
    #[boxed]
    pub async fn info_with_settings(&self) -> Result<Option<(StreamInfo, StreamSettings)>> {
        if let Some(parted) = self.parted() {
            return self.call("stream.info", parted.info()).await;
        }
        let asked = async {
            let _pass = self.shared.enter()?;
            let Some(tail) = self.shared.ask().await? else { return Ok(None) };
            let groups = self.shared.link.groups();
            let groups = time::within(self.shared.deadline(), "asking for the groups", groups);
            let tail = time::within(self.shared.deadline(), "measuring", self.shared.link.measure(tail));
            let (tail, groups, lineage) = tokio::try_join!(tail, groups, self.shared.lineage())?;
            let (now, last) = (self.shared.engine.now(), tail.last);
            let len = last.seq + 1 - tail.first;
            let mut groups: Vec<GroupInfo> = groups
                .into_iter()
                .map(|(name, group)| describe(name, &group, last.seq, tail.first, now))
                .collect();
            groups.sort_unstable_by(|left, right| left.name.cmp(&right.name));
            let policy = tail.record.policy;
            let Retention { max_len, max_bytes, .. } = policy.retention(Retention::default());
            let settings = StreamSettings {
                max_len,
                max_bytes,
                max_age: policy.max_age_ms().map(Duration::from_millis),
                when_behind: policy.when_behind,
                ttl: policy.ttl.unwrap_or_default(),
                expires: tail.record.deadline.and_then(Deadline::new),
            };
            let info = StreamInfo {
                len,
                bytes: tail.bytes,
                first: (len > 0).then(|| lineage.name(EventId { seq: tail.first, ..last })),
                last: (last.seq > 0).then(|| lineage.name(last)),
                groups,
            };
            Ok(Some((info, settings)))
        };
        asked.await.map_err(|error: Error| error.at("stream.info", self.name()))
    }

    /// Removes an event: readers and groups that have not read it yet will not get it. Returns whether it was
    /// there. Its number is not used again, and its memory is freed when it would have been trimmed.
    ///
    /// *Cost*: three round trips.
    #[boxed]
    pub async fn remove(&self, id: EventId) -> Result<bool> {
        if let Some(parted) = self.parted() {
            return self.call("stream.remove", parted.remove(id)).await;
        }
        let removed = async {
            let _pass = self.shared.enter()?;
            self.shared.ask().await?; // an event that has expired is not there
            time::within(self.shared.deadline(), "removing", self.shared.link.remove(id)).await
        };
        removed.await.map_err(|error: Error| error.at("stream.remove", self.name()))
    }

    /// Deletes the stream with its events and groups; returns whether it existed. Readers and sinks get a
    /// `Deleted`. They stay open, and continue when the next publish or sink creates the stream again.
    ///
    /// *Cost*: three round trips, and one for each 500 groups after the first 500.
    #[boxed]
    pub async fn destroy(&self) -> Result<bool> {
        if let Some(parted) = self.parted() {
            return self.call("stream.destroy", parted.destroy()).await;
        }
        let destroyed = async {
            let _pass = self.shared.enter()?;
            self.shared.end_incarnation().await
        };
        destroyed.await.map_err(|error: Error| error.at("stream.destroy", self.name()))
    }

    /// Deletes a consumer group, also the events that it has not acknowledged; returns whether it existed.
    /// An open sink creates the group again, behind the last event that it has taken.
    ///
    /// *Errors*: `Invalid` for a bad name. *Cost*: two round trips.
    #[boxed]
    pub async fn delete_group(&self, group: &str) -> Result<bool> {
        if let Some(parted) = self.parted() {
            return self.call("stream.delete_group", parted.delete_group(group)).await;
        }
        let deleted = async {
            let _pass = self.shared.enter()?;
            name::check(group)?;
            self.shared.ask().await?; // a stream that has expired has no groups
            let deleting = self.shared.link.delete_group(group.to_owned());
            time::within(self.shared.deadline(), "deleting the group", deleting).await
        };
        deleted.await.map_err(|error: Error| error.at("stream.delete_group", self.name()))
    }

    /// Is the deprecated name of [`Stream::delete_group`].
    #[deprecated(since = "0.2.0", note = "use `delete_group`")]
    pub async fn disband(&self, group: &str) -> Result<bool> {
        self.delete_group(group).await
    }
}

fn describe(name: String, group: &Group, last: u64, first: u64, now: u64) -> GroupInfo {
    let members = group.members().values();
    GroupInfo {
        name,
        lag: group.lag(first, last),
        pending: group.pending(),
        oldest_pending: group.oldest().map(|since| Duration::from_millis(now.saturating_sub(since))),
        consumers: members.filter(|member| member.is_alive(now)).count(),
    }
}
