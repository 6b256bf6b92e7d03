//! The settings of a consumer group: kept as text, so that a consumer that joins can be told what differs.

use super::record::EventId;
use super::topic::Topics;
use crate::error::quoted;
use crate::hash;

/// The number of a partition.
pub type PartitionId = u16;

/// How many replaced values a group remembers.
const FORMER: usize = 64;

/// Which events a group gets in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Order {
    /// No order: any free consumer gets the next event. This allows the most parallel work.
    #[default]
    None,
    /// The events of one key come in order: the next one only when the one before it is acknowledged or given
    /// up. Keys are divided into this many partitions, and each partition has one consumer at a time.
    ByKey(PartitionId),
    /// All events come in order, to one consumer at a time.
    Total,
}

impl Order {
    /// The default number of partitions.
    pub const PARTITIONS: PartitionId = 64;

    /// The partition that events of a key belong to.
    #[doc(hidden)]
    #[must_use]
    pub fn partition_of(self, key: &str) -> PartitionId {
        match self {
            Self::None | Self::Total => 0,
            Self::ByKey(partitions) => {
                PartitionId::try_from(hash::stable(key.as_bytes()) % u64::from(partitions.max(1)))
                    .unwrap_or(0)
            }
        }
    }
}

/// Where a group or a reader starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Start {
    /// With the oldest event that is still there.
    First,
    /// With the next event that is published. This is the default.
    #[default]
    End,
    /// With the event after this one, or after the position of a reader. What is gone by then comes as a gap.
    Behind(EventId),
    /// With the first event that was published at this time (milliseconds since 1970) or later.
    Time(u64),
    /// With the last events, this many.
    Last(u64),
}

/// What all consumers of a group agree on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Settings {
    /// Which events it wants.
    pub topics: Topics,
    /// In which order.
    pub order: Order,
    /// How long an event may stay unanswered, in milliseconds.
    pub ack_wait: u64,
    /// The pauses before an event is delivered for the second, third … time, in milliseconds.
    pub backoff: Vec<u64>,
    /// How often an event is delivered at most; 0 for any number of times.
    pub max_deliver: u32,
    /// The stream of the same scope that gets the events that are given up; empty for none.
    pub dead_letter: String,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            topics: Topics::default(),
            order: Order::None,
            ack_wait: 30_000,
            backoff: Vec::new(),
            max_deliver: 0,
            dead_letter: String::new(),
        }
    }
}

impl Settings {
    /// How many partitions with an owner each the group has; `None` for one that all take from.
    #[must_use]
    pub const fn partitions(&self) -> Option<PartitionId> {
        match self.order {
            Order::None => None,
            Order::ByKey(partitions) => Some(partitions),
            Order::Total => Some(1),
        }
    }

    /// The settings as text: a line each, the name and the values behind it. No topic or stream has white space at
    /// an end, and a stream's name stands alone.
    #[must_use]
    pub fn write(&self) -> String {
        self.lines().iter().map(|(name, value)| format!("{name} {value}\n")).collect()
    }

