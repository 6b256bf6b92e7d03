//! Pools with parts: several ordinary pools behind one handle. This layer chooses parts and merges their answers, and has no rule of a pool.
//!
//! A public call first asks [`Pool::parts`]. One that forgot to would reach the directory, which refuses every command.

mod grants;
mod location;
mod opening;
mod overview;
mod routing;
mod search;
mod spreader;

pub(super) use location::Location;
pub(crate) use opening::{destroy, open};

use std::ops::Range;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use ponos_engine::pool::PoolEngine;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::parts::Part;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::parts::Directory;

use self::spreader::Spreader;
use super::Pool;
use super::shared::{Shared, after};

/// After this time without an answer from one part, work that can do without it goes on.
pub(super) const SLOW_PART: Duration = Duration::from_millis(250);

/// The ids that a worker has in the parts differ only in these bits, which count its memberships.
pub(super) const MEMBERSHIP_BITS: WorkerId = 0xffff;

/// The parts of a pool that a client has open.
pub(super) struct Parts {
    pub(super) directory: Directory,
    members: Vec<Arc<Shared>>,
    /// Of the directory, and of its copy.
    links: [Arc<dyn PoolEngine>; 2],
    spreader: Spreader,
    /// Callers that find a queue full would otherwise refuse each other's writes.
    making_room: Arc<tokio::sync::Mutex<()>>,
}

/// The place of an open pool among others.
pub(super) enum Role {
    Single,
    Whole(Arc<Parts>),
    Part(Part, Weak<Parts>),
}

impl Role {
    /// The index of a part, and all parts.
    pub(super) fn as_part(&self) -> Option<(usize, Arc<Parts>)> {
        let Self::Part(part, parts) = self else { return None };
        Some((part.index, parts.upgrade()?))
    }

    /// Names a part in its outage, and keeps tasks away from it that can go anywhere.
    pub(super) fn note_failure(&self, error: Error) -> Error {
        let Self::Part(part, parts) = self else { return error };
        if let Some(parts) = parts.upgrade().filter(|_| error.is_outage()) {
            parts.spreader.avoid(part.index);
        }
        part.explain(error)
    }

    /// The id of a worker as users see it: the same in all parts.
    pub(super) const fn public_id(&self, worker: WorkerId) -> WorkerId {
        if matches!(self, Self::Single) { worker } else { worker & !MEMBERSHIP_BITS }
    }
}

/// A handle of a pool that has parts.
#[derive(Clone, Copy)]
pub(super) struct Whole<'a> {
    pool: &'a Pool,
    parts: &'a Parts,
}

impl Pool {
    pub(super) fn parts(&self) -> Option<Whole<'_>> {
        let Role::Whole(parts) = &self.shared.role else { return None };
        Some(Whole { pool: self, parts })
    }

    /// Its parts, or else itself.
    pub(super) fn members(&self) -> Vec<Self> {
        self.parts().map_or_else(|| vec![self.clone()], |whole| whole.members(None))
    }

    /// Those of them that have the tasks which a limit counts.
    pub(super) fn members_under(&self, limit: &[u8]) -> Vec<Self> {
        self.parts().map_or_else(
            || vec![self.clone()],
            |whole| whole.members(whole.parts.directory.part_of_limit(limit)),
        )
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

impl Whole<'_> {
    /// This handle for one part alone.
    fn part(self, index: usize) -> Pool {
        let handles = self.pool.shared.own.get().expect("a handle is made with those of its parts");
        Pool { shared: handles[index].clone(), ..self.pool.clone() }
    }

    fn indexes(self, only: Option<usize>) -> Range<usize> {
        only.map_or(0..self.parts.members.len(), |index| index..index + 1)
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
    let error = Error::unavailable(
        "its server has no data of it: restore that, or start a worker, which creates it empty",
    );
    Err(members[lost].shared.role.note_failure(error))
}
