//! Why a task waits. The rules follow those of a claim, in the order in which an operator has to remove the causes.

mod holds;
mod runs;

use ponos_model::error::{excerpt, quoted};
use ponos_model::map::value::Deadline;
use ponos_model::parts::Part;
use ponos_model::why::{WaitCause, Why, rounded};
use smol_str::SmolStr;

pub use self::holds::BudgetWait;
use self::runs::{running, stuck, with_holders};
use super::load::{Holders, Load};
use crate::pool::activity::Notes;
use crate::pool::checkpoint::{Checkpoint, CheckpointKind, awaited_by_timeout};
use crate::pool::control::limit::Limit;
use crate::pool::durable::mailbox::mailbox_of;
use crate::pool::keys::letter;
use crate::pool::metering::hold::TimedHold;
use crate::pool::records::{Account, Bounds, Member, Routing, State, Task};
use crate::pool::{NEVER, WorkerId, keys};

/// A limit that applies to the task.
#[derive(Clone, Debug, Default)]
pub struct LimitStatus {
    /// The tasks that it counts in the other parts of the pool, if they were read.
    pub elsewhere: Account,
    /// One of those parts that does not answer.
    pub missing_part: Option<Part>,
    /// Its name in the store.
    pub name: keys::Key,
    /// The limit as it was set.
    pub limit: Limit,
    /// The limit as the machine checks it.
    pub bounds: Option<Bounds>,
    /// What it counts.
    pub account: Account,
    /// Whether an operator or the limit has paused it.
    pub paused: bool,
    /// Its holds.
    pub holds: Vec<TimedHold>,
}

/// A worker.
#[derive(Clone, Debug, Default)]
pub struct WorkerStatus {
    /// Its id.
    pub id: WorkerId,
    /// What it has said of itself.
    pub member: Member,
    /// Whether it takes nothing new.
    pub draining: bool,
    /// Whether it has capacity for a task.
    pub is_idle: bool,
    /// The time of its last heartbeat.
    pub beat: u64,
}

/// What was read of a task's surroundings.
#[derive(Clone, Debug, Default)]
pub struct WaitContext {
    /// The time.
    pub now: u64,
    /// The limits of its pool, kind, tenant and key.
    pub limits: Vec<LimitStatus>,
    /// The living workers.
    pub workers: Vec<WorkerStatus>,
    /// Those that have died, and that no other one has evicted yet.
    pub silent: Vec<WorkerStatus>,
    /// The notes of the pool, with what its workers report now.
    pub notes: Notes,
    /// The runs that fill the workers and the limits.
    pub load: Load,
    /// How its workflow has left the recorded path, if it has.
    pub divergence: Option<String>,
    /// The last time that its handler has waited for a budget.
    pub budget_wait: Option<BudgetWait>,
    /// How many tasks are ahead of it in its queue or line.
    pub ahead: usize,
    /// The predecessor or the child that it waits for, or the holder of its key, and why that has not ended.
    pub blocker: Option<(Task, Why)>,
    /// The checkpoints that it waits for, if it is suspended.
    pub pending: Vec<(SmolStr, Checkpoint)>,
    /// What to do in place of a plain retry, if that would not repair it.
    pub advice: Option<String>,
    /// Its children that go on although it was given up.
    pub live_children: Vec<SmolStr>,
    /// The signals that it has, and that no call of its handler has taken.
    pub untaken_signals: Vec<SmolStr>,
    /// The signals whose values may be why it was given up.
    pub suspect_signals: Vec<SmolStr>,
    /// How it has failed, in one line.
    pub failure: String,
    /// How many messages it has not processed, if it is a resident.
    pub messages: u64,
}

impl WaitContext {
    /// The living worker with this id.
    #[must_use]
    pub fn worker(&self, id: WorkerId) -> Option<&WorkerStatus> {
        self.workers.iter().find(|worker| worker.id == id)
    }
}

