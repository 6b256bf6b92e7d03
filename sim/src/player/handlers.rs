//! The handlers of workers: they write down what they do.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::time::Duration;

use ponos::pool::{Handlers, Job, Resident};
use ponos::stream::Cancellation;
use ponos::{Map, StepBuilder};
use tokio::time::sleep;

use super::Stage;
use crate::history::{TaskRun, TaskWrite};
use ponos_test_support::Chance;

/// The kinds of tasks.
pub(super) const KINDS: [(&str, Manner); 5] = [
    ("short", Manner::AtOnce),
    ("last", Manner::AtOnce),
    ("long", Manner::Slowly),
    ("fails", Manner::Badly),
    ("hangs", Manner::Stuck),
];

/// What a handler does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Manner {
    AtOnce,
    Slowly,
    /// It fails first.
    Badly,
    /// It hangs first, and does not listen when it is told to stop.
    Stuck,
}

/// A run as the history has it. However it ends, that is written down.
struct Running {
    stage: Stage,
    place: usize,
    cancellation: Cancellation,
}

impl Running {
    fn begin(stage: &Stage, worker: usize, job: &Job) -> Self {
        let began = stage.moment();
        let run = TaskRun {
            task: job.id(),
            kind: job.kind().to_owned(),
            payload: String::from_utf8_lossy(job.payload()).into_owned(),
            key: job.key().map(str::to_owned),
            tenant: job.tenant().to_owned(),
            fence: job.fence(),
            attempt: job.attempt(),
            worker,
            deadline: job.time_left().map(|left| began.ms + left.as_millis() as u64),
            began,
            ..TaskRun::default()
        };
        let runs = &mut stage.history.lock().tasks.runs;
        runs.push(run);
        Self { stage: stage.clone(), place: runs.len() - 1, cancellation: job.cancellation().clone() }
    }

    /// Writes something for the task.
    async fn write(&self, job: &Job) {
        let (began, place) = (self.stage.moment(), self.place);
        let at = self.change(|run| {
            // Whether it counts is open until it returns.
            run.writes.push(TaskWrite { began, failed: Some("it did not return".to_owned()) });
            run.writes.len() - 1
        });
        let failed = job.progress(place.to_string()).await.err().map(|error| error.to_string());
        self.change(|run| run.writes[at].failed = failed);
    }

    fn change<T>(&self, change: impl FnOnce(&mut TaskRun) -> T) -> T {
        change(&mut self.stage.history.lock().tasks.runs[self.place])
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let ended = self.stage.moment();
        // What ends with the whole run is not looked at any more.
        if let Some(run) = self.stage.history.lock().tasks.runs.get_mut(self.place) {
            let is_late = run.deadline.is_some_and(|deadline| deadline <= ended.ms);
            run.is_in_doubt |= run.ended.is_some() && is_late;
            run.ended.get_or_insert(ended);
            run.told = self.cancellation.level();
        }
    }
}

/// What the handlers of a worker have.
#[derive(Clone)]
pub(super) struct Hands {
    pub(super) stage: Stage,
    pub(super) worker: usize,
    /// Counts what has ended together with a step.
    pub(super) done: Map,
}

impl Hands {
    /// Handlers for all kinds but one.
    pub(super) fn handlers(self, lacks: Option<&str>) -> Handlers {
        let mut handlers = Handlers::new();
        for (kind, manner) in KINDS.into_iter().filter(|(kind, _)| lacks != Some(kind)) {
            let hands = self.clone();
            handlers = handlers.on(kind, move |job: Job| {
                let hands = hands.clone();
                async move { hands.handle(&job, manner).await }
            });
        }
        if lacks == Some("resident") {
            return handlers;
        }
        handlers.resident("resident", move |resident| reside(resident, self.clone()))
    }

    /// Runs a task. Its result is the number of the run.
    async fn handle(&self, job: &Job, manner: Manner) -> Result<String, String> {
        let running = Running::begin(&self.stage, self.worker, job);
        let mut chance = Chance::new(self.stage.case.seed ^ running.place as u64);
        if manner == Manner::Slowly {
            for _ in 0..chance.below(3) {
                running.write(job).await;
                let longest = *chance.pick(&[10, 10, 100, 100, 500, 500, 1_500, 1_500, 1_500, 7_000]);
                sleep(Duration::from_millis(chance.below(longest))).await;
            }
        }
        if manner == Manner::Stuck && job.attempt() == 1 {
            return std::future::pending().await;
        }
        let fails = manner == Manner::Badly && u64::from(job.attempt()) <= chance.between(1, 2);
        let result = running.place.to_string();
        let mut end = if fails { Err("it was to fail".to_owned()) } else { Ok(result.clone()) };
        running.change(|run| run.end = Some(end.clone()));
        if !fails && chance.percent(30) {
            let step = StepBuilder::new().map(self.done.txn().incr(&format!("task:{}", job.id()), 1));
            // It may have ended from now on, though this is still to hear of it.
            let ended = self.stage.moment();
            running.change(|run| run.ended = Some(ended));
            if let Err(error) = job.done_with(step, result).await {
                end = Err(error.to_string());
                if error.maybe_applied() {
                    running.change(|run| run.is_in_doubt = true);
                } else {
                    running.change(|run| (run.end, run.ended) = (Some(end.clone()), None));
                }
            }
        }
        end
    }
}

/// A resident that keeps all that it was ever sent, and answers with that.
async fn reside(mut resident: Resident, Hands { stage, worker, done }: Hands) -> ponos::Result<()> {
    let _running = Running::begin(&stage, worker, resident.job());
    let mut kept =
        resident.kept().map_or_else(String::new, |kept| String::from_utf8_lossy(kept).into_owned());
    while let Some(mut turn) = resident.turn().await {
        let mut count = done.txn();
        let mut all = kept.clone();
        for letter in turn.letters() {
            if letter.asks {
                turn.answer(&letter, all.clone());
                continue;
            }
            let said = String::from_utf8_lossy(&letter.payload);
            count = count.incr(&format!("letter:{said}"), 1);
            all = format!("{all} {said}");
        }
        turn.keep(all.clone());
        // Half of the turns count together with a step.
        if all.len().is_multiple_of(2) && all != kept {
            resident.done_with(turn, StepBuilder::new().map(count)).await?;
        } else {
            resident.done(turn).await?;
        }
        kept = all;
    }
    Ok(())
}
