//! The reports of workers, and the pool's notes. Only operators read these; no rule of the machine depends on them.

use bytes::Bytes;
use smol_str::SmolStr;

use super::wire::structs;

/// How long the notes keep the longest run of a kind after the last worker has reported it.
const REMEMBERED: u64 = 7 * 86_400_000;

structs! {
    /// The report of a worker.
    pub struct Activity {
        /// Since when its event loop is blocked; 0 if it is not.
        pub blocked_since: u64,
        /// The kinds of which it knows something.
        pub kinds: Vec<KindActivity>,
        /// The fence of each long run that has given a sign of life, and the time of the last one.
        pub signs: Vec<(u64, u64)>,
    }

    /// The latest runs of a kind on one worker: see [`Runs`](ponos_model::handler::activity::Runs).
    pub struct KindActivity {
        /// The kind.
        pub kind: SmolStr,
        /// The time within which all successes have ended.
        pub longest: u64,
        /// How many of the latest runs have failed.
        pub failures: u8,
        /// The number of the latest runs.
        pub runs: u8,
    }

    /// Where a worker ran that has died.
    pub struct Location {
        /// The name of its machine or pod.
        pub host: SmolStr,
        /// The id of its process.
        pub pid: u32,
    }

    /// The longest run of a kind, kept beyond the life of a worker.
    pub struct Longest {
        /// The kind.
        pub kind: SmolStr,
        /// See [`KindActivity::longest`].
        pub took: u64,
        /// When a worker last reported it.
        pub at: u64,
    }

    /// The record that the timekeeper writes once a minute.
    pub struct Notes {
        /// The pool's encoded [`Samples`](ponos_model::samples::Samples).
        pub samples: Bytes,
        /// By kind.
        pub longest: Vec<Longest>,
    }
}

impl Notes {
    /// Takes in what workers report.
    pub fn learn<'a>(&mut self, reported: impl Iterator<Item = &'a KindActivity>, now: u64) {
        self.longest.retain(|known| known.at + REMEMBERED > now);
        for KindActivity { kind, longest, .. } in reported.filter(|each| each.longest > 0) {
            let new = Longest { kind: kind.clone(), took: *longest, at: now };
            match self.longest.binary_search_by(|known| known.kind.cmp(kind)) {
                Ok(at) if self.longest[at].took <= new.took => self.longest[at] = new,
                Ok(_) => {}
                Err(at) => self.longest.insert(at, new),
            }
        }
    }

    /// The time within which all successes of a kind have ended; 0 if that is not known.
    #[must_use]
    pub fn longest(&self, kind: &str) -> u64 {
        let found = self.longest.binary_search_by(|known| known.kind.as_str().cmp(kind));
        found.map_or(0, |at| self.longest[at].took)
    }
}
