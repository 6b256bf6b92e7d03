//! A write that goes on when its owners are late: the sloppy quorum of Dynamo (DeCandia and others, 2007, section 4.6).
//!
//! The next peers in the order of the partition keep it for them. As long as the owners answer in time, it is a write like any other.

use super::{Op, PeerId, Peers, Phase, Record, Request, Version};

impl Request {
    /// Owners are late. A sloppy write does not wait for their clocks any longer, and takes its version from the clock here.
    pub fn stop_hearing(&mut self, version: impl FnOnce() -> Version) {
        let (true, Op::Put(value, expires)) = (self.options.sloppy, &self.op) else { return };
        let record = match &self.phase {
            Phase::Read(_) if self.few.is_none() => Record::plain(version(), value.clone(), *expires),
            // Only some were asked, and the others may be a majority.
            Phase::Read(_) => return self.few = None,
            // The owner may have kept it: a write has only one version.
            Phase::Direct(direct) => direct.record.clone(),
            Phase::Agree(_) | Phase::Write(_) => return,
        };
        self.is_unordered = true;
        self.write(record, Peers::default());
    }

    /// Who is asked to keep the record in place of these owners.
    pub(super) fn stand_ins(&self, silent: &Peers) -> impl Iterator<Item = PeerId> {
        let is_wanted = self.options.sloppy && !self.told && matches!(self.phase, Phase::Write(_));
        let others = self.others.iter().copied().take(if is_wanted { silent.len() } else { 0 });
        others.filter(|peer| !self.hinted.contains(peer) && !silent.contains(peer))
    }
}
