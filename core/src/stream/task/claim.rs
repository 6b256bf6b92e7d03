//! Taking events: those that wait and are due, then new ones of the log.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::stream::consumer::Handed;
use ponos_model::stream::cursor::{Cursor, Gap, Step};
use ponos_model::stream::group::{Answer, EventRef, PartitionId, Request, Run, Settling, Taking};
use ponos_model::stream::record::{Batch, EventId, Record};

use super::ack::{key, runs};
use super::{AGAIN, Progress, Task};
use crate::stream::acks::{AckKind, PendingAck};
use crate::stream::event::{Event, Item};

/// How many events are read from the engine in one step.
const PAGE: usize = 500;

/// What of the log has been read and not gone through by all partitions.
#[derive(Debug, Default)]
pub(super) struct Scan {
    batches: VecDeque<Arc<Batch>>,
    /// The first event that was there when something was found to be gone.
    first: u64,
}

/// What a round will take, with the events themselves.
#[derive(Default)]
pub(super) struct Claim {
    partitions: BTreeMap<PartitionId, Taking>,
    pub(super) events: Vec<(EventRef, u32, Event)>,
    /// New events that are taken before they are read.
    pub(super) unread: Option<Run>,
    /// Events that are taken and gone from the log.
    gone: Vec<EventRef>,
    gaps: Vec<Gap>,
}

impl Claim {
    /// Events that are taken, and will not be delivered.
    pub(super) fn lose(&mut self, generation: u64, event_refs: Vec<EventRef>) {
        let numbers = event_refs.iter().map(|(_, seq)| *seq).collect();
        runs(numbers).into_iter().for_each(|run| self.gap(generation, run));
        self.gone.extend(event_refs);
    }

    /// Events that cannot be had any more.
    fn gap(&mut self, generation: u64, (first, last): Run) {
        let id = |seq| EventId { generation, seq };
        self.gaps.push(Gap { first_missing: id(first), next: id(last + 1), count: last - first + 1 });
    }
}

impl Task {
    /// Takes as many events as there is capacity for.
    pub(super) async fn take(&mut self) -> Result<Progress> {
        self.is_refused = false;
        let suspects = self.choose_suspects(self.shared.engine.now());
        let is_closed = suspects.is_empty() && self.shared.quarantine.is_closed();
        self.is_refused |= is_closed;
        if self.is_paused || is_closed {
            self.seat.lock().waiting = None;
            self.gathered = u64::MAX; // no timer for events that become due
            return Ok(Progress::Idle);
        }
        let capacity = self.buffer.with(|contents| contents.consumer.wants());
        let capacity_for_new = if self.leaves_new_events_to_others(capacity) { 0 } else { capacity };
        // With order, what lies ready may all wait for one that came back: that one must always find capacity.
        let capacity_again = if self.settings.partitions().is_some() { PAGE } else { capacity };
        let mut claim = Claim::default();
        if suspects.iter().any(|(event_ref, count)| self.suspicion(*event_ref, *count).is_last) {
            self.gather_waiting(suspects, capacity_again.min(1), &mut claim).await?;
        } else {
            self.gather_waiting(suspects, capacity_again, &mut claim).await?;
            self.gather_fresh(capacity_for_new.saturating_sub(claim.events.len()), &mut claim).await?;
        }
        let partitions: Vec<Taking> =
            claim.partitions.values().filter(|taking| taking.is_some()).cloned().collect();
        if partitions.is_empty() {
            return Ok(Progress::Idle);
        }
        if let Some(until) = self.early_until(&claim).filter(|_| self.has_no_rival()) {
            return self.take_at_once(partitions, claim, until).await;
        }
        let asked = time::awake();
        let answer = self.request_events(partitions).await?;
        self.note_request_time(time::awake() - asked);
        self.taken(answer, claim).await
    }

    /// Asks the group for events that were chosen in the history that this task has seen. The client may know a later one already.
    pub(super) async fn request_events(&self, partitions: Vec<Taking>) -> Result<Answer> {
        let taking = self.membership.take(self.seen.generation, partitions);
        time::within(self.shared.deadline(), "the group", taking).await
    }

