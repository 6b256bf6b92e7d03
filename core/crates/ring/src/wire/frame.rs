//! What peers send each other, as protocol buffers: a later version can add fields and kinds of message, which this one passes over.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::applications::{Announcements, Applied, Apply, Mail};

/// What one peer sends another, again and again.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Frame {
    /// The sender, as the ring knows it. A process has another id in each of its incarnations.
    #[prost(fixed64, tag = "1")]
    pub from: u64,
    /// Now and then: where the sender can be reached.
    #[prost(string, tag = "2")]
    pub address: String,
    #[prost(message, repeated, tag = "4")]
    pub messages: Vec<Message>,
    /// Where peers can be reached, as far as that was not said on this connection before.
    #[prost(message, repeated, tag = "5")]
    pub known: Vec<Known>,
    /// Now and then: whether the sender is a client. It does not listen, and gets all its messages on this connection.
    #[prost(bool, tag = "6")]
    pub is_client: bool,
}

/// Where a peer can be reached.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Known {
    #[prost(fixed64, tag = "1")]
    pub peer: u64,
    #[prost(string, tag = "2")]
    pub address: String,
    /// What names its process in a registry, if it has one.
    #[prost(string, tag = "3")]
    pub entry: String,
    /// How often it has started again from its disk. Each start may have another address.
    #[prost(uint64, tag = "4")]
    pub restarts: u64,
}

/// A question before a connection can be used, and its answer.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Greeting {
    /// What the caller makes its proof of: another number for each connection.
    #[prost(bytes = "bytes", tag = "1")]
    pub nonce: Bytes,
}

/// A message of the [model](ponos_ring_model::message).
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Message {
    /// The number of the sender's view; 0 if it has none.
    #[prost(uint64, tag = "1")]
    pub view: u64,
    #[prost(fixed64, tag = "2")]
    pub stamp: u64,
    /// The ring of that view.
    #[prost(fixed64, tag = "32")]
    pub ring: u64,
    #[prost(
        oneof = "Body",
        tags = "3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 30, 31, 33, 34, 35, 36, 37, 38, 39, 40, 41"
    )]
    pub body: Option<Body>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
pub(crate) enum Body {
    #[prost(message, tag = "3")]
    Beat(Beat),
    /// Views are boxed: the largest kind decides how much room every message of a frame takes.
    #[prost(message, boxed, tag = "4")]
    View(Box<View>),
    #[prost(message, tag = "5")]
    Read(Asked),
    #[prost(message, tag = "6")]
    Found(Asked),
    #[prost(message, tag = "7")]
    Write(Asked),
    #[prost(message, tag = "8")]
    Written(Asked),
    #[prost(message, tag = "9")]
    Prepare(Vote),
    #[prost(message, tag = "10")]
    Promise(Vote),
    #[prost(message, tag = "11")]
    Propose(Vote),
    #[prost(message, tag = "12")]
    Agree(Vote),
    #[prost(message, tag = "13")]
    Reject(Vote),
    #[prost(message, tag = "14")]
    Pull(Pull),
    #[prost(message, tag = "15")]
    Records(Page),
    #[prost(message, tag = "16")]
    Offer(Roots),
    #[prost(message, tag = "17")]
    Taken(Roots),
    #[prost(message, tag = "18")]
    Hear(Asked),
    #[prost(message, tag = "19")]
    Claim(Asked),
    #[prost(message, tag = "20")]
    Change(Asked),
    #[prost(message, tag = "21")]
    Outbid(Asked),
    #[prost(message, tag = "22")]
    Yield(Asked),
    #[prost(message, tag = "23")]
    List(List),
    #[prost(message, tag = "24")]
    Listed(Listed),
    #[prost(message, tag = "25")]
    Full(Asked),
    /// Its `since` is the oldest open request.
    #[prost(message, tag = "26")]
    TryWrite(Asked),
    #[prost(message, tag = "27")]
    Check(Asked),
    #[prost(message, tag = "30")]
    Execute(Execute),
    #[prost(message, tag = "31")]
    Executed(Executed),
    #[prost(message, tag = "33")]
    Apply(Apply),
    #[prost(message, tag = "34")]
    Applied(Applied),
    #[prost(message, tag = "35")]
    Copies(Listed),
    #[prost(message, tag = "36")]
    Mail(Mail),
    #[prost(message, tag = "37")]
    Delivered(Mail),
    #[prost(message, tag = "38")]
    Announcements(Announcements),
    #[prost(uint64, tag = "39")]
    Noted(u64),
    #[prost(message, boxed, tag = "40")]
    Relay(Box<Envelope>),
    #[prost(message, boxed, tag = "41")]
    Relayed(Box<Envelope>),
}

