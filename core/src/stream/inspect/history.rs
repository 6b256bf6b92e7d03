//! The numbers of a consumer group over the last day.

use std::time::Duration;

use ponos_engine::stream::Tail;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::map::value::Deadline;
use ponos_model::samples::{Sample, Samples};
use ponos_model::stream::group::Group;

use crate::stream::Stream;

/// The numbers of a consumer group at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupSample {
    /// The moment.
    pub at: Option<Deadline>,
    /// How many events were ever published to the stream.
    pub published_total: u64,
    /// How many events no consumer had taken.
    pub lag: u64,
    /// How many were taken and not settled.
    pub pending: u64,
    /// The longest time for which a consumer had held one of these.
    pub longest_held: Duration,
}

impl GroupSample {
    /// The values to store, in the order in which `new` reads them.
    pub(crate) fn values(group: &Group, tail: &Tail, now: u64) -> Vec<u64> {
        let held = group.oldest().map_or(0, |since| now.saturating_sub(since));
        vec![tail.last.seq, group.lag(tail.first, tail.last.seq), group.pending(), held]
    }

    fn new(sample: &Sample) -> Self {
        Self {
            at: Deadline::new(sample.at),
            published_total: sample.value(0),
            lag: sample.value(1),
            pending: sample.value(2),
            longest_held: Duration::from_millis(sample.value(3)),
        }
    }
}

impl Stream {
    /// Returns the numbers of a group over the last day, oldest first: one sample a minute for the last hour, and four an hour before
    /// that. Its consumers store them, so there are none of a time without consumers, or in which nothing changed.
    ///
    /// *Errors*: as [`Stream::group`]. *Cost*: two round trips.
    #[boxed]
    pub async fn history(&self, group: &str) -> Result<Vec<GroupSample>> {
        if let Some(parted) = self.parted() {
            return self.call("stream.history", parted.history(group)).await;
        }
        let found = self.call("stream.history", self.find(group)).await?;
        Ok(Samples::decode(&found.group.control().samples).0.iter().map(GroupSample::new).collect())
    }
}
