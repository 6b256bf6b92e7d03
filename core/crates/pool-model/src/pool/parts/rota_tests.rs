//! Shares, batches and reservations of a rota.

use super::rota::Rota;

const TASKS_PER_SYNC: usize = 24;

fn joined(weights: &[u64], concurrency: usize) -> Rota {
    let mut rota = Rota::new(weights.len(), concurrency, TASKS_PER_SYNC);
    for (index, weight) in weights.iter().enumerate() {
        rota.release(index, false);
        rota.set_weight(index, *weight);
    }
    rota
}

/// The starts of each part after 4,000 syncs, if all have a backlog and `room` is freed each `pause_ms`.
fn starts(weights: &[u64], room: usize, pause_ms: u64) -> Vec<usize> {
    let mut rota = joined(weights, TASKS_PER_SYNC);
    let mut starts = vec![0; weights.len()];
    for now in (0..4_000).map(|round| round * pause_ms) {
        let index = rota.called(room, now).next().expect("free room is never left unused");
        let asked = rota.reserve(index, room, now);
        rota.settle(index, asked, asked, false);
        rota.release(index, false);
        starts[index] += asked;
    }
    starts
}

#[test]
fn parts_start_tasks_in_proportion_to_their_weights() {
    for (room, pause_ms) in [(1, 60_000), (3, 10), (TASKS_PER_SYNC, 1)] {
        let weights = [1, 9, 30, 60];
        let starts = starts(&weights, room, pause_ms);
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
fn syncs_under_way_never_ask_for_more_than_the_room() {
    for room in 1..200 {
        let mut rota = joined(&[1; 8], room);
        let asked: usize = (0..8).map(|index| rota.reserve(index, room, 0)).sum();
        assert!((1..=room).contains(&asked), "{asked} of {room}");
    }
}

#[test]
fn the_room_of_an_absent_part_goes_to_the_next() {
    let mut rota = joined(&[1, 1], 1);
    assert_eq!(rota.reserve(0, 1, 0), 1);
    assert_eq!(rota.called(1, 0).next(), None);
    rota.release(0, true);
    assert_eq!(rota.called(1, 0).next(), Some(1));
}

#[test]
fn a_backlog_is_not_called_for_the_remnant_of_another_sync() {
    let room = TASKS_PER_SYNC + 5;
    let mut rota = joined(&[1, 1], room);
    for index in [0, 1] {
        rota.settle(index, 1, 1, false);
        rota.release(index, false);
    }
    rota.reserve(0, room, 0);
    rota.settle(0, TASKS_PER_SYNC, TASKS_PER_SYNC, false);
    (0..TASKS_PER_SYNC).for_each(|_| rota.note_end(0));
    assert_eq!(rota.called(room, 1_000).next(), None);
    rota.release(0, false);
    assert_eq!(rota.called(room, 1_000).next(), Some(1));
}

#[test]
fn the_started_tasks_of_one_part_leave_another_its_room() {
    let mut rota = joined(&[1, 1], 40);
    let first = rota.reserve(0, 40, 0);
    rota.settle(0, first, first, false);
    assert_eq!(rota.room_for(1, 40 - first), 40 - first);
    rota.note_end(0);
    assert_eq!(rota.room_for(1, 40 - first + 1), 40 - first, "the first part refills what it has freed");
}
