//! A client that mixes plain writes and exact commands on one key, and reads it after each.
//!
//! It makes one call at a time, through any peer. Meanwhile peers stall, so a command is sent to a second
//! runner, and the first one wakes up with a call that has returned.

use bytes::Bytes;
use ponos_ring_model::commands::stateful::{Apply, State, Step};
use ponos_ring_model::data::record::Key;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::peer::Input;
use ponos_ring_model::request::{Op, Options};

use super::fault::Fault;
use super::world::{Event, World};

/// The command that replaces a value and returns the old one.
pub(super) const SWAP_COMMAND: Bytes = Bytes::from_static(b"swap");
/// The numbers of its calls begin here. Those of other clients are lower.
pub(super) const FIRST_CALL: u64 = 1 << 32;
/// The pause before each key. In it no peer stalls, so the calls of other clients have to succeed.
pub(super) const KEY_PAUSE_MS: u64 = 10_000;
/// How many calls it makes on one key at most.
pub const CALLS_PER_KEY: usize = 200;
const TIMEOUT_MS: u64 = 5_000;

/// What a call does. An empty value stands for an absent key.
#[derive(Clone, Debug)]
pub enum Access {
    /// A plain write.
    Put(Bytes),
    /// An exact command that writes this value and returns the old one.
    Swap(Bytes),
    /// A read.
    Get,
}

/// The calls on one key. They end with the first one that fails, because it may take effect at any time.
#[derive(Debug, Default)]
pub struct Sequence {
    /// The calls that have succeeded, with their results.
    pub calls: Vec<(Access, Bytes)>,
    /// The call under way, with its number.
    pending: Option<(u64, Access)>,
    /// How often peers had changed their views at its beginning.
    view_changes: usize,
}

fn stored(value: Bytes) -> Option<Bytes> {
    Some(value).filter(|value| !value.is_empty())
}

/// Runs a step of [`SWAP_COMMAND`].
pub(super) fn swap(Step { key, payload, state, .. }: Step) -> Input {
    let next = State { value: stored(payload), expires: None };
    Input::Stepped(key, Ok((state.value.unwrap_or_default(), next)))
}

impl World {
    pub(super) fn begin_sequence(&mut self) {
        self.history
            .sequences
            .push(Sequence { view_changes: self.history.turns.len(), ..Sequence::default() });
        self.next_access();
    }

    pub(super) fn next_access(&mut self) {
        let open: Vec<usize> = (0..self.seats.len()).filter(|seat| self.takes_calls(*seat)).collect();
        let index = self.history.sequences.len() - 1;
        let done = self.history.sequences[index].calls.len();
        // The key has had all its calls, or no peer can take the next one.
        if done == CALLS_PER_KEY || open.is_empty() {
            return self.at(self.now + KEY_PAUSE_MS, Event::BeginSequence);
        }
        let value = if self.chance.percent(40) { Bytes::new() } else { done.to_string().into() };
        let writes = [Access::Put(value.clone()), Access::Swap(value)];
        let access = if done.is_multiple_of(2) { self.chance.pick(&writes).clone() } else { Access::Get };
        let call = FIRST_CALL + (index * CALLS_PER_KEY + done) as u64;
        self.history.sequences[index].pending = Some((call, access.clone()));
        self.at(self.now + TIMEOUT_MS, Event::AccessTimeout(call));

        let key = Key::from(format!("mixed {index}"));
        let options = Options { level: Level::Quorum, sloppy: false, patience: TIMEOUT_MS };
        let input = match access {
            Access::Get => Input::Call(call, key, Op::Get, options),
            Access::Put(value) => Input::Call(call, key, Op::Put(stored(value), None), options),
            Access::Swap(payload) => Input::Apply(Apply {
                call,
                command: SWAP_COMMAND,
                key,
                payload,
                patience: TIMEOUT_MS,
                ..Apply::default()
            }),
        };
        let seat = *self.chance.pick(&open);
        self.step(seat, input);
        if self.seats.iter().all(|seat| seat.paused <= self.now) && self.chance.percent(30) {
            let stall = Fault::Stall(*self.chance.pick(&open), self.chance.between(100, 700));
            let delay = self.chance.below(15);
            self.at(self.now + delay, Event::Fault(stall));
        }
    }

    /// A call has ended; without a result if it has failed.
    pub(super) fn end_access(&mut self, call: u64, result: Option<Bytes>) {
        let sequence = self.history.sequences.last_mut().expect("a call belongs to a sequence");
        // Of a call's answer and its timeout, only the first counts.
        let Some((_, access)) = sequence.pending.take_if(|(pending, _)| *pending == call) else { return };
        // Replaced ledgers do not move with a key, so the promise holds only within one view.
        let is_same_view = sequence.view_changes == self.history.turns.len();
        if let Some(result) = result.filter(|_| is_same_view) {
            sequence.calls.push((access, result));
            self.reach("mixed calls");
            self.at(self.now, Event::NextAccess);
        } else {
            self.at(self.now + KEY_PAUSE_MS, Event::BeginSequence);
        }
    }
}
