//! What a later run gets, and in which order.

use super::*;
use crate::pool::checkpoint::CheckpointState;

/// What the engine has of a task.
#[derive(Default)]
struct Task {
    checkpoints: BTreeMap<SmolStr, Stored>,
    events: Vec<Event>,
}

impl Task {
    fn run(&self) -> Replay {
        Replay::new(&self.checkpoints, Wire::decode(self.events.encode()).unwrap())
    }

    fn put(&mut self, name: &str, ended: u64, among: Bytes) {
        let checkpoint = Checkpoint { state: CheckpointState::Done, ended, among, ..Checkpoint::default() };
        self.checkpoints.insert(name.into(), Stored { checkpoint, value: Bytes::new() });
    }

    fn store(&mut self, run: &mut Replay) {
        run.unstored_errors().for_each(|error| self.put(&error.checkpoint_name(), 0, UNORDERED.encode()));
        self.events.extend_from_slice(run.unstored());
        run.mark_stored(run.unstored().len());
    }

    fn end(&mut self, run: &mut Replay, call: CallId, name: &str, end: CallEnd) {
        if end == CallEnd::Outcome {
            self.put(name, 0, run.predict(call));
        }
        run.complete(call, 0, |delivery| delivery.end = end);
        run.deliver(call, true);
        run.acknowledge(Some(name));
    }

    fn step(&mut self, run: &mut Replay, name: &str, end: CallEnd) {
        let (call, _) = run.begin(name);
        self.store(run);
        self.end(run, call, name, end);
    }
}

fn ask(run: &mut Replay, name: &str, time: u64) -> CallId {
    let (call, _) = run.begin(name);
    run.complete(call, time, |_| {});
    call
}

fn deliveries(run: &mut Replay) -> Vec<CallId> {
    let next = || {
        run.settle(run.ends());
        let Next::Deliver(call) = run.next() else { return None };
        run.deliver(call, true);
        Some(call)
    };
    std::iter::from_fn(next).collect()
}

#[test]
fn steps_in_a_row_need_no_event_and_no_pause() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    for name in ["a", "b"] {
        task.step(&mut run, name, CallEnd::Outcome);
    }
    task.store(&mut run);
    assert_eq!(task.events, []);
    let mut run = task.run();
    for name in ["a", "b"] {
        let call = ask(&mut run, name, 0);
        assert_eq!(run.next(), Next::Deliver(call));
        run.deliver(call, true);
        run.acknowledge(Some(name));
    }
}

#[test]
fn parallel_outcomes_come_in_their_recorded_order_and_before_new_ones() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    let calls = ["a", "b", "c"].map(|name| (run.begin(name).0, name));
    for position in [2, 0, 1] {
        task.end(&mut run, calls[position].0, calls[position].1, CallEnd::Outcome);
    }
    task.store(&mut run);
    let mut run = task.run();
    let [new, a, b] = ["new", "a", "b"].map(|name| ask(&mut run, name, 0));
    assert_eq!(run.next(), Next::WaitMs(PASS_OVER_MS));
    let c = ask(&mut run, "c", 0);
    assert_eq!(deliveries(&mut run), [c, a, b, new]);
}

#[test]
fn a_call_of_another_branch_does_not_show_that_the_handler_has_acted() {
    let mut run = Replay::default();
    ask(&mut run, "signal", 0);
    run.deliver(1, false);
    ask(&mut run, "step", 0);
    assert_eq!(run.next(), Next::Settle);
}

#[test]
fn checkpoints_without_numbers_go_by_their_times() {
    let mut task = Task::default();
    task.put("late", 9, Bytes::new());
    task.put("early", 3, Bytes::new());
    let mut run = task.run();
    let late = ask(&mut run, "late", 9);
    assert_eq!(run.next(), Next::WaitMs(OPTIONAL_CALL_MS));
    let early = ask(&mut run, "early", 3);
    assert_eq!(deliveries(&mut run), [early, late]);
}

#[test]
fn a_removed_call_is_passed_over_once() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    for name in ["removed", "kept"] {
        task.step(&mut run, name, CallEnd::Outcome);
    }
    for (wait_ms, missing) in [(PASS_OVER_MS, Some("removed")), (OPTIONAL_CALL_MS, None)] {
        let mut run = task.run();
        ask(&mut run, "kept", 0);
        assert_eq!(run.next(), Next::WaitMs(wait_ms));
        assert_eq!(run.pass_over().as_deref(), missing);
        task.store(&mut run);
    }
}

#[test]
fn a_caught_error_stays_unless_the_handler_fails_with_it_or_it_is_forgotten() {
    for (is_blamed, is_forgotten) in [(false, false), (true, false), (false, true)] {
        let (mut task, mut run) = <(Task, Replay)>::default();
        task.step(&mut run, "card", CallEnd::Error);
        task.step(&mut run, "wallet", CallEnd::Outcome);
        task.step(&mut run, "ship", CallEnd::Error);
        is_blamed.then(|| run.blame("card"));
        let attempt = run.fail("it failed");
        assert_eq!(
            (attempt.repeated.contains("card"), attempt.kept.contains("card")),
            (is_blamed, !is_blamed)
        );
        task.store(&mut run);
        is_forgotten.then(|| task.checkpoints.remove("card (caught)"));
        let mut run = task.run();
        assert_eq!(run.begin("card").1.is_some(), !is_blamed && !is_forgotten);
        assert_eq!(run.begin("ship").1, None);
    }
}

