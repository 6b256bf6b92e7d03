//! The order in which a handler gets the ends of its calls. Names find checkpoints; a number orders them.
//!
//! Guarantees: a run gets what earlier runs got, in their order, before anything new. New outcomes come in the order
//! of their times. One that the handler does not ask for is passed over after a bounded wait.
//! Relies on: the driver stores the [new events](Replay::unstored) before each effect, and lets the language run
//! between two deliveries.

mod beginnings;
mod enqueues;
pub mod events;
mod failures;
mod lines;
pub mod markers;
mod new_work;
mod rivals;
#[cfg(test)]
mod tests;
mod turns;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use smol_str::SmolStr;

use self::events::{CallEnd, Delivery, DeliveryRange, Enqueued, Event};
pub use self::failures::FailedAttempt;
use self::markers::Marker;
pub use self::turns::Turn;
pub(super) use self::turns::is_turn;
use super::idleness::RUNNING_BRANCH_MS;
use crate::pool::NEVER;
use crate::pool::checkpoint::{Checkpoint, CheckpointKind, Stored};
use crate::pool::wire::Wire;

/// How long a replay waits for a call that an earlier run has made, before it takes the code for changed.
pub const PASS_OVER_MS: u64 = 3_000;

/// How long it waits for a call that the handler may not make.
const OPTIONAL_CALL_MS: u64 = 100;

/// The number in a checkpoint of `remember`, which is never delivered.
pub const UNORDERED: u64 = 0;

/// Names a call that has begun and not ended.
pub type CallId = u64;

/// The position of an outcome in the order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Recorded { number: u64 },
    New { time: u64 },
}

#[derive(Debug)]
struct OpenCall {
    /// Its number is 0 unless an earlier run has recorded it.
    delivery: Delivery,
    /// Absent until it has its outcome.
    rank: Option<Rank>,
    /// How many calls had ended when it began.
    ends_before: u64,
}

/// Steps in a row need no [pause](Next::Settle): the handler takes one result, and then begins the next call.
#[derive(Debug)]
struct LoneDelivery {
    name: SmolStr,
    is_of_function: bool,
    is_taken: bool,
}

/// What the driver does next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// No call has its outcome.
    Nothing,
    /// The language has to act on the last delivery first.
    Settle,
    /// An earlier outcome comes first. If nothing changes for this many milliseconds, it is passed over.
    WaitMs(u64),
    /// This call gets its outcome.
    Deliver(CallId),
}

/// The deliveries of one run.
#[derive(Debug, Default)]
pub struct Replay {
    /// Those of all runs; the first `stored` of them are at the engine.
    events: Vec<Event>,
    stored: usize,
    last_number: u64,
    /// By name, what earlier runs got and this one has not asked for.
    recorded: BTreeMap<SmolStr, VecDeque<Delivery>>,
    /// The recorded deliveries that have to come before any later one.
    required: BTreeMap<u64, SmolStr>,
    /// Outcomes that come first if the handler asks for them soon.
    optional: BTreeSet<(Rank, SmolStr)>,
    /// The ranks of those among them that no run has recorded.
    arrivals: BTreeMap<SmolStr, Rank>,
    open: BTreeMap<CallId, OpenCall>,
    ready: BTreeSet<(Rank, CallId)>,
    last_call: CallId,
    begun: BTreeSet<SmolStr>,
    last_begun: SmolStr,
    /// The call whose checkpoint has the number that it will probably get. That saves an event, and so a round trip.
    predicted: Option<(CallId, u64)>,
    /// Whether the handler may not have acted on the last delivery yet.
    is_unsettled: bool,
    /// That delivery, if no other call was open.
    lone_delivery: Option<LoneDelivery>,
    /// The longest time that a branch has taken to get to a call, rounded up.
    slowest_branch_ms: u64,
    lines: lines::Lines,
    /// How many calls have ended.
    ends: u64,
    is_live: bool,
    enqueued: BTreeMap<u64, VecDeque<Enqueued>>,
    /// The hash of the last value of `remember` or `recall`.
    cursor: Option<u64>,
    failures: failures::Failures,
    new_work: new_work::NewWork,
    turns: turns::Turns,
    beginnings: beginnings::Beginnings,
    rivals: rivals::Rivals,
}