    fn lines(&self) -> [(&'static str, String); 6] {
        let numbers = |numbers: &[u64]| numbers.iter().map(u64::to_string).collect::<Vec<_>>().join(" ");
        let order = match self.order {
            Order::None => "none".to_owned(),
            Order::ByKey(partitions) => format!("key {partitions}"),
            Order::Total => "total".to_owned(),
        };
        [
            ("topics", self.topics.patterns().collect::<Vec<_>>().join(" ")),
            ("order", order),
            ("ack_wait", self.ack_wait.to_string()),
            ("backoff", numbers(&self.backoff)),
            ("max_deliver", self.max_deliver.to_string()),
            ("dead_letter", self.dead_letter.clone()),
        ]
    }

    /// Reads what [`Settings::write`] wrote; `None` for anything else. More lines may follow, which a later release has
    /// added: they are skipped, unless one begins with `!` and so is required.
    #[must_use]
    pub fn read(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let mut value = |name: &str| lines.next()?.strip_prefix(name)?.strip_prefix(' ');
        let words = |text: &str| text.split(' ').filter(|word| !word.is_empty()).map(str::to_owned).collect();
        let topics: Vec<String> = words(value("topics")?);
        let order = match value("order")? {
            "none" => Order::None,
            "total" => Order::Total,
            other => Order::ByKey(other.strip_prefix("key ")?.parse().ok()?),
        };
        let settings = Self {
            topics: Topics::new(topics).ok()?,
            order,
            ack_wait: value("ack_wait")?.parse().ok()?,
            backoff: words(value("backoff")?).iter().map(|word| word.parse().ok()).collect::<Option<_>>()?,
            max_deliver: value("max_deliver")?.parse().ok()?,
            dead_letter: value("dead_letter")?.to_owned(),
        };
        lines.all(|line| !line.starts_with('!')).then_some(settings)
    }

    /// The `former` lines of a group, with those that `new` replaces in front.
    #[must_use]
    pub fn replaced_by(&self, new: &Self, former: &str) -> String {
        let (old, new) = (self.write(), new.write());
        let replaced =
            old.lines().filter(|line| !new.lines().chain(former.lines()).any(|other| other == *line));
        replaced.chain(former.lines()).take(FORMER).flat_map(|line| [line, "\n"]).collect()
    }

    /// The settings of a group after a consumer has joined that wants others; `None` if it is refused.
    ///
    /// A `former` value gives way to the group's, so a program that is older than an edit still starts. A consumer may add
    /// `backoff`, `max_deliver` and `dead_letter` to a group without them. It replaces no value: two programs would take turns.
    #[must_use]
    pub fn joined_by(&self, wanted: &Self, former: &str) -> Option<Self> {
        let (has, wants) = (self.write(), wanted.write());
        let line = |(has, wants): (&str, &str)| {
            if has == wants || former.lines().any(|line| line == wants) {
                Some(format!("{has}\n"))
            } else {
                matches!(has, "backoff " | "max_deliver 0" | "dead_letter ").then(|| format!("{wants}\n"))
            }
        };
        let joined = Self::read(&has.lines().zip(wants.lines()).map(line).collect::<Option<String>>()?)?;
        // Only an edit may make a group drop events that it has kept so far.
        (joined.max_deliver == self.max_deliver || !joined.dead_letter.is_empty()).then_some(joined)
    }

    /// What `wanted` has otherwise, in words; `None` if nothing.
    #[must_use]
    pub fn difference(&self, wanted: &Self) -> Option<String> {
        let pairs = self.lines().into_iter().zip(wanted.lines());
        let differ = pairs.filter(|((_, has), (_, wants))| has != wants);
        let differ: Vec<String> = differ
            .map(|((name, has), (_, wants))| format!("{name}={}, not {}", quoted(&has), quoted(&wants)))
            .collect();
        (!differ.is_empty()).then(|| differ.join(" and "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_consumer_adds_no_limit_without_a_dead_letter() {
        let (endless, limited) = (Settings::default(), Settings { max_deliver: 3, ..Settings::default() });
        let kept = Settings { dead_letter: "d".into(), ..limited.clone() };
        assert_eq!(endless.joined_by(&limited, ""), None);
        assert_eq!(endless.joined_by(&kept, "dead_letter d\n"), None);
        assert_eq!(endless.joined_by(&kept, ""), Some(kept));
    }

    fn settings() -> Settings {
        Settings {
            topics: Topics::new(["orders.*", "bills.>"]).expect("patterns"),
            order: Order::ByKey(64),
            backoff: vec![100, 5_000],
            max_deliver: 5,
            dead_letter: "orders dead".into(),
            ..Settings::default()
        }
    }

    #[test]
    fn settings_are_read_as_they_were_written() {
        let total = Settings { order: Order::Total, ..Settings::default() };
        for settings in [settings(), total, Settings::default()] {
            assert_eq!(Settings::read(&settings.write()), Some(settings));
        }
        for text in [
            "",
            "topics \norder some",
            "topics a*\norder none\nack_wait 1\nbackoff \nmax_deliver 0\ndead_letter ",
        ] {
            assert_eq!(Settings::read(text), None);
        }
    }

    #[test]
    fn what_differs_is_named() {
        let other = Settings { ack_wait: 7, max_deliver: 5, ..Settings::default() };
        let told = Settings { max_deliver: 5, ..Settings::default() }.difference(&other);
        assert_eq!(told.as_deref(), Some("ack_wait=\"30000\", not \"7\""));
        assert_eq!(other.difference(&other.clone()), None);
    }
}
