//! Events that pass the stream's `max_age` before the program gets them. With `when_behind=skip`, the group is done with them, and the
//! sink reports a gap. Otherwise they wait for the group.

use ponos_model::error::Result;
use ponos_model::stream::group::EventRef;
use ponos_model::stream::log::WhenBehind;

use super::claim::Claim;
use super::{Progress, Task};

impl Task {
    /// The age at which this group loses an event.
    fn max_age_ms(&self) -> Option<u64> {
        let policy = self.shared.tracker.reading().record.policy;
        policy.max_age_ms().filter(|_| policy.when_behind == Some(WhenBehind::Skip))
    }

    /// The time before which this group has lost its events, given the time of its oldest one.
    async fn expired_before(&self, oldest: Option<u64>) -> Result<u64> {
        let Some(oldest) = oldest else { return Ok(0) };
        let expired_before = self.shared.expired_before(oldest).await?;
        // That call may have read another policy.
        Ok(if self.max_age_ms().is_some() { expired_before } else { 0 })
    }

    /// When this group loses an event that the consumer holds.
    pub(super) fn expiry_of(&self, event_ref: EventRef) -> Option<u64> {
        let max_age = self.max_age_ms()?;
        self.buffer.with(|contents| Some(contents.events.get(&event_ref)?.at + max_age + 1))
    }

    /// The time of the oldest prefetched event, if events expire.
    fn oldest_prefetched(&self) -> Option<u64> {
        self.max_age_ms()?;
        self.buffer.with(|contents| {
            let fronts = self
                .partitions
                .keys()
                .filter_map(|partition| Some((*partition, contents.consumer.unread(*partition).next()?)));
            fronts.filter_map(|event_ref| Some(contents.events.get(&event_ref)?.at)).min()
        })
    }

    /// The milliseconds until that one expires.
    pub(super) fn until_prefetched_expires(&self, now: u64) -> Option<u64> {
        Some((self.oldest_prefetched()? + self.max_age_ms()? + 1).saturating_sub(now))
    }

    pub(super) async fn expire_claimed(&self, claim: &mut Claim) -> Result<()> {
        let oldest = || claim.events.iter().map(|(.., event)| event.at).min();
        if self
            .shared
            .known_expired_before()
            .is_some_and(|expired_before| oldest().is_some_and(|at| at < expired_before))
        {
            self.shared.warn_of_kept_events();
        }
        let oldest = self.max_age_ms().and_then(|_| oldest());
        let expired_before = self.expired_before(oldest).await?;
        if expired_before > 0 {
            let expired = claim.events.extract_if(.., |(.., event)| event.at < expired_before);
            let event_refs = expired.map(|(event_ref, ..)| event_ref).collect();
            claim.lose(self.seen.generation, event_refs);
        }
        Ok(())
    }

    pub(super) async fn expire_prefetched(&mut self) -> Result<Progress> {
        let expired_before = self.expired_before(self.oldest_prefetched()).await?;
        if expired_before == 0 {
            return Ok(Progress::Idle);
        }
        let expired = self.buffer.with(|contents| {
            let unread = self
                .partitions
                .keys()
                .flat_map(|partition| contents.consumer.unread(*partition).map(|seq| (*partition, seq)));
            let has_expired = |event_ref: &EventRef| {
                contents.events.get(event_ref).is_some_and(|event| event.at < expired_before)
            };
            let expired: Vec<EventRef> = unread.filter(has_expired).collect();
            for event_ref in &expired {
                contents.consumer.settled(*event_ref);
                contents.events.remove(event_ref);
            }
            expired
        });
        let mut claim = Claim::default();
        claim.lose(self.seen.generation, expired);
        let gone = self.apply_claim(claim);
        self.pass_over(gone).await
    }
}
