//! A peer of a ring: all parts of the model put together, as one machine that gets inputs and gives outputs.
//!
//! Its driver gives it what arrives, and a tick every [`TICK`] milliseconds, and does what it says. It has no clock and no chance of
//! its own, so the same inputs always give the same outputs.

mod commands;
mod disk;
mod evict;
mod forget;
mod heartbeat;
mod list;
mod membership;
mod owners;
mod post;
mod progress;
mod relay;
mod repair;
mod roster;
mod serve;
mod skew;
mod tiers;
mod time;
mod transient;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use bytes::Bytes;

use self::commands::apply::Applying;
pub use self::commands::copy::FLUSH;
use self::commands::runner::Runner;
use self::disk::Disk;
use self::disk::witness::Witness;
use self::evict::Eviction;
use self::list::OpenListing;
use self::membership::leave::Departure;
use self::membership::loss::Evidence;
pub use self::membership::loss::{Doubt, LEASE, Lease, Report};
pub use self::membership::voting::UNREACHABLE;
use self::post::Post;
pub use self::progress::Pulled;
use self::roster::Roster;
pub use self::roster::{Notice, Presence};
pub use self::skew::Skew;
use self::skew::Verdict;
use self::transient::Transient;
use super::bulletin::Entry;
use super::delay::Delays;
use super::message::{Beat, Body, Loss, Message};
use super::request::{Done, Op, Options, Request, Unmet};
use super::sync::Sync;
use super::{PartitionId, PeerId};
use crate::commands::command::{Command, Order, Outcome, Reach, Results};
use crate::commands::replaced::Replaced;
use crate::commands::stateful::{Applied, Apply, Mode, Step, Stepped};
use crate::data::pins::Pins;
use crate::data::receipts::Receipts;
use crate::data::record::{Key, Record};
use crate::data::seen::Written;
use crate::data::stamp::Clock;
use crate::data::store::Partition;
use crate::liveness::{BEAT, Liveness};
use crate::membership::layout::{Member, Sizes, Tiers};
use crate::membership::view::{View, ViewId};
use crate::membership::vote::{Proposal, Voter};
use crate::promises::Promises;
pub use crate::timekeeper::Moment;
use crate::timekeeper::{Now, Timekeeper};
use ponos_model::limits::{RING_CALL, RING_PARTITIONS};

/// How often a peer needs a tick, in milliseconds.
pub const TICK: u64 = 100;

/// What the user of a ring may choose. All times are milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    /// How many peers have to be there before they begin a ring. It has to be more than half of all that may begin one, or there
    /// may be two. Who finds a ring joins it.
    pub min_members: usize,
    /// Whether nobody else can know where this peer is. Then it has no ring to wait for, and begins one at once.
    pub is_unknown: bool,
    /// What a ring is like that this peer begins.
    pub sizes: Sizes,
    /// How long a member may be silent before others get its partitions.
    pub remove_after: u64,
    /// How long a deleted key is remembered at least. For half of it a peer keeps what it does not own and the owners have not
    /// taken, or what it had when it was cut off from the others: later that could bring back what was deleted.
    pub remember: u64,
    /// How many bytes of memory its records may take before it refuses to have more written. What other peers have it gets in any case.
    pub max_memory: usize,
    /// Whether it evicts the oldest writes at that limit, and refuses none.
    pub evicts: bool,
    /// When it gives up members that the ring cannot do without.
    pub loss: Loss,
    /// Whether it only uses the ring: it never becomes a member, and holds no data.
    pub is_client: bool,
    /// How many needless bytes the log on its disk may have in any case.
    pub log_slack: usize,
}

impl Rules {
    /// How long a record may be on its way to the owners, in a hint or in a message. Later it could bring back what was deleted.
    #[must_use]
    pub const fn max_delay(&self) -> u64 {
        self.remember / 2
    }
}

impl Default for Rules {
    fn default() -> Self {
        Self {
            min_members: 1,
            is_unknown: false,
            sizes: Sizes { partitions: RING_PARTITIONS, copies: 3 },
            remove_after: 30_000,
            remember: 4 * RING_CALL,
            max_memory: usize::MAX,
            evicts: false,
            loss: Loss::Proven,
            is_client: false,
            log_slack: 1 << 20,
        }
    }
}

