//! Where a sink's task and the program meet: events that are ready, and answers that are on their way to the group.
//!
//! Short work under one lock, for both sides. The program hands in an [`PendingAck`] for each event that it is done with, and
//! the task sends them on, as many as there are at once.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, OnceLock};

use foldhash::fast::RandomState;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_handler::lease::Lease;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::handler::activity::BLOCKED;
use ponos_model::handler::call::CancelLevel;
use ponos_model::stream::consumer::{Answered, BatchId, Consumer, Handed, Rules};
use ponos_model::stream::group::{Activity, ConsumerId, EventRef};
use tokio::sync::{Notify, oneshot, watch};

use super::acks::{AckKind, PendingAck};
use super::event::{Event, Item};
use super::inspect::metrics::GroupMeters;

/// The number of a membership has the index of its part from this bit on, so that a ticket leads to its sink.
const PART_SHIFT_BITS: u32 = 56;

pub(super) const fn part_of_membership(membership: u64) -> usize {
    (membership >> PART_SHIFT_BITS) as usize
}

/// What the program gets.
#[derive(Debug)]
pub(super) struct Delivered {
    pub(super) event: Event,
    pub(super) event_ref: EventRef,
    pub(super) count: u32,
    pub(super) membership: u64,
    pub(super) consumer: ConsumerId,
}

/// How a sink is.
#[derive(Debug)]
enum Phase {
    Open,
    /// The program wants no more; the task is leaving the group.
    Closing,
    /// The task has ended, for this reason if it was not asked to.
    Ended(Option<Error>),
    /// The task has ended as the program wanted. If it could not leave the group, `close` returns why.
    Left(Option<Error>),
}

/// The meeting place.
pub(super) struct DeliveryBuffer {
    pub(super) lease: Arc<Lease>,
    /// If its events go to handlers: cancels these.
    cancel: OnceLock<Box<dyn Fn() + Send + Sync>>,
    state: Mutex<State>,
    /// Told when the group has taken events away.
    pub(super) withdrawn: Notify,
    /// Wakes the task.
    pub(super) kick: Notify,
    /// Wakes one caller that waits for an event.
    ready: Notify,
    /// Of a part: wakes the callers that wait for capacity in all parts together.
    changed: OnceLock<Arc<Notify>>,
    /// Set when the task has ended.
    left: watch::Sender<bool>,
    began: Instant,
}

#[derive(Debug)]
struct State {
    consumer: Consumer,
    events: HashMap<EventRef, Event, RandomState>,
    gaps_and_deletions: VecDeque<Item<()>>,
    acks: Vec<PendingAck>,
    /// Counts memberships: an event of an earlier one is not ours any more.
    membership: u64,
    /// The membership that this is.
    member: Option<ConsumerId>,
    lease: Arc<Lease>,
    phase: Phase,
    /// See [`DeliveryBuffer::take_doubt`].
    doubt: bool,
    /// While the group has not given all that lies ready: until when it may go out all the same.
    early: Option<Instant>,
    /// How many batches were handed out.
    batches: BatchId,
    /// Since when the event loop of its handlers is blocked.
    blocked: Option<Instant>,
    meters: Arc<GroupMeters>,
}

impl DeliveryBuffer {
    pub(super) fn new(rules: Rules, lease: Arc<Lease>, meters: Arc<GroupMeters>, part_index: usize) -> Self {
        // One bit stays free for counting up.
        let chance = time::random_u64() >> (u64::BITS - PART_SHIFT_BITS + 1);
        let state = State {
            consumer: Consumer::new(rules),
            events: HashMap::default(),
            gaps_and_deletions: VecDeque::new(),
            acks: Vec::new(),
            // By chance, so that what another sink of the group has handed out is not taken for ours.
            membership: ((part_index as u64) << PART_SHIFT_BITS) | chance,
            member: None,
            lease: lease.clone(),
            phase: Phase::Open,
            doubt: false,
            early: None,
            batches: 0,
            blocked: None,
            meters,
        };
        let (kick, ready, left) = (Notify::new(), Notify::new(), watch::Sender::new(false));
        Self {
            lease,
            cancel: OnceLock::new(),
            changed: OnceLock::new(),
            withdrawn: Notify::new(),
            state: Mutex::new(state),
            kick,
            ready,
            left,
            began: time::now(),
        }
    }

    /// Milliseconds since this sink began, of a clock that never goes back.
    fn now(&self) -> u64 {
        time::whole_ms(time::since(self.began))
    }

