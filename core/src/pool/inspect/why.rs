//! Reads the context from which `pool-model/src/pool/inspect/why.rs` says why a task waits.

use ponos_handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, excerpt, quoted};
use ponos_model::why::{WaitCause, Why};
use ponos_pool_model::pool::checkpoint::Checkpoint;
use ponos_pool_model::pool::durable::journal::Journal;
use ponos_pool_model::pool::inspect::why::{WaitContext, deadlock, why};
use ponos_pool_model::pool::keys::{Fields, part};
use ponos_pool_model::pool::records::{self, Inbox, Line, Spec, State};
use ponos_pool_model::pool::task::Options;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{TaskId, keys};
use smol_str::SmolStr;

use super::find::SEARCHED;
use crate::pool::Pool;
use crate::pool::options::check_name;
use crate::pool::shared::Shared;
use crate::pool::shared::filter::TaskFilter;
use crate::pool::shared::scan::{Order, Scan};
use crate::pool::shared::task::Task;

/// How far a chain of predecessors is followed.
const CHAIN: usize = 100;

/// How many tasks that wait for each other are followed.
const DEPTH: usize = 8;

/// The tasks through which an answer has come, the asked one first.
type Path<'a> = &'a [TaskId];

impl Shared {
    pub(super) async fn why(&self, task: &records::Task) -> Result<Why> {
        self.why_within(task, &[]).await
    }

    #[boxed]
    async fn why_within(&self, task: &records::Task, path: Path<'_>) -> Result<Why> {
        if path.contains(&task.id) {
            return Ok(deadlock(task));
        }
        let task = &self.with_groups(std::slice::from_ref(task)).await?.swap_remove(0);
        let mut context = self.context(task).await?;
        let path = &[path, std::slice::from_ref(&task.id)].concat();
        context.blocker = match task.head.state {
            State::InLine => self.holder(&task.spec, path).await?,
            State::Blocked => self.first_predecessor(task, path).await?,
            State::Waiting if path.len() < DEPTH => self.awaited_child(&context.pending, path).await?,
            _ => None,
        };
        self.with_load(task, context).await
    }

    /// The running tasks are read only if they are what it waits for.
    async fn with_load(&self, task: &records::Task, mut context: WaitContext) -> Result<Why> {
        let answer = why(task, &context);
        if !matches!(answer.cause, WaitCause::RunningLimit | WaitCause::Busy) {
            return Ok(answer);
        }
        context.load = self.census_of_runs().await?.context.load;
        Ok(why(task, &context))
    }

    /// A child that has not ended. A parked one comes first, because only an operator can end that wait.
    async fn awaited_child(
        &self,
        pending: &[(SmolStr, Checkpoint)],
        path: Path<'_>,
    ) -> Result<Option<(records::Task, Why)>> {
        let ids = pending.iter().map(|(_, checkpoint)| checkpoint.child.clone()).filter(|id| !id.is_empty());
        let children = self.tasks(&ids.take(CHAIN).collect::<Vec<_>>()).await?;
        let Some(child) = children.into_iter().min_by_key(|child| child.head.state != State::Parked) else {
            return Ok(None);
        };
        let why = self.why_within(&child, path).await?;
        Ok(Some((child, why)))
    }

    /// Adds what the checkpoints of a suspended task, or of one that was given up, say.
    #[boxed]
    async fn with_checkpoints(&self, task: &records::Task, mut context: WaitContext) -> Result<WaitContext> {
        if matches!(task.head.state, State::Waiting | State::Running) {
            let divergence = self.divergences(std::slice::from_ref(task)).await?.pop().flatten();
            context.divergence =
                divergence.map(|failure| String::from_utf8_lossy(&failure.error).into_owned());
        }
        if task.head.state == State::Running && task.head.has_parts {
            let wait = self.get(&[keys::parts(task).then(part::BUDGET_WAIT)]).await?.pop().flatten();
            context.budget_wait = wait.and_then(Wire::decode);
        } else if task.head.state == State::Waiting {
            let snapshot = self.snapshot(task).await?;
            let all =
                snapshot.checkpoints.iter().map(|(name, stored)| (name.clone(), stored.checkpoint.clone()));
            // A wait that an earlier run has left behind may have a time before that of the task.
            context.pending = all
                .filter(|(_, checkpoint)| checkpoint.is_pending() && checkpoint.due >= task.head.at)
                .collect();
            context.pending.sort_by_key(|(_, checkpoint)| checkpoint.order);
            let (untaken, _) = Journal::new(snapshot).untaken_signals();
            context.untaken_signals = untaken.into_iter().map(|(name, _)| name).collect();
        } else if matches!(task.head.state, State::Dead | State::Parked) {
            context.advice = self.advice_against_retry(task).await?;
            context.suspect_signals = self.diagnose(task).await?.suspect_signals();
            context.live_children = self.live_children(task).await?;
        }
        Ok(context)
    }

