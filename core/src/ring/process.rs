//! What runs a [`Peer`]: it gives the machine what comes, and does what it says.
//!
//! The machine is behind a lock. A call runs it on the task of its caller, and a message of another peer on the task of the
//! connection. No step waits for anything.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use foldhash::HashMap;
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot, watch};

use super::checks::{check_files, check_protection, count_others};
use super::command::{Handlers, Ran};
use super::discovery::{self, Discovery, Found};
use super::events::Events;
use super::lag::Lag;
use super::{MemberInfo, Owners, RingStatus};
use crate::error::{Error, Result};
use crate::model::hash::stable;
use crate::model::ring::command::{Order, Outcome, Reach, Results};
use crate::model::ring::layout::{Member, Sizes};
use crate::model::ring::message::Message;
use crate::model::ring::page::Place;
use crate::model::ring::peer::{Input, Moment, Output, Peer, Pulled, Rules, TICK};
use crate::model::ring::placement::Seat;
use crate::model::ring::record::Key;
use crate::model::ring::request::{Done, Op, Options, Unmet, Why};
use crate::model::ring::view::majority;
use crate::model::ring::{PartitionId, PeerId};
use crate::rt::{Tasks, free};
use crate::time::{self, Instant};
use crate::url::{PeerUrl, RingUrl};
use crate::wire::{Arrival, Settings, Tls, Urgency, Wire};

/// How many commands that have ended may wait.
const ENDED: usize = 64;

/// How many reads and writes of a peer may be in flight. More are refused, so that slow owners cannot fill its memory.
pub(super) const IN_FLIGHT: usize = 65_536;

/// How often a peer warns of a trouble that lasts.
const WARN: Duration = Duration::from_secs(60);

/// How often it looks for members that it waits for. With a silent member that goes through all partitions.
const LOOK: Duration = Duration::from_secs(1);

/// How a call has ended.
pub(super) type Answer = Result<Done, Unmet>;

/// A peer of this process, for all who have something for it. When it has ended there is none any more.
#[derive(Clone, Default)]
pub(super) struct Handle(Arc<Mutex<Option<Process>>>);

impl Handle {
    /// Has the peer do something, unless it has ended.
    pub(super) fn with<T>(&self, act: impl FnOnce(&mut Process) -> T) -> Option<T> {
        self.0.lock().as_mut().map(act)
    }
}

/// What gives a peer the time, and says how commands have ended. The peer ends with it.
pub(super) struct Runner {
    peer: Handle,
    /// Commands that have ended.
    ran: mpsc::Receiver<Ran>,
}

impl Runner {
    /// Runs until somebody has given up to wait for the peer to leave.
    pub(super) async fn run(mut self) {
        let mut tick = time::now();
        loop {
            tokio::select! {
                Some((from, call, outcome)) = self.ran.recv() => {
                    self.peer.with(|process| process.step(Input::Ran(from, call, outcome)))
                }
                () = time::sleep_until(tick) => {
                    tick = time::now() + Duration::from_millis(TICK);
                    self.peer.with(Process::tick)
                }
            };
            if self.peer.with(|process| process.leaving.iter().any(oneshot::Sender::is_closed)) != Some(false)
            {
                return;
            }
        }
    }
}

impl Drop for Runner {
    fn drop(&mut self) {
        let ended = self.peer.0.lock().take();
        if let Some(process) = ended {
            free(process.keys(), process);
        }
    }
}

pub(super) struct Process {
    seat: Seat,
    rules: Rules,
    peer: Peer,
    wire: Wire,
    /// Where others may be.
    found: watch::Receiver<Found>,
    pub(super) handlers: Handlers,
    pub(super) events: Events,
    tasks: Arc<Tasks>,
    /// Whether the user has named this peer: then a process at another address can replace it.
    has_id: bool,
    calls: HashMap<u64, oneshot::Sender<Answer>>,
    commands: HashMap<u64, oneshot::Sender<Results>>,
    /// The number of the last call.
    last: u64,
    leaving: Vec<oneshot::Sender<()>>,
    began: Instant,
    lag: Lag,
    /// When it may warn again of members that it waits for.
    warns_of_members: Instant,
    /// When it may warn again of clocks, and how many ignored messages it has reported.
    warns_of_clocks: (Instant, u64),
}