/// Says why a task has not ended.
#[must_use]
pub fn why(task: &Task, context: &WaitContext) -> Why {
    let (head, id) = (&task.head, quoted(&task.id));
    let (left, until) = (rounded(head.at.saturating_sub(context.now)), Deadline::new(head.at));
    let run_now = format!("wait, or run the task {id} now");
    let diverged = |divergence: &str| {
        let remedy = format!(
            "deploy code that makes the recorded calls; or retry the task {id} and accept its divergence"
        );
        Why::new(WaitCause::Diverged, divergence, remedy)
    };
    match head.state {
        State::New | State::Done => Why::new(WaitCause::Nothing, "it is done", ""),
        State::Cancelled => Why::new(WaitCause::Nothing, &context.failure, ""),
        State::Dead | State::Parked => given_up(task, context),
        State::Running
            if let Some(why) = context.budget_wait.as_ref().and_then(|wait| wait.why(task, context.now)) =>
        {
            why
        }
        State::Running => context.divergence.as_deref().map_or_else(|| running(task, context), diverged),
        State::Open => {
            let reason =
                format!("its handler has left it open, and it fails in {left} unless it is completed");
            let remedy = format!("complete the task {id} with its token, or cancel it");
            Why::new(WaitCause::Completion, reason, remedy).ending(until)
        }
        State::Delayed if head.at > context.now && head.starts > 0 => Why::new(
            WaitCause::Delay,
            format!("its handler has postponed it, and it runs again in {left}"),
            run_now,
        )
        .ending(until),
        state if state.is_timed() && (1..=context.now).contains(&head.deadline) => due(task, context),
        State::Waiting if let Some(divergence) = &context.divergence => diverged(divergence),
        State::Waiting if head.at > context.now => suspended(task, context),
        State::Delayed if head.at > context.now => {
            Why::new(WaitCause::Delay, format!("its delay ends in {left}"), run_now).ending(until)
        }
        State::Retrying if head.at > context.now => {
            let failure = if context.failure.is_empty() { "" } else { "; its last failure was: " };
            let reason = format!(
                "attempt {} starts in {left}{failure}{}",
                u64::from(head.starts) + 1,
                context.failure
            );
            Why::new(WaitCause::Backoff, reason, run_now).ending(until)
        }
        State::InLine => in_line(task, context),
        State::Blocked => match &context.blocker {
            Some(blocker) => behind(WaitCause::Predecessor, "it follows", blocker, head.pending as usize),
            // Its predecessors have ended, and the next sync of a worker notices that.
            None => due(task, context),
        },
        State::Delayed | State::Retrying | State::Waiting | State::Held | State::Ready => due(task, context),
    }
}

/// The answer about a task that is reached again while the waits of that task are followed.
#[must_use]
pub fn deadlock(task: &Task) -> Why {
    let remedy = format!(
        "waiting cannot end this: give the child another key; to go on now, cancel the task {}",
        quoted(&task.id)
    );
    Why::new(WaitCause::Key, "these tasks wait for each other, which is a deadlock", remedy)
}

fn given_up(task: &Task, context: &WaitContext) -> Why {
    let other = if task.head.state == State::Dead { "delete" } else { "cancel" };
    let signals = match &context.suspect_signals[..] {
        [] => String::new(),
        names => format!(
            "; a retry keeps its signals ({}): to replace a wrong one, retry with `--forget NAME`, \
             or with `--from NAME` to repeat later steps too, and send it again",
            listed(names)
        ),
    };
    let retry = || format!("fix the cause and retry the task {}, or {other} it{signals}", quoted(&task.id));
    let reason = match &context.live_children[..] {
        [] => context.failure.clone(),
        children => {
            format!("{}; until you {other} it, its children go on: {}", context.failure, listed(children))
        }
    };
    Why::new(WaitCause::GivenUp, reason, context.advice.clone().unwrap_or_else(retry))
}

