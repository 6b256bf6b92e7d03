//! Parts with a model of their limits, and clients whose readings and writes are late, repeated or lost.

use std::collections::VecDeque;

use bytes::Bytes;
use ponos_model::hash::mix;

use super::balance::{Reading, Survey, Writes};
use crate::pool::command::Grant;
use crate::pool::control::limit::{Limit, Rate};
use crate::pool::records::Bounds;
use crate::pool::wire::Wire;

const PART_COUNT: usize = 5;
const STEP_MICROS: u64 = 5_000;
const STEPS_PER_SECOND: u64 = 1_000_000 / STEP_MICROS;

#[derive(Clone, Default)]
struct Part {
    reading: Reading,
    bounds: Option<Bounds>,
    ends: Vec<u64>,
    starts: Vec<u64>,
    task_micros: u64,
    is_down: bool,
}

impl Part {
    fn apply(&mut self, grant: &Grant) {
        if !self.is_down && grant.applies_to(&self.reading.ledger, &self.reading.account) {
            self.reading.ledger = grant.ledger.clone();
            self.bounds = Bounds::decode(grant.row.clone());
            if grant.next > 0 {
                self.reading.account.next = grant.next;
            }
        }
    }

    fn work(&mut self, now: u64) {
        self.ends.retain(|end| *end > now);
        let account = &mut self.reading.account;
        account.running = self.ends.len() as u64;
        let Some(bounds) = &self.bounds else { return };
        while account.waiting > 0
            && account.running < bounds.running
            && account.next <= now + bounds.tolerance
        {
            account.next = account.next.max(now) + bounds.interval;
            account.waiting -= 1;
            account.running += 1;
            self.ends.push(now + self.task_micros);
            self.starts.push(now);
        }
        self.reading.is_blocked = account.waiting > 0;
    }
}

struct World {
    parts: Vec<Part>,
    now: u64,
}

impl World {
    fn new(limit: Limit, backlogs: [u64; PART_COUNT]) -> Self {
        let mut world =
            Self { parts: vec![Part { task_micros: 50_000, ..Part::default() }; PART_COUNT], now: 1 << 40 };
        world.set(limit);
        for (part, backlog) in world.parts.iter_mut().zip(backlogs) {
            part.reading.account.waiting = backlog;
        }
        world
    }

    fn survey(&self) -> Survey {
        let parts = self.parts.iter().map(|part| (!part.is_down).then(|| part.reading.clone())).collect();
        Survey { name: Bytes::from_static(b"kmail"), parts, now: self.now, delay: STEP_MICROS }
    }

    fn apply(&mut self, writes: &Writes) {
        writes.iter().for_each(|(index, grant)| self.parts[*index].apply(grant));
    }

    fn settle(&mut self) {
        for _ in 0..3 {
            self.apply(&self.survey().balance());
        }
    }

    fn set(&mut self, limit: Limit) {
        self.apply(&self.survey().change(limit.bounds()));
        self.settle();
    }

    fn step(&mut self) {
        self.now += STEP_MICROS;
        self.parts.iter_mut().for_each(|part| part.work(self.now));
    }

    fn run(&mut self, seconds: u64) -> Vec<usize> {
        self.parts.iter_mut().for_each(|part| part.starts.clear());
        for _ in 0..seconds * STEPS_PER_SECOND {
            self.step();
            self.apply(&self.survey().balance());
        }
        self.parts.iter().map(|part| part.starts.len()).collect()
    }

    fn running(&self) -> usize {
        self.parts.iter().map(|part| part.ends.len()).sum()
    }
}

fn running(most: u64) -> Limit {
    Limit { running: Some(most), ..Limit::default() }
}

fn rate(count: u32, burst: u32) -> Limit {
    Limit { rate: Some(Rate { count, per: 1_000, burst }), ..Limit::default() }
}

/// Each with the starts that it allows in a second.
fn limits() -> [(Limit, usize); 8] {
    [
        (running(1), 20),
        (running(2), 40),
        (running(22), 440),
        (rate(2, 1), 2),
        (rate(40, 10), 40),
        (rate(1_000, 1), 1_000),
        (Limit { running: Some(1), ..rate(1_000, 100) }, 20),
        (Limit { running: Some(9), ..rate(10, 1) }, 10),
    ]
}

#[test]
fn no_limit_is_exceeded_by_stale_readings_and_late_writes() {
    for (seed, (limit, _)) in (0..24_u64).zip(limits().into_iter().cycle()) {
        let mut draws = seed << 32;
        let mut below = |end: usize| {
            draws += 1;
            mix(draws) as usize % end
        };
        let mut world = World::new(limit, [0; PART_COUNT]);
        let mut surveys = VecDeque::new();
        let mut writes = Writes::new();
        for _ in 0..8 * STEPS_PER_SECOND {
            world.parts[below(PART_COUNT)].reading.account.waiting = [0, 0, 1, 50][below(4)];
            world.parts[below(PART_COUNT)].is_down = below(10) == 0;
            world.step();
            surveys.push_front(world.survey());
            surveys.truncate(4);
            let parts =
                (0..PART_COUNT).map(|index| surveys[below(surveys.len())].parts[index].clone()).collect();
            writes.extend(Survey { parts, ..world.survey() }.balance());
            world.apply(&writes.iter().filter(|_| below(2) == 0).cloned().collect());
            writes.retain(|_| below(4) > 0);
            assert!(limit.running.is_none_or(|most| world.running() as u64 <= most), "seed {seed}");
        }
        let mut starts: Vec<_> = world.parts.iter().flat_map(|part| part.starts.clone()).collect();
        starts.sort_unstable();
        assert!(starts.len() > 4, "seed {seed}");
        let bounds = Bounds::decode(limit.bounds()).unwrap();
        let mut next = 0;
        for start in starts {
            assert!(next <= start + bounds.tolerance, "seed {seed}: one pool would refuse this start");
            next = next.max(start) + bounds.interval;
        }
    }
}

