//! The part of a task that is known only by its id. An id names no part, so it stays valid when the number of parts changes.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::task::split_id;
use ponos_pool_model::pool::{TaskId, keys};

use super::{NAME_LENGTH, Shared};
use crate::handle::Handle;
use crate::parts::SLOW_PART;

/// The pool or part that has a task. Until [`Location::find`] has found the task, it is the likeliest part.
#[derive(Clone, Debug)]
pub(crate) struct Location {
    likeliest: Arc<Handle<Shared>>,
    /// Absent if the task can be nowhere else.
    search: Option<Arc<Search>>,
}

#[derive(Debug)]
struct Search {
    parted: Arc<Handle<Shared>>,
    found: OnceLock<Arc<Handle<Shared>>>,
}

impl Location {
    pub(crate) const fn known(pool: Arc<Handle<Shared>>) -> Self {
        Self { likeliest: pool, search: None }
    }

    pub(crate) fn guessed(likeliest: Arc<Handle<Shared>>, parted: Arc<Handle<Shared>>) -> Self {
        Self { likeliest, search: Some(Arc::new(Search { parted, found: OnceLock::new() })) }
    }

    pub(crate) async fn find(&self, id: &TaskId) -> Result<()> {
        if let Some(search) = self.search.as_ref().filter(|search| search.found.get().is_none())
            && let Some(part) = search.run(&self.likeliest, id).await?
        {
            search.found.get_or_init(|| part);
        }
        Ok(())
    }
}

impl Deref for Location {
    type Target = Arc<Handle<Shared>>;

    fn deref(&self) -> &Self::Target {
        self.search.as_ref().and_then(|search| search.found.get()).unwrap_or(&self.likeliest)
    }
}

impl Search {
    #[boxed]
    async fn run(&self, likeliest: &Arc<Handle<Shared>>, id: &TaskId) -> Result<Option<Arc<Handle<Shared>>>> {
        let look = |part: Arc<Handle<Shared>>| async move {
            let head = part.get(&[keys::head(&**id)]).await?.pop().flatten();
            Ok(head.map(|_| part))
        };
        let is_random = split_id(id).1.len() == NAME_LENGTH as usize;
        if is_random
            && let Ok(Some(part)) =
                time::within(time::after(SLOW_PART), "the answer", look(likeliest.clone())).await
        {
            return Ok(Some(part));
        }
        let parts = self.parted.own.get().cloned().unwrap_or_default();
        let mut looks = parts.into_iter().map(look).collect();
        let Some(part) = first_found(&mut looks).await? else { return Ok(None) };
        if let Ok(Some(_)) = time::within(time::after(SLOW_PART), "the answer", first_found(&mut looks)).await
        {
            return Err(Error::conflict(
                "several tasks have this id, which parts keep unique only within a key: find them by task_id and key",
            ));
        }
        Ok(Some(part))
    }
}

/// The first answer that has something. Nothing is found only if all parts say so.
pub(crate) async fn first_found<T, F: Future<Output = Result<Option<T>>>>(
    looks: &mut FuturesUnordered<F>,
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