    /// Waits for what comes next; `None` at the end. Cancel safe.
    pub(super) async fn next(&self) -> Option<Result<Item<Delivered>>> {
        let mut waiting = None;
        loop {
            let ready = self.ready.notified();
            if let Some(end) = self.take_one() {
                return end;
            }
            waiting.get_or_insert_with(|| Waiting::begin(self));
            ready.await;
        }
    }

    /// Waits until there is something to take, or the end; takes nothing. Cancel safe.
    pub(super) async fn ready(&self) {
        let mut waiting = None;
        loop {
            let ready = self.ready.notified();
            if self.state.lock().is_ready() {
                self.ready.notify_one(); // other callers may find more
                return;
            }
            waiting.get_or_insert_with(|| Waiting::begin(self));
            ready.await;
        }
    }

    /// What is there now, or the end; `None` if there is nothing yet.
    #[expect(clippy::option_option, reason = "nothing yet, the end, or something")]
    pub(super) fn take_one(&self) -> Option<Option<Result<Item<Delivered>>>> {
        let now = self.now();
        let mut state = self.state.lock();
        if let Phase::Closing | Phase::Left(_) = state.phase {
            self.ready.notify_one();
            return Some(None);
        }
        let sure = state.is_sure();
        let item = state.serve(now, sure, 0);
        let end = match (&item, &mut state.phase) {
            (None, Phase::Ended(why)) => Some(why.take()),
            _ => None,
        };
        let (more, wants) = (state.has_more(), state.wants_more());
        drop(state);
        if more || end.is_some() {
            self.ready.notify_one(); // one wakes the next
        }
        if wants {
            self.kick.notify_one();
        }
        match (item, end) {
            (Some(item), _) => Some(Some(Ok(item))),
            (None, Some(why)) => Some(why.map(Err)),
            (None, None) => None,
        }
    }

    /// More of what is there now, at most `most`, to be worked through in this order.
    pub(super) fn take_more(&self, batch: &mut Vec<Item<Delivered>>, most: usize) {
        let mut state = self.state.lock();
        state.batches += 1;
        let number = state.batches;
        drop(state);
        self.take(batch, most, number);
    }

    /// How many items could be taken now, at most: some events may have to wait for others of their key.
    pub(super) fn available(&self) -> usize {
        let state = self.state.lock();
        let (_, ready) = state.consumer.pace();
        if state.has_more() { state.gaps_and_deletions.len() + ready } else { 0 }
    }

    /// What is there now, at most `most`, each to be worked on by itself.
    pub(super) fn take_apart(&self, most: usize) -> Vec<Item<Delivered>> {
        let mut items = Vec::new();
        self.take(&mut items, most, 0);
        items
    }

    fn take(&self, batch: &mut Vec<Item<Delivered>>, most: usize, number: BatchId) {
        let now = self.now();
        let mut state = self.state.lock();
        let sure = state.is_sure();
        while batch.len() < most && matches!(state.phase, Phase::Open) {
            let Some(item) = state.serve(now, sure, number) else { break };
            batch.push(item);
        }
        if state.wants_more() {
            self.kick.notify_one();
        }
    }

    /// Hands in an answer to events of this membership: the receiver gets the result when the group has it. If one of them
    /// cannot be answered, the others are all the same.
    pub(super) fn answer(
        &self,
        event_refs: impl IntoIterator<Item = (u64, EventRef)>,
        fate: AckKind,
    ) -> (oneshot::Receiver<Result<()>>, Result<()>) {
        let (told, hears) = oneshot::channel();
        let (mut events, mut refused) = (Vec::new(), Ok(()));
        let now = self.now();
        let mut state = self.state.lock();
        for (membership, event_ref) in event_refs {
            if fate == AckKind::Done {
                state.consumer.succeed(event_ref, now);
            }
            match state.answered(membership, event_ref, now) {
                Ok(count) => events.push(Handed { event_ref, count }),
                Err(error) => refused = refused.and(Err(error)),
            }
        }
        if events.is_empty() {
            drop(told.send(Ok(())));
            return (hears, refused);
        }
        state.acks.push(PendingAck { events, fate, told: Some(told) });
        let first = state.acks.len() == 1;
        drop(state);
        if first {
            self.kick.notify_one();
        }
        (hears, refused)
    }

    pub(super) fn report_changes_to(&self, changed: Arc<Notify>) {
        self.changed.get_or_init(|| changed);
    }

