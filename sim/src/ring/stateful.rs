//! Callers and steps of commands with state. Steps take time, and some peers define them late or never.
//!
//! The state of a *chain* names the step that has written it, and each step knows the one before. So a result shows all calls that it includes.

use std::time::Duration;

use bytes::{Buf, Bytes};
use ponos::model::ring::commands::stateful::{Applied, Apply, Mode, State, Step};
use ponos::model::ring::data::record::Key;
use ponos::model::ring::peer::Input;

use super::gcra::{Action, Grant, Limit, Request};
use super::world::{Event, World};

/// The limit of all keys.
pub(super) const LIMIT: Limit = Limit::new(1, Duration::from_secs(2)).with_burst(10);

const COMMANDS: [(&str, Mode); 4] = [
    ("exact chain", Mode::Exact),
    ("fast chain", Mode::Fast),
    ("exact limit", Mode::Exact),
    ("fast limit", Mode::Fast),
];

/// A call of a command.
#[derive(Clone, Debug)]
pub struct Invocation {
    /// The mode of its command.
    pub mode: Mode,
    /// Whether it takes a token. Otherwise it extends a chain.
    pub is_limit: bool,
    /// Its key.
    pub key: Key,
    /// The seat of its caller.
    pub seat: usize,
    /// When it began.
    pub began: u64,
    /// When it was answered, and how.
    pub answer: Option<(u64, Applied)>,
}

impl Invocation {
    /// When it got its result, and that result.
    #[must_use]
    pub fn result(&self) -> Option<(u64, Bytes)> {
        self.answer.as_ref().and_then(|(at, answer)| Some((*at, answer.ending.clone().ok()?)))
    }

    /// Whether it has got a token.
    #[must_use]
    pub fn is_allowed(&self) -> bool {
        self.is_limit
            && self
                .result()
                .and_then(|(_, result)| Grant::read(&result))
                .is_some_and(|grant| grant.decision.allowed)
    }
}

/// A step that has extended a chain. Links count from 1, and 0 is the empty chain.
#[derive(Clone, Copy, Debug)]
pub struct Link {
    /// The link that it has found.
    pub before: u64,
    /// Its call.
    pub call: u64,
}

fn encode(number: u64) -> Bytes {
    Bytes::copy_from_slice(&number.to_be_bytes())
}

impl World {
    pub(super) fn define_steps(&mut self, seat: usize) {
        let at = self.now + *self.chance.pick(&[0, 0, 3_000, 10_000]);
        for (name, mode) in COMMANDS.into_iter().filter(|_| seat != 4) {
            if name.ends_with("limit") {
                self.later(at, seat, Input::Transient(name.into()));
            }
            self.later(at, seat, Input::Define(name.into(), Some(mode)));
        }
    }

    /// Calls a command for one key through some seats at about the same time.
    pub(super) fn call_commands(&mut self) {
        let (name, mode) = *self.chance.pick(&COMMANDS);
        let key = Key::from(format!("{name} {}", self.chance.below(3)));
        for _ in 0..self.chance.between(1, 4) {
            let (seat, call) =
                (self.chance.below(self.seats.len() as u64) as usize, self.history.invocations.len() as u64);
            if self.takes_calls(seat) {
                let is_limit = name.ends_with("limit");
                self.history.invocations.push(Invocation {
                    mode,
                    is_limit,
                    key: key.clone(),
                    seat,
                    began: self.now,
                    answer: None,
                });
                let (command, key, payload) = (name.into(), key.clone(), encode(call));
                self.step(
                    seat,
                    Input::Apply(Apply { call, command, key, payload, patience: 5_000, ..Apply::default() }),
                );
            }
        }
    }

    pub(super) fn run_step(&mut self, seat: usize, Step { key, mut payload, mut state, now, .. }: Step) {
        let call = payload.get_u64();
        let result = if self.history.invocations[call as usize].is_limit {
            let request = Request::new(Action::Take, 1, &[LIMIT]);
            let (grant, next) =
                request.decide(state.value.as_deref().unwrap_or_default(), Duration::from_millis(now));
            if let Some((value, ttl)) = next {
                state = State { value: Some(value), expires: Some(now + ttl.as_millis() as u64) };
            }
            grant.write()
        } else {
            // By chance, so that two attempts of one call can differ.
            if self.chance.percent(70) {
                self.history
                    .links
                    .push(Link { before: state.value.map_or(0, |mut link| link.get_u64()), call });
                state.value = Some(encode(self.history.links.len() as u64));
            }
            state.value.clone().unwrap_or_else(|| encode(0))
        };
        let time = if self.chance.percent(1) { 300 } else { self.chance.below(4) };
        self.later(self.now + time, seat, Input::Stepped(key, Ok((result, state))));
    }

    pub(super) fn applied(&mut self, answer: Applied) {
        self.reach(if answer.ending.is_ok() { "applied" } else { "not applied" });
        let call = &mut self.history.invocations[answer.call as usize];
        if let Some(first) = call.answer.replace((self.now, answer)) {
            self.history.wrong.push(format!("a command has two answers: {first:?}, {call:?}"));
        }
    }

    /// Gives an input to the process that runs in a seat now, if it still does then.
    pub(super) fn later(&mut self, at: u64, seat: usize, input: Input) {
        self.at(at, Event::Input(seat, self.seats[seat].starts, input));
    }

    pub(super) fn takes_calls(&self, seat: usize) -> bool {
        let seat = &self.seats[seat];
        let is_open = seat.peer.as_ref().is_some_and(|peer| peer.view().is_some() && !peer.is_closing());
        is_open && self.now >= seat.paused
    }
}
