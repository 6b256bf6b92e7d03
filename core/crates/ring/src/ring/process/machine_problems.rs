//! The problems of machines: their wall clocks and their disks.

use std::time::Duration;

use ponos_base::time::{self, Instant};

use super::Process;
use super::problems::{RESTORE_WAIT, named};

/// A change between the ring's time and the wall clocks is a step from this size on, in milliseconds.
const MIN_STEP_MS: u64 = 2_000;

/// For how long a step is reported. The ring needs no cure for it.
const STEP_REPORT: Duration = Duration::from_secs(600);

const SLOW_FLUSH: Duration = Duration::from_secs(2);

/// The last step of the members' wall clocks.
#[derive(Default)]
pub(super) struct ClockStep {
    /// By how many milliseconds the ring's time was ahead of them at the last look.
    lead_ms: Option<i64>,
    last: Option<(Instant, i64)>,
}

impl Process {
    pub(super) fn note_clock_steps(&mut self) {
        // A test clock moves the ring's time on purpose.
        let lead_ms = self.peer.lead_over_wall_clocks().filter(|_| !time::settable::is_on());
        let agree = self.peer.wrong_wall_clocks().is_empty();
        let steps = &mut self.clock_step;
        // A new ring begins at the time of the wall clocks.
        if self.peer.restarts() == 0 && self.peer.view().is_some_and(|view| view.number() == 1) {
            steps.lead_ms.get_or_insert(0);
        }
        let Some(lead_ms) = lead_ms.filter(|_| agree) else { return };
        let step_ms = steps.lead_ms.replace(lead_ms).map_or(0, |before| before.saturating_sub(lead_ms));
        if step_ms.unsigned_abs() >= MIN_STEP_MS {
            steps.last = Some((time::now(), step_ms));
        }
    }

    pub(super) fn clock_problems(&self) -> Vec<String> {
        let name = |id| if id == self.peer.id() { "this process".to_owned() } else { self.name_of(id) };
        let wrong = named(self.peer.wrong_wall_clocks().into_iter().map(name));
        let wrong = wrong.map(|peers| {
            format!("the wall clock of {peers} differs by more than two seconds from the median of the members: check the clocks of all machines; no time to live depends on them")
        });
        let step = self.clock_step.last.filter(|(at, _)| time::since(*at) < STEP_REPORT);
        let step = step.map(|(_, step_ms)| {
            let direction = if step_ms < 0 { "back" } else { "forward" };
            let seconds = (step_ms.unsigned_abs() + 500) / 1_000;
            format!("the wall clocks of the members were set {direction} by {seconds} s: the ring keeps its own time, so each time to live stays as it was")
        });
        wrong.into_iter().chain(step).collect()
    }

    pub(super) fn disk_problems(&self) -> Vec<String> {
        let Some(disk) = &self.disk else { return Vec::new() };
        let own = self.peer.view().and_then(|view| {
            view.newest()
                .members()
                .iter()
                .find(|member| member.id == self.peer.id())
                .map(|member| member.seat)
        });
        // Without an id, both follow from the address, which may change.
        let has_other_seat = own.is_some_and(|own| {
            own.weight != self.seat.weight || (!self.url.ring.zone.is_empty() && own.zone != self.seat.zone)
        });
        let is_waiting = self.peer.is_restoring() && self.clock.uptime() >= RESTORE_WAIT;
        let is_copy = self.peer.is_restoring_copy();
        let problems = [
            (
                is_waiting && !is_copy,
                "this peer has started from its data_dir, and serves no key until most members are back",
            ),
            (
                is_waiting && is_copy,
                "the data_dir of this peer is a copy, which may be old: it serves no key until all members are back, or declared lost",
            ),
            (
                disk.delay() >= SLOW_FLUSH,
                "the disk of this peer takes more than two seconds for a flush: writes wait for other peers",
            ),
            (
                has_other_seat,
                "zone and weight have no effect: this peer keeps those in its data_dir; let it leave, and join again",
            ),
        ];
        problems.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text.to_owned()).collect()
    }
}
