//! The part of a task that is known only by its id. An id names no part, so it stays valid when the number of parts changes.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use ponos_base::rt::Pass;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::{TaskId, keys};

use super::{SLOW_PART, Whole};
use crate::handle::Handle;
use crate::pool::{Shared, Task};

/// The pool or part that has a task. Until [`Task::enter`] has found the task, it is the likeliest part.
#[derive(Clone, Debug)]
pub(in crate::pool) struct Location {
    likeliest: Arc<Handle<Shared>>,
    /// Absent if the task can be nowhere else.
    search: Option<Arc<Search>>,
}

#[derive(Debug)]
struct Search {
    whole: Arc<Handle<Shared>>,
    found: OnceLock<Arc<Handle<Shared>>>,
}

impl Location {
    pub(in crate::pool) const fn known(pool: Arc<Handle<Shared>>) -> Self {
        Self { likeliest: pool, search: None }
    }
}

impl Deref for Location {
    type Target = Arc<Handle<Shared>>;

    fn deref(&self) -> &Self::Target {
        self.search.as_ref().and_then(|search| search.found.get()).unwrap_or(&self.likeliest)
    }
}

impl Whole<'_> {
    pub(in crate::pool) fn location(self, id: &str) -> Location {
        let (index, is_certain) = self.parts.directory.part_of_id(id);
        let search = (!is_certain)
            .then(|| Arc::new(Search { whole: self.pool.shared.clone(), found: OnceLock::new() }));
        Location { likeliest: self.part(index).shared, search }
    }
}

impl Task {
    /// Lets a call in, and finds the part of the task.
    pub(in crate::pool) async fn enter(&self) -> Result<Pass> {
        let pass = self.shared.enter()?;
        if let Some(search) = self.shared.search.as_ref().filter(|search| search.found.get().is_none())
            && let Some(part) = search.run(&self.shared, &self.id).await?
        {
            search.found.get_or_init(|| part);
        }
        Ok(pass)
    }
}

impl Search {
    #[boxed]
    async fn run(&self, likeliest: &Arc<Handle<Shared>>, id: &TaskId) -> Result<Option<Arc<Handle<Shared>>>> {
        let look = |part: Arc<Handle<Shared>>| async move {
            let head = part.get(&[keys::head(&**id)]).await?.pop().flatten();
            Ok(head.map(|_| part))
        };
        if let Ok(Some(part)) =
            time::within(time::after(SLOW_PART), "the answer", look(likeliest.clone())).await
        {
            return Ok(Some(part));
        }
        let parts = self.whole.own.get().cloned().unwrap_or_default();
        first_found(parts.into_iter().map(look).collect()).await
    }
}

/// The first answer that has something. Nothing is found only if all parts say so.
pub(super) async fn first_found<T, F: Future<Output = Result<Option<T>>>>(
    mut looks: FuturesUnordered<F>,
) -> Result<Option<T>> {
    let mut outcome = Ok(None);
    while let Some(answer) = looks.next().await {
        match answer {
            Ok(None) => {}
            Ok(found) => return Ok(found),
            failure => outcome = failure,
        }
    }
    outcome
}
