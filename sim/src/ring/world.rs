//! The world of a ring: seats with their processes, the lines between them, and the order of events.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, VecDeque};

use bytes::Bytes;
use ponos::model::hash::stable;
use ponos::model::ring::PeerId;
use ponos::model::ring::commands::stateful::Mode;
use ponos::model::ring::data::record::{Key, Record};
use ponos::model::ring::data::stamp::{Stamp, Version};
use ponos::model::ring::data::store::Partition;
use ponos::model::ring::membership::layout::Member;
use ponos::model::ring::membership::placement::Seat as Name;
use ponos::model::ring::message::{Body, Message};
use ponos::model::ring::peer::{FLUSH, Input, Moment, Output, Peer, Rules, TICK};
use ponos_test_support::Chance;

use super::case::{Applications, Beginning, Case};
use super::disk::{Disk, Twin};
use super::fault::Fault;
use super::history::{EPOCH, History, SKEW, describe};
use super::mail::without_padding;
use super::mixed::{self, FIRST_CALL, KEY_PAUSE_MS, SWAP_COMMAND};
use super::net::Net;
use super::outage::Outage;
use super::player::{Players, name};
use super::probes::{EVERY, LATE};
use super::registry::{CALLS, Registry};
use super::wire;

/// When clients begin: there is a ring by then, if nothing goes wrong.
const START: u64 = 4_000;

/// How long a peer may take to start from its disk, if it hears the others.
const RESTORE_MS: u64 = 3_000;

/// What is told of a run while it goes on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Story {
    /// Whether faults, processes and views are told.
    pub is_told: bool,
    /// The key of which each change at a peer is told.
    pub key: Option<u64>,
}

/// What is to happen at a time.
#[derive(Debug)]
pub(super) enum Event {
    /// For the process of a seat, by the number of its start.
    Tick(usize, u64),
    /// An encoded message to a process, or to whatever runs in the seat.
    Message(usize, Option<PeerId>, PeerId, Bytes),
    /// An input for the process of a seat, by the number of its start.
    Input(usize, u64, Input),
    /// Applications do something.
    Act,
    Fault(Fault),
    /// A process begins in a seat, unless one runs there.
    Begin(usize),
    /// The grace period of this process has ended.
    Kill(usize, PeerId),
    /// A client makes its next call, or gives up the one that it waits for.
    Next(usize),
    GiveUp(u64),
    /// The [`mixed`] client takes a new key, makes its next call, or gives one up.
    BeginSequence,
    NextAccess,
    AccessTimeout(u64),
    /// Faults that wait are looked at.
    Look,
    /// The disk of a seat ends a commit of the process with this number of starts.
    Flushed(usize, u64),
    /// A disk that was not mounted is back.
    Mount(usize),
    /// All processes call the registry.
    Report,
}

struct Timed(u64, u64, Event);

impl PartialEq for Timed {
    fn eq(&self, other: &Self) -> bool {
        (self.0, self.1) == (other.0, other.1)
    }
}
impl Eq for Timed {}
impl PartialOrd for Timed {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for Timed {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (self.0, self.1).cmp(&(other.0, other.1))
    }
}

/// What a partition holds, without deleted and expired keys: each owner forgets them in its own time.
fn values(partition: &Partition, now: Stamp) -> Vec<(Key, Version)> {
    let values = partition.iter().filter(|held| held.gone_since(now).is_none());
    values.map(|held| (Key::copy_from_slice(held.key()), held.rank().0)).collect()
}

/// What a peer has for a key.
pub(super) fn held(peer: &Peer, key: u64) -> Option<Record> {
    peer.partitions().values().find_map(|held| held.get(&name(key)))
}

/// A place for a process.
#[derive(Default)]
pub(super) struct Seat {
    pub(super) peer: Option<Peer>,
    pub(super) life: PeerId,
    pub(super) starts: u64,
    /// What a killed process had, for the next one.
    saved: Option<Peer>,
    pub(super) paused: u64,
    pub(super) ahead: i64,
    /// When its monotonic clock was zero.
    pub(super) booted: u64,
    pub(super) disk: Option<Disk>,
    pub(super) is_damaged: bool,
    /// Its real disk, while that is not mounted.
    pub(super) unmounted: Option<Disk>,
    /// A copy of its disk, and when that was made.
    pub(super) backup: Option<(u64, Disk)>,
    pub(super) twin: Option<Twin>,
    /// How long it stays empty when its process has left.
    rest: u64,
    leaves: bool,
}

