//! One primary that a client uses, and the state of its two connections.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use parking_lot::Mutex;
use ponos_base::time;
use ponos_engine::ClientStatus;
use ponos_engine::health::Health;
use ponos_model::error::{Error, Result};
use ponos_model::topology::Owner;
use tokio::sync::{Notify, watch};

use super::session::Session;
use crate::library::Availability;

/// What a supervisor knows of its connection.
#[derive(Clone, Default)]
pub(super) enum State {
    /// The first attempt to connect is under way.
    #[default]
    New,
    Up(Arc<Session>),
    /// Lost, and the first attempt to connect again is under way.
    Lost,
    /// Known to be out of reach, and why.
    Down(Arc<str>),
    /// The server refuses the login, the database or the certificate.
    Refused(Arc<str>),
}

/// Which of the two connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Commands,
    Pushes,
}

impl Role {
    pub(super) const BOTH: [Self; 2] = [Self::Commands, Self::Pushes];

    pub(super) const fn other(self) -> Self {
        Self::BOTH[1 - self as usize]
    }
}

/// A primary.
pub(super) struct Node {
    pub(super) owner: Owner,
    /// How it is named in errors.
    pub(super) name: String,
    states: [Mutex<State>; 2],
    /// Whether a scope has used it. One that only tells the time does not count for the client's status.
    pub(super) has_scopes: AtomicBool,
    /// Whether it has taken a write since its role was checked last: then it need not be asked.
    pub(super) took_write: AtomicBool,
    /// Whether it refuses writes, although it is connected.
    pub(super) health: Health,
    /// Until when it gets no writes, because sentinels are replacing it: by the steady clock, or 0.
    pub(super) paused_until: AtomicU64,
    /// Wakes its supervisor when it has channels to subscribe to.
    pub(super) resubscribe: Notify,
    /// Set when it has no slots any more.
    pub(super) retired: watch::Sender<bool>,
    pub(super) library: Availability,
}

impl Node {
    pub(super) fn new(owner: Owner, name: String) -> Self {
        let (states, has_scopes, took_write, health, paused_until, resubscribe, retired) = Default::default();
        let library = Availability::default();
        Self {
            owner,
            name,
            states,
            has_scopes,
            took_write,
            health,
            paused_until,
            resubscribe,
            retired,
            library,
        }
    }

    pub(super) fn state(&self, role: Role) -> State {
        self.states[role as usize].lock().clone()
    }

    /// Returns the state before.
    pub(super) fn set_state(&self, role: Role, state: State) -> State {
        std::mem::replace(&mut self.states[role as usize].lock(), state)
    }

    /// The connection, or why there is none.
    pub(super) fn session(&self, role: Role) -> Result<Arc<Session>> {
        Err(match self.state(role) {
            State::Up(session) => return Ok(session),
            State::New => {
                with_announcer(Error::unavailable(format!("{} has not answered yet", self.name)), &self.owner)
            }
            State::Lost => Error::unavailable(format!("the connection to {} was lost just now", self.name)),
            State::Down(why) | State::Refused(why) => Error::unavailable(format!("out of reach: {why}")),
        })
    }

    /// The worse of the states of its connections.
    pub(super) fn status(&self) -> ClientStatus {
        match Role::BOTH.map(|role| self.state(role)) {
            [State::Refused(_), _] | [_, State::Refused(_)] => ClientStatus::Refused,
            [State::New | State::Up(_), State::New | State::Up(_)] => ClientStatus::Live,
            _ => ClientStatus::Lost,
        }
    }

    pub(super) fn is_paused(&self) -> bool {
        let until = self.paused_until.load(Ordering::Relaxed);
        until != 0 && time::steady_ms() < until
    }

    pub(super) fn works(&self) -> bool {
        self.status() == ClientStatus::Live
    }
}

/// Says where an address that is not in the URL comes from.
pub(super) fn with_announcer(error: Error, primary: &Owner) -> Error {
    let Some(announcer) = &primary.announcer else { return error };
    let address = &primary.endpoint;
    let hint = if error.passes() {
        "; a failover may be due. If that address has never worked from here, use address_map"
    } else {
        ""
    };
    // The caller's own command was not sent, so the copy has neither a refusal nor `maybe_applied`.
    let copy = error.again().with_maybe_applied(false);
    copy.with_note(&format!("{announcer} has announced {address} as the primary{hint}"))
}
