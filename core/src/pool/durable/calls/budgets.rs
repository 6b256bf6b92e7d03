//! A handler spends a budget, settles the true cost, or holds its kind or tenant.
//!
//! A refused spend sends the task back to its queue, and holds the tasks like it. If a new run would repeat work that has cost
//! something, the handler waits in its worker instead, and lends its permit.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::command::{Command, Reply, Settle, Spend, Spent};
use ponos_pool_model::pool::durable::replay::CallId;
use ponos_pool_model::pool::inspect::why::BudgetWait;
use ponos_pool_model::pool::keys::{self, Fields, Key, part};
use ponos_pool_model::pool::metering::budget::{DueHold, MAX_UNITS, Rates, Receipt, Spender};
use ponos_pool_model::pool::metering::hold::TimedHold;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;
use tokio::sync::RwLockReadGuard;

use crate::pool::control::budgets::LONGEST_PERIOD;
use crate::pool::durable::ordering::Written;
use crate::pool::durable::origin::Origin;
use crate::pool::durable::state::Spends;
use crate::pool::options::check_name;
use crate::pool::worker::job::Job;
use crate::pool::worker::lending::LentPermit;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// A handler that waits asks again after this time, or after an eighth of its wait so far. Others may have settled below their estimates.
const MIN_ASK_INTERVAL: Duration = Duration::from_secs(1);

/// How many spends of a run can still be settled.
const MAX_OPEN_RECEIPTS: usize = 10_000;

/// A provider may send `Retry-After: 0`, and a hold uses no retry. Without a pause, its tasks would call in a busy loop.
const MIN_HOLD: Duration = Duration::from_millis(250);

/// How long a kind is held when the part with the budgets has not answered. It is longer than the wait for that answer.
const OUTAGE_HOLD: Duration = Duration::from_secs(15);

/// A spend that its budget has counted.
struct Granted<'a> {
    slot: u64,
    has_waited: bool,
    /// No refusal sends the task back while this is held.
    asking: RwLockReadGuard<'a, ()>,
}

impl Spends {
    /// The open spends that pay for the same request as the next one of this budget. They follow its last spend, and their budgets
    /// come before it in each round.
    fn open_before(&self, budget: &str) -> Vec<Receipt> {
        let last =
            self.last_numbers.iter().find(|(known, _)| known == budget).map_or(0, |(_, number)| *number);
        let earlier = self.last_numbers.iter().take_while(|(known, _)| known != budget);
        earlier
            .filter(|(_, number)| *number > last)
            .filter_map(|(_, number)| self.receipts.get(number).cloned())
            .collect()
    }
}

/// Counts a try as one that has asked to go back to the queue, until it is dropped.
struct Refusal<'a> {
    run: &'a Run,
    call: Option<CallId>,
}

impl<'a> Refusal<'a> {
    fn new(run: &'a Run, call: Option<CallId>) -> Self {
        run.durable.spends.lock().refused_tries.extend(call);
        Self { run, call }
    }
}

impl Drop for Refusal<'_> {
    fn drop(&mut self) {
        self.run.durable.spends.lock().refused_tries.retain(|other| Some(*other) != self.call);
    }
}

/// A wait for a budget inside a handler. It holds no permit, and the time limit begins again after it.
struct WaitInHandler {
    owner: Arc<Run>,
    _permit: LentPermit,
}

impl WaitInHandler {
    fn begin(job: &Job) -> Self {
        let owner = job.run.owner_of_permit();
        let wait = Self { _permit: LentPermit::new(job.runner.clone(), owner.clone()), owner };
        wait.count(|waits| waits + 1);
        wait
    }

    fn count(&self, change: fn(usize) -> usize) {
        let spends = &mut *self.owner.durable.spends.lock();
        spends.waits = change(spends.waits);
        for run in self.owner.runs_of_call() {
            run.call.with(|calls, id| calls.set_timed(id, spends.waits == 0));
        }
    }
}

