//! The runner's side of [commands with state](crate::commands::stateful): the calls of a key wait in a queue, and run one at a time.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use crate::commands::ledger::Ledger;
use crate::commands::replies::{Admission, Replies};
use crate::commands::stateful::{
    Applied, Apply, Commit, Ending, Failure, Mode, State, Step, Stepped, version_of,
};
use crate::commands::tenure::{GRACE, Since, Tenure, Tenures};
use crate::data::record::{Key, Record};
use crate::data::stamp::Version;
use crate::liveness::THERE;
use crate::membership::quorum::{Level, Owners};
use crate::message::Body;
use crate::peer::{Output, Peer};
use crate::request::{Done, Op, Options, Unmet, Why};
use crate::{AGAIN, PartitionId, PeerId};

/// The numbers of the runner's own requests begin here. Those of the program are lower.
pub(crate) const OWN: u64 = 1 << 63;

/// How many calls may wait for one key, and how many keys may have calls.
const WAITING: usize = 65_536;

/// The limits at which a batch is committed: bytes of results, and milliseconds of steps.
const BATCH: (usize, u64) = (64 << 10, 20);

/// The commands that a peer runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Runner {
    steps: BTreeMap<Bytes, (Mode, Since)>,
    pub(crate) tenures: Tenures,
    /// The keys that wait for a step or a request.
    queues: BTreeMap<Key, Box<Queue>>,
    replies: BTreeMap<PeerId, Replies>,
    /// The keys of its requests, by their numbers.
    requests: BTreeMap<u64, Key>,
    last: u64,
    /// Requests that have ended, for [`Peer::continue_key`].
    pub(crate) ended: VecDeque<(u64, Result<Done, Unmet>)>,
}

#[derive(Clone, Debug, Default)]
struct Queue {
    key: Key,
    partition: PartitionId,
    waiting: VecDeque<Waiting>,
    running: Option<Waiting>,
    batch: Batch,
    /// The newest record that other owners have shown.
    known: Option<Record>,
    /// When it was read.
    read: Option<u64>,
    /// When the running step began, and how long the last two took.
    started: u64,
    durations: [u64; 2],
}

impl Queue {
    /// How many milliseconds a step takes here. One slow step does not count.
    fn pace(&self) -> u64 {
        self.durations[0].min(self.durations[1])
    }

    /// Whether a new call can have its turn in time.
    fn has_capacity(&self, call: &Waiting) -> bool {
        self.waiting.len() < WAITING && self.waiting.len() as u64 * self.pace() <= call.apply.patience * 3 / 4
    }

    /// Whether a call has waited so long that its step would be cut off. Under overload that would happen to every call, and none would succeed.
    fn is_too_late(&self, call: &Waiting, now: u64) -> bool {
        call.end - now < (self.pace() + AGAIN).min(call.apply.patience / 2)
    }
}

#[derive(Clone, Debug)]
struct Waiting {
    from: PeerId,
    apply: Apply,
    end: u64,
    /// Whether a commit with an unknown outcome has included it.
    is_in_doubt: bool,
}

/// Steps that have run and are not stored yet.
#[derive(Clone, Debug, Default)]
struct Batch {
    base: Version,
    state: State,
    ledger: Ledger,
    done: Vec<(Waiting, Ending)>,
    writes: bool,
    began: u64,
    bytes: usize,
}

impl Runner {
    /// Whether this peer has defined a command, and as exact.
    pub(crate) fn is_exact(&self, command: &Bytes) -> bool {
        self.steps.get(command).is_some_and(|(mode, _)| *mode == Mode::Exact)
    }

    /// Forgets the calls under way. The steps stay defined.
    pub(crate) fn restart(&mut self) {
        *self = Self { steps: std::mem::take(&mut self.steps), last: self.last, ..Self::default() };
    }
}

