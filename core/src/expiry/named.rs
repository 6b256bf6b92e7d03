//! The settings that a handle names. They replace the stored ones once, when it is opened. Later they only fill in what a new life
//! of the object lacks, so a running program undoes no change.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use parking_lot::Mutex;
use ponos_base::retry::Attempts;
use ponos_base::time::{self, Instant};
use ponos_model::error::Result;
use ponos_model::policy::Policy;

use super::PolicyTracker;

/// An open map or stream.
pub(crate) trait Tracked: Sync {
    fn tracker(&self) -> &PolicyTracker;

    /// Reads the stored policy into the tracker.
    fn read_policy(&self) -> impl Future<Output = Result<()>> + Send;
}

#[derive(Default)]
pub(crate) struct NamedPolicy {
    policy: Mutex<Policy>,
    /// Whether it has yet to replace the stored settings.
    is_pending: AtomicBool,
    /// The last generation that had all of these settings.
    complete_generation: AtomicU64,
    /// When a write has last declared them, by the engine's clock.
    declared_at: AtomicU64,
    /// The first writes of a generation may be thousands at once. One of them looks at the policy.
    checking: tokio::sync::Mutex<()>,
}

impl NamedPolicy {
    pub(crate) fn get(&self) -> Policy {
        *self.policy.lock()
    }

    /// Stores these settings with the object. After an error, the next write tries again.
    pub(crate) async fn set(&self, object: &impl Tracked, policy: Policy, deadline: Instant) -> Result<()> {
        if policy.is_empty() {
            return Ok(());
        }
        *self.policy.lock() = policy;
        self.is_pending.store(true, Ordering::Relaxed);
        self.complete_generation.store(0, Ordering::Relaxed);
        time::within(deadline, "storing the settings", self.store(object)).await
    }

    /// Declares a time to live again if a write may begin a new life, so that the first write has it already.
    pub(crate) async fn before_write(&self, object: &impl Tracked, deadline: Instant) -> Result<()> {
        let tracker = object.tracker();
        let may_be_absent = || {
            let reading = tracker.reading();
            reading.generation == 0 || reading.record.is_due(tracker.now())
        };
        if self.get().ttl_ms().is_none() || !may_be_absent() {
            return Ok(());
        }
        let began = tracker.now();
        let declare = async {
            let _turn = self.checking.lock().await;
            let is_declared = self.declared_at.load(Ordering::Relaxed) > began;
            if may_be_absent() && !is_declared {
                let mut attempts = Attempts::until(deadline);
                while attempts.make("storing the settings", self.declare(object)).await?.is_none() {}
                self.declared_at.store(tracker.now(), Ordering::Relaxed);
            }
            Ok(())
        };
        // In a box because it is seldom, and would make every write larger.
        let declared = Box::pin(time::within(deadline, "storing the settings", declare)).await;
        declared.map_err(|error| error.with_maybe_applied(false))
    }

    /// To be called after each write. It may have begun a generation, whose policy is not known here, or lacks these settings.
    pub(crate) async fn after_write(&self, object: &impl Tracked, generation: u64, deadline: Instant) {
        if !self.is_checked(object.tracker(), generation) {
            let check = async {
                let _turn = self.checking.lock().await;
                if self.is_checked(object.tracker(), generation) { Ok(()) } else { self.store(object).await }
            };
            // In a box because it is seldom, and would make every write larger.
            let checked = Box::pin(time::within(deadline, "storing the settings", check)).await;
            // The write itself is done, so it must not fail.
            if let Err(error) = checked
                && !self.get().is_empty()
            {
                tracing::warn!(name = object.tracker().name(), %error, "the settings may not be stored until the next write");
            }
        }
        object.tracker().set_alarms();
    }

    async fn declare(&self, object: &impl Tracked) -> Result<()> {
        object.read_policy().await?;
        if object.tracker().reading().generation == 0 {
            object.tracker().fill_in(self.get()).await?;
        }
        Ok(())
    }

    fn is_checked(&self, tracker: &PolicyTracker, generation: u64) -> bool {
        self.complete_generation.load(Ordering::Relaxed) >= generation
            || (self.get().is_empty() && tracker.reading().generation >= generation)
    }

    async fn store(&self, object: &impl Tracked) -> Result<()> {
        let tracker = object.tracker();
        let named = self.get();
        object.read_policy().await?;
        let reading = tracker.reading();
        let stored = reading.record.policy;
        let is_pending = self.is_pending.load(Ordering::Relaxed);
        let change = if is_pending { named } else { stored.or(named) };
        let wanted = change.or(stored);
        if wanted != stored && (is_pending || reading.generation > 0) {
            // First, because the program may end right after its first write.
            tracker.set_alarm_in(wanted.shortest_life_ms());
            tracker.maintain(change).await?;
            if wanted != stored.or(named) {
                tracing::warn!(name = tracker.name(), before = %stored, now = %wanted, "the stored settings are changed for all programs");
            }
            if reading.generation > 0 {
                object.read_policy().await?;
            }
        }
        self.is_pending.store(false, Ordering::Relaxed);
        self.complete_generation.store(reading.generation, Ordering::Relaxed);
        Ok(())
    }
}
