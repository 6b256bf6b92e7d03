//! One embedded stream: its log and its groups under a lock, and the sinks of those who have it open.

use std::collections::HashMap;
use std::future::ready;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::Clock;
use crate::engine::Reply;
use crate::engine::stream::{GroupEngine, Joined, StreamEngine, StreamId, StreamSink, Tail};
use crate::error::{Error, Result};
use crate::model::format;
use crate::model::stream::group::{Answer, ConsumerId, Control, Edit, Group, Request};
use crate::model::stream::lineage::Lineage;
use crate::model::stream::log::{Log, Publish, Retention, Verdict};
use crate::model::stream::record::{Batch, EventId};
use crate::model::stream::settings::{Settings, Start};
use crate::time;

/// What the process holds of one stream.
#[derive(Default)]
pub(super) struct StreamState {
    log: Log,
    /// The codec of this life.
    codec: String,
    groups: HashMap<String, Founded>,
    sinks: Vec<(u64, Weak<dyn StreamSink>)>,
    attached: u64,
}

/// A group and its settings.
struct Founded {
    settings: Settings,
    group: Arc<Group>,
}

impl std::fmt::Debug for StreamState {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            out,
            "StreamState({}-{}, {} groups)",
            self.log.generation(),
            self.log.last(),
            self.groups.len()
        )
    }
}

impl StreamState {
    pub(super) fn exists(&self) -> bool {
        self.log.generation() != 0
    }

    pub(super) fn tell(&self, tell: impl Fn(&dyn StreamSink)) {
        for (_, sink) in &self.sinks {
            if let Some(sink) = sink.upgrade() {
                tell(&*sink);
            }
        }
    }

    fn floor(&self) -> Option<u64> {
        self.groups.values().map(|founded| founded.group.floor()).min()
    }

    /// The error for a caller that opens the stream with another codec.
    pub(super) fn check_codec(&self, id: &StreamId) -> Result<()> {
        if self.log.generation() == 0 {
            Ok(())
        } else {
            format::check_codec("stream", &self.codec, &id.codec)
        }
    }

    /// The verdict on a request that will not be done (again).
    pub(super) fn decided(&self, request: &Publish, keep: &Retention) -> Option<Verdict> {
        self.log.decided(request, keep, self.floor())
    }

    pub(super) fn publish(
        &mut self,
        id: &StreamId,
        request: &Publish,
        keep: &Retention,
        now: u64,
    ) -> Verdict {
        let (floor, before) = (self.floor(), self.log.last());
        if self.log.generation() == 0 {
            self.codec.clone_from(&id.codec);
        }
        let verdict = self.log.publish(request, keep, floor, now);
        self.tell_growth(before);
        if let Some(due) = self.log.due() {
            self.tell(|sink| sink.delayed(due));
        }
        verdict
    }

    fn tell_growth(&self, before: u64) {
        if self.log.last() > before {
            let last = EventId { generation: self.log.generation(), seq: self.log.last() };
            self.tell(|sink| sink.grown(last));
        }
    }

    fn start(&self, start: Start) -> Result<u64> {
        let (first, last) = (self.log.first(), self.log.last());
        Ok(match start {
            Start::First => first - 1,
            Start::End => last,
            Start::Behind(id) if id.generation == self.log.generation() => id.seq.clamp(first - 1, last),
            Start::Behind(id) => {
                return Err(Error::not_found(format!("the event {id} is of another life of the stream")));
            }
            Start::Time(at) => self.log.since(at) - 1,
            Start::Last(count) => last.saturating_sub(count).max(first - 1),
        })
    }

    /// Has a group decide a request, and notifies its consumers of changes.
    pub(super) fn apply(&mut self, name: &str, consumer: ConsumerId, request: &Request, now: u64) -> Answer {
        let Some(founded) = self.groups.get_mut(name) else { return Answer::Fenced };
        let answer = Arc::make_mut(&mut founded.group).apply(consumer, request, now);
        if request.concerns_others() && answer != Answer::Fenced {
            self.tell(|sink| sink.group_changed(name));
        }
        answer
    }