impl Peer {
    pub(crate) fn define(&mut self, command: Bytes, mode: Option<Mode>) {
        let now = self.since();
        match mode {
            Some(mode) => self.runner.steps.entry(command).or_insert((mode, now)).0 = mode,
            None => drop(self.runner.steps.remove(&command)),
        }
        // The next runner has to find the newest state.
        self.flush();
    }

    fn since(&self) -> Since {
        Since { here: self.now.here, stamp: self.clock.now(self.now.time) }
    }

    /// Finds out which partitions it runs. The calls that wait for the others are dropped: their callers ask the new runner.
    pub(crate) fn review_tenures(&mut self) {
        let (now, remember) = (self.since(), self.rules.remember);
        self.runner.replies.retain(|_, replies| now.here < replies.heard + remember);
        let Some(view) = self.view.clone().filter(|_| !self.runner.steps.is_empty()) else { return };
        let members = view.members().into_iter();
        let responsive = members.filter(|id| self.is_responsive(*id) && !view.lost().contains(id)).collect();
        let lost = self.runner.tenures.update(&view, responsive, (self.me.id, self.leaves), now);
        let moved = self.runner.queues.values_mut().filter(|queue| lost.contains(&queue.partition));
        for call in moved.flat_map(|queue| std::mem::take(&mut queue.waiting)).collect::<Vec<_>>() {
            self.drop_call(&call);
        }
    }

    pub(crate) fn take_apply(&mut self, from: PeerId, apply: Apply) {
        match self.runner.replies.entry(from).or_default().admit(&apply, self.now.here) {
            Admission::Run => {}
            Admission::Answer(answer) => return self.send(from, Body::Applied(answer)),
            Admission::Ignore => return,
        }
        let end = self.now.here.saturating_add(apply.patience);
        let (call, keys) = (Waiting { from, apply, end, is_in_doubt: false }, self.runner.queues.len());
        match self.runner.queues.get_mut(&call.apply.key) {
            Some(queue) if queue.has_capacity(&call) => queue.waiting.push_back(call),
            None if keys < WAITING => {
                let (key, partition) = (call.apply.key.clone(), self.partition_of(&call.apply.key));
                self.advance(Box::new(Queue { key, partition, waiting: [call].into(), ..Queue::default() }));
            }
            _ => self.refuse(&call, Failure::Busy),
        }
    }

    /// The tenure under which it may keep the state of a call locally, if it may.
    fn local_tenure(&self, queue: &Queue, call: &Waiting) -> Option<Tenure> {
        let (mode, defined) = *self.runner.steps.get(&call.apply.command)?;
        let tenure = self.runner.tenures.of(queue.partition).filter(|_| mode == Mode::Fast)?;
        let since = tenure.since.max(defined);
        let is_settled = !tenure.is_ending && self.now.here >= since.here + GRACE && !call.is_in_doubt;
        let has_memory = self.said.is_none_or(|beat| !beat.lacks_memory);
        let may = (is_settled || !tenure.has_majority) && has_memory && self.may_answer(queue.partition);
        (may && queue.batch.done.is_empty()).then_some(Tenure { since, ..tenure })
    }

    /// The newest record of a key that it knows. A hint does not count: the owners may not have it.
    fn newest(&self, queue: &Queue) -> Option<Record> {
        let is_own = !self.strays.contains_key(&queue.partition) && self.may_answer(queue.partition);
        let stored = self
            .partitions
            .get(&queue.partition)
            .filter(|_| is_own)
            .and_then(|stored| stored.get(&queue.key));
        let stored = stored.filter(|record| !self.is_evicted(record));
        if version_of(queue.known.as_ref()) > version_of(stored.as_ref()) {
            queue.known.clone()
        } else {
            stored
        }
    }