impl Process {
    /// Begins to listen, and runs in one of the `tasks`. Returns where others reach it.
    pub(super) async fn begin(
        PeerUrl { ring: url, old_secret, .. }: &PeerUrl,
        discovery: Option<Arc<dyn Discovery>>,
        tasks: Arc<Tasks>,
    ) -> Result<(String, Handle)> {
        check_protection(url).await?;
        check_files(&url.peers)?;
        let peer = Handle::default();
        let arrives = peer.clone();
        let arrive = move |arrival| arrives.with(|process| process.arrive(arrival));
        let tls = url.tls.as_ref().map(Tls::read).transpose()?;
        let settings = |at: SocketAddr| {
            let address = url.advertise.clone().unwrap_or_else(|| at.to_string());
            if url.advertise.is_none() && at.ip().is_unspecified() {
                let why = "say where others reach this peer: advertise=10.0.0.5:7400";
                return Err(Error::invalid(format!("{at} is no address for others; {why}")));
            }
            let secrets = old_secret.iter().chain([&url.secret]).cloned().collect();
            Ok(Settings { ring: url.name.clone(), secrets, address, tls })
        };
        let wire = Wire::listen(&url.listen, settings, Arc::new(arrive), tasks.clone()).await?;
        let found = discovery::start(discovery, &url.peers, &tasks);
        let name = if url.id.is_empty() { wire.address() } else { &url.id };
        let zone = if url.zone.is_empty() { name } else { &url.zone };
        let (name, zone) = (stable(name.as_bytes()), stable(zone.as_bytes()));
        let seat = Seat { name, weight: url.weight, zone };
        let rules = rules(url, wire.address()).await;
        let (ended, ran) = mpsc::channel(ENDED);
        let process = Self {
            seat,
            rules,
            peer: begin(&wire, seat, rules),
            wire,
            found,
            handlers: Handlers::new(tasks.clone(), ended, url.max_value),
            events: Events::default(),
            tasks: tasks.clone(),
            has_id: !url.id.is_empty(),
            calls: HashMap::default(),
            commands: HashMap::default(),
            last: 0,
            leaving: Vec::new(),
            began: time::now(),
            lag: Lag::default(),
            warns_of_members: time::now(),
            warns_of_clocks: (time::now(), 0),
        };
        let address = process.wire.address().to_owned();
        *peer.0.lock() = Some(process);
        tasks.spawn(Runner { peer: peer.clone(), ran }.run());
        Ok((address, peer))
    }

    /// Begins a call. Its answer may be there at once.
    pub(super) fn call(&mut self, key: Key, op: Op, options: Options) -> oneshot::Receiver<Answer> {
        let (sender, answer) = oneshot::channel();
        let closing = self.peer.is_closing().then_some(Why::Closing);
        if let Some(why) = closing.or_else(|| (self.calls.len() >= IN_FLIGHT).then_some(Why::Overloaded)) {
            let _ = sender.send(Err(Unmet { why, ..Unmet::OUTSIDE }));
            return answer;
        }
        self.last += 1;
        self.calls.insert(self.last, sender);
        self.step(Input::Call(self.last, key, op, options));
        answer
    }

    /// Where a key is when all are listed.
    pub(super) fn place(&self, key: Key) -> Place {
        self.peer.place(key)
    }

    /// Has owners of a key run a command: so many have to answer, in so many milliseconds.
    pub(super) fn execute(
        &mut self,
        order: Order,
        reach: Reach,
        patience: u64,
    ) -> oneshot::Receiver<Results> {
        let (sender, results) = oneshot::channel();
        self.last += 1;
        self.commands.insert(self.last, sender);
        self.step(Input::Execute(self.last, order, reach, patience));
        results
    }

