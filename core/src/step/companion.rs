//! A step that ends a task, or a turn of a resident.

use std::sync::{Arc, OnceLock};

use ponos_base::retry::Attempts;
use ponos_base::rt::Pass;
use ponos_base::time;
use ponos_engine::Verdict as MapVerdict;
use ponos_engine::step::{Home, Outcome, Step};
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::{Command, Reply};

use super::StepBuilder;

/// A step that is done together with what a pool's worker writes.
pub(crate) struct Companion {
    step: StepBuilder,
    home: Home,
    pool: String,
    /// Its maps and streams stay open until it is done.
    _passes: Vec<Pass>,
    /// What came of it, once that is known: how far the maps have to be to show it, or why it was refused.
    known: OnceLock<Result<Vec<MapVerdict>>>,
}

impl StepBuilder {
    /// Makes it the companion of what is written to the pool of this name.
    pub(crate) fn beside(mut self, home: Home, pool: &str) -> Result<Companion> {
        self.check(home.clone(), false, pool);
        if let Some(wrong) = self.wrong.take() {
            return Err(wrong);
        }
        self.check_size()?;
        let (pool, _passes) = (pool.to_owned(), self.enter()?);
        Ok(Companion { step: self, home, pool, _passes, known: OnceLock::new() })
    }
}

impl Companion {
    /// Does both, or nothing: what the pool says. Nothing is said if that is not known, or if the step was
    /// [refused](Companion::is_refused).
    pub(crate) async fn write(&self, command: Arc<Command>) -> Option<Reply> {
        self.step.before_writing(time::after(self.home.timeout)).await.ok()?;
        let step =
            Step { pool: Some((self.pool.clone(), command)), ..self.step.step(&self.home, None, None) };
        let known = match self.home.engine.step(step).await {
            Ok(Outcome::PoolRefuses(verdict)) => return Some(verdict),
            Ok(Outcome::Done { maps, publishes }) => {
                self.step.after_publishing(&publishes, time::after(self.home.timeout)).await;
                Ok(maps)
            }
            Ok(refusal) => Err(self.step.refusal(refusal)),
            // The outcome is unknown: the caller has to check whether the write was applied.
            Err(error) if error.maybe_applied() || error.is_outage() => return None,
            Err(error) => Err(error),
        };
        self.known.get_or_init(|| known).is_ok().then_some(Reply::Done(()))
    }

    /// Whether the step cannot be done.
    pub(crate) fn is_refused(&self) -> bool {
        self.known.get().is_some_and(Result::is_err)
    }

    /// Why the step cannot be done, if it was refused.
    pub(crate) fn refusal(self) -> Option<Error> {
        self.known.into_inner()?.err()
    }

    /// Waits until the local copies of the maps show a step that was done.
    pub(crate) async fn shown(self) -> Result<()> {
        let deadline = time::now() + self.home.timeout;
        match self.known.into_inner().and_then(Result::ok) {
            Some(maps) => self.step.shown(maps, deadline).await,
            None => {
                let mut attempts = Attempts::until(deadline);
                attempts.repeats = true; // it is done, and what came back from the engine was lost
                for part in &self.step.maps {
                    while attempts.make("showing the step", part.sync()).await?.is_none() {}
                }
                Ok(())
            }
        }
    }
}