    /// Begins the next step or request of a key. A queue without either ends.
    fn advance(&mut self, mut queue: Box<Queue>) {
        let here = self.now.here;
        let is_full = |batch: &Batch| {
            !batch.done.is_empty() && (batch.bytes >= BATCH.0 || here >= batch.began + BATCH.1)
        };
        while !is_full(&queue.batch)
            && let Some(call) = queue.waiting.pop_front()
        {
            if queue.batch.done.is_empty() {
                self.drop_lapsed(queue.partition, &queue.key);
                let record = self.newest(&queue);
                let (base, mut ledger) = (version_of(record.as_ref()), Ledger::of(record.as_ref()));
                // The answer to a refused commit has what the owners know beyond the record.
                let shown = queue.known.as_ref().and_then(Record::ledger);
                if let Some(shown) =
                    shown.filter(|shown| Some(*shown) != record.as_ref().and_then(Record::ledger))
                {
                    ledger.merge(shown);
                }
                queue.batch =
                    Batch { base, ledger, state: State::of(record), began: here, ..Batch::default() };
            }
            let (now, ledger) = (self.clock.next(self.now.time), &queue.batch.ledger);
            if here >= call.end || now.ms() > call.apply.until || ledger.is_stale(call.from, call.apply.call)
            {
                self.drop_call(&call);
            } else if let Some(ending) = ledger.ending(call.from, call.apply.call).cloned() {
                queue.batch.done.push((call, ending));
            } else if !self.runner.steps.contains_key(&call.apply.command) {
                self.refuse(&call, Failure::Undefined);
            } else if queue.is_too_late(&call, here) {
                self.refuse(&call, Failure::Busy);
            } else if self.must_read(&queue, &call) {
                queue.waiting.push_front(call);
                return self.request(queue, Op::Get);
            } else {
                queue.batch.state = std::mem::take(&mut queue.batch.state).at(now);
                let (Apply { command, key, payload, .. }, state) =
                    (call.apply.clone(), queue.batch.state.clone());
                let patience = call.end - here;
                self.out.push(Output::Step(Step { command, key, payload, state, now: now.ms(), patience }));
                (queue.running, queue.started) = (Some(call), here);
                return drop(self.runner.queues.insert(queue.key.clone(), queue));
            }
        }
        if !queue.batch.done.is_empty() {
            self.commit(queue);
        }
    }

    /// Whether a local step has to read the key first. Only a record that it has written in this tenure is surely the newest.
    fn must_read(&self, queue: &Queue, call: &Waiting) -> bool {
        self.local_tenure(queue, call).is_some_and(|Tenure { since, has_majority, .. }| {
            let Version { stamp, by, change } = queue.batch.base;
            let is_own = by == self.me.id && change == 0 && stamp >= since.stamp;
            has_majority && !is_own && queue.read < Some(since.here + GRACE)
        })
    }

    /// The program has run a step.
    pub(crate) fn stepped(&mut self, key: &Key, stepped: Stepped) {
        let Some(mut queue) = self.runner.queues.remove(key) else { return };
        let Some(call) = queue.running.take() else {
            return drop(self.runner.queues.insert(key.clone(), queue));
        };
        queue.durations = [self.now.here - queue.started, queue.durations[0]];
        let (ending, state) = match stepped {
            Ok((result, state)) => (Ok(result), Some(state).filter(|state| *state != queue.batch.state)),
            Err(failure @ Failure::Step(_)) => (Err(failure), None),
            Err(failure) => {
                self.refuse(&call, failure);
                return self.advance(queue);
            }
        };
        let is_local = self.local_tenure(&queue, &call).is_some() && !self.must_read(&queue, &call);
        // A write may have come while the step ran. Then the commit fails, and the step runs again.
        if is_local && self.rank_of(queue.partition, key) <= Some((queue.batch.base, None)) {
            if let Some(State { value, expires }) = state {
                let version = self.clock.version(self.now.time, self.me.id);
                self.keep_and_copy(queue.partition, key, Record::plain(version, value, expires));
            }
            self.answer_call(&call, ending, true);
        } else {
            let batch = &mut queue.batch;
            if let Some(state) = state {
                (batch.state, batch.writes) = (state, true);
            }
            batch.bytes += 64 + ending.as_ref().map_or(0, Bytes::len);
            batch.done.push((call, ending));
        }
        self.advance(queue);
    }