/// The first names of a list, for a message.
#[must_use]
pub fn listed(names: &[impl AsRef<str>]) -> String {
    const SHOWN_NAMES: usize = 20;
    let shown: Vec<_> = names.iter().take(SHOWN_NAMES).map(|name| quoted(name.as_ref())).collect();
    match names.len() {
        0 => "none".to_owned(),
        1..=SHOWN_NAMES => shown.join(", "),
        count => format!("{} and {} more", shown.join(", "), count - SHOWN_NAMES),
    }
}

/// Of several checkpoints it names the one that an operator can do most about.
fn suspended(task: &Task, context: &WaitContext) -> Why {
    use CheckpointKind::{Call, First, Once, Signal, Sleep};
    let cancel = format!("wait, or cancel the task {}", quoted(&task.id));
    let rank = |kind| [Signal, First, Call, Once, Sleep].iter().position(|each| *each == kind);
    let chosen = context.pending.iter().min_by_key(|(_, pending)| (rank(pending.kind), pending.due));
    let Some((name, pending)) = chosen else { return due(task, context) };
    let (shown, left) = (quoted(name), rounded(pending.due.saturating_sub(context.now)));
    let limit = if pending.due < NEVER { format!(", for {left} more") } else { String::new() };
    let awaited = awaited_by_timeout(name).unwrap_or(name);
    let untaken = match &context.untaken_signals[..] {
        [] => String::new(),
        names => format!("; it has got {}, for which it does not wait", listed(names)),
    };
    let why = match (pending.kind, &context.blocker) {
        _ if let Some(mailbox) = mailbox_of(awaited) => {
            let reason = format!("it waits for a message in the mailbox {}{limit}{untaken}", quoted(mailbox));
            Why::new(WaitCause::Signal, reason, format!("notify it, or {cancel}"))
        }
        (Call, Some(child)) => return behind(WaitCause::Child, "it waits for", child, context.pending.len()),
        (Call, None) => {
            Why::new(WaitCause::Child, format!("it waits for the task {}", quoted(&pending.child)), cancel)
        }
        (Signal, _) => {
            let remedy = format!("send the signal {shown} to the task {}, or cancel it", quoted(&task.id));
            Why::new(WaitCause::Signal, format!("it waits for the signal {shown}{limit}{untaken}"), remedy)
        }
        (First, _) => {
            let names: Vec<_> = pending.candidates().iter().take(8).map(|name| quoted(name)).collect();
            let reason = format!("it waits for the first of {}{limit}{untaken}", names.join(", "));
            Why::new(WaitCause::Signal, reason, format!("send one of these signals, or {cancel}"))
        }
        (Once, _) => {
            let error = excerpt(String::from_utf8_lossy(&pending.error).lines().next().unwrap_or_default());
            let reason = format!("{shown} is tried again in {left}; its last failure was: {error}");
            Why::new(
                WaitCause::Backoff,
                reason,
                format!("fix the cause; then wait, or retry the task {} now", quoted(&task.id)),
            )
        }
        (Sleep, _) => Why::new(WaitCause::Sleep, format!("it sleeps at {shown}{limit}"), cancel),
    };
    let until = Deadline::new(pending.due).filter(|_| pending.due < NEVER);
    why.about(name.to_string()).counting(Some(context.pending.len()), None).ending(until)
}

fn behind(cause: WaitCause, relation: &str, (other, why): &(Task, Why), count: usize) -> Why {
    let reason = format!("{relation} the task {}: {}", quoted(&other.id), why.reason);
    Why::new(cause, reason, &why.remedy).about(other.id.to_string()).counting(Some(count), None)
}