/// What happens to a peer.
#[derive(Clone, Debug)]
pub enum Input {
    /// Some time has passed.
    Tick,
    /// A message has come.
    Message(PeerId, Message),
    /// The program calls. The number names the call in its [reply](Output::Reply).
    Call(u64, Key, Op, Options),
    /// The program wants the owners of a key to run a command: so many have to answer, in so many milliseconds.
    Execute(u64, Order, Reach, u64),
    /// The program has [run](Output::Run) a command of this peer, with this number. There is no outcome if it took too long.
    Ran(PeerId, u64, Option<Outcome>),
    /// The program can run the step of this command from now on; without a mode, no more.
    Define(Bytes, Option<Mode>),
    /// The keys that begin like this need no tombstones: only commands write them, and none shortens their life.
    Transient(Bytes),
    /// The program calls a command with state. It gives the number, the command, the key, the payload and the patience.
    Apply(Apply),
    /// The program has run the [step](Output::Step) for this key.
    Stepped(Key, Stepped),
    /// The time of [`Output::FlushSoon`] has come.
    Flush,
    /// The program sends a message to a peer: the channel and the payload.
    Mail(PeerId, Bytes, Bytes),
    /// The program waits until a peer has its messages on a channel.
    AskForAck(PeerId, Bytes),
    /// The program makes or withdraws an announcement. Its name is not empty.
    Announce(Entry),
    /// The program says that these members are gone for good, with all that they had.
    Lost(BTreeSet<PeerId>),
    /// Discovery has updates.
    Report(Report),
    /// The program wants to leave the ring: all that the peer has goes to others first.
    Leave,
    /// The disk has flushed all batches up to this one.
    Saved(u64),
}

/// What its driver is to do.
#[derive(Clone, Debug)]
pub enum Output {
    /// Send this to a peer.
    Send(PeerId, Message),
    /// The same, but no caller waits for it: it may wait a moment for other messages to that peer.
    SendSoon(PeerId, Message),
    /// Send this to all addresses that discovery has.
    Announce(Message),
    /// Tell the program how its call has ended.
    Reply(u64, Result<Done, Unmet>),
    /// Tell the program how its command has ended.
    Results(u64, Results),
    /// Have the program run a command of another peer, or of this one.
    Run {
        /// Who wants it.
        from: PeerId,
        /// Its number there.
        call: u64,
        /// What to run.
        order: Arc<Order>,
        /// How many milliseconds it may take: nobody waits for it after that.
        patience: u64,
    },
    /// Have the program run a step. Its key waits for [`Input::Stepped`].
    Step(Step),
    /// Tell the program how its command with state has ended.
    Applied(Applied),
    /// Give the peer [`Input::Flush`] in [`FLUSH`] milliseconds.
    FlushSoon,
    /// Tell the program this of a peer.
    Notice(PeerId, Notice),
    /// Wake the callers that wait for [capacity](Peer::has_capacity), or for [announcements](Peer::is_announced).
    Progress,
    /// Tell the program that these partitions may lack acknowledged writes. It comes before any answer that could show that.
    Lost(Vec<PartitionId>),
    /// The peer has given up its ring, in which it had so many keys, for another one of the same name.
    ChangedRings(usize),
    /// The peer has left: nothing depends on it any more.
    Left,
    /// This incarnation of the peer is over: there is a later one.
    Over,
    /// This incarnation of the peer is over: its clock was far ahead, and the ring has gone on without it. Begin another one.
    ClockWasAhead,
    /// This incarnation is over before it was a member: an earlier one has this id, which is higher. Begin one with a higher id still.
    Outranked(PeerId),
    /// Append this batch to the log on the disk, and give the peer [`Input::Saved`] with its number.
    Save(u64, Vec<crate::disk::Entry>),
    /// The peer has ended: its disk is an old copy, or another process runs from a copy of it.
    Stale,
}

/// A request under way.
#[derive(Clone, Debug)]
struct Open {
    call: u64,
    request: Request,
    asked: u64,
    end: u64,
}

