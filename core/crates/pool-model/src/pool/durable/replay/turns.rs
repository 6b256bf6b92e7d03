//! The turns of calls that a replay skips or answers at once, such as the start of a child or a line of the log.
//!
//! In the first run such a call takes a round trip, and other branches go on meanwhile. In a replay its branch would overtake them, and
//! get a semaphore before them. So its end is a delivery too, if anything else has happened during it. No replay waits for such a
//! delivery, because the call may have come from inside a step.
//!
//! Such calls have no names, and branches may make equal ones. So a record has the number of the last outcome before its call began,
//! and a call that begins earlier does not take it. If a replay still stands still behind a turn, it gives up the order of the turns.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use smol_str::{SmolStr, format_smolstr};

use super::events::Delivery;
use super::{CallId, OpenCall, Rank, Replay};

const TURN_PREFIX: &str = "\0turn ";

/// Stands between the name of a turn and its position.
const POSITION_MARK: &str = "\0after ";

/// How many turns are recorded between two other deliveries. Parallel steps may report their progress without end.
const MAX_TURNS_IN_A_ROW: usize = 1_000;

#[derive(Debug, Default)]
pub(super) struct Turns {
    /// The numbers of the recorded ones that this run may still ask for.
    unasked: BTreeSet<u64>,
    /// How many calls of this sort have begun, and how many have ended.
    begun: u64,
    ended: u64,
    in_a_row: usize,
    /// The highest number of the other deliveries so far.
    position: u64,
    /// How often each subject has begun since the last other delivery. Only some of those calls may have a record.
    repeats: BTreeMap<SmolStr, usize>,
}

/// A call that may need a turn.
#[derive(Debug)]
pub struct Turn {
    name: SmolStr,
    /// See [`Replay::activity`].
    activity: u64,
    position: u64,
}

pub(in crate::pool::durable) fn is_turn(delivery: &Delivery) -> bool {
    delivery.name.starts_with(TURN_PREFIX)
}

/// The name of a recorded turn, and its position.
fn name_and_position(delivery: &Delivery) -> (&str, u64) {
    let (name, position) = delivery.name.rsplit_once(POSITION_MARK).unwrap_or((&delivery.name, ""));
    (name, position.parse().unwrap_or(0))
}

impl Replay {
    /// A number that rises whenever a call begins or ends.
    const fn activity(&self) -> u64 {
        self.last_call + self.ends + self.turns.begun + self.turns.ended
    }

    /// Begins a call that later runs know by this subject.
    pub fn begin_turn(&mut self, subject: impl Display) -> Turn {
        self.turns.begun += 1;
        let subject = format_smolstr!("{TURN_PREFIX}{subject}");
        let repeats = self.turns.repeats.get(&subject).copied().unwrap_or(0);
        let name = if repeats == 0 { subject.clone() } else { format_smolstr!("{subject}\0{repeats}") };
        if self.turns.repeats.len() < MAX_TURNS_IN_A_ROW {
            self.turns.repeats.insert(subject, repeats + 1);
        }
        Turn { name, activity: self.activity(), position: self.turns.position }
    }

    /// That call has failed, or was cancelled.
    pub const fn drop_turn(&mut self) {
        self.turns.ended += 1;
    }

    /// That call has its result. Returns the open call by which it has to wait for its turn, if it has to.
    pub fn end_turn(&mut self, Turn { name, activity, position }: &Turn, is_behind: bool) -> Option<CallId> {
        let has_company = self.activity() != *activity || self.turns.begun > self.turns.ended + 1;
        self.turns.ended += 1;
        let recorded = self.recorded.get_mut(name);
        let recorded = recorded.and_then(|all| all.pop_front_if(|it| name_and_position(it).1 <= *position));
        let delivery = match recorded {
            Some(recorded) => {
                self.turns.unasked.remove(&recorded.number);
                // The branches that got on during the round trip have to get on now.
                self.is_unsettled = true;
                recorded
            }
            // A new delivery comes behind all recorded ones, and those may need this branch.
            None if is_behind || !has_company || self.turns.in_a_row >= MAX_TURNS_IN_A_ROW => return None,
            None => {
                self.turns.in_a_row += 1;
                Delivery { name: format_smolstr!("{name}{POSITION_MARK}{position}"), ..Delivery::default() }
            }
        };
        self.last_call += 1;
        self.open.insert(self.last_call, OpenCall { delivery, rank: None, ends_before: self.ends });
        Some(self.last_call)
    }

    pub(super) fn expect_turn(&mut self, delivery: Delivery) {
        self.turns.unasked.insert(delivery.number);
        self.recorded.entry(name_and_position(&delivery).0.into()).or_default().push_back(delivery);
    }

    /// Whether another branch may be about to ask for a turn that comes before the delivery with this number.
    pub(super) fn has_turn_before(&self, number: u64) -> bool {
        self.turns.unasked.first().is_some_and(|first| *first < number)
    }

    /// Lets the calls that wait for a recorded turn end at once: one may have the record of another branch. Returns whether there were any.
    pub(in crate::pool::durable) fn release_turns(&mut self) -> bool {
        const FIRST: Rank = Rank::Recorded { number: 0 };
        let mut has_released = false;
        for (call, open) in self.open.iter_mut().filter(|(_, open)| is_turn(&open.delivery)) {
            if let Some(rank @ Rank::Recorded { number: 1.. }) = open.rank {
                self.ready.remove(&(rank, *call));
                self.ready.insert((FIRST, *call));
                open.rank = Some(FIRST);
                has_released = true;
            }
        }
        has_released
    }

    /// The handler gets this delivery.
    pub(super) fn pass_turns(&mut self, delivery: &Delivery) {
        if !is_turn(delivery) {
            let number = if delivery.number > 0 { delivery.number } else { self.last_number + 1 };
            self.turns.position = self.turns.position.max(number);
            self.turns.in_a_row = 0;
            self.turns.repeats.clear();
        }
        if delivery.number > 0 {
            self.turns.unasked = self.turns.unasked.split_off(&delivery.number);
        }
    }
}
