//! What runs a [`Peer`]: it gives the machine what comes, and does what it says.
//!
//! The machine is behind a lock. A call runs it on the task of its caller, and a message of another peer on the task of the
//! connection. No step waits for anything.

mod channels;
mod clock;
mod disk;
mod incarnation;
mod machine_problems;
mod obstacle;
mod problems;
mod report;
mod start;
mod status;
mod steps;

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use foldhash::HashMap;
use parking_lot::Mutex;
use ponos_base::rt::{Tasks, free};
use ponos_base::time;
use ponos_base::url::{PeerUrl, bracketed};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_ring_model::PeerId;
use ponos_ring_model::commands::command::{Order, Outcome, Reach, Results};
use ponos_ring_model::commands::stateful::Applied;
use ponos_ring_model::data::page::KeyPosition;
use ponos_ring_model::data::record::Key;
use ponos_ring_model::membership::placement::Seat;
use ponos_ring_model::message::{Body, Message};
use ponos_ring_model::peer::{FLUSH, Input, Moment, Output, Peer, Report, Rules, TICK};
use ponos_ring_model::request::{Done, Op, Options, Unmet, Why};
use tokio::sync::{Notify, mpsc, oneshot};

pub use self::channels::ChannelPeer;
pub(super) use self::channels::current;
pub(super) use self::clock::Clock;
use self::disk::Disk;
pub(super) use self::disk::Flushed;
use self::machine_problems::ClockStep;
use self::problems::Warnings;
pub(super) use self::steps::{Definition, Function};
use super::command::{Handlers, Ran};
use super::events::Events;
use super::inbox::{self, Inbox};
use super::lag::Lag;
use crate::discovery::Finder;
use crate::wire::{Arrival, Standing, Trust, Urgency, Wire};

/// How many of the low bits of a peer's id are random. The others are the time at which it began.
const CHANCE: u32 = 20;

/// How many reads and writes of a peer may be in flight. More are refused, so that slow owners cannot fill its memory.
pub(super) const IN_FLIGHT: usize = 65_536;

/// How a call has ended.
pub(super) type Answer = Result<Done, Unmet>;

/// A peer of this process, for all who have something for it. When it has ended there is none any more.
#[derive(Clone, Default)]
pub(super) struct Handle {
    process: Arc<Mutex<Option<Process>>>,
    /// Why it has ended, if its program has not ended it.
    end: Arc<OnceLock<String>>,
}

impl Handle {
    /// Has the peer do something, unless it has ended.
    pub(super) fn with<T>(&self, act: impl FnOnce(&mut Process) -> T) -> Option<T> {
        self.process.lock().as_mut().map(act)
    }

    /// The error of a call after the end.
    pub(super) fn closed(&self) -> Error {
        Error::closed(match self.end.get() {
            Some(why) => format!("this peer has ended: {why}"),
            None => "this peer has left the ring; join again".to_owned(),
        })
    }