    fn edit(&mut self, name: &str, generation: u64, edit: &Edit) -> Option<bool> {
        let (Founded { settings, group }, log) = (self.groups.get_mut(name)?, &self.log);
        let is_done = [0, log.generation()].contains(&generation)
            && Arc::make_mut(group).edit(edit, log.first(), log.last());
        if is_done && !matches!(edit, Edit::Samples(_)) {
            *settings = Settings::read(&group.control().settings)?;
            self.tell(|sink| sink.group_changed(name));
        }
        Some(is_done)
    }

    /// Whether a group would do all of a request, or why not.
    pub(super) fn would(&self, name: &str, consumer: ConsumerId, request: &Request, now: u64) -> Answer {
        let Some(founded) = self.groups.get(name) else { return Answer::Fenced };
        Group::clone(&founded.group).apply(consumer, request, now)
    }
}

/// A stream as one client has it open.
pub(super) struct Attached {
    state: Arc<Mutex<StreamState>>,
    id: StreamId,
    number: u64,
    clock: Clock,
}

impl Attached {
    pub(super) fn new(
        state: Arc<Mutex<StreamState>>,
        id: StreamId,
        sink: Weak<dyn StreamSink>,
        clock: Clock,
    ) -> Self {
        let number = {
            let mut state = state.lock();
            state.attached += 1;
            let number = state.attached;
            state.sinks.push((number, sink));
            number
        };
        Self { state, id, number, clock }
    }

    fn join(&self, name: String, settings: Settings, start: Start) -> Result<Joined> {
        let mut state = self.state.lock();
        state.check_codec(&self.id)?;
        if let Some(founded) = state.groups.get(&name) {
            if founded.settings != settings {
                return Ok(Joined::Other(founded.settings.clone()));
            }
        } else {
            let after = state.start(start)?;
            if state.log.generation() == 0 {
                state.codec.clone_from(&self.id.codec);
                state.log.create(self.clock.now());
            }
            let control = Control { settings: settings.write(), ..Control::default() };
            let group = Arc::new(Group::new(after, settings.lanes()).with_control(control));
            state.groups.insert(name.clone(), Founded { settings, group });
        }
        let consumer = time::random_u64();
        state.apply(&name, consumer, &Request::Join { beat: u64::MAX }, self.clock.now());
        let generation = state.log.generation();
        let member = Membership { state: self.state.clone(), clock: self.clock, name, consumer, generation };
        Ok(Joined::Member(Arc::new(member)))
    }
}

impl Drop for Attached {
    fn drop(&mut self) {
        self.state.lock().sinks.retain(|(number, _)| *number != self.number);
    }
}

impl StreamEngine for Attached {
    fn publish<'a>(&'a self, request: &'a Publish, keep: Retention) -> Reply<'a, Verdict> {
        let mut state = self.state.lock();
        let checked = state.check_codec(&self.id);
        let verdict = checked.map(|()| state.publish(&self.id, request, &keep, self.clock.now()));
        Box::pin(ready(verdict))
    }

