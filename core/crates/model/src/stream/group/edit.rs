//! Edits of a group from outside, by an operator. The Redis engine has a copy of these rules in `lua/stream/group/edit.lua`.
//!
//! Guarantees: an event stays in at most one place. Each edit that concerns consumers changes [`Control::version`], so they
//! compare what they hold with the group.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use super::{ConsumerId, EventRef, Group, Partition, PartitionId, Waiting};

/// What a group has beside its partitions and members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Control {
    /// Its settings as text.
    pub settings: String,
    /// The lines of its settings that edits have replaced, and that of its [start](Control::start_time).
    pub former: String,
    /// Whether consumers take nothing.
    pub is_paused: bool,
    /// 0 until the first edit.
    pub version: u64,
    /// The errors that consumers of release 0.2.0 have noted, by the numbers of their events.
    pub errors: BTreeMap<u64, String>,
    /// Its encoded [`Samples`](crate::samples::Samples).
    pub samples: Bytes,
}

/// Begins the line with the start of a group. Earlier releases keep that line, and take it for a replaced setting.
const START_LINE: &str = "start ";

impl Control {
    /// The time from which on the group wants events, if it is a group in a part and does not want all.
    #[must_use]
    pub fn start_time(&self) -> Option<u64> {
        self.former.lines().find_map(|line| line.strip_prefix(START_LINE)?.parse().ok())
    }

    /// The edit that replaces [`Control::start_time`].
    #[must_use]
    pub fn with_start_time(&self, time: Option<u64>) -> Edit {
        let start = time.map(|time| format!("{START_LINE}{time}"));
        let others = self.former.lines().filter(|line| !line.starts_with(START_LINE));
        let former = start.as_deref().into_iter().chain(others).flat_map(|line| [line, "\n"]).collect();
        Edit::Settings { expected: self.settings.clone(), settings: self.settings.clone(), former }
    }
}

/// A change of a group that needs no membership.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Edit {
    /// Replaces the settings, unless they have changed meanwhile.
    Settings {
        /// The text that they must have.
        expected: String,
        /// Their new text.
        settings: String,
        /// The new [`Control::former`].
        former: String,
    },
    /// Pauses or resumes it.
    Pause(bool),
    /// Goes on behind this event, with nothing pending. All members have to join again.
    Seek(u64),
    /// Settles this event, if it is pending.
    Skip(u64),
    /// Delivers settled events again, as new ones, unless one has been trimmed.
    Requeue(Vec<EventRef>),
    /// Replaces the samples.
    Samples(Bytes),
}

/// An event that a group has taken and not settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pending {
    /// Its number.
    pub seq: u64,
    /// Its partition.
    pub partition: PartitionId,
    /// How often it has been delivered.
    pub count: u32,
    /// The consumer that holds it, and since when.
    pub holder: Option<(ConsumerId, u64)>,
    /// Without a holder: when it may be delivered again.
    pub due: u64,
}

impl Group {
    /// Its settings, and what edits have left.
    #[must_use]
    pub fn control(&self) -> &Control {
        static NONE: Control = Control {
            settings: String::new(),
            former: String::new(),
            is_paused: false,
            version: 0,
            errors: BTreeMap::new(),
            samples: Bytes::new(),
        };
        self.control.as_deref().unwrap_or(&NONE)
    }

    /// The same group with what an engine holds of these.
    #[must_use]
    pub fn with_control(self, control: Control) -> Self {
        Self { control: Some(Arc::new(control)), ..self }
    }

    /// Its pending events, in no order.
    pub fn pending_events(&self) -> impl Iterator<Item = Pending> {
        let waiting = (0..).zip(&self.partitions).flat_map(|(partition, state)| {
            state.waiting.iter().map(move |(&seq, &Waiting { count, due })| Pending {
                seq,
                partition,
                count,
                holder: None,
                due,
            })
        });
        let in_flight = self
            .members
            .iter()
            .flat_map(|(&id, member)| member.in_flight.iter().map(move |in_flight| (id, in_flight)));
        waiting.chain(in_flight.flat_map(|(id, (&partition, spans))| {
            spans.iter().map(move |(seq, in_flight)| Pending {
                seq,
                partition,
                count: in_flight.count,
                holder: Some((id, in_flight.since)),
                due: 0,
            })
        }))
    }

    /// Up to which event all partitions have gone through the log.
    #[must_use]
    pub fn cursor(&self) -> u64 {
        self.partitions.iter().map(|partition| partition.cursor).min().unwrap_or(0)
    }

    /// How many events of a log from `first` to `last` the partition that is farthest behind has not gone through.
    #[must_use]
    pub fn lag(&self, first: u64, last: u64) -> u64 {
        last.saturating_sub(self.cursor().max(first - 1))
    }

    /// The last error of a pending event, if its handler has failed; empty if the text is not kept.
    #[must_use]
    pub fn error_of(&self, pending: &Pending) -> Option<&str> {
        // A dead letter that is sent again begins without deliveries.
        if pending.count <= pending.holder.is_some().into() {
            return None;
        }
        let own = self.partitions.get(usize::from(pending.partition))?.failures.of(pending.seq);
        own.or_else(|| self.control().errors.get(&pending.seq).map(String::as_str))
    }

    /// Makes an edit, if its condition holds. The log has the events from `first` to `last`.
    pub fn edit(&mut self, edit: &Edit, first: u64, last: u64) -> bool {
        let control = Arc::make_mut(self.control.get_or_insert_default());
        match edit {
            Edit::Settings { expected, .. } if *expected != control.settings => return false,
            Edit::Settings { settings, former, .. } => {
                (control.settings, control.former) = (settings.clone(), former.clone());
            }
            Edit::Pause(is_paused) => control.is_paused = *is_paused,
            Edit::Seek(behind) => {
                self.partitions
                    .fill(Partition { cursor: (*behind).clamp(first - 1, last), ..Partition::default() });
                self.members.clear();
            }
            Edit::Skip(seq) => {
                let waited =
                    self.partitions.iter_mut().any(|partition| partition.waiting.remove(seq).is_some());
                let mut in_flight =
                    self.members.values_mut().flat_map(|member| member.in_flight.values_mut());
                if !waited && !in_flight.any(|spans| spans.remove(*seq).is_some()) {
                    return false;
                }
            }
            Edit::Requeue(event_refs) if event_refs.iter().any(|(_, seq)| *seq < first) => return false,
            Edit::Requeue(event_refs) => {
                for (id, seq) in event_refs {
                    let is_in_flight = self.members.values().any(|member| {
                        member.in_flight.get(id).is_some_and(|spans| spans.get(*seq).is_some())
                    });
                    if let Some(partition) = self
                        .partitions
                        .get_mut(usize::from(*id))
                        .filter(|partition| !is_in_flight && *seq <= partition.cursor)
                    {
                        partition.waiting.entry(*seq).or_insert(Waiting { count: 0, due: 0 });
                    }
                }
            }
            Edit::Samples(samples) => {
                control.samples = samples.clone();
                return true;
            }
        }
        control.version += 1;
        true
    }
}