impl Drop for WaitInHandler {
    fn drop(&mut self) {
        self.count(|waits| waits - 1);
    }
}

impl Job {
    /// Takes an estimate from a [budget](crate::pool::Pool::limit_budget), and returns a receipt for [`Job::settle`]. Call it just before
    /// the request that it pays for; in a durable function, inside the step.
    ///
    /// If the budget is used up, the task goes back to its place in the queue without using a retry, and this fails with `Suspended`.
    /// If the next run would repeat an earlier spend or another step, the call waits instead.
    ///
    /// *Errors*: `NotFound` for an unknown budget; `Invalid` for an estimate above its rate; `Suspended` and `Fenced` if this run is over:
    /// pass these on. *Consistency*: each call counts once, and a replay does not count. An estimate that is never settled stays spent.
    /// *Cost*: one round trip, shared with others.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::pool::{Budget, Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("chat").await?;
    /// pool.limit_budget("tokens", Budget::new(30_000, std::time::Duration::from_secs(60))).await?;
    /// let answer = async |job: Job| {
    ///     let receipt = job.spend("tokens", 4_000).await?;
    ///     job.settle(&receipt, 1_250).await
    /// };
    /// let _worker = pool.work(Handlers::new().on("answer", answer)).await?;
    /// pool.enqueue("answer", "").await?.result().await?;
    /// assert_eq!(pool.budgets().await?[0].used, 1_250);
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn spend(&self, budget: &str, estimate: u64) -> Result<String> {
        self.spend_from(Origin::in_rust(), budget, estimate).await
    }

    #[doc(hidden)]
    pub async fn spend_from(&self, origin: Origin, budget: &str, estimate: u64) -> Result<String> {
        let spent =
            self.in_turn(Written("spend", budget.as_bytes()), self.spend_once(origin, budget, estimate));
        spent.await.map_err(|error| error.at("job.spend", self.kind()))
    }

    #[boxed]
    async fn spend_once(&self, origin: Origin, budget: &str, estimate: u64) -> Result<String> {
        check_name("the budget", budget)?;
        let is_replaying = self.is_replaying();
        self.check_run()?;
        let call = self.try_of(origin)?.map(|(call, _)| call);
        let is_stored = call.is_none() && self.run.journal().replay.take_spend(budget);
        let owner = self.run.owner_of_permit();
        let mut receipt = None;
        let _asking;
        if call.is_some() || !(is_stored || is_replaying) {
            let _no_suspension = self.work(budget)?;
            self.check_tenants_of_call(budget).await?;
            let granted = self.until_granted(&owner, call, budget, estimate).await?;
            if granted.has_waited {
                drop(granted.asking);
                self.renew_spends_before(&owner, call, budget).await?;
                _asking = owner.durable.asking.read().await;
            } else {
                _asking = granted.asking;
            }
            receipt = Some(Receipt {
                number: 0,
                budget: budget.into(),
                slot: granted.slot,
                estimate,
                is_of_step: call.is_some(),
            });
        } else {
            self.warn_once("a replay does not count a spend outside of steps, nor its settle: spend inside the step that makes the request");
        }
        let spends = &mut *self.run.durable.spends.lock();
        spends.count += 1;
        match spends.last_numbers.iter_mut().find(|(known, _)| known == budget) {
            Some((_, number)) => *number = spends.count,
            None => spends.last_numbers.push((budget.into(), spends.count)),
        }
        match call {
            Some(call) => spends.paid_tries.push(call),
            None if is_stored || self.run.task.is_resident() => {}
            None => {
                spends.outside_steps.push(budget.into());
                spends.has_unsaved_spend |= receipt.is_some();
            }
        }
        spends
            .receipts
            .extend(receipt.map(|receipt| (spends.count, Receipt { number: spends.count, ..receipt })));
        if spends.receipts.len() > MAX_OPEN_RECEIPTS {
            spends.receipts.pop_first();
        }
        Ok(format!("{}-{}", self.fence(), spends.count))
    }