    fn listen(&self) -> Reply<'_, bool> {
        Box::pin(ready(Ok(false))) // a sink is notified of everything from the moment it is attached
    }

    fn tail(&self) -> Reply<'_, Option<Tail>> {
        let state = self.state.lock();
        let log = &state.log;
        let last = EventId { generation: log.generation(), seq: log.last() };
        let (first, bytes, due) = (log.first(), log.bytes(), log.due());
        let tail = Tail { last, first, bytes, due, codec: state.codec.clone() };
        Box::pin(ready(Ok((log.generation() != 0).then_some(tail))))
    }

    fn read(&self, from: u64, most: usize) -> Reply<'_, Vec<Batch>> {
        Box::pin(ready(Ok(self.state.lock().log.read(from, most))))
    }

    fn since(&self, at: u64) -> Reply<'_, u64> {
        Box::pin(ready(Ok(self.state.lock().log.since(at))))
    }

    fn lineage(&self) -> Reply<'_, Lineage> {
        let log = &self.state.lock().log;
        // Nothing is ever lost here but a whole life.
        let begins = EventId { generation: log.generation(), seq: 1 };
        Box::pin(ready(Ok(Lineage::new(vec![begins], log.last()))))
    }

    fn remove(&self, id: EventId) -> Reply<'_, bool> {
        let mut state = self.state.lock();
        let was = state.log.generation() == id.generation && state.log.remove(id.seq);
        state.tell(|sink| sink.removed(id));
        Box::pin(ready(Ok(was)))
    }

    fn release(&self, keep: Retention) -> Reply<'_, ()> {
        let mut state = self.state.lock();
        let (floor, before) = (state.floor(), state.log.last());
        state.log.release(&keep, floor, self.clock.now(), RELEASE);
        state.tell_growth(before);
        if let Some(due) = state.log.due() {
            state.tell(|sink| sink.delayed(due));
        }
        Box::pin(ready(Ok(())))
    }

    fn destroy(&self) -> Reply<'_, bool> {
        let mut state = self.state.lock();
        let was = state.log.destroy();
        let groups = std::mem::take(&mut state.groups);
        groups.keys().for_each(|name| state.tell(|sink| sink.group_changed(name)));
        state.tell(|sink| sink.grown(EventId::default()));
        Box::pin(ready(Ok(was)))
    }

    fn groups(&self) -> Reply<'_, Vec<(String, Arc<Group>)>> {
        let state = self.state.lock();
        let groups = state.groups.iter().map(|(name, founded)| (name.clone(), founded.group.clone()));
        Box::pin(ready(Ok(groups.collect())))
    }

    fn edit_group<'a>(&'a self, group: &'a str, generation: u64, edit: Edit) -> Reply<'a, Option<bool>> {
        Box::pin(ready(Ok(self.state.lock().edit(group, generation, &edit))))
    }

    fn purge(&self) -> Reply<'_, u64> {
        Box::pin(ready(Ok(self.state.lock().log.purge())))
    }

    fn delete_group(&self, group: String) -> Reply<'_, bool> {
        let mut state = self.state.lock();
        let was = state.groups.remove(&group).is_some();
        state.tell(|sink| sink.group_changed(&group));
        Box::pin(ready(Ok(was)))
    }

    fn join(&self, group: String, settings: Settings, start: Start) -> Reply<'_, Joined> {
        Box::pin(ready(self.join(group, settings, start)))
    }
}

/// A consumer of a group in this process: dropped, it has left.
struct Membership {
    clock: Clock,
    state: Arc<Mutex<StreamState>>,
    name: String,
    consumer: ConsumerId,
    generation: u64,
}

impl Membership {
    /// The stream, unless it has ended and begun again since.
    fn same_life(&self) -> Option<parking_lot::MutexGuard<'_, StreamState>> {
        let state = self.state.lock();
        (state.log.generation() == self.generation).then_some(state)
    }
}

impl GroupEngine for Membership {
    fn consumer(&self) -> ConsumerId {
        self.consumer
    }

    fn generation(&self) -> u64 {
        self.generation
    }

    fn state(&self) -> Reply<'_, Option<Arc<Group>>> {
        let group = self.same_life().and_then(|state| Some(state.groups.get(&self.name)?.group.clone()));
        Box::pin(ready(Ok(group)))
    }

    fn apply(&self, request: Request) -> Reply<'_, Answer> {
        let answer = match self.same_life() {
            Some(mut state) => state.apply(&self.name, self.consumer, &request, self.clock.now()),
            None => Answer::Fenced,
        };
        Box::pin(ready(Ok(answer)))
    }
}

impl Drop for Membership {
    fn drop(&mut self) {
        if let Some(mut state) = self.same_life() {
            state.apply(&self.name, self.consumer, &Request::Leave, self.clock.now());
        }
    }
}

/// How many delayed events are appended in one step.
const RELEASE: usize = 500;
