//! One run of a case, from the first peers to the verdict of the invariants.

use ponos::model::ring::peer::Peer;

use super::case::{Case, QUIET};
use super::history::{Act, History, Outcome};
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
    while world.now < case.active + QUIET && !world.is_whole() {
        world.run(world.now + LOOK);
    }
    world.history.healed = world.is_whole().then_some(world.now - case.active);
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

/// The invariants do not judge the keys whose loss the ring has reported. So a loss that it has not reported breaks them.
fn excuse_reported_losses(case: &Case, history: &mut History) {
    let lost: std::collections::BTreeSet<_> =
        history.views.values().flat_map(|view| view.losses().keys().copied()).collect();
    history.reached.insert("lost partitions", lost.len() as u64);
    if !case.has_registry && !case.has_tiers {
        return;
    }
    for call in
        history.calls.iter_mut().filter(|call| lost.contains(&case.rules.sizes.partition(&name(call.key))))
    {
        call.outcome = Outcome::Unknown;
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
