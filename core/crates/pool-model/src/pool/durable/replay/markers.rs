//! Entries of the event log that release 0.4.0 does not know.
//!
//! That release gives a task up if its log has a new kind of event. But it ignores an [`Event::Retried`] with a name that no call has.
//! So a marker is stored as such an event, with a name that begins with a zero byte.

use smol_str::{SmolStr, format_smolstr};

use super::events::Event;

/// What a run has noted for later ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Marker {
    /// The handler has asked for new work, by `postpone`.
    Postponed,
    /// The handler has failed with the errors of these calls.
    Blamed(Vec<SmolStr>),
    /// A run has left the recorded path at this time.
    Diverged(u64),
    /// An operator has changed the path. A replay need not reach the checkpoints that began up to this time.
    Repaired(u64),
    /// The handler has cancelled the call that may have started this child.
    CancelledCall(SmolStr),
    /// The handler has got the error of decoding this value.
    Unreadable(SmolStr),
    /// A workflow takes the new way at this change of its code, so a replay has to ask for that.
    NewWay(SmolStr),
    /// A workflow has begun this step after so many deliveries, so a replay has to begin it too.
    Begun(SmolStr, u64),
    /// The name of a concurrent call, and the number of the last delivery when it was logged. A replay makes the call before the next delivery.
    Open(SmolStr, u64),
}

impl Marker {
    /// The marker in an event.
    #[must_use]
    pub fn of(event: &Event) -> Option<Self> {
        let Event::Retried(name) = event else { return None };
        let mut fields = name.strip_prefix('\0')?.split('\0');
        match fields.next()? {
            "postponed" => Some(Self::Postponed),
            "blamed" => Some(Self::Blamed(fields.map(SmolStr::new).collect())),
            "diverged" => fields.next()?.parse().ok().map(Self::Diverged),
            "repaired" => fields.next()?.parse().ok().map(Self::Repaired),
            "cancelled call" => fields.next().map(|name| Self::CancelledCall(name.into())),
            "unreadable" => fields.next().map(|name| Self::Unreadable(name.into())),
            "new way" => fields.next().map(|name| Self::NewWay(name.into())),
            kind @ ("begun" | "open") => {
                let deliveries = fields.next()?.parse().ok()?;
                let marker = if kind == "begun" { Self::Begun } else { Self::Open };
                Some(marker(fields.collect::<Vec<_>>().join("\0").into(), deliveries))
            }
            _ => None,
        }
    }

    /// The event that stores it.
    #[must_use]
    pub fn event(&self) -> Event {
        Event::Retried(match self {
            Self::Postponed => "\0postponed".into(),
            Self::Blamed(names) => {
                ["\0blamed"].into_iter().chain(names.iter().flat_map(|name| ["\0", name])).collect()
            }
            Self::Diverged(time) => format_smolstr!("\0diverged\0{time}"),
            Self::Repaired(time) => format_smolstr!("\0repaired\0{time}"),
            Self::CancelledCall(name) => format_smolstr!("\0cancelled call\0{name}"),
            Self::Unreadable(name) => format_smolstr!("\0unreadable\0{name}"),
            Self::NewWay(name) => format_smolstr!("\0new way\0{name}"),
            Self::Begun(name, deliveries) => format_smolstr!("\0begun\0{deliveries}\0{name}"),
            Self::Open(name, deliveries) => format_smolstr!("\0open\0{deliveries}\0{name}"),
        })
    }
}

/// The calls with whose errors the handler has last failed, as far as its language has told.
#[must_use]
pub fn last_blamed(events: &[Event]) -> Vec<SmolStr> {
    let blamed = events.iter().rev().find_map(|event| match Marker::of(event)? {
        Marker::Blamed(names) => Some(names),
        _ => None,
    });
    blamed.unwrap_or_default()
}
