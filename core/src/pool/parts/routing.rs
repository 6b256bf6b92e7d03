//! The part of a new task, a resident or a schedule.
//!
//! Refusals compare homes and never parts, so a program that passes its tests works with any number of parts.

use std::borrow::Cow;

use futures_util::future::{TryFutureExt, try_join_all};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::parts::{Directory, Home};
use ponos_pool_model::pool::records::Spec;
use ponos_pool_model::pool::task::split_id;
use smol_str::SmolStr;

use super::PartedPool;
use crate::pool::options::check_name;
use crate::pool::produce::enqueue::explain_refusal;
use crate::pool::produce::schedule;
use crate::pool::shared::location::{Location, first_found};
use crate::pool::shared::reads::of_several_tenants;
use crate::pool::shared::task::gone;
use crate::pool::{NewTasks, Pool, Shared, TaskOptions};

/// This many tasks without a home go to one part in a row.
const TASKS_PER_TURN: u64 = 64;

const FOLLOWER_AND_PREDECESSORS: &str = "a task and those that it comes after";

/// The key or the unique name of a new task, as in [`Directory::home_of`].
fn ordering_name(options: &TaskOptions) -> Option<&str> {
    options.key.as_deref().or_else(|| Some(&options.unique.as_ref()?.name))
}

/// An own id is unique only in one part, so it is a home too.
fn home<'a>(directory: &Directory, options: &'a TaskOptions) -> Option<Home<'a>> {
    directory.home(&options.tenant, ordering_name(options).or(options.id.as_deref()))
}

fn apart(directory: &Directory, tasks: &str) -> Error {
    let remedy = if directory.spreads_tenants { "the same tenant and key" } else { "the same tenant" };
    Error::invalid(format!("{tasks} cannot be joined across parts: give them {remedy}"))
}

impl Pool {
    /// The pool itself, or its part for new tasks.
    pub(crate) async fn part_for(&self, new: &NewTasks) -> Result<Cow<'_, Self>> {
        let Some(parted) = self.parts() else { return Ok(Cow::Borrowed(self)) };
        parted.part_for(new).await.map(Cow::Owned)
    }

    /// Takes in the outcome of adding tasks to this part. Returns whether they should go to another.
    pub(crate) fn should_try_another_part<T>(&self, new: &NewTasks, outcome: &Result<T>) -> bool {
        let Some((index, parts)) = self.shared.role.as_part() else { return false };
        parts.spreader.note(index, outcome);
        parts.spreader.may_try_another(outcome)
            && new.options.after.is_empty()
            && home(&parts.directory, &new.options).is_none()
    }

    /// The pool itself, or its part with this tenant's resident or schedule: see [`Pool::with_key`].
    pub(crate) async fn part_with(&self, prefix: &[u8], name: &str) -> Result<Cow<'_, Self>> {
        let Some(parted) = self.parts() else { return Ok(Cow::Borrowed(self)) };
        parted.part_with(prefix, name).await.map(Cow::Owned)
    }
}

impl Shared {
    /// A random name for a task. In a part, it is one by which the task is found at the first look.
    pub(crate) fn new_task_name(&self, tenant: &str) -> SmolStr {
        let spread =
            self.role.as_part().filter(|(_, parts)| parts.directory.part_of_tenant(tenant).is_none());
        loop {
            let name = self.new_name();
            if spread
                .as_ref()
                .is_none_or(|(index, parts)| parts.directory.part_of_name(tenant, &name) == *index)
            {
                return name;
            }
        }
    }

    /// The scope under which users know it.
    pub(crate) fn public_scope(&self) -> &str {
        ponos_model::parts::owner_of(&self.id.scope).unwrap_or(&self.id.scope)
    }
}

