//! The tasks of a pool that do not start. Kinds that wait for one cause are one problem.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ponos::WaitCause;
use ponos::pool::{BlockedTasks, LimitInfo, PoolInfo, Whose, WorkerInfo};
use serde_json::json;

use super::{Problem, Severity, listed, of_kinds};
use crate::pool::queue::{Queues, shell_word};
use crate::terminal::table::counted;
use crate::times::{millis, span};
use crate::view;
use crate::view::pool::{Waiting, by_cause};

/// Living workers take over from a dead one within this many leases.
const TAKE_OVER: u32 = 3;

/// What the problems of these tasks are told from.
pub(super) struct Waits<'a> {
    /// The pool as a command names it.
    address: &'a str,
    info: &'a PoolInfo,
    workers: &'a [WorkerInfo],
    /// The kinds of the workers that take tasks.
    served: BTreeSet<&'a str>,
    queues: Option<Queues>,
}

/// What the tasks of one problem have in common.
#[derive(PartialEq, Eq)]
enum Root<'a> {
    EmptyPool,
    QueueWithoutWorker(&'a str),
    /// Workers run, but none of them has these kinds.
    UnknownKinds,
    /// What they wait for, and what would end that.
    Shared(WaitCause, Option<&'a str>, &'a str),
    /// The holder of each key has a cure of its own. This is its first task.
    Key(&'a str),
}

impl<'a> Waits<'a> {
    pub(super) fn new(name: &str, address: &'a str, info: &'a PoolInfo, workers: &'a [WorkerInfo]) -> Self {
        let taking = workers.iter().filter(|worker| !worker.leaving);
        let served: BTreeSet<&str> = taking.flat_map(|worker| &worker.kinds).map(String::as_str).collect();
        let kinds = info.kinds.iter().map(|kind| &*kind.kind).chain(served.iter().copied());
        let queues = Queues::of(name, kinds);
        Self { address, info, workers, served, queues }
    }

    pub(super) fn of_queued(&self, patience: Duration) -> Vec<Problem> {
        let late = self.info.blocked.iter().filter(|blocked| self.severity(blocked, patience).is_some());
        let mut by_root: Vec<(Root<'_>, Vec<Waiting<'_>>)> = Vec::new();
        for waiting in by_cause(late) {
            let root = self.root(waiting.oldest);
            match by_root.iter_mut().find(|(known, _)| *known == root) {
                Some((_, alike)) => alike.push(waiting),
                None => by_root.push((root, vec![waiting])),
            }
        }
        by_root.iter().filter_map(|(root, alike)| self.problem(root, alike, patience)).collect()
    }

    fn severity(&self, blocked: &BlockedTasks, patience: Duration) -> Option<Severity> {
        match blocked.why.cause {
            WaitCause::WorkerLost
                if !self.workers.is_empty() && blocked.oldest < self.info.lease * TAKE_OVER =>
            {
                None
            }
            WaitCause::NoWorker | WaitCause::WorkerLost | WaitCause::WorkerStuck | WaitCause::Hung => {
                Some(Severity::Critical)
            }
            // A pause is one problem, however many kinds it stops. Followers are not due.
            WaitCause::Paused | WaitCause::Predecessor => None,
            _ => Severity::of_wait(blocked.oldest, patience),
        }
    }

    fn root(&self, blocked: &'a BlockedTasks) -> Root<'a> {
        let BlockedTasks { kind, why, .. } = blocked;
        if why.cause == WaitCause::Key {
            return Root::Key(&blocked.oldest_task);
        }
        // Only its remedy says whether a task needs a certain group or version. Such a need must not get lost.
        let takes_any_worker = why.remedy == format!("start a worker that handles the kind {kind:?}");
        if why.cause != WaitCause::NoWorker || !takes_any_worker || self.served.contains(&**kind) {
            return Root::Shared(why.cause, why.subject.as_deref(), &why.remedy);
        }
        let is_served =
            |queues: Queues| self.served.iter().any(|it| queues.is_run_by(queues.queue_of(kind), it));
        match self.queues {
            _ if self.workers.is_empty() => Root::EmptyPool,
            Some(queues) if !is_served(queues) => Root::QueueWithoutWorker(queues.queue_of(kind)),
            _ => Root::UnknownKinds,
        }
    }

    /// The first of `alike` has waited longest.
    fn problem(&self, root: &Root<'_>, alike: &[Waiting<'_>], patience: Duration) -> Option<Problem> {
        let oldest = alike.first()?.oldest;
        let kinds: BTreeSet<&str> = alike.iter().map(|waiting| &*waiting.oldest.kind).collect();
        let mut problem = Problem::of_why(self.severity(oldest, patience)?, "", &oldest.why);
        match (root, self.queues) {
            (Root::QueueWithoutWorker(queue), _) => {
                problem.reason = format!("no worker runs the queue {queue:?}");
                problem = self.cured_by_worker(problem, &kinds);
            }
            (Root::EmptyPool, Some(_)) => problem = self.cured_by_worker(problem, &kinds),
            (Root::EmptyPool, None) if kinds.len() > 1 => {
                "start a worker for them".clone_into(&mut problem.remedy);
            }
            (Root::UnknownKinds, _) if kinds.len() > 1 => {
                "no worker handles these kinds".clone_into(&mut problem.reason);
                "start or deploy a worker that handles them".clone_into(&mut problem.remedy);
            }
            _ => {}
        }
        let named_kinds = if problem.names["queue"].is_null() { of_kinds(&kinds) } else { String::new() };
        problem.reason = format!(
            "{}{named_kinds}{}, the oldest waiting for {}: {}",
            counted(alike.iter().map(|waiting| waiting.tasks).sum(), "task"),
            of_tenants(alike),
            span(millis(oldest.oldest)),
            problem.reason
        );
        let names = json!({ "tenant": oldest.tenant, "task": oldest.oldest_task });
        Some(problem.lasting(oldest.oldest).about(names).about_each_kind(&kinds))
    }

    fn cured_by_worker(&self, mut problem: Problem, kinds: &BTreeSet<&str>) -> Problem {
        let Some(queues) = self.queues else { return problem };
        let names: BTreeSet<&str> = kinds.iter().map(|kind| queues.queue_of(kind)).collect();
        problem.commands = queues.worker_commands(&names);
        if names.len() > 1 {
            problem.remedy = format!("start a worker for the queues {}", listed(&names));
            return problem;
        }
        problem.remedy = format!("start a worker for the queue {}", listed(&names));
        problem.about(json!({ "queue": names.first() }))
    }

    pub(super) fn of_suspended(&self) -> Vec<Problem> {
        let mut by_need = BTreeMap::<_, (u64, BTreeSet<&str>)>::new();
        for waiting in self.info.waiting.iter().filter(|waiting| waiting.unserved) {
            let (tasks, kinds) = by_need.entry((&waiting.group, waiting.version)).or_default();
            *tasks += waiting.tasks;
            kinds.insert(&waiting.kind);
        }
        let problems = by_need.into_iter().map(|((group, version), (tasks, kinds))| {
            let tasks = counted(tasks, "suspended task");
            let reason =
                format!("no worker handles version {version} for {tasks}{} that will wake", of_kinds(&kinds));
            let remedy = format!("start a worker of the group {group:?} for it");
            Problem::new(Severity::Warning, "no_worker", reason, remedy).about_each_kind(&kinds)
        });
        problems.collect()
    }

    pub(super) fn pauses(&self, limits: &[LimitInfo]) -> Vec<Problem> {
        let paused: Vec<&LimitInfo> = limits.iter().filter(|limit| limit.paused).collect();
        let queues = self.paused_queues(&paused);
        let is_in_paused_queue = |limit: &LimitInfo| match (&limit.whose, self.queues) {
            (Whose::Kind(kind), Some(names)) => queues.contains_key(names.queue_of(kind)),
            _ => false,
        };
        let others = paused.iter().filter(|limit| !is_in_paused_queue(limit)).map(|limit| {
            let (of, name) = view::pool::subject(&limit.whose);
            let waiting = match limit.whose {
                Whose::Pool => self.info.kinds.iter().map(|kind| kind.queued).sum(),
                _ => limit.waiting,
            };
            self.pause(of, name, waiting)
        });
        queues
            .iter()
            .map(|(queue, waiting)| {
                let problem = self.pause("queue", Some(queue), waiting.values().sum());
                problem.about_each_kind(&waiting.keys().copied().collect())
            })
            .chain(others)
            .collect()
    }

    /// The queues that have several paused kinds and no other one with tasks, and how many tasks of each kind wait.
    fn paused_queues<'b>(&self, paused: &[&'b LimitInfo]) -> BTreeMap<&'b str, BTreeMap<&'b str, u64>> {
        let Some(queues) = self.queues else { return BTreeMap::new() };
        let mut by_queue = BTreeMap::<&str, BTreeMap<&str, u64>>::new();
        for limit in paused {
            if let Whose::Kind(kind) = &limit.whose {
                by_queue.entry(queues.queue_of(kind)).or_default().insert(kind, limit.waiting);
            }
        }
        by_queue.retain(|queue, kinds| {
            let mut with_tasks = self.info.kinds.iter().filter(|it| queues.queue_of(&it.kind) == *queue);
            kinds.len() > 1 && with_tasks.all(|it| kinds.contains_key(&*it.kind))
        });
        by_queue
    }

    fn pause(&self, of: &str, name: Option<&str>, waiting: u64) -> Problem {
        let subject = name.map_or_else(|| "the pool".to_owned(), |name| format!("the {of} {name:?}"));
        let reason = format!("{subject} is paused, with {}", counted(waiting, "waiting task"));
        let mut problem = Problem::new(Severity::Warning, "paused", reason, format!("resume {subject}"));
        if of != "key" {
            let flag = name.map(|name| format!(" --{of} {}", shell_word(name))).unwrap_or_default();
            problem.commands.push(format!("ponos resume {}{flag}", self.address));
        }
        problem.about(json!({ of: name }))
    }
}

fn of_tenants(alike: &[Waiting<'_>]) -> String {
    let tenants: BTreeSet<&str> = alike.iter().flat_map(|waiting| waiting.tenants.iter().copied()).collect();
    match tenants.first() {
        _ if tenants.len() > 1 => format!(" of {} tenants", tenants.len()),
        Some(tenant) if !tenant.is_empty() => format!(" of the tenant {tenant:?}"),
        _ => String::new(),
    }
}
