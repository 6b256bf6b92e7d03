//! Which of the events that were in crashes a consumer takes: see `model/src/handler/suspect.rs`.

use ponos_model::handler::suspect::{SUSPECTS, Suspicion};
use ponos_model::stream::crashes::Crashes;
use ponos_model::stream::group::EventRef;

use super::Task;

impl Task {
    pub(super) fn crashes(&self, (partition, seq): EventRef) -> Crashes {
        self.partitions
            .get(&partition)
            .and_then(|partition| partition.crashes.get(&seq))
            .copied()
            .unwrap_or_default()
    }

    /// Of an event that was delivered so often before.
    pub(super) fn suspicion(&self, event_ref: EventRef, delivered: u32) -> Suspicion {
        self.crashes(event_ref).suspicion(delivered, self.settings.max_deliver)
    }

    /// The waiting suspects that may run here now, each with its deliveries. Those with fewer crashes come first, so that the culprit
    /// does not keep them waiting.
    pub(super) fn choose_suspects(&mut self, now: u64) -> Vec<(EventRef, u32)> {
        let mut capacity = self.buffer.with(|contents| contents.consumer.suspects.capacity());
        self.admission.take_if(|_| capacity == SUSPECTS);
        let mut due = Vec::new();
        // It would hold the quarantine for a suspect that it does not take.
        if self.is_paused
            || self.buffer.with(|contents| {
                contents.consumer.is_leaving
                    || (contents.consumer.wants() == 0 && self.settings.partitions().is_none())
            })
        {
            return Vec::new();
        }
        for (id, partition) in self.partitions.iter().filter(|_| capacity > 0) {
            for (seq, crashes) in partition.crashes.range(..=self.seen.at.seq) {
                let waiting = partition.waiting.get(seq).filter(|waiting| waiting.due <= now);
                due.extend(waiting.map(|waiting| (crashes.count, (*id, *seq), waiting.count)));
            }
        }
        due.retain(|(_, event_ref, count)| self.suspicion(*event_ref, *count).share > 0);
        due.sort_unstable();
        let mut chosen = Vec::new();
        for (_, event_ref, count) in due {
            let suspicion = self.suspicion(event_ref, count);
            if suspicion.share > capacity || !self.buffer.with(|contents| contents.consumer.may_go(event_ref))
            {
                continue;
            }
            self.admission = self.admission.take().or_else(|| self.shared.quarantine.admit(suspicion));
            self.is_refused |= self.admission.is_none();
            if self.admission.is_some() {
                capacity -= suspicion.share;
                chosen.push((event_ref, count));
            }
        }
        chosen
    }
}
