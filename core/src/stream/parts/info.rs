//! The state and the history of a stream, as the sums of its parts.

use std::collections::BTreeMap;
use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::stream::bookmark::total;

use super::Parted;
use crate::stream::{GroupInfo, GroupSample, Stream, StreamInfo, StreamSettings};

/// The samples of the parts within this time become one.
const SAMPLE_INTERVAL_MS: u64 = 60_000;

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn info(&self) -> Result<Option<(StreamInfo, StreamSettings)>> {
        let (infos, settings): (Vec<_>, Vec<_>) =
            self.read_all(Stream::info_with_settings).await?.into_iter().flatten().unzip();
        let Some(of_part) = settings.first() else { return Ok(None) };
        if infos.len() < self.streams.len() {
            self.report_lost_part().await?;
        }
        // A part that does not exist yet gets the settings of the others.
        let absent = std::iter::repeat_n(of_part, self.streams.len() - infos.len());
        let sum = |limit: fn(&StreamSettings) -> u64| {
            settings.iter().chain(absent.clone()).map(limit).fold(0, u64::saturating_add)
        };
        let longest_age =
            settings.iter().map(|part| part.max_age).reduce(|one, other| Some(one?.max(other?)));
        let settings = StreamSettings {
            max_len: sum(|part| part.max_len),
            max_bytes: sum(|part| part.max_bytes),
            max_age: longest_age.flatten(),
            expires: settings.iter().filter_map(|part| part.expires).min(),
            ..*of_part
        };
        let len = infos.iter().map(|part| part.len).sum();
        let published = infos.iter().filter_map(|part| Some(part.last?.seq)).sum();
        let info = StreamInfo {
            len,
            bytes: infos.iter().map(|part| part.bytes).sum(),
            first: (len > 0).then(|| total(published + 1 - len)),
            last: (published > 0).then(|| total(published)),
            groups: sum_groups(infos.into_iter().flat_map(|part| part.groups)),
        };
        Ok(Some((info, settings)))
    }

    /// A part stores no sample while nothing changes in it, so its last one still counts.
    #[boxed]
    pub(in crate::stream) async fn history(&self, group: &str) -> Result<Vec<GroupSample>> {
        let histories = self.read_all(|part| part.history(group)).await?;
        let mut moments: Vec<_> = histories.iter().flatten().filter_map(|sample| sample.at).collect();
        moments.sort_unstable();
        let last_of_intervals: BTreeMap<_, _> =
            moments.into_iter().map(|at| (at.get() / SAMPLE_INTERVAL_MS, at)).collect();
        let sum_at = |at| {
            let mut sum = GroupSample {
                at: Some(at),
                published_total: 0,
                lag: 0,
                pending: 0,
                longest_held: Duration::ZERO,
            };
            for samples in &histories {
                let latest = samples.iter().rfind(|sample| sample.at <= sum.at);
                // Before its first sample, a count of zero would look like a burst of events.
                sum.published_total +=
                    latest.or_else(|| samples.first()).map_or(0, |sample| sample.published_total);
                if let Some(sample) = latest {
                    sum.lag += sample.lag;
                    sum.pending += sample.pending;
                    sum.longest_held = sum.longest_held.max(sample.longest_held);
                }
            }
            sum
        };
        Ok(last_of_intervals.into_values().map(sum_at).collect())
    }
}

fn sum_groups(groups: impl Iterator<Item = GroupInfo>) -> Vec<GroupInfo> {
    let mut sums = BTreeMap::<String, GroupInfo>::new();
    for group in groups {
        let add = |sum: &mut GroupInfo| {
            sum.lag += group.lag;
            sum.pending += group.pending;
            sum.oldest_pending = sum.oldest_pending.max(group.oldest_pending);
            // A consumer is a member in each part.
            sum.consumers = sum.consumers.max(group.consumers);
        };
        sums.entry(group.name.clone()).and_modify(add).or_insert(group);
    }
    sums.into_values().collect()
}
