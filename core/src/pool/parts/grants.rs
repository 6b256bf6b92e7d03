//! Limits that span parts: the reads and writes around the model's [`balance`](ponos_pool_model::pool::parts::balance).
//!
//! No client is in charge. A limit is balanced by the program that sets it, by a worker of a part that it blocks, and by a caller
//! that finds a queue full.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::parts::Part;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::inspect::why::LimitStatus;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::parts::balance::{Reading, Survey, Writes};
use ponos_pool_model::pool::parts::grant::Demand;
use ponos_pool_model::pool::records::{Account, Spec};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::{PartedPool, Parts, SLOW_PART};
use crate::pool::shared::patience::with_capacity;
use crate::pool::{NewTasks, Pool, Shared};

/// A transfer takes two rounds, and a new limit three. The others are for writes that another client has got ahead of.
const MAX_ROUNDS: usize = 6;

/// The least time that is expected between a reading and its write.
const MIN_WRITE_DELAY: Duration = Duration::from_millis(4);

/// The wait for the parts grows by this factor while the caller's own is slow too.
const SLOW_PART_FACTOR: u32 = 4;

/// A caller gives up after others have taken the capacity that it has made this many times.
const MAX_CAPACITY_ATTEMPTS: usize = 16;

impl Shared {
    async fn readings(&self, names: &[Key]) -> Result<Vec<Reading>> {
        let accounts = self.rows(Table::Accounts, names).await?;
        let keys: Vec<_> = names.iter().flat_map(|name| [keys::ledger(name), keys::demand(name)]).collect();
        let records = self.get(&keys).await?;
        let reading = |(account, records): (Option<Bytes>, &[Option<Bytes>])| Reading {
            account: account.and_then(Account::decode).unwrap_or_default(),
            ledger: records[0].clone().unwrap_or_default(),
            is_blocked: records[1].clone().and_then(Demand::decode).is_some_and(|demand| demand.is_blocked),
            ..Reading::default()
        };
        Ok(accounts.into_iter().zip(records.chunks(2)).map(reading).collect())
    }

    /// Gets capacity for the tasks of a schedule from the other parts, if this is a part that lacks it.
    #[boxed]
    pub(crate) async fn make_capacity(&self, spec: &Spec, tasks: usize) -> Result<()> {
        let Some((own, parts)) = self.role.as_part().filter(|_| tasks > 0) else { return Ok(()) };
        let mut limits = self.read_limits(parts.limits_of(spec)).await?;
        limits.retain(|limit| {
            limit.bounds.as_ref().is_some_and(|bounds| limit.account.waiting + tasks as u64 > bounds.waiting)
        });
        parts
            .balance(own, limits.into_iter().map(|limit| limit.name).collect(), tasks, &BTreeMap::new())
            .await
            .map(drop)
    }

    /// Adds the tasks that the same limits count in the other parts.
    #[boxed]
    pub(crate) async fn with_other_parts(&self, mut limits: Vec<LimitStatus>) -> Result<Vec<LimitStatus>> {
        let Some((own, parts)) = self.role.as_part() else { return Ok(limits) };
        for limit in limits.iter_mut().filter(|limit| limit.bounds.is_some() && parts.is_divided(&limit.name))
        {
            let mut survey = parts.survey_from(own, std::slice::from_ref(&limit.name)).await?.swap_remove(0);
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
    fn is_divided(&self, limit: &[u8]) -> bool {
        self.directory.part_of_limit(limit).is_none()
    }

    /// Reads limits in all parts that answer in time. It also returns the error of one that does not.
    #[boxed]
    async fn survey(&self, names: &[Key], patience: Duration) -> (Vec<Survey>, Option<Error>) {
        let began = time::now();
        let read = |part: Arc<Shared>| async move {
            let readings = time::within(began + patience, "the answer", part.readings(names)).await;
            readings
                .map(|readings| (readings, time::since(began)))
                .map_err(|error| part.role.note_failure(error))
        };
        let answers = join_all(self.members.clone().into_iter().map(read)).await;
        let slowest = answers.iter().flatten().map(|(_, took)| *took).max().unwrap_or_default();
        let survey = |(position, name): (usize, &Key)| Survey {
            name: name.clone().into(),
            parts: answers.iter().map(|answer| Some(answer.as_ref().ok()?.0[position].clone())).collect(),
            now: self.members[0].engine.now() * 1_000,
            delay: (2 * slowest + MIN_WRITE_DELAY).as_micros() as u64,
        };
        let surveys = names.iter().enumerate().map(survey).collect();
        (surveys, answers.into_iter().find_map(Result::err))
    }

    /// The same without waiting long for a part that is down. The caller's own part shows how slow a healthy one is.
    async fn survey_from(&self, own: usize, names: &[Key]) -> Result<Vec<Survey>> {
        let mut patience = SLOW_PART;
        loop {
            let (surveys, failure) = self.survey(names, patience).await;
            let answers = surveys.first().map_or(&[][..], |survey| &survey.parts);
            match failure.filter(|_| answers.get(own).is_some_and(Option::is_none)) {
                None => return Ok(surveys),
                Some(error) if patience >= self.members[own].timeout => return Err(error),
                Some(_) => patience *= SLOW_PART_FACTOR,
            }
        }
    }

    /// A write that is refused was based on an old reading, which the next round replaces.
    #[boxed]
    async fn write(&self, writes: Writes) -> Result<()> {
        let calls = writes.into_iter().map(|(index, grant)| self.members[index].apply(Command::Grant(grant)));
        let mut errors = join_all(calls).await.into_iter().filter_map(Result::err);
        errors.find(|error| error.kind() != ErrorKind::Conflict).map_or(Ok(()), Err)
    }

    /// Balances limits on behalf of one part, to which `arriving` tasks are about to be added. `weights` has its new weights by limit.
    #[boxed]
    pub(crate) async fn balance(
        &self,
        own: usize,
        mut names: Vec<Key>,
        arriving: usize,
        weights: &BTreeMap<Key, u64>,
    ) -> Result<Balanced> {
        let mut outcome = Balanced { has_capacity: true, has_changed_own: false };
        for _ in 0..MAX_ROUNDS {
            let mut writes = Writes::new();
            for mut survey in self.survey_from(own, &std::mem::take(&mut names)).await? {
                if let Some(reading) = &mut survey.parts[own] {
                    reading.arriving = arriving as u64;
                    reading.weight = weights.get(&survey.name[..]).copied();
                }
                outcome.has_capacity &= survey.has_capacity();
                let next = survey.balance();
                names.extend((!next.is_empty()).then(|| survey.name.to_vec()));
                writes.extend(next);
            }
            if writes.is_empty() {
                break;
            }
            outcome.has_changed_own |= writes.iter().any(|(index, _)| *index == own);
            self.write(writes).await?;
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
    pub(crate) has_changed_own: bool,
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
                let balanced = parts.balance(own, limits, new.payloads.len(), &BTreeMap::new()).await;
                let balanced = balanced.map_err(|error| error.with_maybe_applied(refusal.maybe_applied()))?;
                if !balanced.has_capacity {
                    return Err(refusal);
                }
                if !balanced.has_changed_own {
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
            let (mut surveys, failure) = parts.survey(std::slice::from_ref(&name), patience).await;
            let survey = surveys.swap_remove(0);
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
