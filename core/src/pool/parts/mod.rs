//! Pools with parts: several ordinary pools behind one handle. This layer chooses parts and merges their answers, and has no rule of a pool.
//!
//! A public call first asks [`Pool::parts`]. One that forgot to would reach the directory, which refuses every command.

mod agreement;
mod grants;
mod opening;
mod overview;
mod routing;
mod search;
mod surveys;

pub(crate) use opening::{destroy, lost_directory, open, stored_part_count};

use std::sync::Arc;

use futures_util::future::{join_all, try_join_all};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::parts::was_created;
use ponos_pool_model::pool::records::Header;

use super::Pool;
use super::shared::after;
use super::shared::role::{Parts, Role};
use crate::parts::{SHARD_PATIENCE, ask_all, unless_missing};

/// A handle of a pool that has parts.
#[derive(Clone, Copy)]
pub(super) struct PartedPool<'a> {
    pool: &'a Pool,
    parts: &'a Parts,
}

impl Pool {
    pub(super) fn parts(&self) -> Option<PartedPool<'_>> {
        let Role::Parted(parts) = &self.shared.role else { return None };
        Some(PartedPool { pool: self, parts })
    }

    /// Its parts, or else itself.
    pub(super) fn members(&self) -> Vec<Self> {
        self.parts().map_or_else(|| vec![self.clone()], |parted| parted.members(None))
    }

    /// Those of them that have the tasks which a limit counts.
    pub(super) fn members_under(&self, limit: &[u8]) -> Vec<Self> {
        self.parts().map_or_else(
            || vec![self.clone()],
            |parted| parted.members(parted.parts.directory.part_of_limit(limit)),
        )
    }

    /// This handle for the parts that answer and have their data, so that metrics go on for those.
    #[boxed]
    pub(crate) async fn without_missing_parts(&self) -> Result<Self> {
        let Some(parted) = self.parts() else { return Ok(self.clone()) };
        let reads: Vec<_> = parted.parts.members.iter().map(|member| member.header()).collect();
        let headers = ask_all(SHARD_PATIENCE, reads).await;
        let headers: Vec<_> = headers.into_iter().map(unless_missing).collect::<Result<_>>()?;
        let is_missing = |index: &usize| headers[*index].as_ref().is_none_or(|header| header.format == 0);
        let missing_parts: Vec<_> = (0..headers.len()).filter(is_missing).collect();
        let answers: Option<Vec<_>> = headers.iter().cloned().collect();
        let is_unfinished = match answers.filter(|_| !missing_parts.is_empty()) {
            Some(headers) => !parted.parts.was_created(&headers).await?,
            None => false,
        };
        // Without any part, the reads fail and name one.
        let reads_all = is_unfinished || missing_parts.len() == headers.len();
        Ok(if reads_all { self.clone() } else { Self { missing_parts, ..self.clone() } })
    }

    /// Applies a command that concerns the tasks of a limit, wherever they are. A part that is down does not keep it from the others.
    #[boxed]
    pub(super) async fn apply_under(&self, limit: &[u8], command: Command) -> Result<()> {
        let command = Arc::new(command);
        let members = self.members_under(limit);
        let replies = join_all(members.iter().map(|member| member.shared.apply(command.clone()))).await;
        let changes = replies.iter().flatten().count();
        replies.into_iter().try_for_each(|reply| reply.map(drop)).map_err(|error| after(changes, error))
    }
}

impl<'a> PartedPool<'a> {
    /// This handle for one part alone.
    fn part(self, index: usize) -> Pool {
        let handles = self.pool.shared.own.get().expect("a handle is made with those of its parts");
        Pool { shared: handles[index].clone(), ..self.pool.clone() }
    }

    fn indexes(self, only: Option<usize>) -> impl Iterator<Item = usize> + 'a {
        let all = only.map_or(0..self.parts.members.len(), |index| index..index + 1);
        all.filter(move |index| !self.pool.missing_parts.contains(index))
    }

    fn members(self, only: Option<usize>) -> Vec<Pool> {
        self.indexes(only).map(|index| self.part(index)).collect()
    }

    /// Reads one part, or all at once. It fails if one is missing, which would otherwise look empty.
    async fn gather<T, F: Future<Output = Result<T>>>(
        self,
        only: Option<usize>,
        read: impl Fn(Pool) -> F,
    ) -> Result<Vec<T>> {
        let members = self.members(only);
        let found = try_join_all(members.iter().cloned().map(read).collect::<Vec<_>>()).await?;
        check_present(&members).await?;
        Ok(found)
    }
}

#[boxed]
async fn check_present(members: &[Pool]) -> Result<()> {
    let headers = try_join_all(members.iter().map(|member| member.shared.header())).await?;
    let Some(lost) = headers.iter().position(|header| header.format == 0) else { return Ok(()) };
    if let Some((_, parts)) = members[lost].shared.role.as_part() {
        let reads: Vec<_> = parts.members.iter().map(|member| member.header()).collect();
        if !parts.was_created(&try_join_all(reads).await?).await? {
            return Ok(());
        }
    }
    let error = Error::unavailable(
        "its server has no data of it: restore that, or start a worker, which creates it empty",
    );
    Err(members[lost].shared.role.note_failure(error))
}

impl Parts {
    async fn was_created(&self, headers: &[Header]) -> Result<bool> {
        let key = [keys::HEADER.to_vec()];
        let copy = unless_missing(self.members[0].read(|| self.links[1].get(&key)).await)?;
        Ok(was_created(copy.is_none_or(|records| records.iter().any(Option::is_some)), headers))
    }
}
