//! The check of a server's settings: which of them put data at risk.

use ponos_store::backend::Disk;

use super::durability::{Durability, Persistence};
use crate::error::Error;

/// From how many percent of `maxmemory` on a server is nearly full, and as good as full.
const FULL: (u64, u64) = (80, 95);

/// How bad a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Severity {
    /// Nothing is wrong.
    Ok,
    /// The server does not tell this user.
    Unknown,
    /// A failure or more load can lose some data, or stop writes.
    Warning,
    /// Ordinary operation, such as a restart, loses data or stops writes.
    Danger,
}

impl Severity {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Unknown => "unknown",
            Self::Warning => "warning",
            Self::Danger => "danger",
        }
    }
}

/// The result of checking one setting of one server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The server's address.
    pub server: String,
    /// What was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the server refuses
    /// them, and "shard" if it does not answer. Of a SQLite file: "persistence", "disk" and "writes".
    /// Of Postgres: "version", "persistence", "replicas", "vacuum", "notifications", "isolation" and "requests".
    pub subject: String,
    /// How bad it is.
    pub severity: Severity,
    /// What was found, as a sentence.
    pub message: String,
    /// What to change; empty if nothing.
    pub remedy: String,
}

impl Finding {
    pub(super) fn new(server: &str, subject: &str, (severity, message, remedy): Judgement) -> Self {
        Self { server: server.into(), subject: subject.into(), severity, message, remedy: remedy.into() }
    }

    #[cfg(feature = "redis")]
    pub(super) fn unreachable(server: String, why: &str) -> Self {
        Self {
            server,
            subject: "shard".into(),
            severity: Severity::Danger,
            message: format!("the shard does not answer, so its scopes cannot be used: {why}"),
            remedy: "start its primary, or promote a replica".into(),
        }
    }
}

/// The findings on a store that is on a disk. `refusal` is the error of a write that was tried.
pub(super) fn of_disk(disk: &Disk, refusal: Option<Error>) -> Vec<Finding> {
    let persistence = if disk.flushes {
        (Severity::Ok, "each write is flushed to the disk before it returns".to_owned(), "")
    } else {
        (Severity::Warning, "a power cut loses the last writes".to_owned(), "remove sync=normal from the url")
    };
    let room = format!("there is room for {} MiB", disk.free >> 20);
    let space = match disk.free / disk.reserve.max(1) {
        0 => (
            Severity::Danger,
            format!("{room}, so new tasks, events and keys are refused"),
            "free some of the disk",
        ),
        1..4 => (Severity::Warning, format!("{room}, so the disk is nearly full"), "free some of the disk"),
        _ => (Severity::Ok, room, ""),
    };
    let writes = refusal.map(|error| ("writes", (Severity::Danger, error.message().to_owned(), "")));
    let judgements = [("persistence", persistence), ("disk", space)].into_iter().chain(writes);
    judgements.map(|(subject, judgement)| Finding::new(&disk.place, subject, judgement)).collect()
}

/// Why a server takes no writes, although it serves reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(feature = "redis"), expect(dead_code, reason = "only servers are checked"))]
pub(super) enum WriteStop {
    Disk,
    Replicas,
    Memory,
}

impl WriteStop {
    fn judgement(self) -> Judgement {
        let (cause, remedy) = match self {
            Self::Disk => {
                ("it cannot save to its disk", "repair the disk or free space on it, then run BGSAVE")
            }
            Self::Replicas => ("it has fewer replicas than min-replicas-to-write", "start its replicas"),
            Self::Memory => ("it is out of memory", "raise maxmemory, or delete data"),
        };
        (Severity::Danger, format!("the server refuses writes: {cause}"), remedy)
    }
}

/// What a primary says of itself.
pub(super) struct Facts {
    pub(super) server: String,
    pub(super) version: String,
    pub(super) durability: Durability,
    /// The bytes in use, and their limit or 0.
    pub(super) memory: Option<(u64, u64)>,
    /// Whether its last write to disk has failed.
    pub(super) cannot_save: bool,
    pub(super) write_stop: Option<WriteStop>,
}