/// A peer.
#[derive(Clone, Debug)]
pub struct Peer {
    rules: Rules,
    me: Member,
    now: Now,
    timekeeper: Timekeeper,
    /// The ring whose time it has.
    time_source: Option<PeerId>,
    clock: Clock,
    skew: Skew,
    /// The peers whose messages it has lately ignored for their stamps: when, and how many milliseconds those were ahead.
    skewed: BTreeMap<PeerId, (u64, i64)>,
    disk: Option<Box<Disk>>,
    witness: Witness,
    was_member: bool,
    view: Option<Arc<View>>,
    /// Since when it hears others; none as long as it has not begun.
    awake: Option<u64>,
    /// When it woke after a pause: what it had heard before says nothing of now.
    woke: u64,
    /// When the view began here, and when a majority of its members was last in it: until then it was surely the newest.
    turned: u64,
    contact: u64,
    liveness: Liveness,
    links: relay::Links,
    delays: Delays,
    /// The next times to say that it is there, and to offer others what it has.
    beat: u64,
    offer: u64,
    /// Since when it has keys of another ring, as long as other owners may lack them.
    mixes: Option<u64>,
    /// What it has said last, and whether others have said something new since it thought about the next view.
    said: Option<Beat>,
    has_updates: bool,
    partitions: BTreeMap<PartitionId, Partition>,
    /// Those in which it has not looked yet for what may be forgotten.
    unseen: Vec<PartitionId>,
    sync: Sync,
    pulled: Pulled,
    /// Since when it holds partitions that are not its own.
    strays: BTreeMap<PartitionId, u64>,
    pins: Pins,
    /// The members that it has seen removed for their silence, and that are not back.
    removed: BTreeMap<PeerId, Member>,
    voter: Voter,
    proposal: Option<(Proposal, u64)>,
    /// The last round of ballots that it has heard of.
    round: u64,
    evidence: Evidence,
    eviction: Eviction,
    transient: Transient,
    /// The tiers that it has keys for.
    tiers: Tiers,
    /// Until when a peer that was removed may come back with hints.
    calm: u64,
    /// Since when it sees that another view is needed.
    wanted: Option<u64>,
    /// Who may change the keys that it owns, in this view.
    promises: Promises,
    /// When it has written values beside others.
    written: Written,
    receipts: BTreeMap<PeerId, Receipts>,
    replaced: Replaced,
    open: BTreeMap<u64, Box<Open>>,
    /// Commands of the program, by its calls.
    commands: BTreeMap<u64, Command>,
    /// Commands that the program runs for others.
    running: BTreeSet<(PeerId, u64)>,
    applying: Applying,
    runner: Runner,
    /// Records of fast commands that the other owners do not have yet.
    uncopied: BTreeMap<(PartitionId, Key), Record>,
    roster: Roster,
    post: Post,
    listings: BTreeMap<u64, OpenListing>,
    /// Requests that change a key: one after the other.
    lines: BTreeMap<Key, VecDeque<u64>>,
    /// The number of the last request.
    last: u64,
    leaves: bool,
    departure: Departure,
    is_closing: bool,
    is_over: bool,
    own: VecDeque<Message>,
    out: Vec<Output>,
    /// The outputs that have waited for the disk, and may leave with this step.
    released: Vec<Output>,
}

impl Peer {
    /// A peer that joins a ring, or begins one with others. No peer before has had the id of `me`, and earlier incarnations of the same seat have lower ones.
    #[must_use]
    pub fn new(me: Member, rules: Rules) -> Self {
        Self {
            rules,
            me,
            now: Now::default(),
            timekeeper: Timekeeper::default(),
            time_source: None,
            clock: Clock::default(),
            skew: Skew::default(),
            skewed: BTreeMap::new(),
            disk: None,
            witness: Witness::default(),
            was_member: false,
            view: None,
            awake: None,
            woke: 0,
            turned: 0,
            contact: 0,
            liveness: Liveness::default(),
            links: relay::Links::default(),
            delays: Delays::default(),
            beat: 0,
            offer: 0,
            mixes: None,
            said: None,
            has_updates: false,
            partitions: BTreeMap::new(),
            unseen: Vec::new(),
            sync: Sync::new(me.id),
            pulled: Pulled::default(),
            strays: BTreeMap::new(),
            pins: Pins::default(),
            removed: BTreeMap::new(),
            voter: Voter::default(),
            proposal: None,
            round: 0,
            evidence: Evidence::default(),
            eviction: Eviction::default(),
            transient: Transient::default(),
            tiers: Tiers::default(),
            calm: 0,
            wanted: None,
            promises: Promises::default(),
            written: Written::default(),
            receipts: BTreeMap::new(),
            replaced: Replaced::default(),
            open: BTreeMap::new(),
            commands: BTreeMap::new(),
            running: BTreeSet::new(),
            applying: Applying::default(),
            runner: Runner::default(),
            uncopied: BTreeMap::new(),
            roster: Roster::default(),
            post: Post::default(),
            listings: BTreeMap::new(),
            lines: BTreeMap::new(),
            last: 0,
            leaves: false,
            departure: Departure::default(),
            is_closing: false,
            is_over: false,
            own: VecDeque::new(),
            out: Vec::new(),
            released: Vec::new(),
        }
    }