fn in_line(task: &Task, context: &WaitContext) -> Why {
    let spec = &task.spec;
    let at_once = spec.at_once as usize;
    let line = match spec.given_key() {
        Some(key) => format!("key {}", quoted(key)),
        None => format!("debounced name {}", quoted(spec.bound_name().unwrap_or(&spec.unique))),
    };
    let place = format!("it is number {} in the line of the {line}, which is held by", context.ahead + 1);
    let why = match &context.blocker {
        Some(holder) => behind(WaitCause::Key, &place, holder, context.ahead),
        None if at_once > 1 => Why::new(
            WaitCause::Key,
            format!("{place} {at_once} tasks"),
            "find the tasks of this key, and let one end",
        ),
        None => Why::new(
            WaitCause::Key,
            format!("{place} a handler that still runs after its time limit"),
            "wait until that handler returns, or restart its worker",
        ),
    };
    why.counting(Some(context.ahead), Some(at_once))
}

fn lost(worker: WorkerId, context: &WaitContext) -> Why {
    let known = context.silent.iter().find(|silent| silent.id == worker);
    let name = known.map_or_else(|| format!("the worker {worker:x}"), WorkerStatus::name);
    let remedy = "another worker takes it over within a lease: start one if there is none";
    Why::new(WaitCause::WorkerLost, format!("{name} sends no heartbeats"), remedy)
        .about(format!("{worker:x}"))
}

/// The first of several causes, whose texts name the others too.
fn with_others(first: Why, others: impl Iterator<Item = Why>) -> Why {
    others.fold(first, |mut why, other| {
        why.reason += &format!("; also, {}", other.reason);
        why.remedy += &format!("; then {}", other.remedy.trim_start_matches("wait, or "));
        why
    })
}

/// A task that only limits and workers keep waiting.
fn due(task: &Task, context: &WaitContext) -> Why {
    let able = able_workers(task, context);
    let mut pauses = context.limits.iter().filter_map(LimitStatus::if_paused);
    if let Some(first) = pauses.next() {
        return with_others(first, pauses.chain(able.err().map(|why| *why)));
    }
    let able = match able {
        Ok(able) => able,
        Err(why) => return *why,
    };
    let has_capacity = able.iter().any(|worker| worker.is_idle);
    let limits = || context.limits.iter();
    let throttled = limits()
        .filter_map(|limit| limit.if_throttled(context.now, has_capacity))
        .max_by_key(|why| why.until);
    let held = limits()
        .filter_map(|limit| limit.if_held(task, context.now, has_capacity))
        .max_by_key(|why| why.until);
    // A hold also delays the next start of a rate.
    let throttled = throttled.filter(|_| held.is_none());
    let mut causes =
        held.into_iter().chain(limits().filter_map(|limit| limit.if_full(context))).chain(throttled);
    let of_workers = busy(task, context, &able, has_capacity);
    match causes.next() {
        // When the hung runs have ended, the other causes may be gone too.
        Some(first) if first.cause == WaitCause::Hung => first,
        Some(first) => {
            with_others(first, causes.chain((!has_capacity && !task.is_resident()).then_some(of_workers)))
        }
        None => of_workers,
    }
}

/// The workers that may start a task, or why there are none.
fn able_workers<'a>(task: &Task, context: &'a WaitContext) -> Result<Vec<&'a WorkerStatus>, Box<Why>> {
    let mut able: Vec<_> =
        context.workers.iter().filter(|worker| !worker.draining && worker.member.serves(task)).collect();
    if able.is_empty() {
        return Err(no_worker(task, &context.workers).into());
    }
    let owner = task.head.worker;
    if able.iter().any(|worker| worker.id == owner) {
        able.retain(|worker| worker.id == owner);
    } else if owner != 0 && context.worker(owner).is_none() {
        return Err(lost(owner, context).into());
    }
    let first = able[0];
    able.retain(|worker| worker.blocked_since().is_none());
    if able.is_empty() { Err(stuck(first, context.now).into()) } else { Ok(able) }
}

