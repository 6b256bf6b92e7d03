//! The store, the lines to it, the work that is asked for, and what goes wrong.

use std::collections::{BTreeMap, BTreeSet};

use super::super::assign::slot_of;
use super::super::backlog::Change;
use super::super::fence::Fence;
use super::super::holding::Moving;
use super::super::job::{Kind, Kinds, Outcome, Phase, Spec, Token, Work};
use super::super::limit::{self, Limit};
use super::super::member::Member;
use super::super::resident::{Letter, Reply, Turn};
use super::super::retry::Retry;
use super::super::schedule::{CatchUp, Overlap, Rule, Schedule};
use super::super::slot::Table;
use super::super::store::{Part, Store};
use super::super::zone::Zone;
use super::super::{JobId, NodeId, Refused, SlotId};
use super::invariants::{
    self, ended_jobs_stay_ended, jobs_end, limits_hold, order_is_kept, slots_stay, writes_are_fenced,
};
use super::node::Node;
use crate::hash::mix;

pub(super) const LEASE: u64 = 1_000;
/// The longest time between two looks of a node at the table. A real one is told of changes.
pub(super) const LOOK: u64 = 150;
pub(super) const SLOTS: SlotId = 8;
pub(super) const GROUP: &str = "workers";
/// When the last fault is over, and when all has to be done at the latest.
pub(super) const QUIET: u64 = 6_000;
const END: u64 = 30_000;
/// For how long nothing may move when all is done.
const CALM: u64 = 800;
pub(super) const MOVING: Moving = Moving { drain_time: 150, max_moves: 2 };
const PERIOD: u64 = 500;

/// What a node asks of the store.
#[derive(Clone, Debug)]
pub(super) enum Ask {
    Join(Kinds),
    Renew(u64),
    Look,
    Evict(NodeId, u64),
    Retire,
    Leave,
    Claim(SlotId, (u64, u64)),
    Drain(Fence, Option<NodeId>),
    Release(Fence),
    Start(Fence, JobId, u64),
    Finish(Fence, JobId, u64, Outcome),
    Accept(Fence, JobId, u64, Turn, Reply),
    Orphan(Fence, JobId, Token),
    Tick(Fence, String),
}

impl Ask {
    /// The right with which it writes for a job.
    const fn fence(&self) -> Option<Fence> {
        match self {
            Self::Start(fence, ..)
            | Self::Finish(fence, ..)
            | Self::Accept(fence, ..)
            | Self::Orphan(fence, ..)
            | Self::Tick(fence, _) => Some(*fence),
            _ => None,
        }
    }
}

/// What it hears.
#[derive(Clone, Debug)]
pub(super) enum Answer {
    Done,
    Counts(Vec<(NodeId, u64)>),
    Refused(Refused),
}

/// Something on its way between a node and the store.
#[derive(Clone, Debug)]
pub(super) struct Message {
    pub(super) node: usize,
    /// In which of its lives.
    pub(super) life: NodeId,
    /// When it was sent, by the node's clock and by the true one.
    pub(super) asked: (u64, u64),
    pub(super) ask: Ask,
}

#[derive(Debug)]
enum Event {
    Turn(usize),
    Arrive(Message),
    Answer(Message, Answer),
    Fault(usize, u64),
    Task(u64),
    Letter(u64),
    Stop,
    Haste,
    /// Whether all is done.
    Look,
}

type Plan = Vec<Option<NodeId>>;

/// A pool that is simulated.
pub(super) struct World {
    pub(super) now: u64,
    pub(super) store: Store,
    pub(super) steps: u64,
    /// What was changed, for copies to follow.
    pub(super) changed: Vec<(SlotId, JobId)>,
    /// What promise was broken first.
    pub(super) broken: Option<String>,
    /// How often things happened.
    pub(super) seen: BTreeMap<&'static str, u64>,
    /// Failures that handlers have reported, by job.
    pub(super) failures: BTreeMap<JobId, u32>,
    /// Jobs that have ended.
    pub(super) ended: BTreeSet<JobId>,
    /// The last job of each key that has ended.
    pub(super) order: BTreeMap<String, u64>,
    chance: u64,
    events: BTreeMap<(u64, u64), Event>,
    nodes: Vec<Option<Node>>,
    /// Who should own what, by the kinds of who asks, and for which members that is so.
    plans: Vec<(Kinds, Plan)>,
    planned: Vec<(NodeId, bool)>,
    /// Who should own and who owned what when all was done.
    calm: Option<(Plan, Table)>,
    is_done: bool,
    /// Whether nodes have different handlers.
    pub(super) is_mixed: bool,
    tells: bool,
}