    fn report_change(&self) {
        if let Some(changed) = self.changed.get() {
            changed.notify_waiters();
        }
    }

    /// How many events the program has. Without a lease they count as given back, so that a missing part holds up no other.
    pub(super) fn in_flight(&self) -> usize {
        if self.lease.holds() { self.state.lock().consumer.in_flight() } else { 0 }
    }

    pub(super) fn is_open(&self) -> bool {
        matches!(self.state.lock().phase, Phase::Open)
    }

    /// Ends a pause of prefetching, as a caller that waits does.
    pub(super) fn resume_prefetching(&self) {
        if self.state.lock().consumer.wants() == 0 {
            drop(Waiting::begin(self));
        }
    }

    /// Whether the group has given all that was handed out.
    pub(super) fn is_given(&self) -> bool {
        self.state.lock().early.is_none()
    }

    /// What comes to lie ready now has not been given by the group yet; it may go out until then.
    pub(super) fn not_given(&self, until: Instant) {
        self.state.lock().early = Some(until);
    }

    /// The group has given all that lies ready.
    pub(super) fn given(&self) {
        self.state.lock().early = None;
        self.resume();
    }

    /// Marks an event as being answered by a step; says how often it was delivered.
    pub(super) fn reserve(&self, membership: u64, event_ref: EventRef) -> Result<u32> {
        let now = self.now();
        let mut state = self.state.lock();
        state.consumer.succeed(event_ref, now);
        state.answered(membership, event_ref, now)
    }

    /// An event that was reserved is not this consumer's any more, as far as it is known.
    pub(super) fn settled(&self, membership: u64, event_ref: EventRef, known: bool) {
        let mut state = self.state.lock();
        if state.membership == membership {
            state.consumer.settled(event_ref);
            state.events.remove(&event_ref);
            state.doubt |= !known;
        }
        drop(state);
        self.ready.notify_one();
        self.kick.notify_one();
        self.report_change();
    }

    /// As if it had not been answered: it was not settled after all, or nobody knows.
    pub(super) fn unreserve(&self, membership: u64, event_ref: EventRef, unknown: bool) {
        let now = self.now();
        let mut state = self.state.lock();
        if state.membership == membership {
            state.consumer.reopen(event_ref, now);
            state.doubt |= unknown;
        }
        drop(state);
        self.kick.notify_one();
    }

    /// Whether something was settled, or not, that only the group knows; it is asked for once.
    pub(super) fn take_doubt(&self) -> bool {
        std::mem::take(&mut self.state.lock().doubt)
    }

    /// The program works on an event: its time begins again.
    pub(super) fn progress(&self, membership: u64, event_ref: EventRef) -> Result<()> {
        let now = self.now();
        let mut state = self.state.lock();
        let ours = state.membership == membership && state.consumer.progress(event_ref, now);
        drop(state);
        self.kick.notify_one();
        if ours { Ok(()) } else { Err(too_late()) }
    }

    /// Keeps an event for the handler that works on it; whether it is still this consumer's.
    pub(super) fn keep(&self, membership: u64, event_ref: EventRef) -> bool {
        let now = self.now();
        let mut state = self.state.lock();
        let ours = state.membership == membership && state.consumer.holds(event_ref, now);
        drop(state);
        self.kick.notify_one();
        ours
    }

    /// Why the work on an event should stop, as far as the sink knows.
    pub(super) fn stop_reason(&self, membership: u64, event_ref: EventRef) -> Option<CancelLevel> {
        let state = self.state.lock();
        if !matches!(state.phase, Phase::Open) {
            return Some(CancelLevel::Closed);
        }
        let is_ours = state.membership == membership && state.consumer.is_in_time(event_ref, self.now());
        (!is_ours || !self.lease.holds()).then_some(CancelLevel::Fenced)
    }

    /// From now on its events go to handlers, which `cancel` stops.
    pub(super) fn serve(&self, cancel: impl Fn() + Send + Sync + 'static) {
        let cancel = self.cancel.get_or_init(|| Box::new(cancel));
        if !matches!(self.state.lock().phase, Phase::Open) {
            cancel();
        }
    }

    /// Gives back the events of handlers that have not ended. A program that pulls events may be closing because one has failed,
    /// so its deliveries count.
    pub(super) fn interrupt_handlers(&self) {
        let state = &mut *self.state.lock();
        if self.cancel.get().is_some() && state.consumer.in_flight() > 0 {
            let events = state.consumer.expired(u64::MAX);
            state.acks.push(PendingAck { events, fate: AckKind::Interrupted, told: None });
        }
    }