    /// The same peer in another process, which has all that the last one had, except for what was under way.
    pub fn restart(&mut self) {
        self.open.clear();
        self.commands.clear();
        self.running.clear();
        self.applying = Applying::default();
        self.runner.restart();
        self.uncopied.clear();
        self.lines.clear();
        self.listings.clear();
        self.proposal = None;
        self.sync.stop();
        self.liveness = Liveness::default();
        self.links = relay::Links::default();
        self.delays = Delays::default();
        self.awake = None;
        self.evidence.report = Report::default();
        self.wanted = None;
    }

    /// Takes in what happens, and says what is to be done.
    pub fn step(&mut self, now: Moment, input: Input) -> Vec<Output> {
        if self.is_over {
            return self.last_outputs(&input);
        }
        self.timekeeper.advance(now);
        self.read_clocks();
        self.awake.get_or_insert(self.now.here);
        self.take_input(input);
        self.continue_restoring();
        loop {
            if let Some(message) = self.own.pop_front() {
                self.hear(self.me.id, message, true);
            } else if let Some((request, result)) = self.runner.ended.pop_front() {
                self.continue_key(request, result);
            } else {
                break;
            }
        }
        self.pull();
        self.save();
        self.reroute();
        std::mem::take(&mut self.out)
    }

    fn take_input(&mut self, input: Input) {
        let Some(input) = self.unless_restoring(input) else { return };
        match input {
            Input::Tick => self.tick(),
            Input::Message(from, message) => self.receive(from, message),
            Input::Call(call, _, Op::List(wanted), options) => self.list(call, wanted, options),
            Input::Call(call, key, op, options) => self.call(call, key, op, options),
            Input::Execute(call, order, reach, patience) => self.execute(call, order, reach, patience),
            Input::Ran(from, call, outcome) => self.ran(from, call, outcome),
            Input::Define(command, mode) => self.define(command, mode),
            Input::Transient(prefix) => self.add_transient(prefix),
            Input::Apply(apply) => self.apply(apply),
            Input::Stepped(key, stepped) => self.stepped(&key, stepped),
            Input::Flush => self.flush(),
            Input::Mail(to, channel, payload) => self.mail(to, channel, payload),
            Input::AskForAck(to, channel) => self.ask_for_ack(to, &channel),
            Input::Announce(entry) => self.announce(entry),
            Input::Lost(peers) => self.evidence.declared.extend(peers),
            Input::Report(report) => self.take_report(report),
            Input::Leave => self.leave(),
            Input::Saved(batch) => self.take_saved(batch),
        }
    }

    fn tick(&mut self) {
        self.renew_lease();
        self.review_time();
        self.evict();
        let hello = self.hello();
        // Others wait for what is new: that a peer leaves, or has got all that it owns.
        let is_time = self.now.here >= self.beat || self.said != Some(hello);
        if is_time {
            self.beat = self.now.here + BEAT;
            self.say_hello(hello);
        }
        if is_time || self.has_updates {
            self.has_updates = false;
            self.govern();
        }
        if self.is_restoring() {
            return;
        }
        self.review_tenures();
        self.review_contacts();
        self.review_mail();
        self.ask_again();
        self.apply_again();
        self.commands.keys().copied().collect::<Vec<_>>().into_iter().for_each(|call| self.go_on_with(call));
        self.list_again();
        let due = self.promises.tick(self.now.here);
        self.answer_claims(due);
        self.repair();
        self.forget();
        self.compact(1);
        self.go();
    }

    fn hear(&mut self, from: PeerId, message: Message, is_direct: bool) {
        let (mine, theirs) = (self.view_id(), message.view);
        if !self.can_take(&message.body) {
            return;
        }
        let has_clocks = self.take_clocks(from, &message);
        let verdict = if has_clocks { Verdict::Accepted } else { self.check_clock(from, &message) };
        match message.body {
            // A peer with a wrong clock still has to learn that the ring has gone on.
            Body::Beat(..) if verdict == Verdict::Skewed && theirs < mine => {}
            _ if verdict != Verdict::Accepted => return,
            Body::Beat(beat, echo) => {
                if is_direct {
                    self.links.direct.beat(beat, *echo, theirs, self.now.here);
                }
                self.take_beat(from, beat, *echo, theirs);
            }
            Body::View(view) if !self.has_time_for(&view) => return,
            Body::View(view) => return self.take_view(view),
            Body::Apply(apply) => return self.take_apply(from, apply),
            Body::Applied(applied) => return self.take_applied(from, applied),
            Body::Copies(records) if mine.is_some() => return self.take_copies(records, theirs < mine),
            Body::Mail(packet) => return self.take_mail(from, packet),
            Body::Delivered(ack) => return self.take_ack(from, &ack),
            Body::Announcements(update) => return self.take_update(from, update),
            Body::Noted(version) => return self.take_noted(from, version),
            body if theirs == mine => return self.answer(from, body),
            _ => {}
        }
        self.compare_views(from, theirs);
    }

