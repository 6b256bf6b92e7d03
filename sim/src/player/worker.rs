//! Workers of the pool: they come and go, with more or less capacity, and some lack a kind.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::time::Duration;

use ponos::pool::{WorkOptions, Worker};
use tokio::time::{sleep, timeout};

use super::handlers::Hands;
use super::{PATIENCE, Player, Stage, chance_for};
use crate::history::WorkerLife;

/// How long tasks may go on when their worker leaves, unless it has the default settings.
const GRACE: Duration = Duration::from_secs(2);

/// A worker as the history has it. However it ends, that is written down.
struct Living {
    stage: Stage,
    number: usize,
}

impl Living {
    fn change(&self, change: impl FnOnce(&mut WorkerLife, u64)) {
        let now = self.stage.ms();
        // What ends with the whole run is not looked at any more.
        if let Some(life) = self.stage.history.lock().tasks.workers.get_mut(self.number) {
            change(life, now);
        }
    }

    async fn ended(&self, worker: &Worker) {
        worker.ended().await;
        self.change(|life, _| life.has_closed = true);
    }
}

impl Drop for Living {
    fn drop(&mut self) {
        self.change(|life, now| life.gone = Some(now));
    }
}

impl Player {
    /// Works for the pool, with one worker after the other.
    pub(super) async fn work(self) {
        let mut chance = chance_for(&self.stage, 700 + self.number as u64 + 16 * self.life);
        loop {
            let capacity = *chance.pick(&[1, 2, 4, 4]);
            // The first client runs all kinds, so that every task has a worker in the end.
            let lacks = Some(*chance.pick(&["short", "long", "fails", "resident"]));
            let lacks = lacks.filter(|_| self.number > 0 && chance.percent(30));
            let Some((worker, living)) = self.at_last(|| self.join(capacity, lacks)).await else { return };
            let stays = Duration::from_millis(chance.between(5_000, 150_000));
            let is_over = timeout(stays, living.ended(&worker)).await.is_ok();
            if is_over || self.stage.ms() >= self.stage.case.active {
                return living.ended(&worker).await;
            }
            if chance.percent(70) {
                self.note_closing();
                if timeout(PATIENCE + self.work_options().grace, worker.close()).await.is_err() {
                    self.stage.wrong(format!("a worker of {} does not close", self.name()));
                }
                living.change(|life, _| life.has_closed = true);
            }
            drop((worker, living));
            sleep(Duration::from_millis(chance.below(5_000))).await;
        }
    }

    pub(super) fn work_options(&self) -> WorkOptions {
        let options = WorkOptions::default();
        if self.stage.case.defaults { options } else { options.grace(GRACE) }
    }

    /// Writes down that the worker of this client is asked to close.
    pub(super) fn note_closing(&self) {
        let now = self.stage.ms();
        let workers = &mut self.stage.history.lock().tasks.workers;
        for life in workers.iter_mut().filter(|life| life.client == self.number && life.gone.is_none()) {
            life.closes.get_or_insert(now);
        }
    }

    async fn join(&self, capacity: usize, lacks: Option<&'static str>) -> ponos::Result<(Worker, Living)> {
        let (stage, options) = (self.stage.clone(), self.work_options());
        let options = if stage.case.defaults { options } else { options.concurrency(capacity) };
        let life = WorkerLife {
            client: self.number,
            concurrency: options.concurrency,
            grace: options.grace.as_millis() as u64,
            lacks,
            asked: stage.ms(),
            ..WorkerLife::default()
        };
        let number = {
            let workers = &mut stage.history.lock().tasks.workers;
            workers.push(life);
            workers.len() - 1
        };
        let hands = Hands { stage: stage.clone(), worker: number, done: self.done.clone() };
        let living = Living { stage, number };
        let worker = self.pool.work_with(hands.handlers(lacks), options).await?;
        living.change(|life, now| life.joined = Some(now));
        Ok((worker, living))
    }
}
