//! Finds the step from which a call of a handler comes. Several steps may run at once, so only the language can tell.

use ponos_model::error::{Error, Result};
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
    /// The tries that run now, each with the name of its step.
    pub(super) fn running_tries(&self) -> Vec<(CallId, SmolStr)> {
        let functions = self.run.durable.functions.lock();
        functions
            .iter()
            .flat_map(|(name, tries)| tries.iter().map(|each| (each.call.id, name.clone())))
            .collect()
    }

    /// The try that makes a call, with the name of its step; none outside of steps.
    pub(super) fn try_of(&self, origin: Origin) -> Result<Option<(CallId, SmolStr)>> {
        let mut running = self.running_tries();
        match origin {
            Origin::Step(Try { fence, call }) if fence == self.fence() => {
                let ended = || {
                    Error::conflict(
                        "the try of the step that makes this call has ended: make the call before the step returns",
                    )
                };
                running.into_iter().find(|(id, _)| *id == call).map(Some).ok_or_else(ended)
            }
            Origin::Step(_) | Origin::Handler => Ok(None),
            Origin::Unknown if running.len() > 1 => Err(Error::invalid(
                "several steps run, and this call does not show which of them makes it: pass the context of the step on to its thread or task",
            )),
            Origin::Unknown => Ok(running.pop()),
        }
    }
}