    /// Goes on with what the group says of a claim.
    pub(super) async fn taken(&mut self, answer: Answer, mut claim: Claim) -> Result<Progress> {
        match answer {
            Answer::Done => {
                self.read_taken(&mut claim).await?;
                self.expire_claimed(&mut claim).await?;
                let gone = self.apply_claim(claim);
                self.pass_over(gone).await
            }
            Answer::Moved(partitions) if partitions.is_empty() => {
                // The stream has another history. The next round follows it.
                self.shared.ask().await?;
                self.look = true;
                Ok(Progress::Worked)
            }
            Answer::Moved(partitions) => {
                for (partition, cursor) in partitions {
                    let known = self.partitions.entry(partition).or_default();
                    // The same cursor: what was waiting has gone.
                    self.look |= known.cursor == cursor;
                    known.cursor = cursor;
                }
                Ok(Progress::Worked)
            }
            Answer::Fenced | Answer::Lost(_) => Ok(Progress::Fenced),
        }
    }

    /// The events of a claim are this consumer's; gives those that are gone from the log.
    pub(super) fn apply_claim(&mut self, claim: Claim) -> Vec<EventRef> {
        for taking in claim.partitions.into_values() {
            if taking.to > taking.from {
                // A loss is noticed only up to this position, and the claim may reach beyond what it has heard.
                self.seen.at = self.seen.at.max(EventId { generation: self.seen.generation, seq: taking.to });
            }
            let partition = self.partitions.entry(taking.partition).or_default();
            partition.cursor = taking.to;
            partition.waiting.retain(|seq, _| !taking.again.contains(seq));
        }
        let (ordered, order) = (self.settings.partitions().is_some(), self.settings.order);
        let (most, mut exhausted) = (self.settings.max_deliver, Vec::new());
        self.buffer.with(|contents| {
            contents.gaps_and_deletions.extend(claim.gaps.into_iter().map(Item::Gap));
            for event_ref in &claim.gone {
                contents.consumer.settled(*event_ref);
            }
            for (event_ref, count, event) in claim.events {
                let key = ordered.then(|| key(&event, order));
                contents.events.insert(event_ref, event);
                if !self.crashes(event_ref).is_exhausted(count - 1, most) {
                    contents.consumer.suspects.add(event_ref, self.suspicion(event_ref, count - 1));
                    contents.consumer.taken(event_ref, count, key);
                } else if contents.consumer.is_behind(event_ref, key) {
                    // It was only prefetched, by consumers that recorded no crashes, so it still gets its last delivery.
                    contents.consumer.taken(event_ref, most, key);
                } else {
                    // Its last consumer died with it: it was delivered as often as it may be.
                    contents.consumer.returned(event_ref, key);
                    exhausted.push(Handed { event_ref, count: count - 1 });
                }
            }
        });
        let give_up = |handed: Handed| {
            let (partition, seq) = handed.event_ref;
            let error = self
                .partitions
                .get(&partition)
                .and_then(|partition| partition.failures.of(seq))
                .unwrap_or_default();
            let fate = AckKind::Dead { reason: super::ack::EXHAUSTED.to_owned(), error: error.to_owned() };
            PendingAck { events: vec![handed], fate, told: None }
        };
        if !exhausted.is_empty() {
            self.buffer.keep_acks(exhausted.into_iter().map(give_up).collect());
        }
        claim.gone
    }

    /// Has the group be done with events that are gone from the log.
    pub(super) async fn pass_over(&self, gone: Vec<EventRef>) -> Result<Progress> {
        let mut done = BTreeMap::<PartitionId, Vec<u64>>::new();
        gone.into_iter().for_each(|(partition, seq)| done.entry(partition).or_default().push(seq));
        if !done.is_empty() {
            let part = |(partition, seqs)| Settling { partition, done: runs(seqs), ..Settling::default() };
            let parts = done.into_iter().map(part).collect();
            self.apply(Request::Settle { parts, is_atomic: false }).await?;
        }
        Ok(Progress::Worked)
    }

    async fn gather_waiting(
        &mut self,
        suspects: Vec<(EventRef, u32)>,
        capacity: usize,
        claim: &mut Claim,
    ) -> Result<()> {
        // A server that was set back may have a group that is ahead of the stream: those events are yet to come.
        let (now, end) = (self.shared.engine.now(), self.seen.at.seq);
        self.gathered = now;
        let due = self.partitions.iter().flat_map(|(partition, state)| {
            let due = state.waiting.range(..=end).filter(move |(_, waiting)| waiting.due <= now);
            due.map(|(seq, waiting)| ((*partition, *seq), waiting.count))
        });
        let due = due.filter(|(event_ref, count)| self.suspicion(*event_ref, *count).share == 0);
        let due: Vec<(EventRef, u32)> = suspects.into_iter().chain(due).take(capacity).collect();
        if due.is_empty() {
            return Ok(());
        }
        let found = self.look_up(due.iter().map(|(event_ref, _)| event_ref.1).collect()).await?;
        let generation = self.seen.generation;
        for ((partition, seq), count) in due {
            let cursor = self.partitions.get(&partition).map_or(0, |state| state.cursor);
            claim
                .partitions
                .entry(partition)
                .or_insert_with(|| Taking::at(partition, cursor))
                .again
                .push(seq);
            let event = found.binary_search_by_key(&seq, |(seq, _)| *seq).ok().map(|at| &found[at].1);
            match event {
                Some(event) if !event.record.is_removed() => {
                    claim.events.push(((partition, seq), count + 1, event.clone()));
                }
                removed => {
                    claim.gone.push((partition, seq));
                    if removed.is_none() {
                        claim.gap(generation, (seq, seq));
                    }
                }
            }
        }
        Ok(())
    }

