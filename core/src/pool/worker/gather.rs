//! Many tasks in one call of a handler.
//!
//! Each task keeps its own run, with its claim, fence and end, but takes no permit. The call has the permit, and a run of its own that
//! the language sees. A call that fails as a whole gives up none of several tasks. Their retries share ever smaller calls, and the last
//! attempt is alone. So only a bad task becomes a dead letter.

use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{join_all, select_all};
use parking_lot::Mutex;
use ponos_base::time;
use ponos_base::time::settable::Busy;
use ponos_handler::{Condition, Host, Permit, first_line};
use ponos_model::handler::call::{CancelLevel, Interrupt, Stage, Terms, must_stop};
use tokio::sync::oneshot;

use super::done::Done;
use super::gatherer::{Gatherer, Gathering, Member, Shape};
use super::job::Job;
use super::run::together::{End, SharedCall, Together};
use super::run::{Run, SharedRun};
use super::runner::Runner;

/// For how much longer a call waits for tasks that are known to be ready. It takes several syncs to claim a hundred.
const MAX_CATCH_UP_TIME: Duration = Duration::from_secs(1);

const NOT_FOR_MANY: &str =
    "its kind has the option together, so its handler has to be one for many tasks: see `many`";

impl Runner {
    /// From now on, each call of its kind has the tasks of one tenant.
    pub(crate) fn gather_tenants_apart(&self) {
        if let Some(gatherer) = &self.crew.gatherer {
            gatherer.keeps_tenants_apart.store(true, Ordering::Relaxed);
        }
    }

    /// Waits until the call that has got this task has ended.
    pub(super) async fn run_together(self: &Arc<Self>, gatherer: &Arc<Gatherer>, run: &Arc<Run>) -> End {
        if run.task.is_resident() {
            return Ok(Done::GiveUp(
                "a resident cannot share a call: dispatch a kind without the option together".to_owned(),
            ));
        }
        let (end, ended) = oneshot::channel();
        let shape = gatherer.shape_of(run);
        {
            let mut open = gatherer.open.lock();
            let gathering =
                open.entry(shape.clone()).or_insert_with(|| self.open_gathering(gatherer, shape.clone()));
            gathering.members.push(Member { run: run.clone(), end });
            if gathering.members.len() == shape.size {
                open.remove(&shape).into_iter().for_each(Gathering::close);
            }
        }
        gatherer.progress.notify_waiters();
        ended.await.unwrap_or(Ok(Done::Back(Duration::ZERO)))
    }

    fn open_gathering(self: &Arc<Self>, gatherer: &Arc<Gatherer>, shape: Shape) -> Gathering {
        let number = gatherer.opened.fetch_add(1, Ordering::Relaxed);
        let (close, mut closed) = oneshot::channel();
        let terms = Terms { time_limit: shape.time_limit.map(Duration::from_millis), ..Terms::default() };
        let permit = self.runtime.admit_under(&self.lease, terms);
        let (runner, gatherer) = (self.clone(), gatherer.clone());
        self.tasks.spawn(async move {
            let members = tokio::select! {
                biased;
                members = &mut closed => members,
                () = runner.until_gathered(&gatherer) => {
                    gatherer.close(&shape, number);
                    closed.await
                }
            };
            runner.make_shared_call(permit, members.unwrap_or_default()).await;
            runner.supervisor.offer_capacity();
        });
        Gathering { number, members: Vec::new(), close }
    }

    /// Returns when the time to gather is over, and the tasks that were ready by then have been claimed.
    async fn until_gathered(&self, gatherer: &Gatherer) {
        let gathered = async {
            time::sleep(gatherer.time).await;
            let give_up_at = time::awake() + MAX_CATCH_UP_TIME;
            loop {
                let progress = gatherer.progress.notified();
                if !self.crew.is_claiming() && !gatherer.has_arrivals() {
                    return;
                }
                tokio::select! {
                    biased;
                    () = progress => {}
                    () = time::sleep_awake(give_up_at) => return,
                }
            }
        };
        tokio::select! {
            biased;
            () = self.runtime.until(Condition::IsClosing) => {}
            () = gathered => {}
        }
    }

    async fn make_shared_call(self: &Arc<Self>, permit: Permit<SharedRun>, members: Vec<Member>) {
        let with_job = |Member { run, end }| Some((self.job_of(&run)?, end));
        let mut members: Vec<_> = members.into_iter().filter_map(with_job).collect();
        // A task that is left out goes back to its queue, or is cancelled there.
        members.retain(|(job, _)| job.stop_reason() <= Some(CancelLevel::Draining));
        let Some(first) = members.first().map(|(job, _)| job.clone()) else { return };
        let jobs: Vec<_> = members.iter().map(|(job, _)| job.clone()).collect();
        let shared = SharedCall {
            runs: jobs.iter().map(|job| job.run.clone()).collect(),
            given: OnceLock::new(),
            ends: Mutex::new(None),
        };
        let run = Arc::new(first.run.for_call(permit.call.clone(), Together::Call(Box::new(shared))));
        for job in &jobs {
            job.run.place().map(|place| place.call.get_or_init(|| Arc::downgrade(&run)));
            job.run.control.send_modify(|control| control.shares_failure = jobs.len() > 1);
        }
        let _busy = if run.options.time_limit.is_some() { Busy::handler() } else { Busy::library() };
        let handler = pin!(first.runner.call_handler(&run));
        let ended = tokio::select! {
            biased;
            ended = run.call.unless_interrupted(handler) => ended,
            interrupt = until_one_is_interrupted(&run, &jobs) => Err(interrupt),
        };
        match ended {
            Ok(end) => self.hand_out_ends(&run, members, &end),
            Err(interrupt) => self.interrupt_all(&run, &jobs, interrupt).await,
        }
        run.control.send_modify(|control| control.is_over = true);
    }

