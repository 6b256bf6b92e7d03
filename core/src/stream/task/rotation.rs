//! A consumer's part in the [rotation](ponos_model::stream::rotation) of its group.

use std::time::Duration;

use ponos_base::time;
use ponos_model::stream::group::Group;
use ponos_model::stream::rotation::Rotation;

use super::Task;

/// The estimate before its first request.
const FIRST_REQUEST_TIME: Duration = Duration::from_millis(5);

impl Task {
    pub(super) fn take_seat(&self, group: &Group) {
        // In memory a request costs less than a timer.
        let rotates = !self.alone && self.settings.partitions().is_none() && self.membership.has_heartbeats();
        let mut seat = self.seat.lock();
        seat.rotation = rotates.then(|| Rotation {
            index: group.members().range(..self.membership.consumer()).count() as u64,
            members: group.members().len() as u64,
            request_time: seat.rotation.map_or(FIRST_REQUEST_TIME, |rotation| rotation.request_time),
        });
    }

    pub(super) fn note_request_time(&self, time: Duration) {
        if let Some(rotation) = &mut self.seat.lock().rotation {
            rotation.request_time = (rotation.request_time + time) / 2;
        }
    }

    /// Follows what others have taken. Returns whether it leaves the rest to them for now.
    pub(super) fn leaves_new_events_to_others(&mut self, capacity: usize) -> bool {
        let mut seat = self.seat.lock();
        let waiting = seat.waiting.take();
        let Some((rotation, partition)) = seat.rotation.zip(self.partitions.get_mut(&0)) else {
            return false;
        };
        if let Some(taken) = seat.taken.take().filter(|taken| taken.generation == self.seen.generation) {
            partition.cursor = partition.cursor.max(taken.seq);
        }
        // A consumer that has just got capacity asks at once: the others have had their chance, and may all be busy.
        if std::mem::replace(&mut self.was_full, capacity == 0) || capacity == 0 {
            return false;
        }
        let now = time::now();
        let until = now + rotation.delay(partition.cursor, self.known.borrow().last.seq);
        let until = waiting
            .filter(|(cursor, _)| *cursor == partition.cursor)
            .map_or(until, |(_, earlier)| earlier.min(until));
        seat.waiting = (now < until).then_some((partition.cursor, until));
        now < until
    }

    pub(super) fn until_own_turn(&self) -> Option<Duration> {
        self.seat.lock().waiting.map(|(_, until)| until.saturating_duration_since(time::now()))
    }
}