    /// A message of the same view.
    fn answer(&mut self, from: PeerId, body: Body) {
        match body {
            Body::Beat(..) | Body::View(_) => {}
            Body::Hear(..)
            | Body::Read(..)
            | Body::Check(..)
            | Body::Found(..)
            | Body::Write(..)
            | Body::PinnedWrite(..)
            | Body::TryWrite(..)
            | Body::Written(_)
            | Body::Full(_)
            | Body::Claim(..)
            | Body::Change(..)
            | Body::Outbid(_)
            | Body::Yield(..) => {
                self.serve(from, body);
            }
            Body::Execute(call, order, patience) => self.run(from, call, order, patience),
            Body::Executed(call, outcome) => self.executed(from, call, outcome),
            Body::List(round, wanted) => self.find_page(from, round, &wanted),
            Body::Listed(round, page) => self.take_page(from, round, page),
            Body::Pull(_) | Body::Records(_) | Body::Offer(..) | Body::Taken(..) => self.exchange(from, body),
            _ => self.vote(from, body),
        }
    }

    fn send(&mut self, to: PeerId, body: Body) {
        let message = self.message(body);
        if to == self.me.id {
            self.send_to_itself(message);
        } else {
            self.out.push(Output::Send(to, message));
        }
    }

    fn message(&self, body: Body) -> Message {
        Message { view: self.view_id(), stamp: self.clock.now(self.now.time), body }
    }

    fn view_id(&self) -> Option<ViewId> {
        self.view.as_ref().map(|view| view.id())
    }

    fn partition_of(&self, key: &Key) -> PartitionId {
        self.view.as_ref().map_or(0, |view| view.oldest().sizes().partition(key))
    }

    /// What it has for a key.
    fn stored(&self, key: &Key) -> Option<Record> {
        let record = self.partitions.get(&self.partition_of(key))?.get(key)?;
        (!self.is_evicted(&record) && !self.has_lapsed(key, &record)).then_some(record)
    }

    /// Keeps a record, in a partition that may be its own or that of others. Whether it was new.
    fn keep(&mut self, partition: PartitionId, key: &Key, record: Record) -> bool {
        if self.rules.evicts && !self.admits_record(partition, key, &record) {
            return false;
        }
        // A proposal to create the key ranks below any record.
        if record.ballot().is_some() {
            self.drop_lapsed(partition, key);
        }
        if let Some(view) = &self.view {
            self.tiers = self.tiers.with(view.oldest().sizes().tier(partition));
        }
        let stored = self.partitions.entry(partition).or_default();
        if let Some(older) = stored.replaced(key, &record) {
            self.replaced.add(key, older, self.clock.now(self.now.time).ms());
            if let Some((disk, ledger)) = self.disk.as_mut().zip(self.replaced.get(key)) {
                disk.journal.add(crate::disk::Entry::Ledger(key.clone(), ledger.clone()));
            }
        }
        let is_new = stored.put(key, record, self.now.here);
        if is_new {
            self.save_key(partition, key);
        }
        if self.view.as_ref().is_none_or(|view| !view.owns(self.me.id, partition)) {
            self.strays.entry(partition).or_insert(self.now.here);
        }
        is_new
    }

    /// Its view.
    #[must_use]
    pub const fn view(&self) -> Option<&Arc<View>> {
        self.view.as_ref()
    }

    /// What it holds.
    #[must_use]
    pub const fn partitions(&self) -> &BTreeMap<PartitionId, Partition> {
        &self.partitions
    }

    /// About how many bytes of memory its records take.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.partitions.values().map(Partition::bytes).sum()
    }

    /// Who it is.
    #[must_use]
    pub const fn id(&self) -> PeerId {
        self.me.id
    }

    /// Whether a peer was heard of lately, or is this one.
    #[must_use]
    pub fn hears(&self, peer: PeerId) -> bool {
        peer == self.me.id || self.liveness.is_there(peer, self.now.here)
    }

    /// Whether it has all that it owns, and is not the only one that has it.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.mixes.is_none() && self.view.as_ref().is_some_and(|view| self.sync.is_complete(view.newest()))
    }
}
