//! Whether simulated time goes on, seen from outside.
//!
//! A loop that never waits keeps its runtime busy, so the clock stands still for ever. A thread beside the run notices that,
//! and wakes the world, which ends the run. It goes by the processor time of the run's thread: on a busy machine a run may
//! wait for a processor for any length of time.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::task::Waker;
use std::time::Duration;

use parking_lot::Mutex;

use crate::order;

/// How much processor time one simulated millisecond may take before the run is ended,
const MAX_STANDSTILL_CPU_TIME: Duration = Duration::from_secs(15);
/// and before the process is: nothing else ends a loop that lets no other task run.
const LAST_PATIENCE: Duration = Duration::from_secs(20);
/// How long the thread may sleep. A simulation waits for nothing outside, so that is a deadlock.
const LONGEST_SLEEP: Duration = Duration::from_secs(120);
/// The time between two samples.
const INTERVAL: Duration = Duration::from_secs(1);

/// What the run says of itself, and whether it is to end.
#[derive(Debug, Default)]
pub(crate) struct Pulse {
    clock: AtomicU64,
    stopped: AtomicBool,
    world: Mutex<Option<Waker>>,
}

impl Pulse {
    /// It is this millisecond now; whether the run is to end.
    pub(crate) fn beat(&self, now: u64, world: &Waker) -> bool {
        self.clock.store(now, Ordering::Relaxed);
        let mut known = self.world.lock();
        if known.as_ref().is_none_or(|known| !known.will_wake(world)) {
            *known = Some(world.clone());
        }
        self.stopped.load(Ordering::Relaxed)
    }
}

/// A thread as Linux shows it.
#[derive(Clone, Copy, Debug)]
struct Sample {
    processor_time: Duration,
    /// It waits for something other than a processor.
    sleeps: bool,
}

impl Sample {
    /// The file that describes the calling thread, also to other threads.
    fn own_file() -> PathBuf {
        std::fs::canonicalize("/proc/thread-self/stat").expect("the simulation runs on Linux")
    }

    /// `None` if the thread has ended.
    fn read(file: &Path) -> Option<Self> {
        let text = std::fs::read_to_string(file).ok()?;
        // The state follows the name. User and system time are in hundredths of a second.
        let fields: Vec<_> = text.rsplit_once(')')?.1.split_whitespace().collect();
        let time = |field: usize| Some(Duration::from_millis(10 * fields.get(field)?.parse::<u64>().ok()?));
        Some(Self { processor_time: time(11)? + time(12)?, sleeps: fields[0] == "S" })
    }
}

#[derive(Debug, PartialEq, Eq)]
enum Verdict {
    Runs,
    Spins,
    NeverYields,
    Blocked,
}

/// What the thread has done since the simulated clock last moved.
#[derive(Debug, Default)]
struct Standstill {
    clock: u64,
    /// The thread's processor time when it began.
    began: Duration,
    slept: Duration,
}

impl Standstill {
    fn judge(&mut self, clock: u64, sample: Sample) -> Verdict {
        if clock != self.clock {
            *self = Self { clock, began: sample.processor_time, slept: Duration::ZERO };
        }
        self.slept = if sample.sleeps { self.slept + INTERVAL } else { Duration::ZERO };
        match sample.processor_time.saturating_sub(self.began) {
            _ if self.slept >= LONGEST_SLEEP => Verdict::Blocked,
            used if used >= LAST_PATIENCE => Verdict::NeverYields,
            used if used >= MAX_STANDSTILL_CPU_TIME => Verdict::Spins,
            _ => Verdict::Runs,
        }
    }
}

/// Does `run` in a thread of its own, and watches that.
pub(crate) fn watched<T: Send>(seed: u64, run: impl FnOnce(&Arc<Pulse>) -> T + Send) -> T {
    order::fixed();
    let pulse = &Arc::new(Pulse::default());
    let (sender, receiver) = sync_channel(1);
    std::thread::scope(|scope| {
        let thread = scope.spawn(move || {
            sender.send(Sample::own_file()).expect("the watcher outlives the run");
            run(pulse)
        });
        watch(seed, pulse, &receiver);
        thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

/// Watches the thread that sends its file, until it drops the sender.
fn watch(seed: u64, pulse: &Pulse, thread: &Receiver<PathBuf>) {
    let Ok(file) = thread.recv() else { return };
    let mut standstill = Standstill::default();
    while thread.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Timeout) {
        let Some(sample) = Sample::read(&file) else { continue };
        let now = pulse.clock.load(Ordering::Relaxed);
        match standstill.judge(now, sample) {
            Verdict::Runs => {}
            Verdict::Spins => {
                pulse.stopped.store(true, Ordering::Relaxed);
                pulse.world.lock().take().into_iter().for_each(Waker::wake);
            }
            Verdict::NeverYields => leave(seed, now, "something spins and never lets go of its thread"),
            Verdict::Blocked => leave(seed, now, "something blocks the thread"),
        }
    }
}

#[allow(clippy::print_stdout, reason = "these are the last words of the process")]
fn leave(seed: u64, now: u64, why: &str) -> ! {
    println!("seed {seed}: at {now} ms {why}");
    std::process::exit(2);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The verdict after so many samples, each with its simulated clock and its milliseconds of processor time.
    fn after(samples: u64, sleeps: bool, each: impl Fn(u64) -> (u64, u64)) -> Verdict {
        let mut standstill = Standstill::default();
        (0..=samples).map(each).fold(Verdict::Runs, |_, (clock, used)| {
            standstill.judge(clock, Sample { processor_time: Duration::from_millis(used), sleeps })
        })
    }

    #[test]
    fn a_run_that_waits_for_a_processor_goes_on() {
        assert_eq!(after(1_000, false, |second| (7, 60_000 + second)), Verdict::Runs);
    }

    #[test]
    fn a_long_run_whose_clock_moves_goes_on() {
        assert_eq!(after(1_000, false, |second| (second / 3, second * 1_000)), Verdict::Runs);
    }

    #[test]
    fn a_run_that_cannot_be_told_to_end_ends_the_process() {
        assert_eq!(after(20, false, |second| (7, second * 1_000)), Verdict::NeverYields);
        assert_eq!(after(120, true, |_| (7, 0)), Verdict::Blocked);
    }

    #[test]
    #[ignore = "make ci-long: it is slow"]
    fn a_run_that_spins_is_told_to_end_when_it_has_had_its_processor_time() {
        let sample = watched(0, |pulse| {
            while !pulse.beat(0, Waker::noop()) {}
            Sample::read(&Sample::own_file())
        });
        assert!(sample.expect("the thread runs").processor_time >= MAX_STANDSTILL_CPU_TIME);
    }
}
