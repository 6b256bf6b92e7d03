//! Shares, batches and reservations of a scheduler.

use super::scheduler::PartScheduler;

const TASKS_PER_SYNC: usize = 24;

fn joined(weights: &[u64], concurrency: usize) -> PartScheduler {
    let mut part_scheduler = PartScheduler::new(weights.len(), concurrency, TASKS_PER_SYNC);
    for (index, weight) in weights.iter().enumerate() {
        part_scheduler.release(index, false);
        part_scheduler.set_weight(index, *weight);
    }
    part_scheduler
}

/// The starts of each part after 4,000 syncs, if all have a backlog and `capacity` is freed each `pause_ms`.
fn starts(weights: &[u64], capacity: usize, pause_ms: u64) -> Vec<usize> {
    let mut part_scheduler = joined(weights, TASKS_PER_SYNC);
    let mut starts = vec![0; weights.len()];
    for now in (0..4_000).map(|round| round * pause_ms) {
        let index = part_scheduler.called(capacity, now).next().expect("free room is never left unused");
        let asked = part_scheduler.reserve(index, capacity, now);
        part_scheduler.settle(index, asked, asked, false);
        part_scheduler.release(index, false);
        starts[index] += asked;
    }
    starts
}

#[test]
fn parts_start_tasks_in_proportion_to_their_weights() {
    for (capacity, pause_ms) in [(1, 60_000), (3, 10), (TASKS_PER_SYNC, 1)] {
        let weights = [1, 9, 30, 60];
        let starts = starts(&weights, capacity, pause_ms);
        let percent = starts.iter().sum::<usize>() as f64 / 100.0;
        for (count, weight) in starts.iter().zip(weights) {
            assert!((*count as f64 / percent / weight as f64 - 1.0).abs() < 0.05, "{starts:?}");
        }
    }
}

#[test]
fn sixteen_parts_claim_in_full_batches() {
    assert!(starts(&[1; 16], TASKS_PER_SYNC, 1).iter().sum::<usize>() > 4_000 * (TASKS_PER_SYNC - 1));
}

#[test]
fn syncs_under_way_never_ask_for_more_than_the_capacity() {
    for capacity in 1..200 {
        let mut part_scheduler = joined(&[1; 8], capacity);
        let asked: usize = (0..8).map(|index| part_scheduler.reserve(index, capacity, 0)).sum();
        assert!((1..=capacity).contains(&asked), "{asked} of {capacity}");
    }
}

#[test]
fn the_capacity_of_an_absent_part_goes_to_the_next() {
    let mut part_scheduler = joined(&[1, 1], 1);
    assert_eq!(part_scheduler.reserve(0, 1, 0), 1);
    assert_eq!(part_scheduler.called(1, 0).next(), None);
    part_scheduler.release(0, true);
    assert_eq!(part_scheduler.called(1, 0).next(), Some(1));
}

#[test]
fn a_backlog_is_not_called_for_the_remnant_of_another_sync() {
    let capacity = TASKS_PER_SYNC + 5;
    let mut part_scheduler = joined(&[1, 1], capacity);
    for index in [0, 1] {
        part_scheduler.settle(index, 1, 1, false);
        part_scheduler.release(index, false);
    }
    part_scheduler.reserve(0, capacity, 0);
    part_scheduler.settle(0, TASKS_PER_SYNC, TASKS_PER_SYNC, false);
    (0..TASKS_PER_SYNC).for_each(|_| part_scheduler.note_end(0));
    assert_eq!(part_scheduler.called(capacity, 1_000).next(), None);
    part_scheduler.release(0, false);
    assert_eq!(part_scheduler.called(capacity, 1_000).next(), Some(1));
}

#[test]
fn the_started_tasks_of_one_part_leave_another_its_capacity() {
    let mut part_scheduler = joined(&[1, 1], 40);
    let first = part_scheduler.reserve(0, 40, 0);
    part_scheduler.settle(0, first, first, false);
    assert_eq!(part_scheduler.capacity_for(1, 40 - first), 40 - first);
    part_scheduler.note_end(0);
    assert_eq!(
        part_scheduler.capacity_for(1, 40 - first + 1),
        40 - first,
        "the first part refills what it has freed"
    );
}
