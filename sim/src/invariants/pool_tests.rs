//! Each checker of the pool accepts a short, right history, and fails when one thing in it is wrong.

use ponos::stream::CancelLevel;

use super::{ALL, Seen, Truth};
use crate::case::{Act, Case, Errand};
use crate::fault::{Climate, Fault, Which};
use crate::history::{Call, Done, History, Moment, Outcome, Run, TaskResult, TaskRun, TaskWrite, WorkerLife};
use crate::player::LIMITED;

const fn at(ms: u64) -> Moment {
    Moment { ms, order: ms }
}

/// Two workers with capacity for one task each. The first has run the task `a` from 1,000 to 2,000 ms.
struct Story {
    case: Case,
    history: History,
}

impl Story {
    fn new() -> Self {
        let case = Case { clients: 2, active: 0, ..Case::new(1, 0, Climate::Embedded) };
        let mut story = Self { case, history: History::default() };
        let worker = |client| WorkerLife {
            client,
            concurrency: 1,
            grace: 500,
            joined: Some(0),
            ..WorkerLife::default()
        };
        story.history.tasks.workers = vec![worker(0), worker(1)];
        story.ask("a", Errand::Long, 1_000);
        story.run("a", 0, 1_000, 2_000);
        story
    }

    fn ask(&mut self, task: &str, errand: Errand, ms: u64) -> &mut Call {
        let outcome = Some(Outcome::Done(Done { tasks: vec![task.to_owned()], ..Done::default() }));
        let calls = &mut self.history.calls;
        calls.push(Call {
            client: 0,
            id: ms,
            act: Act::Task(errand),
            began: ms,
            ended: ms,
            outcome,
            hidden: None,
        });
        calls.last_mut().unwrap()
    }

    fn run(&mut self, task: &str, worker: usize, began: u64, ended: u64) -> &mut TaskRun {
        let runs = &mut self.history.tasks.runs;
        runs.push(TaskRun {
            task: task.to_owned(),
            kind: "long".to_owned(),
            fence: began,
            attempt: 1,
            worker,
            began: at(began),
            ended: Some(at(ended)),
            end: Some(Ok(runs.len().to_string())),
            ..TaskRun::default()
        });
        runs.last_mut().unwrap()
    }

    fn first(&mut self) -> &mut TaskRun {
        &mut self.history.tasks.runs[0]
    }

    fn worker(&mut self, number: usize) -> &mut WorkerLife {
        &mut self.history.tasks.workers[number]
    }

    /// The first worker dies with its task, which the second one begins at this time.
    fn with_failover(ms: u64) -> Self {
        let mut story = Self::new();
        (story.first().end, story.worker(0).gone) = (None, Some(2_000));
        story.run("a", 1, ms, ms + 1);
        story
    }

    /// Two tasks of a key, one after the other on the first worker.
    fn with_key() -> Self {
        let mut story = Self::new();
        story.first().key = Some("k".to_owned());
        story.run("b", 0, 3_000, 4_000).key = Some("k".to_owned());
        story
    }

    /// The task `b` is asked for at 1,100 ms, and runs when `a` has ended.
    fn with_wait() -> Self {
        let mut story = Self::new();
        story.ask("b", Errand::Long, 1_100);
        story.run("b", 0, 2_001, 2_002);
        story
    }

    fn breaks(&self, invariant: &str) -> bool {
        let (_, check) = ALL.iter().find(|(name, _)| *name == invariant).unwrap();
        let run = Run { case: &self.case, history: &self.history };
        !check(&Seen { run: &run, truth: Truth::new(&self.history) }).is_empty()
    }

    #[track_caller]
    fn broken_by<T>(mut self, invariant: &str, change: impl FnOnce(&mut Self) -> T) {
        assert!(!self.breaks(invariant), "it was broken before");
        change(&mut self);
        assert!(self.breaks(invariant), "the change was not noticed");
    }

    #[track_caller]
    fn excused_by<T>(mut self, invariant: &str, change: impl FnOnce(&mut Self) -> T) {
        assert!(self.breaks(invariant), "it was not noticed");
        change(&mut self);
        assert!(!self.breaks(invariant), "the change is no excuse");
    }
}

#[test]
fn a_lost_task_and_a_crash_that_costs_a_retry_are_noticed() {
    Story::new().broken_by("tasks end", |story| story.first().end = None);
    Story::new().broken_by("tasks end", |story| story.history.tasks.left.push(Default::default()));
    Story::with_failover(7_000).broken_by("tasks end", |story| story.history.tasks.runs[1].attempt = 2);
}