/// A message that goes through a third member.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Envelope {
    /// Its receiver on the way to the relay, and its sender from there on.
    #[prost(fixed64, tag = "1")]
    pub peer: u64,
    #[prost(message, optional, tag = "2")]
    pub message: Option<Message>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Member {
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    #[prost(fixed64, tag = "2")]
    pub name: u64,
    #[prost(uint32, tag = "3")]
    pub weight: u32,
    #[prost(fixed64, tag = "4")]
    pub zone: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Beat {
    #[prost(message, optional, tag = "1")]
    pub member: Option<Member>,
    #[prost(uint64, tag = "2")]
    pub synced: u64,
    #[prost(bool, tag = "3")]
    pub leaves: bool,
    #[prost(bool, tag = "4")]
    pub lacks_memory: bool,
    #[prost(bool, tag = "5")]
    pub is_behind: bool,
    /// 0 in the first version.
    #[prost(uint32, tag = "6")]
    pub protocol: u32,
    #[prost(uint64, tag = "7")]
    pub sent: u64,
    #[prost(uint64, optional, tag = "8")]
    pub heard: Option<u64>,
    #[prost(bool, tag = "9")]
    pub is_client: bool,
    #[prost(bool, tag = "10")]
    pub has_hints: bool,
    #[prost(uint32, tag = "11")]
    pub reaches: u32,
    #[prost(uint32, tag = "12")]
    pub tiers: u32,
    #[prost(fixed64, optional, tag = "13")]
    pub horizon: Option<u64>,
    #[prost(uint32, tag = "14")]
    pub loss: u32,
    #[prost(uint64, tag = "15")]
    pub keys: u64,
    #[prost(uint64, tag = "16")]
    pub bytes: u64,
    #[prost(uint64, tag = "17")]
    pub hints: u64,
    #[prost(uint32, tag = "18")]
    pub incoming: u32,
    #[prost(uint32, tag = "19")]
    pub outgoing: u32,
    #[prost(bool, tag = "20")]
    pub is_waiting: bool,
    #[prost(uint64, tag = "21")]
    pub announced: u64,
    #[prost(message, optional, boxed, tag = "22")]
    pub clocks: Option<Box<Clocks>>,
    #[prost(message, optional, boxed, tag = "23")]
    pub marks: Option<Box<Marks>>,
}

/// The ring's time and the wall clock, as the sender of a heartbeat has them.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Clocks {
    #[prost(uint64, tag = "1")]
    pub time: u64,
    #[prost(bool, tag = "2")]
    pub is_set: bool,
    #[prost(uint64, tag = "3")]
    pub wall: u64,
    #[prost(uint64, tag = "4")]
    pub floor: u64,
}

