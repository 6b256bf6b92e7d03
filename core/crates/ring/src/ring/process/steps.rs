//! Runs the steps of commands with state: those of Rust at once, those of other languages in tasks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_handler::caught;
use ponos_model::error::{Error, ErrorKind, Result, excerpt};
use ponos_model::handler::call::{CancelLevel, Interrupt, Stage};
use ponos_model::limits::check_wrapped;
use ponos_ring_model::commands::stateful::{Applied, Apply, Failure, Mode, State, Step, Stepped};
use ponos_ring_model::peer::Input;
use tokio::sync::oneshot;

use super::super::invocation::{Calls, Command, Invocation};
use super::super::key_state::KeyState;
use super::{IN_FLIGHT, Process};

/// The result of a step, or the text of its failure.
type Returned = Result<Bytes, String>;

type Inline = dyn Fn(&mut KeyState, &Bytes) -> Returned + Send + Sync;

/// The code of a step.
pub(in super::super) enum Function {
    Inline(Arc<Inline>),
    /// With its name, and the calls of its worker.
    Hosted(String, Calls),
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

    /// Declares the keys with this prefix transient.
    pub(in super::super) fn add_transient(&mut self, prefix: Bytes) {
        self.step(Input::Transient(prefix));
    }

    /// Removes a step of the worker with these calls, unless another one has replaced it.
    pub(in super::super) fn undefine(&mut self, command: Bytes, calls: &Calls) {
        if let Some(Definition { function: Function::Hosted(_, own), .. }) = self.steps.get(&command)
            && Arc::ptr_eq(own, calls)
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
        let now = self.clock.time().max(Duration::from_millis(now));
        let most = self.url.ring.max_value;
        let wall_ms = self.clock.on_wall(time::whole_ms(now));
        let mut state = KeyState { key: key.slice(key.len().min(*prefix)..), now, wall_ms, state };
        let (name, calls) = match function {
            Function::Inline(step) => {
                let returned = caught(async { step(&mut state, &payload) }).now_or_never()?;
                return Some(Input::Stepped(key, checked(returned, state, most)));
            }
            Function::Hosted(name, calls) => (name.clone(), calls),
        };
        let (handle, incarnation) = (self.handle.clone(), self.peer.id());
        let [halfway, late] = [patience / 2, patience].map(|ms| time::now() + Duration::from_millis(ms));
        let (mut invocation, permit) =
            Invocation::admit(calls, Command { name, key: state.key().to_owned(), payload });
        let state = invocation.state.insert(Arc::new(Mutex::new(state))).clone();
        self.tasks.spawn(async move {
            let call = permit.call.clone();
            // Under overload, a step that started at the last moment would be cut off, and so would all after it.
            let shed = async {
                time::sleep_until(halfway).await;
                call.with(|calls, id| {
                    if calls.get(id).is_some_and(|call| call.status().stage == Stage::Waiting) {
                        calls.stop(id, CancelLevel::Cancelled, Interrupt::Unfetched);
                    }
                });
                std::future::pending().await
            };
            let ended = tokio::select! {
                biased;
                ended = invocation.run(permit, None, late) => ended,
                never = shed => never,
            };
            let stepped = match ended {
                Ok(returned) => checked(returned, state.lock().clone(), most),
                Err(Interrupt::Unfetched) => Err(Failure::Busy),
                Err(_) => Err(Failure::Late),
            };
            handle.with(|process| {
                (process.peer.id() == incarnation).then(|| process.step(Input::Stepped(key, stepped)))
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
