//! Workers of the pool: they come and go, and their handlers write down what they do.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::time::Duration;

use ponos::Map;
use ponos::StepBuilder;
use ponos::pool::{Handlers, Job, Resident, WorkOptions};
use tokio::time::{sleep, timeout};

use super::{PATIENCE, Player, Stage, chance_for};
use crate::history::{TaskRun, TaskWrite};
use ponos_test_support::Chance;

/// How long tasks may go on when their worker leaves.
const GRACE: Duration = Duration::from_secs(2);

/// What a handler does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Manner {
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
}

impl Running {
    fn begin(stage: &Stage, worker: &str, job: &Job) -> Self {
        let began = stage.moment();
        let run = TaskRun {
            task: job.id(),
            payload: String::from_utf8_lossy(job.payload()).into_owned(),
            key: job.key().map(str::to_owned),
            tenant: job.tenant().to_owned(),
            fence: job.fence(),
            worker: worker.to_owned(),
            began,
            ended: None,
            end: None,
            writes: Vec::new(),
        };
        let runs = &mut stage.history.lock().tasks.runs;
        runs.push(run);
        Self { stage: stage.clone(), place: runs.len() - 1 }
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
            run.ended.get_or_insert(ended);
        }
    }
}

impl Player {
    /// Works for the pool, with one worker after the other.
    pub(super) async fn work(self) {
        let mut chance = chance_for(&self.stage, 700 + self.number as u64 + 16 * self.life);
        let options = WorkOptions::default().concurrency(4).grace(GRACE);
        while let Some(worker) = self.at_last(|| self.pool.work_with(self.handlers(), options.clone())).await
        {
            let stays = Duration::from_millis(chance.between(5_000, 150_000));
            let is_over = timeout(stays, worker.ended()).await.is_ok();
            if is_over || self.stage.ms() >= self.stage.case.active {
                return worker.ended().await;
            }
            if chance.percent(70) {
                // Its last changes of the board may have to be made again, if others are faster all the time.
                if timeout(2 * PATIENCE, worker.close()).await.is_err() {
                    self.stage.wrong(format!("a worker of {} does not close", self.name()));
                }
            }
            drop(worker);
            sleep(Duration::from_millis(chance.below(5_000))).await;
        }
    }

    fn handlers(&self) -> Handlers {
        let hands = Hands { stage: self.stage.clone(), worker: self.name(), done: self.done.clone() };
        let handler = |manner: Manner| {
            let hands = hands.clone();
            move |job: Job| {
                let hands = hands.clone();
                async move { hands.handle(&job, manner).await }
            }
        };
        let done = self.done.clone();
        Handlers::new()
            .on("short", handler(Manner::AtOnce))
            .on("last", handler(Manner::AtOnce))
            .on("long", handler(Manner::Slowly))
            .on("fails", handler(Manner::Badly))
            .on("hangs", handler(Manner::Stuck))
            .resident("resident", move |resident| reside(resident, done.clone()))
    }
}

/// What the handlers of a worker have.
#[derive(Clone)]
struct Hands {
    stage: Stage,
    worker: String,
    /// Counts what has ended together with a step.
    done: Map,
}

impl Hands {
    /// Runs a task. Its result is the number of the run.
    async fn handle(&self, job: &Job, manner: Manner) -> Result<String, String> {
        let running = Running::begin(&self.stage, &self.worker, job);
        let mut chance = Chance::new(self.stage.case.seed ^ running.place as u64);
        if manner == Manner::Slowly {
            for _ in 0..chance.below(3) {
                running.write(job).await;
                sleep(Duration::from_millis(chance.below(1_500))).await;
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
                if !error.maybe_applied() {
                    running.change(|run| (run.end, run.ended) = (Some(end.clone()), None));
                }
            }
        }
        end
    }
}

/// A resident that keeps all that it was ever sent, and answers with that.
async fn reside(mut resident: Resident, done: Map) -> ponos::Result<()> {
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
