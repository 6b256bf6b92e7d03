//! When workers could work, and when faults or dead workers excuse the pool. Times are milliseconds.

use std::ops::Range;

use crate::history::{Run, TaskRun, WorkerLife};

/// How long a fault may be felt after its end: a call times out, a line is made again, and a lease runs out.
const RECOVERY: u64 = 12_000;

/// P4: how long it may take until the tasks of a dead worker run elsewhere, with the default lease.
const FAILOVER: u64 = 6_500;

/// How long some round trips take while nothing is wrong.
pub(super) const MOMENT: u64 = 50;

/// Some spans of time, in order and apart.
#[derive(Clone, Debug)]
pub(super) struct Spans(Vec<Range<u64>>);

impl Spans {
    pub(super) fn of(span: Range<u64>) -> Self {
        Self(Some(span).into_iter().filter(|span| !span.is_empty()).collect())
    }

    pub(super) fn without<'a>(mut self, cuts: impl IntoIterator<Item = &'a Range<u64>>) -> Self {
        for cut in cuts {
            if self.0.iter().any(|span| overlap(span, cut)) {
                let parts = |span: &Range<u64>| {
                    [span.start..span.end.min(cut.start), span.start.max(cut.end)..span.end]
                };
                self.0 = self.0.iter().flat_map(parts).filter(|part| !part.is_empty()).collect();
            }
        }
        self
    }

    /// The first span that lasts so long.
    pub(super) fn lasting(&self, length: u64) -> Option<Range<u64>> {
        self.0.iter().find(|span| span.end - span.start >= length).cloned()
    }
}

pub(super) fn overlap(one: &Range<u64>, other: &Range<u64>) -> bool {
    one.start.max(other.start) < one.end.min(other.end)
}

/// When a worker takes tasks.
pub(super) fn working(life: &WorkerLife) -> Range<u64> {
    life.joined.unwrap_or(u64::MAX)..life.closes.or(life.gone).unwrap_or(u64::MAX)
}

/// When faults may be felt: by one client, or by any.
pub(super) fn troubles(run: &Run<'_>, client: Option<usize>) -> Vec<Range<u64>> {
    let faults = run.case.faults.iter();
    let felt = faults
        .filter(|(_, fault)| fault.client().zip(client).is_none_or(|(struck, client)| struck == client));
    felt.map(|(at, fault)| *at..(at + fault.length()).min(run.case.active) + RECOVERY).collect()
}

/// For each worker that may have gone without leaving: from then until another worker has had the time to evict it.
pub(super) fn deaths(run: &Run<'_>) -> Vec<Range<u64>> {
    let (workers, all) = (&run.history.tasks.workers, troubles(run, None));
    let death = |life: &WorkerLife| {
        let gone = life.gone?;
        if life.has_closed && !troubles(run, Some(life.client)).iter().any(|trouble| trouble.contains(&gone))
        {
            return None;
        }
        let watches = |other: &WorkerLife| {
            Spans::of(working(other)).without([&(0..gone)]).without(&all).lasting(FAILOVER)
        };
        Some(
            gone..workers
                .iter()
                .filter_map(watches)
                .map(|span| span.start + FAILOVER)
                .min()
                .unwrap_or(u64::MAX),
        )
    };
    workers.iter().filter_map(death).collect()
}

/// When at least `most` of these spans overlap.
pub(super) fn crowded(spans: impl Iterator<Item = Range<u64>>, most: usize) -> Vec<Range<u64>> {
    // A task that takes no time fills its place for a millisecond.
    let mut edges: Vec<_> =
        spans.flat_map(|span| [(span.start, true), (span.end.saturating_add(1), false)]).collect();
    edges.sort_unstable();
    let (mut count, mut since, mut found) = (0, 0, Vec::new());
    for (at, begins) in edges {
        if count == most && !begins {
            found.push(since..at);
        }
        count = if begins { count + 1 } else { count - 1 };
        if count == most && begins {
            since = at;
        }
    }
    found
}

pub(super) fn span(run: &TaskRun) -> Range<u64> {
    run.began.ms..run.until()
}