impl World {
    /// One in which things go wrong.
    pub(super) fn new(seed: u64, tells: bool) -> Self {
        let mut world = Self::calm(seed, tells);
        world.is_mixed = seed.is_multiple_of(3);
        if world.is_mixed {
            for node in world.nodes.iter_mut().flatten() {
                node.kinds = kinds([&["task", "feed"][..], &["tick"], &["task", "tick"]][node.at % 3]);
            }
        }
        for node in 0..world.nodes.len() {
            for _ in 0..world.draw(4) {
                let (at, how) = (800 + world.draw(QUIET - 3_300), world.draw(u64::MAX));
                world.at(at, Event::Fault(node, how));
            }
            let at = 800 + world.draw(QUIET - 800);
            world.at(at, Event::Haste);
        }
        world
    }

    /// One in which nothing goes wrong by itself.
    pub(super) fn calm(seed: u64, tells: bool) -> Self {
        let mut store = Store::new(SLOTS);
        store.open(SLOTS, GROUP).expect("a new pool");
        store.set_limit(&limit::tenant("small"), Limit { running: Some(2), ..Limit::default() });
        let mut world = Self {
            now: 0,
            store,
            steps: 0,
            changed: Vec::new(),
            broken: None,
            seen: BTreeMap::new(),
            failures: BTreeMap::new(),
            ended: BTreeSet::new(),
            order: BTreeMap::new(),
            chance: mix(seed + 1),
            events: BTreeMap::new(),
            nodes: Vec::new(),
            plans: Vec::new(),
            planned: Vec::new(),
            calm: None,
            is_done: false,
            is_mixed: false,
            tells,
        };
        world.prepare();
        world
    }

    /// Lays out what is to happen.
    fn prepare(&mut self) {
        for _ in 0..3 + self.draw(3) {
            let at = self.draw(200);
            self.join(at);
        }
        for number in 0..40 {
            let at = self.draw(QUIET);
            self.at(at, Event::Task(number));
        }
        for number in 1..30 {
            self.at(number * 200, Event::Letter(number));
        }
        let at = 1_000 + self.draw(4_000);
        self.at(at, Event::Stop);
        self.at(QUIET + 1_000, Event::Look);
        for (slot, key) in [(1, "feed"), (2, "short")] {
            let spec = Spec { key: Some(key.into()), work: Work::Resident, ..spec("feed") };
            self.add(slot, key, spec);
        }
        let job = spec("tick");
        let schedule = Schedule::new(0, Rule::Every { period: PERIOD, from: 1_000 }, &Zone::UTC, job);
        let schedule = Schedule { catch_up: CatchUp::All, overlap: Overlap::Allow, ..schedule };
        self.store.set_schedule(3, "tick", schedule).expect("a new schedule");
    }

    /// A number below `below`.
    pub(super) fn draw(&mut self, below: u64) -> u64 {
        self.chance = self.chance.wrapping_add(0x9e37_79b9_7f4a_7c15);
        mix(self.chance) % below.max(1)
    }

    pub(super) fn saw(&mut self, what: &'static str) {
        *self.seen.entry(what).or_insert(0) += 1;
    }

    /// What went wrong first is what counts.
    pub(super) fn hold(&mut self, result: Result<(), String>) {
        if let Err(why) = result
            && self.broken.is_none()
        {
            self.broken = Some(format!("at {}: {why}", self.now));
        }
    }

    pub(super) fn tell(&self, what: impl FnOnce() -> String) {
        if self.tells {
            println!("{:>6} {}", self.now, what());
        }
    }

    fn at(&mut self, time: u64, event: Event) {
        self.steps += 1;
        self.events.insert((time.max(self.now), self.steps), event);
    }

    pub(super) fn join(&mut self, at: u64) {
        self.join_with(at, kinds(&["task", "feed", "tick"]));
    }

    fn join_with(&mut self, at: u64, kinds: Kinds) {
        let (id, clock) = (self.draw(u64::MAX), (self.draw(1 << 40), 960 + self.draw(80)));
        let node = Node::new(self.nodes.len(), id, clock, kinds);
        self.at(at, Event::Turn(self.nodes.len()));
        self.nodes.push(Some(node));
    }

