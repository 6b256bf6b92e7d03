//! Finds the step from which a call of a handler comes. Several steps may run at once, so only the language can tell.

use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::durable::replay::CallId;
use smol_str::SmolStr;

use crate::pool::shared::parents::HANDLER;
use crate::pool::worker::job::Job;

tokio::task_local! {
    /// The try that a handler in Rust is in.
    pub(super) static TRY: Try;
}

/// One try of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Try {
    pub(super) fence: u64,
    pub(super) call: CallId,
}

impl std::fmt::Display for Try {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{}.{}", self.fence, self.call)
    }
}

/// What a language knows of the place of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It is inside this try.
    Step(Try),
    /// It is outside of all steps.
    Handler,
    /// It is on a thread or in a task that has not got the context of its starter.
    Unknown,
}

impl Origin {
    /// Reads the text of a [`Try`], or the word "handler". Any other text says nothing.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let numbers =
            text.split_once('.').and_then(|(fence, call)| fence.parse().ok().zip(call.parse().ok()));
        match numbers {
            Some((fence, call)) => Self::Step(Try { fence, call }),
            None if text == "handler" => Self::Handler,
            None => Self::Unknown,
        }
    }

    pub(super) fn in_rust() -> Self {
        let outside = || HANDLER.try_with(|_| Self::Handler).unwrap_or(Self::Unknown);
        TRY.try_with(|current| Self::Step(*current)).unwrap_or_else(|_| outside())
    }
}

impl Job {
    /// Refuses a checkpoint inside a step of a workflow. A replay skips the step, so it would lack this call, and diverge.
    #[doc(hidden)]
    pub fn check_outside_steps(&self, origin: Origin, name: &str) -> Result<()> {
        let Origin::Step(outer) = origin else { return Ok(()) };
        if !self.is_workflow() {
            return Ok(());
        }
        let is_outer = |(call, _): &(CallId, SmolStr)| outer == Try { fence: self.fence(), call: *call };
        // A task that a step has started may outlive that step, and is then a branch like any other.
        let Some((_, step)) = self.running_tries().into_iter().find(is_outer) else { return Ok(()) };
        Err(Error::invalid(format!(
            "the call {} is inside the step {}, and a replay skips a step: move the call out of that step",
            quoted(name),
            quoted(&step)
        )))
    }

    /// Refuses a write of a try that has failed or timed out. It would replace what the retry, or later code, has written.
    #[doc(hidden)]
    pub fn check_try_counts(&self, origin: Origin) -> Result<()> {
        let Origin::Step(Try { fence, call }) = origin else { return Ok(()) };
        let is_running = self.running_tries().iter().any(|(id, _)| *id == call);
        if fence != self.fence() || is_running || self.run.durable.succeeded_tries.lock().contains(&call) {
            return Ok(());
        }
        Err(ended_try())
    }

    /// As [`Job::check_try_counts`], for `remember`. Outside of workflows that stores its value, as in earlier releases.
    #[doc(hidden)]
    pub fn check_try_may_remember(&self, origin: Origin) -> Result<()> {
        let checked = self.check_try_counts(origin);
        if checked.is_ok() || self.is_workflow() {
            return checked;
        }
        self.warn_once("a try of a step that has failed or timed out still calls remember: stop its work, or declare a workflow");
        Ok(())
    }

    /// The tries that run now, each with the name of its step.
    pub(super) fn running_tries(&self) -> Vec<(CallId, SmolStr)> {
        let functions = self.run.durable.functions.lock();
        functions
            .iter()
            .flat_map(|(name, tries)| tries.iter().map(|each| (each.call.id, name.clone())))
            .collect()
    }

    pub(super) fn any_running_step(&self) -> Option<SmolStr> {
        self.run.durable.functions.lock().keys().next().cloned()
    }

    /// The try that makes a call, with the name of its step; none outside of steps.
    pub(super) fn try_of(&self, origin: Origin) -> Result<Option<(CallId, SmolStr)>> {
        let mut running = self.running_tries();
        match origin {
            Origin::Handler => return Ok(None),
            Origin::Step(Try { fence, call }) if fence == self.fence() => {
                if let Some(own) = running.iter().position(|(id, _)| *id == call) {
                    return Ok(Some(running.swap_remove(own)));
                }
                self.check_try_counts(origin)?;
                if running.is_empty() {
                    return Err(ended_try());
                }
            }
            // A socket's callbacks keep the async context of the step that has opened it, even when a later step uses the socket.
            Origin::Step(_) | Origin::Unknown => {}
        }
        if running.len() > 1 {
            return Err(Error::invalid(
                "several steps run, and this call does not show which of them makes it: pass the context of the step on to its thread or task",
            ));
        }
        Ok(running.pop())
    }
}

fn ended_try() -> Error {
    Error::conflict(
        "the try of the step that makes this call has ended: make the call before the step returns",
    )
}