#[test]
fn an_error_that_an_earlier_run_went_past_stays_if_a_replay_does_not_catch_it() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    task.step(&mut run, "card", CallEnd::Error);
    task.step(&mut run, "wallet", CallEnd::Outcome);
    let mut run = task.run();
    ask(&mut run, "card", 0);
    deliveries(&mut run);
    run.blame("card");
    assert!(run.fail("declined").kept.contains("card"));
}

#[test]
fn new_names_alone_are_no_progress() {
    let mut task = Task::default();
    for (name, is_further) in [("random-1", true), ("random-2", false)] {
        let mut run = task.run();
        task.step(&mut run, name, CallEnd::Outcome);
        run.fail("");
        assert_eq!(run.is_further(), is_further);
        task.store(&mut run);
    }
}

#[test]
fn a_branch_between_the_start_of_its_child_and_the_wait_for_it_does_not_overtake() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    let calls = ["signal", "child"].map(|name| (run.begin(name).0, name));
    for (call, name) in calls {
        task.end(&mut run, call, name, CallEnd::Outcome);
    }
    task.store(&mut run);
    let mut run = task.run();
    let signal = ask(&mut run, "signal", 0);
    run.note_call("child");
    assert_eq!(run.next(), Next::Deliver(signal));
    run.deliver(signal, false);
    // A thread takes its next call for a sign that it has the last outcome.
    run.acknowledge(None);
    ask(&mut run, "child", 0);
    assert_eq!(run.next(), Next::Settle);
}

/// Two steps, and then a line of the log with company, so that its turn is recorded.
fn task_with_a_turn() -> Task {
    let (mut task, mut run) = <(Task, Replay)>::default();
    task.step(&mut run, "read", CallEnd::Outcome);
    task.step(&mut run, "write", CallEnd::Outcome);
    run.begin_turn("another line");
    let call = log_line(&mut run).unwrap();
    assert_eq!(deliveries(&mut run), [call]);
    task.store(&mut run);
    task
}

fn log_line(run: &mut Replay) -> Option<CallId> {
    let turn = run.begin_turn("line");
    let call = run.end_turn(&turn, run.is_behind())?;
    run.complete(call, 0, |_| {});
    Some(call)
}

#[test]
fn a_turn_is_not_taken_by_an_equal_call_that_begins_earlier() {
    let mut run = task_with_a_turn().run();
    for name in ["read", "write"] {
        assert_eq!(log_line(&mut run), None);
        let call = ask(&mut run, name, 0);
        assert_eq!(deliveries(&mut run), [call]);
    }
    assert!(log_line(&mut run).is_some());
}

#[test]
fn a_turn_that_holds_up_its_replay_is_released() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    let turn = run.begin_turn("line");
    task.step(&mut run, "write", CallEnd::Outcome);
    let call = run.end_turn(&turn, false).unwrap();
    run.complete(call, 0, |_| {});
    deliveries(&mut run);
    task.store(&mut run);

    let mut run = task.run();
    let call = log_line(&mut run).unwrap();
    assert_eq!(run.missing_call().unwrap(), "write");
    assert!(run.release_turns());
    assert!(!run.release_turns());
    assert_eq!(deliveries(&mut run), [call]);
}

#[test]
fn the_winner_of_a_race_of_threads_waits_for_each_rival() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    let calls = ["slow", "slower", "winner"].map(|name| (run.begin(name).0, name));
    for (call, name) in calls.into_iter().rev() {
        run.log_rivals(call);
        task.end(&mut run, call, name, CallEnd::Outcome);
    }
    task.store(&mut run);
    let mut run = task.run();
    let winner = ask(&mut run, "winner", 0);
    for rival in ["slow", "slower"] {
        assert_eq!(run.missing_call().unwrap(), rival);
        run.begin(rival);
    }
    assert_eq!(run.next(), Next::Deliver(winner));
    assert!(!run.waive_rivals());

    let mut run = task.run();
    let winner = ask(&mut run, "winner", 0);
    assert!(run.waive_rivals());
    assert_eq!(run.next(), Next::Deliver(winner));
}

#[test]
fn a_rival_that_is_cancelled_just_after_its_failure_is_waited_for() {
    let (mut task, mut run) = <(Task, Replay)>::default();
    let [loser, winner] = ["loser", "winner"].map(|name| {
        let (call, _) = run.begin(name);
        run.log_rivals(call);
        call
    });
    task.put("loser", 0, Bytes::new());
    run.withdraw(loser);
    task.end(&mut run, winner, "winner", CallEnd::Outcome);
    task.store(&mut run);
    let mut run = task.run();
    ask(&mut run, "winner", 0);
    assert_eq!(run.missing_call().unwrap(), "loser");
}