impl Replay {
    /// The replay of a task with these checkpoints and this log.
    #[must_use]
    pub fn new(checkpoints: &BTreeMap<SmolStr, Stored>, events: Vec<Event>) -> Self {
        let mut replay = Self { stored: events.len(), ..Self::default() };
        let mut passed_over = Vec::new();
        let mut retried_up_to = BTreeMap::new();
        let mut deliveries: BTreeMap<_, _> = checkpoints.iter().filter_map(predicted_delivery).collect();
        for (position, event) in events.iter().enumerate() {
            match event {
                _ if new_work::is_marker(event) => replay.forget_earlier_work(position + 1 == events.len()),
                // It replaces a wrong prediction of its number.
                Event::Delivered(delivery) => {
                    deliveries.insert(delivery.number, delivery.clone());
                    replay.last_number = delivery.number;
                }
                Event::Enqueued(task) => {
                    replay.enqueued.entry(task.fingerprint).or_default().push_back(task.clone());
                }
                Event::Retried(name) => drop(retried_up_to.insert(name, replay.last_number)),
                Event::PassedOver(range) => passed_over.push(range.start..range.end),
                Event::Failed(attempt) => replay.failures.last_failure = attempt.clone(),
                Event::Logged(line) => replay.lines.learn(*line),
                Event::SlowBranch(time_ms) => replay.slowest_branch_ms = *time_ms,
                Event::Suspended(_)
                | Event::WentPast(_)
                | Event::Interrupted(_)
                | Event::ErrorDetail(_)
                | Event::Spared(()) => {}
            }
        }
        // What came behind a forgotten call may depend on its new outcome, which comes last.
        let mut first_forgotten = None;
        let mut previous = 0;
        for (number, delivery) in deliveries {
            let is_retried =
                delivery.end != CallEnd::Outcome && retried_up_to.get(&delivery.name) >= Some(&number);
            let began = checkpoints.get(&delivery.checkpoint_name()).map(|stored| stored.checkpoint.began);
            let is_forgotten = !is_retried && !is_turn(&delivery) && began != Some(delivery.checkpoint_began);
            let is_passed_over = passed_over.iter().any(|range| range.contains(&number));
            if !is_passed_over && (is_forgotten || number != previous + 1) {
                first_forgotten.get_or_insert(previous + 1);
            }
            previous = number;
            if !is_retried && !is_forgotten {
                replay.expect(delivery, is_passed_over || first_forgotten.is_some());
            }
        }
        replay.last_number = previous;
        replay.events = events;
        if let Some(start) = first_forgotten {
            replay.log_repair(start, checkpoints);
        }
        replay.load_beginnings(checkpoints);
        replay.load_rivals(checkpoints);
        for (name, Stored { checkpoint, .. }) in checkpoints {
            if !replay.recorded.contains_key(name) && may_be_awaited(checkpoint) {
                replay.arrive(name, checkpoint);
            }
        }
        replay
    }

    /// No run has to make the calls of earlier ones any more.
    pub(super) fn leave_recorded_path(&mut self, checkpoints: &BTreeMap<SmolStr, Stored>) {
        self.log_repair(1, checkpoints);
        self.forget_unfinished_steps();
        self.require_nothing();
    }

    /// Notes that an operator has changed the path from the delivery with this number on. The calls before it are still required.
    fn log_repair(&mut self, start: u64, checkpoints: &BTreeMap<SmolStr, Stored>) {
        let newest = checkpoints.values().map(|stored| stored.checkpoint.began).max();
        self.events.push(Event::PassedOver(DeliveryRange { start, end: self.last_number + 1 }));
        self.events.extend(newest.map(|time| Marker::Repaired(time).event()));
    }