fn no_worker(task: &Task, workers: &[WorkerStatus]) -> Why {
    let (kind, group, version) = (quoted(&task.spec.kind), quoted(&task.head.group), task.spec.version);
    let members =
        || workers.iter().filter(|worker| !worker.draining && worker.member.group == task.head.group);
    let kinds: std::collections::BTreeSet<_> =
        members().flat_map(|worker| &worker.member.kinds).map(|served| served.kind.as_str()).collect();
    let reason = if workers.is_empty() {
        "the pool has no worker".to_owned()
    } else if workers.iter().any(|worker| worker.member.serves(task)) {
        format!("all workers for the kind {kind} are draining")
    } else if members().next().is_none() {
        format!("the group {group} has no worker")
    } else if kinds.contains(&*task.spec.kind) {
        format!("no worker handles version {version} of the kind {kind}")
    } else {
        let known: Vec<_> = most_alike(&task.spec.kind, &kinds).into_iter().map(quoted).collect();
        let more = if kinds.len() > known.len() { " and more" } else { "" };
        format!("no worker handles the kind {kind}; they handle {}{more}", known.join(", "))
    };
    let version = if version > 0 { format!(" in version {version}") } else { String::new() };
    let is_default = task.head.group == crate::pool::task::DEFAULT_GROUP;
    let group = if is_default { String::new() } else { format!(" of the group {group}") };
    Why::new(
        WaitCause::NoWorker,
        reason,
        format!("start a worker{group} that handles the kind {kind}{version}"),
    )
}

/// The few kinds that show best whether this one is misspelt, or in another queue: they begin or end as it does.
fn most_alike<'a>(kind: &str, kinds: &std::collections::BTreeSet<&'a str>) -> Vec<&'a str> {
    const SHOWN_KINDS: usize = 3;
    let shared_bytes = |other: &str| {
        let start = kind.bytes().zip(other.bytes()).take_while(|(own, other)| own == other);
        let end = kind.bytes().rev().zip(other.bytes().rev()).take_while(|(own, other)| own == other);
        start.count() + end.count()
    };
    let mut alike: Vec<&str> = kinds.iter().copied().collect();
    alike.sort_by_cached_key(|other| std::cmp::Reverse(shared_bytes(other)));
    alike.truncate(SHOWN_KINDS);
    alike
}

fn busy(task: &Task, context: &WaitContext, able: &[&WorkerStatus], has_capacity: bool) -> Why {
    let capacity: usize = able.iter().map(|worker| worker.concurrency()).sum();
    let (state, remedy) = match able {
        _ if task.suspicion().share > 0 => (
            "workers died while they ran it, so it needs a worker with few other tasks".to_owned(),
            "wait, or add a worker",
        ),
        _ if has_capacity || task.is_resident() => {
            ("a worker has room, and is about to take more".to_owned(), "wait")
        }
        [owner] if task.spec.routing == Routing::Keyed => (
            format!("its key belongs to {}, which is full with {capacity} at once", owner.name()),
            "raise the concurrency, add workers, or enqueue such tasks with any_worker",
        ),
        _ => (
            format!("its workers are full with {capacity} at once"),
            "add workers, or raise their concurrency",
        ),
    };
    let reason = format!("it is number {} in its queue; {state}", context.ahead + 1);
    let why = Why::new(WaitCause::Busy, reason, remedy).counting(Some(context.ahead), Some(capacity));
    if has_capacity || task.is_resident() {
        return why;
    }
    let mut all = Holders::default();
    able.iter()
        .filter_map(|worker| context.load.by_worker.get(&worker.id))
        .for_each(|holders| all.merge(holders));
    with_holders(why, &all, capacity as u64, context)
}

impl WorkerStatus {
    /// Since when its event loop is blocked, if it is.
    #[must_use]
    pub fn blocked_since(&self) -> Option<u64> {
        self.member.activity.as_ref().map(|activity| activity.blocked_since).filter(|since| *since > 0)
    }

    fn concurrency(&self) -> usize {
        self.member.process.as_ref().map_or(0, |process| process.concurrency as usize)
    }

    fn name(&self) -> String {
        let process = self.member.process.as_ref();
        let place = process.map(|process| format!(" (host {}, pid {})", quoted(&process.host), process.pid));
        format!("the worker {:x}{}", self.id, place.unwrap_or_default())
    }
}

