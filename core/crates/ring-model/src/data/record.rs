//! What a peer keeps for a key.

use bytes::Bytes;

use super::agreement::{Ballot, ChangeId, Changes, Proposal};
use super::siblings::{Sibling, Siblings};
use super::stamp::{Stamp, Version};

/// How many changes a record names that it comes from. Who asks later whether a change was done may not find out.
const PAST: usize = 8;

/// For how many milliseconds a transient key stays after it has expired. So the runner of a busy key keeps its record between two calls.
pub const LINGER: u64 = 1_000;

/// A key: any bytes.
pub type Key = Bytes;

/// The newest value of a key that a peer knows of. What is deleted stays as a record without a value, so that an older value
/// cannot come back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// Of two records with one version, both have the same value, until it has expired.
    pub version: Version,
    /// The value; none if the key was deleted.
    pub value: Option<Bytes>,
    /// When the value stops to exist, in milliseconds since 1970. Of a deleted key: when it was deleted, if its version is older.
    pub expires: Option<u64>,
    /// What few records have.
    pub more: Option<Box<More>>,
}

/// What a record has beside its value, or in place of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum More {
    /// What it has to do with changes that depend on it.
    Changes(Changes),
    /// Values that were written side by side: the record has none itself, and its version is that of all of them.
    Siblings(Siblings),
}

/// Orders what peers may have for a key: later records, and of one record the one that more is known of.
pub type Rank = (Version, Option<Ballot>);

impl Record {
    /// A record that a write has made.
    #[must_use]
    pub const fn plain(version: Version, value: Option<Bytes>, expires: Option<u64>) -> Self {
        Self { version, value, expires, more: None }
    }

    /// A record with several values.
    #[must_use]
    pub fn beside(siblings: Siblings) -> Self {
        let (version, more) = (siblings.version(), Some(Box::new(More::Siblings(siblings))));
        Self { version, value: None, expires: None, more }
    }

    /// Its values, if it can have several.
    #[must_use]
    pub fn siblings(&self) -> Option<&Siblings> {
        match self.more.as_deref() {
            Some(More::Siblings(siblings)) => Some(siblings),
            _ => None,
        }
    }

    /// What its peer brings along to another ring, or another part of its ring, with the version that it has there. What owners have
    /// agreed on before does not count there.
    #[must_use]
    pub fn carried_over(&self, version: fn(Version) -> Version) -> Self {
        match self.siblings() {
            Some(_) => self.clone(),
            None => Self::plain(version(self.version), self.value.clone(), self.expires),
        }
    }

    /// The same record with its deadlines moved by `ms` milliseconds. It must not have a pending proposal.
    #[must_use]
    pub fn postponed(self, ms: i64) -> Self {
        let later = |deadline: Option<u64>| deadline.map(|deadline| deadline.saturating_add_signed(ms));
        let Some(siblings) = self.siblings() else { return Self { expires: later(self.expires), ..self } };
        let values =
            siblings.values().iter().map(|value| Sibling { expires: later(value.expires), ..value.clone() });
        Self::beside(Siblings::restore(values.collect(), siblings.seen().clone()))
    }

    /// What becomes of it and another one for its key, if both can have several values. Of others the later one counts.
    #[must_use]
    pub fn merged(&self, other: &Self) -> Option<Self> {
        Some(Self::beside(self.siblings()?.merged(other.siblings()?)))
    }

    /// Whether a write may be put together with it.
    #[must_use]
    pub fn has_capacity(&self, write: &Self) -> bool {
        self.siblings().zip(write.siblings()).is_none_or(|(stored, write)| stored.has_capacity(write))
    }

    /// What a list of keys says of it: with empty values if those are not wanted.
    #[must_use]
    pub fn listed(&self, with_values: bool) -> Self {
        if self.siblings().is_some() {
            return self.clone();
        }
        let value = self.value.clone();
        let value = if with_values { value } else { value.map(|_| Bytes::new()) };
        Self::plain(self.version, value, self.expires)
    }

    /// How many bytes its values have.
    #[must_use]
    pub fn size(&self) -> usize {
        let of = |value: &Option<Bytes>| value.as_ref().map_or(0, Bytes::len);
        let more = match self.more.as_deref() {
            None => 0,
            Some(More::Changes(changes)) => {
                changes.ledger.len()
                    + changes.next.as_ref().map_or(0, |next| of(&next.value) + next.ledger.len())
            }
            Some(More::Siblings(siblings)) => siblings.size(),
        };
        of(&self.value) + more
    }

