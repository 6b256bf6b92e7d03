//! What one consumer does with the events it holds: when each is handed to the program, and when it has waited for an
//! answer long enough.
//!
//! Guarantees: no more than `max_in_flight` events are handed out and unanswered; in groups with order no event of a
//! key is handed out before the one before it is settled; an event is handed out at most once for each time that it
//! was taken from the group.
//! Relies on: in groups with order, all events of a partition that are not settled are made known, oldest first, before
//! newer ones of it: what comes back stays known by [`Consumer::returned`].

use std::collections::{BTreeMap, BTreeSet, HashMap};

use foldhash::fast::RandomState;

use super::group::{Activity, EventRef, PartitionId};
use crate::backoff;
use crate::handler::activity::{REPORT, Runs};
use crate::handler::suspect::Suspects;

/// What belongs together in a group with order: the hash of a key.
pub type KeyHash = u64;

/// How many times its `prefetch` a consumer holds at most, to get past the events of busy keys.
const LOOK_AHEAD: usize = 4;

/// How a consumer works.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rules {
    /// How long an event may stay unanswered, in milliseconds.
    pub ack_wait: u64,
    /// How many may be unanswered at once.
    pub max_in_flight: usize,
    /// How many are to lie ready at most.
    pub prefetch: usize,
}

/// The number of a batch that was handed out at once; 0 for what was handed out alone.
pub type BatchId = u64;

/// An event that was handed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Out {
    count: u32,
    deadline: u64,
    /// When it was handed out, or when the program has last said that it works on it.
    silent_since: u64,
    /// Whether the program has answered: what it said is on its way to the group.
    answered: bool,
    batch: BatchId,
}

/// A batch that the program works through, one event after the other.
#[derive(Clone, Copy, Debug)]
struct Working {
    /// How many of its events are out.
    left: usize,
    /// When one of them was answered last.
    answered: u64,
}

/// What an answer of the program comes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answered {
    /// It counts; the event was delivered so often.
    Counts(u32),
    /// There was one before.
    Again,
    /// The event is not handed out (any more).
    TooLate,
}

/// An event that is handed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Handed {
    /// Which one.
    pub event_ref: EventRef,
    /// How often it has been delivered, this time included.
    pub count: u32,
}

/// The events that one consumer holds.
#[derive(Debug)]
pub struct Consumer {
    rules: Rules,
    /// Taken and not handed out yet.
    ready: BTreeMap<EventRef, u32>,
    out: BTreeMap<EventRef, Out>,
    deadlines: BTreeSet<(u64, EventRef)>,
    /// For partitions with order: all that is known and not settled, by key.
    order: HashMap<(PartitionId, KeyHash), BTreeSet<u64>>,
    keys: HashMap<EventRef, KeyHash>,
    /// Partitions that are to be given up, each with the events that were out then. Those keep a partition here anyway, so its other keys go on
    /// until they are settled.
    draining: BTreeMap<PartitionId, Vec<EventRef>>,
    /// Whether its program takes no more events.
    pub is_leaving: bool,
    batches: HashMap<BatchId, Working, RandomState>,
    /// How many events it takes ahead: as many as the program has shown to work on.
    ahead: usize,
    /// How many of the program wait for an event.
    waiting: usize,
    /// How many were handed out so far.
    handed: u64,
    /// Whether its group is paused.
    is_paused: bool,
    /// Events that were out when an older one of their key came back from the dead letters: it waits for them.
    overtaken: Vec<EventRef>,
    /// Those of its events that have been in crashes.
    pub suspects: Suspects<EventRef>,
    /// How many events the program has answered, and how long that took.
    answers: u64,
    runs: Runs,
}