impl LimitStatus {
    /// What it limits and the name of that; nothing for the pool.
    fn parts(&self) -> Option<(&'static str, SmolStr)> {
        let (letter, name) = keys::split_tenant(&self.name).0.split_first()?;
        let nouns =
            [(letter::TENANT_LIMIT, "tenant"), (letter::KIND_LIMIT, "kind"), (letter::KEY_LIMIT, "key")];
        nouns.iter().find(|(known, _)| known == letter).map(|(_, noun)| (*noun, keys::text(name)))
    }

    fn name(&self) -> String {
        let Some((noun, name)) = self.parts() else { return "the pool".to_owned() };
        let tenant =
            keys::split_tenant(&self.name).1.map(|tenant| format!(" of the tenant {}", quoted(&tenant)));
        format!("the {noun} {}{}", quoted(&name), tenant.unwrap_or_default())
    }

    fn why(&self, cause: WaitCause, reason: String, remedy: String) -> Why {
        let subject = self.parts().map_or_else(|| "pool".to_owned(), |(noun, name)| format!("{noun}:{name}"));
        let why = match self.missing_part.filter(|_| cause != WaitCause::Paused) {
            Some(part) => Why::new(
                cause,
                format!("{reason}; {part} is missing, and keeps its share of that limit"),
                "bring the shard of that part back",
            ),
            None => Why::new(cause, reason, remedy),
        };
        why.about(subject)
    }

    fn if_paused(&self) -> Option<Why> {
        self.paused.then(|| {
            let name = self.name();
            let has_no_rate = self.limit.rate.is_some_and(|rate| rate.count == 0);
            let cure = if has_no_rate { "raise the rate of 0 of" } else { "resume" };
            self.why(WaitCause::Paused, format!("{name} is paused"), format!("{cure} {name}"))
        })
    }

    fn if_full(&self, context: &WaitContext) -> Option<Why> {
        let name = self.name();
        let running = self.account.running + self.elsewhere.running;
        let most = self.limit.running?;
        if running < most {
            return self.if_grant_is_full(most);
        }
        let reason = format!("{name} may run {most} at once, and runs {running}");
        let why =
            self.why(WaitCause::RunningLimit, reason, format!("wait, or raise the running limit of {name}"));
        let why = why.counting(Some(running as usize), Some(most as usize));
        Some(match context.load.by_limit.get(&self.name) {
            Some(holders) => with_holders(why, holders, most, context),
            None => why,
        })
    }

    fn if_grant_is_full(&self, most: u64) -> Option<Why> {
        let grant = self.bounds.as_ref()?.running;
        // A part without a share of the rate has a grant of 0 too.
        if self.account.running < grant || (grant == 0 && self.limit.rate.is_some()) {
            return None;
        }
        let name = self.name();
        let reason = format!(
            "{name} may run {most} at once, and other parts of the pool hold {} of those places",
            most.saturating_sub(grant)
        );
        let why =
            self.why(WaitCause::RunningLimit, reason, format!("wait, or raise the running limit of {name}"));
        Some(why.counting(None, Some(most as usize)))
    }

    /// A rate allows a start for a moment, again and again. If workers have capacity, it is still the cause then.
    fn if_throttled(&self, now: u64, has_capacity: bool) -> Option<Why> {
        let (name, rate, waiting) =
            (self.name(), self.limit.rate?, self.account.waiting + self.elsewhere.waiting);
        let next = self.account.next.saturating_sub(self.bounds.as_ref()?.tolerance).div_ceil(1_000);
        let reason =
            format!("{name} may start {} in {}, and has {waiting} waiting", rate.count, rounded(rate.per));
        let why = self.why(WaitCause::RateLimit, reason, format!("wait, or raise the rate of {name}"));
        let (count, limit) = (Some(waiting as usize), Some(rate.count as usize));
        (next > now || has_capacity).then(|| why.counting(count, limit).ending(Deadline::new(next.max(now))))
    }
}