    /// One request may need several budgets, as of requests and of tokens. While the last spend has waited, the earlier ones have aged,
    /// and their units may be free again. So they are made anew.
    async fn renew_spends_before(&self, owner: &Run, call: Option<CallId>, budget: &str) -> Result<()> {
        const EACH_JOB: &str = "the jobs of one call spend one by one, and have waited in between: \
            if they share a request, it can exceed the budget, so spend its whole estimate on one job";
        let has_open_spend = |run: &Arc<Run>| {
            !Arc::ptr_eq(run, &self.run)
                && run.durable.spends.lock().receipts.values().any(|open| open.budget == budget)
        };
        if self.run.runs_of_call().iter().any(has_open_spend) {
            self.warn_once(EACH_JOB);
        }
        let aged = self.run.durable.spends.lock().open_before(budget);
        for receipt in aged {
            self.apply_settle(&self.run, &receipt, 0).await;
            // Its handler must not settle the old spend as well, if the new one fails.
            self.run.durable.spends.lock().receipts.remove(&receipt.number);
            let slot = self.until_granted(owner, call, &receipt.budget, receipt.estimate).await?.slot;
            self.run.durable.spends.lock().receipts.insert(receipt.number, Receipt { slot, ..receipt });
        }
        Ok(())
    }

    /// A tenant's rate has to count only its own tasks, and hold only those. So a call of several tenants goes back, unless it
    /// has paid something, and from then on this worker gathers each tenant apart.
    async fn check_tenants_of_call(&self, budget: &str) -> Result<()> {
        let runs = self.run.runs_of_call();
        let is_of_one_tenant = runs.iter().all(|run| run.task.spec.tenant == self.run.task.spec.tenant);
        let has_spent =
            |run: &Arc<Run>| run.durable.spends.lock().outside_steps.iter().any(|known| known == budget);
        if is_of_one_tenant || runs.iter().any(has_spent) {
            return Ok(());
        }
        let rates = self.retry_outages(|| self.runner.pool.shared.rates_of(budget)).await?;
        if rates.and_then(Rates::decode).is_none_or(|rates| rates.tenant_rate == NEVER) {
            return Ok(());
        }
        self.runner.gather_tenants_apart();
        let _alone = runs[0].durable.asking.write().await;
        if self.loses_nothing_by_stopping() { Err(self.go_back()) } else { Ok(()) }
    }

