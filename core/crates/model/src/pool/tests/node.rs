//! A node as a driver will make one: the model's parts for a node, put together.

use std::collections::{BTreeMap, BTreeSet};

use super::super::fence::Fence;
use super::super::holding::{Action, Activity, Holding};
use super::super::job::{Kinds, Outcome, Record, State, Work};
use super::super::life::Life;
use super::super::queue::{Place, Queue};
use super::super::resident::{Letter, Reply, Turn};
use super::super::slot::Slot;
use super::super::{JobId, NodeId, SlotId};
use super::invariants::{leases_end, only_owners_act, order_is_kept};
use super::world::{Answer, Ask, LEASE, MOVING, Message, World};

/// How many jobs a node runs at once, residents not counted.
const PERMITS: usize = 6;
/// When a request is sent again.
const PATIENCE: u64 = 150;

/// How far a run of a job is.
#[derive(Clone, Debug)]
enum Step {
    Starting,
    /// Its handler works until then.
    Working(u64),
    /// A resident that waits for letters.
    Idle,
    /// Its handler has returned, and the store is to know how.
    Reporting(Ask),
}

/// A run of a job on this node.
#[derive(Clone, Debug)]
struct Run {
    fence: Fence,
    start: u64,
    step: Step,
    sent: u64,
    is_resident: bool,
    /// Whether the store knows that it has begun, as far as is known here.
    is_written: bool,
    /// Whether it has had a turn, and the last letter that it knows.
    state: Option<u64>,
    turn: Option<Turn>,
    draining: bool,
}

pub(super) struct Node {
    pub(super) at: usize,
    pub(super) id: NodeId,
    /// What it has handlers for.
    pub(super) kinds: Kinds,
    /// Until when it is stopped, and cut off.
    pub(super) paused: u64,
    pub(super) cut: u64,
    /// Its clock: what it showed at the beginning, and how fast it runs, in thousandths.
    clock: (u64, u64),
    joined: bool,
    leaving: bool,
    /// When the renewal was sent, truly, that was confirmed last.
    pub(super) renewed: u64,
    life: Life,
    holding: Holding,
    queue: Queue,
    runs: BTreeMap<Place, Run>,
    /// Its copy of the table, of the plan, and how far it has followed the jobs.
    slots: Vec<Slot>,
    plan: Vec<Option<NodeId>>,
    members: Vec<NodeId>,
    followed: usize,
}

impl Node {
    pub(super) fn new(at: usize, id: NodeId, clock: (u64, u64), kinds: Kinds) -> Self {
        Self {
            at,
            id,
            kinds,
            paused: 0,
            cut: 0,
            clock,
            joined: false,
            leaving: false,
            renewed: 0,
            life: Life::new(LEASE),
            holding: Holding::new(id, MOVING),
            queue: Queue::default(),
            runs: BTreeMap::new(),
            slots: Vec::new(),
            plan: Vec::new(),
            members: Vec::new(),
            followed: 0,
        }
    }

    pub(super) fn clock(&self, now: u64) -> u64 {
        self.clock.0 + now * self.clock.1 / 1_000
    }

    pub(super) fn leave(&mut self) {
        self.leaving = true;
        self.holding.leave();
    }

    /// Does what is to be done now. Whether it is still there.
    pub(super) fn turn(&mut self, world: &mut World) -> bool {
        let now = self.clock(world.now);
        if !self.joined {
            self.queue = Queue::new(self.kinds.clone());
            self.runs.clear();
            world.send(self, Ask::Join(self.kinds.clone()));
            self.joined = true;
        }
        if self.life.looks(now) {
            world.send(self, Ask::Look);
        }
        if let Some(beat) = self.life.renew(now, world.now) {
            world.send(self, Ask::Renew(beat));
        }
        if !self.life.is_on(now) {
            for action in self.holding.stop() {
                world.saw("suspended");
                self.act(world, action);
            }
            return true;
        }
        if self.cut <= world.now && world.draw(5) != 0 {
            self.look(world);
        }
        let activity = |slot: SlotId| Activity {
            running: self.runs.keys().filter(|place| place.0 == slot).count(),
            pinned: false,
        };
        let is_alive = |node: NodeId| self.members.contains(&node);
        let mut plan = self.plan.clone();
        for (slot, node) in self.queue.misplaced(world.now, |slot, kind| world.store.able(slot, kind)) {
            if !self.runs.iter().any(|(place, run)| place.0 == slot && !run.is_resident) {
                world.saw("misplaced");
                plan[usize::try_from(slot).expect("a few")] = Some(node);
            }
        }
        for action in self.holding.turn(now, &self.slots, &plan, is_alive, activity) {
            self.act(world, action);
        }
        self.start(world);
        self.work(world);
        if self.leaving {
            let owns = self.slots.iter().any(|slot| slot.owner() == Some(self.id));
            let ask = if self.holding.is_empty() && !owns { Ask::Leave } else { Ask::Retire };
            let has_left = matches!(ask, Ask::Leave);
            world.send(self, ask);
            return !has_left;
        }
        true
    }