    /// Begins to leave the ring.
    pub(super) fn leave(&mut self) -> oneshot::Receiver<()> {
        let (sender, left) = oneshot::channel();
        self.leaving.push(sender);
        self.step(Input::Leave);
        left
    }

    /// Has the ring go on without members that are permanently lost, and returns who these are.
    ///
    /// # Errors
    /// `Invalid` if one of them is there, or is none.
    pub(super) fn declare_lost(&mut self, addresses: &[String]) -> Result<BTreeSet<PeerId>> {
        let members = self.peer.view().map(|view| view.members()).unwrap_or_default();
        let mut lost = BTreeSet::new();
        for address in addresses {
            let of_address = |id: &PeerId| self.wire.address_of(*id).as_ref() == Some(address);
            let found: Vec<PeerId> = members.iter().copied().filter(of_address).collect();
            if found.is_empty() {
                return Err(Error::invalid(format!("{address} is no member of the ring; see its status")));
            }
            if found.iter().any(|id| self.peer.hears(*id)) {
                return Err(Error::invalid(format!("{address} is not lost: it was heard of a moment ago")));
            }
            lost.extend(found);
        }
        self.step(Input::Lost(lost.clone()));
        Ok(lost)
    }

    /// Whether one of these is a member.
    pub(super) fn has_any(&self, peers: &BTreeSet<PeerId>) -> bool {
        self.peer.view().is_some_and(|view| !view.members().is_disjoint(peers))
    }

    fn tick(&mut self) {
        self.lag.tick(self.now().here);
        self.step(Input::Tick);
        self.events.observe(&self.peer, |id| self.wire.address_of(id));
        self.warn();
        self.forget();
    }

    /// Logs what does not end without an operator.
    fn warn(&mut self) {
        let (now, skew) = (time::now(), self.peer.skew());
        if now >= self.warns_of_clocks.0 && skew.ignored > self.warns_of_clocks.1 {
            let (peer, count) = (self.wire.address_of(skew.peer), skew.ignored - self.warns_of_clocks.1);
            self.warns_of_clocks = (now + WARN, skew.ignored);
            tracing::warn!(
                target: "ponos::ring", peer, ahead_ms = skew.ahead, count,
                "messages are ignored because clocks differ by more than ten seconds: set the clocks of both machines"
            );
        }
        if now < self.warns_of_members {
            return;
        }
        let awaited = self.awaited();
        self.warns_of_members = now + if awaited.is_empty() { LOOK } else { WARN };
        if !awaited.is_empty() {
            tracing::warn!(
                target: "ponos::ring", peers = awaited.join(","),
                "the ring cannot go on without silent members: reconnect or restart them, or call declare_lost"
            );
        }
    }

    fn awaited(&self) -> Vec<String> {
        let mut awaited: Vec<String> =
            self.peer.awaited().into_iter().filter_map(|id| self.wire.address_of(id)).collect();
        awaited.sort_unstable();
        awaited
    }

    fn left(&mut self) {
        for answer in self.leaving.drain(..) {
            let _ = answer.send(());
        }
    }

    /// Takes in messages of another peer, and returns the answers to its reads and writes.
    fn arrive(&mut self, Arrival { from, messages }: Arrival) -> Vec<Message> {
        let (now, mut answers) = (self.now(), Vec::new());
        if from == self.peer.id() {
            return answers; // it has found itself, under another name
        }
        for message in messages {
            // Only the connection that a request has come on takes answers.
            let is_request = !message.body.is_answer();
            for output in self.peer.step(now, Input::Message(from, message)) {
                match output {
                    Output::Send(to, answer) if is_request && to == from && answer.body.is_answer() => {
                        answers.push(answer);
                    }
                    output => self.act(now, output),
                }
            }
        }
        answers
    }