    fn expect(&mut self, delivery: Delivery, is_optional: bool) {
        if is_turn(&delivery) {
            return self.expect_turn(delivery);
        }
        let name = delivery.name.clone();
        if is_optional {
            self.optional.insert((Rank::Recorded { number: delivery.number }, name.clone()));
        } else {
            self.required.insert(delivery.number, name.clone());
        }
        self.recorded.entry(name).or_default().push_back(delivery);
    }

    /// Notes an outcome that the handler will probably ask for, so that a later one does not overtake it.
    pub(crate) fn arrive(&mut self, name: &SmolStr, checkpoint: &Checkpoint) {
        self.remove_arrival(name);
        let rank = Rank::New { time: checkpoint.outcome_time() };
        self.arrivals.insert(name.clone(), rank);
        self.optional.insert((rank, name.clone()));
    }

    fn remove_arrival(&mut self, name: &SmolStr) {
        if let Some(rank) = self.arrivals.remove(name) {
            self.optional.remove(&(rank, name.clone()));
        }
    }

    /// The handler begins a call so long after the start of its run. A timer of the language may have won a race against
    /// the open calls. In a replay that timer takes as long, and their outcomes have to wait for it.
    pub fn note_time(&mut self, running_ms: u64) {
        let running_ms = running_ms.min(RUNNING_BRANCH_MS);
        if !self.open.is_empty() && running_ms > self.slowest_branch_ms.max(PASS_OVER_MS / 3) {
            // Rounded up, so that a long run logs it only a few times.
            self.slowest_branch_ms = running_ms.next_power_of_two();
            self.events.push(Event::SlowBranch(self.slowest_branch_ms));
        }
    }

    /// Notes that the handler has got to a call, also to one whose end needs no order.
    pub fn note_call(&mut self, name: &str) {
        self.last_begun = name.into();
        self.begun.insert(name.into());
        self.rivals.remove(name);
        self.failures.go_on();
        self.pass_lines();
    }

    /// Begins a call. Returns how it has ended in an earlier run, if it has.
    pub fn begin(&mut self, name: &str) -> (CallId, Option<Delivery>) {
        self.note_call(name);
        let recorded = self.recorded.get_mut(name).and_then(VecDeque::pop_front);
        let mut delivery =
            recorded.clone().unwrap_or_else(|| Delivery { name: name.into(), ..Delivery::default() });
        match self.lone_delivery.take().filter(|_| self.is_unsettled) {
            Some(last) if last.is_taken => self.is_unsettled = !delivery.after.is_empty(),
            // This is another branch. A replay has the result at once, and has to be told.
            Some(last) if recorded.is_none() && last.is_of_function => delivery.after = name.into(),
            _ => {}
        }
        self.last_call += 1;
        self.open.insert(self.last_call, OpenCall { delivery, rank: None, ends_before: self.ends });
        (self.last_call, recorded)
    }

    /// The handler has taken the outcome of this name, or of any.
    pub fn acknowledge(&mut self, name: Option<&str>) {
        if let Some(last) = &mut self.lone_delivery {
            last.is_taken |= name.is_none_or(|name| name == last.name);
        }
    }

    /// The encoded number for the checkpoint of a function; empty if its position is not clear yet.
    pub fn predict(&mut self, call: CallId) -> Bytes {
        let needs_event = self.has_logged_beginning(&self.last_begun) || !self.unstored().is_empty();
        if self.predicted.is_some() || !self.ready.is_empty() || needs_event {
            return Bytes::new();
        }
        let is_last_call = self.open.get(&call).is_some_and(|open| open.delivery.name == self.last_begun);
        self.predicted = is_last_call.then_some((call, self.last_number + 1));
        self.predicted.map(|(_, number)| number.encode()).unwrap_or_default()
    }