#[test]
fn a_run_whose_last_step_is_in_doubt_may_cost_a_retry() {
    let mut story = Story::new();
    story.run("a", 0, 7_000, 7_001).attempt = 2;
    story.excused_by("tasks end", |story| story.first().is_in_doubt = true);
}

#[test]
fn a_late_write_and_a_fence_that_does_not_rise_are_noticed() {
    const NAME: &str = "old runs write nothing";
    for story in [|| Story::with_failover(7_000), Story::with_key] {
        story().broken_by(NAME, |story| {
            story.first().writes.push(TaskWrite { began: at(8_000), failed: None });
        });
        story().broken_by(NAME, |story| story.first().fence = 9_000);
    }
    Story::new().broken_by(NAME, |story| story.run("b", 1, 3_000, 4_000).fence = 1_000);
}

#[test]
fn a_run_beside_the_next_one_of_its_task_or_key_is_noticed() {
    Story::with_failover(7_000)
        .broken_by("old runs stop in time", |story| story.first().ended = Some(at(7_001)));
    Story::with_key().broken_by("keys run in turn", |story| story.first().ended = Some(at(3_001)));
}

#[test]
fn a_key_that_moves_without_a_change_of_workers_is_noticed() {
    let mut story = Story::with_key();
    story.first().worker = 1;
    story.excused_by("keys stay", |story| story.worker(1).closes = Some(2_500));
}

#[test]
fn a_run_after_the_result_is_noticed() {
    let mut story = Story::new();
    story.history.tasks.results.push(TaskResult {
        task: "a".to_owned(),
        at: at(2_001),
        result: Ok("0".to_owned()),
    });
    story.broken_by("ended tasks stay ended", |story| story.run("a", 1, 3_000, 4_000).attempt);
}

#[test]
fn a_task_beyond_the_limit_is_noticed() {
    let mut story = Story::new();
    let add = |story: &mut Story| LIMITED.0.clone_into(&mut story.run("b", 1, 3_000, 4_000).tenant);
    (0..LIMITED.1).for_each(|_| add(&mut story));
    story.broken_by("limits hold", add);
}

#[test]
fn a_tick_that_is_left_out_is_noticed() {
    let mut story = Story::new();
    let tick = |story: &mut Story, ms: u64| {
        "tick".clone_into(&mut story.run(&format!("tick@{ms}"), 0, ms, ms).payload);
    };
    tick(&mut story, 20_000);
    tick(&mut story, 40_000);
    story.broken_by("schedules tick once", |story| tick(story, 80_000));
}

#[test]
fn a_message_that_a_resident_has_lost_is_noticed() {
    let mut story = Story::new();
    story.ask("", Errand::Short, 7).act = Act::Notify(0);
    story.history.tasks.kept = vec![vec!["7".to_owned()]];
    story.broken_by("residents hear all", |story| story.history.tasks.kept[0].clear());
}

#[test]
fn a_task_that_waits_beside_a_worker_with_capacity_is_noticed() {
    const NAME: &str = "no task waits in vain";
    Story::with_wait().excused_by(NAME, |story| story.run("c", 1, 1_000, 3_000).attempt);
    Story::with_wait().excused_by(NAME, |story| story.worker(1).lacks = Some("long"));
    Story::with_wait().excused_by(NAME, |story| story.worker(1).closes = Some(1_000));
    Story::with_wait().excused_by(NAME, |story| story.case.faults.push((0, Fault::Cut(1, Which::All))));
}

#[test]
fn a_failover_of_more_than_six_and_a_half_seconds_is_noticed() {
    assert!(!Story::with_failover(8_500).breaks("no task waits in vain"));
    assert!(Story::with_failover(8_550).breaks("no task waits in vain"));
}

#[test]
fn a_healthy_task_that_is_cancelled_or_run_again_is_noticed() {
    const NAME: &str = "healthy tasks go on";
    Story::new().broken_by(NAME, |story| story.first().told = Some(CancelLevel::Draining));
    Story::new().broken_by(NAME, |story| story.run("a", 1, 3_000, 4_000).attempt);
    // What happens to the other worker is no excuse.
    let stopped = || {
        let mut story = Story::new();
        (story.first().end, story.worker(1).gone) = (None, Some(1_900));
        story.case.faults.push((0, Fault::Cut(1, Which::All)));
        story
    };
    stopped().excused_by(NAME, |story| story.worker(0).gone = Some(2_000));
    stopped().excused_by(NAME, |story| story.worker(0).closes = Some(1_500));
    stopped().excused_by(NAME, |story| story.case.faults.push((0, Fault::Cut(0, Which::All))));
}