    /// Brings its copies up to date.
    fn look(&mut self, world: &mut World) {
        self.plan = world.plan(&self.kinds);
        self.slots.clone_from(&world.store.table.slots);
        self.members = world.store.members.iter().map(|(node, _)| node).collect();
        for (slot, id) in &world.changed[self.followed..] {
            let place = (*slot, id.clone());
            if let Some(record) = world.store.job(*slot, id).filter(|_| self.follows(&place)) {
                self.queue.put(&place, record);
            }
        }
        self.followed = world.changed.len();
        let held: Vec<String> = self.queue.held().map(str::to_owned).collect();
        for name in held {
            self.queue.release(&name, world.store.meter(&name).freed);
        }
    }

    fn follows(&self, place: &Place) -> bool {
        self.holding.may_start(place.0) && !self.runs.contains_key(place)
    }

    fn act(&mut self, world: &mut World, action: Action) {
        world.tell(|| format!("{} does {action:?}", self.at));
        let fence = |slot, epoch| Fence { node: self.id, slot, epoch };
        match action {
            Action::Begin(slot, _) => {
                for (id, record) in world.store.part(slot).into_iter().flat_map(|part| part.backlog.iter()) {
                    self.queue.put(&(slot, id.clone()), record);
                }
            }
            Action::Drain(slot) => {
                self.queue.drop_slot(slot);
                for (_, run) in self.runs.iter_mut().filter(|(place, _)| place.0 == slot) {
                    run.draining = true;
                }
            }
            Action::Cancel(slot) => {
                world.saw("cancelled");
                for (place, run) in self.runs.iter_mut().filter(|(place, _)| place.0 == slot) {
                    if matches!(run.step, Step::Working(_)) && !run.is_resident {
                        run.report(place, Outcome::HandedBack(0));
                    }
                }
            }
            Action::Stop(slot) => {
                self.queue.drop_slot(slot);
                self.runs.retain(|place, _| place.0 != slot);
            }
            Action::Claim(slot, seen) => world.send(self, Ask::Claim(slot, seen)),
            Action::HandOver(slot, epoch, to) => world.send(self, Ask::Drain(fence(slot, epoch), to)),
            Action::Release(slot, epoch) => world.send(self, Ask::Release(fence(slot, epoch))),
        }
    }