impl PartedPool<'_> {
    pub(crate) fn location(self, id: &str) -> Location {
        match self.parts.directory.part_of_id(id) {
            (index, true) => Location::known(self.part(index).shared),
            (index, false) => Location::guessed(self.part(index).shared, self.pool.shared.clone()),
        }
    }

    /// The part of this tenant's key.
    pub(crate) fn part_of_key(self, key: &str) -> Pool {
        self.part(self.parts.directory.part_of_name(&self.pool.tenant, key))
    }

    #[boxed]
    async fn part_for(&self, new: &NewTasks) -> Result<Pool> {
        let directory = &self.parts.directory;
        let home = home(directory, &new.options);
        if !new.options.after.is_empty() && !matches!(home, Some(Home::Tenant(_))) {
            return self
                .part_of_predecessors(home, &new.options)
                .await
                .map_err(|error| explain_refusal(new, false, error));
        }
        self.check_predecessors(&new.options)?;
        let index = match home {
            Some(home) => directory.part(home),
            None => {
                let probe = |index: usize| self.parts.members[index].header().map_ok(drop);
                self.parts.spreader.choose(new.payloads.len() as u64, TASKS_PER_TURN, probe).await
            }
        };
        Ok(self.part(index))
    }

    async fn part_of_predecessors(self, home: Option<Home<'_>>, options: &TaskOptions) -> Result<Pool> {
        let read = |id: String| async move {
            let task = self.pool.handle(id.into());
            drop(task.enter().await?);
            let stored = task.shared.task(&task.id).await?.ok_or_else(gone)?;
            Ok::<_, Error>((task.shared, stored))
        };
        let found = try_join_all(options.after.clone().into_iter().map(read)).await?;
        let directory = &self.parts.directory;
        let (location, first) = &found[0];
        let common = directory.home_of(&first.spec);
        let are_together = found.iter().all(|(_, task)| {
            task.id == first.id || (common.is_some() && directory.home_of(&task.spec) == common)
        });
        if !are_together || (home.is_some() && home != common) {
            return Err(apart(directory, FOLLOWER_AND_PREDECESSORS));
        }
        Ok(Pool { shared: (**location).clone(), ..self.pool.clone() })
    }

    /// Refuses predecessors unless their ids alone show that they share the part of the task.
    pub(crate) fn check_predecessors(self, options: &TaskOptions) -> Result<()> {
        let directory = &self.parts.directory;
        let is_near =
            |id: &String| directory.home(&split_id(id).0, None) == Some(Home::Tenant(&options.tenant));
        if options.after.iter().all(is_near) {
            Ok(())
        } else {
            Err(apart(directory, FOLLOWER_AND_PREDECESSORS))
        }
    }

    /// Refuses a child that cannot stay in the part of its parent.
    pub(crate) fn check_child(self, parent: &Spec, child: &TaskOptions) -> Result<()> {
        self.check_beside(self.parts.directory.home_of(parent), child, "a child and its parent")?;
        self.check_predecessors(child)
    }

    /// A batch and its last task need one part. Returns the one of them whose home decides.
    pub(crate) fn anchor_of_batch<'t>(self, batch: &'t NewTasks, last: &'t NewTasks) -> Result<&'t NewTasks> {
        match [batch, last].map(|new| home(&self.parts.directory, &new.options)) {
            [None, Some(_)] => Ok(last),
            [first, _] => {
                self.check_beside(first, &last.options, "a batch and its last task").map(|()| batch)
            }
        }
    }

    fn check_beside(self, first: Option<Home<'_>>, second: &TaskOptions, tasks: &str) -> Result<()> {
        let directory = &self.parts.directory;
        if home(directory, second).is_none_or(|home| Some(home) == first) {
            Ok(())
        } else {
            Err(apart(directory, tasks))
        }
    }

    /// A schedule adds its tasks in its own part, so it has their home.
    #[boxed]
    pub(crate) async fn part_for_schedule(&self, name: &str, task: &TaskOptions) -> Result<Pool> {
        let directory = &self.parts.directory;
        if directory.part_of_tenant(&task.tenant).is_none() {
            let key = keys::of_tenant(keys::SCHEDULES, name, &task.tenant);
            let stored =
                self.holder_of(&key).await?.and_then(|(_, stored)| schedule::decode(&key, stored).ok());
            let wanted = directory.home(&task.tenant, ordering_name(task));
            if stored.is_some_and(|(_, stored)| directory.home_of(&stored.template.spec) != wanted) {
                return Err(Error::invalid(
                    "with another key or unique name, the schedule would move across parts: unschedule it first",
                ));
            }
        }
        Ok(self.part(directory.part_of_name(&task.tenant, ordering_name(task).unwrap_or(name))))
    }

    /// The part that has a record, and that record.
    async fn holder_of(self, key: &keys::Key) -> Result<Option<(Pool, bytes::Bytes)>> {
        let look = |part: Pool| async move {
            let record = part.shared.get(std::slice::from_ref(key)).await?.pop().flatten();
            Ok(record.map(|record| (part, record)))
        };
        first_found(&mut self.members(None).into_iter().map(look).collect()).await
    }

    #[boxed]
    async fn part_with(&self, prefix: &[u8], name: &str) -> Result<Pool> {
        let Pool { tenant, names_tenant, .. } = self.pool;
        check_name("tenant", tenant)?;
        check_name("name", name)?;
        let likeliest = self.part_of_key(name);
        if *names_tenant
            && (prefix == keys::RESIDENTS || self.parts.directory.part_of_tenant(tenant).is_some())
        {
            return Ok(likeliest);
        }
        let own = &keys::of_tenant(prefix, name, tenant);
        let holder = if prefix == keys::RESIDENTS {
            let record = likeliest.shared.get(std::slice::from_ref(own)).await?.pop().flatten();
            record.map(|record| (likeliest.clone(), record))
        } else {
            self.holder_of(own).await?
        };
        if holder.is_some() || *names_tenant {
            return Ok(holder.map_or(likeliest, |(part, _)| part));
        }
        let others = self.gather(None, |part| async move { part.shared.range(own, own, 2).await }).await?;
        if others.iter().flatten().count() > 1 {
            return Err(of_several_tenants(name));
        }
        Ok(others.iter().position(|entries| !entries.is_empty()).map_or(likeliest, |index| self.part(index)))
    }
}
