//! Read repair of the settings of a pool with parts: pauses, limits, budgets, assignments, and the options that workers store.
//!
//! See [`crate::parts`] for the rule. A part is *new* until a worker has joined it, and a worker compares the parts before it joins.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures_util::future::try_join_all;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::parts::majority;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::control::limit::Limit;
use ponos_pool_model::pool::inspect::archive::Archive;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::parts::grant::Pace;
use ponos_pool_model::pool::produce::origin::OnDead;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::Parts;
use crate::parts::{Correction, correct, lasting, read_for_comparison};
use crate::pool::{Pool, Shared, Whose};

/// The settings of the whole pool, as one part has them.
struct Controls {
    exists: bool,
    has_had_worker: bool,
    /// By the names of their limits.
    pauses: BTreeSet<Key>,
    limits: BTreeMap<Key, Limit>,
}

#[derive(Clone, PartialEq)]
enum Change {
    Create,
    Pause(Key, bool),
}

/// The controls of all parts; `None` for one that has not answered.
struct Comparison {
    parts: Vec<Option<Controls>>,
    /// The parts that have a vote.
    voters: Vec<usize>,
}

impl Comparison {
    fn answers(&self) -> impl Iterator<Item = (usize, &Controls)> {
        self.parts.iter().enumerate().filter_map(|(index, part)| Some((index, part.as_ref()?)))
    }

    /// `created` are the parts that the caller has just created.
    fn new(parts: Vec<Option<Controls>>, created: &[usize]) -> Self {
        let mut comparison = Self { parts, voters: Vec::new() };
        let age = |(index, part): (usize, &Controls)| {
            (part.has_had_worker, part.exists && !created.contains(&index))
        };
        let oldest = comparison.answers().map(age).max();
        let voters = comparison.answers().filter(|part| part.1.exists && Some(age(*part)) == oldest);
        comparison.voters = voters.map(|(index, _)| index).collect();
        comparison
    }

    fn corrections(&self) -> Vec<Correction<Change>> {
        let absent = self.answers().filter(|(_, part)| !part.exists);
        let mut corrections: Vec<_> =
            absent.map(|(index, _)| Correction { index, change: Change::Create, is_certain: true }).collect();
        let silent = self.parts.len() - self.answers().count();
        for name in self.answers().flat_map(|(_, part)| &part.pauses).collect::<BTreeSet<_>>() {
            let voters = self.answers().filter(|(index, _)| self.voters.contains(index));
            let votes: Vec<_> = voters.map(|(_, part)| part.pauses.contains(name)).collect();
            for (index, part) in self.answers().filter(|(_, part)| part.exists) {
                let is_new = !self.voters.contains(&index);
                let agreed = majority(&votes, if is_new { 0 } else { silent });
                if let Some(is_paused) = agreed.filter(|agreed| *agreed != part.pauses.contains(name)) {
                    let change = Change::Pause(name.clone(), is_paused);
                    corrections.push(Correction { index, change, is_certain: is_new && is_paused });
                }
            }
        }
        corrections
    }

    /// The limits that are not the same in all parts.
    fn unequal_limits(&self) -> Vec<Key> {
        let names: BTreeSet<_> = self.answers().flat_map(|(_, part)| part.limits.keys()).collect();
        let is_unequal = |name: &&Key| {
            let mut limits = self.answers().map(|(_, part)| part.limits.get(*name));
            limits.next().is_some_and(|first| limits.any(|limit| limit != first))
        };
        names.into_iter().filter(is_unequal).cloned().collect()
    }
}

impl Parts {
    async fn controls(&self, part: &Shared) -> Result<Controls> {
        let (header, rows) = tokio::try_join!(biased; part.header(), part.table(Table::Limits))?;
        let mut pauses = BTreeSet::new();
        let mut limits = BTreeMap::new();
        for (key, row) in rows {
            if let Some(name) = key.strip_prefix(&keys::pause("")[..]) {
                pauses.extend(self.is_divided(name).then(|| name.to_vec()));
            } else if Pace::of_row(&row).is_some() {
                limits.insert(key.to_vec(), Limit::of_bounds(row));
            }
        }
        Ok(Controls { exists: header.format != 0, has_had_worker: header.members > 0, pauses, limits })
    }

    /// It fails if the part `own` does not answer.
    #[boxed]
    async fn compare(&self, own: usize, created: &[usize]) -> Result<Comparison> {
        let reads = self.members.iter().map(|member| self.controls(member)).collect();
        let explain = |index: usize, error| self.members[index].role.note_failure(error);
        Ok(Comparison::new(read_for_comparison(own, reads, explain).await?, created))
    }

    #[boxed]
    async fn change(&self, index: usize, change: Change) -> Result<()> {
        let part = &self.members[index];
        match change {
            Change::Create => {
                self.restore_directory().await?;
                part.create_alone().await
            }
            Change::Pause(name, is_paused) => {
                part.apply(Command::Pause((name.into(), is_paused))).await.map(drop)
            }
        }
    }

    /// Gives parts that the caller has created, `own` among them, what the others have.
    #[boxed]
    pub(crate) async fn adopt(&self, own: usize, created: &[usize]) -> Result<()> {
        created.iter().for_each(|index| self.doubts.set(*index, true));
        self.agree(own, created).await
    }