    /// Runs to the end, or until a promise is broken.
    pub(super) fn run(&mut self) -> Result<(), String> {
        while !self.is_over()? {
            let Some(((now, _), event)) = self.events.pop_first() else { break };
            self.now = now;
            self.happen(event);
        }
        invariants::at_the_end(self, self.now - CALM, PERIOD)
    }

    /// Runs until this is so, or for `most` milliseconds. Gives how long that took.
    pub(super) fn run_until(&mut self, most: u64, is_so: impl Fn(&Self) -> bool) -> Result<u64, String> {
        let start = self.now;
        while !is_so(self) && self.now < start + most {
            let Some(((now, _), event)) = self.events.pop_first() else { break };
            self.now = now;
            self.happen(event);
        }
        self.broken.clone().map_or(Ok(self.now - start), Err)
    }

    /// Whether all has been done for a while, or should have been.
    fn is_over(&self) -> Result<bool, String> {
        self.broken.clone().map_or(Ok(self.is_done || self.now > END), Err)
    }

    /// Looks whether all is done, and whether it was so at the last look, with the same members.
    fn look(&mut self) {
        let is_done = jobs_end::everything_was_done(self).is_ok();
        let now_is = (self.plan(&Kinds::default()), self.store.table.clone());
        self.is_done = is_done && self.calm.as_ref().is_some_and(|(plan, _)| *plan == now_is.0);
        if !self.is_done {
            let is_settled = is_done && slots_stay::everyone_has_what_is_theirs(self).is_ok();
            self.calm = is_settled.then_some(now_is);
            self.at(self.now + CALM, Event::Look);
        }
    }

    /// A node is killed, and does not come back. Gives its id.
    pub(super) fn kill(&mut self, at: usize) -> NodeId {
        self.nodes[at].take().map_or(0, |node| node.id)
    }

    /// A node is told to leave, as by a deploy. Gives its id.
    pub(super) fn dismiss(&mut self, at: usize) -> NodeId {
        self.nodes[at].as_mut().map_or(0, |node| {
            node.leave();
            node.id
        })
    }