    /// Where it stands among all that there was for its key.
    #[must_use]
    pub fn rank(&self) -> Rank {
        (self.version, self.ballot())
    }

    /// The value that it has at this time.
    #[must_use]
    pub fn value_at(&self, now: Stamp) -> Option<&Bytes> {
        self.value.as_ref().filter(|_| self.expires.is_none_or(|end| now.ms() < end))
    }

    /// When the first of its values expires, if one does.
    #[must_use]
    pub fn next_expiry(&self) -> Option<u64> {
        match self.siblings() {
            Some(siblings) => siblings.values().iter().filter_map(|value| value.expires).min(),
            None => self.value.as_ref().and(self.expires),
        }
    }

    /// Since when it has no value, if that is so at `now`: every peer finds out alone when a value has expired.
    #[must_use]
    pub fn gone_since(&self, now: Stamp) -> Option<u64> {
        if let Some(siblings) = self.siblings() {
            return siblings.gone_since(now);
        }
        match (&self.value, self.expires) {
            (None, end) => Some(self.version.stamp.ms().max(end.unwrap_or(0))),
            (Some(_), end) => end.filter(|end| *end <= now.ms()),
        }
    }

    /// Whether nothing has to stay of it if its key is transient.
    #[must_use]
    pub fn has_lapsed(&self, now: Stamp) -> bool {
        self.ballot().is_none() && self.gone_since(now).is_some_and(|since| since + LINGER <= now.ms())
    }
}

/// What changes do to it.
impl Record {
    /// What it has to do with changes that depend on it, if it has.
    #[must_use]
    pub fn changes(&self) -> Option<&Changes> {
        match self.more.as_deref() {
            Some(More::Changes(changes)) => Some(changes),
            _ => None,
        }
    }

    /// The ballot of the change that may follow it.
    #[must_use]
    pub fn ballot(&self) -> Option<Ballot> {
        self.changes()?.next.as_ref().map(|next| next.ballot)
    }

    /// The same record with a change that may follow it.
    #[must_use]
    pub fn with_next(mut self, next: Proposal) -> Self {
        match self.more.as_deref_mut() {
            Some(More::Changes(changes)) => changes.next = Some(next),
            _ => {
                self.more = Some(Box::new(More::Changes(Changes { next: Some(next), ..Changes::default() })));
            }
        }
        self
    }

    /// Its [ledger](crate::commands::ledger), if that is not empty.
    #[must_use]
    pub fn ledger(&self) -> Option<&Bytes> {
        self.changes().map(|changes| &changes.ledger).filter(|ledger| !ledger.is_empty())
    }

    /// The same record with another ledger.
    #[must_use]
    pub fn with_ledger(mut self, ledger: Bytes) -> Self {
        let more = self.more.get_or_insert_with(|| Box::new(More::Changes(Changes::default())));
        if let More::Changes(changes) = &mut **more {
            changes.ledger = ledger;
        }
        self
    }

    /// The same, proposed with another ballot.
    #[must_use]
    pub fn with_ballot(mut self, ballot: Ballot) -> Self {
        if let Some(More::Changes(Changes { next: Some(next), .. })) = self.more.as_deref_mut() {
            next.ballot = ballot;
        }
        self
    }

    /// What it becomes when a majority has agreed on the change that may follow it.
    #[must_use]
    pub fn changed(mut self) -> Self {
        let Some(More::Changes(changes)) = self.more.as_deref_mut() else { return self };
        let Some(Proposal { id, version, value, expires, ledger, .. }) = changes.next.take() else {
            return self;
        };
        if !ledger.is_empty() {
            changes.ledger = ledger;
        }
        changes.past.push((self.version, id));
        let old = changes.past.len().saturating_sub(PAST);
        changes.past.drain(..old);
        Self { version, value, expires, ..self }
    }

    /// The change that followed a version, if this record comes from it and still knows.
    #[must_use]
    pub fn change_of(&self, version: Version) -> Option<ChangeId> {
        let past = self.changes()?.past.iter();
        past.rev().find(|(changed, _)| *changed == version).map(|(_, id)| *id)
    }
}

#[cfg(test)]
#[path = "record_tests.rs"]
mod tests;