    fn now(&self) -> Moment {
        Moment { here: time::whole_ms(time::since(self.began)), wall: time::wall_ms() }
    }

    fn step(&mut self, input: Input) {
        self.wire.set_calls(self.calls.len() + self.commands.len());
        self.step_at(self.now(), input);
    }

    fn step_at(&mut self, now: Moment, input: Input) {
        for output in self.peer.step(now, input) {
            self.act(now, output);
        }
    }

    fn act(&mut self, now: Moment, output: Output) {
        match output {
            Output::Send(to, message) => self.wire.send(to, message, Urgency::Now),
            Output::SendSoon(to, message) => self.wire.send(to, message, Urgency::Soon),
            Output::Announce(message) => self.announce(&message),
            Output::Reply(call, result) => {
                if let Some(answer) = self.calls.remove(&call) {
                    // Who has given up wants no answer.
                    let _ = answer.send(result);
                }
            }
            Output::Results(call, results) => {
                if let Some(answer) = self.commands.remove(&call) {
                    let _ = answer.send(results);
                }
            }
            Output::Run { from, call, order, patience } => {
                if !self.handlers.run(from, call, &order, patience) {
                    self.step_at(now, Input::Ran(from, call, Some(Outcome::Unknown)));
                }
            }
            Output::ChangedRings(keys) => {
                let ring = self.wire.ring();
                tracing::warn!(
                    target: "ponos::ring", ring, keys,
                    "two rings of this name have met: this peer goes over to the one that began first, with all that it has"
                );
            }
            Output::Left => self.left(),
            // If it began anew, the two would replace each other for ever.
            Output::Over if self.has_id => {
                tracing::error!(target: "ponos::ring", "this peer ends: a newer one has the same id");
                self.tasks.stop();
            }
            Output::Over => self.begin_anew(),
            Output::ClockWasAhead => {
                tracing::warn!(target: "ponos::ring", "the clock of this peer was far ahead: it joins again, without its data");
                self.begin_anew();
            }
        }
    }

    /// Tells all who may know of a ring: those that were looked up, and those that have called.
    fn announce(&mut self, message: &Message) {
        let known: BTreeSet<String> =
            self.found.borrow().addresses.iter().cloned().chain(self.wire.known()).collect();
        for address in known {
            self.wire.send_to(&address, message.clone());
        }
    }

    /// The ring has taken this peer for dead, or there is a later life of it: it begins again with nothing.
    fn begin_anew(&mut self) {
        self.peer = begin(&self.wire, self.seat, self.rules);
        self.calls.clear();
        self.commands.clear();
        self.leaving.clear();
        self.warns_of_clocks.1 = 0;
    }

    /// Why this peer is in no ring.
    pub(super) fn missing(&self) -> Option<String> {
        let Some(view) = self.peer.view() else {
            let found = self.found.borrow();
            let others = || found.addresses.iter().filter(|address| *address != self.wire.address());
            let silent = others().filter(|address| !self.wire.is_open(address));
            let silent: Vec<&str> = silent.map(String::as_str).collect();
            let mut why: Vec<String> = found.errors().cloned().collect();
            if !silent.is_empty() {
                why.push(format!("these do not answer: {}", silent.join(", ")));
            }
            let refusals = silent
                .iter()
                .filter_map(|address| Some(format!("{address}: {}", self.wire.refusal(address)?)));
            why.extend(refusals.take(5));
            if self.peer.skew().ignored > 0 {
                why.push(format!("the clock of another peer differs by {} ms", self.peer.skew().ahead));
            }
            let why = if why.is_empty() {
                format!("{} others are there", others().count())
            } else {
                why.join("; ")
            };
            let least = self.rules.min_members;
            return Some(format!(
                "no ring was found, and {least} peers have to be there to begin one; {why}"
            ));
        };
        let waits = || "the ring has not taken this peer in: most of its members have to be there".to_owned();
        (!view.newest().has(self.peer.id())).then(waits)
    }

