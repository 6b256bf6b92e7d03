//! Why a consumer group, or one of its events, waits.

use std::collections::BTreeMap;
use std::num::NonZeroU64;

use super::group::{Activity, ConsumerId, Group, Pending};
use super::lineage::Lineage;
use super::record::{EventId, Record};
use super::settings::{Order, Settings};
use crate::error::{excerpt, quoted};
use crate::handler::activity::{REPORT, comparison, is_hung};
use crate::why::{WaitCause, Why, rounded};

/// The causes that need an operator while a group runs, the most urgent first.
const TROUBLES: [WaitCause; 4] =
    [WaitCause::WorkerLost, WaitCause::WorkerStuck, WaitCause::Hung, WaitCause::Backoff];

/// The place of a cause in the order of [`GroupSnapshot::causes`].
#[must_use]
pub fn urgency(cause: WaitCause) -> usize {
    let stops = [WaitCause::Paused, WaitCause::NoWorker];
    let mut order = stops.into_iter().chain(TROUBLES).chain([WaitCause::Busy, WaitCause::Running]);
    order.position(|other| other == cause).unwrap_or(usize::MAX)
}

/// A group and its stream at one moment.
#[derive(Clone, Copy, Debug)]
pub struct GroupSnapshot<'a> {
    /// The group.
    pub group: &'a Group,
    /// Its settings.
    pub settings: &'a Settings,
    /// The history of the stream, which names its events.
    pub lineage: &'a Lineage,
    /// The number of the first event of the log.
    pub first: u64,
    /// Its last event.
    pub last: EventId,
    /// The engine's time.
    pub now: u64,
}

