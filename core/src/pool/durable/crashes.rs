//! Crash injection for tasks and residents (`crash=always`).
//!
//! A run ends once at each point where the death of its worker would repeat or lose something. It is stopped like a suspended
//! one, so it uses no retry and makes no suspect. Unlike that, it stores nothing more but its log.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::OnceLock;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time;
use ponos_engine::crash_points::{MAX_CRASHES_PER_SUBJECT, Visit};
use ponos_handler::Host;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::handler::call::{PATIENCE, Stage};
use ponos_pool_model::pool::command::{Command, Write};
use ponos_pool_model::pool::inspect::log::LogEntry;
use ponos_pool_model::pool::keys::part;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;

use super::suspension::suspended;
use crate::pool::worker::done::Done;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// How long the next run waits for the code of a crashed one, which nobody can kill.
const MAX_UNWIND_TIME: Duration = Duration::from_secs(10);

/// A write of a handler, around which its run can crash.
#[derive(Clone, Copy, Debug)]
pub(super) enum Point<'a> {
    /// `earlier` counts the calls of this run that had the same method and name.
    Call {
        method: &'static str,
        name: &'a str,
        earlier: u64,
    },
    /// A repeated turn may have more messages, so it is known by its last one.
    Turn {
        last_message: u64,
    },
    End(&'static str),
}

impl fmt::Display for Point<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Call { method, name, earlier: 0 } => write!(out, "{method} {name:?}"),
            Self::Call { method, name, earlier } => write!(out, "{method} {name:?} (call {})", earlier + 1),
            Self::Turn { last_message } => write!(out, "the turn up to message {last_message}"),
            Self::End(what) => out.write_str(what),
        }
    }
}

/// The state of crash injection in one run.
#[derive(Default)]
pub(super) struct CrashState {
    /// The line for the task's log, once the run has crashed.
    pub(super) line: OnceLock<String>,
    /// By method and name.
    pub(super) call_counts: Mutex<BTreeMap<(&'static str, String), u64>>,
}

impl CrashState {
    /// Refuses what a dead worker could not have sent: the events of its run, and the checkpoints of other branches.
    pub(super) fn check_command(&self, command: &Command) -> Result<()> {
        match command {
            _ if self.line.get().is_none() => Ok(()),
            Command::Write(write) if write.part == part::LOG => Ok(()),
            Command::Receive(_) => Ok(()),
            _ => Err(suspended()),
        }
    }
}

impl Job {
    /// May crash before a call is stored. Returns its point, for [`Job::crash_after`].
    pub(super) fn crash_before<'a>(&self, method: &'static str, name: &'a str) -> Result<Point<'a>> {
        let point = Point::Call { method, name, earlier: self.count_call(method, name) };
        self.crash("before", point)?;
        Ok(point)
    }

    pub(super) fn crash_after(&self, point: Point<'_>) -> Result<()> {
        self.crash("after", point)
    }

    /// The next run then goes on from the stored result alone, without the variables that the function has set.
    pub(super) fn crash_after_once(&self, name: &str) -> Result<()> {
        self.crash_after(Point::Call { method: "once", name, earlier: 0 })
    }

    pub(super) fn crash_before_done_with(&self) -> Result<()> {
        self.crash("before", Point::End("done_with"))
    }

    /// May crash before the turn of a resident is stored that ends with this message.
    pub(crate) fn crash_before_turn(&self, last_message: u64) -> Result<()> {
        self.crash("before", Point::Turn { last_message })
    }

    /// Returns the number of earlier calls. It begins anew in each run, or a call that each run makes would always be a new point.
    fn count_call(&self, method: &'static str, name: &str) -> u64 {
        if self.runner.pool.shared.engine.crash_points().is_none() {
            return 0;
        }
        let mut counts = self.run.durable.crash.call_counts.lock();
        let count = counts.entry((method, name.to_owned())).or_default();
        *count += 1;
        *count - 1
    }

