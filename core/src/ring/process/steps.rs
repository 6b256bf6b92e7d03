//! Runs the steps of commands with state: those of Rust at once, those of other languages in tasks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::{Semaphore, oneshot};

use super::super::key_state::KeyState;
use super::{IN_FLIGHT, Process};
use crate::error::{Error, ErrorKind, Result, excerpt};
use crate::handler::caught;
use crate::limits::check_wrapped;
use crate::model::ring::peer::Input;
use crate::model::ring::stateful::{Applied, Apply, Failure, Mode, State, Step, Stepped};
use crate::time;

/// The result of a step, or the text of its failure.
type Returned = Result<Bytes, String>;

type Inline = dyn Fn(&mut KeyState, &Bytes) -> Returned + Send + Sync;
type Hosted = dyn Fn(KeyState, Bytes) -> BoxFuture<'static, (Returned, KeyState)> + Send + Sync;

/// The code of a step.
pub(in super::super) enum Function {
    Inline(Arc<Inline>),
    /// With the places for the steps that its worker runs at once.
    Hosted(Arc<Hosted>, Arc<Semaphore>),
}

/// A command with state.
pub(in super::super) struct Definition {
    pub(in super::super) mode: Mode,
    /// How many bytes of a key name its store.
    pub(in super::super) prefix: usize,
    pub(in super::super) function: Function,
}

impl Process {
    /// Adds or removes a step. It returns the old one, which may own anything and must not be dropped under the lock.
    pub(in super::super) fn define(
        &mut self,
        command: Bytes,
        definition: Option<Definition>,
    ) -> Option<Definition> {
        self.step(Input::Define(command.clone(), definition.as_ref().map(|definition| definition.mode)));
        match definition {
            Some(definition) => self.steps.insert(command, definition),
            None => self.steps.remove(&command),
        }
    }

    /// Removes a step of the worker with these places, unless another one has replaced it.
    pub(in super::super) fn undefine(&mut self, command: Bytes, places: &Arc<Semaphore>) {
        if let Some(Definition { function: Function::Hosted(_, own), .. }) = self.steps.get(&command)
            && Arc::ptr_eq(own, places)
        {
            self.define(command, None);
        }
    }

    /// Begins a call of a command with state.
    pub(in super::super) fn apply(&mut self, apply: Apply) -> Result<oneshot::Receiver<Applied>> {
        self.check_open()?;
        if self.applies.len() >= IN_FLIGHT {
            let message = format!(
                "this peer has {IN_FLIGHT} commands in flight, which is the limit: wait for some of them"
            );
            return Err(Error::new(ErrorKind::Limited, message));
        }
        let (sender, answer) = oneshot::channel();
        self.last += 1;
        self.applies.insert(self.last, sender);
        self.step(Input::Apply(Apply { call: self.last, ..apply }));
        Ok(answer)
    }

    /// Runs a step. If it has ended already, this returns the input that says so.
    pub(super) fn run_step(
        &self,
        Step { command, key, payload, state, now, patience }: Step,
    ) -> Option<Input> {
        let Some(Definition { prefix, function, .. }) = self.steps.get(&command) else {
            return Some(Input::Stepped(key, Err(Failure::Undefined)));
        };
        let (now, most) = (time::wall().max(Duration::from_millis(now)), self.url.ring.max_value);
        let mut state = KeyState { key: key.slice(key.len().min(*prefix)..), now, state };
        let (step, places) = match function {
            Function::Inline(step) => {
                let returned = caught(async { step(&mut state, &payload) }).now_or_never()?;
                let returned = returned.unwrap_or_else(|panic| Err(format!("it panicked: {panic}")));
                return Some(Input::Stepped(key, checked(returned, state, most)));
            }
            Function::Hosted(step, places) => (step.clone(), places.clone()),
        };
        let (handle, life) = (self.handle.clone(), self.peer.id());
        let [halfway, late] = [patience / 2, patience].map(|ms| time::now() + Duration::from_millis(ms));
        self.tasks.spawn(async move {
            let run = async {
                // Under overload, a step that got its place at the last moment would be cut off, and so would all after it.
                let _place = match time::within(halfway, "a place", places.acquire().map(Ok)).await {
                    Ok(Ok(place)) => place,
                    Ok(Err(_)) => return Ok(Err(Failure::Undefined)),
                    Err(_) => return Ok(Err(Failure::Busy)),
                };
                let (returned, state) = step(state, payload).await;
                Ok(checked(returned, state, most))
            };
            let stepped = time::within(late, "the step", run).await.unwrap_or(Err(Failure::Late));
            handle.with(|process| {
                (process.peer.id() == life).then(|| process.step(Input::Stepped(key, stepped)))
            });
        });
        None
    }
}

fn checked(returned: Returned, KeyState { state, .. }: KeyState, most: usize) -> Stepped {
    let result = returned.map_err(|text| Failure::Step(excerpt(&text).to_string()))?;
    check_wrapped("its result", result.len(), most).map_err(|error| Failure::Step(error.message().into()))?;
    if let Some(size) = state.value.as_ref().map(Bytes::len).filter(|size| *size > most) {
        return Err(Failure::Step(format!(
            "its state has {size} bytes; the limit is {most}: raise it with max_value="
        )));
    }
    Ok((result, if state.value.is_some() { state } else { State::default() }))
}