    /// A call has got its outcome at this time. `describe` fills in a delivery that is new.
    pub fn complete(&mut self, call: CallId, time: u64, describe: impl FnOnce(&mut Delivery)) {
        let Some(open) = self.open.get_mut(&call) else { return };
        let rank = if open.delivery.number > 0 {
            Rank::Recorded { number: open.delivery.number }
        } else {
            describe(&mut open.delivery);
            Rank::New { time }
        };
        // A call that is cancelled while it waits for its turn is completed twice.
        open.rank.replace(rank).map(|before| self.ready.remove(&(before, call)));
        self.ready.insert((rank, call));
        let name = open.delivery.name.clone();
        let number = open.delivery.number;
        self.is_unsettled |= self.has_turn_before(number);
        // Outcomes that came while no handler ran are all ready at once, but the handler has to see them one by one.
        self.is_unsettled |= self.arrivals.contains_key(&name) && self.arrivals.len() > 1;
        self.remove_arrival(&name);
    }

    /// What to do about the calls that have their outcomes.
    #[must_use]
    pub fn next(&self) -> Next {
        let Some(&(rank, call)) = self.ready.first() else { return Next::Nothing };
        if self.missing_call().is_some() {
            Next::WaitMs(self.catch_up_ms())
        } else if self.optional.first().is_some_and(|(other, _)| *other < rank) {
            Next::WaitMs(OPTIONAL_CALL_MS)
        } else if self.is_unsettled {
            Next::Settle
        } else {
            Next::Deliver(call)
        }
    }

    /// The call of the first ready outcome, if no earlier run has got that.
    pub(super) fn first_new_outcome(&self) -> Option<&SmolStr> {
        let &(Rank::New { .. }, call) = self.ready.first()? else { return None };
        self.name_of(call)
    }

    /// For how long a replay may stand still before a missing call counts as not made.
    #[must_use]
    pub fn catch_up_ms(&self) -> u64 {
        // The language's own time-out has to fire again, and takes as long as it did.
        let abandoned_ms = self.open.values().map(|open| open.delivery.open_ms).max();
        PASS_OVER_MS + abandoned_ms.unwrap_or(0).max(self.slowest_branch_ms)
    }

    /// The first call whose end an earlier run has got, and that this run has not made.
    #[must_use]
    pub fn first_unasked(&self) -> Option<&SmolStr> {
        let is_unasked = |(number, name): &(&u64, &SmolStr)| {
            self.recorded
                .get(*name)
                .is_some_and(|left| left.iter().any(|delivery| delivery.number == **number))
        };
        self.required.iter().find(is_unasked).map(|(_, name)| name)
    }

    /// No longer requires the calls that an earlier run has cancelled, and that this run has not made. Returns their names.
    pub(super) fn waive_abandoned(&mut self) -> BTreeSet<SmolStr> {
        let abandoned = self.recorded.values().flatten().filter(|it| it.end == CallEnd::Abandoned);
        abandoned.filter_map(|delivery| self.required.remove(&delivery.number)).collect()
    }

    /// No longer requires the next end of this call.
    pub(super) fn waive_next(&mut self, name: &SmolStr) {
        self.waive_beginning(name);
        let Some(recorded) = self.recorded.get_mut(name) else { return };
        recorded.front().map(|next| self.required.remove(&next.number));
        // An outcome keeps its place, in case the handler asks again.
        recorded.pop_front_if(|next| next.end == CallEnd::Abandoned);
    }

    /// No outcome waits for the beginning of this call any more.
    pub fn waive_beginning(&mut self, name: &SmolStr) {
        self.begun.insert(name.clone());
        self.rivals.remove(name);
    }

    /// Whether an earlier run has got an end of a call with this name, which this run has not asked for yet.
    #[must_use]
    pub fn has_recorded(&self, name: &str) -> bool {
        self.recorded.get(name).is_some_and(|left| !left.is_empty())
    }

    /// Whether a recorded delivery lies behind a repair or a retry, so that this run need not repeat it.
    #[must_use]
    pub fn is_optional(&self, delivery: &Delivery) -> bool {
        self.optional.contains(&(Rank::Recorded { number: delivery.number }, delivery.name.clone()))
    }

    /// Whether the next recorded end of a call with this name is the task's cancel.
    #[must_use]
    pub fn has_interruption(&self, name: &str) -> bool {
        self.recorded.get(name).and_then(VecDeque::front).is_some_and(|it| it.end == CallEnd::Interrupted)
    }

