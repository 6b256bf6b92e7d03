//! One run of a case, from the first peers to the verdict of the invariants.

use ponos::model::ring::peer::Peer;

use super::case::{Case, QUIET};
use super::history::{Act, Call, History, Outcome};
use super::invariants;
use super::player::name;
pub use super::world::Story;
use super::world::World;

/// How often it is looked whether all peers agree, in milliseconds.
const LOOK: u64 = 500;

/// What came of a run.
#[derive(Debug)]
pub struct Report {
    /// What is not as it was promised: the invariant and what was seen.
    pub broken: Vec<(&'static str, String)>,
    /// All that was seen.
    pub history: History,
}

/// Runs a case, and tells what happens if that is wanted.
#[must_use]
pub fn run(case: &Case, story: Story) -> Report {
    let mut world = World::new(case, story);
    world.run(case.active);
    world.heal();
    while world.now < case.active + QUIET && !world.is_complete() {
        world.run(world.now + LOOK);
    }
    world.history.healed = world.is_complete().then_some(world.now - case.active);
    while world.now < case.active + QUIET && !world.differences().is_empty() {
        world.run(world.now + LOOK);
    }
    let left = world.differences();
    world.history.converged = left.is_empty().then_some(world.now - case.active);
    world.history.wrong.extend(left);
    world.history.probes.hints_left = world.seats.iter().flat_map(|seat| &seat.peer).map(Peer::hints).sum();
    look_around(&mut world);
    world.net.has_stragglers = false;
    world.run(world.now + 10 * LOOK);
    world.close_mail();
    let mut history = std::mem::take(&mut world.history);
    let calls = history.calls.clone();
    excuse_reported_losses(case, &mut history);
    let broken = invariants::judge(case, &history);
    Report { broken, history: History { calls, ..history } }
}

/// Only one invariant judges the keys whose loss the ring has reported, up to that report. So any other loss breaks them.
fn excuse_reported_losses(case: &Case, history: &mut History) {
    let lost: std::collections::BTreeSet<_> = history.reported.values().flatten().copied().collect();
    history.reached.insert("lost partitions", lost.len() as u64);
    if !case.loses_pods() && !case.has_tiers {
        return;
    }
    for call in
        history.calls.iter_mut().filter(|call| lost.contains(&case.rules.sizes.partition(&name(call.key))))
    {
        let outcome = std::mem::replace(&mut call.outcome, Outcome::Unknown);
        let outcome = if history.after_report.contains(&call.id) { Outcome::Unknown } else { outcome };
        history.before_losses.push(Call { outcome, ..call.clone() });
    }
}

/// A witness reads all keys.
fn look_around(world: &mut World) {
    let keys: std::collections::BTreeSet<u64> = world.history.calls.iter().map(|call| call.key).collect();
    for key in keys {
        let seat = (0..world.seats.len()).find(|seat| world.seats[*seat].peer.is_some()).unwrap_or(0);
        let call = world.make_call(usize::MAX, seat, key, Act::Get);
        let end = world.now + QUIET;
        while world.history.calls[call as usize - 1].ended.is_none() && world.now < end {
            world.run(world.now + LOOK);
        }
        let outcome = world.history.calls[call as usize - 1].outcome;
        world.history.last.insert(key, outcome);
    }
}