impl GroupSnapshot<'_> {
    /// Why the group has not settled all events: the first of its [causes](Self::causes).
    #[must_use]
    pub fn of_group(&self) -> Why {
        let open = self.lag() + self.group.pending();
        match self.causes().into_iter().next() {
            Some(why) => Why { count: Some(open as usize), ..why },
            None => Why::new(WaitCause::Nothing, "the group has settled all events", ""),
        }
    }

    /// Each cause for which events of the group wait, with their number, in the order in which an operator has to remove them.
    #[must_use]
    pub fn causes(&self) -> Vec<Why> {
        let lag = self.lag();
        if lag + self.group.pending() == 0 && !self.group.control().is_paused {
            return Vec::new();
        }
        let mut by_cause = BTreeMap::<_, (Pending, usize)>::new();
        for pending in self.group.pending_events() {
            let (oldest, count) = by_cause.entry(self.cause_of(&pending)).or_insert((pending, 0));
            *count += 1;
            if pending.seq < oldest.seq {
                *oldest = pending;
            }
        }
        let of = |cause| by_cause.get(&cause).map(|(oldest, count)| self.of_many(*oldest, *count));
        if let Some(stopped) = self.stopped() {
            let stopped = stopped.counting(Some((lag + self.group.pending()) as usize), None);
            return [stopped].into_iter().chain(of(WaitCause::Backoff)).collect();
        }
        let mut causes: Vec<Why> = TROUBLES.into_iter().filter_map(of).collect();
        let queued = lag + by_cause.get(&WaitCause::Busy).map_or(0, |(_, count)| *count as u64);
        // Beside a trouble, events may wait only because of that. More consumers help if the present ones get work done.
        if queued > 0 && (causes.is_empty() || (lag > 0 && self.pace() > 0)) {
            causes.push(self.busy(queued));
        }
        causes.extend(of(WaitCause::Running));
        causes
    }

    /// Why an event is not settled. `record` is absent if the log has lost it; `earlier` are the pending events that it must not
    /// overtake, oldest first.
    #[must_use]
    pub fn of_event(&self, seq: u64, record: Option<&Record>, earlier: &[Pending]) -> Why {
        let nothing = |reason: &str| Why::new(WaitCause::Nothing, reason, "");
        let Some(record) = record else { return nothing("the event was trimmed or removed") };
        if !self.settings.topics.matches(record.topic()) {
            return nothing("the group does not read the topic of the event");
        }
        let pending = self.group.pending_events().find(|pending| pending.seq == seq);
        let partition =
            self.group.partitions().get(usize::from(self.settings.order.partition_of(record.key())));
        let cursor = partition.map_or(0, |partition| partition.cursor);
        if pending.is_none() && seq <= cursor {
            return nothing("the group is past the event: it was acknowledged, given up or skipped");
        }
        self.stopped().unwrap_or_else(|| match (earlier.first(), pending) {
            (Some(first), _) => {
                let why = self.of_pending(*first);
                let reason =
                    format!("{} earlier event(s) must be settled first: {}", earlier.len(), why.reason);
                Why { cause: WaitCause::Key, reason, count: Some(earlier.len()), until: None, ..why }
            }
            (None, Some(pending)) if self.cause_of(&pending) != WaitCause::Busy => self.of_pending(pending),
            // Its consumer may have started it.
            (None, Some(pending)) if pending.holder.is_some() => self
                .blocker()
                .unwrap_or_else(|| Why { cause: WaitCause::Running, ..self.of_pending(pending) }),
            (None, _) => {
                self.blocker().unwrap_or_else(|| self.busy(seq - cursor.max(self.first - 1).min(seq)))
            }
        })
    }

    fn lag(&self) -> u64 {
        self.group.lag(self.first, self.last.seq)
    }

    /// What keeps all events of the group waiting.
    fn stopped(&self) -> Option<Why> {
        if self.group.control().is_paused {
            return Some(Why::new(WaitCause::Paused, "the group is paused", "resume the group"));
        }
        (self.consumers() == 0)
            .then(|| Why::new(WaitCause::NoWorker, "the group has no living consumer", "start a consumer"))
    }

    /// The hung or stuck consumer because of which the group gets nothing done.
    fn blocker(&self) -> Option<Why> {
        let blocks = |why: &Why| matches!(why.cause, WaitCause::Hung | WaitCause::WorkerStuck);
        self.causes().into_iter().find(blocks).filter(|_| self.pace() == 0)
    }

    fn cause_of(&self, pending: &Pending) -> WaitCause {
        let failures = pending.count.saturating_sub(pending.holder.is_some().into());
        // One earlier delivery may have ended with a deploy.
        let fails = self.group.error_of(pending).is_some() || pending.due > self.now || failures > 1;
        let Some((consumer, _)) = pending.holder else {
            return if fails { WaitCause::Backoff } else { WaitCause::Busy };
        };
        let activity = self.activity(consumer);
        let is_oldest = activity.is_some_and(|activity| activity.oldest == pending.seq);
        match activity {
            _ if !self.is_alive(consumer) => WaitCause::WorkerLost,
            Some(activity) if activity.blocked_since > 0 => WaitCause::WorkerStuck,
            Some(activity) if is_oldest && is_hung(self.silence(activity), self.longest()) => WaitCause::Hung,
            _ if fails => WaitCause::Backoff,
            // It is prefetched, or one of several that run.
            Some(activity) if activity.unstarted > 0 && !is_oldest => WaitCause::Busy,
            _ => WaitCause::Running,
        }
    }

    /// The answer about several events with one cause.
    fn of_many(&self, oldest: Pending, count: usize) -> Why {
        let mut why = self.of_pending(oldest).counting(Some(count), None);
        if count > 1 && why.cause == WaitCause::Backoff {
            why.reason = format!("{count} events have failed; {}", why.reason);
            let common = self.commonest_error().filter(|error| self.group.error_of(&oldest) != Some(error));
            why.reason.extend(common.map(|error| format!("; the commonest error is: {}", excerpt(error))));
        }
        why
    }

    fn commonest_error(&self) -> Option<&str> {
        let mut counts = BTreeMap::<&str, usize>::new();
        for error in self.group.pending_events().filter_map(|pending| self.group.error_of(&pending)) {
            *counts.entry(error).or_default() += 1;
        }
        counts.remove("");
        counts.into_iter().max_by_key(|(_, count)| *count).map(|(error, _)| error)
    }

    fn of_pending(&self, pending: Pending) -> Why {
        let Pending { seq, holder, due, .. } = pending;
        let id = self.lineage.name(EventId { seq, ..self.last });
        let cause = self.cause_of(&pending);
        let (state, remedy) = match holder {
            Some((consumer, since)) => self.of_in_flight(cause, seq, consumer, since),
            None if due > self.now => {
                (format!("is delivered again in {}", rounded(due - self.now)), String::new())
            }
            None => ("waits for a consumer with room".to_owned(), "wait, or add consumers".to_owned()),
        };
        let mut why = Why::new(cause, format!("the event {id} {state}"), remedy);
        if cause == WaitCause::Backoff {
            let failures = pending.count.saturating_sub(holder.is_some().into()).max(1);
            why.reason += &format!(", after {failures} failed attempt(s)");
            let error = self.group.error_of(&pending).filter(|error| !error.is_empty());
            why.reason.extend(error.map(|error| format!(": {}", excerpt(error))));
            why.remedy = match self.settings.max_deliver {
                0 => "fix the handler, or give the group max_deliver and dead_letter; to drop one event, skip it".to_owned(),
                most => format!("fix the handler: an event is given up after {most} deliveries; to drop one now, skip it"),
            };
        }
        Why { subject: Some(id.to_string()), until: NonZeroU64::new(due).filter(|_| due > self.now), ..why }
    }

    /// The state of an event that a consumer holds, and the remedy.
    fn of_in_flight(&self, cause: WaitCause, seq: u64, consumer: ConsumerId, since: u64) -> (String, String) {
        let name = self.name(consumer);
        let activity = self.activity(consumer);
        let silence = activity.filter(|activity| activity.oldest == seq).map_or(0, |it| self.silence(it));
        let ago = |moment: u64| rounded(self.now.saturating_sub(moment));
        let comparison = comparison(self.longest());
        let long_run = format!("has had no answer from {name} for {}; {comparison}", rounded(silence));
        let restart =
            format!("restart {name}, so that the event is delivered again; to drop the event, skip it");
        match cause {
            WaitCause::WorkerLost => (
                format!("is with the silent consumer {consumer:x}"),
                "wait: the other consumers take over within seconds".to_owned(),
            ),
            WaitCause::WorkerStuck => (
                format!(
                    "is with {name}, whose event loop has been blocked for {}",
                    ago(activity.map_or(0, |activity| activity.blocked_since))
                ),
                format!("restart {name}, and move the blocking call of its handler to a thread"),
            ),
            WaitCause::Hung => (long_run, format!("fix what the handler waits for, or {restart}")),
            _ if silence >= REPORT && silence > 2 * self.longest() => {
                (long_run, format!("see whether its handler hangs; if so, {restart}"))
            }
            _ => (format!("has been with {name} for {}", ago(since)), "wait for its handler".to_owned()),
        }
    }

    fn busy(&self, queued: u64) -> Why {
        let mut reason = format!("{queued} event(s) wait for {} consumer(s)", self.consumers());
        if let Some(time) = (queued * 60_000).checked_div(self.pace()) {
            reason += &format!(", which handle {} a minute, and so need {}", self.pace(), rounded(time));
        }
        let remedy = match self.settings.order {
            Order::None => "add consumers, or raise their concurrency",
            Order::ByKey(_) => {
                "add consumers, or raise their concurrency; the events of one key need a faster handler"
            }
            Order::Total => "make the handler faster: in total order, one event runs at a time",
        };
        Why::new(WaitCause::Busy, reason, remedy).counting(Some(queued as usize), None)
    }

    fn activity(&self, consumer: ConsumerId) -> Option<&Activity> {
        self.group.members().get(&consumer)?.activity.as_ref().filter(|_| self.is_alive(consumer))
    }

    fn activities(&self) -> impl Iterator<Item = &Activity> {
        self.group.members().keys().filter_map(|consumer| self.activity(*consumer))
    }

    /// How many events the consumers answer in a minute.
    fn pace(&self) -> u64 {
        self.activities().map(|activity| activity.pace).sum()
    }

    fn longest(&self) -> u64 {
        self.activities().map(|activity| activity.longest).max().unwrap_or(0)
    }

    const fn silence(&self, activity: &Activity) -> u64 {
        self.now.saturating_sub(activity.silent_since)
    }

    fn name(&self, consumer: ConsumerId) -> String {
        let place = self.activity(consumer).map(|it| format!(" (host {}, pid {})", quoted(&it.host), it.pid));
        format!("the consumer {consumer:x}{}", place.unwrap_or_default())
    }

    fn is_alive(&self, consumer: ConsumerId) -> bool {
        self.group.members().get(&consumer).is_some_and(|member| member.is_alive(self.now))
    }

    fn consumers(&self) -> usize {
        self.group.members().keys().filter(|consumer| self.is_alive(**consumer)).count()
    }
}

#[cfg(test)]
#[path = "why_tests.rs"]
mod tests;
