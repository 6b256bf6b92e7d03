//! What the clients of a ring have seen.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ponos::model::ring::data::stamp::Version;
use ponos::model::ring::membership::layout::Layout;
use ponos::model::ring::membership::view::{View, ViewId};
use ponos::model::ring::{PartitionId, PeerId};

use super::mail::Correspondence;
use super::mixed::Sequence;
use super::outage::{Outage, Stall};
use super::probes::Probes;
use super::stateful::{Invocation, Link};

/// What a client does with a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Reads it.
    Get,
    /// Sets it to the number of the call, times [`SCALE`].
    Set,
    /// The same, for [`LIFE`] only.
    Lend,
    /// Deletes it.
    Delete,
    /// Sets it if it has this version.
    Swap(Version),
    /// Deletes it if it has this version.
    Remove(Version),
    /// Sets it if it is absent.
    Create,
    /// Adds one to what is there.
    Count,
    /// Looks for it in a page of so many keys.
    Look(usize),
}

impl Act {
    /// Whether it depends on what is there.
    #[must_use]
    pub const fn is_change(self) -> bool {
        matches!(self, Self::Swap(_) | Self::Remove(_) | Self::Create | Self::Count)
    }
}

/// A value is the number of the call that set it times this, and how often it was counted up since.
pub const SCALE: u64 = 1_000_000;

/// How long a value lives that is lent, in milliseconds.
pub const LIFE: u64 = 20_000;
/// What a right clock shows when a run begins.
pub const EPOCH: u64 = 1_700_000_000_000;
/// How much the clocks of two peers may differ.
pub const SKEW: u64 = 4_000;

/// How many milliseconds a call may take if enough owners can answer. One message in a hundred is as good as lost, and each such message
/// costs up to half a second: also the messages of the changes that it waits for.
pub const BOUND: u64 = 2_500;

/// What the calls for a key ask for. It is the same for all calls of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// Majorities write and read.
    Strict,
    /// All owners have to acknowledge a write, and one of them is enough for a read.
    Wide,
    /// Others may stand in for owners, and mostly one peer is enough.
    Loose,
    /// The key has several values. Majorities write and read.
    Beside,
    /// The same, and one peer is enough.
    LooseBeside,
}

/// The first key that has fewer copies than the ring.
pub const TIERED: u64 = 500;

/// The first key that has several values.
pub const BESIDE: u64 = 1_000;
/// How many such keys there are.
pub const SIBLING_KEYS: u64 = 8;

impl Way {
    /// That of a key.
    #[must_use]
    pub const fn of(key: u64) -> Self {
        match key % 4 {
            rest if key >= BESIDE => [Self::Beside, Self::LooseBeside][rest as usize % 2],
            0 | 1 => Self::Strict,
            2 => Self::Wide,
            _ => Self::Loose,
        }
    }
}

/// A call of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// Its number, from 1 on.
    pub id: u64,
    /// The client that makes it.
    pub client: usize,
    /// The seat of the peer that it asks.
    pub seat: usize,
    /// The key, by its number.
    pub key: u64,
    /// What it does.
    pub act: Act,
    /// When it began and ended.
    pub began: u64,
    /// None as long as it goes on.
    pub ended: Option<u64>,
    /// The number of the view in which its peer was then.
    pub view: u64,
    /// How it ended.
    pub outcome: Outcome,
}

/// How a call has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It goes on, or its peer has died. A write may have been done.
    Unknown,
    /// It failed, and a write was surely not done.
    Refused,
    /// This is what was read or written.
    Done(Option<Found>),
    /// Its condition did not hold. This is what was there instead.
    Kept(Option<Found>),
}

impl Call {
    /// What it has shown to its caller, if it has ended well.
    #[must_use]
    pub const fn seen(&self) -> Option<Option<Found>> {
        match self.outcome {
            Outcome::Done(found) | Outcome::Kept(found) => Some(found),
            Outcome::Unknown | Outcome::Refused => None,
        }
    }

    /// What it has surely written.
    #[must_use]
    pub const fn written(&self) -> Option<Found> {
        match (self.act, self.outcome) {
            (Act::Get | Act::Look(_), _) => None,
            (_, Outcome::Done(found)) => found,
            _ => None,
        }
    }
}

/// A record, as a caller sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Found {
    /// Its version.
    pub version: Version,
    /// The call that wrote its value, 0 if it was only counted; none if it was deleted, or has expired.
    pub value: Option<u64>,
    /// How often it was counted up since.
    pub count: u64,
}

/// What a call has to do with the values of a key that has several.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Values {
    /// The versions of those that a write replaces.
    pub replaces: Vec<Version>,
    /// Those that a read has found, or a write has made.
    pub found: Vec<Version>,
}

/// All that was seen in a run.
#[derive(Debug, Default)]
pub struct History {
    /// The calls, by their numbers, from 1 on.
    pub calls: Vec<Call>,
    /// Those that have failed, or have taken longer than [`BOUND`].
    pub stalls: Vec<Stall>,
    /// What was out of order when.
    pub outages: Vec<Outage>,
    /// The partitions that each peer has reported as lost, or that were lost before it came.
    pub reported: BTreeMap<PeerId, BTreeSet<PartitionId>>,
    /// The calls that were answered after such a report.
    pub after_report: BTreeSet<u64>,
    /// The calls for lost partitions, with the outcomes of only those that were answered before the report.
    pub before_losses: Vec<Call>,
    /// What some of them have to do with several values.
    pub values: BTreeMap<u64, Values>,
    /// The calls of commands with state, by their numbers.
    pub invocations: Vec<Invocation>,
    /// The steps that have extended chains.
    pub links: Vec<Link>,
    /// The calls that mix plain writes and exact commands, by key.
    pub sequences: Vec<Sequence>,
    /// The messages, by sender and receiver.
    pub mail: BTreeMap<(PeerId, PeerId), Correspondence>,
    /// The views that peers were in.
    pub views: BTreeMap<ViewId, Arc<View>>,
    /// When each view was chosen, in order.
    pub view_times: Vec<u64>,
    /// Which peer has gone to which view, in order.
    pub turns: Vec<(PeerId, Arc<View>)>,
    /// What was measured inside the peers.
    pub probes: Probes,
    /// How long it took until all peers were members with what they own, after the last fault.
    pub healed: Option<u64>,
    /// The outputs that should have waited for a disk.
    pub early_outputs: Vec<String>,
    /// What went wrong beside the calls.
    pub wrong: Vec<String>,
    /// How long it took until all peers agreed, after the last fault; none if they did not.
    pub converged: Option<u64>,
    /// What was read of each key at the end.
    pub last: BTreeMap<u64, Outcome>,
    /// How often things happened that a simulation has to reach.
    pub reached: BTreeMap<&'static str, u64>,
}

impl History {
    /// A peer is in another view. Whether it is the first one.
    pub(super) fn turned(&mut self, peer: PeerId, view: &Arc<View>) -> bool {
        let is_first = !self.views.contains_key(&view.id());
        self.views.entry(view.id()).or_insert_with(|| view.clone());
        self.turns.push((peer, view.clone()));
        is_first
    }
}

/// The number of a view and the members of its layouts.
pub(super) fn describe(view: &View) -> String {
    let members = |layout: &Layout| layout.members().iter().map(|member| member.id).collect::<Vec<_>>();
    let layouts: Vec<String> = view.layouts().map(|layout| format!("{:?}", members(layout))).collect();
    format!("{}: {}", view.number(), layouts.join(" → "))
}
