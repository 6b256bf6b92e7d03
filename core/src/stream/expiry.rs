//! What has expired of a stream, for those who read it.
//!
//! An event may be past its age while it is still stored, cached or prefetched. The age that is known here may be outdated, so the
//! engine is asked before an event is passed over. Only what a reader has prefetched goes by the known age.

use std::sync::atomic::Ordering;

use ponos_engine::stream::Tail;
use ponos_macros::boxed;
use ponos_model::error::Result;

use super::Shared;
use crate::expiry::{PolicyTracker, Tracked};

impl Tracked for Shared {
    fn tracker(&self) -> &PolicyTracker {
        &self.tracker
    }

    async fn read_policy(&self) -> Result<()> {
        self.ask().await.map(drop)
    }
}

impl Shared {
    /// Where the stream is, after the engine has removed what has expired.
    #[boxed]
    pub(super) async fn unexpired_tail(&self) -> Result<Option<Tail>> {
        let now = self.engine.now();
        let doubts = self.local.known().doubts;
        let mut tail = self.link.tail().await?;
        let first_young = match &tail {
            Some(found) if !found.record.is_due(now) => self.first_young_behind_old(found, now).await?,
            _ => None,
        };
        if first_young.is_some() || tail.as_ref().is_some_and(|found| found.record.is_due(now)) {
            let is_removed = !self.is_inspected && self.tracker.expire().await?;
            tail =
                if is_removed { self.link.tail().await? } else { tail.filter(|tail| !tail.has_expired(now)) };
        }
        self.tracker.learn(tail.as_ref().map(|tail| (tail.last.generation, tail.record)), now);
        self.answered_doubts.store(doubts, Ordering::Relaxed);
        if !self.is_inspected {
            self.tracker.set_alarms();
        }
        if let (Some(tail), Some(first_young)) = (&tail, first_young) {
            self.check_kept_events(tail, first_young).await;
        }
        Ok(tail)
    }

    /// The first event within `max_age`, if older ones are stored.
    async fn first_young_behind_old(&self, tail: &Tail, now: u64) -> Result<Option<u64>> {
        match tail.record.policy.max_age_ms() {
            Some(max_age) if !self.is_inspected && tail.first <= tail.last.seq => {
                let first_young = self.link.since(now.saturating_sub(max_age)).await?;
                Ok((first_young > tail.first).then_some(first_young))
            }
            _ => Ok(None),
        }
    }

    /// Asks the engine if the policy may have changed, or the time to live has ended.
    pub(super) async fn refresh_policy(&self) -> Result<()> {
        let known = self.local.known();
        let reading = self.tracker.reading();
        let may_differ = known.last.generation > reading.generation
            || self.is_replaced.load(Ordering::Relaxed)
            || known.doubts != self.answered_doubts.load(Ordering::Relaxed);
        if may_differ || (reading.record.deadline.is_some() && reading.record.is_due(self.engine.now())) {
            self.ask().await?;
        }
        Ok(())
    }

    /// The time before which events have expired by the policy that was read last, if they expire.
    pub(super) fn known_expired_before(&self) -> Option<u64> {
        if let Some(parts) = &self.parts {
            return parts.iter().find_map(Self::known_expired_before);
        }
        let max_age = self.tracker.reading().record.policy.max_age_ms()?;
        Some(self.engine.now().saturating_sub(max_age))
    }

    /// The time before which events have expired, for a caller whose oldest event is of the time `oldest`.
    pub(super) async fn expired_before(&self, oldest: u64) -> Result<u64> {
        if self.known_expired_before().is_none_or(|expired_before| oldest >= expired_before) {
            return Ok(0);
        }
        self.ask().await?;
        let reading = self.tracker.reading();
        Ok(reading.record.policy.max_age_ms().map_or(0, |max_age| reading.at.saturating_sub(max_age)))
    }
}
