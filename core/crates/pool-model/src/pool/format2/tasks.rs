//! The conversion of the tasks and residents of format 2.

use bytes::Bytes;
use smol_str::format_smolstr;

use super::super::command::Import;
use super::super::keys::{self, Fields, part};
use super::super::pack::unpack;
use super::super::records::{
    Cause, Head, Hold, Holder, InBatch, Inbox, KeyLimit, Routing, Spec, State, Task,
};
use super::super::retry::{Retry, UsedUp};
use super::super::task::{self, DEFAULT_GROUP, Message, Options, Template};
use super::super::wire::Wire;
use super::super::{NEVER, SlotId};
use super::records::{self as old, Batch, Job, Letter};
use super::{Cells, Migration, OLD_WORKERS};
use crate::pool::worker::assign::slot_of;

/// A task that waits for others.
#[derive(Debug)]
pub(super) struct Blocked {
    task: Task,
    import: Import,
    /// The batch that it follows, and its size.
    batch: Option<(String, u64)>,
}

/// A task, and its position among those of its slot.
pub(super) fn decode(cell: &[u8]) -> Option<(u64, Job)> {
    let (rank, job) = cell.split_first_chunk()?;
    Some((u64::from_be_bytes(*rank), unpack(job)?))
}

pub(super) fn options(spec: &old::Spec) -> Options {
    let (retry, usual) = (spec.retry, Retry::default());
    Options {
        retries: Some(retry.limit).filter(|limit| *limit != usual.limit),
        backoff: Some((retry.first, retry.longest)).filter(|pauses| *pauses != (usual.first, usual.longest)),
        time_limit: spec.time_limit,
        moves: spec.moves,
        batch: if let Some(Batch::End(_, tasks)) = spec.batch { tasks as u32 } else { 0 },
        ..Options::default()
    }
}

/// The new state of a task, and its `at`.
fn state(job: &Job) -> (State, u64) {
    let ends_batch = matches!(job.spec.batch, Some(Batch::End(..))) && job.starts == 0;
    let (state, at) = match job.state {
        old::State::Blocked => (State::Blocked, job.spec.due),
        old::State::Queued if ends_batch => (State::Blocked, 0),
        old::State::Queued => (State::Ready, 0),
        old::State::Delayed(due) => (State::Delayed, due),
        old::State::Retrying(due) => (State::Retrying, due),
        old::State::Running(_, since) => (State::Running, since),
        old::State::Awaiting(_, until) => (State::Open, until),
        old::State::Parked => (State::Parked, job.asked),
        old::State::Done(at) => (State::Done, at),
        old::State::Dead(at, _) => (State::Dead, at),
        old::State::Cancelled(at) => (State::Cancelled, at),
    };
    let is_stamp = state.has_ended() || state == State::Parked;
    (state, at.saturating_mul(if is_stamp { 1_000 } else { 1 }).min(NEVER))
}

impl Migration {
    pub(super) fn template(&self, old: &old::Spec) -> Template {
        let key = old.key.as_deref();
        let spec = Spec {
            kind: old.kind.0.clone(),
            version: old.kind.1,
            tenant: old.tenant.clone(),
            priority: old.priority,
            crashes: old.retry.crashes,
            parks: old.retry.used_up == UsedUp::Park,
            batch: if matches!(old.batch, Some(Batch::End(..))) { InBatch::Last } else { InBatch::No },
            routing: match key {
                _ if old.is_resident => Routing::Resident,
                Some(_) => Routing::Keyed,
                None => Routing::Shared,
            },
            key: key.unwrap_or_default().into(),
            slot: key.map_or(0, |key| slot_of(key, &(0..self.settings.slots))),
            at_once: old.at_once.max(1),
            ..Spec::default()
        };
        Template::new(spec, old.unique.as_ref().filter(|_| !old.is_resident))
    }

    /// Converts the tasks of a slot. Those that hold their keys come first, and the others in their order.
    pub(super) fn tasks(&mut self, slot: SlotId, cells: &Cells) -> Vec<Import> {
        let (mut jobs, mut imports) = (Vec::new(), Vec::new());
        for (name, cell) in cells.iter().filter_map(|(name, cell)| Some((name.strip_prefix('j')?, cell))) {
            let stored = cells.get(&format!("i{name}"));
            match decode(cell).zip(stored.map_or_else(|| Some(old::Inbox::default()), |inbox| unpack(inbox)))
            {
                Some(((rank, job), inbox)) => jobs.push((rank, name, job, inbox)),
                None => {
                    imports.push(self.keep_unreadable(format!("{slot}.j{name}"), cell));
                    imports
                        .extend(stored.map(|inbox| self.keep_unreadable(format!("{slot}.i{name}"), inbox)));
                }
            }
        }
        jobs.sort_by_key(|(rank, _, job, _)| (*rank, job.asked));
        let (mut order, mut others) = (0, Vec::new());
        for (_, name, job, inbox) in jobs {
            // The clocks of clients differ, and the position in the slot decides.
            order = (order + 1).max(job.asked.saturating_mul(1_000).min(NEVER));
            let mut task = self.task(slot, name, &job, order);
            let mut import = import(slot, &mut task, &job, inbox);
            import.head = task.head.encode();
            if let Some(Batch::Part(batch)) = &job.spec.batch {
                let position = name.rsplit('-').next().and_then(|number| number.parse().ok()).unwrap_or(0);
                let has_failed = matches!(task.head.state, State::Dead | State::Cancelled);
                self.batches
                    .entry(batch.clone())
                    .or_default()
                    .insert(position, (task.id.clone(), has_failed));
            }
            match (task.head.state, job.spec.batch) {
                (State::Blocked, Some(Batch::End(name, size))) => {
                    self.blocked.push(Blocked { task, import, batch: Some((name, size)) });
                }
                (State::Blocked, _) => self.blocked.push(Blocked { task, import, batch: None }),
                _ if task.head.holds_key => imports.push(import),
                _ => others.push(import),
            }
        }
        imports.extend(others);
        imports
    }