    async fn until_granted<'a>(
        &self,
        owner: &'a Run,
        call: Option<CallId>,
        budget: &str,
        cost: u64,
    ) -> Result<Granted<'a>> {
        let began = time::now();
        let _refusal = Refusal::new(&self.run, call);
        let mut waiting = None;
        let mut wait = BudgetWait { fence: self.fence(), budget: budget.into(), ..BudgetWait::default() };
        let granted = loop {
            let asking = owner.durable.asking.read().await;
            self.check_run()?;
            let goes_back = self.loses_nothing_by_stopping();
            let Spent { slot, due, asks_at, is_of_tenant, holds } =
                self.ask_budget(budget, cost, goes_back).await?;
            if slot > 0 {
                break Granted { slot, has_waited: waiting.is_some(), asking };
            }
            drop(asking);
            self.store_holds(holds).await;
            let alone = owner.durable.asking.write().await;
            if goes_back && self.loses_nothing_by_stopping() {
                return Err(self.go_back());
            }
            drop(alone);
            if wait.due != due {
                wait = BudgetWait { is_of_tenant, due, ..wait };
                self.write_part(part::BUDGET_WAIT, wait.encode()).await?;
            }
            waiting.get_or_insert_with(|| WaitInHandler::begin(self));
            let left = Duration::from_millis(asks_at.saturating_sub(self.engine_time()).max(1));
            tokio::select! {
                biased;
                () = self.cancelled() => {}
                () = time::sleep(left.min(MIN_ASK_INTERVAL.max(time::since(began) / 8))) => {}
            }
            self.check_wanted()?;
        };
        if wait.due > 0 {
            self.write_part(part::BUDGET_WAIT, BudgetWait::default().encode()).await?;
        }
        Ok(granted)
    }

    async fn ask_budget(&self, budget: &str, cost: u64, goes_back: bool) -> Result<Spent> {
        let pool = &self.runner.supervisor.pool;
        let fence = if goes_back { 0 } else { self.fence() };
        let spender = Spender {
            part: self.runner.index as u32,
            kind: self.kind().into(),
            fence,
            shares_calls: self.run.is_gathered(),
        };
        let token = pool.shared.new_token();
        let tenant = self.tenant().into();
        let cost = cost.min(MAX_UNITS + 1);
        let spend = Arc::new(Command::Spend(Spend { token, budget: budget.into(), tenant, cost, spender }));
        let ask = || pool.apply_to_budget(&self.runner.pool, budget, spend.clone());
        let answer = match ask().await {
            // Only this run can repeat the spend with its token. The next one would count it again.
            Err(error) if error.is_outage() && (error.maybe_applied() || !goes_back) => {
                self.retry_outages(ask).await
            }
            answer => answer,
        };
        match answer {
            Ok(Reply::Spent(spent)) => Ok(spent),
            Ok(_) => Err(Error::internal("the engine has not answered the spend")),
            // A handler would take this for a failure of its own work.
            Err(error) if error.is_outage() => {
                self.hold_kind_during_outage().await;
                self.run.stop_call(&Outcome::Postponed(time::whole_ms(MIN_ASK_INTERVAL)), false);
                Err(crate::pool::durable::suspension::suspended())
            }
            Err(error) if error.kind() == ErrorKind::Limited => Err(Error::invalid(format!(
                "an estimate of {cost} is more than the budget {} allows in a whole period: split the work, or raise the budget",
                quoted(budget)
            ))),
            Err(error) => Err(error),
        }
    }

    /// Otherwise each task of the kind would wait for the first part in turn, and they would fill the workers of the other parts.
    async fn hold_kind_during_outage(&self) {
        if self.runner.index > 0 {
            let until = self.engine_time() + time::whole_ms(OUTAGE_HOLD);
            let limit = keys::kind_limit(self.kind()).into();
            self.store_holds(vec![DueHold {
                part: self.runner.index as u32,
                limit,
                hold: TimedHold::until(until),
            }])
            .await;
        }
    }

    /// A hold that is not stored only lets more tasks ask the budget.
    async fn store_holds(&self, holds: Vec<DueHold>) {
        let parts = self.runner.supervisor.pool.members();
        let store = async |DueHold { part, limit, hold }: DueHold| {
            let Some(part) = parts.get(part as usize) else { return };
            if let Err(error) = part.shared.apply(Command::Hold((limit, hold))).await {
                tracing::debug!(%error, "a hold of a budget was not stored");
            }
        };
        join_all(holds.into_iter().map(store)).await;
    }

    /// Whether no step would be cut short, and no spend repeated, if the task ran again.
    fn loses_nothing_by_stopping(&self) -> bool {
        let running = self.running_tries();
        let has_paid_work = |run: &Arc<Run>| {
            let spends = run.durable.spends.lock();
            spends.has_unsaved_spend || running.iter().any(|(call, _)| spends.paid_tries.contains(call))
        };
        !self.run.task.is_resident()
            && self.are_all_steps_refused()
            && !self.run.runs_of_call().iter().any(has_paid_work)
    }

    fn are_all_steps_refused(&self) -> bool {
        let running = self.running_tries();
        let spends = self.run.durable.spends.lock();
        running.iter().all(|(call, _)| spends.refused_tries.contains(call))
    }

    fn go_back(&self) -> Error {
        self.run.stop_call(&Outcome::Postponed(0), true);
        crate::pool::durable::suspension::suspended()
    }

    /// Replaces the estimate of a [spend](Job::spend) with its true cost. What that frees goes to the tasks that wait.
    ///
    /// *Errors*: `Invalid` for a text that is no receipt. *Consistency*: only the first call for a receipt counts. A later step of its task
    /// may make it, unless the worker has died in between. If the engine cannot be reached, the estimate stays, with a warning. *Cost*: one round trip, shared with others.
    pub async fn settle(&self, receipt: &str, cost: u64) -> Result<()> {
        let settled = self.in_turn(Written("settle", &[]), self.settle_once(receipt, cost)).await;
        settled.map_err(|error| error.at("job.settle", self.kind()))
    }

    #[boxed]
    async fn settle_once(&self, receipt: &str, cost: u64) -> Result<()> {
        let numbers =
            receipt.split_once('-').and_then(|(fence, number)| fence.parse().ok().zip(number.parse().ok()));
        let (fence, number): (u64, u64) = numbers.ok_or_else(|| {
            Error::invalid(format!("{} is no receipt: give what spend has returned", quoted(receipt)))
        })?;
        self.note_activity();
        let run = self
            .run
            .runs_of_call()
            .into_iter()
            .find(|run| run.task.head.fence == fence && run.has_receipt(number));
        let open = match &run {
            Some(run) => run.durable.spends.lock().receipts.remove(&number),
            None if fence < self.run.task.head.order && !self.run.is_gathered() => {
                self.warn_once("a receipt of another task, or from before again, is not settled: its estimate stays spent");
                None
            }
            None if fence < self.fence() => self.take_stored_receipt(fence, number).await?,
            None => None,
        };
        if let Some(receipt) = open {
            self.apply_settle(run.as_ref().unwrap_or(&self.run), &receipt, cost).await;
        }
        Ok(())
    }

    async fn apply_settle(&self, spender: &Run, receipt: &Receipt, cost: u64) {
        let Receipt { budget, slot, estimate, .. } = receipt.clone();
        let pool = &self.runner.supervisor.pool;
        let token = pool.shared.new_token();
        let tenant = spender.task.spec.tenant.clone();
        let settle =
            Settle { token, budget: budget.clone(), tenant, slot, estimate, cost: cost.min(MAX_UNITS) };
        match pool.apply_to_budget(&self.runner.pool, &budget, Arc::new(Command::Settle(settle))).await {
            Ok(Reply::Spent(spent)) => self.store_holds(spent.holds).await,
            Ok(_) => {}
            // The request is paid for, so an error here must not make the handler repeat it.
            Err(error) => {
                tracing::warn!(id = ?self.id(), ?budget, %error, "a spend was not settled, and keeps its estimate");
            }
        }
    }

    /// Removes a receipt that an earlier run has left open, so that no other run settles it too.
    async fn take_stored_receipt(&self, fence: u64, number: u64) -> Result<Option<Receipt>> {
        let _settling = self.run.durable.settling.lock().await;
        let _no_suspension = self.work("")?;
        let part = receipts_part(fence);
        let key = [keys::parts(&self.run.task).then(&part)];
        let stored = self.retry_outages(|| self.runner.pool.shared.get(&key)).await?.pop().flatten();
        let mut open: Vec<Receipt> = stored.and_then(Wire::decode).unwrap_or_default();
        let Some(place) = open.iter().position(|receipt| receipt.number == number) else { return Ok(None) };
        let receipt = open.swap_remove(place);
        self.write_part(&part, open.encode()).await?;
        Ok(Some(receipt))
    }

    /// Keeps all tasks of its kind queued for this time, as `Retry-After` asks. This task goes back to its place in the queue without
    /// using a retry, so the call ends with `Suspended`. Other steps that run may finish first. [`Pool::resume`](crate::pool::Pool::resume) ends a hold early.
    ///
    /// *Errors*: always one, to be passed on. `Invalid` for a resident, or for over 366 days. *Cost*: one round trip.
    pub async fn hold_kind(&self, time: Duration) -> Result<()> {
        self.hold_kind_from(Origin::in_rust(), time).await
    }

    /// As [`Job::hold_kind`], for all tasks of its tenant.
    pub async fn hold_tenant(&self, time: Duration) -> Result<()> {
        self.hold_tenant_from(Origin::in_rust(), time).await
    }

    #[doc(hidden)]
    pub async fn hold_kind_from(&self, origin: Origin, time: Duration) -> Result<()> {
        let held = self.hold(origin, keys::kind_limit(self.kind()), time).await;
        held.map_err(|error| error.at("job.hold_kind", self.kind()))
    }

    #[doc(hidden)]
    pub async fn hold_tenant_from(&self, origin: Origin, time: Duration) -> Result<()> {
        let held = self.hold(origin, keys::tenant_limit(self.tenant()), time).await;
        held.map_err(|error| error.at("job.hold_tenant", self.kind()))
    }

    #[boxed]
    async fn hold(&self, origin: Origin, limit: Key, time: Duration) -> Result<()> {
        if self.run.task.is_resident() {
            return Err(Error::invalid("a resident cannot go back to a queue: let it wait in its handler"));
        }
        if time > LONGEST_PERIOD {
            return Err(Error::invalid(format!(
                "a hold of {time:?} is over 366 days: give the time to wait, not a date"
            )));
        }
        self.note_activity();
        self.check_run()?;
        let _refusal = Refusal::new(&self.run, self.try_of(origin)?.map(|(call, _)| call));
        let _no_suspension = self.work("")?;
        let until = self.engine_time() + time::whole_ms(time.max(MIN_HOLD));
        let hold = Command::Hold((limit.clone().into(), TimedHold::until(until)));
        let stored = self.runner.supervisor.pool.apply_under(&limit, hold).await;
        loop {
            let changed = self.run.durable.wakers.work.notified();
            self.check_wanted()?;
            if self.are_all_steps_refused() {
                break;
            }
            tokio::select! {
                biased;
                () = self.cancelled() => {}
                () = changed => {}
            }
        }
        if let Err(error) = stored {
            tracing::warn!(id = ?self.id(), kind = ?self.kind(), %error, "a hold was not stored in all parts, so the task is postponed");
            self.run.stop_call(&Outcome::Postponed(until.saturating_sub(self.engine_time())), false);
        }
        Err(self.go_back())
    }
}