impl Consumer {
    /// A consumer that holds nothing.
    #[must_use]
    pub fn new(rules: Rules) -> Self {
        Self {
            ahead: rules.prefetch,
            rules,
            ready: BTreeMap::new(),
            out: BTreeMap::new(),
            deadlines: BTreeSet::new(),
            order: HashMap::new(),
            keys: HashMap::new(),
            draining: BTreeMap::new(),
            is_leaving: false,
            batches: HashMap::default(),
            waiting: 0,
            handed: 0,
            is_paused: false,
            overtaken: Vec::new(),
            suspects: Suspects::default(),
            answers: 0,
            runs: Runs::default(),
        }
    }

    /// An empty one for the same program.
    #[must_use]
    pub fn emptied(&self) -> Self {
        Self {
            waiting: self.waiting,
            answers: self.answers,
            runs: self.runs,
            ..Self::new(self.rules.clone())
        }
    }

    /// Follows an edit of its group. Events that are out keep their deadlines.
    pub fn follow(&mut self, ack_wait: u64, is_paused: bool) {
        (self.rules.ack_wait, self.is_paused) = (ack_wait, is_paused);
    }

    /// How long an event may stay unanswered, in milliseconds.
    #[must_use]
    pub const fn ack_wait(&self) -> u64 {
        self.rules.ack_wait
    }

    /// How many events are handed out and unanswered.
    #[must_use]
    pub fn in_flight(&self) -> usize {
        self.out.len()
    }

    /// How many events the program has answered so far.
    #[must_use]
    pub const fn answers(&self) -> u64 {
        self.answers
    }

    /// Its activity at `now`, which is `engine_now` by the engine's clock.
    #[must_use]
    pub fn activity(&self, now: u64, engine_now: u64) -> Activity {
        let running = || self.out.iter().filter(|(_, out)| !out.answered);
        let oldest = running().map(|((_, seq), out)| (self.silent_since(out), *seq)).min();
        // In whole seconds, so that it stays the same from report to report.
        let since = |(since, _)| engine_now.saturating_sub(now.saturating_sub(since)) / 1_000 * 1_000;
        Activity {
            running: running().count() as u64,
            unstarted: self.ready.len() as u64,
            oldest: oldest.map_or(0, |(_, seq)| seq),
            silent_since: oldest.map_or(0, since),
            longest: self.runs.longest(),
            ..Activity::default()
        }
    }

    /// An event of a batch waits while the program answers others of it.
    fn silent_since(&self, out: &Out) -> u64 {
        self.batches.get(&out.batch).map_or(0, |working| working.answered).max(out.silent_since)
    }

    /// Notes how long the program has needed for an event that it is about to acknowledge.
    pub fn succeed(&mut self, event_ref: EventRef, now: u64) {
        if let Some(out) = self.out.get(&event_ref).filter(|out| !out.answered) {
            self.runs.succeed(now.saturating_sub(self.silent_since(out)));
        }
    }

    /// How many more events it wants to take.
    #[must_use]
    pub fn wants(&self) -> usize {
        if self.is_starved() { self.target() } else { self.target().saturating_sub(self.ready.len()) }
    }

    /// Whether the program waits while all that lies ready is behind busy keys. Then it looks further ahead for other keys.
    fn is_starved(&self) -> bool {
        let may_grow = !self.keys.is_empty() && self.ready.len() < LOOK_AHEAD * self.rules.prefetch;
        may_grow && self.waiting > 0 && self.out.len() < self.rules.max_in_flight && !self.has_next()
    }

    /// Whether it is worth its while to take more: half of what is to lie ready has gone.
    #[must_use]
    pub fn wants_more(&self) -> bool {
        self.ready.len() * 2 <= self.target() && self.wants() > 0
    }

    fn target(&self) -> usize {
        self.ahead.max(usize::from(self.waiting > 0 && self.out.len() < self.rules.max_in_flight))
    }

    /// How many events were handed out so far, and how many lie ready.
    #[must_use]
    pub fn pace(&self) -> (u64, usize) {
        (self.handed, self.ready.len())
    }

