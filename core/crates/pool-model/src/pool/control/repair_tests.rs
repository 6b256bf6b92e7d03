//! Which checkpoints a retry runs again.

use bytes::Bytes;

use super::*;
use crate::pool::checkpoint::{Stored, subject};
use crate::pool::durable::replay::events::WentPast;
use crate::pool::wire::Wire;

fn child(state: CheckpointState) -> Checkpoint {
    Checkpoint {
        kind: CheckpointKind::Call,
        state,
        child: "t.child".into(),
        order: 1,
        began: 10,
        ended: 20,
        ..Checkpoint::default()
    }
}

fn snapshot(checkpoints: &[(&str, Checkpoint)], events: Vec<Event>) -> Snapshot {
    let stored = |(name, checkpoint): &(&str, Checkpoint)| {
        (SmolStr::new(name), Stored { checkpoint: checkpoint.clone(), value: Bytes::from_static(b"winner") })
    };
    Snapshot { checkpoints: checkpoints.iter().map(stored).collect(), events, ..Snapshot::default() }
}

fn remedy(snapshot: Snapshot, name: &str, error: &str, cancelled_at: Option<u64>) -> Remedy {
    let checkpoint = snapshot.checkpoints[name].checkpoint.clone();
    Diagnosis::new(snapshot, error.to_owned(), cancelled_at).remedy(name, &checkpoint)
}

#[test]
fn an_error_stays_only_if_a_step_has_followed_that_very_failure() {
    let after = |checkpoint_began| {
        let event = Event::WentPast(WentPast { name: "pay".into(), checkpoint_began, step: "wallet".into() });
        remedy(snapshot(&[("pay", child(CheckpointState::Failed))], vec![event]), "pay", "down", None)
    };
    assert_eq!(after(10), Remedy::WentPast("wallet".into()));
    assert_eq!(after(9), Remedy::RetryChild);
}

#[test]
fn without_events_the_times_say_whether_a_step_has_followed() {
    let with_step_at = |began| {
        let step = Checkpoint { state: CheckpointState::Done, order: 2, began, ..Checkpoint::default() };
        remedy(
            snapshot(&[("pay", child(CheckpointState::Failed)), ("undo", step)], Vec::new()),
            "pay",
            "down",
            None,
        )
    };
    assert_eq!(with_step_at(19), Remedy::RetryChild);
    assert_eq!(with_step_at(20), Remedy::WentPast("undo".into()));
}

#[test]
fn a_cancelled_child_is_retried_only_if_it_ended_with_its_parent_or_has_failed_it() {
    let cancelled = || snapshot(&[("pay", child(CheckpointState::Cancelled))], Vec::new());
    assert_eq!(remedy(cancelled(), "pay", "down", None), Remedy::Keep);
    assert_eq!(remedy(cancelled(), "pay", "", Some(21)), Remedy::Keep);
    assert_eq!(remedy(cancelled(), "pay", "", Some(20)), Remedy::RetryChild);
    assert_eq!(remedy(cancelled(), "pay", &subject("pay"), None), Remedy::RetryChild);
}

#[test]
fn the_loser_of_a_race_is_not_retried() {
    let among = vec![SmolStr::new("winner"), SmolStr::new("loser")].encode();
    let race = Checkpoint {
        kind: CheckpointKind::First,
        state: CheckpointState::Done,
        among,
        ..Checkpoint::default()
    };
    let failed = child(CheckpointState::Failed);
    let checkpoints = [("winner", failed.clone()), ("loser", failed), ("race", race)];
    assert_eq!(remedy(snapshot(&checkpoints, Vec::new()), "loser", "down", None), Remedy::Keep);
    assert_eq!(remedy(snapshot(&checkpoints, Vec::new()), "winner", "down", None), Remedy::RetryChild);
}

#[test]
fn a_function_that_has_succeeded_without_a_stored_result_does_not_run_again() {
    let after = |failures| {
        let step = Checkpoint { state: CheckpointState::Failed, failures, ..Checkpoint::default() };
        remedy(snapshot(&[("pay", step)], Vec::new()), "pay", "down", None)
    };
    assert_eq!(after(0), Remedy::Unstorable);
    assert_eq!(after(1), Remedy::Forget);
}

#[test]
fn a_timeout_is_forgotten_only_if_the_task_has_failed_with_it() {
    let timeout =
        Checkpoint { kind: CheckpointKind::First, state: CheckpointState::TimedOut, ..Checkpoint::default() };
    let checkpoints = [("pay", child(CheckpointState::Pending)), ("pay (timeout 1)", timeout)];
    let with_error = |error: &str| remedy(snapshot(&checkpoints, Vec::new()), "pay (timeout 1)", error, None);
    assert_eq!(with_error(&subject("pay")), Remedy::Forget);
    assert_eq!(with_error("down"), Remedy::Keep);
}