    /// Starts what can be started, and sees to what others have left.
    fn start(&mut self, world: &mut World) {
        let slots: Vec<SlotId> = self.holding.slots().collect();
        let mut lost = BTreeSet::new();
        for slot in slots {
            let Some(epoch) = self.holding.epoch(slot) else { continue };
            let fence = Fence { node: self.id, slot, epoch };
            let Some(part) = world.store.part(slot) else { continue };
            let is_here = |id: &JobId| self.runs.contains_key(&(slot, id.clone()));
            let orphans = part.backlog.running().filter(|(id, _)| !is_here(id));
            let orphans: Vec<Ask> = orphans.map(|(id, left)| Ask::Orphan(fence, id.clone(), left)).collect();
            lost.extend(part.backlog.running().map(|(id, _)| (slot, id.clone())));
            let ticks = part.schedules.iter().filter(|(_, schedule)| {
                self.holding.may_start(slot) && schedule.next.is_some_and(|next| next <= world.now)
            });
            let ticks: Vec<Ask> = ticks.map(|(name, _)| Ask::Tick(fence, name.clone())).collect();
            orphans.into_iter().chain(ticks).for_each(|ask| world.send(self, ask));
        }
        while self.runs.values().filter(|run| !run.is_resident).count() < PERMITS {
            let Some(place) = self.queue.next(world.now) else { break };
            if lost.contains(&place) {
                continue; // its queue does not know yet that somebody has left it
            }
            let record = world.store.job(place.0, &place.1);
            let (Some(record), Some(epoch)) = (record, self.holding.epoch(place.0)) else { continue };
            let fence = Fence { node: self.id, slot: place.0, epoch };
            let may_be_unwritten = record.starts == 0 && record.spec.tenant != "small";
            let run = Run::new(fence, record);
            if may_be_unwritten && !run.is_resident && world.draw(2) == 0 {
                world.saw("unwritten");
                let step = Step::Working(world.now + world.draw(250));
                self.runs.insert(place, Run { step, ..run });
                continue;
            }
            world.send(self, Ask::Start(fence, place.1.clone(), run.start));
            self.runs.insert(place, Run { sent: world.now, ..run });
        }
    }

    /// Handlers work.
    fn work(&mut self, world: &mut World) {
        for (place, mut run) in std::mem::take(&mut self.runs) {
            let before = run.sent;
            match &run.step {
                Step::Starting if world.now > run.sent + PATIENCE => {
                    world.send(self, Ask::Start(run.fence, place.1.clone(), run.start));
                    run.sent = world.now;
                }
                Step::Starting => {}
                Step::Reporting(ask) => {
                    if before == 0 || world.now > before + PATIENCE {
                        world.send(self, ask.clone());
                        run.sent = world.now;
                    }
                }
                Step::Idle => {
                    self.acts(world, &place, &run);
                    run.next_turn(world, &place);
                }
                Step::Working(until) => {
                    let is_over = world.now >= *until;
                    if !run.is_written && (before == 0 || world.now > before + PATIENCE) {
                        world.send(self, Ask::Start(run.fence, place.1.clone(), run.start));
                        run.sent = world.now;
                    }
                    self.acts(world, &place, &run);
                    if is_over && run.is_resident {
                        run.reply(world, &place);
                    } else if is_over {
                        let failed =
                            Outcome::Failed { error: "by chance".into(), pause: None, for_good: false };
                        let outcome = if world.draw(6) == 0 { failed } else { Outcome::Done(Vec::new()) };
                        run.report(&place, outcome);
                    }
                }
            }
            self.runs.insert(place, run);
        }
    }

    /// A handler does something that others can see.
    fn acts(&self, world: &mut World, place: &Place, run: &Run) {
        let result =
            only_owners_act::who_acts_may(world, self, (run.fence, &place.1, run.start), run.is_written);
        world.hold(result.and_then(|()| leases_end::has_lease(world, self)));
    }

    /// An answer has come.
    pub(super) fn hear(&mut self, world: &mut World, message: Message, answer: Answer) {
        let now = self.clock(world.now);
        if message.life != self.id {
            return;
        }
        match (message.ask, answer) {
            (Ask::Renew(_), Answer::Done) => {
                self.renewed = self.renewed.max(message.asked.1);
                self.life.renewed(message.asked.0);
            }
            (Ask::Look, Answer::Counts(counts)) => {
                for (node, beat) in self.life.see(&counts, now) {
                    world.send(self, Ask::Evict(node, beat));
                }
            }
            (Ask::Renew(_), Answer::Refused(_)) if self.renewed > 0 => self.die(world),
            (Ask::Renew(_), Answer::Refused(_)) => self.joined = false, // asked before it was known
            (Ask::Start(fence, id, start), answer) => self.started(world, (fence, id, start), &answer),
            (Ask::Finish(fence, id, start, _), _) => self.reported(world, &(fence.slot, id), fence, start),
            (Ask::Accept(fence, id, start, turn, _), answer) => {
                let place = (fence.slot, id);
                match self.runs.get_mut(&place).filter(|run| run.is(fence, start)) {
                    Some(run) if turn.end().is_none() && matches!(answer, Answer::Done) => {
                        let is_this = run.turn.as_ref().is_some_and(|current| current.number == turn.number);
                        if is_this {
                            (run.step, run.turn) = (Step::Idle, None);
                        }
                    }
                    _ => self.reported(world, &place, fence, start),
                }
            }
            _ => {}
        }
    }

