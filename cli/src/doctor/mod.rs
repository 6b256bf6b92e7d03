//! The problems that need attention. `ponos doctor` and the first screen of the dashboard show the same list.

mod failures;
pub(crate) mod group;
pub(crate) mod pool;
pub(crate) mod ring;
mod waits;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use ponos::{Listing, ObjectInfo, WaitCause, Why};
use serde_json::{Value, json};

use crate::times::millis;
use crate::view::merged;

/// How long work may wait for a limit or for busy workers, unless the operator says otherwise.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

/// How many kinds or queues a sentence names.
const MAX_LISTED_NAMES: usize = 3;

/// The worst is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    /// Work has stopped, and does not go on by itself.
    Critical,
    Warning,
    /// The answer is incomplete. It is no fault of the system.
    Note,
}

impl Severity {
    const fn as_str(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warning => "warning",
            Self::Note => "note",
        }
    }

    /// Of work that is only late.
    fn of_wait(wait: Duration, patience: Duration) -> Option<Self> {
        match wait {
            _ if wait >= patience.saturating_mul(5) => Some(Self::Critical),
            _ if wait >= patience => Some(Self::Warning),
            _ => None,
        }
    }
}

/// Something that needs attention.
#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub(crate) severity: Severity,
    cause: &'static str,
    reason: String,
    remedy: String,
    /// The command of the remedy; several if it depends on the program which one fits.
    commands: Vec<String>,
    /// How long it has lasted, if that is known.
    age: Option<Duration>,
    /// The names of what it is about: `type`, `scope`, `name`, and some of `queue`, `kind`, `kinds`, `tenant`, `task`, `state`, `schedule` and `group`.
    names: Value,
    /// The kinds for each of which `doctor --json` has an entry, because scripts look for that of their kind.
    entry_kinds: Vec<String>,
}

impl Problem {
    pub(crate) fn new(
        severity: Severity,
        cause: &'static str,
        reason: String,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            severity,
            cause,
            reason,
            remedy: remedy.into(),
            commands: Vec::new(),
            age: None,
            names: json!({}),
            entry_kinds: Vec::new(),
        }
    }

    /// `lead` says whose wait the answer explains.
    fn of_why(severity: Severity, lead: &str, why: &Why) -> Self {
        Self::new(severity, why.cause.as_str(), format!("{lead}{}", why.reason), &why.remedy)
    }

    pub(crate) fn about(self, names: Value) -> Self {
        Self { names: merged(self.names, names), ..self }
    }

    fn about_kinds(self, kinds: &BTreeSet<&str>) -> Self {
        self.about(if kinds.len() == 1 {
            json!({ "kind": kinds.first() })
        } else {
            json!({ "kinds": kinds })
        })
    }

    fn about_each_kind(self, kinds: &BTreeSet<&str>) -> Self {
        Self { entry_kinds: kinds.iter().map(|kind| (*kind).to_owned()).collect(), ..self.about_kinds(kinds) }
    }

    fn lasting(self, age: Duration) -> Self {
        Self { age: Some(age), ..self }
    }

    /// As people name it: "shop/mails send".
    fn place(&self) -> String {
        let name = |field: &str| self.names[field].as_str().filter(|name| !name.is_empty());
        let object = match (name("scope"), name("name")) {
            (Some(scope), Some(own)) if scope != own => format!("{scope}/{own}"),
            (_, own) => own.or_else(|| name("type")).unwrap_or_default().to_owned(),
        };
        let part = ["schedule", "queue", "kind", "group"].into_iter().find_map(name);
        part.map_or_else(|| object.clone(), |part| format!("{object} {part}"))
    }

    pub(crate) fn view(&self) -> Value {
        let own = json!({
            "severity": self.severity.as_str(), "cause": self.cause, "where": self.place(),
            "reason": self.reason, "remedy": self.remedy, "commands": self.commands,
            "age_ms": self.age.map(millis),
        });
        merged(self.names.clone(), own)
    }

    /// Its entries in the output of `doctor --json`.
    pub(crate) fn entries(&self) -> Vec<Value> {
        if self.entry_kinds.is_empty() {
            return vec![self.view()];
        }
        self.entry_kinds.iter().map(|kind| merged(self.view(), json!({ "kind": kind }))).collect()
    }
}

