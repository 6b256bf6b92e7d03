//! Limits that span parts: the reads and writes around the model's [`balance`](ponos_pool_model::pool::parts::balance).
//!
//! No client is in charge. A limit is balanced by the program that sets it, by a worker of a part that it blocks, and by a caller
//! that finds a queue full.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::parts::Part;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::inspect::why::LimitStatus;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::parts::balance::Writes;
use ponos_pool_model::pool::records::Spec;

use super::surveys::Round;
use super::{PartedPool, Parts};
use crate::parts::SLOW_PART;
use crate::pool::shared::patience::with_capacity;
use crate::pool::shared::role::Asks;
use crate::pool::{NewTasks, Pool, Shared};

/// A transfer takes two rounds, and a new limit three. The others are for writes that another client has got ahead of.
const MAX_ROUNDS: usize = 6;

/// A caller gives up after others have taken the capacity that it has made this many times.
const MAX_CAPACITY_ATTEMPTS: usize = 16;

impl Shared {
    /// Gets capacity for the tasks of a schedule from the other parts, if this is a part that lacks it.
    #[boxed]
    pub(crate) async fn make_capacity(&self, spec: &Spec, tasks: usize) -> Result<()> {
        let Some((own, parts)) = self.role.as_part().filter(|_| tasks > 0) else { return Ok(()) };
        let mut limits = self.read_limits(parts.limits_of(spec)).await?;
        limits.retain(|limit| {
            limit.bounds.as_ref().is_some_and(|bounds| limit.account.waiting + tasks as u64 > bounds.waiting)
        });
        parts
            .balance(Asks::of(own, limits.into_iter().map(|limit| limit.name).collect(), tasks))
            .await
            .map(drop)
    }

    /// Adds the tasks that the same limits count in the other parts.
    #[boxed]
    pub(crate) async fn with_other_parts(&self, mut limits: Vec<LimitStatus>) -> Result<Vec<LimitStatus>> {
        let Some((own, parts)) = self.role.as_part() else { return Ok(limits) };
        for limit in limits.iter_mut().filter(|limit| limit.bounds.is_some() && parts.is_divided(&limit.name))
        {
            let mut round = Round::new(&parts, [own].into(), vec![limit.name.clone()], 0);
            round.read(parts.all_indexes()).await?;
            let mut survey = round.surveys.swap_remove(0);
            let missing = survey.parts.iter().position(Option::is_none);
            limit.missing_part = missing.map(|index| Part { index, count: survey.parts.len() });
            survey.parts.remove(own);
            for reading in survey.parts.iter().flatten() {
                limit.elsewhere.running += reading.account.running;
                limit.elsewhere.waiting += reading.account.waiting;
            }
        }
        Ok(limits)
    }
}

impl Parts {
    pub(super) fn is_divided(&self, limit: &[u8]) -> bool {
        self.directory.part_of_limit(limit).is_none()
    }

    /// Returns whether all were applied. One that is refused was based on an old reading, which the next round replaces.
    #[boxed]
    async fn write(&self, writes: Writes) -> Result<bool> {
        let calls = writes.into_iter().map(|(index, grant)| self.members[index].apply(Command::Grant(grant)));
        let mut is_complete = true;
        for error in join_all(calls).await.into_iter().filter_map(Result::err) {
            if error.kind() != ErrorKind::Conflict {
                return Err(error);
            }
            is_complete = false;
        }
        Ok(is_complete)
    }

    /// Balances limits that block the part `own`, together with the requests of other parts. `weights` has its new weights by limit.
    #[boxed]
    pub(crate) async fn balance_together(
        &self,
        own: usize,
        limits: Vec<Key>,
        weights: BTreeMap<Key, u64>,
    ) -> Result<Balanced> {
        {
            let asks = &mut *self.asks.lock();
            asks.parts.insert(own);
            asks.limits.extend(limits);
            asks.weights.extend(weights.into_iter().map(|(limit, weight)| ((own, limit), weight)));
        }
        let _alone = self.balancing.lock().await;
        let asks = std::mem::take(&mut *self.asks.lock());
        self.balance(asks).await
    }

    async fn balance(&self, asks: Asks) -> Result<Balanced> {
        let names = Vec::from_iter(asks.limits.iter().cloned());
        let circle = self.by_sightings(&names, |sightings| sightings.first_circle(&asks.parts));
        self.balance_among(circle, asks).await
    }

    /// Gives these limits to the parts that have lost them.
    pub(super) async fn restore_limits(&self, own: usize, names: Vec<Key>) -> Result<()> {
        self.balance_among(self.all_indexes(), Asks::of(own, names, 0)).await.map(drop)
    }

