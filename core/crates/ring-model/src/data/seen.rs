//! Sets of writes: which of all that there were for a key somebody has seen.
//!
//! Each write has a [`Version`], and its peer says since when it has written nothing else to the key. So the writes of a peer join into
//! one span, however many they are: a version vector with a beginning. A write that is named alone is a span too.

use std::collections::BTreeMap;

use super::stamp::{Stamp, Version};
use crate::PeerId;

/// For how many milliseconds a set keeps all that somebody has said of writes. By then all owners know it, or have forgotten what they
/// had ([`Rules::remember`](crate::peer::Rules)).
const NEW: u64 = 3_600_000;

/// How many spans it keeps in any case: so a value that was replaced long ago does not come back, should somebody still have it.
const OLD: usize = 32;

/// The writes of one peer to one key, behind one moment and up to another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Span {
    /// The peer.
    pub by: PeerId,
    /// Where it begins; a write of that moment is not in it.
    pub after: Stamp,
    /// Where it ends; a write of that moment is in it.
    pub to: Stamp,
    /// When the last write was made that says so.
    pub known: Stamp,
}

impl Span {
    /// A single write, of which one at that time has said that it has seen it.
    #[must_use]
    pub const fn only(write: Version, known: Stamp) -> Self {
        Self { by: write.by, after: write.stamp.before(), to: write.stamp, known }
    }

    /// The last write in it.
    #[must_use]
    pub const fn last(self) -> Version {
        Version { stamp: self.to, by: self.by, change: 0 }
    }
}

/// A set of writes. Two sets with the same writes are equal, unless they know of moments without any.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    /// In the order of peers and moments. No two of them touch.
    spans: Vec<Span>,
}

impl Seen {
    /// Whether a write is in it.
    #[must_use]
    pub fn has(&self, write: Version) -> bool {
        let has = |span: &Span| span.by == write.by && span.after < write.stamp && write.stamp <= span.to;
        self.spans.iter().any(has)
    }

    /// The same set without one write.
    #[must_use]
    pub fn without(&self, write: Version) -> Self {
        let split = |span: &Span| {
            let (before, after) = (write.stamp.before().min(span.to), write.stamp.max(span.after));
            if span.by == write.by {
                [Span { to: before, ..*span }, Span { after, ..*span }]
            } else {
                [*span; 2]
            }
        };
        self.spans.iter().flat_map(split).collect()
    }

    /// The last one.
    #[must_use]
    pub fn newest(&self) -> Version {
        self.spans.iter().map(|span| span.last()).max().unwrap_or_default()
    }

    /// Its spans, in their order.
    #[must_use]
    pub fn spans(&self) -> &[Span] {
        &self.spans
    }
}

/// The union of all of them.
impl FromIterator<Span> for Seen {
    fn from_iter<I: IntoIterator<Item = Span>>(given: I) -> Self {
        let mut given: Vec<Span> = given.into_iter().filter(|span| span.after < span.to).collect();
        given.sort_by_key(|span| (span.by, span.after));
        let mut spans = Vec::<Span>::with_capacity(given.len());
        for span in given {
            match spans.last_mut() {
                Some(last) if last.by == span.by && span.after <= last.to => {
                    (last.to, last.known) = (last.to.max(span.to), last.known.max(span.known));
                }
                _ => spans.push(span),
            }
        }
        if spans.len() > OLD {
            let mut known: Vec<Stamp> = spans.iter().map(|span| span.known).collect();
            known.sort_unstable();
            let newest = known[known.len() - 1].minus(NEW);
            let oldest = newest.min(known[known.len() - OLD]);
            spans.retain(|span| span.known >= oldest);
        }
        Self { spans }
    }
}

/// When a peer has written each key last, so that its writes join into one span. It remembers them for as long as sets do, or half as long
/// again.
#[derive(Clone, Debug, Default)]
pub struct Written {
    /// By the hashes of keys: if two are equal, more spans are needed.
    new: BTreeMap<u64, Stamp>,
    old: BTreeMap<u64, Stamp>,
    /// When the first of the new ones was written.
    since: Stamp,
    /// What was written up to then may be forgotten.
    forgotten: Stamp,
}

impl Written {
    /// That of a peer which has forgotten what it has written up to this time.
    #[must_use]
    pub fn after(forgotten: Stamp) -> Self {
        Self { forgotten, since: forgotten.plus(1), ..Self::default() }
    }

    /// A key is written now. All that the peer has written to it since the beginning of this span is this write.
    pub fn write(&mut self, key: u64, now: Version) -> Span {
        if now.stamp >= Stamp::at(self.since.ms() + NEW) {
            self.forgotten = self.since.before();
            self.old = std::mem::take(&mut self.new);
            self.since = now.stamp;
        }
        let before = self.new.insert(key, now.stamp);
        let after = before.or_else(|| self.old.get(&key).copied()).unwrap_or(self.forgotten);
        Span { by: now.by, after, to: now.stamp, known: now.stamp }
    }
}

#[cfg(test)]
#[path = "seen_tests.rs"]
mod tests;
