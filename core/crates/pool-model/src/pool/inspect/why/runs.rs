//! The answers about running tasks: why one has not ended, and what it means for those that wait for its place.

use ponos_model::error::quoted;
use ponos_model::handler::activity::comparison;
use ponos_model::why::{WaitCause, Why, rounded};

use super::super::load::{Holders, Judged};
use super::{WaitContext, WorkerStatus, lost};
use crate::pool::records::Task;
use crate::pool::task::is_shadow;

pub(super) fn running(task: &Task, context: &WaitContext) -> Why {
    let Some(worker) = context.worker(task.head.worker) else { return lost(task.head.worker, context) };
    if worker.blocked_since().is_some() {
        return stuck(worker, context.now);
    }
    let run = Judged::new(task, &worker.member, &context.notes, context.now);
    let mut reason = format!("it has run for {} on {}", rounded(run.age), worker.name());
    if run.is_unusual() && !task.is_resident() {
        reason += &format!("; {}", comparison(run.longest));
    }
    if context.messages > 0 {
        reason += &format!(", and has not processed {} message(s)", context.messages);
        let remedy =
            format!("wait; if that number does not fall, its handler hangs: restart {}", worker.name());
        return Why::new(WaitCause::Running, reason, remedy).about(format!("{:x}", worker.id));
    }
    let (cause, remedy) = match run.is_hung {
        true => (WaitCause::Hung, cure(&run, context)),
        false => (WaitCause::Running, format!("wait; to drop the task {}, cancel it", quoted(&task.id))),
    };
    let why = if task.head.cancelled {
        let remedy = "wait until its handler returns, or restart its worker; it can also be deleted now";
        Why::new(cause, format!("{reason}, and is cancelled"), remedy)
    } else {
        Why::new(cause, reason, remedy)
    };
    why.about(format!("{:x}", worker.id))
}

pub(super) fn stuck(worker: &WorkerStatus, now: u64) -> Why {
    let time = rounded(now.saturating_sub(worker.blocked_since().unwrap_or(now)));
    let reason = format!("the event loop of {} has been blocked for {time}", worker.name());
    let remedy = format!("restart {}, and move the blocking call of its handler to a thread", worker.name());
    Why::new(WaitCause::WorkerStuck, reason, remedy).about(format!("{:x}", worker.id))
}

/// Adds to the answer about a full limit or full workers what the runs there do. `capacity` is how many there are.
pub(super) fn with_holders(mut why: Why, holders: &Holders, capacity: u64, context: &WaitContext) -> Why {
    let Some(worst) = holders.worst.as_ref().filter(|run| run.is_hung || run.is_unusual()) else {
        return why;
    };
    let story = format!(
        "{} has run for {} on {}; {}",
        name(worst),
        rounded(worst.age),
        worker_name(worst, context),
        comparison(worst.longest)
    );
    if holders.hung >= capacity.max(1) {
        why.cause = WaitCause::Hung;
        why.reason += &format!(", and all seem to hang: {story}");
        why.remedy = cure(worst, context);
        return why.about(format!("{:x}", worst.worker));
    }
    why.reason += &format!("; {story}");
    why.remedy = format!("see whether {} hangs; if it is only slow: {}", name(worst), why.remedy);
    why
}

fn cure(run: &Judged, context: &WaitContext) -> String {
    let restart = format!("restart {}", worker_name(run, context));
    if is_shadow(&run.id) || run.is_cancelled {
        return restart;
    }
    format!(
        "fix what the handler waits for, or {restart}: its tasks then run again. A time limit ends such runs. \
         To drop the task {}, cancel it",
        quoted(&run.id)
    )
}

fn name(run: &Judged) -> String {
    match is_shadow(&run.id) {
        true => "the handler of a task that was timed out or deleted".to_owned(),
        false => format!("the task {}", quoted(&run.id)),
    }
}

fn worker_name(run: &Judged, context: &WaitContext) -> String {
    context.worker(run.worker).map(WorkerStatus::name).unwrap_or_default()
}
