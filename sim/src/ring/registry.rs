//! The registry of a deployment: what discovery reports to each process. It may be late, down or wrong.

use std::collections::{BTreeMap, BTreeSet};

use ponos::model::ring::PeerId;
use ponos::model::ring::peer::{Doubt, Input, LEASE, Lease, Report};

use super::world::World;

/// How often each process calls it, in milliseconds.
pub(super) const CALLS: u64 = 500;

/// What it knows, and until when it fails. All times are milliseconds.
#[derive(Debug, Default)]
pub(super) struct Registry {
    /// When processes have ended.
    pub(super) ended: BTreeMap<PeerId, u64>,
    leases: BTreeMap<PeerId, Lease>,
    /// The processes that each one has found last.
    found: BTreeMap<PeerId, BTreeSet<PeerId>>,
    /// How long it takes to notice an end.
    pub(super) delay: u64,
    /// Until when each seat cannot reach it.
    pub(super) down: BTreeMap<usize, u64>,
    /// Until when it lists nobody.
    pub(super) empty: u64,
}

impl World {
    /// Every process that runs calls the registry, and is told what it says.
    pub(super) fn report(&mut self) {
        let now = self.now;
        let has_leases = self.has_leases;
        let is_awake = |seat: &usize| self.seats[*seat].peer.is_some() && now >= self.seats[*seat].paused;
        for seat in (0..self.seats.len()).filter(is_awake).collect::<Vec<_>>() {
            let (life, registry) = (self.seats[seat].life, &mut self.registry);
            let is_up = registry.down.get(&seat).is_none_or(|until| now >= *until) && now >= registry.empty;
            let mut report = Report { is_unlisted: !is_up, ..Report::default() };
            if is_up {
                let before = registry.leases.get(&life).filter(|lease| now <= lease.renewed + CALLS);
                let lease = Lease { since: before.map_or(now, |lease| lease.since), renewed: now };
                registry.leases.insert(life, lease);
                let is_gone = |life: &PeerId| match registry.leases.get(life) {
                    Some(lease) if has_leases => now >= lease.renewed + LEASE + registry.delay,
                    _ => registry.ended.get(life).is_some_and(|at| now >= at + registry.delay),
                };
                let (gone, listed) = self.lives.keys().copied().partition(is_gone);
                *(if has_leases { &mut report.expired } else { &mut report.ended }) = gone;
                report.lease = Some(lease);
                registry.found.insert(life, listed);
            }
            let Some(peer) = &self.seats[seat].peer else { continue };
            // Nobody listens at the address of a process that has ended.
            let is_unheard = |life: &PeerId| !peer.hears(*life) && !registry.ended.contains_key(life);
            if registry.found.get(&life).is_some_and(|found| found.iter().any(is_unheard)) {
                report.doubt = Doubt::Unheard;
            }
            self.step(seat, Input::Report(report));
        }
    }
}