    #[boxed]
    async fn balance_among(&self, mut circle: BTreeSet<usize>, asks: Asks) -> Result<Balanced> {
        let Asks { parts: mut askers, limits, weights, arriving } = asks;
        let mut outcome = Balanced { has_capacity: true, changed: BTreeSet::new(), turns: BTreeMap::new() };
        let mut names = Vec::from_iter(limits);
        let first_askers = askers.clone();
        for _ in 0..MAX_ROUNDS {
            if names.is_empty() {
                break;
            }
            let mut writes = Writes::new();
            let mut receivers = BTreeSet::new();
            let mut round = Round::new(self, askers.clone(), std::mem::take(&mut names), arriving as u64);
            round.read_around(circle).await?;
            for mut survey in round.surveys {
                let name = survey.name.to_vec();
                for ((index, _), weight) in weights.iter().filter(|((_, limit), _)| *limit == name) {
                    survey.parts[*index].iter_mut().for_each(|reading| reading.weight = Some(*weight));
                }
                outcome.has_capacity &= survey.has_capacity();
                let next = survey.balance();
                receivers.extend(
                    self.by_sightings(std::slice::from_ref(&name), |sightings| sightings.receivers(&next)),
                );
                if let Some(turn) = survey.begun_turn(&next) {
                    outcome.turns.insert(name.clone(), Duration::from_micros(turn));
                }
                names.extend((!next.is_empty()).then_some(name));
                writes.extend(next);
            }
            let written: BTreeSet<_> = writes.iter().map(|(index, _)| *index).collect();
            outcome.changed.extend(&written & &first_askers);
            if !self.write(writes).await? {
                receivers.extend(written);
            } else if receivers.is_empty() {
                break;
            }
            // The other askers have got their answer.
            if !askers.is_disjoint(&receivers) {
                askers = &askers & &receivers;
            }
            circle = self.by_sightings(&names, |sightings| sightings.first_circle(&(&askers | &receivers)));
        }
        Ok(outcome)
    }

    /// The names of the divided limits that count such a task.
    fn limits_of(&self, spec: &Spec) -> Vec<Key> {
        let mut names =
            vec![keys::POOL.to_vec(), keys::kind_limit(&*spec.kind), keys::tenant_limit(&*spec.tenant)];
        names.extend(spec.given_key().map(keys::key_limit));
        names.retain(|name| self.is_divided(name));
        names
    }
}

/// The outcome of [`Parts::balance`].
pub(crate) struct Balanced {
    /// Whether the whole limits let the arriving tasks wait.
    has_capacity: bool,
    /// The asking parts whose grants it has changed.
    pub(crate) changed: BTreeSet<usize>,
    /// The rates that it has given to a part for one turn, with the length of that.
    pub(crate) turns: BTreeMap<Key, Duration>,
}

impl Pool {
    /// Repeats `add` while a limit refuses these tasks, for as long as they may wait for capacity.
    pub(crate) async fn with_capacity<T, F: Future<Output = Result<T>>>(
        &self,
        new: &NewTasks,
        add: impl Fn() -> F,
    ) -> Result<T> {
        with_capacity(new.options.wait_for_room, || async {
            let mut attempts = 0;
            let mut alone = None;
            loop {
                let refusal = match add().await {
                    Err(error) if error.kind() == ErrorKind::Limited => error,
                    added => return added,
                };
                let Some((own, parts)) =
                    self.shared.role.as_part().filter(|_| attempts < MAX_CAPACITY_ATTEMPTS)
                else {
                    return Err(refusal);
                };
                attempts += 1;
                if alone.is_none() {
                    // A caller before it may have made room, so it first tries again.
                    alone = Some(parts.making_capacity.clone().lock_owned().await);
                    continue;
                }
                let limits = parts.limits_of(&self.template(new, false).spec);
                let balanced = parts.balance(Asks::of(own, limits, new.payloads.len())).await;
                let balanced = balanced.map_err(|error| error.with_maybe_applied(refusal.maybe_applied()))?;
                if !balanced.has_capacity {
                    return Err(refusal);
                }
                if balanced.changed.is_empty() {
                    // Most likely a limit of this part alone is full, and one more attempt shows that.
                    attempts = MAX_CAPACITY_ATTEMPTS;
                }
            }
        })
        .await
    }
}

impl PartedPool<'_> {
    /// Sets a limit. The same one again needs no write, so programs that set theirs can start while a shard is down.
    #[boxed]
    pub(crate) async fn limit(&self, name: Key, limit: Bytes) -> Result<()> {
        let parts = self.parts;
        if let Some(index) = parts.directory.part_of_limit(&name) {
            return parts.members[index].apply(Command::Limit((name.into(), limit))).await.map(drop);
        }
        let timeout = self.pool.shared.timeout;
        let mut patience = SLOW_PART;
        let mut rounds = 0;
        loop {
            let mut round = Round::new(parts, BTreeSet::new(), vec![name.clone()], 0);
            let failure = round.read_within(&parts.all_indexes(), patience).await;
            let survey = round.surveys.swap_remove(0);
            let is_set = survey.limit() == limit && survey.is_in_force();
            if is_set && rounds == 0 && survey.parts.iter().any(Option::is_some) {
                return Ok(());
            }
            if let Some(error) = failure {
                if std::mem::replace(&mut patience, timeout) == timeout {
                    return Err(error.with_maybe_applied(rounds > 0));
                }
                continue;
            }
            let writes =
                if survey.limit() == limit { survey.balance() } else { survey.change(limit.clone()) };
            // Under load there is always more to balance, which the workers do.
            if is_set && (writes.is_empty() || rounds >= MAX_ROUNDS) {
                return Ok(());
            }
            if rounds >= MAX_ROUNDS * MAX_ROUNDS {
                return Err(Error::conflict("another program keeps setting a different limit")
                    .with_maybe_applied(true));
            }
            rounds += 1;
            parts.write(writes).await.map_err(|error| error.with_maybe_applied(true))?;
        }
    }
}