    /// The name of the call that has begun last.
    #[must_use]
    pub const fn last_begun(&self) -> &SmolStr {
        &self.last_begun
    }

    /// The call that an earlier run has made before it got the first of the ready outcomes.
    #[must_use]
    pub fn missing_call(&self) -> Option<&SmolStr> {
        let (rank, call) = self.ready.first()?;
        let (&number, name) = self.required.first_key_value()?;
        let after = &self.open[call].delivery.after;
        match (Rank::Recorded { number }).cmp(rank) {
            std::cmp::Ordering::Less => Some(name),
            std::cmp::Ordering::Equal if !after.is_empty() && !self.begun.contains(after) => Some(after),
            _ => self.rivals.missing_before(*rank),
        }
    }

    /// Ends a [wait](Next::WaitMs). Returns the call that the handler has not made, if an earlier run has made it.
    pub fn pass_over(&mut self) -> Option<SmolStr> {
        let missing = self.missing_call().cloned();
        if missing.is_some() {
            let start = *self.required.keys().next()?;
            self.events.push(Event::PassedOver(DeliveryRange { start, end: self.last_number + 1 }));
            self.require_nothing();
        } else {
            let (rank, _) = *self.ready.first()?;
            self.optional = self.optional.split_off(&(rank, SmolStr::default()));
        }
        missing
    }

    fn require_nothing(&mut self) {
        self.rivals.remove_all();
        let required = std::mem::take(&mut self.required);
        self.optional.extend(required.into_iter().map(|(number, name)| (Rank::Recorded { number }, name)));
    }

    /// The language has had time to act on all deliveries up to this count of [ends](Self::ends).
    pub const fn settle(&mut self, ends: u64) {
        self.is_unsettled &= ends != self.ends;
    }

    /// Gives a completed call its position in the order.
    pub fn deliver(&mut self, call: CallId, is_of_function: bool) {
        let predicted = self.predicted.filter(|(predicted, _)| *predicted == call).map(|(_, number)| number);
        let Some(mut delivery) = self.withdraw(call) else { return };
        self.is_unsettled = true;
        self.pass_turns(&delivery);
        if is_turn(&delivery) {
            return self.deliver_turn(delivery);
        }
        let is_recorded = delivery.number > 0;
        if !is_recorded && self.last_begun != delivery.name {
            delivery.after = self.last_begun.clone();
        }
        // Another branch has no open call between the start of a child and the wait for it.
        let is_alone = self.open.is_empty() && delivery.after.is_empty();
        self.lone_delivery =
            is_alone.then(|| LoneDelivery { name: delivery.name.clone(), is_of_function, is_taken: false });
        if is_recorded {
            return self.failures.note(&delivery);
        }
        self.is_live = true;
        self.last_number += 1;
        delivery.number = self.last_number;
        self.failures.note(&delivery);
        let is_as_predicted = predicted == Some(delivery.number)
            && delivery.after.is_empty()
            && delivery.end == CallEnd::Outcome;
        if !is_as_predicted {
            self.events.push(Event::Delivered(delivery));
        }
    }

    fn deliver_turn(&mut self, mut delivery: Delivery) {
        self.lone_delivery = None;
        if delivery.number == 0 {
            self.last_number += 1;
            delivery.number = self.last_number;
            self.events.push(Event::Delivered(delivery));
        }
    }

    /// Ends a call without a record.
    pub fn withdraw(&mut self, call: CallId) -> Option<Delivery> {
        let OpenCall { delivery, rank, .. } = self.open.remove(&call)?;
        self.ends += 1;
        self.predicted.take_if(|(predicted, _)| *predicted == call);
        rank.map(|rank| self.ready.remove(&(rank, call)));
        self.required.remove(&delivery.number);
        self.optional.remove(&(Rank::Recorded { number: delivery.number }, delivery.name.clone()));
        self.remove_arrival(&delivery.name);
        Some(delivery)
    }