/// Lets a test play the programs, and choose the faults. Messages take no time then.
pub(super) struct Script {
    /// Which messages are taken off the network, beside those to a paused seat.
    pub(super) intercepts: fn(&Body) -> bool,
    /// Those messages, with the seats of their senders and receivers.
    pub(super) intercepted: Vec<(usize, usize, Message)>,
    /// The outputs for the programs, with their seats.
    pub(super) outputs: Vec<(usize, Output)>,
}

pub(super) struct World {
    pub(super) now: u64,
    events: BinaryHeap<Reverse<Timed>>,
    count: u64,
    pub(super) seats: Vec<Seat>,
    pub(super) rules: Rules,
    beginning: Beginning,
    pub(super) lists: bool,
    pub(super) has_siblings: bool,
    pub(super) has_sloppy_majorities: bool,
    /// Whether each process has a name of its own.
    has_pod_names: bool,
    disks_from: Option<u64>,
    follows_wall: bool,
    /// Until when all processes are down, so that nothing has to be played.
    pub(super) dark_until: u64,
    /// Whether a disk was lost, and the ring has not been complete since.
    pub(super) lacks_disk: bool,
    pub(super) has_leases: bool,
    pub(super) has_tiers: bool,
    without_relays: Vec<usize>,
    pub(super) registry: Registry,
    pub(super) lives: BTreeMap<PeerId, usize>,
    last_life: PeerId,
    pub(super) net: Net,
    /// For applications.
    pub(super) chance: Chance,
    applications: Applications,
    pub(super) active: u64,
    /// Faults that wait until all is well.
    pub(super) waiting: VecDeque<Fault>,
    pub(super) players: Players,
    pub(super) history: History,
    pub(super) story: Story,
    pub(super) script: Option<Script>,
}

impl World {
    pub(super) fn new(case: &Case, story: Story) -> Self {
        let mut chance = Chance::new(case.seed ^ 0x51_4e6);
        let net = Net::new(case.seats, chance.branch());
        let players = Players::new(case.clients, chance.branch());
        let seats = (0..case.seats).map(|_| Seat::default()).collect();
        let mut world = Self {
            now: 0,
            events: BinaryHeap::new(),
            count: 0,
            seats,
            rules: case.rules,
            beginning: case.beginning,
            lists: case.lists,
            has_siblings: case.has_siblings,
            has_sloppy_majorities: case.has_sloppy_majorities,
            has_pod_names: case.loses_pods(),
            disks_from: case.disks_from,
            follows_wall: case.follows_wall,
            dark_until: 0,
            lacks_disk: false,
            has_leases: case.has_leases,
            has_tiers: case.has_tiers,
            without_relays: case.without_relays.clone(),
            registry: Registry::default(),
            lives: BTreeMap::new(),
            last_life: 0,
            net,
            chance,
            applications: case.applications,
            active: case.active,
            waiting: VecDeque::new(),
            players,
            history: History::default(),
            story,
            script: None,
        };
        for seat in 0..case.seats {
            let late = if seat < case.founders { 0 } else { 5_000 };
            world.at(late + 11 * seat as u64, Event::Begin(seat));
        }
        if let Beginning::Apart(until) = case.beginning {
            world.suffer(Fault::Split((0..case.seats / 2).collect(), until));
        }
        case.faults.iter().for_each(|(at, fault)| world.at(*at, Event::Fault(fault.clone())));
        (0..case.clients).for_each(|client| world.at(START + 13 * client as u64, Event::Next(client)));
        world.at(1_000, Event::Look);
        world.net.has_stragglers = case.applications != Applications::Planned;
        match case.applications {
            Applications::None => {}
            Applications::Faulty | Applications::Planned => world.at(START, Event::Act),
            Applications::Mixed => world.at(KEY_PAUSE_MS, Event::BeginSequence),
        }
        if case.has_registry {
            world.at(0, Event::Report);
        }
        world
    }

