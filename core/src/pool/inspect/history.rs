//! The numbers of a pool over the last day.

use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_model::samples::{Sample, Samples};

use super::overview::KindInfo;
use crate::pool::Pool;

/// The numbers of a pool at one moment, summed over its kinds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PoolSample {
    /// The moment.
    pub at: Option<Deadline>,
    /// The number of queued tasks.
    pub queued: u64,
    /// The number of running tasks.
    pub running: u64,
    /// The number of tasks that waited for a retry.
    pub retrying: u64,
    /// The longest wait.
    pub oldest: Duration,
    /// How many tasks were ever enqueued.
    pub enqueued_total: u64,
    /// How many have succeeded.
    pub done_total: u64,
    /// How many attempts have failed.
    pub failed_total: u64,
    /// How many attempts have ended by the death of their worker.
    pub crashed_total: u64,
}

impl PoolSample {
    /// The values to store, in the order in which `new` reads them.
    pub(crate) fn values(kinds: &[KindInfo]) -> Vec<u64> {
        let sum = |count: fn(&KindInfo) -> u64| kinds.iter().map(count).sum();
        vec![
            sum(|kind| kind.queued),
            sum(|kind| kind.running),
            sum(|kind| kind.retrying),
            kinds.iter().map(|kind| time::whole_ms(kind.oldest)).max().unwrap_or(0),
            sum(|kind| kind.enqueued_total),
            sum(|kind| kind.done_total),
            sum(|kind| kind.failed_total),
            sum(|kind| kind.crashed_total),
        ]
    }

    fn new(sample: &Sample) -> Self {
        Self {
            at: Deadline::new(sample.at),
            queued: sample.value(0),
            running: sample.value(1),
            retrying: sample.value(2),
            oldest: Duration::from_millis(sample.value(3)),
            enqueued_total: sample.value(4),
            done_total: sample.value(5),
            failed_total: sample.value(6),
            crashed_total: sample.value(7),
        }
    }
}

impl Pool {
    /// Returns the numbers of the pool over the last day, oldest first: one sample a minute for the last hour, and four an hour before
    /// that. Its workers store them, so there are none of a time without workers, or in which nothing changed.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn history(&self) -> Result<Vec<PoolSample>> {
        let history = async {
            if let Some(parted) = self.parts() {
                return parted.history().await;
            }
            let _pass = self.shared.enter()?;
            let notes = self.shared.notes().await?;
            Ok(Samples::decode(&notes.samples).0.iter().map(PoolSample::new).collect())
        };
        history.await.map_err(|error: Error| error.at("pool.history", self.name()))
    }
}