    /// What lay ready goes to others, because the program does not get to it: from now on it takes as many as the program
    /// asks for, and the double each time that there were too few.
    pub fn slow_down(&mut self) {
        self.ahead = 0;
    }

    /// Whether it still waits for an answer to an event of this partition.
    #[must_use]
    pub fn is_busy(&self, partition: PartitionId) -> bool {
        self.out.range((partition, 0)..=(partition, u64::MAX)).next().is_some()
    }

    /// It has taken this event. With order, `key` says which others it must not overtake.
    pub fn taken(&mut self, event_ref: EventRef, count: u32, key: Option<KeyHash>) {
        self.known(event_ref, key);
        self.ready.insert(event_ref, count);
    }

    /// This event of its partition is unsettled, but not (yet) to be had: those of its key wait for it.
    pub fn returned(&mut self, event_ref: EventRef, key: Option<KeyHash>) {
        self.known(event_ref, key);
        self.forget_out(event_ref);
        self.ready.remove(&event_ref);
    }

    /// Whether an older event of the same key is unsettled.
    #[must_use]
    pub fn is_behind(&self, (partition, seq): EventRef, key: Option<KeyHash>) -> bool {
        key.and_then(|key| self.order.get(&(partition, key))?.first()).is_some_and(|first| *first < seq)
    }

    fn known(&mut self, event_ref: EventRef, key: Option<KeyHash>) {
        if let Some(key) = key {
            self.keys.insert(event_ref, key);
            let seqs = self.order.entry((event_ref.0, key)).or_default();
            let later = seqs.first().map(|first| (event_ref.0, *first)).filter(|first| *first > event_ref);
            self.overtaken.extend(later.filter(|later| self.out.contains_key(later)));
            seqs.insert(event_ref.1);
        }
    }

    /// The program begins to wait for an event. Whether there were too few ahead: then it takes more from now on.
    pub fn wait(&mut self) -> bool {
        self.waiting += 1;
        let too_few = self.waiting == 1 && self.ready.is_empty();
        if too_few {
            self.ahead = (self.ahead * 2).max(1).min(self.rules.prefetch);
        }
        too_few || self.is_starved()
    }

    /// A caller that has waited has got an event, or has given up.
    pub fn waited(&mut self) {
        self.waiting = self.waiting.saturating_sub(1);
    }

    /// The next event to hand out at `now`, if there is one, as a part of this batch.
    pub fn next(&mut self, now: u64, batch: BatchId) -> Option<Handed> {
        if self.out.len() >= self.rules.max_in_flight {
            return None;
        }
        let (&event_ref, &count) = self.ready.iter().find(|(event_ref, _)| self.may_go(**event_ref))?;
        self.ready.remove(&event_ref);
        let deadline = now.saturating_add(self.rules.ack_wait);
        self.out.insert(event_ref, Out { count, deadline, silent_since: now, answered: false, batch });
        if batch != 0 {
            self.batches.entry(batch).or_insert(Working { left: 0, answered: now }).left += 1;
        }
        self.handed += 1;
        self.deadlines.insert((deadline, event_ref));
        Some(Handed { event_ref, count })
    }

    /// Whether nothing but the lack of a free handler would hold an event back.
    #[must_use]
    pub fn may_go(&self, event_ref: EventRef) -> bool {
        let is_excluded = self.suspects.alone().is_some_and(|alone| *alone != event_ref);
        if is_excluded || self.is_paused || self.draining.get(&event_ref.0).is_some_and(Vec::is_empty) {
            return false;
        }
        let Some(key) = self.keys.get(&event_ref) else { return true };
        if self.overtaken.iter().any(|out| self.keys.get(out) == Some(key)) {
            return false;
        }
        self.order.get(&(event_ref.0, *key)).is_none_or(|seqs| seqs.first() == Some(&event_ref.1))
    }