    /// Who owned which slot when all was done.
    pub(super) fn last_table(&self) -> Option<&Table> {
        self.calm.as_ref().map(|(_, table)| table)
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Turn(at) => {
                let Some(mut node) = self.nodes[at].take() else { return };
                let is_there = node.turn(self);
                if is_there {
                    let next = self.now + 60 + self.draw(LOOK - 60);
                    self.at(next.max(node.paused), Event::Turn(at));
                    self.nodes[at] = Some(node);
                } else if self.now < QUIET || self.is_mixed {
                    self.join_with(self.now + 300, node.kinds); // what left comes back as another
                }
            }
            Event::Arrive(message) => self.arrive(message),
            Event::Answer(message, answer) => {
                if let Some(mut node) = self.nodes[message.node].take() {
                    if node.paused > self.now {
                        self.at(node.paused, Event::Answer(message, answer));
                    } else {
                        node.hear(self, message, answer);
                    }
                    let at = node.at;
                    self.nodes[at] = Some(node);
                }
            }
            Event::Fault(at, how) => self.fault(at, how),
            Event::Task(number) => self.task(number),
            Event::Letter(number) => {
                for _ in 0..=self.draw(2) {
                    let letter = Letter::Notify(number.to_string().into_bytes());
                    let posted = self.store.post(self.now, (1, "feed"), &format!("letter-{number}"), letter);
                    self.hold(posted.map(drop).map_err(|why| format!("a letter was refused: {why:?}")));
                }
            }
            Event::Haste => self.haste(),
            Event::Look => self.look(),
            Event::Stop => {
                let stopped = self.store.post(self.now, (2, "short"), "stop", Letter::Stop);
                self.note(2, &stopped.unwrap_or_default());
            }
        }
    }

    /// Sends a request, which may be slow or lost, as may its answer.
    pub(super) fn send(&mut self, node: &Node, ask: Ask) {
        self.tell(|| format!("{} asks {ask:?}", node.at));
        let message = Message { node: node.at, life: node.id, asked: (node.clock(self.now), self.now), ask };
        let is_lost = node.cut > self.now || self.draw(60) == 0;
        if !is_lost || self.now > QUIET {
            let delay =
                if self.draw(40) == 0 && self.now < QUIET { self.draw(3_000) } else { 1 + self.draw(10) };
            self.at(self.now + delay, Event::Arrive(message));
        }
    }

    fn arrive(&mut self, message: Message) {
        let node = message.node;
        let answer = match self.apply(&message) {
            Ok(answer) => answer,
            Err(why) => {
                if why == Refused::Fenced {
                    self.saw("fenced");
                }
                Answer::Refused(why)
            }
        };
        self.tell(|| format!("{node} gets {answer:?} for {:?}", message.ask));
        let is_cut = self.nodes[node].as_ref().is_none_or(|node| node.cut > self.now);
        if !is_cut && (self.draw(60) != 0 || self.now > QUIET) {
            let at = self.now + 1 + self.draw(10);
            self.at(at, Event::Answer(message, answer));
        }
    }

    /// Does what a node asks for.
    fn apply(&mut self, Message { life, ask, .. }: &Message) -> Result<Answer, Refused> {
        let (now, life) = (self.now, *life);
        let (slot, changes) = match ask.clone() {
            Ask::Join(kinds) => {
                let groups = BTreeSet::from([GROUP.to_owned()]);
                let member = Member { beat: 0, weight: 1, groups, kinds, leaving: false };
                if !self.store.members.has(life) {
                    self.store.members.join(life, member);
                }
                return Ok(Answer::Done);
            }
            Ask::Renew(beat) => {
                self.store.members.renew(life, beat)?;
                return Ok(Answer::Done);
            }
            Ask::Look => return Ok(Answer::Counts(self.store.members.beats())),
            Ask::Evict(node, beat) => {
                self.store.members.evict(node, beat)?;
                self.saw("evicted");
                return Ok(Answer::Done);
            }
            Ask::Retire => {
                self.store.members.retire(life)?;
                return Ok(Answer::Done);
            }
            Ask::Leave => {
                self.store.members.leave(life);
                return Ok(Answer::Done);
            }
            Ask::Claim(slot, seen) => {
                self.store.claim(life, slot, seen)?;
                return Ok(Answer::Done);
            }
            Ask::Drain(fence, to) => {
                self.store.drain(fence, to, MOVING)?;
                self.saw("handed over");
                let result = slots_stay::few_slots_move_at_once(self);
                self.hold(result);
                return Ok(Answer::Done);
            }
            Ask::Release(fence) => {
                self.store.release(fence)?;
                self.saw("released");
                return Ok(Answer::Done);
            }
            Ask::Start(fence, id, start) => (fence.slot, self.store.start(now, fence, &id, start)?),
            Ask::Finish(fence, id, start, outcome) => {
                let is_failure = matches!(outcome, Outcome::Failed { .. });
                let before = self.store.job(fence.slot, &id).map_or(0, |record| record.reported);
                let chance = self.draw(u64::MAX);
                let mut changes = self.store.begun(now, fence, (&id, start))?;
                changes.extend(self.store.finish(now, fence, (&id, start), (outcome, chance))?);
                if is_failure && before != start {
                    *self.failures.entry(id).or_default() += 1;
                }
                (fence.slot, changes)
            }
            Ask::Accept(fence, id, start, turn, reply) => {
                (fence.slot, self.store.accept(now, fence, (&id, start), &turn, reply)?.1)
            }
            Ask::Orphan(fence, id, left) => {
                let changes = self.store.orphan(now, fence, &id, left)?;
                self.saw("orphaned");
                (fence.slot, changes)
            }
            Ask::Tick(fence, name) => (fence.slot, self.store.tick(now, fence, &name, &Zone::UTC)?),
        };
        if let Some(fence) = ask.fence().filter(|_| !changes.is_empty()) {
            self.hold(writes_are_fenced::was_current(self, fence));
        }
        self.note(slot, &changes);
        if matches!(ask, Ask::Start(..) | Ask::Orphan(..)) {
            let result = limits_hold::a_limit_is_kept(self);
            self.hold(result);
        }
        Ok(Answer::Done)
    }

    /// Jobs have changed: copies will hear of it.
    fn note(&mut self, slot: SlotId, changes: &[Change]) {
        for change in changes {
            self.changed.push((slot, change.id.clone()));
            self.hold(ended_jobs_stay_ended::holds_after(self, change));
            if change.to == Phase::Ended && self.ended.insert(change.id.clone()) {
                let result = order_is_kept::a_key_keeps_its_order(self, slot, &change.id);
                self.hold(result);
            }
        }
    }

    fn add(&mut self, slot: SlotId, id: &str, spec: Spec) {
        for _ in 0..=self.draw(2) {
            let added = self.store.add(self.now, slot, id, spec.clone());
            let (_, changes) = added.expect("there is room");
            self.note(slot, &changes);
        }
    }

    fn task(&mut self, number: u64) {
        let key = (self.draw(2) == 0).then(|| format!("key-{}", self.draw(7)));
        let name = key.clone().unwrap_or_else(|| number.to_string());
        let slot = slot_of(&name, &(0..SLOTS));
        let due = if key.is_none() && self.draw(4) == 0 { self.now + self.draw(2_000) } else { 0 };
        let tenant = if self.draw(3) == 0 { "small" } else { "large" }.into();
        self.add(slot, &format!("task-{number}"), Spec { key, tenant, due, ..spec("task") });
    }

    /// A task of a tenant, now.
    pub(super) fn add_task(&mut self, slot: SlotId, id: &str, tenant: &str) {
        self.add(slot, id, Spec { tenant: tenant.into(), ..spec("task") });
    }

    /// Nodes do not wait as they should: while a job runs, its owner gives the slot up, and all others claim it. The store has to refuse that.
    fn haste(&mut self) {
        let members: Vec<NodeId> = self.store.members.iter().map(|(node, _)| node).collect();
        for slot in 0..SLOTS {
            let Ok(&held) = self.store.table.slot(slot) else { continue };
            let Some(node) = held.owner().filter(|owner| members.contains(owner)) else { continue };
            let runs = |part: &Part| part.backlog.running().any(|(_, token)| token.epoch == held.epoch);
            if self.store.part(slot).is_some_and(runs) {
                self.saw("hasty");
                _ = self.store.release(Fence { node, slot, epoch: held.epoch });
                members
                    .iter()
                    .filter(|other| **other != node)
                    .for_each(|other| _ = self.store.claim(*other, slot, (held.epoch, 0)));
            }
        }
    }

    /// Something goes wrong with a node.
    fn fault(&mut self, at: usize, how: u64) {
        let (now, long) = (self.now, 100 + mix(how) % 2_400);
        let Some(node) = &mut self.nodes[at] else { return };
        let what = match how % 6 {
            0 | 1 => {
                node.paused = now + long;
                "is paused"
            }
            2 => {
                node.cut = now + long;
                "is cut off"
            }
            3 => {
                node.leave();
                "leaves"
            }
            4 => {
                let kinds = node.kinds.clone();
                self.nodes[at] = None;
                self.join_with(now + long, kinds);
                "is killed"
            }
            _ => {
                for node in self.nodes.iter_mut().flatten() {
                    node.cut = now + long;
                }
                "and all others are cut off"
            }
        };
        self.tell(|| format!("{at} {what} for {long}"));
    }

    /// Who should own each slot, as a node with these kinds sees it. It is computed when the members have changed.
    pub(super) fn plan(&mut self, kinds: &Kinds) -> Plan {
        let members: Vec<(NodeId, bool)> =
            self.store.members.iter().map(|(node, member)| (node, member.leaving)).collect();
        if self.planned != members {
            (self.planned, self.plans) = (members, Vec::new());
        }
        if let Some((_, plan)) = self.plans.iter().find(|(known, _)| known == kinds) {
            return plan.clone();
        }
        let plan = self.store.plan(kinds, None);
        self.plans.push((kinds.clone(), plan.clone()));
        plan
    }

    /// The same, as this node sees it.
    pub(super) fn plan_of(&mut self, node: Option<NodeId>) -> Plan {
        let member = self.store.members.iter().find(|(id, _)| Some(*id) == node);
        let kinds = member.map(|(_, member)| member.kinds.clone()).unwrap_or_default();
        self.plan(&kinds)
    }
}

fn kinds(names: &[&str]) -> Kinds {
    Kinds(names.iter().map(|name| ((*name).to_owned(), (0, 0))).collect())
}

fn spec(kind: &str) -> Spec {
    let retry = Retry { limit: 50, first: 50, longest: 400, crashes: 50, ..Retry::default() };
    Spec { kind: Kind { name: kind.into(), version: 0 }, retry, ..Spec::default() }
}