fn receipts_part(fence: u64) -> Key {
    Key::new().then(part::RECEIPTS).number(fence)
}

impl Runner {
    /// Stores the open receipts of steps, for the next runs of the task. If that fails, their estimates stay spent.
    pub(in crate::pool::durable) async fn store_open_receipts(&self, run: &Run) {
        let receipts = std::mem::take(&mut run.durable.spends.lock().receipts);
        let open: Vec<_> = receipts.into_values().filter(|receipt| receipt.is_of_step).collect();
        if !open.is_empty() {
            drop(self.write_part(run, &receipts_part(run.task.head.fence), open.encode()).await);
        }
    }
}

impl Run {
    fn has_receipt(&self, number: u64) -> bool {
        self.durable.spends.lock().receipts.contains_key(&number)
    }

    /// Stops its handler, and ends each task that the handler has with this outcome.
    fn stop_call(self: &Arc<Self>, outcome: &Outcome, keeps_turn: bool) {
        for run in self.runs_of_call() {
            run.control.send_modify(|control| control.keeps_turn = keeps_turn);
            run.stop(outcome.clone());
        }
    }

    /// A replay may not know from its checkpoints that it is before these spends.
    pub(in crate::pool::durable) fn note_spends_before_suspension(&self) {
        let budgets = std::mem::take(&mut self.durable.spends.lock().outside_steps);
        budgets.iter().for_each(|budget| self.journal().replay.note_spend(budget));
    }
}
