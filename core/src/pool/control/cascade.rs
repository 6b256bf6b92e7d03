//! The tasks that are cancelled with those of a bulk change, because they follow them.

use std::collections::BTreeSet;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::keys::{self, Fields};
use ponos_pool_model::pool::records::{State, Task};

use crate::pool::shared::Shared;

#[derive(Default)]
pub(super) struct Cascade {
    followers: BTreeSet<TaskId>,
    /// The tasks of the change itself that follow others.
    matched: BTreeSet<TaskId>,
}

impl Cascade {
    /// Adds the followers of tasks that are cancelled or deleted, and their followers in turn.
    #[boxed]
    pub(super) async fn add(&mut self, shared: &Shared, tasks: &[Task]) -> Result<()> {
        let blocked = tasks.iter().filter(|task| task.head.state == State::Blocked);
        self.matched.extend(blocked.map(|task| task.id.clone()));
        let passes_on = |task: &&Task| task.head.has_followers && task.head.state != State::Done;
        let mut open: Vec<TaskId> = tasks.iter().filter(passes_on).map(|task| task.id.clone()).collect();
        while let Some(id) = open.pop() {
            // The last task of a batch and a parent go on, and have the other mark.
            let prefix = keys::followers(&id).then([1]);
            let follower = |entry: &keys::Key| keys::text(keys::split(b"", keys::split(&prefix, entry).1).1);
            let ids: Vec<TaskId> = shared.entries(&prefix).await?.iter().map(follower).collect();
            let mut waiting = shared.tasks(&ids).await?;
            waiting
                .retain(|task| task.head.state == State::Blocked && self.followers.insert(task.id.clone()));
            open.extend(waiting.iter().filter(passes_on).map(|task| task.id.clone()));
        }
        Ok(())
    }

    pub(super) fn followers(&self) -> u64 {
        self.followers.difference(&self.matched).count() as u64
    }
}