/// How far the disks of the sender and the receiver of a heartbeat are.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Marks {
    #[prost(message, optional, tag = "1")]
    pub own: Option<Mark>,
    #[prost(message, optional, tag = "2")]
    pub known: Option<Mark>,
    #[prost(message, optional, tag = "3")]
    pub checked: Option<Mark>,
    #[prost(fixed64, optional, tag = "4")]
    pub receiver: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Mark {
    #[prost(fixed64, tag = "1")]
    pub token: u64,
    #[prost(uint64, tag = "2")]
    pub batch: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Layout {
    #[prost(uint64, tag = "1")]
    pub number: u64,
    #[prost(uint32, tag = "2")]
    pub partitions: u32,
    #[prost(uint32, tag = "3")]
    pub copies: u32,
    #[prost(message, repeated, tag = "4")]
    pub members: Vec<Member>,
    #[prost(uint64, repeated, tag = "5")]
    pub since: Vec<u64>,
    #[prost(uint32, tag = "6")]
    pub tiers: u32,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct View {
    #[prost(uint64, tag = "1")]
    pub number: u64,
    #[prost(message, optional, tag = "2")]
    pub old: Option<Layout>,
    #[prost(message, optional, tag = "3")]
    pub new: Option<Layout>,
    #[prost(fixed64, tag = "4")]
    pub ring: u64,
    /// Members that are gone for good.
    #[prost(fixed64, repeated, tag = "5")]
    pub lost: Vec<u64>,
    /// By partition, the first layout that may lack some of its writes.
    #[prost(btree_map = "uint32, uint64", tag = "6")]
    pub losses: BTreeMap<u32, u64>,
    /// Members that tiers with fewer copies do not wait for.
    #[prost(fixed64, repeated, tag = "7")]
    pub absent: Vec<u64>,
    /// Members that have disks.
    #[prost(fixed64, repeated, tag = "8")]
    pub disks: Vec<u64>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Record {
    #[prost(fixed64, tag = "1")]
    pub stamp: u64,
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    #[prost(bytes = "bytes", optional, tag = "3")]
    pub value: Option<Bytes>,
    #[prost(uint64, optional, tag = "4")]
    pub expires: Option<u64>,
    #[prost(uint32, tag = "5")]
    pub change: u32,
    /// The changes that it comes from, and the one that may follow.
    #[prost(message, repeated, tag = "6")]
    pub past: Vec<Past>,
    #[prost(message, optional, boxed, tag = "7")]
    pub next: Option<Box<Proposal>>,
    /// Several values in place of one.
    #[prost(message, optional, boxed, tag = "8")]
    pub siblings: Option<Box<Siblings>>,
    /// The results of the commands that it includes.
    #[prost(bytes = "vec", tag = "9")]
    pub ledger: Vec<u8>,
}

/// Values of one key that were written side by side.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Siblings {
    #[prost(message, repeated, tag = "1")]
    pub values: Vec<Sibling>,
    #[prost(message, repeated, tag = "2")]
    pub seen: Vec<Span>,
}

/// One of them.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Sibling {
    #[prost(fixed64, tag = "1")]
    pub stamp: u64,
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    #[prost(bytes = "bytes", tag = "3")]
    pub value: Bytes,
    #[prost(uint64, optional, tag = "4")]
    pub expires: Option<u64>,
}

/// Writes of a peer to one key.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Span {
    #[prost(fixed64, tag = "1")]
    pub by: u64,
    #[prost(fixed64, tag = "2")]
    pub after: u64,
    #[prost(fixed64, tag = "3")]
    pub to: u64,
    #[prost(fixed64, tag = "4")]
    pub known: u64,
}

/// A change that a record comes from: what it has changed, and its name.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Past {
    #[prost(fixed64, tag = "1")]
    pub stamp: u64,
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    #[prost(uint32, tag = "3")]
    pub change: u32,
    #[prost(fixed64, tag = "4")]
    pub peer: u64,
    #[prost(uint64, tag = "5")]
    pub request: u64,
}

/// A place among attempts to change a key.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Ballot {
    #[prost(uint64, tag = "1")]
    pub view: u64,
    #[prost(fixed64, tag = "2")]
    pub stamp: u64,
    #[prost(fixed64, tag = "3")]
    pub by: u64,
}

/// A change on which owners may agree: its name, its place and the record that it makes.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Proposal {
    #[prost(message, optional, tag = "1")]
    pub ballot: Option<Ballot>,
    #[prost(fixed64, tag = "2")]
    pub peer: u64,
    #[prost(uint64, tag = "3")]
    pub request: u64,
    #[prost(message, optional, boxed, tag = "4")]
    pub record: Option<Box<Record>>,
}