    /// An event is dealt with: others of its key may go. Whether it was handed out.
    pub fn settled(&mut self, event_ref: EventRef) -> bool {
        if !self.keys.is_empty()
            && let Some(key) = self.keys.remove(&event_ref)
            && let Some(seqs) = self.order.get_mut(&(event_ref.0, key))
        {
            seqs.remove(&event_ref.1);
            if seqs.is_empty() {
                self.order.remove(&(event_ref.0, key));
            }
        }
        let handed_out = self.forget_out(event_ref);
        if !handed_out {
            self.ready.remove(&event_ref);
        }
        handed_out
    }

    fn forget_out(&mut self, event_ref: EventRef) -> bool {
        self.suspects.remove(|suspect| *suspect == event_ref);
        let Some(out) = self.out.remove(&event_ref) else { return false };
        self.draining.entry(event_ref.0).and_modify(|out| out.retain(|other| *other != event_ref));
        self.overtaken.retain(|other| *other != event_ref);
        if !out.answered {
            self.deadlines.remove(&(out.deadline, event_ref));
        }
        if let Some(working) = self.batches.get_mut(&out.batch) {
            working.left -= 1;
            if working.left == 0 {
                self.batches.remove(&out.batch);
            }
        }
        true
    }

    /// The program has answered: the event does not expire any more, and stays in flight until it is
    /// [`settled`](Self::settled) or [`returned`](Self::returned).
    pub fn answered(&mut self, event_ref: EventRef, now: u64) -> Answered {
        let Some(out) = self.out.get_mut(&event_ref) else { return Answered::TooLate };
        if std::mem::replace(&mut out.answered, true) {
            return Answered::Again;
        }
        self.answers += 1;
        self.deadlines.remove(&(out.deadline, event_ref));
        if let Some(working) = self.batches.get_mut(&out.batch) {
            working.answered = now;
        }
        Answered::Counts(out.count)
    }

    /// Whether an answer to the event is on its way to the group.
    #[must_use]
    pub fn is_answered(&self, event_ref: EventRef) -> bool {
        self.out.get(&event_ref).is_some_and(|out| out.answered)
    }

    /// The answer came to nothing: the event's time begins again.
    pub fn reopen(&mut self, event_ref: EventRef, now: u64) {
        if let Some(out) = self.out.get_mut(&event_ref) {
            out.answered = false;
        }
        self.progress(event_ref, now);
    }

    /// Forgets what a partition is thought to wait for and does not: somebody has settled it unheard.
    pub fn retain(&mut self, partition: PartitionId, is_open: impl Fn(u64) -> bool) {
        let known = self.keys.keys().filter(|event_ref| event_ref.0 == partition && !is_open(event_ref.1));
        for event_ref in known.copied().collect::<Vec<_>>() {
            self.settled(event_ref);
        }
    }

    /// Whether there is an event to hand out.
    #[must_use]
    pub fn has_next(&self) -> bool {
        self.out.len() < self.rules.max_in_flight
            && self.ready.keys().any(|event_ref| self.may_go(*event_ref))
    }

    /// The program works on it: its time begins again. Whether it was handed out.
    pub fn progress(&mut self, event_ref: EventRef, now: u64) -> bool {
        // The next sign may come just after a report.
        self.out.entry(event_ref).and_modify(|out| out.silent_since = now + REPORT);
        self.extend(event_ref, now)
    }

    fn extend(&mut self, event_ref: EventRef, now: u64) -> bool {
        let Some(out) = self.out.get_mut(&event_ref).filter(|out| !out.answered) else { return false };
        self.deadlines.remove(&(out.deadline, event_ref));
        out.deadline = now.saturating_add(self.rules.ack_wait);
        self.deadlines.insert((out.deadline, event_ref))
    }

    /// As [`Consumer::progress`], for a handler that holds the event until its answer has arrived: whether it is still held.
    pub fn holds(&mut self, event_ref: EventRef, now: u64) -> bool {
        self.extend(event_ref, now) || self.out.contains_key(&event_ref)
    }

