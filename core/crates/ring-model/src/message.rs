//! What peers say to each other.

use std::sync::Arc;

use super::bulletin::Update;
use super::mail::{Ack, Packet};
use super::{PartitionId, PeerId};
use crate::commands::command::{Order, Outcome};
use crate::commands::stateful::{Applied, Apply};
use crate::data::agreement;
use crate::data::page;
use crate::data::record::{Key, Record};
use crate::data::stamp::Stamp;
use crate::data::store::LEAVES;
use crate::disk::lineage::Marks;
use crate::membership::layout::{Member, Tiers};
use crate::membership::view::{View, ViewId};
use crate::membership::vote::{Agreed, Ballot};
use crate::timekeeper::Clocks;

/// The version of the protocol that this peer speaks. It also speaks all earlier ones, and uses what a version adds only when
/// [all members](super::peer::Peer::protocol) have that version.
pub const PROTOCOL: u32 = 6;

/// The first version with transient keys.
pub const TRANSIENT_KEYS: u32 = 5;

/// The first version in which a ring keeps [its own time](crate::timekeeper), and members have [disks](crate::disk).
pub const OWN_TIME: u32 = 6;

/// The oldest version that it speaks. Heartbeats of that version do not name it.
pub const FIRST_PROTOCOL: u32 = 3;

/// A message. It may be lost, come twice, or late.
#[derive(Clone, Debug)]
pub struct Message {
    /// The view of its sender, if it has one.
    pub view: Option<ViewId>,
    /// The clock of its sender.
    pub stamp: Stamp,
    /// What it says.
    pub body: Body,
}

/// Names one round of questions of a request. Answers to earlier rounds do not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Round {
    /// The number of the request at the peer that coordinates it.
    pub request: u64,
    /// The number of the round.
    pub round: u32,
}

/// What a message says. From `Hear` on, they count between peers of one view only.
#[derive(Clone, Debug)]
pub enum Body {
    /// A peer is there.
    Beat(Beat, Box<Echo>),
    /// This view was chosen.
    View(Arc<View>),
    /// Asks to run a command with state. This and the next six are of version 4.
    Apply(Apply),
    /// It has ended.
    Applied(Applied),
    /// Records that fast commands have written.
    Copies(Vec<(Key, Record)>),
    /// Messages of the program.
    Mail(Packet),
    /// They have arrived.
    Delivered(Ack),
    /// Announcements of the sender.
    Announcements(Update),
    /// The sender has this version of the receiver's announcements.
    Noted(u64),
    /// Asks to pass a message on to this peer. Peers before 0.4.0 pass over this and the next.
    Relay(PeerId, Box<Message>),
    /// A message of this peer, which is passed on.
    Relayed(PeerId, Box<Message>),
    /// Asks an owner of a partition for nothing but its clock, which every message has: a write needs it for its version. It is also
    /// the [probe](super::delay) of a delay.
    Hear(Round, PartitionId),
    /// Asks for the record of a key.
    Read(Round, Key),
    /// The same, but its value is not wanted. Since version 4.
    Check(Round, Key),
    /// The record, if there is one and it was asked for or claimed.
    Found(Round, Option<Record>),
    /// Asks to keep a record.
    Write(Round, Key, Record),
    /// The same for a write that is to be [pinned](crate::data::pins). Peers before 0.4.0 read it as `Write`.
    PinnedWrite(Round, Key, Record),
    /// Asks the single owner of a key to keep a record if it has no newer one, and else to answer as to `Hear`. The number is the oldest
    /// request that the sender has open.
    TryWrite(Round, Key, Record, u64),
    /// It is kept, or a newer one is.
    Written(Round),
    /// It is not: the key has as many values as it can have.
    Full(Round),
    /// Asks an owner of a key to run a command: the number that the sender gives it, and how many milliseconds it may take.
    Execute(u64, Arc<Order>, u64),
    /// It has ended.
    Executed(u64, Outcome),
    /// Asks an owner for the record of a key, and to agree to no change of it with a lower ballot. It answers when it is
    /// the turn of this request, by the time at which it has begun.
    Claim(Round, Key, agreement::Ballot, Stamp),
    /// Asks an owner to agree on the change that may follow a record, and to keep both.
    Change(Round, Key, Record),
    /// It does not: the key was claimed with a higher ballot.
    Outbid(Round),
    /// The sender does not want to change a key any more: it is the turn of others.
    Yield(Key),
    /// Asks an owner for a page of the keys that it has.
    List(Round, page::Wanted),
    /// The page.
    Listed(Round, page::Page),
    /// Asks a voter to promise.
    Prepare(Ballot),
    /// It has.
    Promise(Ballot, Agreed),
    /// Asks a voter to agree.
    Propose(Ballot, Arc<View>),
    /// It has.
    Agree(Ballot),
    /// It has promised another.
    Reject(Ballot),
    /// Asks for what the sender lacks of a partition.
    Pull(Pull),
    /// A part of it.
    Records(Page),
    /// The roots of partitions that the sender holds, as of a time of its own.
    Offer(Vec<(PartitionId, u64)>, u64),
    /// The sender has all that the other held of these partitions at that time of the other.
    Taken(Vec<PartitionId>, u64),
}

