//! A backlog that is a copy of one that is kept elsewhere: what is read there, and what is to be written.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::super::job::{Record, State};
use super::super::pack::{pack, unpack};
use super::{Backlog, Retention};

impl Backlog {
    /// Gives the job that was just added the number of the one before it. The engine does not count what an owner adds, and
    /// the job must not get a higher number than those that clients add later.
    pub fn share_number(&mut self, id: &str) {
        if let Some(record) = self.records.get_mut(id).map(Arc::make_mut) {
            (self.next, record.seq) = (record.seq, record.seq.saturating_sub(1));
        }
    }

    /// A job as it is where it is kept; none if it is not there.
    pub(in super::super) fn put(&mut self, id: &str, record: Option<Record>) {
        self.loose.remove(id);
        if let Some(before) = self.records.remove(id) {
            if before.state == State::Blocked {
                self.wait_no_more(id, &before.spec.after);
            }
            self.running.remove(id);
            self.ended.remove(id, before.state);
        }
        let Some(record) = record else { return };
        self.next = self.next.max(record.seq.saturating_add(1));
        match record.state {
            State::Running(..) => _ = self.running.insert(id.into()),
            State::Blocked => self.wait(id, &record.spec.after),
            _ => {}
        }
        self.ended.insert(id, record.state);
        if record.state.ended().is_some() && !record.state.is_dead() && self.dependents.contains_key(id) {
            self.loose.insert(id.into());
        }
        self.records.insert(id.into(), Arc::new(record));
    }

    /// Whether so much has ended that it is worth a step to remove some.
    pub(in super::super) fn has_old(&self, now: u64, keep: Retention) -> bool {
        self.ended.needs_sweep(now, keep)
    }

    /// Who has a unique name, as bytes.
    pub(in super::super) fn name(&self, name: &str) -> Option<Vec<u8>> {
        self.names.get(name).map(pack)
    }

    /// Who has a unique name where that is kept. Nothing if the bytes make no sense.
    pub(in super::super) fn put_name(&mut self, name: &str, holder: Option<&[u8]>) -> Option<()> {
        let holder = match holder {
            Some(holder) => Some(unpack(holder)?),
            None => None,
        };
        self.names.set(name, holder);
        Some(())
    }

    /// The job that has a unique name, or had it last.
    pub(in super::super) fn holder_of(&self, name: &str) -> Option<&str> {
        self.names.get(name).map(|holder| holder.id.as_str())
    }

    /// The unique names that have changed hands since this was called last; from the first call on they are noted.
    pub(in super::super) fn changed_names(&mut self) -> BTreeSet<String> {
        self.names.changed()
    }
}
