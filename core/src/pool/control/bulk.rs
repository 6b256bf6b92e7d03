//! Retrying, cancelling and deleting all tasks that match a filter.

use futures_util::future::join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::records::State::{
    Blocked, Cancelled, Dead, Delayed, Done, Held, InLine, Open, Parked, Ready, Retrying, Running, Waiting,
};
use ponos_pool_model::pool::records::{State, Task};

use super::cascade::Cascade;
use super::repair::Repair;
use crate::pool::Pool;
use crate::pool::shared::after;
use crate::pool::shared::filter::TaskFilter;
use crate::pool::shared::scan::{Order, PAGE, Scan};
use crate::pool::shared::states::TaskState;

/// The result of a bulk change.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BulkResult {
    /// How many tasks have matched in this call.
    pub matched: u64,
    /// How many of them were changed. The others had changed meanwhile, their unique name was taken, or their
    /// workflow had gone on without them.
    pub changed: u64,
    /// How many tasks were looked at, with the earlier calls.
    pub scanned: u64,
    /// About how many there are to look at.
    pub total: u64,
    /// Where the next call goes on, if `scan` has stopped this one.
    pub cursor: Option<String>,
    /// In a dry run, how many other tasks would be cancelled because they come `after` these. They count for `at_most`.
    pub followers: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Resume,
    Cancel,
    Delete,
}

impl Action {
    /// The states that it applies to. They are in the order in which tasks pass them, so that none slips behind the scan.
    fn states(self, filter: &TaskFilter) -> Result<&'static [State]> {
        let is_named = filter.wanted_states().next().is_some() || filter.id.is_some();
        let (states, rule): (&[State], _) = match self {
            Self::Resume if !is_named => return Ok(&[Parked, Dead]),
            Self::Delete if !is_named => {
                return Err(Error::invalid(
                    "say which tasks to delete by their state, such as state=dead, or by an id",
                ));
            }
            // A filter by id alone has never reached a cancelled task.
            Self::Resume if filter.wanted_states().next().is_none() => {
                return Ok(&[Delayed, Retrying, Parked, Dead]);
            }
            Self::Resume => (
                &[Delayed, Retrying, Parked, Dead, Cancelled],
                "must be dead, parked, cancelled, retrying or delayed",
            ),
            Self::Cancel => (
                &[Blocked, Delayed, InLine, Held, Retrying, Waiting, Parked, Ready, Running, Open],
                "has ended already: such tasks can be deleted",
            ),
            Self::Delete => (
                &[Blocked, Delayed, InLine, Held, Retrying, Waiting, Parked, Ready, Dead, Cancelled, Done],
                "cannot be deleted: cancel such tasks first",
            ),
        };
        let is_wrong = |state: &TaskState| !states.contains(&state.stored()[0]);
        filter
            .wanted_states()
            .find(is_wrong)
            .map_or(Ok(states), |state| Err(Error::invalid(format!("state={} {rule}", state.as_str()))))
    }
}

impl Pool {
    /// [Resumes](crate::pool::Task::resume) the dead and parked tasks that match, oldest first, or with that state the cancelled ones. With
    /// the state retrying or delayed, it [runs those now](crate::pool::Task::run_now). A dry run only counts.
    ///
    /// *Errors*: `Invalid` for another state, a wrong cursor, or an empty filter without [`TaskFilter::all`]; `Limited` if more than
    /// [`TaskFilter::at_most`] match; `Closed`, `Timeout`, `Unavailable`. *Consistency*: not atomic. Tasks
    /// that are enqueued or fail again meanwhile are left alone. *Cost*: that of [`Pool::find`], and a round trip for about 20 changes.
    pub async fn resume_where(&self, filter: &TaskFilter, dry_run: bool) -> Result<BulkResult> {
        self.change_all(Action::Resume, filter, dry_run)
            .await
            .map_err(|error| error.at("pool.resume_where", self.name()))
    }

    /// [Cancels](crate::pool::Task::cancel) the tasks that match and have not ended.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Pool::resume_where`].
    pub async fn cancel_where(&self, filter: &TaskFilter, dry_run: bool) -> Result<BulkResult> {
        self.change_all(Action::Cancel, filter, dry_run)
            .await
            .map_err(|error| error.at("pool.cancel_where", self.name()))
    }

    /// [Deletes](crate::pool::Task::delete) the tasks that match. The filter needs an id, or a state other than running.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Pool::resume_where`].
    pub async fn delete_where(&self, filter: &TaskFilter, dry_run: bool) -> Result<BulkResult> {
        self.change_all(Action::Delete, filter, dry_run)
            .await
            .map_err(|error| error.at("pool.delete_where", self.name()))
    }

