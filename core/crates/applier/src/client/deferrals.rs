//! Deferred polls. A client whose consumers are not next in their [rotation](ponos_model::stream::rotation) polls for a new event only
//! if no other consumer takes it in time.

use std::collections::BTreeMap;

use ponos_base::time::Instant;
use ponos_store::backend::Subscriber;
use ponos_store::notice::Channel;

use crate::announcement::Hint;

struct Deferral {
    due: Instant,
    /// The last event that the group has to take.
    seq: u64,
}

/// By stream and group, since the last poll.
#[derive(Default)]
pub(crate) struct Deferrals(BTreeMap<(Channel, u64), Deferral>);

impl Deferrals {
    /// Takes in a hint. Returns whether the client has to poll at once.
    pub(crate) fn note(
        &mut self,
        Hint { channel, group, seq }: Hint,
        subscriber: &dyn Subscriber,
        now: Instant,
    ) -> bool {
        if let Some(group) = group {
            self.0.retain(|key, deferral| *key != (channel, group) || deferral.seq > seq);
            return subscriber.awaits_taken(channel);
        }
        let Some(delays) = subscriber.group_delays(channel, seq) else { return true };
        for (group, delay) in delays {
            let deferral = self.0.entry((channel, group)).or_insert(Deferral { due: now + delay, seq });
            *deferral = Deferral { due: deferral.due.min(now + delay), seq };
        }
        false
    }

    /// When the client has to poll.
    pub(crate) fn due(&self) -> Option<Instant> {
        self.0.values().map(|deferral| deferral.due).min()
    }
}
