//! Choice of the primary among the reports of sentinels.
//!
//! Guarantees: the primary that the sentinels agree on is followed, whatever its epoch. A failover is followed as soon as one
//! sentinel is seen to make it. One sentinel that is stale, or belongs to another deployment, never wins against two others.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::Endpoint;

/// For how many milliseconds a doubtful choice has to stand. After a cut, all sentinels in reach have answered by then.
const SETTLE: u64 = 2_000;
/// The same for a single sentinel with a lower epoch, while the primary is down.
const LAST_RESORT: u64 = 10_000;

/// What a sentinel says of its primary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The primary.
    pub primary: Endpoint,
    /// Rises with each failover, and begins again when sentinels lose their configuration; 0 if the sentinel does not tell.
    pub epoch: u64,
}

/// What the client knows beside the reports.
#[derive(Clone, Copy, Debug)]
pub struct Situation {
    /// Milliseconds of a steady clock.
    pub now: u64,
    /// Whether the chosen primary answers.
    pub primary_works: bool,
    /// Whether the deployment has only one sentinel.
    pub has_one_sentinel: bool,
}

/// The reports that name one primary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Support {
    votes: usize,
    epoch: u64,
}

/// The current reports, and the primary that follows from them.
#[derive(Debug, Default)]
pub struct Election {
    /// By the sentinel's id: one sentinel may have two addresses.
    reports: BTreeMap<SmolStr, Report>,
    chosen: Option<Endpoint>,
    /// The highest epoch among the reports when the chosen primary last led.
    epoch: u64,
    /// What sentinels report that have not heard of the last failover.
    replaced: Option<Report>,
    /// Another primary that leads, and since when.
    challenger: Option<(Endpoint, u64)>,
}

impl Election {
    /// Takes in the current report of a sentinel.
    pub fn take(&mut self, sentinel: &str, report: Report) {
        let Some(before) = self.reports.insert(sentinel.into(), report.clone()) else { return };
        let has_failed_over = before.primary != report.primary && before.epoch <= report.epoch;
        if has_failed_over && self.is_chosen(&before.primary) {
            self.replaced = Some(before);
            self.elect(report.primary);
        }
        // When epochs begin again, a later failover can bring the same report.
        self.replaced.take_if(|replaced| !self.reports.values().any(|report| report == replaced));
    }

    /// A sentinel does not answer any more.
    pub fn forget(&mut self, sentinel: &str) {
        self.reports.remove(sentinel);
    }

    /// Whether the sentinels name different primaries.
    #[must_use]
    pub fn is_disputed(&self) -> bool {
        let first = self.reports.values().next().map(|report| &report.primary);
        self.reports.values().any(|report| Some(&report.primary) != first)
    }

    /// The primary to use now.
    pub fn choose(&mut self, situation: Situation) -> Option<&Endpoint> {
        let challenger = self.challenger.take();
        let mut ranking = self.ranking();
        let Some((leader, support)) = ranking.pop() else { return self.chosen.as_ref() };
        let rival_votes = ranking.last().map_or(0, |(_, rival)| rival.votes);
        let is_agreed = situation.has_one_sentinel || support.votes > rival_votes.max(1);
        if self.is_chosen(&leader) && !is_agreed {
            return self.chosen.as_ref();
        }
        let since =
            challenger.filter(|(known, _)| *known == leader).map_or(situation.now, |(_, since)| since);
        let wait = match (is_agreed, support.epoch > self.epoch) {
            _ if self.chosen.is_none() || self.is_chosen(&leader) => 0,
            (true, true) => 0,
            (true, false) | (false, true) => SETTLE,
            (false, false) if situation.primary_works => return self.chosen.as_ref(),
            (false, false) => LAST_RESORT,
        };
        if situation.now >= since + wait {
            self.elect(leader);
        } else {
            self.challenger = Some((leader, since));
        }
        self.chosen.as_ref()
    }

    /// The named primaries, the best one last.
    fn ranking(&self) -> Vec<(Endpoint, Support)> {
        let is_backed = self.reports.values().any(|report| self.is_chosen(&report.primary));
        let mut named = BTreeMap::<Endpoint, Support>::new();
        for report in self.reports.values() {
            if is_backed && self.replaced.as_ref() == Some(report) {
                continue;
            }
            let support = named.entry(report.primary.clone()).or_default();
            support.votes += 1;
            support.epoch = support.epoch.max(report.epoch);
        }
        let mut ranking: Vec<_> = named.into_iter().collect();
        ranking.sort_by_key(|(primary, support)| (*support, self.is_chosen(primary)));
        ranking
    }

    fn is_chosen(&self, primary: &Endpoint) -> bool {
        self.chosen.as_ref() == Some(primary)
    }

    fn elect(&mut self, primary: Endpoint) {
        self.replaced.take_if(|replaced| replaced.primary == primary);
        self.epoch = self.reports.values().map(|report| report.epoch).max().unwrap_or(0);
        self.chosen = Some(primary);
    }
}

#[cfg(test)]
#[path = "sentinels_tests.rs"]
mod tests;
