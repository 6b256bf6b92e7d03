//! When a run is suspended, and which updates it has seen.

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

fn journal_of(checkpoints: Vec<(SmolStr, Stored)>) -> Journal {
    Journal::new(Snapshot { checkpoints: checkpoints.into_iter().collect(), ..Snapshot::default() })
}

fn wait_for(names: &[&str]) -> Wait {
    Wait::new(names.iter().map(SmolStr::new).collect(), NEVER)
}

#[test]
fn a_run_is_not_suspended_while_a_function_runs_or_a_wait_is_over() {
    let mut journal = Journal::default();
    assert!(!journal.suspend(NOW), "it does not wait");
    journal.begin_work("charge");
    let approval = journal.open(wait_for(&["approval"]));
    journal.open(Wait::new(Vec::new(), NOW + 50));
    assert!(!journal.suspend(NOW), "a function runs");
    journal.end_work("charge");
    journal.learn("approval".into(), done(CheckpointKind::Signal, NOW, vec![]));
    assert!(!journal.suspend(NOW), "the signal is there");
    journal.close(approval);
    assert!(!journal.suspend(NOW + 50), "the sleep is over");
    assert!(journal.suspend(NOW));
    assert_eq!(journal.suspension(), Some(&Outcome::Wait(NOW + 50, Seen { count: 1, updates: 0 })));
}

#[test]
fn updates_counts_as_seen_only_if_the_read_explains_all_of_it() {
    let mut journal = journal_of(vec![("a".into(), pending(CheckpointKind::Signal, NEVER))]);
    let signal = |name: &str| (name.into(), done(CheckpointKind::Signal, NOW, vec![]));
    assert_eq!(journal.awaited(4), (0, vec!["a".into()]));
    assert!(!journal.learn_updates(2, vec![signal("a")]));
    assert_eq!(journal.seen.updates, 0);
    journal.learn_all_updates(2, vec![signal("a"), signal("b")]);
    assert_eq!(journal.seen, Seen { count: 2, updates: 2 });
}

#[test]
fn a_late_answer_does_not_undo_an_outcome() {
    let mut journal = Journal::default();
    journal.learn("a".into(), done(CheckpointKind::Signal, NOW, vec![1]));
    journal.wrote("a".into(), pending(CheckpointKind::Signal, NEVER));
    assert!(journal.is_over(&wait_for(&["a"]), NOW));
}

#[test]
fn a_report_that_all_branches_wait_holds_only_until_a_call_begins_or_ends() {
    let mut journal = Journal::default();
    let (first, _) = journal.begin_call("a");
    journal.report_branches(Branches::Waiting(1));
    assert_eq!(journal.branches(), Branches::Waiting(1));
    journal.begin_call("b");
    assert_eq!(journal.branches(), Branches::Unknown);
    journal.replay.withdraw(first);
    assert_eq!(journal.branches(), Branches::Unknown);
}

#[test]
fn a_task_runs_once_more_if_its_only_wait_may_have_lost_a_race() {
    for (branches, due) in [(Branches::Unknown, NOW + RECHECK_MS), (Branches::Waiting(1), NEVER)] {
        let mut journal = Journal::default();
        journal.begin_call("loser");
        journal.open(wait_for(&["loser"]));
        let (winner, _) = journal.begin_call("winner");
        journal.deliver(winner);
        journal.report_branches(branches);
        assert!(journal.suspend(NOW));
        assert_eq!(journal.suspension(), Some(&Outcome::Wait(due, Seen::default())));
    }
}

#[test]
fn a_long_sleep_does_not_linger() {
    for (time, is_long) in [(LINGER_MS, false), (LINGER_MS + 1, true)] {
        let mut journal = Journal::default();
        journal.open(Wait::new(Vec::new(), NOW + time));
        assert_eq!(journal.idleness(NOW, 0).is_long_sleep, is_long);
    }
}

#[test]
fn the_earliest_outcome_wins_unless_the_time_was_over_before() {
    let checkpoints = vec![
        ("late".into(), done(CheckpointKind::Signal, NOW - 5, vec![])),
        ("nap".into(), pending(CheckpointKind::Sleep, NOW - 9)),
    ];
    let journal = journal_of(checkpoints);
    let wait = wait_for(&["absent", "late", "nap"]);
    assert_eq!(journal.winner(&wait, NOW).map(SmolStr::as_str), Some("nap"));
    assert_eq!(journal.winner(&Wait { due: NOW - 10, ..wait }, NOW), None);
}

#[test]
fn the_limit_on_bytes_names_the_largest_checkpoint() {
    let sizes = [("small", 10), ("report", MAX_BYTES - 20)];
    let stored = sizes.map(|(name, size)| (name.into(), done(CheckpointKind::Once, NOW, vec![0; size])));
    let journal = journal_of(stored.into());
    assert_eq!(journal.excess("next", 10), None);
    assert!(journal.excess("next", 11).unwrap().contains("the largest is \"report\""));
}