    /// How many messages a resident has not processed.
    async fn unprocessed(&self, task: &records::Task) -> Result<u64> {
        if !task.is_resident() {
            return Ok(0);
        }
        let inbox = self.get(&[keys::parts(task).then(part::INBOX)]).await?.pop().flatten();
        Ok(inbox.and_then(Inbox::decode).map_or(0, |inbox| inbox.next.saturating_sub(inbox.first)))
    }

    /// The context without the blocker.
    #[boxed]
    async fn context(&self, task: &records::Task) -> Result<WaitContext> {
        let (records::Task { head, spec, .. }, entry) = (task, keys::entry(task));
        let mut names =
            vec![keys::POOL.to_vec(), keys::kind_limit(&*spec.kind), keys::tenant_limit(&*spec.tenant)];
        names.extend(keys::key_limit_of(task));
        let error = self.last_error(task).await?.map(|error| excerpt(first_line(&error)));
        let is_queued = matches!(head.state, State::Ready | State::InLine | State::Held);
        let context = WaitContext {
            limits: self.with_other_parts(self.read_limits(names).await?).await?,
            ahead: if is_queued { self.count(keys::queue_of(&entry), &entry).await? } else { 0 },
            failure: if head.state == State::Retrying {
                error.unwrap_or_default()
            } else {
                crate::pool::shared::failures::explain(task, error)
            },
            messages: self.unprocessed(task).await?,
            ..self.surroundings().await?
        };
        self.with_checkpoints(task, context).await
    }

    /// The task that has taken a key last, if it still holds it.
    async fn holder(&self, spec: &Spec, path: Path<'_>) -> Result<Option<(records::Task, Why)>> {
        let mut before = None;
        // If it has ended between the two reads, the next one has the key.
        for _ in 0..5 {
            let last = self.line(spec).await?.and_then(|line| line.last);
            let Some(id) = last.filter(|id| before.replace(id.clone()).as_ref() != Some(id)) else { break };
            if let Some(task) = self.task(&id).await?.filter(|task| task.head.holds_key) {
                // The task in line may have taken the key since it was read, which is no circle.
                let path = if path.last() == Some(&task.id) { &[] } else { path };
                let why = self.why_within(&task, path).await?;
                return Ok(Some((task, why)));
            }
        }
        Ok(None)
    }

    async fn line(&self, spec: &Spec) -> Result<Option<Line>> {
        Ok(self.get(&[keys::line(spec)]).await?.pop().flatten().and_then(Line::decode))
    }

    /// The predecessor at the start of the chain that a task waits for.
    async fn first_predecessor(
        &self,
        task: &records::Task,
        path: Path<'_>,
    ) -> Result<Option<(records::Task, Why)>> {
        let mut first = task.clone();
        for _ in 0..CHAIN {
            let Some(before) = self.predecessor(&first).await? else { return Ok(None) };
            if before.head.state != State::Blocked {
                let why = self.why_within(&before, path).await?;
                return Ok(Some((before, why)));
            }
            first = before;
        }
        Ok(Some((
            first,
            Why::new(WaitCause::Predecessor, "it follows other tasks", "ask why that task waits"),
        )))
    }

