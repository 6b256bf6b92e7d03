//! What a redis-server tells of its work.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use crate::RedisServer;

impl RedisServer {
    /// A number of `INFO`.
    ///
    /// # Panics
    /// If there is none of this name.
    #[must_use]
    pub fn info(&self, section: &str, name: &str) -> f64 {
        let text = self.command(&["INFO", section]);
        let line = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        line.and_then(|number| number.trim().parse().ok()).unwrap_or_else(|| panic!("{name} of {section}"))
    }

    /// How often each command was run, those of scripts included.
    #[must_use]
    pub fn calls(&self) -> BTreeMap<String, u64> {
        let stats = self.command(&["INFO", "commandstats"]);
        let calls = |line: &str| {
            let (name, rest) = line.strip_prefix("cmdstat_")?.split_once(":calls=")?;
            Some((name.to_owned(), rest.split(',').next()?.parse().ok()?))
        };
        stats.lines().filter_map(calls).collect()
    }
}

/// What a server has done up to a moment, to be compared with later.
#[derive(Debug)]
pub struct Spent {
    commands: u64,
    cpu: f64,
    began: Instant,
}

/// What one of many operations has cost.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// Commands that the server ran.
    pub commands: f64,
    /// Microseconds of the server's processor time.
    pub cpu_us: f64,
    /// Operations a second.
    pub rate: f64,
}

impl Spent {
    /// Up to now.
    #[must_use]
    pub fn now(server: &RedisServer) -> Self {
        let cpu = server.info("cpu", "used_cpu_user") + server.info("cpu", "used_cpu_sys");
        let calls =
            server.calls().into_iter().filter(|(name, _)| name != "info" && !name.starts_with("config"));
        Self { commands: calls.map(|(_, calls)| calls).sum(), cpu, began: Instant::now() }
    }

    /// What each of so many operations has cost since then.
    #[must_use]
    pub fn each(&self, server: &RedisServer, operations: usize) -> Cost {
        let (now, operations) = (Self::now(server), operations as f64);
        Cost {
            commands: (now.commands - self.commands) as f64 / operations,
            cpu_us: (now.cpu - self.cpu) * 1e6 / operations,
            rate: operations / (now.began - self.began).as_secs_f64(),
        }
    }
}

/// The processor time that this process has used.
///
/// # Panics
/// If the system has no such clock.
#[must_use]
pub fn spent() -> Duration {
    processor_time(libc::CLOCK_PROCESS_CPUTIME_ID)
}

/// The processor time that this thread has used. Unlike the wall clock, it does not count what else the machine does.
///
/// # Panics
/// If the system has no such clock.
#[must_use]
pub fn thread_time() -> Duration {
    processor_time(libc::CLOCK_THREAD_CPUTIME_ID)
}

#[allow(unsafe_code, reason = "the standard library has no clock of processor time")]
fn processor_time(clock: libc::clockid_t) -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the call writes only to `time`.
    let status = unsafe { libc::clock_gettime(clock, &raw mut time) };
    assert_eq!(status, 0, "the clock can be read");
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}
