//! When a run is suspended, and which news it has seen.

use super::*;
use crate::pool::checkpoint::{Checkpoint, CheckpointState};

const NOW: u64 = 1_000_000;

fn pending(kind: CheckpointKind, due: u64) -> Stored {
    Stored { checkpoint: Checkpoint { kind, due, order: 1, ..Checkpoint::default() }, ..Stored::default() }
}

fn done(kind: CheckpointKind, ended: u64, value: Vec<u8>) -> Stored {
    let checkpoint = Checkpoint { state: CheckpointState::Done, ended, ..pending(kind, NEVER).checkpoint };
    Stored { checkpoint, value: value.into() }
}

fn wait_for(names: &[&str]) -> Wait {
    Wait { names: names.iter().map(SmolStr::new).collect(), due: NEVER }
}

#[test]
fn a_run_is_not_suspended_while_a_function_runs_or_a_wait_is_over() {
    let mut journal = Journal::default();
    assert!(!journal.suspend(NOW), "it does not wait");
    journal.begin_work("charge");
    let approval = journal.open(wait_for(&["approval"]));
    journal.open(Wait { names: Vec::new(), due: NOW + 50 });
    assert!(!journal.suspend(NOW), "a function runs");
    journal.end_work("charge");
    journal.learn("approval".into(), done(CheckpointKind::Signal, NOW, vec![]));
    assert!(!journal.suspend(NOW), "the signal is there");
    journal.close(approval);
    assert!(!journal.suspend(NOW + 50), "the sleep is over");
    assert!(journal.suspend(NOW));
    assert_eq!(journal.suspension(), Some(&Outcome::Wait(NOW + 50, Seen { count: 1, news: 0 })));
}

#[test]
fn news_counts_as_seen_only_if_the_read_had_all_watched_names() {
    let mut journal = Journal::new(3, vec![("a".into(), pending(CheckpointKind::Signal, NEVER))]);
    let early = journal.refresh();
    journal.watch(&"b".into());
    assert!(!journal.refreshed(early, 4, vec![None]));
    assert_eq!(journal.seen.news, 3);
    let again = journal.refresh();
    assert_eq!(again.names, ["a", "b"]);
    assert!(journal.refreshed(again, 4, vec![None, Some(done(CheckpointKind::Signal, NOW, vec![]))]));
    assert_eq!(journal.seen, Seen { count: 2, news: 4 });
}

#[test]
fn a_late_answer_does_not_undo_an_outcome() {
    let mut journal = Journal::default();
    journal.learn("a".into(), done(CheckpointKind::Signal, NOW, vec![1]));
    journal.wrote("a".into(), pending(CheckpointKind::Signal, NEVER));
    assert!(journal.is_over(&wait_for(&["a"]), NOW));
}

#[test]
fn a_run_lingers_unless_its_room_is_needed_and_it_has_reached_all_earlier_waits() {
    let earlier = [("child", CheckpointKind::Call), ("other", CheckpointKind::Call)];
    let mut journal = Journal::new(0, earlier.map(|(name, kind)| (name.into(), pending(kind, NEVER))).into());
    journal.reach("child");
    journal.open(wait_for(&["child"]));
    assert_eq!(journal.patience(NOW, true), LINGER);
    journal.reach("other");
    assert_eq!(journal.patience(NOW, true), SETTLE_FOR_CHILDREN);
    assert_eq!(journal.patience(NOW, false), LINGER);
    journal.open(wait_for(&["approval"]));
    assert_eq!(journal.patience(NOW, true), SETTLE);
}

#[test]
fn a_long_sleep_does_not_linger() {
    for (time, patience) in [(LINGER, LINGER), (LINGER + 1, SETTLE)] {
        let mut journal = Journal::default();
        journal.open(Wait { names: Vec::new(), due: NOW + time });
        assert_eq!(journal.patience(NOW, false), patience);
    }
}

#[test]
fn the_earliest_outcome_wins_unless_the_time_was_over_before() {
    let checkpoints = vec![
        ("late".into(), done(CheckpointKind::Signal, NOW - 5, vec![])),
        ("nap".into(), pending(CheckpointKind::Sleep, NOW - 9)),
    ];
    let journal = Journal::new(0, checkpoints);
    let wait = wait_for(&["absent", "late", "nap"]);
    assert_eq!(journal.winner(&wait, NOW).map(SmolStr::as_str), Some("nap"));
    assert_eq!(journal.winner(&Wait { due: NOW - 10, ..wait }, NOW), None);
}

#[test]
fn the_limit_on_bytes_names_the_largest_checkpoint() {
    let sizes = [("small", 10), ("report", MAX_BYTES - 20)];
    let stored = sizes.map(|(name, size)| (name.into(), done(CheckpointKind::Once, NOW, vec![0; size])));
    let journal = Journal::new(0, stored.into());
    assert_eq!(journal.excess("next", 10), None);
    assert!(journal.excess("next", 11).unwrap().contains("the largest is \"report\""));
}