    #[boxed]
    async fn change_all(&self, action: Action, filter: &TaskFilter, dry_run: bool) -> Result<BulkResult> {
        drop(self.shared.enter()?);
        let states = action.states(filter)?;
        if !filter.has_condition() && !filter.all && self.tenant.is_empty() {
            return Err(Error::invalid("the filter is empty: say which tasks, or give the option all"));
        }
        if [&filter.error, &filter.payload].into_iter().flatten().any(String::is_empty) {
            return Err(Error::invalid(
                "an empty error or payload matches every task: give a text, or leave it out",
            ));
        }
        if let Some(most) = filter.at_most.filter(|_| filter.cursor.as_deref().is_none_or(str::is_empty)) {
            let unbounded = TaskFilter { scan: None, at_most: None, ..filter.clone() };
            let BulkResult { matched, followers, .. } = self.sweep(action, &unbounded, states, true).await?;
            if matched + followers > most {
                let others = if followers > 0 { format!(", {followers} follow them") } else { String::new() };
                let message = format!(
                    "{matched} tasks match{others}, and at_most={most}: nothing was changed; check the filter"
                );
                return Err(Error::new(ErrorKind::Limited, message));
            }
        }
        self.sweep(action, filter, states, dry_run).await
    }

    #[boxed]
    pub(crate) async fn sweep(
        &self,
        action: Action,
        filter: &TaskFilter,
        states: &[State],
        dry_run: bool,
    ) -> Result<BulkResult> {
        if let Some(unbounded) = self.parts() {
            return unbounded.sweep(action, filter, states, dry_run).await;
        }
        let mut scan = Scan::open(self, filter, states, Order::OldestFirst).await?;
        let (mut matched, mut changed) = (0, 0);
        let mut cascade = Cascade::default();
        while let Some(mut tasks) = scan.next(PAGE).await.map_err(|error| after(changed, error))? {
            tasks.retain(|Task { head, .. }| {
                head.order <= scan.began && (action == Action::Cancel || head.fence <= scan.began)
            });
            matched += tasks.len() as u64;
            if dry_run {
                if action != Action::Resume {
                    cascade.add(&self.shared, &tasks).await?;
                }
                continue;
            }
            if let Some(most) = filter.at_most.filter(|most| matched > *most) {
                let message =
                    format!("more than at_most={most} tasks match by now, so it has stopped after {changed}");
                return Err(after(changed, Error::new(ErrorKind::Limited, message)));
            }
            tasks.sort_by_key(|task| task.head.order); // tasks of one key start in their order
            if action == Action::Resume && filter.id.is_none() {
                let given_up = tasks.extract_if(.., |task| !task.head.state.is_timed()).collect();
                let _pass = self.shared.enter()?;
                changed += Repair::new(&self.shared)
                    .resume_many(given_up)
                    .await
                    .map_err(|error| after(changed, error))?;
            }
            let changes: Vec<_> = tasks.iter().map(|task| self.change(action, task)).collect();
            let outcomes = join_all(changes).await;
            changed += outcomes.iter().flatten().count();
            let is_failure =
                |error: &Error| !matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound);
            if let Some(error) = outcomes.into_iter().filter_map(Result::err).find(is_failure) {
                return Err(after(changed, error));
            }
        }
        Ok(BulkResult {
            matched,
            changed: changed as u64,
            scanned: scan.scanned,
            total: scan.total,
            cursor: scan.cursor(),
            followers: cascade.followers(),
        })
    }

    async fn change(&self, action: Action, found: &Task) -> Result<()> {
        let task = self.handle(found.id.clone());
        match (action, found.head.state) {
            (Action::Resume, Delayed | Retrying) => task.run_now().await,
            (Action::Resume, _) => task.resume(None).await,
            (Action::Cancel, _) => task.cancel().await,
            (Action::Delete, state) => task.delete_in(state).await,
        }
    }
}

impl Pool {
    /// [Resumes](crate::pool::Task::resume) the tasks that are dead, parked or retrying, at most `most`, and returns how many.
    ///
    /// *Errors*: `Invalid` for another state; `Closed`, `Timeout`, `Unavailable`. *Consistency*: not atomic; a task
    /// is skipped if it has changed meanwhile, or if its unique name is taken. *Cost*: that of [`Pool::tasks`], and one
    /// round trip for each.
    #[boxed]
    pub async fn resume_all(&self, state: TaskState, most: usize) -> Result<usize> {
        let resumed = async {
            if let Some(unbounded) = self.parts() {
                return unbounded.resume_all(state, most).await;
            }
            if !matches!(state, TaskState::Dead | TaskState::Parked | TaskState::Retrying) {
                let state = state.as_str();
                return Err(Error::invalid(format!("state={state} must be dead, parked or retrying")));
            }
            let _pass = self.shared.enter()?;
            Repair::new(&self.shared).resume_many(self.shared.first_tasks(state, most).await?).await
        };
        resumed.await.map_err(|error| error.at("pool.resume_all", self.name()))
    }
}