    /// The program takes no more events, but still answers those that it has.
    pub(super) fn drain(&self) {
        let mut state = self.state.lock();
        state.consumer.is_leaving = true;
        state.doubt = true;
        self.kick.notify_one();
    }

    /// The program wants no more.
    pub(super) fn close(&self) {
        self.cancel.get().inspect(|cancel| cancel());
        let mut state = self.state.lock();
        if matches!(state.phase, Phase::Open) {
            state.phase = Phase::Closing;
        }
        drop(state);
        self.kick.notify_one();
        self.ready.notify_one();
        self.report_change();
    }

    pub(super) fn has_ended(&self) -> bool {
        self.state.lock().has_ended()
    }

    pub(super) fn is_closing(&self) -> bool {
        matches!(self.state.lock().phase, Phase::Closing)
    }

    /// The task has ended: all callers that wait get the end.
    pub(super) fn end(&self, why: Option<Error>) {
        let mut state = self.state.lock();
        state.phase = match state.phase {
            Phase::Closing => Phase::Left(why),
            _ => Phase::Ended(why),
        };
        state.clear();
        let acks = std::mem::take(&mut state.acks);
        drop(state);
        self.cancel.get().inspect(|cancel| cancel());
        acks.into_iter().for_each(|ack| ack.tell(Err(ended())));
        self.ready.notify_one();
        self.left.send_replace(true);
        self.report_change();
    }

    /// As [`DeliveryBuffer::end`], if the task has not said by itself how it ended.
    pub(super) fn abandon(&self) {
        if !self.state.lock().has_ended() {
            self.end(Some(Error::closed(
                "the stream is closed, or the runtime that it was opened in has ended",
            )));
        }
    }

    /// Waits until the task has ended; why, if it was not asked to or could not leave.
    pub(super) async fn ended(&self) -> Result<()> {
        ponos_base::rt::set(&mut self.left.subscribe()).await;
        match &mut self.state.lock().phase {
            Phase::Ended(why) | Phase::Left(why) => why.take().map_or(Ok(()), Err),
            Phase::Open | Phase::Closing => Ok(()),
        }
    }

    /// The answers that wait; those that were handed in too late are there as well.
    pub(super) fn take_acks(&self) -> Vec<PendingAck> {
        std::mem::take(&mut self.state.lock().acks)
    }

    /// Answers that could not be sent yet.
    pub(super) fn keep_acks(&self, mut acks: Vec<PendingAck>) {
        let mut state = self.state.lock();
        acks.append(&mut state.acks);
        state.acks = acks;
    }

    /// These events are not this consumer's after all: answers to them are too late.
    pub(super) fn withdraw(&self, event_refs: &[EventRef]) {
        let mut state = self.state.lock();
        for event_ref in event_refs {
            state.consumer.settled(*event_ref);
            state.events.remove(event_ref);
        }
        let mut late = Vec::new();
        for ack in &mut state.acks {
            let before = ack.events.len();
            ack.events.retain(|event| !event_refs.contains(&event.event_ref));
            if ack.events.len() < before {
                late.extend(ack.told.take());
            }
        }
        state.acks.retain(|ack| !ack.events.is_empty());
        drop(state);
        late.into_iter().for_each(|told| drop(told.send(Err(too_late()))));
        self.report_change();
    }

    /// Notes for how long the event loop of its handlers has not answered.
    pub(super) fn set_silence(&self, length: std::time::Duration) {
        let blocked = &mut self.state.lock().blocked;
        *blocked = (length >= BLOCKED).then(|| blocked.unwrap_or_else(|| time::now() - length));
    }

    /// How many events the program has answered, and what it does now.
    pub(super) fn activity(&self, engine_now: u64) -> (u64, Activity) {
        let state = self.state.lock();
        let since = |blocked| engine_now.saturating_sub(time::whole_ms(time::since(blocked))) / 1_000 * 1_000;
        let blocked_since = state.blocked.map_or(0, since);
        (
            state.consumer.answers(),
            Activity { blocked_since, ..state.consumer.activity(self.now(), engine_now) },
        )
    }

    /// The events whose time is over.
    pub(super) fn expired(&self) -> Vec<Handed> {
        self.state.lock().consumer.expired(self.now())
    }