    /// Who keeps a key: all of them, or those that were heard of a moment ago.
    pub(super) fn owners(&self, key: Key, live: bool) -> Owners {
        self.owners_of(self.place(key).0, live)
    }

    pub(super) fn layout(&self) -> Vec<Owners> {
        let partitions = self.peer.view().map_or(0, |view| view.newest().sizes().partitions);
        (0..partitions).map(|partition| self.owners_of(partition, false)).collect()
    }

    fn owners_of(&self, partition: PartitionId, live: bool) -> Owners {
        let owners = self.peer.view().into_iter().flat_map(|view| view.newest().owners(partition));
        let wanted = owners.filter(|id| !live || self.peer.hears(*id));
        let peers: Vec<String> = wanted.filter_map(|id| self.wire.address_of(id)).collect();
        Owners { here: peers.iter().any(|address| address == self.wire.address()), peers }
    }

    pub(super) fn status(&self) -> RingStatus {
        let Some(view) = self.peer.view() else {
            return RingStatus::default();
        };
        let layout = view.newest();
        let member = |member: &Member| MemberInfo {
            address: self.wire.address_of(member.id).unwrap_or_default(),
            live: self.peer.hears(member.id),
            partitions: (0..layout.sizes().partitions).filter(|id| layout.owns(member.id, *id)).count(),
        };
        let mut members: Vec<MemberInfo> = layout.members().iter().map(member).collect();
        members.sort_by(|one, other| one.address.cmp(&other.address));
        let (keys, bytes, hints) = (self.keys(), self.peer.bytes(), self.peer.hints());
        let (incoming, outgoing) = (self.peer.incoming(), self.peer.outgoing());
        let Pulled { transferred, repaired } = self.peer.pulled();
        let (waiting_for, ignored) = (self.awaited(), self.peer.skew().ignored);
        RingStatus {
            members,
            ready: self.peer.is_ready(),
            keys,
            bytes,
            hints,
            incoming,
            outgoing,
            transferred,
            repaired,
            waiting_for,
            ignored,
            lag: self.lag.longest(),
            serving: self.peer.is_serving(),
        }
    }

    fn keys(&self) -> usize {
        self.peer.partitions().values().map(|partition| partition.len()).sum()
    }

    /// Forgets the addresses of peers that are gone.
    fn forget(&mut self) {
        let Some(view) = self.peer.view() else { return };
        let members = view.members();
        let (peer, found) = (&self.peer, self.found.borrow());
        self.wire.retain(|id| members.contains(&id) || peer.hears(id), &found.addresses);
    }
}

/// What the URL says of the ring. If it does not say how many peers have to be there to begin it, that is more than half of the listed
/// ones, this one counted in any case: so two halves of a network do not begin two.
async fn rules(url: &RingUrl, own: &str) -> Rules {
    let sizes = Sizes { partitions: url.partitions, copies: url.copies };
    let min_members = match url.min_members {
        Some(least) => least,
        None => majority(1 + count_others(&url.peers, own).await),
    };
    let has_any_port = url.listen.ends_with(":0") && url.advertise.is_none();
    let is_unknown = has_any_port && url.peers.is_empty() && url.min_members.is_none();
    Rules { min_members, is_unknown, sizes, max_memory: url.max_memory, ..Rules::default() }
}

/// Begins a new life in a seat. Its id is higher than those of earlier lives, and different from those of others.
fn begin(wire: &Wire, seat: Seat, rules: Rules) -> Peer {
    const CHANCE: u32 = 20;
    let id = (time::wall_ms() << CHANCE) | (time::random_u64() >> (u64::BITS - CHANCE));
    wire.name(id);
    Peer::new(Member { id, seat }, rules)
}

#[cfg(test)]
#[path = "process_tests.rs"]
mod tests;
