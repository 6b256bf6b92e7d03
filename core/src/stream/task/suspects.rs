//! Which of the events that were in crashes a consumer takes: see `model/suspect.rs`.

use ponos_model::handler::suspect::{SUSPECTS, Suspicion};
use ponos_model::stream::crashes::Crashes;
use ponos_model::stream::group::Place;

use super::Task;

impl Task {
    pub(super) fn crashes(&self, (lane, seq): Place) -> Crashes {
        self.lanes.get(&lane).and_then(|lane| lane.crashes.get(&seq)).copied().unwrap_or_default()
    }

    /// Of an event that was delivered so often before.
    pub(super) fn suspicion(&self, place: Place, delivered: u32) -> Suspicion {
        self.crashes(place).suspicion(delivered, self.settings.max_deliver)
    }

    /// The waiting suspects that may run here now, each with its deliveries. Those with fewer crashes come first, so that the culprit
    /// does not keep them waiting.
    pub(super) fn choose_suspects(&mut self, now: u64) -> Vec<(Place, u32)> {
        let mut room = self.buffer.with(|held| held.consumer.suspects.room());
        self.admission.take_if(|_| room == SUSPECTS);
        let mut due = Vec::new();
        // It would hold the quarantine for a suspect that it does not take.
        if self.is_paused
            || self.buffer.with(|held| {
                held.consumer.is_leaving || (held.consumer.wants() == 0 && self.settings.lanes().is_none())
            })
        {
            return Vec::new();
        }
        for (id, lane) in self.lanes.iter().filter(|_| room > 0) {
            for (seq, crashes) in lane.crashes.range(..=self.seen.at.seq) {
                let waiting = lane.waiting.get(seq).filter(|waiting| waiting.due <= now);
                due.extend(waiting.map(|waiting| (crashes.count, (*id, *seq), waiting.count)));
            }
        }
        due.retain(|(_, place, count)| self.suspicion(*place, *count).share > 0);
        due.sort_unstable();
        let mut chosen = Vec::new();
        for (_, place, count) in due {
            let suspicion = self.suspicion(place, count);
            if suspicion.share > room || !self.buffer.with(|held| held.consumer.may_go(place)) {
                continue;
            }
            self.admission = self.admission.take().or_else(|| self.shared.quarantine.admit(suspicion));
            self.is_refused |= self.admission.is_none();
            if self.admission.is_some() {
                room -= suspicion.share;
                chosen.push((place, count));
            }
        }
        chosen
    }
}
