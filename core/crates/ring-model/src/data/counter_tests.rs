//! Counters: nothing that was added is lost or counted twice, whatever processes see of each other.

use bytes::Bytes;
use proptest::prelude::*;

use super::super::seen::{Span, Written};
use super::super::siblings::Edit;
use super::*;

/// What three processes do, each of which has what it knows of the key.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// One adds something, and has read the key at another one.
    Add(usize, usize, i64),
    /// The same, and never hears whether it was done, which it was or not.
    Unsure(usize, i64, bool),
    /// Two writes of one process are under way at the same time.
    Both(usize, i64),
    /// The second hears all that the first one knows.
    Tell(usize, usize),
    /// A process starts again, without what it remembered.
    Forget(usize),
}

fn step() -> impl Strategy<Value = Step> {
    let (who, by) = (0..3_usize, -5..100_i64);
    prop_oneof![
        4 => (who.clone(), who.clone(), by.clone()).prop_map(|(who, at, by)| Step::Add(who, at, by)),
        1 => (who.clone(), by.clone(), any::<bool>()).prop_map(|(who, by, is_done)| Step::Unsure(who, by, is_done)),
        1 => (who.clone(), by).prop_map(|(who, by)| Step::Both(who, by)),
        3 => (who.clone(), who.clone()).prop_map(|(from, to)| Step::Tell(from, to)),
        1 => who.prop_map(Step::Forget),
    ]
}

#[derive(Default)]
struct World {
    known: [Siblings; 3],
    parts: [Parts; 3],
    written: [Written; 3],
    time: u64,
    sum: i64,
}

impl World {
    const KEY: Key = Key::from_static(b"k");

    fn begin(&mut self, who: usize, at: usize, by: i64) -> Adding {
        self.time += 1;
        self.parts[who].begin(&Self::KEY, &self.known[at], by, Stamp::at(self.time)).expect("numbers")
    }

    /// A write arrives where its process is.
    fn write(&mut self, who: usize, adding: &Adding) -> Version {
        self.time += 1;
        let own = Version { stamp: Stamp::at(self.time), by: who as u64, change: 0 };
        let own = self.written[who].write(1, own);
        let value = Some(Bytes::from(adding.count.to_string()));
        let edit = Edit { value, expires: None, replaces: adding.replaces(), own };
        self.known[who] = self.known[who].merged(&edit.siblings());
        own.last()
    }

    fn add(&mut self, who: usize, at: usize, by: i64) {
        let adding = self.begin(who, at, by);
        let version = self.write(who, &adding);
        self.parts[who].done(&Self::KEY, &adding, version);
        self.sum += by;
    }

    fn step(&mut self, step: Step) {
        match step {
            Step::Add(who, at, by) => self.add(who, at, by),
            Step::Unsure(who, by, is_done) => {
                let adding = self.begin(who, who, by);
                if is_done {
                    self.write(who, &adding);
                    self.sum += by;
                }
            }
            Step::Both(who, by) => {
                let adding = self.begin(who, who, by);
                self.add(who, who, 7);
                let version = self.write(who, &adding);
                self.parts[who].done(&Self::KEY, &adding, version);
                self.sum += by;
            }
            Step::Tell(from, to) => self.known[to] = self.known[to].merged(&self.known[from]),
            Step::Forget(who) => self.parts[who] = Parts::default(),
        }
    }

    fn all(&self) -> Siblings {
        self.known.iter().fold(Siblings::default(), |all, known| all.merged(known))
    }
}

proptest! {
    #[test]
    fn a_sum_is_that_of_all_that_was_added(steps in prop::collection::vec(step(), 0..60)) {
        let mut world = World::default();
        steps.into_iter().for_each(|step| world.step(step));
        prop_assert_eq!(sum(&world.all(), Stamp::at(world.time)), Ok(world.sum));
    }
}

#[test]
fn a_process_has_one_part_if_it_adds_one_after_the_other() {
    let mut world = World::default();
    (1..=100).for_each(|by| world.add(0, if by % 3 == 0 { 1 } else { 0 }, by));
    assert_eq!((world.known[0].values().len(), sum(&world.known[0], Stamp::at(0))), (1, Ok(5_050)));
}

#[test]
fn what_was_removed_does_not_come_back() {
    for pause in [1, LATE, 100 * LATE] {
        let mut world = World::default();
        world.add(0, 0, 40);
        let versions = world.known[0].values().iter().map(|part| part.version).collect();
        world.time += 1;
        let own = Version { stamp: Stamp::at(world.time), by: 1, change: 0 };
        let removal = Edit { replaces: versions, own: Span::only(own, own.stamp), ..Edit::default() };
        world.known[0] = world.known[0].merged(&removal.siblings());
        world.time += pause;
        if pause > LATE {
            world.known[0] = Siblings::default(); // it is forgotten that there ever was something
        }
        world.add(0, 0, 2);
        assert_eq!(sum(&world.known[0], Stamp::at(world.time)), Ok(2), "after {pause} ms");
    }
}

#[test]
fn what_has_no_sum_is_told_and_changes_nothing() {
    let mut world = World::default();
    world.add(0, 0, i64::MAX);
    let now = Stamp::at(world.time);
    let too_much = world.parts[0].begin(&World::KEY, &world.known[0], 1, now);
    assert_eq!(too_much.map(|adding| adding.sum), Err(Uncounted::TooLarge));
    world.add(0, 0, -3);
    assert_eq!(sum(&world.known[0], now), Ok(i64::MAX - 3));
    let text =
        Edit { value: Some("many".into()), own: Span::only(Version::default(), now), ..Edit::default() };
    world.known[0] = world.known[0].merged(&text.siblings());
    assert_eq!(sum(&world.known[0], now), Err(Uncounted::NoNumber));
}

#[test]
fn the_parts_of_processes_that_are_gone_are_folded_once_by_whoever_comes() {
    let mut world = World::default();
    let replace_process = |world: &mut World| {
        world.add(0, 0, 3);
        world.parts[0] = Parts::default();
        world.time += EPOCH / 4;
    };
    (0..40).for_each(|_| replace_process(&mut world));
    assert_eq!(fold(&world.known[0], Stamp::at(world.time)), None, "their processes may still replace them");
    (0..80).for_each(|_| replace_process(&mut world));
    let folds =
        [0, 1, EPOCH].map(|later| fold(&world.known[0], Stamp::at(world.time + later)).expect("many"));
    for (one, other) in [(0, 0), (0, 1), (0, 2), (2, 0)] {
        let folded = world.known[0].merged(&folds[one].siblings()).merged(&folds[other].siblings());
        assert_eq!(sum(&folded, Stamp::at(world.time)), Ok(world.sum));
        assert!(folded.values().len() <= 81, "{}", folded.values().len());
    }
}

#[test]
fn a_process_that_counts_again_after_a_fold_does_not_count_its_part_twice() {
    let mut world = World::default();
    for _ in 0..MANY {
        world.parts[0] = Parts::default();
        world.add(0, 0, 1);
    }
    world.time += FROZEN + EPOCH;
    let folded = fold(&world.known[0], Stamp::at(world.time)).expect("many");
    world.known[1] = world.known[0].merged(&folded.siblings());
    world.add(0, 0, 5);
    assert_eq!((world.all().values().len(), sum(&world.all(), Stamp::at(world.time))), (2, Ok(world.sum)));
}
