//! The check of a server's settings: which of them put data at risk.

use ponos_model::error::Error;
use ponos_store::backend::Disk;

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
    /// Of Postgres: "version", "persistence", "replicas", "vacuum", "notifications", "isolation", "requests" and "rights"; "writes" and "once" if they have a fault.
    pub subject: String,
    /// How bad it is.
    pub severity: Severity,
    /// What was found, as a sentence.
    pub message: String,
    /// What to change; empty if nothing.
    pub remedy: String,
}

impl Finding {
    #[doc(hidden)]
    pub fn new(server: &str, subject: &str, (severity, message, remedy): Judgement) -> Self {
        Self { server: server.into(), subject: subject.into(), severity, message, remedy: remedy.into() }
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
    judgements.map(|(subject, judgement)| Finding::new(&disk.location, subject, judgement)).collect()
}

/// A severity, a message and a remedy.
pub type Judgement = (Severity, String, &'static str);