    /// It was taken for dead: it begins a new life.
    fn die(&mut self, world: &mut World) {
        world.saw("reborn");
        for action in self.holding.stop() {
            self.act(world, action);
        }
        self.id = world.draw(u64::MAX);
        self.holding.reborn(self.id);
        self.life = Life::new(LEASE);
        (self.joined, self.renewed) = (false, 0);
    }

    fn started(&mut self, world: &mut World, (fence, id, start): (Fence, JobId, u64), answer: &Answer) {
        let place = (fence.slot, id);
        let Some(run) = self.runs.get_mut(&place).filter(|run| run.is(fence, start)) else { return };
        let is_starting = matches!(run.step, Step::Starting);
        if !is_starting && (run.is_written || !matches!(run.step, Step::Working(_))) {
            return;
        }
        let Answer::Refused(why) = answer else {
            run.is_written = true;
            if is_starting {
                run.step =
                    if run.is_resident { Step::Idle } else { Step::Working(world.now + world.draw(250)) };
            }
            return;
        };
        self.runs.remove(&place);
        if matches!(why, super::super::Refused::Limited { .. }) {
            world.saw("limited");
        }
        if let Some(record) = world.store.job(place.0, &place.1).filter(|_| self.holding.may_start(place.0)) {
            self.queue.refused(&place, record, why);
        }
    }

    /// The store knows how a run has ended, or that it does not count.
    fn reported(&mut self, world: &World, place: &Place, fence: Fence, start: u64) {
        if self.runs.get(place).is_some_and(|run| run.is(fence, start)) {
            self.runs.remove(place);
            if let Some(record) = world.store.job(place.0, &place.1).filter(|_| self.follows(place)) {
                self.queue.put(place, record);
            }
        }
    }
}

impl Run {
    fn new(fence: Fence, record: &Record) -> Self {
        // A start that was asked for in this epoch and never heard of is asked for again.
        let start = match record.state {
            State::Running(token, _) if token.epoch == fence.epoch => token.start,
            _ => record.starts + 1,
        };
        let is_resident = record.spec.work == Work::Resident;
        let (step, sent, state, turn) = (Step::Starting, 0, None, None);
        Self { fence, start, step, sent, is_resident, is_written: false, state, turn, draining: false }
    }

    fn is(&self, fence: Fence, start: u64) -> bool {
        self.fence == fence && self.start == start
    }

    fn report(&mut self, place: &Place, outcome: Outcome) {
        self.step = Step::Reporting(Ask::Finish(self.fence, place.1.clone(), self.start, outcome));
        self.sent = 0;
    }

    /// A resident gets what waits for it.
    fn next_turn(&mut self, world: &mut World, place: &Place) {
        let inbox = world.store.part(place.0).and_then(|part| part.inboxes.get(&place.1));
        if let Some(turn) = inbox.and_then(|inbox| inbox.turn(self.state.is_none(), self.draining, 5)) {
            self.turn = Some(turn);
            self.step = Step::Working(world.now + world.draw(200));
        }
    }

    /// A resident has worked through a turn: it knows the last letter, and each must follow on the one before.
    fn reply(&mut self, world: &mut World, place: &Place) {
        let Some(turn) = self.turn.clone() else { return };
        let number = |bytes: &[u8]| String::from_utf8_lossy(bytes).parse::<u64>().expect("a number");
        let start = turn.start.clone().flatten().map_or(0, |checkpoint| number(&checkpoint));
        let mut last = self.state.unwrap_or(start);
        for (_, _, letter) in &turn.letters {
            if let Letter::Notify(bytes) = letter {
                world.hold(order_is_kept::letters_come_in_order(last, number(bytes)));
                last = number(bytes);
            }
        }
        self.state = Some(last);
        let reply = Reply { checkpoint: Some(last.to_string().into_bytes()), answers: Vec::new() };
        self.step = Step::Reporting(Ask::Accept(self.fence, place.1.clone(), self.start, turn, reply));
        self.sent = 0;
    }
}
