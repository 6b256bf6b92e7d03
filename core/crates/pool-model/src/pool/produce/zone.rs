//! A time zone as data: how far its clocks are ahead of UTC, and since when.
//!
//! Whoever knows the world's time zones gives the changes that matter here, from the past to as far ahead as schedules are
//! to be computed. After the last of them nothing changes any more.

/// A time zone.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Zone {
    first: i64,
    changes: Vec<(i64, i64)>,
}

/// A time without changes. All are seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// When it begins, in UTC.
    pub start: i64,
    /// When the next one begins.
    pub end: i64,
    /// How far clocks are ahead of UTC.
    pub offset: i64,
    /// How far they were before.
    pub before: i64,
}

impl Zone {
    /// UTC.
    pub const UTC: Self = Self { first: 0, changes: Vec::new() };

    /// Clocks are `first` seconds ahead of UTC, and from each of these moments on (seconds since 1970, in order) as many as
    /// it says.
    #[must_use]
    pub const fn new(first: i64, changes: Vec<(i64, i64)>) -> Self {
        Self { first, changes }
    }

    /// The same for an engine whose time is this many milliseconds ahead of UTC.
    #[must_use]
    pub fn with_lead(self, lead_ms: u64) -> Self {
        let lead = lead_ms.div_ceil(1_000).cast_signed();
        Self::new(
            self.first - lead,
            self.changes.into_iter().map(|(at, offset)| (at + lead, offset - lead)).collect(),
        )
    }

    /// What clocks show at a moment, both in milliseconds since 1970.
    #[must_use]
    pub fn shows(&self, at: u64) -> u64 {
        let offset = self.span(i64::try_from(at / 1_000).unwrap_or(i64::MAX)).offset;
        at.saturating_add_signed(offset * 1_000)
    }

    /// The span that a moment belongs to.
    #[must_use]
    pub fn span(&self, at: i64) -> Span {
        let next = self.changes.partition_point(|(start, _)| *start <= at);
        let offset = |count: usize| count.checked_sub(1).map_or(self.first, |last| self.changes[last].1);
        Span {
            start: next.checked_sub(1).map_or(i64::MIN, |last| self.changes[last].0),
            end: self.changes.get(next).map_or(i64::MAX, |(start, _)| *start),
            offset: offset(next),
            before: offset(next.saturating_sub(1)),
        }
    }
}
