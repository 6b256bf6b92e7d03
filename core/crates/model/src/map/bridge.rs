//! Bridges between the generations of a map.
//!
//! After a failover or a restart, a server cannot know whether it has lost changes. So it begins a generation, and skips more
//! revisions than can have been made since the last one began: a revision of a lost history never matches a condition.
//!
//! The first change of that generation is a bridge. It has no effects, the id of the last change that the server has, and the
//! generation of that change as its time. A copy that is at exactly that change has lost nothing, and goes on without a reload.

use super::change::Batch;
use super::value::Position;

/// How many revisions are skipped for each millisecond between two generations: more than a server can make.
pub const SKIPPED: u64 = 1_000;

/// The revision before the first change of a map with [rising revisions](crate::policy::Policy::has_rising_revisions). Nothing stays of its earlier incarnations, so only the
/// time can keep their revisions from matching a condition again.
#[must_use]
pub const fn base_revision_with_ttl(generation: u64) -> u64 {
    generation.saturating_mul(SKIPPED)
}

/// Whether this revision is the first of a map's incarnation.
#[must_use]
pub const fn begins_incarnation(generation: u64, revision: u64) -> bool {
    revision <= 1 || revision - 1 == base_revision_with_ttl(generation)
}

impl Batch {
    /// Whether it has the first change of a map's incarnation.
    #[must_use]
    pub fn begins_incarnation(&self) -> bool {
        self.changes.first().is_some_and(|first| begins_incarnation(self.generation, first.revision))
            && !self.is_bridge()
    }

    /// Whether it is a bridge.
    #[must_use]
    pub fn is_bridge(&self) -> bool {
        self.at < self.generation && matches!(&self.changes[..], [change] if change.effects.is_empty())
    }

    /// If it is a bridge, the last position before it; the default if the server had lost the whole map.
    #[must_use]
    pub fn bridges_from(&self) -> Option<Position> {
        self.is_bridge().then(|| {
            let skipped = (self.generation - self.at).saturating_mul(SKIPPED);
            Position { generation: self.at, revision: self.last().revision.saturating_sub(skipped) }
        })
    }
}
