//! Reads of limits that span parts: of all parts, or of the few that the model's [`Sightings`] choose.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use ponos_base::time::{self, Instant};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::parts::balance::{Reading, Sightings, Survey};
use ponos_pool_model::pool::parts::grant::Demand;
use ponos_pool_model::pool::records::Account;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::Parts;
use crate::parts::{SLOW_PART, SLOW_PART_FACTOR};
use crate::pool::Shared;

/// The least time that is expected between a reading and its write.
const MIN_WRITE_DELAY: Duration = Duration::from_millis(4);

/// A client follows units from part to part this often, and then reads all.
const MAX_HOPS: usize = 8;

/// It remembers its readings of this many limits.
const MAX_SIGHTED_LIMITS: usize = 256;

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
}

impl Parts {
    pub(super) fn all_indexes(&self) -> BTreeSet<usize> {
        (0..self.members.len()).collect()
    }

    /// Applies `look` to the sightings of each limit, and joins the parts that it names.
    pub(super) fn by_sightings(
        &self,
        names: &[Key],
        look: impl Fn(&Sightings) -> BTreeSet<usize>,
    ) -> BTreeSet<usize> {
        let sightings = &mut *self.sightings.lock();
        if sightings.len() > MAX_SIGHTED_LIMITS {
            sightings.retain(|name, _| names.contains(name));
        }
        let mut indexes = BTreeSet::new();
        for name in names {
            let new = || Sightings::new(name, self.members.len());
            indexes.extend(look(sightings.entry(name.clone()).or_insert_with(new)));
        }
        indexes
    }
}

/// The readings for one round of writes.
pub(super) struct Round<'a> {
    parts: &'a Parts,
    /// The parts on whose behalf it reads.
    askers: BTreeSet<usize>,
    names: Vec<Key>,
    arriving: u64,
    /// The parts that were asked.
    pub(super) circle: BTreeSet<usize>,
    /// One for each name.
    pub(super) surveys: Vec<Survey>,
}

impl<'a> Round<'a> {
    pub(super) fn new(parts: &'a Parts, askers: BTreeSet<usize>, names: Vec<Key>, arriving: u64) -> Self {
        let empty = |name: &Key| Survey {
            name: name.clone().into(),
            parts: vec![None; parts.members.len()],
            now: 0,
            delay: MIN_WRITE_DELAY.as_micros() as u64,
        };
        let surveys = names.iter().map(empty).collect();
        Self { parts, askers, names, arriving, circle: BTreeSet::new(), surveys }
    }

    /// Reads these parts, and then those that the readings lead to.
    pub(super) async fn read_around(&mut self, first: BTreeSet<usize>) -> Result<()> {
        self.read(first).await?;
        for hop in 0..=MAX_HOPS {
            let lacking = self
                .parts
                .by_sightings(&self.names, |sightings| sightings.lacking(&self.askers, &self.circle));
            if lacking.is_empty() {
                break;
            }
            self.read(if hop < MAX_HOPS { lacking } else { &self.parts.all_indexes() - &self.circle })
                .await?;
        }
        Ok(())
    }

    /// Reads parts, without waiting long for one that is down. The askers show how slow a healthy one is.
    pub(super) async fn read(&mut self, indexes: BTreeSet<usize>) -> Result<()> {
        let mut patience = SLOW_PART.max(Duration::from_micros(2 * self.surveys[0].delay));
        loop {
            let failure = self.read_within(&indexes, patience).await;
            match failure.filter(|_| self.askers.iter().all(|own| self.surveys[0].parts[*own].is_none())) {
                None => return Ok(()),
                Some(error) if patience >= self.parts.members[0].timeout => return Err(error),
                Some(_) => patience *= SLOW_PART_FACTOR,
            }
        }
    }

    /// Returns the error of a part that has not answered in time.
    #[boxed]
    pub(super) async fn read_within(
        &mut self,
        indexes: &BTreeSet<usize>,
        patience: Duration,
    ) -> Option<Error> {
        let parts = self.parts;
        let began = time::now();
        let reads: Vec<_> = indexes
            .iter()
            .map(|index| timed_readings(&parts.members[*index], &self.names, began, patience))
            .collect();
        let answers = join_all(reads).await;
        let slowest = answers.iter().flatten().map(|(_, took)| *took).max().unwrap_or_default();
        let sightings = &mut *parts.sightings.lock();
        for (position, survey) in self.surveys.iter_mut().enumerate() {
            survey.now = parts.members[0].engine.now() * 1_000;
            survey.delay = survey.delay.max((2 * slowest + MIN_WRITE_DELAY).as_micros() as u64);
            for (&index, answer) in indexes.iter().zip(&answers) {
                let arriving = if self.askers.contains(&index) { self.arriving } else { 0 };
                let reading =
                    answer.as_ref().ok().map(|(all, _)| Reading { arriving, ..all[position].clone() });
                if let Some(sightings) = sightings.get_mut(&survey.name[..]) {
                    sightings.note(index, reading.as_ref());
                }
                survey.parts[index] = reading;
            }
        }
        self.circle.extend(indexes);
        answers.into_iter().find_map(Result::err)
    }
}

async fn timed_readings(
    part: &Shared,
    names: &[Key],
    began: Instant,
    patience: Duration,
) -> Result<(Vec<Reading>, Duration)> {
    let readings = time::within(began + patience, "the answer", part.readings(names)).await;
    readings.map(|readings| (readings, time::since(began))).map_err(|error| part.role.note_failure(error))
}