    /// Whether an event is handed out, and its time is not over.
    #[must_use]
    pub fn is_in_time(&self, event_ref: EventRef, now: u64) -> bool {
        self.out
            .get(&event_ref)
            .is_some_and(|out| now < out.deadline || self.batches.contains_key(&out.batch))
    }

    /// The events whose time is over at `now`: as if the program had answered that they are to come again. The time of a
    /// batch begins again with each answer to one of its events.
    pub fn expired(&mut self, now: u64) -> Vec<Handed> {
        let mut expired = Vec::new();
        while let Some((deadline, event_ref)) =
            self.deadlines.first().copied().filter(|(deadline, _)| *deadline <= now)
        {
            self.deadlines.remove(&(deadline, event_ref));
            if let Some(out) = self.out.get_mut(&event_ref) {
                let working = self.batches.get(&out.batch);
                let until = working.map_or(0, |working| working.answered.saturating_add(self.rules.ack_wait));
                if until > now {
                    out.deadline = until;
                    self.deadlines.insert((until, event_ref));
                    continue;
                }
                out.answered = true;
                expired.push(Handed { event_ref, count: out.count });
            }
        }
        expired
    }

    /// When the next event's time is over.
    #[must_use]
    pub fn deadline(&self) -> Option<u64> {
        self.deadlines.first().map(|(deadline, _)| *deadline)
    }

    /// Lets a partition run empty that is to be given up.
    pub fn drain(&mut self, partition: PartitionId) {
        let out = self.out.range((partition, 0)..=(partition, u64::MAX)).map(|(event_ref, _)| *event_ref);
        self.draining.entry(partition).or_insert_with(|| out.collect());
    }

    /// A partition is not to be given up after all.
    pub fn keep(&mut self, partition: PartitionId) {
        self.draining.remove(&partition);
    }

    /// What it holds of a partition and has not handed out: nobody has seen these.
    pub fn unread(&self, partition: PartitionId) -> impl Iterator<Item = u64> {
        self.ready.range((partition, 0)..=(partition, u64::MAX)).map(|((_, seq), _)| *seq)
    }

    /// Forgets all about a partition.
    pub fn drop_partition(&mut self, partition: PartitionId) {
        self.suspects.remove(|event_ref| event_ref.0 == partition);
        self.ready.retain(|event_ref, _| event_ref.0 != partition);
        let out: Vec<EventRef> =
            self.out.range((partition, 0)..=(partition, u64::MAX)).map(|(event_ref, _)| *event_ref).collect();
        for event_ref in out {
            self.forget_out(event_ref);
        }
        self.deadlines.retain(|(_, event_ref)| event_ref.0 != partition);
        self.keys.retain(|event_ref, _| event_ref.0 != partition);
        self.order.retain(|(other, _), _| *other != partition);
        self.draining.remove(&partition);
    }
}

/// The pause before an event that came back is delivered again: `backoff` has those after the first, second … delivery,
/// the last of them for all that follow.
#[must_use]
pub fn pause(backoff: &[u64], count: u32) -> u64 {
    let at = usize::try_from(count.saturating_sub(1)).unwrap_or(usize::MAX);
    backoff.get(at).or_else(|| backoff.last()).copied().unwrap_or(0)
}

/// The pause after a handler failed: as [`pause`], but a group without pauses of its own gets some that double, from
/// 100 ms up to 30 s. Else an event that no handler can process would keep its group busy.
#[must_use]
pub fn pause_after_failure(backoff: &[u64], count: u32) -> u64 {
    const FIRST: u64 = 100;
    const LONGEST: u64 = 30_000;
    if backoff.is_empty() { backoff::doubled(FIRST, LONGEST, count) } else { pause(backoff, count) }
}

#[cfg(test)]
#[path = "consumer_tests.rs"]
mod tests;