#[test]
fn the_parts_that_wait_share_the_whole_limit() {
    for (limit, per_second) in limits() {
        for waits in [[0, 0, 0, 1, 0], [1, 0, 1, 0, 0], [1; PART_COUNT]] {
            let starts = World::new(limit, waits.map(|waits| waits * 100_000)).run(20);
            let share = 20 * per_second / waits.iter().sum::<u64>() as usize;
            for (count, waits) in starts.iter().zip(waits) {
                assert!(*count >= waits as usize * share * 3 / 4, "{limit:?}: {starts:?}");
            }
        }
    }
}

#[test]
fn a_part_with_more_tenants_gets_more_of_a_limit() {
    for limit in [running(1), running(12), rate(20, 1), rate(120, 60)] {
        let mut world = World::new(limit, [100_000, 100_000, 100_000, 0, 0]);
        world.parts[0].reading.weight = Some(4);
        let starts = world.run(25);
        let percent = 100 * starts[0] / starts.iter().sum::<usize>();
        assert!((60..=72).contains(&percent), "{limit:?}: {starts:?}");
    }
}

#[test]
fn a_long_task_keeps_only_its_own_permit() {
    let mut world = World::new(running(2), [1, 0, 0, 0, 0]);
    world.parts[0].task_micros = 1 << 40;
    world.run(1);
    world.parts.iter_mut().skip(1).for_each(|part| part.reading.account.waiting = 10);
    assert_eq!(world.run(4), [0, 10, 10, 10, 10]);
}

#[test]
fn a_part_that_is_down_keeps_only_its_own_grant() {
    for down in 1..PART_COUNT {
        let mut world = World::new(running(10), [1_000, 0, 0, 0, 0]);
        world.parts[down].is_down = true;
        world.run(1);
        assert_eq!(world.running(), 8);
    }
}

#[test]
fn a_lower_limit_counts_the_tasks_that_already_run() {
    let mut world = World::new(running(10), [6, 0, 0, 0, 0]);
    world.parts[0].task_micros = 3_000_000;
    world.run(1);
    world.set(running(4));
    world.parts[1].reading.account.waiting = 1_000;
    assert_eq!(world.run(1), [0; PART_COUNT]);
    world.run(2);
    assert_eq!(world.running(), 4);
}

#[test]
fn a_giver_that_has_lost_its_write_is_mended() {
    let mut world = World::new(running(10), [1_000, 0, 0, 0, 0]);
    let old = world.parts[1].clone();
    world.run(1);
    world.parts[1] = old;
    world.run(1);
    assert_eq!(world.parts.iter().map(|part| part.bounds.as_ref().unwrap().running).sum::<u64>(), 10);
}

#[test]
fn parts_that_have_lost_their_ledgers_add_no_units() {
    for is_one_down in [false, true] {
        let mut world = World::new(running(10), [0; PART_COUNT]);
        for index in 0..4 {
            world.parts.iter_mut().for_each(|part| part.reading.account.waiting = 0);
            world.parts[index].reading.account.waiting = 1_000;
            world.run(1);
        }
        for index in [1, 2] {
            world.parts[index] = Part { task_micros: 50_000, ..Part::default() };
        }
        world.parts[4].is_down = is_one_down;
        world.parts.iter_mut().take(4).for_each(|part| part.reading.account.waiting = 1_000);
        world.run(1);
        assert!(world.parts[1].bounds.is_some() && (8..=10).contains(&world.running()));
        world.parts[4].is_down = false;
        assert!(!world.run(3)[..4].contains(&0));
        assert_eq!(world.running(), 10);
    }
}

#[test]
fn one_part_can_fill_a_whole_queue() {
    let mut world = World::new(Limit { waiting: Some(100), ..Limit::default() }, [0, 7, 0, 0, 0]);
    world.parts[0].reading.arriving = 94;
    assert!(!world.survey().has_capacity());
    world.parts[0].reading.arriving = 93;
    world.settle();
    assert_eq!(world.parts[0].bounds.as_ref().unwrap().waiting, 93);
}

#[test]
fn a_removed_limit_stays_removed_when_most_parts_go_back_to_a_snapshot() {
    let mut world = World::new(running(3), [0; PART_COUNT]);
    let snapshot = world.parts.clone();
    world.set(Limit::default());
    assert!(world.parts.iter().all(|part| part.bounds.is_none()));
    world.parts[1..].clone_from_slice(&snapshot[1..]);
    world.settle();
    assert!(world.parts.iter().all(|part| part.bounds.is_none()));
    assert!(world.survey().balance().is_empty());
}