    /// The events of these numbers, as far as they are still in the log, in order.
    pub(super) async fn look_up(&self, seqs: Vec<u64>) -> Result<Vec<(u64, Event)>> {
        let mut found = Vec::new();
        for run in runs(seqs) {
            self.look_up_run(run, &mut found).await?;
        }
        Ok(found)
    }

    async fn look_up_run(&self, (first, last): Run, found: &mut Vec<(u64, Event)>) -> Result<()> {
        let mut from = first;
        while from <= last {
            let Some(reached) = self.look_up_some(from, last, found).await? else { break };
            from = reached + 1;
        }
        Ok(())
    }

    /// Finds some of the events from `from` to `last`; up to where, or nothing if the log ends before.
    async fn look_up_some(&self, from: u64, last: u64, found: &mut Vec<(u64, Event)>) -> Result<Option<u64>> {
        let generation = self.seen.generation;
        let mut take = |page: &Batch| {
            for (seq, record) in page.from(from).take_while(|(seq, _)| *seq <= last) {
                let id = EventId { generation: page.generation, seq };
                found.push((seq, Event { id, at: page.at, record: record.clone() }));
            }
            page.last()
        };
        let cursor = Cursor::behind(EventId { generation, seq: from - 1 });
        if let Some(batch) = self.shared.local.recent(&cursor) {
            return Ok(Some(take(&batch)));
        }
        let most = usize::try_from(last - from + 1).unwrap_or(PAGE).min(PAGE);
        let reading = self.shared.link.read(from, most);
        let pages = time::within(self.shared.deadline(), "reading", reading).await?;
        if let Some(newer) = pages.iter().find(|page| page.generation > generation) {
            // Whether that is the same history the next round finds out: until then nothing is known to be gone.
            self.shared.local.learn(EventId { generation: newer.generation, seq: newer.last() });
            return Err(Error::unavailable("the stream has just come to another generation"));
        }
        Ok(pages.iter().map(take).last())
    }

    async fn gather_fresh(&mut self, capacity: usize, claim: &mut Claim) -> Result<()> {
        let start = self.partitions.values().map(|partition| partition.cursor).min();
        let Some(start) = start.filter(|_| capacity > 0) else { return Ok(()) };
        let generation = self.seen.generation;
        if self.settings.topics.is_all() && self.settings.partitions().is_none() {
            self.reserve(start, capacity, claim);
            return Ok(());
        }
        let mut cursor = Cursor::behind(EventId { generation, seq: start });
        let mut left = capacity;
        while left > 0 {
            let Some(batch) = self.next_batch(&cursor).await? else {
                claim.gaps.extend(cursor.pass_to(self.scan.first)); // if all until there is gone
                break;
            };
            let (gap, records) = cursor.advance(&batch);
            claim.gaps.extend(gap);
            let mut reached = batch.last();
            for (seq, record) in records {
                let Some(partition) = self.wanted(seq, record) else { continue };
                if left == 0 {
                    reached = seq - 1;
                    break;
                }
                left -= 1;
                let known = self.partitions.get(&partition).map_or(0, |state| state.cursor);
                claim.partitions.entry(partition).or_insert_with(|| Taking::at(partition, known)).add(seq);
                let id = EventId { generation: batch.generation, seq };
                claim.events.push(((partition, seq), 1, Event { id, at: batch.at, record: record.clone() }));
            }
            cursor.at.seq = reached;
        }
        if cursor.at.seq > start {
            // Partitions that want nothing of it have gone through it as well.
            for (partition, state) in self.partitions.iter().filter(|(_, state)| state.cursor < cursor.at.seq)
            {
                claim
                    .partitions
                    .entry(*partition)
                    .or_insert_with(|| Taking::at(*partition, state.cursor))
                    .to = cursor.at.seq;
            }
        }
        Ok(())
    }