    fn commit(&mut self, mut queue: Box<Queue>) {
        let batch = &mut queue.batch;
        // Another attempt of such a call may get another result, so this one has to be in the ledger.
        batch.writes |= batch.done.iter().any(|(call, _)| {
            let replies = self.runner.replies.get(&call.from);
            call.is_in_doubt || replies.is_some_and(|replies| replies.is_repeated(call.apply.call))
        });
        let calls = batch.done.iter().map(|(call, _)| (call.from, call.apply.call));
        let runs = calls.filter(|(from, call)| !batch.ledger.includes(*from, *call)).collect();
        let next = batch.writes.then(|| {
            batch
                .done
                .iter()
                .for_each(|(call, ending)| batch.ledger.add(call.from, &call.apply, ending.clone()));
            (batch.state.clone(), batch.ledger.write(self.clock.next(self.now.time).ms()))
        });
        let commit = Commit { base: batch.base, next, runs };
        self.request(queue, Op::Commit(commit));
    }

    fn request(&mut self, queue: Box<Queue>, op: Op) {
        self.runner.last += 1;
        let number = OWN + self.runner.last;
        let key = queue.key.clone();
        let owners = self.view.as_ref().map(|view| Owners::of(view, queue.partition));
        let is_hopeless = owners.is_none_or(|owners| self.is_cut_off(&owners));
        self.runner.requests.insert(number, key.clone());
        self.runner.queues.insert(key.clone(), queue);
        if is_hopeless {
            return self.runner.ended.push_back((number, Err(Unmet::OUTSIDE)));
        }
        self.call(number, key, op, Options { level: Level::Quorum, sloppy: false, patience: THERE });
    }

    /// A read or a commit has ended.
    pub(crate) fn continue_key(&mut self, request: u64, result: Result<Done, Unmet>) {
        let key = self.runner.requests.remove(&request);
        let Some(mut queue) = key.and_then(|key| self.runner.queues.remove(&key)) else { return };
        let Batch { mut done, writes, .. } = std::mem::take(&mut queue.batch);
        match result {
            Ok(Done { record, refused, .. }) => {
                (queue.known, queue.read) = (record, Some(self.now.here));
                if refused.is_none() {
                    done.drain(..).for_each(|(call, ending)| self.answer_call(&call, ending, writes));
                }
            }
            Err(Unmet { why: Why::Late | Why::Forgotten, maybe_applied, .. }) => {
                done.iter_mut().for_each(|(call, _)| call.is_in_doubt |= maybe_applied);
            }
            Err(Unmet { why, .. }) => {
                let failure = if why == Why::NoMemory { Failure::NoMemory } else { Failure::NoMajority };
                for call in done.drain(..).map(|(call, _)| call).chain(queue.waiting.drain(..)) {
                    self.refuse(&call, failure.clone());
                }
            }
        }
        done.into_iter().rev().for_each(|(call, _)| queue.waiting.push_front(call));
        self.advance(queue);
    }

    /// Answers a call that it cannot run, unless that would hide an unknown outcome.
    fn refuse(&mut self, call: &Waiting, failure: Failure) {
        if call.is_in_doubt { self.drop_call(call) } else { self.answer_call(call, Err(failure), false) }
    }

    fn drop_call(&mut self, call: &Waiting) {
        self.runner.replies.entry(call.from).or_default().drop_call(call.apply.call);
    }

    fn answer_call(&mut self, call: &Waiting, ending: Ending, is_final: bool) {
        let answer = Applied { call: call.apply.call, ending, is_final };
        self.runner.replies.entry(call.from).or_default().answer(answer.clone());
        self.send(call.from, Body::Applied(answer));
    }
}
