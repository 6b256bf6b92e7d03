//! How owners agree on the change that follows a record, when several want to change it at once.
//!
//! A plain write needs no agreement: its version alone says where it belongs. A change that depends on a record takes the place right
//! after it: it has the record's version with a higher [count](Version::change). So it never competes with plain writes; one that is
//! newer than the record is newer than the change too. This is the order of Gryff (Burke, Cheng and Lloyd, 2020). Only changes of
//! the same record compete, and one of them is chosen as in Paxos (Lamport, 1998): a request *claims* the key with a [`Ballot`] at a
//! majority of the owners, proposes a change, and has it when a majority agrees. Owners let
//! those that claim a key have it [in turn](crate::promises).
//!
//! Guarantees: a record has one successor by a change. A change is done once at most, however often its request begins again.
//! Relies on: proposals are part of their records, so they go wherever these go, also to owners in later views. A promise counts in
//! one view only, because ballots of later views are higher.

use bytes::Bytes;

use super::stamp::{Stamp, Version};
use crate::PeerId;

/// Orders the attempts to change a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ballot {
    /// The view in which it is made.
    pub view: u64,
    /// When it was made.
    pub stamp: Stamp,
    /// Who makes it.
    pub by: PeerId,
}

/// An attempt to change a key.
#[derive(Clone, Copy, Debug, Default)]
pub struct Attempt {
    /// Its place among others.
    pub ballot: Ballot,
    /// When its request has made the first one.
    pub since: Stamp,
    /// The version of the record if there was none: newer than all that owners may have forgotten, and older than all writes that
    /// are under way.
    pub first: Version,
    /// Whether owners drop the records of its key without a tombstone.
    pub is_transient: bool,
}

/// Names a change, through all attempts to make it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChangeId {
    /// The peer that coordinates its request.
    pub by: PeerId,
    /// The number of the request there.
    pub request: u64,
}

/// A change that owners may agree on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proposal {
    /// The attempt in which it was proposed last.
    pub ballot: Ballot,
    /// Whose change it is.
    pub id: ChangeId,
    /// What the record is to become.
    pub version: Version,
    /// The value; none to delete the key.
    pub value: Option<Bytes>,
    /// When that stops to exist.
    pub expires: Option<u64>,
    /// The new [ledger](crate::commands::ledger); empty to keep the old one.
    pub ledger: Bytes,
}

/// What a record has to do with changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Changes {
    /// The last ones that it comes from: the version that each has changed, and its name.
    pub past: Vec<(Version, ChangeId)>,
    /// The one that may follow.
    pub next: Option<Proposal>,
    /// Its [ledger](crate::commands::ledger).
    pub ledger: Bytes,
}