impl Body {
    /// Whether it belongs to the choice of a view.
    #[must_use]
    pub const fn is_vote(&self) -> bool {
        matches!(
            self,
            Self::Prepare(_) | Self::Promise(..) | Self::Propose(..) | Self::Agree(_) | Self::Reject(_)
        )
    }

    /// That of the message that it carries, or else itself.
    #[must_use]
    pub fn content(&self) -> &Self {
        match self {
            Self::Relay(_, inner) | Self::Relayed(_, inner) => &inner.body,
            body => body,
        }
    }

    /// Whether it answers a read or a write of a key.
    #[must_use]
    pub const fn is_answer(&self) -> bool {
        matches!(
            self,
            Self::Found(..) | Self::Written(_) | Self::Full(_) | Self::Outbid(_) | Self::Applied(_)
        )
    }
}

/// What a peer says of itself, again and again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Beat {
    /// Who it is.
    pub member: Member,
    /// The newest layout of which it has all that it owns.
    pub synced: u64,
    /// Whether it wants to leave.
    pub leaves: bool,
    /// Whether its records take all the memory that they may take.
    pub lacks_memory: bool,
    /// Whether it has lately ignored a peer whose clock is too far ahead of its own.
    pub is_behind: bool,
    /// The newest version of the protocol that it speaks.
    pub protocol: u32,
    /// Whether it is a client. A client also says that it `leaves`, so no peer of any version takes it in.
    pub is_client: bool,
    /// Whether it holds records of partitions that it does not own.
    pub has_hints: bool,
    /// How many members of its view are there for it, as long as it wants to join.
    pub reaches: u32,
    /// The tiers that it has keys for.
    pub tiers: Tiers,
    /// If it evicts: the time before which writes are evicted.
    pub horizon: Option<Stamp>,
    /// When it gives up other members.
    pub loss: Loss,
    /// Its figures. Members get only `incoming`.
    pub load: Load,
    /// The version of its announcements.
    pub announced: u64,
}

/// What a member tells of its data. No decision of the protocol depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    /// How many records it holds.
    pub keys: u64,
    /// How many bytes they take.
    pub bytes: u64,
    /// How many of them it holds for others.
    pub hints: u64,
    /// How many partitions it has to get.
    pub incoming: u32,
    /// How many partitions it has to hand over.
    pub outgoing: u32,
    /// Whether it cannot go on without silent members.
    pub is_waiting: bool,
}

impl Load {
    /// That of a peer that tells nothing.
    pub const UNKNOWN: Self =
        Self { keys: 0, bytes: 0, hints: 0, incoming: 0, outgoing: 0, is_waiting: false };
}

impl Beat {
    /// The heartbeat of a new peer.
    #[must_use]
    pub const fn new(member: Member) -> Self {
        Self {
            member,
            synced: 0,
            leaves: false,
            lacks_memory: false,
            is_behind: false,
            protocol: PROTOCOL,
            is_client: false,
            has_hints: false,
            reaches: 0,
            tiers: Tiers(0),
            horizon: None,
            loss: Loss::Proven,
            load: Load::UNKNOWN,
            announced: 0,
        }
    }
}

/// The part of a heartbeat that changes each time. It shows whether messages pass in both directions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Echo {
    /// When it was sent, by the clock of its sender.
    pub sent: u64,
    /// That time of the newest heartbeat that its sender has got from its receiver.
    pub heard: Option<u64>,
    /// The clocks of its sender, unless that goes by its wall clock.
    pub clocks: Option<Clocks>,
    /// How far the disks of its sender and its receiver are.
    pub marks: Marks,
}

/// When a ring gives up members that it cannot do without.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Loss {
    /// When they are known to have ended.
    #[default]
    Proven,
    /// Also when their registrations have expired.
    Registry,
    /// Also when they have long been silent.
    Silent,
}

/// A question for records.
#[derive(Clone, Debug)]
pub struct Pull {
    /// Of which partition.
    pub partition: PartitionId,
    /// From which hash on it is to be compared.
    pub from: u64,
    /// The sums of what the sender has.
    pub leaves: Box<[u64; LEAVES]>,
    /// The time of the one who is asked, at the first of these questions.
    pub since: Option<u64>,
}

/// The answer.
#[derive(Clone, Debug)]
pub struct Page {
    /// Of which partition.
    pub partition: PartitionId,
    /// Where the question began.
    pub from: u64,
    /// Where the next one begins; none if this was all.
    pub next: Option<u64>,
    /// What is different.
    pub records: Vec<(Key, Record)>,
    /// The time of the one who answers, at the first question.
    pub since: u64,
}
