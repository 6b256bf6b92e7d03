//! Starting and stopping residents so that they match a list of keys.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::Inbox;
use ponos_pool_model::pool::wire::Wire;

use super::dispatch::check_key;
use crate::pool::Pool;
use crate::pool::options::TaskOptions;
use crate::pool::shared::after;
use crate::pool::shared::reads::PAGE;

/// What [`Pool::reconcile`] has changed.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Reconciled {
    /// The keys whose residents were started.
    pub started: Vec<String>,
    /// The keys whose residents were told to stop.
    pub stopped: Vec<String>,
    /// The keys that were not started, because their resident is still stopping or is of another kind. Call again later.
    pub skipped: Vec<String>,
}

#[derive(PartialEq)]
enum Presence {
    Staying,
    Stopping,
}

impl Pool {
    /// Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all
    /// others of this [tenant](Pool::for_tenant). Without keys it stops all.
    ///
    /// Call it from the handler of a [schedule](Pool::schedule) to follow a list that changes. A key is skipped
    /// while its resident is still stopping, or is of another kind.
    ///
    /// *Errors*: as [`Pool::dispatch`]. *Consistency*: not atomic; after an error, call it again. *Cost*: it reads
    /// all residents of the pool, and then calls [`Pool::stop`] or [`Pool::dispatch`] for each difference.
    pub async fn reconcile(
        &self,
        kind: &str,
        keys: &[String],
        payload: impl Into<Bytes>,
    ) -> Result<Reconciled> {
        let payload: Bytes = payload.into();
        let wanted = keys.iter().map(|key| (key.clone(), payload.clone())).collect();
        self.match_residents(kind, wanted).await.map_err(|error| error.at("pool.reconcile", self.name()))
    }

    /// As [`Pool::reconcile`], with a payload for each key. A resident that is there keeps the payload that
    /// it was started with. If a key comes twice, its last payload counts.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Pool::reconcile`].
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let pool = ponos::Ponos::open("memory://").await?.pool("weather").await?;
    /// let changes = pool.reconcile_each("poll", [("oslo", "59.9,10.8"), ("rome", "41.9,12.5")]).await?;
    /// assert_eq!(changes.started, ["oslo", "rome"]);
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn reconcile_each<K: Into<String>, P: Into<Bytes>>(
        &self,
        kind: &str,
        payloads: impl IntoIterator<Item = (K, P)>,
    ) -> Result<Reconciled> {
        let wanted = payloads.into_iter().map(|(key, payload)| (key.into(), payload.into())).collect();
        self.match_residents(kind, wanted).await.map_err(|error| error.at("pool.reconcile_each", self.name()))
    }

    #[boxed]
    async fn match_residents(&self, kind: &str, wanted: BTreeMap<String, Bytes>) -> Result<Reconciled> {
        let mut done = Reconciled::default();
        let applied = async {
            // Nothing is stopped for a call that cannot succeed.
            wanted.keys().try_for_each(|key| check_key(key))?;
            let largest = wanted.values().max_by_key(|payload| payload.len());
            self.prepare(kind, vec![largest.cloned().unwrap_or_default()], TaskOptions::default())?;
            let mut present = BTreeMap::new();
            for part in self.members_under(&keys::tenant_limit(&*self.tenant)) {
                present.extend(part.resident_keys(kind).await?);
            }
            for key in present.keys().filter(|key| !wanted.contains_key(*key)) {
                match self.stop(key).await {
                    Ok(()) => done.stopped.push(key.clone()),
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    Err(error) => return Err(error),
                }
            }
            for (key, payload) in
                wanted.iter().filter(|(key, _)| present.get(*key) != Some(&Presence::Staying))
            {
                match self.dispatch(kind, key, payload.clone()).await {
                    Ok(_) => done.started.push(key.clone()),
                    Err(error) if error.kind() == ErrorKind::Conflict => done.skipped.push(key.clone()),
                    Err(error) => return Err(error),
                }
            }
            Ok(())
        };
        let applied = applied.await;
        if let Some(first) = done.skipped.first() {
            let count = done.skipped.len();
            tracing::warn!(
                kind,
                first,
                count,
                "reconcile has skipped keys whose resident is still stopping, or is another's: call it again"
            );
        }
        let changes = done.started.len() + done.stopped.len();
        applied.map(|()| done).map_err(|error| after(changes, error))
    }

    /// The keys of this tenant's residents of a kind.
    async fn resident_keys(&self, kind: &str) -> Result<BTreeMap<String, Presence>> {
        let _pass = self.shared.enter()?;
        let mut entries = self.shared.entries(keys::RESIDENTS).await?;
        entries
            .retain(|entry| keys::name_and_tenant(entry).is_some_and(|(_, tenant)| tenant == *self.tenant));
        let mut found = BTreeMap::new();
        for entries in entries.chunks(PAGE) {
            let ids: Vec<_> =
                self.shared.get(entries).await?.iter().flatten().map(|id| keys::text(id)).collect();
            let mut residents = self.shared.tasks(&ids).await?;
            residents.retain(|task| task.spec.kind == kind);
            let inboxes: Vec<_> = residents.iter().map(|task| keys::parts(task).then(part::INBOX)).collect();
            for (task, inbox) in residents.iter().zip(self.shared.get(&inboxes).await?) {
                let is_stopping = inbox.and_then(Inbox::decode).is_some_and(|inbox| inbox.stopping);
                found.insert(
                    task.spec.key.to_string(),
                    if is_stopping { Presence::Stopping } else { Presence::Staying },
                );
            }
        }
        Ok(found)
    }
}
