//! What a worker remembers between its syncs.

use std::collections::{BTreeMap, VecDeque};

use ponos_base::time::Instant;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{MAX_UNCONFIRMED_PUSHES, Pushed, Synced};
use ponos_pool_model::pool::records::{self, Header};

/// What a worker knows of its current membership.
#[derive(Default)]
pub(super) struct Session {
    pub(super) me: WorkerId,
    pub(super) has_joined: bool,
    /// Its last heartbeat.
    pub(super) beat: u64,
    /// Whether it closes, and waits no longer for handlers that have not returned.
    pub(super) is_past_grace: bool,
    /// The number of the last sync that was sent, and of the last that got a reply.
    pub(super) number: u64,
    pub(super) confirmed: u64,
    pub(super) signalled: u64,
    /// The [pushed replies](super::pushes) that it has not taken yet.
    pub(super) pushes: VecDeque<Pushed>,
    /// The longest time from a claim to the taking of its push, since its last own sync was answered. It includes the error of its clock.
    pub(super) longest_push_delay: Option<i64>,
    /// The fence of the last recovered claim, while there may be more.
    pub(super) recovered: Option<u64>,
    /// The sizes of its claims with large bodies, by fence. The end of a task copies its body to the archive.
    pub(super) large_bodies: BTreeMap<u64, usize>,
    /// The last reply, without its lists.
    pub(super) last: Synced,
    /// Its [profile](records::Member::profile).
    pub(super) profile: u64,
    /// Its member record, as it was stored last.
    pub(super) member: records::Member,
    /// When it next sweeps, by the engine's clock.
    pub(super) next_sweep_at: u64,
    /// The first sweep also stores its retention.
    pub(super) has_swept: bool,
    /// Whether its sweeps have to find the dead letters of older workers.
    pub(super) polls_dead_letters: bool,
    /// How many tasks it has ended since its last sweep.
    pub(super) unswept: usize,
    /// The number of the sync before its last sweep. The two take turns when both have much to do.
    pub(super) swept_after: u64,
    /// Until when it waits for the handlers that its last sync has started, so that their ends share the next one.
    pub(super) gathers_until: Option<Instant>,
    /// The pool's stamp when it last looked for lost keys.
    pub(super) checked: u64,
}

impl Session {
    pub(super) fn new(me: WorkerId, member: records::Member) -> Self {
        Self { me, profile: member.profile(), member, ..Self::default() }
    }

    pub(super) fn add_push(&mut self, pushed: Pushed) {
        let earlier = self.pushes.partition_point(|other| other.number <= pushed.number);
        self.pushes.insert(earlier, pushed);
    }

    /// The pushed reply that is next in order. A recovery returns the same claims, so none is taken once that has begun.
    pub(super) fn next_push(&mut self) -> Option<Pushed> {
        self.pushes.retain(|pushed| pushed.number > self.confirmed);
        let next = self.confirmed + 1;
        self.pushes.pop_front_if(|pushed| pushed.number == next && self.number <= next)
    }

    /// Makes the next sync a recovery, with a number that no push has taken.
    pub(super) fn recover_lost_pushes(&mut self) {
        self.pushes.clear();
        self.number += MAX_UNCONFIRMED_PUSHES as u64;
    }

    /// Whether a sync would bring nothing new.
    pub(super) const fn knows(&self, stored: &records::Session, header: &Header) -> bool {
        let last = &self.last;
        let is_routed = header.members == last.members && header.routed == last.members;
        stored.number >= self.confirmed && header.woken <= last.stamp && is_routed
    }
}
