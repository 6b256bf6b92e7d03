//! Commands that the sidecar refuses and Redis would run. Libraries often hide such an error, so each is counted, and logged once.

use std::collections::BTreeMap;
use std::fmt::Write;

use parking_lot::Mutex;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    Unsupported,
    Invalid,
    Limited,
}

impl Reason {
    /// Its label, and its words in the log. The client's own error may name a key, which may be a secret.
    const fn texts(self) -> (&'static str, &'static str) {
        match self {
            Self::Unsupported => ("unsupported", "the sidecar does not support it, or not in this form"),
            Self::Invalid => ("invalid", "an argument or the reply is too large, or out of range"),
            Self::Limited => ("limited", "the ring is full or overloaded"),
        }
    }
}

/// How often each command was refused. Names are those of a fixed list, so no client can add labels.
#[derive(Default)]
pub(super) struct Refusals(Mutex<BTreeMap<(&'static str, Reason), u64>>);

impl Refusals {
    pub(super) fn count(&self, command: &'static str, reason: Reason) {
        let count = *self.0.lock().entry((command, reason)).and_modify(|count| *count += 1).or_insert(1);
        if count == 1 {
            tracing::warn!(
                target: "ponos::sidecar", command,
                "a command was refused, which its client may hide: {}; ponos_sidecar_refused_commands_total counts further ones",
                reason.texts().1
            );
        }
    }

    pub(super) fn expose(&self) -> String {
        const NAME: &str = "ponos_sidecar_refused_commands_total";
        let mut text = format!("# HELP {NAME} Commands that Redis would have run.\n# TYPE {NAME} counter\n");
        for ((command, reason), count) in self.0.lock().iter() {
            let _ = writeln!(text, "{NAME}{{command=\"{command}\",reason=\"{}\"}} {count}", reason.texts().0);
        }
        text
    }
}