    /// One that has not ended. One that was given up comes first, because only an operator can end that wait.
    async fn predecessor(&self, task: &records::Task) -> Result<Option<records::Task>> {
        let body = self.get(&[keys::body(&*task.id)]).await?.pop().flatten().unwrap_or_default();
        let Options { mut after, batch, .. } = Options::of_body(&body).unwrap_or_default().0;
        after
            .extend((0..batch).filter_map(|number| crate::pool::produce::batch::member_id(&task.id, number)));
        let blocks = |before: &records::Task| {
            !before.head.state.has_ended() || (before.head.state == State::Dead && !task.spec.ends_batch())
        };
        let open = self.tasks(&after).await?.into_iter().filter(blocks);
        Ok(open.min_by_key(|before| !matches!(before.head.state, State::Dead | State::Parked)))
    }
}

impl Task {
    /// Says why the task has not ended, and what would end the wait. If there are several causes, it names the first to remove.
    ///
    /// *Errors*: as [`Task::info`]. *Consistency*: from several reads, between which the pool may change. *Cost*: about seven round
    /// trips; twice as many if it waits for another task.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?;
    /// let why = pool.enqueue("welcome", "ann").await?.why().await?;
    /// assert_eq!((why.cause, &*why.reason), (ponos::WaitCause::NoWorker, "the pool has no worker"));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn why(&self) -> Result<Why> {
        let why = async {
            let _pass = self.enter().await?;
            self.shared.why(&self.shared.or_gone(self.shared.task(&self.id).await?).await?).await
        };
        why.await.map_err(self.at("task.why"))
    }
}

impl Pool {
    /// Says what keeps the tasks of a key waiting: [why](Task::why) the task that holds the key has not ended, or its resident.
    ///
    /// *Errors*: `Invalid` for a bad key; `Closed`, `Timeout`, `Unavailable`. *Consistency*, *cost*: as [`Task::why`]; if no task of this
    /// tenant holds the key, a scan of the tasks that have not ended.
    #[boxed]
    pub async fn why_key(&self, key: &str) -> Result<Why> {
        let why = async {
            if let Some(parted) = self.parts() {
                return parted.why_key(key).await;
            }
            let _pass = self.shared.enter()?;
            check_name("key", key)?;
            self.shared.catch_up().await?;
            let spec = Spec { tenant: (*self.tenant).into(), key: key.into(), ..Spec::default() };
            if let Some(why) = self.why_held(&spec).await? {
                return Ok(why);
            }
            let Some(task) = self.open_task_of(key).await? else {
                return Ok(Why::new(
                    WaitCause::Nothing,
                    format!("no task with the key {} waits or runs", quoted(key)),
                    "",
                ));
            };
            match self.why_held(&task.spec).await? {
                Some(why) => Ok(why),
                None => {
                    Ok(about(&task, &format!("has the key {}", quoted(key)), self.shared.why(&task).await?))
                }
            }
        };
        why.await.map_err(|error: Error| error.at("pool.why_key", self.name()))
    }

    async fn why_held(&self, spec: &Spec) -> Result<Option<Why>> {
        let Some((holder, why)) = self.shared.holder(spec, &[]).await? else { return Ok(None) };
        let line = keys::line(spec);
        let behind = self.shared.count(&line, &[&line, keys::LAST].concat()).await?;
        let mut why =
            about(&holder, &format!("holds the key {}, with {behind} behind it", quoted(&spec.key)), why);
        why.count = Some(behind);
        Ok(Some(why))
    }

    /// A task of a key that has not ended; of any tenant, unless this handle has one.
    async fn open_task_of(&self, key: &str) -> Result<Option<records::Task>> {
        let filter = TaskFilter { key: Some(key.to_owned()), ..TaskFilter::default() };
        let states: Vec<_> = SEARCHED.into_iter().filter(|state| !state.has_ended()).collect();
        let mut scan = Scan::open(self, &filter, &states, Order::OldestFirst).await?;
        while let Some(mut found) = scan.next(1).await? {
            if !found.is_empty() {
                return Ok(found.pop());
            }
        }
        Ok(None)
    }
}

/// The cause of a task as that of its key.
fn about(task: &records::Task, relation: &str, own: Why) -> Why {
    let mut why =
        Why::new(own.cause, format!("the task {} {relation}: {}", quoted(&task.id), own.reason), own.remedy);
    why.subject = Some(task.id.to_string());
    why
}
