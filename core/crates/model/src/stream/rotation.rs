//! The rotation of the consumers in a group without order. It keeps them from all asking for each new event.
//!
//! Event `n` is first for the consumer at index `n` modulo their number. The others wait, and stop waiting when they learn that it is
//! [`Taken`]. So a backlog makes nobody wait, and a consumer that is busy or dead delays an event only briefly. No guarantee rests on this.

use std::time::Duration;

use super::record::EventId;

/// A step is the time that a consumer gets before the next one asks: this many times what a request takes, within bounds.
const REQUESTS_PER_STEP: u32 = 4;
const MIN_STEP: Duration = Duration::from_millis(2);
const MAX_STEP: Duration = Duration::from_millis(40);
/// After this many steps, all consumers ask.
const MAX_STEPS: u64 = 3;

/// A consumer's index in the rotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rotation {
    /// Its index among the members, by their ids.
    pub index: u64,
    /// Their number.
    pub members: u64,
    /// The time that its requests for events take.
    pub request_time: Duration,
}

impl Rotation {
    /// The time for which it leaves the events behind `cursor` to others, up to `last`.
    #[must_use]
    pub fn delay(&self, cursor: u64, last: u64) -> Duration {
        let since_own = (last % self.members + self.members - self.index) % self.members;
        if last <= cursor || since_own < last - cursor {
            return Duration::ZERO;
        }
        let step = (self.request_time * REQUESTS_PER_STEP).clamp(MIN_STEP, MAX_STEP);
        step * (self.members - since_own).min(MAX_STEPS) as u32
    }
}

/// The notice that a group has taken all events up to one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Taken {
    /// The name of the group.
    pub group: String,
    /// That event.
    pub last: EventId,
}

impl Taken {
    /// It travels as the change of a group with this name. No group can have it, so earlier releases ignore it.
    #[must_use]
    pub fn encode(&self) -> String {
        format!("{}\0{} {}", self.group, self.last.generation, self.last.seq)
    }

    /// Returns `None` for the name of a real group.
    #[must_use]
    pub fn decode(name: &str) -> Option<Self> {
        let (group, position) = name.split_once('\0')?;
        let (generation, seq) = position.split_once(' ')?;
        Some(Self {
            group: group.to_owned(),
            last: EventId { generation: generation.parse().ok()?, seq: seq.parse().ok()? },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delays_ms(cursor: u64, last: u64) -> Vec<u128> {
        let rotation = |index| Rotation { index, members: 6, request_time: Duration::from_millis(1) };
        (0..6).map(|index| rotation(index).delay(cursor, last).as_millis()).collect()
    }

    #[test]
    fn as_many_consumers_ask_at_once_as_events_wait() {
        assert_eq!(delays_ms(9, 10), [8, 12, 12, 12, 0, 4]);
        assert_eq!(delays_ms(9, 12), [0, 4, 8, 12, 0, 0]);
        assert_eq!(delays_ms(9, 500), [0; 6]);
    }
}