    fn task(&self, slot: SlotId, name: &str, job: &Job, order: u64) -> Task {
        let mut spec = self.template(&job.spec).spec;
        spec.unique = spec.unique.strip_prefix("task/").unwrap_or_default().into();
        spec.alias = task::id(&spec.tenant, name);
        let (state, at) = state(job);
        let keeps_key = spec.at_once == 1 && matches!(state, State::Retrying | State::Parked);
        let group = self.groups.get((slot / self.settings.slots) as usize);
        let head = Head {
            state,
            at,
            order,
            worker: if state == State::Running { OLD_WORKERS } else { 0 },
            deadline: job.spec.deadline.unwrap_or(0).min(NEVER),
            starts: job.starts,
            failures: job.failures,
            crashes: job.crashes,
            failed: if let Some(Batch::End(batch, _)) = &job.spec.batch { self.failed(batch) } else { 0 },
            cause: match job.state {
                old::State::Dead(_, 1) => Cause::Crashed,
                old::State::Dead(_, 2) => Cause::Expired,
                _ if job.crashes > spec.crashes => Cause::Crashed,
                _ => Cause::Failed,
            },
            cancelled: job.unwanted,
            holds_key: state.runs() || keeps_key,
            counts_for_pool: job.spec.metered.0,
            key_limit: if job.spec.metered.1 { KeyLimit::Shared } else { KeyLimit::None },
            group: group.map_or(DEFAULT_GROUP, String::as_str).into(),
            spec: spec.encode(),
            ..Head::default()
        };
        Task { id: format_smolstr!("{slot}.{name}"), head, spec }
    }

    /// How many tasks of a batch have failed: the last of the four numbers of its meter.
    fn failed(&self, batch: &str) -> u32 {
        let meter = self.meters.get(&format!("lbatch/{batch}"));
        meter.and_then(|meter| meter.get(24..)).map_or(0, |number| keys::split(b"", number).0 as u32)
    }

    /// Converts the tasks that wait for others, after all slots.
    pub fn finish(&mut self) -> Vec<Import> {
        let convert = |Blocked { mut task, mut import, batch }| {
            if let Some((name, size)) = batch {
                let parts = self.batches.remove(&name).unwrap_or_default();
                // The machine counts the failures that it still finds.
                let found = parts.values().filter(|(_, has_failed)| *has_failed).count();
                task.head.failed = task.head.failed.saturating_sub(found as u32);
                let id = |position| parts.get(&position).map(|(id, _)| id.clone()).unwrap_or_default();
                import.after = (0..size as usize).map(id).collect();
            }
            Import { head: task.head.encode(), ..import }
        };
        std::mem::take(&mut self.blocked).into_iter().map(convert).collect()
    }
}

/// The records of a task beside its head.
fn import(slot: SlotId, task: &mut Task, job: &Job, inbox: old::Inbox) -> Import {
    let after: Vec<_> = job.spec.after.iter().map(|name| format_smolstr!("{slot}.{name}")).collect();
    let body = match task.head.state {
        State::Done => job.result.clone().into(),
        _ => Options { after: after.clone(), ..options(&job.spec) }.body(&job.spec.payload),
    };
    task.head.size = body.len() as u32;
    let mut import = Import { id: task.id.clone(), after, ..Import::default() };
    let (spec, id) = (&task.spec, Bytes::copy_from_slice(task.id.as_bytes()));
    import.put(keys::body(&id), body);
    import.put(keys::alias(&*spec.alias), id.clone());
    let is_open = !task.head.state.has_ended();
    if task.is_resident() && is_open {
        import.put_listed(keys::of_tenant(keys::RESIDENTS, &spec.key, &spec.tenant), id);
    } else if is_open && (spec.hold == Hold::End || (spec.hold == Hold::Start && job.starts == 0)) {
        import.put(keys::unique(spec), Holder { until: 0, id: task.id.clone() }.encode());
    }
    let mut parts: Vec<(keys::Key, Bytes)> = Vec::new();
    parts.extend(job.history.last().map(|failure| (part::ERROR.to_vec(), failure.error.clone().into())));
    parts.extend((!job.progress.is_empty()).then(|| (part::PROGRESS.to_vec(), job.progress.clone().into())));
    parts.extend(
        job.steps.iter().map(|(name, result)| (part::STEP.to_vec().then(name), result.clone().into())),
    );
    if inbox != old::Inbox::default() {
        parts.extend(inbox_parts(inbox));
    }
    task.head.has_parts = !parts.is_empty();
    parts.into_iter().for_each(|(name, value)| import.put_listed(keys::parts(task).then(name), value));
    import
}

fn inbox_parts(old: old::Inbox) -> Vec<(keys::Key, Bytes)> {
    let (mut inbox, mut parts) = (Inbox { stopping: old.stopping, ..Inbox::default() }, Vec::new());
    for (id, letter) in old.letters.into_values() {
        let asks = matches!(letter, Letter::Ask(_));
        let (Letter::Notify(payload) | Letter::Ask(payload)) = letter else { continue };
        let message = Message { id, asks, payload: payload.into() }.encode();
        inbox.bytes += message.len() as u64;
        parts.push((part::MESSAGE.to_vec().number(inbox.next), message));
        inbox.next += 1;
    }
    parts.extend(old.checkpoint.map(|kept| (part::KEPT.to_vec(), kept.into())));
    parts.push((part::INBOX.to_vec(), inbox.encode()));
    parts
}
