//! The settings that a handle names. They replace the stored ones once, when it is opened. Later they only fill in what a new incarnation
//! of the object lacks, so a running program undoes no change.
//!
//! Opening a stream to read it destroys nothing. So a limit that is tighter than the stored one waits for the handle's first publish.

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

/// How far the named settings have replaced the stored ones.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Progress {
    NotBegun,
    /// All but the limits that were tighter than these, which the stream had when the handle was opened.
    Partial(Policy),
    #[default]
    Complete,
}

#[derive(Default)]
pub(crate) struct NamedPolicy {
    policy: Mutex<Policy>,
    progress: Mutex<Progress>,
    /// Whether it stores no tighter limits yet.
    awaits_publish: AtomicBool,
    /// The last generation that had all of these settings.
    complete_generation: AtomicU64,
    /// When a write has last declared them, by the engine's clock.
    declared_at: AtomicU64,
    /// The first writes of a generation may be thousands at once. One of them looks at the policy.
    checking: tokio::sync::Mutex<()>,
}

impl Progress {
    /// The settings to store now, and the progress after that.
    fn advance(self, named: Policy, stored: Policy, awaits_publish: bool) -> (Policy, Self) {
        match self {
            Self::NotBegun if awaits_publish => {
                let harmless = named.no_tighter_than(stored);
                (harmless, if harmless == named { Self::Complete } else { Self::Partial(stored) })
            }
            Self::NotBegun => (named, Self::Complete),
            Self::Partial(at_open) if awaits_publish => (stored.or(named.no_tighter_than(at_open)), self),
            Self::Partial(at_open) => {
                (named.unless_changed(at_open, stored).or(stored).or(named), Self::Complete)
            }
            Self::Complete => (stored.or(named), self),
        }
    }
}

impl NamedPolicy {
    pub(crate) fn get(&self) -> Policy {
        *self.policy.lock()
    }

    /// Makes tighter limits wait for [`NamedPolicy::note_publish`].
    pub(crate) fn await_publish(&self) {
        self.awaits_publish.store(true, Ordering::Relaxed);
    }

    /// The next [`NamedPolicy::after_write`] stores the limits that have waited. Returns whether this is the first publish.
    pub(crate) fn note_publish(&self) -> bool {
        // Read first, so that the threads of a busy publisher do not all write to it.
        self.awaits_publish.load(Ordering::Relaxed) && self.awaits_publish.swap(false, Ordering::Relaxed)
    }

    /// Whether some of its limits are not stored.
    pub(crate) fn is_partial(&self) -> bool {
        matches!(*self.progress.lock(), Progress::Partial(_))
    }

    /// Stores these settings with the object. After an error, the next write tries again.
    pub(crate) async fn set(&self, object: &impl Tracked, policy: Policy, deadline: Instant) -> Result<()> {
        if policy.is_empty() {
            return Ok(());
        }
        *self.policy.lock() = policy;
        *self.progress.lock() = Progress::NotBegun;
        self.complete_generation.store(0, Ordering::Relaxed);
        time::within(deadline, "storing the settings", self.store(object)).await
    }

    /// Declares the settings of a map again if a write may begin a new incarnation, and its first revision depends on them.
    pub(crate) async fn before_write(&self, object: &impl Tracked, deadline: Instant) -> Result<()> {
        let tracker = object.tracker();
        let may_be_absent = || {
            let reading = tracker.reading();
            reading.generation == 0 || reading.record.is_due(tracker.now())
        };
        if !self.get().has_rising_revisions() || !may_be_absent() {
            return Ok(());
        }
        let began = tracker.now();
        let declare = async {
            let _guard = self.checking.lock().await;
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
                let _guard = self.checking.lock().await;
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
        let has_limits_due = self.is_partial() && !self.awaits_publish.load(Ordering::Relaxed);
        (self.complete_generation.load(Ordering::Relaxed) >= generation && !has_limits_due)
            || (self.get().is_empty() && tracker.reading().generation >= generation)
    }

    async fn store(&self, object: &impl Tracked) -> Result<()> {
        let tracker = object.tracker();
        let named = self.get();
        object.read_policy().await?;
        let reading = tracker.reading();
        let stored = reading.record.policy;
        let progress = *self.progress.lock();
        let awaits_publish = self.awaits_publish.load(Ordering::Relaxed);
        let (change, next) = progress.advance(named, stored, awaits_publish);
        let wanted = change.or(stored);
        if wanted != stored && (progress == Progress::NotBegun || reading.generation > 0) {
            // First, because the program may end right after its first write.
            tracker.set_alarm_in(wanted.shortest_ttl_ms());
            tracker.maintain(change).await?;
            if wanted != stored.or(change) {
                tracing::warn!(name = tracker.name(), before = %stored, now = %wanted, "the stored settings are changed for all programs");
            }
            if reading.generation > 0 {
                object.read_policy().await?;
            }
        }
        *self.progress.lock() = next;
        self.complete_generation.store(reading.generation, Ordering::Relaxed);
        Ok(())
    }
}