    /// Claims the next events by their numbers, if the group wants all: then only the consumer that has them reads them.
    fn reserve(&mut self, cursor: u64, capacity: usize, claim: &mut Claim) {
        let last = self.known.borrow_and_update().last;
        if last.generation != self.seen.generation {
            self.look = true;
            return;
        }
        if self.scan.first > cursor + 1 {
            let to = self.scan.first - 1;
            claim.gap(self.seen.generation, (cursor + 1, to));
            claim.partitions.entry(0).or_insert_with(|| Taking::at(0, cursor)).to = to;
            return;
        }
        let to = last.seq.min(cursor.saturating_add(capacity as u64));
        if to > cursor {
            let taking = claim.partitions.entry(0).or_insert_with(|| Taking::at(0, cursor));
            taking.to = to;
            taking.fresh.push((cursor + 1, to));
            claim.unread = Some((cursor + 1, to));
        }
    }

    /// Reads the events that were taken unread.
    pub(super) async fn read_taken(&mut self, claim: &mut Claim) -> Result<()> {
        let Some((first, last)) = claim.unread else { return Ok(()) };
        let mut found = Vec::new();
        self.look_up_run((first, last), &mut found).await?;
        if found.last().is_none_or(|(seq, _)| *seq < last) {
            // If it is far behind, what comes next is better passed over in one step.
            self.find_first(last).await?;
        }
        let (mut missing, mut found) = (Vec::new(), found.into_iter().peekable());
        for seq in first..=last {
            match found.next_if(|(number, _)| *number == seq).map(|(_, event)| event) {
                Some(event) if !event.record.is_removed() => claim.events.push(((0, seq), 1, event)),
                Some(_) => claim.gone.push((0, seq)),
                None => missing.push((0, seq)),
            }
        }
        // These events were trimmed, or are unreadable.
        claim.lose(self.seen.generation, missing);
        Ok(())
    }

    /// Asks which event is the first that is still there. Fails if `last` is not in front of the end of this history: it is
    /// not gone then, and the next round finds out what the history is.
    async fn find_first(&mut self, last: u64) -> Result<()> {
        let tail = self.shared.ask().await?;
        self.scan.first = tail.as_ref().map_or(0, |tail| tail.first);
        let known = |end: EventId| end.generation == self.seen.generation && end.seq >= last;
        if tail.is_some_and(|tail| !known(tail.last)) {
            return Err(Error::unavailable("the stream has another history than it had"));
        }
        Ok(())
    }

    /// The partition of this consumer that wants an event.
    fn wanted(&self, seq: u64, record: &Record) -> Option<PartitionId> {
        let partition = self.settings.order.partition_of(record.key());
        let state = self.partitions.get(&partition)?;
        (seq > state.cursor && self.settings.topics.matches(record.topic())).then_some(partition)
    }

    /// The batch that is next at `cursor`; `None` at the end of the log.
    async fn next_batch(&mut self, cursor: &Cursor) -> Result<Option<Arc<Batch>>> {
        let passed = self.partitions.values().map(|partition| partition.cursor).min().unwrap_or(0);
        while self.scan.batches.front().is_some_and(|batch| batch.last() <= passed) {
            self.scan.batches.pop_front();
        }
        if let Some(batch) = self.scan.next(cursor) {
            return Ok(Some(batch));
        }
        let last = self.known.borrow_and_update().last;
        if last.generation != cursor.generation {
            self.look = true;
            return Ok(None);
        }
        if last.seq <= cursor.at.seq {
            return Ok(None);
        }
        if let Some(batch) = self.shared.local.recent(cursor) {
            return Ok(Some(batch));
        }
        let reading = self.shared.link.read(cursor.next(), PAGE);
        let pages = time::within(self.shared.deadline(), "reading", reading).await?;
        let pages = pages.into_iter().filter(|page| page.generation <= cursor.generation);
        self.scan.batches = pages.map(Arc::new).collect();
        if self.scan.batches.is_empty() {
            self.find_first(0).await?;
            if self.scan.first <= cursor.next() {
                self.look = true; // it is being written, or the stream is another by now
                time::sleep(time::jitter(AGAIN)).await;
            }
        }
        Ok(self.scan.batches.front().cloned())
    }
}

impl Scan {
    fn next(&self, cursor: &Cursor) -> Option<Arc<Batch>> {
        let at = self.batches.partition_point(|batch| cursor.step(batch) == Step::Seen);
        self.batches.get(at).filter(|batch| matches!(cursor.step(batch), Step::Next(_))).cloned()
    }
}