/// A question for a key, or its answer.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Asked {
    #[prost(uint64, tag = "1")]
    pub request: u64,
    #[prost(uint32, tag = "2")]
    pub round: u32,
    #[prost(bytes = "bytes", tag = "3")]
    pub key: Bytes,
    #[prost(message, optional, tag = "4")]
    pub record: Option<Record>,
    /// Where no key is named.
    #[prost(uint32, tag = "5")]
    pub partition: u32,
    /// Of a claim.
    #[prost(message, optional, tag = "6")]
    pub ballot: Option<Ballot>,
    #[prost(fixed64, tag = "7")]
    pub since: u64,
    /// Of a write.
    #[prost(bool, tag = "8")]
    pub is_pinned: bool,
}

/// A ballot, and the view that it is about; in a promise, with the ballot in which that was agreed to.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Vote {
    #[prost(uint64, tag = "1")]
    pub round: u64,
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    #[prost(message, optional, boxed, tag = "3")]
    pub view: Option<Box<View>>,
    #[prost(uint64, tag = "4")]
    pub agreed_round: u64,
    #[prost(fixed64, tag = "5")]
    pub agreed_by: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Pull {
    #[prost(uint32, tag = "1")]
    pub partition: u32,
    #[prost(fixed64, tag = "2")]
    pub from: u64,
    #[prost(fixed64, repeated, tag = "3")]
    pub leaves: Vec<u64>,
    #[prost(uint64, optional, tag = "4")]
    pub since: Option<u64>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Page {
    #[prost(uint32, tag = "1")]
    pub partition: u32,
    #[prost(fixed64, tag = "2")]
    pub from: u64,
    #[prost(fixed64, optional, tag = "3")]
    pub next: Option<u64>,
    #[prost(message, repeated, tag = "4")]
    pub records: Vec<Asked>,
    #[prost(uint64, tag = "5")]
    pub since: u64,
    // Tag 6 is taken: with it, a peer of protocol 4 asks for a slow hand-over.
}

/// A position among all keys.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct KeyPosition {
    #[prost(uint32, tag = "1")]
    pub partition: u32,
    #[prost(bytes = "bytes", tag = "2")]
    pub key: Bytes,
}

/// A question for a page of keys.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct List {
    #[prost(uint64, tag = "1")]
    pub request: u64,
    #[prost(uint32, tag = "2")]
    pub round: u32,
    #[prost(message, optional, tag = "3")]
    pub after: Option<KeyPosition>,
    #[prost(bytes = "bytes", tag = "4")]
    pub prefix: Bytes,
    #[prost(uint64, tag = "5")]
    pub most: u64,
    #[prost(bool, tag = "6")]
    pub values: bool,
}

/// Its answer.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Listed {
    #[prost(uint64, tag = "1")]
    pub request: u64,
    #[prost(uint32, tag = "2")]
    pub round: u32,
    #[prost(message, repeated, tag = "3")]
    pub records: Vec<Asked>,
    #[prost(message, optional, tag = "4")]
    pub next: Option<KeyPosition>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Roots {
    #[prost(uint32, repeated, tag = "1")]
    pub partitions: Vec<u32>,
    #[prost(fixed64, repeated, tag = "2")]
    pub roots: Vec<u64>,
    #[prost(uint64, tag = "3")]
    pub since: u64,
}

/// A command that an owner of a key is to run.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Execute {
    #[prost(uint64, tag = "1")]
    pub call: u64,
    #[prost(string, tag = "2")]
    pub name: String,
    #[prost(bytes = "bytes", tag = "3")]
    pub key: Bytes,
    #[prost(bytes = "bytes", tag = "4")]
    pub payload: Bytes,
    /// How many milliseconds it may take.
    #[prost(uint64, tag = "5")]
    pub patience: u64,
}

/// How a command has ended.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Executed {
    #[prost(uint64, tag = "1")]
    pub call: u64,
    #[prost(oneof = "Ending", tags = "2, 3, 4, 5")]
    pub ending: Option<Ending>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
pub(crate) enum Ending {
    #[prost(bytes = "bytes", tag = "2")]
    Done(Bytes),
    #[prost(string, tag = "3")]
    Failed(String),
    /// Whether there is no handler for it.
    #[prost(bool, tag = "4")]
    Unknown(bool),
    /// Whether too many commands wait.
    #[prost(bool, tag = "5")]
    Busy(bool),
}
