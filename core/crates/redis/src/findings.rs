//! The check of a Redis server's settings: which of them put data at risk.

use ponos_engine::finding::Judgement;
use ponos_engine::{Durability, Finding, Persistence, Severity};

/// From this share of `maxmemory` on, a server is nearly full.
const MEMORY_WARNING_PERCENT: u64 = 80;
/// From this share on, it is as good as full.
const MEMORY_DANGER_PERCENT: u64 = 95;

pub(super) fn unreachable_shard(server: &str, why: &str) -> Finding {
    let message = format!("the shard does not answer, so its scopes cannot be used: {why}");
    Finding::new(server, "shard", (Severity::Danger, message, "start its primary, or promote a replica"))
}

/// Why a server takes no writes, although it serves reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WriteStop {
    Disk,
    Replicas,
    Memory,
}

impl WriteStop {
    /// A full server still lets workers finish their tasks.
    pub(super) fn stops_all(self) -> bool {
        self != Self::Memory
    }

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
pub(super) struct ServerInfo {
    pub(super) server: String,
    pub(super) version: String,
    pub(super) durability: Durability,
    /// The bytes in use, and their limit or 0.
    pub(super) memory: Option<(u64, u64)>,
    /// Whether its last write to disk has failed.
    pub(super) cannot_save: bool,
    pub(super) write_stop: Option<WriteStop>,
    /// The libraries of Functions that other releases have loaded.
    pub(super) other_libraries: Vec<String>,
}

fn untold(remedy: &'static str) -> Judgement {
    (Severity::Unknown, "the server does not tell this user".into(), remedy)
}

impl ServerInfo {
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
            .chain(self.functions().map(|judgement| ("functions", judgement)))
            .map(|(subject, judgement)| Finding::new(&self.server, subject, judgement))
    }

    /// No client deletes a library: it cannot know whether another release still runs.
    fn functions(&self) -> Option<Judgement> {
        let names = self.other_libraries.join(", ");
        let message = format!("other releases have loaded {names}: FUNCTION DELETE removes one safely");
        (!names.is_empty()).then_some((Severity::Ok, message, ""))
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
        if percent < MEMORY_WARNING_PERCENT {
            return (Severity::Ok, message, "");
        }
        let severity = if percent < MEMORY_DANGER_PERCENT { Severity::Warning } else { Severity::Danger };
        (severity, message, "raise maxmemory, or keep fewer events and tasks")
    }

    fn persistence(&self) -> Judgement {
        let log = "set appendonly yes";
        let (severity, message, remedy) = match self.durability.persistence {
            _ if self.cannot_save => {
                (Severity::Danger, "the last write to disk has failed", "check the server's disk and log")
            }
            Persistence::Off => (Severity::Danger, "nothing is saved: a restart loses all data", log),
            Persistence::Snapshots => {
                (Severity::Warning, "a crash loses all writes since the last snapshot", log)
            }
            Persistence::Log | Persistence::SyncedLog => {
                (Severity::Ok, "writes go to an append-only file", "")
            }
            _ => return untold("grant +info and +config|get"),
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