    pub(super) fn member(&mut self, seat: usize) -> Member {
        self.last_life += 1;
        self.lives.insert(self.last_life, seat);
        self.seats[seat].life = self.last_life;
        let name =
            if self.has_pod_names { format!("pod {}", self.last_life) } else { format!("seat {seat}") };
        let name = stable(name.as_bytes());
        Member { id: self.last_life, seat: Name { name, weight: 1, zone: seat as u64 % 3 } }
    }

    pub(super) const fn rules_of(&self, seat: usize) -> Rules {
        let min_members = match self.beginning {
            Beginning::Together => self.rules.min_members,
            Beginning::First if seat > 0 => usize::MAX,
            Beginning::First | Beginning::Apart(_) => 1,
        };
        Rules { min_members, ..self.rules }
    }

    pub(super) fn at(&mut self, at: u64, event: Event) {
        self.count += 1;
        self.events.push(Reverse(Timed(at, self.count, event)));
    }

    /// Has everything happen until a time.
    pub(super) fn run(&mut self, until: u64) {
        while self.events.peek().is_some_and(|Reverse(Timed(at, ..))| *at <= until) {
            let Some(Reverse(Timed(at, _, event))) = self.events.pop() else { break };
            self.now = at;
            self.happen(event);
        }
        self.now = until;
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Message(..) if self.now < self.dark_until => {}
            // It is from the last process on the same disk. The driver drops it too.
            Event::Message(seat, _, from, _) if from == self.seats[seat].life => {}
            _ if self.now < self.dark_until => self.at(self.dark_until, event),
            Event::Tick(seat, start)
                if self.seats[seat].starts == start && self.seats[seat].peer.is_some() =>
            {
                self.step(seat, Input::Tick);
                self.step_twin(seat, Input::Tick);
                self.at(self.now + TICK, event);
            }
            Event::Message(seat, life, from, bytes)
                if life.is_none_or(|life| self.seats[seat].life == life) =>
            {
                let paused = self.seats[seat].paused;
                if self.now < paused {
                    return self.at(paused, Event::Message(seat, life, from, bytes));
                }
                let Some(message) = self.unless_for_twin(seat, from, wire::decode(bytes)) else { return };
                if let Body::Write(_, _, record)
                | Body::PinnedWrite(_, _, record)
                | Body::TryWrite(_, _, record, _) = message.body.content()
                    && !matches!(message.body, Body::Relay(..))
                {
                    self.history.probes.delivered.insert((record.version, self.seats[seat].life));
                }
                self.step(seat, Input::Message(from, message));
            }
            Event::Input(seat, ..) if self.now < self.seats[seat].paused => self.at(self.now + TICK, event),
            Event::Input(seat, start, input) if self.seats[seat].starts == start => self.step(seat, input),
            Event::Act if self.now < self.active => {
                self.call_commands();
                self.send_or_announce();
                let pause = self.chance.below(60);
                self.at(self.now + pause, Event::Act);
            }
            Event::Kill(seat, life) if self.seats[seat].life == life && self.seats[seat].peer.is_some() => {
                self.reach("leave timed out");
                self.wipe(seat, 1_000);
            }
            Event::Tick(..) | Event::Kill(..) | Event::Message(..) | Event::Input(..) | Event::Act => {}
            Event::Fault(fault) => self.suffer(fault),
            Event::Flushed(seat, start) => self.end_commit(seat, start),
            Event::Mount(seat) => self.mount(seat),
            Event::Begin(seat) => self.begin(seat),
            Event::Next(client) => self.next_call(client),
            Event::GiveUp(call) => self.give_up(call),
            // The copies can converge only when nobody writes.
            Event::BeginSequence | Event::NextAccess if self.now >= self.active => {}
            Event::BeginSequence => self.begin_sequence(),
            Event::NextAccess => self.next_access(),
            Event::AccessTimeout(call) => self.end_access(call, None),
            Event::Report => {
                self.report();
                self.at(self.now + CALLS, Event::Report);
            }
            Event::Look => {
                self.sample();
                self.look();
            }
        }
    }

    /// What the clocks of a seat show.
    pub(super) fn moment(&self, seat: usize) -> Moment {
        let Seat { booted, ahead, .. } = self.seats[seat];
        Moment { here: self.now - booted, wall: (EPOCH + self.now).saturating_add_signed(ahead) }
    }

    /// The ring's time, as the process of a seat has it.
    pub(super) fn time(&mut self, seat: usize) -> u64 {
        let moment = self.moment(seat);
        self.seats[seat].peer.as_mut().map_or(moment.wall, |peer| peer.time(moment))
    }

    /// Has a process take in something, and does what it says.
    pub(super) fn step(&mut self, seat: usize, input: Input) {
        let (now, moment) = (self.now, self.moment(seat));
        let cause = self.cause(seat, &input);
        let place = &mut self.seats[seat];
        let Some(peer) = place.peer.as_mut().filter(|_| now >= place.paused) else { return };
        let before = peer.view().map(|view| view.id());
        let watched = self.story.key.map(|key| (key, format!("{input:?}"), held(peer, key)));
        let last = peer.now();
        let mut outputs = peer.step(moment, input);
        if self.story.is_told && peer.now().time.abs_diff(last.time) > SKEW {
            let ahead = peer.now().time.wrapping_sub(EPOCH + now).cast_signed();
            eprintln!("{now:>8} the time of peer {} is {ahead} ms ahead", place.life);
        }
        if let Some((key, cause, had)) = watched.filter(|(key, _, had)| *had != held(peer, *key)) {
            eprintln!("{now:>8} peer {} has {:?}, not {had:?}, by {cause:.100}", place.life, held(peer, key));
        }
        let (life, view) = (place.life, peer.view().cloned());
        if let Some(view) = view.as_ref().filter(|_| before.is_none()) {
            self.history.reported.entry(life).or_default().extend(view.losses().keys());
        }
        let new_view = view.filter(|view| before != Some(view.id()));
        if new_view.is_some() {
            self.note_new_view(seat);
        }
        if let Some(view) = new_view
            && self.history.turned(life, &view)
        {
            self.history.view_times.push(now);
            self.tell(|| format!("peer {life} is the first one in view {}", describe(&view)));
        }
        if let Some(save) = outputs.pop_if(|output| matches!(output, Output::Save(..))) {
            self.carry_out(seat, life, save);
        }
        self.audit(seat, &cause, &outputs);
        outputs.into_iter().for_each(|output| self.carry_out(seat, life, output));
    }

    pub(super) fn carry_out(&mut self, seat: usize, life: PeerId, output: Output) {
        match output {
            Output::Send(to, message) | Output::SendSoon(to, message) => {
                if let Some(other) = self.lives.get(&to).copied() {
                    self.send(seat, other, Some(to), message);
                }
            }
            Output::Announce(message) => {
                for other in (0..self.seats.len()).filter(|other| *other != seat) {
                    self.send(seat, other, None, message.clone());
                }
            }
            Output::Save(batch, entries) => self.save(seat, batch, entries),
            output if let Some(script) = &mut self.script => script.outputs.push((seat, output)),
            Output::Reply(call @ FIRST_CALL.., result) => {
                let value =
                    result.map(|done| done.record.and_then(|record| record.value).unwrap_or_default());
                self.end_access(call, value.ok());
            }
            Output::Applied(answer) if answer.call >= FIRST_CALL => {
                self.end_access(answer.call, answer.ending.ok());
            }
            Output::Step(step) if step.command == SWAP_COMMAND => {
                self.later(self.now, seat, mixed::swap(step));
            }
            Output::Reply(call, result) => self.replied(call, result),
            Output::Step(step) => self.run_step(seat, step),
            Output::Applied(answer) => self.applied(answer),
            Output::FlushSoon => self.later(self.now + FLUSH, seat, Input::Flush),
            Output::Notice(from, notice) => self.notice(life, from, notice),
            // No client of the simulation has commands without state, or waits for capacity.
            Output::Results(..) | Output::Run { .. } | Output::Progress => {}
            Output::Lost(partitions) => self.history.reported.entry(life).or_default().extend(partitions),
            Output::ChangedRings(_) => self.reach("changed rings"),
            Output::Left | Output::Over | Output::ClockWasAhead | Output::Outranked(_) | Output::Stale => {
                if matches!(output, Output::Stale) {
                    self.reach("stale");
                }
                if matches!(output, Output::Left) {
                    self.history.probes.left = self.now;
                }
                let rests = matches!(output, Output::Left) && self.now < self.active;
                let rest = if rests { self.seats[seat].rest } else { 100 };
                self.reach(if matches!(output, Output::Left) { "left" } else { "over" });
                self.tell(|| format!("seat {seat} ({life}): {output:?}"));
                self.registry.ended.insert(life, self.now);
                self.forget_memory(seat);
                self.at(self.now + rest, Event::Begin(seat));
            }
        }
    }

    /// Encodes a message, and puts it on the line to a seat: for one process, or for whichever runs there.
    pub(super) fn send(&mut self, from: usize, to: usize, receiver: Option<PeerId>, message: Message) {
        let is_relayed = matches!(message.body, Body::Relay(..) | Body::Relayed(..));
        if is_relayed && [from, to].iter().any(|seat| self.without_relays.contains(seat)) {
            return;
        }
        let arrivals = match &mut self.script {
            Some(script) if (script.intercepts)(&message.body) || self.now < self.seats[to].paused => {
                // The test decides whether it ever arrives.
                return script.intercepted.push((from, to, message));
            }
            Some(_) => vec![self.now],
            None => self.net.arrivals(from, to, self.now),
        };
        let message = if self.follows_wall { wire::before_own_time(message) } else { message };
        // A real connection leads to an address. That matters for the marks of disks.
        let is_for_address = self.disks_from.is_some() && matches!(message.body, Body::Beat(..));
        let receiver = receiver.filter(|_| !is_for_address);
        let bytes = wire::encode(without_padding(message));
        for at in arrivals {
            self.at(at, Event::Message(to, receiver, self.seats[from].life, bytes.clone()));
        }
    }

    /// A process begins: with what the last one had, if that is kept, or else as a new one.
    fn begin(&mut self, seat: usize) {
        if self.seats[seat].peer.is_some() {
            return;
        }
        let peer = if let Some(mut peer) = self.seats[seat].saved.take() {
            peer.restart();
            peer
        } else if self.disks_from.is_some_and(|from| self.now >= from) {
            self.peer_from_disk(seat)
        } else {
            Peer::new(self.member(seat), self.rules_of(seat))
        };
        self.seats[seat].peer = Some(peer);
        self.seats[seat].paused = self.now;
        self.seats[seat].starts += 1;
        let is_restoring = self.seats[seat].peer.as_ref().is_some_and(Peer::is_restoring);
        self.note_outage(seat, self.now + if is_restoring { RESTORE_MS } else { 1 });
        match self.applications {
            Applications::None => {}
            Applications::Faulty | Applications::Planned => self.define_steps(seat),
            Applications::Mixed => self.step(seat, Input::Define(SWAP_COMMAND, Some(Mode::Exact))),
        }
        let life = self.seats[seat].life;
        self.tell(|| format!("seat {seat} ({life}) begins"));
        self.at(self.now, Event::Tick(seat, self.seats[seat].starts));
    }

    fn suffer(&mut self, fault: Fault) {
        if self.now >= self.active {
            return;
        }
        self.tell(|| format!("{fault:?}"));
        let (now, all) = (self.now, 0..self.seats.len());
        // Only peers that hear the original can tell a twin from a restart.
        self.seats.iter_mut().for_each(|seat| seat.twin = None);
        match fault {
            Fault::Loss(percent, time) => {
                self.net.lose(percent, now + time);
                self.history.outages.push(Outage { from: None, to: None, time: now..now + time });
            }
            Fault::Slow(most, time) => {
                self.net.slow_down(most, now + time);
                self.history.outages.push(Outage { from: None, to: None, time: now..now + time + most });
            }
            Fault::Lag(seat, lag, time) => {
                self.net.lag(seat, lag, now + time);
                self.note_outage(seat, now + time + lag);
            }
            Fault::OneWay(from, to, time) => self.block(from, to, now + time),
            Fault::BrokenLinks(links, time) => {
                links.into_iter().for_each(|(from, to)| self.block(from, to, now + time));
            }
            Fault::Deaf(seat, time) => all.for_each(|other| self.block(other, seat, now + time)),
            Fault::Mute(seat, time) => all.for_each(|other| self.block(seat, other, now + time)),
            Fault::Split(ones, time) => {
                for (one, other) in all.clone().flat_map(|one| all.clone().map(move |other| (one, other))) {
                    if ones.contains(&one) != ones.contains(&other) {
                        self.block(one, other, now + time);
                    }
                }
            }
            Fault::Pause(seat, time) => {
                self.seats[seat].paused = self.seats[seat].paused.max(now + time);
                self.note_outage(seat, now + time);
            }
            Fault::Stall(seat, time) => {
                self.net.hold(seat, now + time);
                self.suffer(Fault::Pause(seat, time));
            }
            Fault::Forsake(seat, others) => {
                let lost = others.into_iter().map(|other| self.seats[other].life).collect();
                self.step(seat, Input::Lost(lost));
            }
            Fault::Clock(seat, ahead) => {
                self.seats[seat].ahead = ahead;
                if self.follows_wall && ahead.unsigned_abs() > SKEW {
                    self.note_outage(seat, u64::MAX);
                }
            }
            Fault::ClockStep(seat, ahead) => {
                if self.seats[seat].peer.as_ref().is_some_and(Peer::is_ready) {
                    self.reach("clock steps");
                    self.seats[seat].ahead = ahead;
                }
            }
            Fault::Crash(seat, time) => self.crash(seat, time),
            Fault::PowerCut(seats, time) => self.cut_power(&seats, time),
            Fault::Disk(seat, fault) => self.suffer_disk_fault(seat, fault),
            Fault::Wipe(seat, time) => self.wipe(seat, time),
            Fault::Evict(seat, grace) => {
                self.leave(seat, 1_000);
                self.at(now + grace, Event::Kill(seat, self.seats[seat].life));
            }
            Fault::Roll(rest) => all.for_each(|seat| self.waiting.push_back(Fault::Leave(seat, rest))),
            Fault::RegistryDown(seats, time) => {
                self.registry.down.extend(seats.into_iter().map(|seat| (seat, now + time)));
            }
            Fault::RegistryEmpty(time) => self.registry.empty = now + time,
            Fault::RegistryLate(delay) => self.registry.delay = delay,
            Fault::Lose(..) | Fault::Leave(..) | Fault::Kill(..) | Fault::Rollout(..) => {
                self.waiting.push_back(fault);
            }
        }
    }

    fn block(&mut self, from: usize, to: usize, until: u64) {
        self.net.block(from, to, until);
        self.history.outages.push(Outage { from: Some(from), to: Some(to), time: self.now..until });
    }

    fn leave(&mut self, seat: usize, rest: u64) {
        self.seats[seat].rest = rest;
        self.seats[seat].leaves = self.seats[seat].peer.is_some() && self.now >= self.seats[seat].paused;
        self.step(seat, Input::Leave);
    }

    /// Kills the process of a seat. The next one has its disk, or else all of its memory.
    pub(super) fn crash(&mut self, seat: usize, time: u64) {
        let Some(peer) = self.seats[seat].peer.take() else { return };
        if peer.has_disk() {
            self.seats[seat].leaves = false;
            self.registry.ended.insert(peer.id(), self.now);
            self.cut_disk(seat);
        } else {
            self.seats[seat].saved = Some(peer);
        }
        self.note_outage(seat, self.now + 1);
        self.at(self.now + time, Event::Begin(seat));
    }

    fn wipe(&mut self, seat: usize, time: u64) {
        self.reach("lost memory");
        self.note_outage(seat, self.now + 1);
        self.registry.ended.insert(self.seats[seat].life, self.now);
        self.forget_memory(seat);
        self.at(self.now + time, Event::Begin(seat));
    }

    fn forget_memory(&mut self, seat: usize) {
        let place = &mut self.seats[seat];
        place.leaves = false;
        place.peer = None;
        place.twin = None;
        self.lacks_disk |= place.disk.take().is_some();
    }

    fn sample(&mut self) {
        if self.now.is_multiple_of(EVERY) {
            let running = self.seats.iter().filter(|seat| self.now >= seat.paused + LATE);
            self.history.probes.sample(self.now, running.filter_map(|seat| seat.peer.as_ref()));
        }
    }

    /// Memory is lost, and processes leave, only when all others have what they should have: more is not promised.
    fn look(&mut self) {
        if self.now < self.active {
            self.at(self.now + 500, Event::Look);
        }
        self.lacks_disk = self.lacks_disk && !self.is_complete();
        if self.waiting.is_empty() || self.now >= self.active || !self.is_complete() {
            return;
        }
        let Some(fault) = self.waiting.pop_front() else { return };
        self.tell(|| format!("now: {fault:?}"));
        match fault {
            Fault::Lose(seat, time) => self.wipe(seat, time),
            Fault::Kill(seats, time) => seats.into_iter().for_each(|seat| self.wipe(seat, time)),
            Fault::Leave(seat, time) => self.leave(seat, time),
            Fault::Disk(seat, fault) => self.spoil_disk(seat, fault),
            Fault::Rollout(seats, grace) => {
                for (second, seat) in (0..).zip(seats) {
                    self.at(self.now + 1_000 * second, Event::Fault(Fault::Evict(seat, grace)));
                }
            }
            _ => {}
        }
    }

    /// Nothing goes wrong any more, and all seats have their processes.
    pub(super) fn heal(&mut self) {
        self.tell(|| "all is well from now on".to_owned());
        self.net.heal();
        self.registry.down.clear();
        (self.registry.empty, self.registry.delay) = (0, 0);
        self.dark_until = 0;
        for seat in 0..self.seats.len() {
            self.mount(seat);
            self.seats[seat].disk.iter_mut().for_each(Disk::heal);
            self.seats[seat].paused = self.seats[seat].paused.min(self.now);
            self.begin(seat);
        }
    }

    /// Whether all processes are there, are members, and have what they own.
    pub(super) fn is_complete(&self) -> bool {
        let Some(view) = self.seats.iter().find_map(|seat| seat.peer.as_ref()?.view()) else { return false };
        let lives: BTreeSet<PeerId> = self.seats.iter().map(|seat| seat.life).collect();
        let is_well = |seat: &Seat| {
            let same = |peer: &Peer| peer.view() == Some(view) && peer.is_complete() && !peer.is_restoring();
            let has_one_disk = seat.twin.is_none() && seat.unmounted.is_none();
            !seat.leaves && has_one_disk && self.now >= seat.paused && seat.peer.as_ref().is_some_and(same)
        };
        !view.is_moving() && view.members() == lives && self.seats.iter().all(is_well)
    }

    /// What is not yet as it should be when nothing goes wrong: all owners have the same records, and nobody else has any.
    pub(super) fn differences(&self) -> Vec<String> {
        if !self.is_complete() {
            return vec!["not all peers are members that have what they own".to_owned()];
        }
        let peers: Vec<&Peer> = self.seats.iter().filter_map(|seat| seat.peer.as_ref()).collect();
        let Some(view) = peers.first().and_then(|peer| peer.view()) else { return Vec::new() };
        // A value counts as long as the slowest clock may show it.
        let slowest = Stamp::at(EPOCH + self.now - SKEW);
        let mut found = Vec::new();
        for partition in view.newest().partitions() {
            let holds = |seat: &Seat| {
                seat.peer
                    .as_ref()
                    .and_then(|peer| peer.partitions().get(&partition))
                    .map(|held| values(held, slowest))
            };
            let owns = |seat: &&Seat| view.owns(seat.life, partition);
            let (owners, others): (Vec<&Seat>, Vec<&Seat>) = self.seats.iter().partition(owns);
            let held: BTreeSet<Vec<(Key, Version)>> =
                owners.into_iter().map(|seat| holds(seat).unwrap_or_default()).collect();
            if held.len() > 1 {
                found.push(format!("the owners of partition {partition} differ"));
            }
            for other in others.into_iter().filter(|seat| holds(seat).is_some()) {
                found.push(format!("peer {} holds partition {partition}, and does not own it", other.life));
            }
        }
        found
    }

    pub(super) fn reach(&mut self, what: &'static str) {
        *self.history.reached.entry(what).or_default() += 1;
    }

    pub(super) fn tell(&self, what: impl FnOnce() -> String) {
        if self.story.is_told {
            eprintln!("{:>8} {}", self.now, what());
        }
    }
}