    fn crash(&self, side: &str, point: Point<'_>) -> Result<()> {
        if self.runner.try_to_crash(&self.run, side, point) { Err(suspended()) } else { Ok(()) }
    }
}

impl Runner {
    /// May crash a run whose handler has returned. A failure is left alone, because the test may have caused it only once.
    pub(super) fn crash_before_end(&self, run: &Run, ended: &Result<Done, String>) {
        let what = match ended {
            Ok(Done::Result(_)) => "the result",
            Ok(Done::Again(_)) => "again",
            _ => return,
        };
        self.try_to_crash(run, "before", Point::End(what));
    }

    /// Crashes the run, unless the point is used. Returns whether it did.
    fn try_to_crash(&self, run: &Run, side: &str, point: Point<'_>) -> bool {
        let Some(points) = self.pool.shared.engine.crash_points().filter(|_| would_run_again(run)) else {
            return false;
        };
        let pool = &self.pool.shared.id;
        let task = &run.task;
        let subject = format!("task {:?} {:?} {:?}", pool.scope, pool.name, task.id);
        let line = format!("crashed {side} {point} was stored");
        let mut visit = Visit::Pass;
        let has_crashed = run.stop_if(|journal| {
            // Another branch has ended this run, so the point is left for the next one.
            if journal.suspension().is_some() {
                return false;
            }
            // Each round of `again` has an order of its own.
            visit = points.visit(subject, format!("{} {line}", task.head.order));
            if visit != Visit::Crash {
                return false;
            }
            run.durable.crash.line.get_or_init(|| line);
            journal.stop(Outcome::Postponed(0))
        });
        if visit == Visit::LimitReached {
            tracing::warn!(
                id = ?task.id, kind = ?task.spec.kind,
                "crash=always has crashed a task {MAX_CRASHES_PER_SUBJECT} times, and leaves out its other points: \
                 test a smaller input, and give its calls the same names in each run"
            );
        }
        has_crashed
    }

    /// If the run has crashed, waits until its code has ended, and logs the crash.
    pub(super) async fn finish_crash(&self, run: &Run) {
        if let Some(line) = run.durable.crash.line.get() {
            self.until_crashed_code_ends(run).await;
            self.log_crash(run, line).await;
        }
    }

    #[boxed]
    async fn until_crashed_code_ends(&self, run: &Run) {
        // In a language that does not unwind, a function that calls its job after the crash never ends.
        let never_unwinds = self.supervisor.durable.rounds.borrow().never_unwinds;
        let limit = if never_unwinds { PATIENCE } else { MAX_UNWIND_TIME };
        let ended = async {
            if self.runtime.host == Host::Foreign {
                run.call.until(|status| status.stage == Stage::Returned).await;
            }
            self.until_functions_end(run).await;
        };
        tokio::select! {
            biased;
            () = ended => return,
            () = time::sleep_awake(time::awake() + limit) => {}
        }
        if !never_unwinds {
            tracing::warn!(
                id = ?run.task.id, kind = ?run.task.spec.kind,
                "a handler goes on after a crash of crash=always, beside its next run: let it end when it is cancelled"
            );
        }
    }

    #[boxed]
    async fn log_crash(&self, run: &Run, line: &str) {
        run.until(|control| control.sent_lines >= control.lines).await;
        let entry = LogEntry {
            at: self.pool.shared.engine.now(),
            start: run.task.head.starts,
            number: run.control.borrow().lines,
            text: line.to_owned().into(),
        };
        let write = Write { claim: run.task.claim(), part: part::LOG.into(), value: entry.encode() };
        if let Err(error) = self.commit(run, Arc::new(Command::Write(write)), None).await {
            tracing::debug!(id = ?run.task.id, %error, "a crash was not logged");
        }
    }
}

/// Whether this worker would run the task again, as another one would after a real crash. A closing worker would leave it half done.
fn would_run_again(run: &Run) -> bool {
    let survives_crashes = run.task.spec.crashes > 0 || run.task.is_resident();
    let is_stopping = run.call.status().level.is_some();
    let control = run.control.borrow();
    let is_decided = control.is_over || control.outcome.is_some() || control.declined.is_some();
    survives_crashes && !is_stopping && !is_decided
}
