//! The [archive](crate::pool::inspect::archive) of finished tasks.
//!
//! Guarantees: a shelf is above its limit only until the next timer. An entry has all that is needed to drop it, so nothing leaks
//! when release 0.3.0 deletes a task.

use bytes::Bytes;

use super::super::checkpoint::Summary;
use super::super::constants::{ARCHIVED_CHECKPOINT_BYTES, ARCHIVED_TASK_BYTES, PAGE_ENTRIES};
use super::super::keys::{self, Fields, Key, Timer, part};
use super::super::records::{State, Task};
use super::super::wire::Wire;
use super::{DONE, Machine, Reply};
use crate::pool::inspect::archive::{Archive, Archived};

fn entry(task: &Task, archived: &Archived) -> Key {
    let id = if archived.is_workflow { &*task.id } else { "" };
    keys::archive_shelf(archived.is_workflow).number(task.head.at).number(archived.size).then(id)
}

impl Machine<'_> {
    pub(super) fn archive_size(&self) -> Archive {
        self.record(keys::ARCHIVE).unwrap_or_default()
    }

    pub(super) fn limit_archive(&mut self, limit: u64) -> Reply {
        self.save_trimmed(Archive { limit, ..self.archive_size() });
        DONE
    }

    /// The body of a task that is about to succeed, if the pool has an archive.
    pub(super) fn body_for_archive(&self, task: &Task) -> Bytes {
        let body = if self.archive_size().limit > 0 { self.get(&keys::body(&*task.id)) } else { None };
        body.unwrap_or_default()
    }

    /// Adds a task that is done or cancelled, if it fits.
    pub(super) fn archive(&mut self, task: &Task, body: Bytes) {
        let mut archive = self.archive_size();
        let summary = if task.head.has_parts { self.summary(task) } else { Summary::default() };
        // With `keep_checkpoints` they stay whatever their size.
        let is_workflow = summary.count > 0 && !summary.keeps && !task.is_resident();
        let mut size = ARCHIVED_TASK_BYTES + body.len() as u64;
        if is_workflow {
            size += summary.bytes + ARCHIVED_CHECKPOINT_BYTES * u64::from(summary.count);
        }
        if size > archive.shelf_limit() || !(is_workflow || task.head.state == State::Done) {
            return;
        }
        if is_workflow {
            self.set_keeps(task, true);
            self.collect(&keys::parts(task).then(part::INPUT));
            self.collect(&keys::parts(task).then(part::SHARED_INPUT));
        }
        self.put_archived(&mut archive, task, &Archived { is_workflow, size, body });
        self.save_trimmed(archive);
    }

    /// The caller saves the size of the archive.
    pub(super) fn put_archived(&mut self, archive: &mut Archive, task: &Task, archived: &Archived) {
        self.put(&keys::archived(task.head.at), archived.encode());
        self.store.insert(entry(task, archived));
        *archive.shelf_bytes(archived.is_workflow) += archived.size;
    }

    /// To be called before a task is deleted or resumed that is done or cancelled.
    pub(super) fn unarchive(&mut self, task: &Task) {
        let mut archive = self.archive_size();
        if archive.plain_bytes + archive.workflow_bytes == 0 {
            return;
        }
        let Some(archived) = self.record::<Archived>(&keys::archived(task.head.at)) else { return };
        self.drop_archived(&mut archive, archived.is_workflow, &entry(task, &archived));
        self.put(keys::ARCHIVE, archive.encode());
    }

    /// Returns the workflow of this entry, whose checkpoints are no longer kept.
    fn drop_archived(&mut self, archive: &mut Archive, is_workflow: bool, entry: &[u8]) -> Option<Task> {
        let (stamp, rest) = keys::split(&keys::archive_shelf(is_workflow), entry);
        let (size, id) = keys::split(b"", rest);
        self.store.remove(entry);
        self.delete(&keys::archived(stamp));
        let bytes = archive.shelf_bytes(is_workflow);
        *bytes = bytes.saturating_sub(size);
        let workflow = if is_workflow { self.task(id) } else { None };
        let workflow = workflow.filter(|task| task.head.state.has_ended() && task.head.at == stamp)?;
        self.set_keeps(&workflow, false);
        Some(workflow)
    }

    fn set_keeps(&mut self, task: &Task, keeps: bool) {
        let summary = Summary { keeps, ..self.summary(task) };
        self.put(&keys::parts(task).then(part::SUMMARY), summary.encode());
    }

    pub(super) fn trim_archive(&mut self) {
        self.save_trimmed(self.archive_size());
    }

    /// Drops the oldest tasks of a shelf that is too large. A workflow costs a page of parts, so only one goes at a time.
    fn save_trimmed(&mut self, mut archive: Archive) {
        let limit = archive.shelf_limit();
        for (is_workflow, mut deletions) in [(false, PAGE_ENTRIES), (true, 1)] {
            while deletions > 0 && *archive.shelf_bytes(is_workflow) > limit {
                deletions -= 1;
                let Some(oldest) = self.page(&keys::archive_shelf(is_workflow), 1).pop() else {
                    // The server has lost the index.
                    *archive.shelf_bytes(is_workflow) = 0;
                    break;
                };
                if let Some(workflow) = self.drop_archived(&mut archive, is_workflow, &oldest) {
                    self.collect(&keys::parts(&workflow).then(part::TRANSIENT));
                }
            }
        }
        if archive.plain_bytes.max(archive.workflow_bytes) > limit {
            self.set_timer(self.now, Timer::Archive, "");
        }
        self.put(keys::ARCHIVE, archive.encode());
    }
}