    /// How long until the next event's time is over, in milliseconds.
    pub(super) fn until_expiry(&self) -> Option<u64> {
        let deadline = self.state.lock().consumer.deadline()?;
        Some(deadline.saturating_sub(self.now()))
    }

    /// Works on what is held, and wakes the callers that can go on because of it.
    pub(super) fn with<T>(&self, work: impl FnOnce(&mut Contents<'_>) -> T) -> T {
        let mut state = self.state.lock();
        let State { consumer, events, gaps_and_deletions, .. } = &mut *state;
        let result = work(&mut Contents { consumer, events, gaps_and_deletions });
        let more = state.has_more();
        drop(state);
        if more {
            self.ready.notify_one();
        }
        self.report_change();
        result
    }

    /// The membership is confirmed: what lies ready may go out.
    pub(super) fn resume(&self) {
        if self.state.lock().has_more() {
            self.ready.notify_one();
        }
    }

    /// Begins a new membership, which holds nothing; answers on their way are too late.
    pub(super) fn begin(&self, member: ConsumerId) {
        let mut state = self.state.lock();
        state.membership += 1;
        state.member = Some(member);
        state.clear();
        let acks = std::mem::take(&mut state.acks);
        drop(state);
        acks.into_iter().for_each(|ack| ack.tell(Err(too_late())));
        self.report_change();
    }
}

/// Somebody of the program waits for an event, until this is dropped.
struct Waiting<'a>(&'a DeliveryBuffer);

impl<'a> Waiting<'a> {
    fn begin(buffer: &'a DeliveryBuffer) -> Self {
        if buffer.state.lock().consumer.wait() {
            buffer.kick.notify_one();
        }
        Self(buffer)
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.state.lock().consumer.waited();
    }
}

/// What a sink holds, for its task.
pub(super) struct Contents<'a> {
    pub(super) consumer: &'a mut Consumer,
    pub(super) events: &'a mut HashMap<EventRef, Event, RandomState>,
    pub(super) gaps_and_deletions: &'a mut VecDeque<Item<()>>,
}

impl State {
    /// The next of what lies ready; of events only while it is `sure` that they are not others' by now.
    fn serve(&mut self, now: u64, sure: bool, batch: BatchId) -> Option<Item<Delivered>> {
        match self.gaps_and_deletions.pop_front() {
            Some(Item::Gap(gap)) => return Some(Item::Gap(gap)),
            Some(Item::Deleted) => return Some(Item::Deleted),
            Some(Item::Event(())) | None => {}
        }
        let consumer = self.member.filter(|_| sure)?;
        let Handed { event_ref, count } = self.consumer.next(now, batch)?;
        let event = self.events.get(&event_ref)?.clone();
        self.meters.delivered.add(1);
        self.meters.redelivered.add((count > 1).into());
        Some(Item::Event(Delivered { event, event_ref, count, membership: self.membership, consumer }))
    }

    fn is_sure(&self) -> bool {
        let in_time = self.early.is_none_or(|until| time::now() < until);
        in_time && self.lease.holds()
    }

    fn clear(&mut self) {
        self.consumer = self.consumer.emptied();
        self.events.clear();
    }

    fn has_more(&self) -> bool {
        !self.gaps_and_deletions.is_empty() || (self.consumer.has_next() && self.is_sure())
    }

    fn is_ready(&self) -> bool {
        self.has_more() || !matches!(self.phase, Phase::Open)
    }

    const fn has_ended(&self) -> bool {
        matches!(self.phase, Phase::Ended(_) | Phase::Left(_))
    }

    /// Whether it is worth its while to take more.
    fn wants_more(&self) -> bool {
        self.consumer.wants_more()
    }

    fn answered(&mut self, membership: u64, event_ref: EventRef, now: u64) -> Result<u32> {
        if self.has_ended() {
            return Err(ended());
        }
        if self.membership != membership {
            return Err(too_late());
        }
        match self.consumer.answered(event_ref, now) {
            Answered::Counts(count) => Ok(count),
            Answered::Again => Err(Error::conflict("an answer to the event is on its way already")),
            Answered::TooLate => Err(too_late()),
        }
    }
}

fn ended() -> Error {
    Error::closed("the sink is closed: the event goes to another consumer")
}

/// The error for an answer to what somebody else has by now.
pub(super) fn too_late() -> Error {
    Error::new(
        ErrorKind::Fenced,
        "the event is not this consumer's any more: it was settled, or its time was over and others get it",
    )
}