    /// The handler reads or stores a value outside of the order. By that it may skip calls of earlier runs.
    pub fn move_cursor(&mut self, name: &str, value: &[u8]) {
        if !self.begun.contains(name) {
            self.cursor = Some(ponos_model::hash::stable(&[name.as_bytes(), value].concat()));
            self.is_live = true;
            self.require_nothing();
        }
    }

    /// The handler does something that no earlier run has done.
    pub const fn go_live(&mut self) {
        self.is_live = true;
    }

    /// Whether it has done or got anything new.
    #[must_use]
    pub const fn is_live(&self) -> bool {
        self.is_live
    }

    /// The hash of the last value of `remember` or `recall`, or 0. It tells the rounds of a loop apart that goes on at such a value.
    #[must_use]
    pub fn cursor(&self) -> u64 {
        self.cursor.unwrap_or(0)
    }

    /// Whether earlier runs got outcomes that this one has not got yet.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        !self.required.is_empty()
    }

    pub(super) fn required_count(&self) -> usize {
        self.required.len()
    }

    /// Whether a call has its outcome, and waits for its turn.
    #[must_use]
    pub fn has_ready(&self) -> bool {
        !self.ready.is_empty()
    }

    /// Whether the handler has got to a call of this name.
    #[must_use]
    pub fn has_begun(&self, name: &str) -> bool {
        self.begun.contains(name)
    }

    /// Whether this run has made a call with this name, and has got its end.
    #[must_use]
    pub fn has_finished(&self, name: &str) -> bool {
        self.has_begun(name) && self.open.values().all(|open| open.delivery.name != name)
    }

    /// Whether each open call may be the loser of a race, because another call has ended since it began.
    #[must_use]
    pub fn are_all_overtaken(&self) -> bool {
        self.open.values().next_back().is_some_and(|newest| newest.ends_before < self.ends)
    }

    /// The name of an open call.
    #[must_use]
    pub fn name_of(&self, call: CallId) -> Option<&SmolStr> {
        self.open.get(&call).map(|open| &open.delivery.name)
    }

    /// The names of the open calls that have begun after this one.
    pub fn open_after(&self, call: CallId) -> impl Iterator<Item = &SmolStr> {
        self.open.range(call + 1..).map(|(_, open)| &open.delivery.name)
    }

    /// The call that has begun last.
    #[must_use]
    pub const fn last_call(&self) -> CallId {
        self.last_call
    }

    /// How many calls have begun and not ended.
    #[must_use]
    pub fn open_calls(&self) -> usize {
        self.open.len()
    }

    /// How many calls have ended.
    #[must_use]
    pub const fn ends(&self) -> u64 {
        self.ends
    }

    /// Appends an event to the log.
    pub fn log(&mut self, event: Event) {
        self.events.push(event);
    }

    /// The events of all runs.
    #[must_use]
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// The events that the engine does not have yet.
    #[must_use]
    pub fn unstored(&self) -> &[Event] {
        &self.events[self.stored..]
    }

    /// The events that it has.
    #[must_use]
    pub fn stored(&self) -> &[Event] {
        &self.events[..self.stored]
    }

    /// Drops the events that the engine does not have. None may be on their way to it.
    pub fn discard_unstored(&mut self) {
        self.events.truncate(self.stored);
        self.lines = lines::Lines::default();
    }

    /// It has got this many more.
    pub const fn mark_stored(&mut self, count: usize) {
        self.stored += count;
    }
}

fn predicted_delivery((name, stored): (&SmolStr, &Stored)) -> Option<(u64, Delivery)> {
    let number = stored.checkpoint.number().filter(|number| *number != UNORDERED)?;
    let checkpoint_began = stored.checkpoint.began;
    Some((number, Delivery { number, name: name.clone(), checkpoint_began, ..Delivery::default() }))
}

/// Whether an earlier run may have waited for this checkpoint, and it has or will get its outcome at a known time.
fn may_be_awaited(checkpoint: &Checkpoint) -> bool {
    match checkpoint.kind {
        CheckpointKind::Once => !checkpoint.is_pending() && checkpoint.number() != Some(UNORDERED),
        _ => checkpoint.due > 0 && checkpoint.outcome_time() < NEVER,
    }
}