    /// Makes all parts agree that answer, unless there is no doubt about `own`.
    async fn agree(&self, own: usize, created: &[usize]) -> Result<()> {
        let _alone = self.doubts.comparing.lock().await;
        if !self.doubts.has(own) {
            return Ok(());
        }
        let first = self.compare(own, created).await?;
        let absent = first.answers().filter(|(_, part)| !part.exists).map(|(index, _)| index);
        let created: Vec<_> = absent.chain(created.iter().copied()).collect();
        let look = || self.compare(own, &created);
        let found =
            correct(first, look, Comparison::corrections, |index, change| self.change(index, change)).await?;
        self.restore_limits(own, found.unequal_limits()).await?;
        let new: Vec<_> =
            found.answers().map(|(index, _)| index).filter(|index| !found.voters.contains(index)).collect();
        if let Some(source) = found.voters.first().filter(|_| !new.is_empty()) {
            for command in self.declarations(&self.members[*source]).await? {
                let writes: Vec<_> =
                    new.iter().map(|index| self.members[*index].apply(command.clone())).collect();
                try_join_all(writes).await?;
            }
            if found.answers().count() == self.members.len() {
                self.restore_copy().await;
            }
        }
        found.answers().for_each(|(index, _)| self.doubts.set(index, false));
        Ok(())
    }

    /// The commands that give another part the assignments and budgets of this one, and the options that workers have stored in it.
    #[boxed]
    async fn declarations(&self, part: &Shared) -> Result<Vec<Command>> {
        let keys = [keys::ARCHIVE.to_vec(), keys::assignment("")];
        let [archive, default_group] = part.get(&keys).await?.try_into().unwrap_or_default();
        let assignments = if self.directory.spreads_tenants {
            part.records_with(&keys::assignment("")).await?
        } else {
            Vec::from_iter(default_group.map(|group| (Bytes::new(), group)))
        };
        let assign =
            |(tenant, group): (Bytes, Bytes)| Command::Assign((keys::text(&tenant), keys::text(&group)));
        let follow = |(kind, record): (Bytes, Bytes)| {
            Some(Command::OnDead((keys::text(&kind), OnDead::decode(record)?.kind)))
        };
        let followers = part.records_with(&keys::on_dead("")).await?.into_iter().filter_map(follow);
        let archive = archive.and_then(Archive::decode).map(|archive| Command::LimitArchive(archive.limit));
        let budgets = part.records_with(&keys::budget("")).await?.into_iter();
        let budgets = budgets.map(|(name, rates)| Command::Budget((keys::text(&name), rates)));
        Ok(assignments.into_iter().map(assign).chain(followers).chain(archive).chain(budgets).collect())
    }

    #[boxed]
    async fn differences(&self) -> Result<Vec<String>> {
        let found = self.compare(0, &[]).await?;
        let mut differences = Vec::new();
        for name in found.answers().flat_map(|(_, part)| &part.pauses).collect::<BTreeSet<_>>() {
            let paused = found.answers().filter(|(_, part)| part.pauses.contains(name)).count();
            if paused < found.answers().count() {
                differences.push(format!(
                    "{} is paused in only {paused} of {} parts",
                    subject(name),
                    self.members.len()
                ));
            }
        }
        let unequal = found.unequal_limits();
        differences.extend(
            unequal.iter().map(|name| format!("the parts have different limits for {}", subject(name))),
        );
        // Only those of the tenants that have tasks, because assignments cannot be listed cheaply.
        let reads: Vec<_> = self.members.iter().map(|part| part.table(Table::Accounts)).collect();
        let accounts = try_join_all(reads).await?.concat().into_iter().map(|(name, _)| name.to_vec());
        let prefix = keys::tenant_limit("");
        let tenants: BTreeSet<_> =
            accounts.filter(|name| name.starts_with(&prefix) && self.is_divided(name)).collect();
        let keys: Vec<_> = tenants.iter().map(|name| keys::assignment(&name[prefix.len()..])).collect();
        let reads: Vec<_> = self.members.iter().map(|part| part.get(&keys)).collect();
        let groups = try_join_all(reads).await?;
        for (position, name) in tenants.iter().enumerate() {
            if groups.iter().any(|of_part| of_part[position] != groups[0][position]) {
                differences.push(format!("the parts assign {} to different groups", subject(name)));
            }
        }
        Ok(differences)
    }
}

fn subject(limit: &[u8]) -> String {
    Whose::of_key(limit).unwrap_or(Whose::Pool).subject()
}

impl Shared {
    /// The records whose keys begin with this letter, without it.
    async fn records_with(&self, letter: &[u8]) -> Result<Vec<(Bytes, Bytes)>> {
        let mut records = Vec::new();
        let mut next = Some(0);
        while let Some(cursor) = next {
            let page;
            (page, next) = self.read(|| self.link.records_with(letter[0], cursor)).await?;
            records.extend(page.into_iter().map(|(key, value)| (key.slice(1..), value)));
        }
        Ok(records)
    }

    /// Whether this is a part that may have missed a change of the whole pool.
    pub(crate) fn is_doubtful(&self) -> bool {
        self.role.as_part().is_some_and(|(own, parts)| parts.doubts.has(own))
    }

    /// To be called before a part takes work.
    #[boxed]
    pub(crate) async fn agree_with_other_parts(&self) -> Result<()> {
        let Some((own, parts)) = self.role.as_part().filter(|_| self.is_doubtful()) else { return Ok(()) };
        // A part that is still down must not make the others read again and again.
        self.header().await?;
        parts.agree(own, &[]).await
    }
}

impl Pool {
    /// Names the settings of the whole pool that are not the same in all parts.
    #[doc(hidden)]
    #[boxed]
    pub async fn differences(&self) -> Result<Vec<String>> {
        let Some(parted) = self.parts() else { return Ok(Vec::new()) };
        lasting(|| parted.parts.differences()).await.map_err(|error| error.at("pool.info", self.name()))
    }
}
