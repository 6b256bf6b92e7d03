//! In which slot something is: its name decides that, among the slots of the group of workers that serves its tenant.
//!
//! A client keeps a copy of the assignments. If it is out of date, the engine refuses new tasks, and what has a name is not
//! found: then the client looks again.

use std::sync::Arc;

use super::options::{check_group, check_name};
use super::shared::{Shared, error, refused_group};
use super::{Pool, Task, board};
use crate::error::{Error, ErrorKind, Result};
use crate::model::pool::assign::slot_of;
use crate::model::pool::backlog::{Added, Change};
use crate::model::pool::groups::Groups;
use crate::model::pool::job::{Spec, Work};
use crate::model::pool::store::{Store, job_cell, name_cell};
use crate::model::pool::{JobId, Refused, SlotId};

/// A new task, and where it goes.
pub(super) struct Placed {
    pub(super) id: JobId,
    pub(super) spec: Spec,
    /// What decides its slot: its key, or another name by which it has to be found again.
    pub(super) name: String,
    /// Its slot, if other tasks decide that.
    pub(super) slot: Option<SlotId>,
    /// Whether there may be one with this id or this unique name.
    pub(super) is_named: bool,
}

impl Shared {
    /// Reads again which group serves which tenant; whether that has changed.
    pub(super) async fn look(&self) -> Result<bool> {
        let groups = Arc::new(self.board().await?.groups().clone());
        let before = std::mem::replace(&mut *self.groups.lock(), groups.clone());
        Ok(before != groups)
    }

    pub(super) fn groups(&self) -> Arc<Groups> {
        self.groups.lock().clone()
    }
}

impl Pool {
    /// The pool as a tenant uses it: tasks, residents and schedules are those of this tenant.
    ///
    /// A tenant that was [assigned](Pool::assign_tenant) to a group of workers has its own keys, so messages to
    /// its residents go through this. *Cost*: none.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("feeds").await?;
    /// pool.assign_tenant("acme", "large").await?;
    /// let acme = pool.for_tenant("acme");
    /// acme.dispatch("feed", "prices", "").await?;
    /// acme.notify("prices", "refresh").await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn for_tenant(&self, tenant: &str) -> Self {
        Self { shared: self.shared.clone(), tenant: tenant.into() }
    }

    /// Assigns a tenant to a group of workers: from now on only workers with this
    /// [group](super::WorkOptions::group) run its new tasks and residents.
    ///
    /// What the tenant has already stays with the group that it had; set a schedule again to move it. If the
    /// group has no workers, tasks wait for one, and [`Pool::counts`] shows how many. The group `default` serves
    /// all tenants that were never assigned.
    ///
    /// *Errors*: `Invalid` for a bad name; `Limited` if the pool has 64 groups; `Closed`, `Timeout`,
    /// `Unavailable`. *Consistency*: when this returns, no program adds a task of the tenant to another group.
    /// Tasks of one key run in order within a group, not between the old group and the new one. *Cost*: two
    /// round trips.
    pub async fn assign_tenant(&self, tenant: &str, group: &str) -> Result<()> {
        let assigned = async {
            let _pass = self.shared.enter()?;
            check_name("tenant", tenant)?;
            check_group(group)?;
            let nodes = board::Nodes::default();
            let change = board::change(&*self.shared.link, None, &nodes, |store| {
                store.assign(tenant, group).map_err(|refused| refused_group(&refused))
            });
            self.shared.answer(change).await?;
            self.shared.look().await.map(drop)
        };
        assigned.await.map_err(|error: Error| error.at("pool.assign_tenant", self.name()))
    }

    /// Takes a step on these cells in the slot of a name where they are found: in the group that serves the tenant, or in one that
    /// did before.
    pub(super) async fn find<T>(
        &self,
        (name, cells): (&str, Vec<String>),
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) -> Result<(SlotId, T)> {
        loop {
            let mut missing = Error::not_found("there is none");
            for place in self.shared.groups().places(&self.tenant) {
                let slot = slot_of(name, &place);
                match self.shared.step(slot, cells.clone(), &step).await {
                    Err(error) if error.kind() == ErrorKind::NotFound => missing = error,
                    found => return found.map(|value| (slot, value)),
                }
            }
            if !self.shared.look().await? {
                return Err(missing);
            }
        }
    }

    /// Adds a task to the group that serves its tenant, unless it is there already.
    pub(super) async fn add(&self, mut new: Placed) -> Result<Task> {
        loop {
            let groups = self.shared.groups();
            new.spec.metered = groups.metered(&new.spec);
            let mut places = groups.places(&new.spec.tenant).into_iter();
            let slot = places.next().map(|place| slot_of(&new.name, &place)).unwrap_or_default();
            if new.slot.is_none() && new.is_named {
                for before in places {
                    if let Some(task) = self.joined(slot_of(&new.name, &before), &new).await? {
                        return Ok(task);
                    }
                }
            }
            if let Some(task) = self.place(new.slot.unwrap_or(slot), &new, groups.version()).await? {
                return Ok(task);
            }
            self.shared.look().await?;
            new.is_named = true; // an attempt may have added it to the group that the tenant had then
        }
    }

    /// Adds a task to a slot; nothing if that may not be the right one any more.
    async fn place(&self, slot: SlotId, new: &Placed, known: u64) -> Result<Option<Task>> {
        let Placed { id, spec, .. } = new;
        let (shared, now) = (&self.shared, self.shared.engine.now());
        let mut roots = new.names();
        if !roots.is_empty() {
            roots.push(job_cell(id)); // what was asked for before is recognised by that
        }
        let add = |store: &mut Store| store.add(now, 0, id, spec.clone());
        match shared.attempt(slot, Some((id, known)), roots, add).await? {
            Ok(added) => Ok(Some(self.added(slot, id, added))),
            Err((Refused::Moved, _)) => Ok(None),
            Err((Refused::Conflict, repeated)) if spec.work == Work::Resident => {
                let message =
                    format!("the key {:?} has a resident already: notify it, or stop it first", new.name);
                Err(Error::conflict(message).with_maybe_applied(repeated))
            }
            Err((refused, repeated)) => Err(error(&refused).with_maybe_applied(repeated)),
        }
    }

    /// The task that this one is, or has become a part of, in a group that served its tenant before.
    async fn joined(&self, slot: SlotId, new: &Placed) -> Result<Option<Task>> {
        let Placed { id, spec, .. } = new;
        let now = self.shared.engine.now();
        let roots = new.names().into_iter().chain([job_cell(id)]).collect();
        let join = |store: &mut Store| {
            let named = spec.clone().named();
            let is_new = store.part(0).is_none_or(|part| part.backlog.is_new(now, id, &named));
            if is_new {
                return Ok((None, Vec::new()));
            }
            store.add(now, 0, id, spec.clone()).map(|(added, changes)| (Some(added), changes))
        };
        let joined = self.shared.step(slot, roots, join).await?;
        Ok(joined.map(|added| self.added(slot, id, added)))
    }

    fn added(&self, slot: SlotId, id: &JobId, added: Added) -> Task {
        let id = match added {
            Added::New => id.clone(),
            Added::Joined(other) => other,
        };
        Task { shared: self.shared.clone(), slot, id }
    }
}

impl Placed {
    /// The cells that decide whether it can be added, beside its own.
    fn names(&self) -> Vec<String> {
        let unique = self.spec.clone().named().unique.map(|unique| name_cell(&unique.name));
        self.spec.after.iter().map(|other| job_cell(other)).chain(unique).collect()
    }
}
