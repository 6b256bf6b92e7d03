//! Counters of a multistore: how the increments of one process become writes.
//!
//! A process has one write of a counter in flight, and the increments that come meanwhile share the next one. So it leaves one part of
//! the sum in the key, however many callers it has.

use std::collections::hash_map::Entry;
use std::time::Duration;

use foldhash::HashMap;
use ponos_model::error::Result;
use ponos_ring_model::data::counter::{self, Parts, Uncounted};
use ponos_ring_model::data::record::Key;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::message::FIRST_PROTOCOL;
use ponos_ring_model::request::{Op, Options};
use tokio::sync::oneshot;

use super::multistore::{EditOptions, Multistore};

const NAME: &str = "multistore.incr";

/// How long each of the two calls of a fold may take. Increments wait behind them.
const FOLD: Duration = Duration::from_secs(1);

/// The counters of a process.
#[derive(Default)]
pub(crate) struct Counting {
    parts: Parts,
    /// The increments that wait, for each counter that has a write in flight.
    waiting: HashMap<(Key, Options), Vec<Increment>>,
}

type Increment = (i64, oneshot::Sender<Result<i64>>);

impl Multistore {
    /// Adds to a counter with the next write, and returns the sum.
    pub(crate) async fn count_up(&self, key: &str, by: i64, options: EditOptions) -> Result<i64> {
        let (store, (answer, sum)) = (self.store(), oneshot::channel());
        let batch_key = (store.key(key), store.options(options.answers, options.timeout, options.stand_in));
        let shared = &store.ring().shared;
        let closed = || store.ring().closed().at(NAME, self.name());
        store.ring().peer(|_| ()).map_err(|_| closed())?;
        match shared.counting.lock().waiting.entry(batch_key.clone()) {
            Entry::Occupied(mut waiting) => waiting.get_mut().push((by, answer)),
            Entry::Vacant(idle) => {
                idle.insert(vec![(by, answer)]);
                // In a task of its own: a caller that gives up must not end the write of the others.
                let (this, key) = (self.clone(), key.to_owned());
                shared.tasks.spawn(async move { this.write_all(&key, batch_key, options).await });
            }
        }
        tokio::select! {
            biased;
            Ok(sum) = sum => sum,
            () = store.ring().ended() => Err(closed().with_maybe_applied(true)),
        }
    }

    /// Writes the increments that wait, until there are none.
    async fn write_all(&self, key: &str, batch_key: (Key, Options), options: EditOptions) {
        loop {
            let batch = {
                let waiting = &mut self.store().ring().shared.counting.lock().waiting;
                match waiting.get_mut(&batch_key).map(std::mem::take).filter(|batch| !batch.is_empty()) {
                    Some(batch) => batch,
                    None => break drop(waiting.remove(&batch_key)),
                }
            };
            let mut sum = match batch.iter().try_fold(0_i64, |total, (by, _)| total.checked_add(*by)) {
                Some(total) => self.add_part(key, total, &options).await,
                None => Err(self.uncounted(NAME, key, Uncounted::TooLarge)),
            };
            for (by, answer) in batch.into_iter().rev() {
                // Who has given up wants no answer.
                let _ = answer.send(sum.as_ref().copied().map_err(|error| error.again()));
                sum = sum.map(|sum| sum.wrapping_sub(by));
            }
        }
    }

    /// Replaces the part of this process, and returns the sum.
    async fn add_part(&self, key: &str, by: i64, options: &EditOptions) -> Result<i64> {
        let (counting, full_key) = (&self.store().ring().shared.counting, self.store().key(key));
        let read = self.store().options(options.answers, options.timeout, options.stand_in);
        let found = self.found(NAME, key, read).await?;
        let now = self.store().ring().clock().now();
        if counter::fold(&found, now).is_some()
            && let Err(error) = self.fold(key, found.values().len()).await
        {
            tracing::debug!(target: "ponos::ring", %error, "the old parts of a counter stay for now");
        }
        let adding = counting.lock().parts.begin(&full_key, &found, by, now);
        let adding = adding.map_err(|why| self.uncounted(NAME, key, why))?;
        let options = EditOptions { seen: Some(adding.replaces()), ttl: None, ..options.clone() };
        match self.write(NAME, key, Some(adding.count.to_string().into()), options, |_| true).await {
            Ok(kept) => counting.lock().parts.done(&full_key, &adding, kept.version),
            Err(error) => {
                if !error.maybe_applied() {
                    counting.lock().parts.undone(&full_key, adding);
                }
                return Err(error);
            }
        }
        Ok(adding.sum)
    }

    /// Folds the old parts of a counter into one. A peer of the first protocol replaces its parts at any age, so it must not be a member.
    async fn fold(&self, key: &str, parts: usize) -> Result<()> {
        let store = self.store();
        if store.ring().peer(|peer| peer.protocol())? == FIRST_PROTOCOL
            || !store.ring().peer(|peer| peer.model().may_fold(parts))?
            || store.owners(key, true)? != store.owners(key, false)?
        {
            return Ok(());
        }
        let found = self.found(NAME, key, store.options(Some(Level::All), Some(FOLD), false)).await?;
        let Some(edit) = counter::fold(&found, self.store().ring().clock().now()) else { return Ok(()) };
        store
            .call(NAME, key, Op::Edit(edit), store.options(Some(Level::Quorum), Some(FOLD), false))
            .await
            .map(drop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ring::{ReadOptions, Ring};
    use ponos_ring_model::data::seen::Span;
    use ponos_ring_model::data::siblings::{Edit, MOST};
    use ponos_ring_model::data::stamp::Version;

    #[tokio::test]
    async fn a_counter_that_old_processes_have_filled_counts_on() -> Result<()> {
        let counters = Ring::join("ring://127.0.0.1:0").await?.multistore("m")?;
        let (store, stamp) =
            (counters.store(), counters.store().ring().clock().now().minus(2 * counter::FROZEN));
        for by in 1..=MOST as u64 {
            let own = Span::only(Version { stamp, by, change: 0 }, stamp);
            let part = Op::Edit(Edit { value: Some("2".into()), own, ..Edit::default() });
            store.call(NAME, "hits", part, store.options(None, None, false)).await?;
        }
        assert_eq!((counters.incr("hits", 1).await?, counters.count("hits").await?), (2_001, 2_001));
        assert_eq!(counters.entries("hits", ReadOptions::default()).await?.len(), 2);
        Ok(())
    }
}
