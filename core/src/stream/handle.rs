//! One handle of a stream: its sinks, the settings that it names, and its end.

use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock, Weak};

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_macros::boxed;
use ponos_model::error::{Result, quoted};
use ponos_model::policy::Policy;
use ponos_model::stream::log::{KEEP_ALL, Retention};

use super::buffer::DeliveryBuffer;
use super::{Parted, Shared, Stream};
use crate::expiry::NamedPolicy;
use crate::handle::{Handle, SharedState};

#[derive(Default)]
pub(crate) struct Own {
    pub(super) policy: NamedPolicy,
    /// Of a stream with parts; it is set before the program gets the handle.
    pub(super) parted: OnceLock<Parted>,
    /// Each with the name of its group.
    sinks: Mutex<Vec<(String, Weak<DeliveryBuffer>)>>,
}

impl Own {
    /// The sinks that have not ended, with their groups.
    fn running_sinks(&self) -> Vec<(String, Arc<DeliveryBuffer>)> {
        let sinks = self.sinks.lock().clone();
        let sinks = sinks.into_iter().filter_map(|(group, buffer)| Some((group, buffer.upgrade()?)));
        sinks.filter(|(_, buffer)| !buffer.has_ended()).collect()
    }
}

impl SharedState for Shared {
    const KIND: &'static str = "stream";
    type Own = Own;

    fn name(&self) -> &str {
        &self.id.name
    }

    fn is_running(&self) -> bool {
        self.tasks.are_left()
    }

    /// A client that has the stream open appends its delayed events.
    fn is_worth_keeping(&self) -> bool {
        if let Some(parts) = &self.parts {
            return parts.iter().any(Self::is_worth_keeping);
        }
        self.tracker.is_permanent() || self.local.watch_due().borrow().is_some()
    }

    fn has_existed(&self) -> bool {
        self.tracker.has_seen_object() || self.parts.is_some() || self.is_replaced.load(Ordering::Relaxed)
    }

    fn activities(handle: &Handle<Self>) -> Vec<String> {
        if let Some(parted) = handle.own.parted.get() {
            // A reader or consumer is in each part that it has reached.
            let of_parts = parted.streams.iter().map(|part| Self::activities(&part.shared));
            return of_parts.max_by_key(Vec::len).unwrap_or_default();
        }
        let sinks = handle.own.running_sinks();
        let consumers = sinks.iter().map(|(group, _)| format!("a consumer of the group {}", quoted(group)));
        consumers.chain(vec!["a reader or request".to_owned(); handle.end.receiver_count()]).collect()
    }

    async fn finish(handle: &Handle<Self>) {
        if let Some(parted) = handle.own.parted.get() {
            join_all(parted.streams.iter().map(Stream::release)).await;
        }
        let sinks = handle.own.running_sinks();
        sinks.iter().for_each(|(_, buffer)| buffer.close());
        let drained = time::within(handle.deadline(), "closing", async {
            for (_, buffer) in &sinks {
                buffer.ended().await?;
            }
            handle.calls.empty().await;
            Ok(())
        });
        if let Err(error) = drained.await {
            tracing::warn!(stream = handle.id.name, %error, "closed with calls in flight");
        }
    }

    async fn stop(&self) {
        self.warn_of_unstored_limits();
        self.local.close();
        self.tasks.stop_and_wait().await;
        if let Some(parts) = &self.parts {
            parts.close().await;
        }
    }
}

impl Handle<Shared> {
    /// The sink ends with this handle, also if that has ended while the sink was joining.
    pub(super) fn add_sink(&self, group: &str, buffer: &Arc<DeliveryBuffer>) {
        let mut sinks = self.own.sinks.lock();
        sinks.retain(|(_, buffer)| buffer.strong_count() > 0);
        sinks.push((group.to_owned(), Arc::downgrade(buffer)));
        if self.calls.is_closed() {
            buffer.close();
        }
    }

    /// Stores the settings that the handle is opened with. Tighter limits wait for its first publish, unless `is_at_once`.
    #[boxed]
    pub(crate) async fn name_policy(&self, policy: Policy, is_at_once: bool) -> Result<()> {
        if !is_at_once {
            self.own.policy.await_publish();
        }
        match self.own.policy.set(&**self, policy, self.deadline()).await {
            Ok(()) if self.own.policy.is_partial() => {
                self.note_unstored_limits(policy).await;
                Ok(())
            }
            // A program can still read while the engine refuses writes.
            Err(error) if !error.maybe_applied() && self.ask().await.is_ok() => {
                tracing::warn!(stream = self.id.name, %error, "the settings are not stored until the next publish");
                Ok(())
            }
            stored => stored,
        }
    }

    /// Makes sure that the stream has the settings of this handle, and that what was published expires in time.
    pub(super) async fn after_write(&self, generation: u64, deadline: Instant) {
        self.own.policy.after_write(&**self, generation, deadline).await;
    }

    /// As [`Handle::after_write`], and also stores the limits that have waited for a publish.
    pub(super) async fn after_publish(&self, generation: u64, deadline: Instant) {
        if self.own.policy.note_publish() {
            *self.unstored_limits.lock() = Policy::default();
        }
        self.after_write(generation, deadline).await;
    }

    /// The limits of a publish, where the stream has none of its own.
    pub(super) fn fallback_limits(&self) -> Retention {
        // A tool does not know how much the publishers of an earlier release keep.
        if self.is_inspected {
            return KEEP_ALL;
        }
        // An applier of release 0.3.0 goes by these alone, so they are no lower than the stored ones.
        let default = Retention::default();
        let stored = self.tracker.reading().record.policy.retention(default);
        self.own.policy.get().retention(Retention {
            max_len: stored.max_len.max(default.max_len),
            max_bytes: stored.max_bytes.max(default.max_bytes),
            ..default
        })
    }
}

impl Stream {
    /// Ends this handle with its clones: its readers end, and its sinks leave their groups. Other handles of the stream go on.
    #[boxed]
    pub async fn release(&self) {
        self.shared.release().await;
    }

    /// As [`Stream::release`], for all handles of the stream in this client. It warns if that ends a reader or sink of another one.
    /// A second call does nothing.
    #[boxed]
    pub async fn close(&self) {
        self.shared.close_all().await;
    }
}
