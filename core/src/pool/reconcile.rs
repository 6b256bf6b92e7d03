//! Starting and stopping residents so that they match a list of keys.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::Pool;
use super::options::TaskOptions;
use super::resident::check_key;
use super::shared::after;
use crate::error::{ErrorKind, Result};
use crate::model::pool::job::{Phase, Record, Work};

/// What [`Pool::reconcile`] has changed.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Reconciled {
    /// The keys whose residents were started.
    pub started: Vec<String>,
    /// The keys whose residents were told to stop.
    pub stopped: Vec<String>,
}

impl Pool {
    /// Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all
    /// others of this [tenant](Pool::for_tenant). Without keys it stops all.
    ///
    /// Call it from the handler of a [schedule](Pool::schedule) to follow a list that changes. A key is skipped
    /// while its resident is still stopping, or is of another kind or tenant.
    ///
    /// *Errors*: as [`Pool::dispatch`]. *Consistency*: not atomic; after an error, call it again. *Cost*: it reads
    /// all tasks of the pool, and then calls [`Pool::stop`] or [`Pool::dispatch`] for each difference.
    pub async fn reconcile(
        &self,
        kind: &str,
        keys: &[String],
        payload: impl Into<Bytes>,
    ) -> Result<Reconciled> {
        let (payload, mut done): (Bytes, _) = (payload.into(), Reconciled::default());
        let key_of = |_, Record { spec, state, .. }| {
            let is_ours =
                spec.work == Work::Resident && spec.kind.name == kind && spec.tenant == *self.tenant;
            spec.key.filter(|_| is_ours && state.phase() != Phase::Ended)
        };
        let applied = async {
            // Nothing is stopped for a call that cannot succeed.
            keys.iter().try_for_each(|key| check_key(key))?;
            self.spec(kind, payload.clone(), TaskOptions::default())?;
            let wanted: BTreeSet<String> = keys.iter().cloned().collect();
            let present: BTreeSet<String> = self.search(usize::MAX, key_of).await?.into_iter().collect();
            for key in present.difference(&wanted) {
                match self.stop(key).await {
                    Ok(()) => done.stopped.push(key.clone()),
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    Err(error) => return Err(error),
                }
            }
            for key in wanted.difference(&present) {
                match self.dispatch(kind, key, payload.clone()).await {
                    Ok(_) => done.started.push(key.clone()),
                    Err(error) if error.kind() == ErrorKind::Conflict => {}
                    Err(error) => return Err(error),
                }
            }
            Ok(())
        };
        let applied = applied.await;
        let changes = done.started.len() + done.stopped.len();
        applied.map(|()| done).map_err(|error| after(changes, error).at("pool.reconcile", self.name()))
    }
}