/// A severity, a message and a remedy.
pub(super) type Judgement = (Severity, String, &'static str);

fn untold(remedy: &'static str) -> Judgement {
    (Severity::Unknown, "the server does not tell this user".into(), remedy)
}

impl Facts {
    #[cfg_attr(not(feature = "redis"), expect(dead_code, reason = "only servers are checked"))]
    pub(super) fn findings(&self) -> impl Iterator<Item = Finding> {
        let judgements = [
            ("version", self.version()),
            ("eviction", self.eviction()),
            ("memory", self.memory()),
            ("persistence", self.persistence()),
            ("replicas", self.replicas()),
        ];
        let writes = self.write_stop.map(|cause| ("writes", cause.judgement()));
        judgements
            .into_iter()
            .chain(writes)
            .map(|(subject, judgement)| Finding::new(&self.server, subject, judgement))
    }

    fn version(&self) -> Judgement {
        let message = format!("the server has version {:.20}", self.version);
        match self.version.split('.').next().and_then(|major| major.parse::<u32>().ok()) {
            Some(7..) => (Severity::Ok, message, ""),
            _ => (Severity::Warning, message, "use Redis 7.0 or newer, or Valkey"),
        }
    }

    fn eviction(&self) -> Judgement {
        let Some(policy) = &self.durability.eviction else { return untold("grant +info") };
        let (severity, what) = match policy.as_str() {
            "noeviction" => {
                return (Severity::Ok, "a full server refuses writes and keeps its data".into(), "");
            }
            policy if policy.starts_with("allkeys") => (Severity::Danger, "parts of maps, streams and pools"),
            _ => (Severity::Warning, "keys that expire"),
        };
        (severity, format!("with {policy} a full server evicts {what}"), "set maxmemory-policy noeviction")
    }

    fn memory(&self) -> Judgement {
        let Some((used, limit)) = self.memory else { return untold("grant +info") };
        let Some(percent) = used.saturating_mul(100).checked_div(limit) else {
            let message =
                format!("{} MiB are in use without a limit: the system may kill the server", used >> 20);
            return (Severity::Warning, message, "set maxmemory");
        };
        let message = format!("{percent} % of {} MiB are in use", limit >> 20);
        if percent < FULL.0 {
            return (Severity::Ok, message, "");
        }
        let severity = if percent < FULL.1 { Severity::Warning } else { Severity::Danger };
        (severity, message, "raise maxmemory, or keep fewer events and tasks")
    }

    fn persistence(&self) -> Judgement {
        let log = "set appendonly yes";
        let (severity, message, remedy) = match self.durability.persistence {
            _ if self.cannot_save => {
                (Severity::Danger, "the last write to disk has failed", "check the server's disk and log")
            }
            Persistence::Unknown => return untold("grant +info and +config|get"),
            Persistence::Off => (Severity::Danger, "nothing is saved: a restart loses all data", log),
            Persistence::Snapshots => {
                (Severity::Warning, "a crash loses all writes since the last snapshot", log)
            }
            Persistence::Log | Persistence::SyncedLog => {
                (Severity::Ok, "writes go to an append-only file", "")
            }
        };
        (severity, message.into(), remedy)
    }

    fn replicas(&self) -> Judgement {
        let needed = self.durability.confirmed_by;
        match self.durability.replicas {
            None => untold("grant +info"),
            Some(count) if count < needed => (
                Severity::Danger,
                format!("writes need {needed} replica(s), and it has {count}"),
                "add a replica",
            ),
            Some(0) => {
                (Severity::Warning, "no replica can take over if this server fails".into(), "add a replica")
            }
            Some(count) => (Severity::Ok, format!("it has {count} replica(s)"), ""),
        }
    }
}
