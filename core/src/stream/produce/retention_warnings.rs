//! Warnings for a program whose stream keeps more than its options suggest. Each names the option that changes that.
//!
//! Release 0.4.0 removed these events, and release 0.3.0 kept them. A program cannot say which it was written for.

use ponos_base::time;
use ponos_engine::stream::Tail;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::policy::Policy;

use crate::stream::Shared;

const KEPT_EVENTS: &str = "events past max_age";
const UNSTORED_LIMITS: &str = "limits that are not stored";

impl Shared {
    /// An event past `max_age` waits for a group. That is no surprise to a program that names `when_behind`.
    pub(crate) fn warn_of_kept_events(&self) {
        if self.is_when_behind_unnamed() && self.client.warnings.is_first(KEPT_EVENTS, &self.id.name) {
            tracing::warn!(
                stream = self.id.name,
                "events past max_age stay until each group has acknowledged them: to remove them anyway, \
                 open the stream with when_behind=\"skip\" and store_limits; to keep them without this warning, with when_behind=\"keep\""
            );
        }
    }

    fn is_when_behind_unnamed(&self) -> bool {
        self.tracker.reading().record.policy.when_behind.is_none()
    }

    /// Warns if a group keeps an event before `first_young` from being removed. That group may have no consumer that could warn.
    #[boxed]
    pub(crate) async fn check_kept_events(&self, tail: &Tail, first_young: u64) {
        let may_warn =
            self.is_when_behind_unnamed() && self.client.warnings.is_open(KEPT_EVENTS, &self.id.name);
        if may_warn
            && tail.first < first_young
            && let Ok(groups) = self.link.groups().await
            && groups.iter().any(|(_, group)| group.floor() + 1 < first_young)
        {
            self.warn_of_kept_events();
        }
    }

    /// Notes the settings of a handle whose limits wait for its first publish. It warns at once if they would remove events.
    #[boxed]
    pub(crate) async fn note_unstored_limits(&self, named: Policy) {
        *self.unstored_limits.lock() = named;
        if self.client.warnings.is_open(UNSTORED_LIMITS, &self.id.name) {
            let exceeds = time::within(self.deadline(), "measuring", self.exceeds(named)).await;
            if exceeds.unwrap_or(false) {
                self.warn_of_unstored_limits();
            }
        }
    }

    async fn exceeds(&self, limits: Policy) -> Result<bool> {
        if self.tracker.reading().generation == 0 {
            return Ok(false);
        }
        let Some(tail) = self.link.tail().await? else { return Ok(false) };
        let tail = self.link.measure(tail).await?;
        let len = (tail.last.seq + 1).saturating_sub(tail.first);
        if limits.max_len.is_some_and(|most| len > most)
            || limits.max_bytes.is_some_and(|most| tail.bytes > most)
        {
            return Ok(true);
        }
        let Some(max_age) = limits.max_age_ms().filter(|_| len > 0) else { return Ok(false) };
        Ok(self.link.since(self.engine.now().saturating_sub(max_age)).await? > tail.first)
    }

    /// Warns if a handle names limits that the stream still does not have.
    pub(crate) fn warn_of_unstored_limits(&self) {
        let named = *self.unstored_limits.lock();
        let is_stored = named.no_tighter_than(self.tracker.reading().record.policy) == named;
        if !is_stored && self.client.warnings.is_first(UNSTORED_LIMITS, &self.id.name) {
            tracing::warn!(
                stream = self.id.name,
                limits = %named,
                "this program stores its limits only when it publishes: to store them when it opens the stream, set store_limits"
            );
        }
    }
}