/// One kind is named by the place of its problem.
fn of_kinds(kinds: &BTreeSet<&str>) -> String {
    if kinds.len() > 1 { format!(" of the kinds {}", listed(kinds)) } else { String::new() }
}

fn listed(names: &BTreeSet<&str>) -> String {
    let shown: Vec<_> = names.iter().take(MAX_LISTED_NAMES).map(|name| format!("{name:?}")).collect();
    match names.len() - shown.len() {
        0 => shown.join(", "),
        others => format!("{} and {others} more", shown.join(", ")),
    }
}

/// Puts the worst first. Of equally bad ones, a cause comes before what follows from it.
pub(crate) fn sort(problems: &mut [Problem]) {
    const ROOTS: [&str; 7] =
        ["unreachable", "blocked", "worker_stuck", "hung", "crashes", "schedule_failed", "given_up"];
    let rank = |cause| ROOTS.iter().position(|root| *root == cause).unwrap_or(ROOTS.len());
    problems.sort_by_key(|problem| (problem.severity, rank(problem.cause), Reverse(problem.age)));
}

const FREE_FILE: &str = "resume or end the process that holds the file, or check its disk";

fn is_file(url: &str) -> bool {
    url.starts_with("sqlite")
}

/// What workers and consumers look like while the store takes no writes, however healthy they are.
const SYMPTOMS_OF_OUTAGES: [WaitCause; 4] =
    [WaitCause::NoWorker, WaitCause::WorkerLost, WaitCause::WorkerStuck, WaitCause::Hung];

/// Adds the problems of the store itself, which may answer reads while it takes no writes.
pub(crate) fn add_findings(problems: &mut Vec<Problem>, findings: &[ponos::Finding]) {
    let takes_writes = findings.iter().all(|finding| finding.subject != "writes");
    let is_file = findings.iter().any(|finding| finding.subject == "disk");
    // The other shards of a cluster work.
    let is_one_server = findings.iter().all(|finding| finding.server == findings[0].server);
    if !takes_writes && is_one_server {
        problems
            .retain(|problem| SYMPTOMS_OF_OUTAGES.iter().all(|symptom| symptom.as_str() != problem.cause));
    }
    let problem = |finding: &ponos::Finding| {
        let (severity, cause) = match (&*finding.subject, finding.severity) {
            ("writes", _) => (Severity::Critical, "unreachable"),
            ("disk", ponos::Severity::Danger) => (Severity::Critical, "disk_full"),
            ("disk", ponos::Severity::Warning) => (Severity::Warning, "disk_full"),
            ("requests", ponos::Severity::Warning) if takes_writes => (Severity::Warning, "requests"),
            ("rights", ponos::Severity::Warning) => (Severity::Warning, "rights"),
            ("once", ponos::Severity::Warning) => (Severity::Warning, "once"),
            _ => return None,
        };
        let remedy = if is_file && finding.remedy.is_empty() { FREE_FILE } else { &finding.remedy };
        let place = if is_file { "file" } else { "server" };
        Some(Problem::new(severity, cause, finding.message.clone(), remedy).about(json!({ "type": place })))
    };
    problems.extend(findings.iter().filter_map(problem));
}

pub(crate) fn server_down(reason: String, url: &str) -> Problem {
    let (kind, remedy) = if is_file(url) {
        ("file", FREE_FILE)
    } else {
        ("server", "remove that cause, start the server, or check the URL and the network")
    };
    Problem::new(Severity::Critical, "unreachable", reason, remedy).about(json!({ "type": kind }))
}

/// The problems that a listing shows: shards that do not answer, and parts that no program finds.
pub(crate) fn of_listing(listing: &Listing) -> Vec<Problem> {
    let unreachable = |shard| {
        let reason = format!("the shard {shard} does not answer, so its objects are missing");
        Problem::new(Severity::Critical, "unreachable", reason, "start it, or promote its replica")
            .about(json!({ "type": "server" }))
    };
    let orphaned = listing.orphans.iter().map(|orphan| {
        let ObjectInfo { scope, name, kind, .. } = &orphan.object;
        Problem::new(Severity::Critical, "parts_orphaned", orphan.reason(), orphan.remedy())
            .about(json!({ "type": kind.as_str(), "scope": scope, "name": name }))
    });
    listing.unreachable.iter().map(unreachable).chain(orphaned).collect()
}