    /// Has the records of fast commands copied, a moment after each time that is `wanted`.
    async fn flush(self, wanted: Arc<Notify>) {
        loop {
            wanted.notified().await;
            time::sleep(Duration::from_millis(FLUSH)).await;
            self.with(|process| process.step(Input::Flush));
        }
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
    #[boxed]
    pub(super) async fn run(mut self) {
        // A test clock that skips hours does not have to visit each tick.
        let mut tick = time::awake();
        loop {
            tokio::select! {
                Some((from, call, outcome)) = self.ran.recv() => {
                    self.peer.with(|process| process.step(Input::Ran(from, call, outcome)))
                }
                () = time::sleep_awake(tick) => {
                    tick = time::awake() + Duration::from_millis(TICK);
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
        let ended = self.peer.process.lock().take();
        if let Some(mut process) = ended {
            process.progress.notify_waiters();
            process.inboxes.clear();
            process.disk = None;
            free(process.keys(), process);
        }
    }
}

pub(super) struct Process {
    seat: Seat,
    rules: Rules,
    peer: Peer,
    wire: Wire,
    url: Arc<PeerUrl>,
    pub(super) finder: Finder,
    pub(super) handlers: Handlers,
    pub(super) events: Events,
    /// What discovery has said last.
    report: Report,
    tasks: Arc<Tasks>,
    calls: HashMap<u64, oneshot::Sender<Answer>>,
    commands: HashMap<u64, oneshot::Sender<Results>>,
    applies: HashMap<u64, oneshot::Sender<Applied>>,
    steps: HashMap<Bytes, Definition>,
    inboxes: HashMap<Bytes, Inbox>,
    /// Wakes the callers of channels that wait for other peers. Each tick does so too.
    pub(super) progress: Arc<Notify>,
    flush: Arc<Notify>,
    handle: Handle,
    /// Inputs that outputs have led to. A long queue of steps would overflow the stack.
    follow_ups: VecDeque<Input>,
    /// The number of the last call.
    last: u64,
    leaving: Vec<oneshot::Sender<()>>,
    /// Whether it is about to end as a member, and takes no more calls.
    is_stopping: bool,
    pub(super) clock: Arc<Clock>,
    disk: Option<Disk>,
    lag: Lag,
    warnings: Warnings,
    clock_step: ClockStep,
}

impl Process {
    /// Begins a call. Its answer may be there at once.
    pub(super) fn call(&mut self, key: Key, op: Op, options: Options) -> oneshot::Receiver<Answer> {
        let (sender, answer) = oneshot::channel();
        let closing = self.is_closing().then_some(Why::Closing);
        if let Some(why) = closing.or_else(|| (self.calls.len() >= IN_FLIGHT).then_some(Why::Overloaded)) {
            let _ = sender.send(Err(Unmet { why, ..Unmet::OUTSIDE }));
            return answer;
        }
        self.last += 1;
        self.calls.insert(self.last, sender);
        self.step(Input::Call(self.last, key, op, options));
        answer
    }

    const fn is_closing(&self) -> bool {
        self.is_stopping || self.peer.is_closing()
    }

    /// Refuses new work once a leave waits for the last calls.
    pub(super) fn check_open(&self) -> Result<()> {
        if self.is_closing() { Err(self.handle.closed()) } else { Ok(()) }
    }

    /// Takes no more calls. Returns whether those in flight have ended.
    pub(super) fn drain(&mut self) -> bool {
        self.is_stopping = true;
        self.step(Input::Flush);
        self.calls_in_flight() == 0 && self.peer.is_mail_delivered()
    }

    /// What its disk has flushed, if it has one.
    pub(super) fn flushed(&self) -> Option<Flushed> {
        self.disk.as_ref().map(|disk| disk.flushed.clone())
    }

    /// Where a key is when all are listed.
    pub(super) fn position(&self, key: Key) -> KeyPosition {
        self.peer.position(key)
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
            let of_address = |id: &PeerId| self.wire.address_of(*id) == Some(bracketed(address.trim()));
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
        self.clock.note_sleep();
        self.lag.tick(self.now().here);
        self.report = self.next_report();
        self.step(Input::Report(self.report.clone()));
        self.step(Input::Tick);
        self.events.observe(&self.peer, &self.report, |id| self.wire.address_of(id));
        self.progress.notify_waiters();
        self.warn();
        self.forget();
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
            let is_view = matches!(message.body.content(), Body::View(_));
            self.run(now, Input::Message(from, message), |process, output| match output {
                Output::Send(to, answer) if is_request && to == from && answer.body.is_answer() => {
                    answers.push(answer);
                }
                output => process.act(output),
            });
            if is_view {
                self.wire.set_view(self.peer.view().map(|view| view.id()));
            }
        }
        answers
    }

    fn now(&self) -> Moment {
        self.clock.moment()
    }

    pub(super) fn calls_in_flight(&self) -> usize {
        self.calls.len() + self.commands.len() + self.applies.len()
    }

    fn step(&mut self, input: Input) {
        self.wire.set_calls(self.calls_in_flight());
        self.step_at(self.now(), input);
    }

    fn step_at(&mut self, now: Moment, input: Input) {
        self.run(now, input, Self::act);
    }

    fn run(&mut self, now: Moment, mut input: Input, mut act: impl FnMut(&mut Self, Output)) {
        loop {
            let outputs = self.peer.step(now, input);
            self.clock.set(now, self.peer.time(now));
            outputs.into_iter().for_each(|output| act(self, output));
            let Some(next) = self.follow_ups.pop_front() else { return };
            input = next;
        }
    }

    fn act(&mut self, output: Output) {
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
                    self.follow_ups.push_back(Input::Ran(from, call, Some(Outcome::Unknown)));
                }
            }
            Output::Step(step) => self.follow_ups.extend(self.run_step(step)),
            Output::Applied(applied) => {
                if let Some(answer) = self.applies.remove(&applied.call) {
                    let _ = answer.send(applied);
                }
            }
            Output::FlushSoon => self.flush.notify_one(),
            Output::Notice(from, notice) => self.notice(inbox::PeerId(from), notice),
            Output::Progress => self.progress.notify_waiters(),
            Output::Lost(partitions) => {
                self.events.report_loss(&partitions, &self.peer, &self.report, |id| self.wire.address_of(id));
            }
            Output::ChangedRings(keys) => {
                let ring = self.wire.ring();
                tracing::warn!(
                    target: "ponos::ring", ring, keys,
                    "two rings of this name have met: this peer goes over to the one that began first, with all that it has"
                );
            }
            Output::Left => self.left(),
            Output::Save(batch, entries) => self.save(batch, entries),
            Output::Stale => self.end_for_stale_disk(),
            Output::Over => self.give_way(),
            Output::Outranked(earlier) => self.begin_anew(earlier),
            Output::ClockWasAhead => {
                tracing::warn!(target: "ponos::ring", "the clock of this peer was far ahead: it joins again, without its data");
                self.begin_anew(0);
            }
        }
    }

    /// Tells all who may know of a ring, and get no heartbeats anyway: those that were looked up, and those that others know.
    fn announce(&mut self, message: &Message) {
        let mut addresses = self.finder.found().addresses.clone();
        let known = self.wire.known();
        addresses.extend(known.iter().map(|(_, address)| address.clone()));
        for (_, address) in known.iter().filter(|(id, _)| self.peer.hears(*id)) {
            addresses.remove(address);
        }
        for address in addresses {
            self.wire.send_to(&address, self.trust(&address), message.clone());
        }
    }

    /// An address that the user has written is checked like an advertised one.
    fn trust(&self, address: &str) -> Trust {
        if self.finder.found().listed.contains(address) { Trust::Host } else { Trust::Authority }
    }

    fn keys(&self) -> usize {
        self.peer.partitions().values().map(|partition| partition.len()).sum()
    }

    /// Says which addresses are still needed.
    fn forget(&mut self) {
        let (peer, callers) =
            (&self.peer, self.peer.callers().map(|beat| beat.member.id).collect::<BTreeSet<_>>());
        let standing = |id| match peer.view() {
            Some(view) if view.has(id) => Standing::Member,
            _ if peer.hears(id) => Standing::There,
            _ if callers.contains(&id) => Standing::Caller,
            _ => Standing::Unknown,
        };
        self.wire.update(standing, &self.finder.found().addresses);
    }
}

#[cfg(test)]
#[path = "process_tests.rs"]
mod tests;
