//! Several values: peers may put them together in any order, and no write is lost that others have not seen.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::super::seen::Written;
use super::*;

/// What clients do at one of three peers: they write there after they have read there, or without, or peers exchange what they have.
#[derive(Clone, Copy, Debug)]
enum Step {
    Write(usize),
    Blind(usize),
    Delete(usize),
    /// The others get all, and this one forgets it.
    HandOver(usize),
    Exchange(usize, usize),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        (0..3_usize).prop_map(Step::Write),
        (0..3_usize).prop_map(Step::Blind),
        (0..3_usize).prop_map(Step::Delete),
        (0..3_usize).prop_map(Step::HandOver),
        (0..3_usize, 0..3_usize).prop_map(|(from, to)| Step::Exchange(from, to)),
    ]
}

/// Three peers with what they have of one key, and what must become of it.
#[derive(Default)]
struct World {
    peers: [(Siblings, Written); 3],
    /// All writes with a value, and those that a later write has seen.
    made: BTreeSet<Version>,
    replaced: BTreeSet<Version>,
    time: u64,
}

impl World {
    fn write(&mut self, peer: usize, is_deleted: bool, sees: bool) {
        self.time += 1;
        let own = Version { stamp: Stamp::at(self.time), by: peer as u64, change: 0 };
        let (stored, written) = &mut self.peers[peer];
        let replaces: Vec<Version> =
            stored.values().iter().filter(|_| sees).map(|value| value.version).collect();
        self.replaced.extend(&replaces);
        self.made.extend((!is_deleted).then_some(own));
        let value = (!is_deleted).then(|| Bytes::from(self.time.to_string()));
        let edit = Edit { value, expires: None, replaces, own: written.write(1, own) };
        *stored = stored.merged(&edit.siblings());
    }

    fn after(steps: &[Step]) -> Self {
        let mut world = Self::default();
        for step in steps {
            match *step {
                Step::Write(peer) => world.write(peer, false, true),
                Step::Blind(peer) => world.write(peer, false, false),
                Step::Delete(peer) => world.write(peer, true, true),
                Step::HandOver(peer) => {
                    let stored = std::mem::take(&mut world.peers[peer].0);
                    let others = (0..3).filter(|other| *other != peer);
                    others.for_each(|other| world.peers[other].0 = world.peers[other].0.merged(&stored));
                }
                Step::Exchange(from, to) => {
                    world.peers[to].0 = world.peers[to].0.merged(&world.peers[from].0);
                }
            }
        }
        world
    }
}

proptest! {
    #[test]
    fn values_are_kept_until_a_write_has_seen_them(steps in prop::collection::vec(step(), 0..40)) {
        let world = World::after(&steps);
        let all = world.peers.iter().fold(Siblings::default(), |all, (stored, _)| all.merged(stored));
        let left: BTreeSet<Version> = all.values().iter().map(|value| value.version).collect();
        let expected: BTreeSet<Version> = world.made.difference(&world.replaced).copied().collect();
        prop_assert_eq!(left, expected);
    }

    #[test]
    fn they_can_be_put_together_in_any_order_and_again(steps in prop::collection::vec(step(), 0..40)) {
        let [a, b, c] = World::after(&steps).peers.map(|(stored, _)| stored);
        prop_assert_eq!(a.merged(&b), b.merged(&a));
        prop_assert_eq!(a.merged(&b).merged(&c), a.merged(&b.merged(&c)));
        prop_assert_eq!(a.merged(&a), a.clone());
        prop_assert_eq!(a.merged(&b).merged(&b), a.merged(&b));
    }

    #[test]
    fn versions_are_equal_exactly_where_all_is(steps in prop::collection::vec(step(), 0..40)) {
        let [a, b, _] = World::after(&steps).peers.map(|(stored, _)| stored);
        prop_assert_eq!(a.version() == b.version(), a == b);
        prop_assert!(a.merged(&b).version().stamp >= a.version().stamp);
    }
}

#[test]
fn however_often_a_peer_writes_it_costs_one_span() {
    let steps = [Step::Write(0), Step::Write(0), Step::Exchange(0, 1), Step::Write(0), Step::Exchange(0, 1)];
    let steps = steps.repeat(50);
    let world = World::after(&steps);
    for (stored, _) in &world.peers[..2] {
        assert_eq!((stored.values().len(), stored.seen().spans().len()), (1, 1));
    }
}

#[test]
fn several_values_are_gone_when_the_last_one_is() {
    let value = |ms, expires| {
        let version = Version { stamp: Stamp::at(ms), by: 1, change: 0 };
        Sibling { value: Bytes::from_static(b"v"), version, expires }
    };
    let of = |values| Siblings::restore(values, Seen::default()).gone_since(Stamp::at(60));
    assert_eq!(of(vec![value(5, Some(50)), value(6, None)]), None);
    assert_eq!(of(vec![value(5, Some(50)), value(6, Some(40))]), Some(50));
    let last = Version { stamp: Stamp::at(55), by: 1, change: 0 };
    let deleted = Edit { own: Span::only(last, last.stamp), ..Edit::default() };
    assert_eq!(deleted.siblings().gone_since(Stamp::at(60)), Some(55));
}

#[test]
fn a_write_replaces_as_many_values_as_there_can_be() {
    let mut written = Written::default();
    let mut own = |ms| written.write(1, Version { stamp: Stamp::at(ms), by: 1, change: 0 });
    let add = |own| Edit { value: Some(Bytes::from_static(b"v")), own, ..Edit::default() }.siblings();
    let all = (1..=MOST as u64).fold(Siblings::default(), |all, ms| all.merged(&add(own(10 * ms))));
    assert!(!all.has_capacity(&add(own(20_000))));
    let replaces = all.values().iter().map(|value| value.version).collect();
    let last = Edit { replaces, own: own(30_000_000), ..Edit::default() }.siblings();
    assert!(all.has_capacity(&last));
    assert_eq!(all.merged(&last).values(), []);
    let other = Siblings::default().merged(&last).merged(&add(own(30_000_001)));
    assert_eq!(other.merged(&all).values().len(), 1, "also where none of them was known");
}

#[test]
fn old_values_can_be_forgotten_without_replacing_them() {
    let mut world = World::default();
    for (peer, sees) in [(0, false), (0, true), (0, false), (0, false)] {
        world.write(peer, false, sees);
    }
    let (all, times) = (&world.peers[0].0, |of: &Siblings| {
        of.values().iter().map(|value| value.version.stamp.ms()).collect::<Vec<_>>()
    });
    let rest = all.since(Stamp::at(4)).unwrap();
    assert_eq!((times(all), times(&rest)), (vec![2, 3, 4], vec![4]));
    assert_eq!(&rest.merged(all), all);
    assert!(
        rest.seen().has(Version { stamp: Stamp::at(1), by: 0, change: 0 }),
        "it still replaces the first"
    );
    assert_eq!(all.since(Stamp::at(2)), None);
}