    /// The tasks of a call may be in several parts, and each has the runner of its own.
    fn job_of(&self, run: &Arc<Run>) -> Option<Job> {
        Some(Job::new(self.crew.runner(run.runner - self.crew.first)?, run.clone()))
    }

    /// Gives each task its own end, or else that of the call.
    fn hand_out_ends(&self, run: &Run, members: Vec<(Job, oneshot::Sender<End>)>, of_call: &End) {
        let Together::Call(shared) = &run.together else { return };
        let ends = shared.ends.lock().take().filter(|_| of_call.is_ok());
        for (job, sender) in members {
            let given = shared.given.get();
            let position = given.map(|given| given.iter().position(|other| Arc::ptr_eq(other, &job.run)));
            let end = match (position, &ends, of_call) {
                (Some(None), ..) => Ok(Done::Back(Duration::ZERO)),
                (Some(Some(position)), Some(ends), _) => self.own_end(&job, ends[position].clone()),
                (None, _, Ok(Done::Result(_))) => Ok(Done::GiveUp(NOT_FOR_MANY.to_owned())),
                (None, _, Err(error)) => Err(format!("{error}\n{NOT_FOR_MANY}")),
                // Only a task that is alone can be known to be the bad one.
                (.., Ok(Done::GiveUp(reason))) if shared.runs.len() > 1 => Err(reason.clone()),
                _ => job.run.with_meaning(of_call.clone()),
            };
            if shared.runs.len() == 1 {
                let declined = run.control.borrow().declined.clone();
                job.run
                    .control
                    .send_modify(|control| control.declined = control.declined.take().or(declined));
            }
            job.run.call.with(|calls, id| calls.returned(id));
            drop(sender.send(end));
        }
    }

    fn own_end(&self, job: &Job, end: End) -> End {
        job.run.control.send_modify(|control| control.shares_failure = false);
        // The language has not seen this as a failure of the handler.
        if let Some(error) = end.as_ref().err().filter(|_| self.runtime.host.logs_failures()) {
            let error = first_line(error);
            tracing::warn!(id = ?job.id(), kind = ?job.kind(), attempt = job.attempt(), ?error, "the handler failed");
        }
        job.run.with_meaning(end)
    }

    /// Stops the handler and all its tasks, and waits until a handler of another language has returned.
    async fn interrupt_all(&self, run: &Run, jobs: &[Job], interrupt: Interrupt) {
        let level = match interrupt {
            Interrupt::TimeLimit => CancelLevel::Deadline,
            Interrupt::Grace | Interrupt::Unfetched => CancelLevel::Cancelled,
            Interrupt::Lost | Interrupt::Suspended => CancelLevel::Fenced,
        };
        for stopped in jobs.iter().map(|job| &*job.run).chain([run]) {
            stopped.call.with(|calls, id| calls.stop(id, level, interrupt));
        }
        if self.runtime.host == Host::Foreign && run.call.status().stage == Stage::Running {
            run.call.until(|status| status.stage == Stage::Returned).await;
        }
        jobs.iter().for_each(|job| job.run.call.with(|calls, id| calls.returned(id)));
    }
}

/// The handler must not go on with a task that this worker has lost. A cancel reaches it only when all its tasks are cancelled.
async fn until_one_is_interrupted(call: &Run, jobs: &[Job]) -> Interrupt {
    let interrupted =
        jobs.iter().map(|job| Box::pin(job.run.call.until(|status| status.interrupt.is_some())));
    let mut first = select_all(interrupted);
    let all_cancelled = join_all(jobs.iter().map(|job| job.run.call.until(|status| must_stop(status.level))));
    let ((), position, _) = tokio::select! {
        biased;
        first = &mut first => first,
        _ = all_cancelled => {
            call.call.tell(CancelLevel::Cancelled);
            first.await
        }
    };
    jobs[position].run.call.status().interrupt.unwrap_or(Interrupt::Lost)
}

impl Job {
    /// The tasks of this call. Without the option `together`, that is its own.
    #[doc(hidden)]
    #[must_use]
    pub fn gathered(&self) -> Vec<Self> {
        let Together::Call(shared) = &self.run.together else { return vec![self.clone()] };
        let given = shared.given.get_or_init(|| {
            let wanted = shared
                .runs
                .iter()
                .filter(|run| !must_stop(self.runner.job_of(run).and_then(|job| job.stop_reason())));
            let given: Vec<_> = wanted.cloned().collect();
            given.iter().for_each(|run| run.call.with(|calls, id| calls.start(id)));
            given
        });
        shared.runs.iter().for_each(|run| run.leave_place());
        self.runner.supervisor.offer_capacity();
        given.iter().filter_map(|run| self.runner.job_of(run)).collect()
    }

    /// Takes the ends of [those tasks](Job::gathered), each with the place of its task among them. Returns how the handler has to end.
    ///
    /// # Errors
    /// The text with which the handler fails.
    #[doc(hidden)]
    pub fn end_gathered(&self, mut ends: Vec<(usize, End)>) -> End {
        let tasks = self.gathered().len();
        ends.sort_by_key(|(place, _)| *place);
        if !ends.iter().map(|(place, _)| *place).eq(0..tasks) {
            return Err(format!(
                "the handler has to return one result for each task, and leave all tasks in its list: tasks={tasks} results={}",
                ends.len()
            ));
        }
        let mut ends: Vec<_> = ends.into_iter().map(|(_, end)| end).collect();
        let Together::Call(shared) = &self.run.together else {
            return self.run.with_meaning(ends.swap_remove(0));
        };
        *shared.ends.lock() = Some(ends);
        Ok(Done::Result(Bytes::new()))
    }
}
