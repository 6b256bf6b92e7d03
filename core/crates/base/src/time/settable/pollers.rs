//! Clients that poll a server on the test clock.
//!
//! The clock cannot see a commit that is on its way from a server. So after any work it has each of them poll, and waits for that.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::{Busy, LAST_WORK};
use crate::time::{self, Instant};

static POLLERS: Mutex<Vec<Weak<Poller>>> = Mutex::new(Vec::new());

/// One such client. The clock stands still unless it [rests](Poller::rest).
pub struct Poller {
    busy: Busy,
    is_asked: Mutex<bool>,
    wake: Notify,
}

impl Poller {
    /// The clock waits for it until it is dropped.
    pub fn register() -> Arc<Self> {
        let poller =
            Arc::new(Self { busy: Busy::library(), is_asked: Mutex::new(false), wake: Notify::new() });
        let mut pollers = POLLERS.lock();
        pollers.retain(|other| other.strong_count() > 0);
        pollers.push(Arc::downgrade(&poller));
        poller
    }

    /// Whether the clock has asked for a poll since the last call.
    pub fn take_request(&self) -> bool {
        std::mem::take(&mut *self.is_asked.lock())
    }

    /// It has seen a new commit, which may bring work for other clients.
    pub fn note_commit(&self) {
        LAST_WORK.fetch_add(1, Ordering::Relaxed);
    }

    /// Lets the clock go on, until the clock or `bell` wakes it. It waits for `until` in real time, so an advance need not visit each idle poll.
    pub async fn rest(&self, until: Option<Instant>, bell: &Notify) {
        {
            let is_asked = self.is_asked.lock();
            if *is_asked {
                return;
            }
            self.busy.rest(None);
        }
        let pause = until.map_or(Duration::MAX, |until| until.saturating_duration_since(time::awake()));
        tokio::select! {
            biased;
            () = self.wake.notified() => {}
            () = bell.notified() => {}
            () = tokio::time::sleep(pause) => {}
        }
        self.busy.resume();
    }
}

/// Has all of them poll. Returns whether there are any.
pub(super) fn ask_all() -> bool {
    let pollers: Vec<_> = POLLERS.lock().iter().filter_map(Weak::upgrade).collect();
    for poller in &pollers {
        let mut is_asked = poller.is_asked.lock();
        *is_asked = true;
        poller.busy.resume();
        poller.wake.notify_one();
    }
    !pollers.is_empty()
}
