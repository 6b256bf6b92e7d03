//! The limit of concurrency that consumers of several streams can share. `FairLimit` has its rules.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::set;
use ponos_base::time;
use ponos_model::stream::fair_limit::{FairLimit, MemberId, Share};
use tokio::sync::watch;

use crate::stream::event::Item;
use crate::stream::sink::{Delivery, LogSink};

/// How long granted permits stay with a member that does not use them. It may have given its prefetched
/// events back while it waited, and needs a round trip for new ones. But they may also be gone, or its event
/// loop may be blocked.
const GRANT_TIMEOUT: Duration = Duration::from_millis(250);

/// A limit. Clones refer to the same one.
#[derive(Clone, Debug)]
pub(super) struct SharedLimit(Arc<Mutex<State>>);

#[derive(Debug)]
struct State {
    rules: FairLimit,
    shares: BTreeMap<MemberId, watch::Sender<Share>>,
    is_shared: watch::Sender<bool>,
}

impl PartialEq for SharedLimit {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for SharedLimit {}

impl SharedLimit {
    pub(super) fn new(concurrency: usize) -> Self {
        Self(Arc::new(Mutex::new(State {
            rules: FairLimit::new(concurrency),
            shares: BTreeMap::new(),
            is_shared: watch::Sender::new(false),
        })))
    }

    pub(super) fn concurrency(&self) -> usize {
        self.0.lock().rules.limit()
    }

    pub(super) fn set_concurrency(&self, concurrency: usize) {
        self.change(|state| state.rules.set_limit(concurrency));
    }

    pub(super) fn join(&self) -> Member {
        let (sender, share) = watch::channel(Share::default());
        self.change(|state| {
            let id = state.rules.join();
            state.shares.insert(id, sender);
            state.is_shared.send_replace(state.rules.is_shared());
            Member { limit: self.clone(), id, share }
        })
    }

    /// Changes the state, and wakes only the members that this concerns.
    fn change<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        let state = &mut *self.0.lock();
        let result = change(state);
        while let Some(id) = state.rules.changed.pop_first() {
            if let Some(sender) = state.shares.get(&id) {
                sender.send_replace(state.rules.share(id));
            }
        }
        result
    }
}

/// The consumer of one stream, as a member of a limit.
#[derive(Debug)]
pub(super) struct Member {
    limit: SharedLimit,
    id: MemberId,
    share: watch::Receiver<Share>,
}

impl Drop for Member {
    fn drop(&mut self) {
        self.limit.0.lock().shares.remove(&self.id);
    }
}

impl Member {
    /// Waits until it may start a handler.
    pub(super) async fn until_granted(&self) {
        drop(self.share.clone().wait_for(|share| share.granted > 0).await);
    }

    /// Takes as many items as it has permits for, at most `max`. Each event holds one until it is finished.
    pub(super) fn take(&self, sink: &LogSink, max: usize) -> Vec<Item<Delivery>> {
        self.limit.change(|State { rules, .. }| {
            let items = sink.take_apart(max.min(rules.share(self.id).granted));
            if !items.is_empty() {
                let events = items.iter().filter(|item| matches!(item, Item::Event(_))).count();
                let wanted = if rules.is_shared() { sink.buffer().available() } else { 0 };
                rules.start(self.id, events, wanted);
            }
            items
        })
    }

    /// Frees the permits of handlers that have ended.
    pub(super) fn finish(&self, handlers: usize) {
        self.limit.change(|state| state.rules.finish(self.id, handlers));
    }

    /// Gives up its request and its unused permits.
    pub(super) fn withdraw(&self) {
        self.request(0);
    }

    /// Frees all of its permits, for good.
    pub(super) fn leave(&self) {
        self.limit.change(|state| state.rules.leave(self.id));
    }

    fn request(&self, wanted: usize) {
        self.limit.change(|state| state.rules.request(self.id, wanted));
    }

    /// Requests permits whenever the sink has events, and gives back those that stay unused.
    pub(super) async fn request_permits(&self, sink: &LogSink) -> Infallible {
        let mut is_shared = self.limit.0.lock().is_shared.subscribe();
        set(&mut is_shared).await;
        let mut share = self.share.clone();
        loop {
            let Share { granted, wanted, .. } = *share.borrow_and_update();
            tokio::select! {
                biased;
                _ = share.changed() => {}
                () = time::sleep_awake(time::awake() + GRANT_TIMEOUT), if granted > 0 => self.withdraw(),
                // A sink that has ended is ready without events. A request for none would spin.
                () = sink.ready(), if granted + wanted == 0 => self.request(sink.buffer().available().max(1)),
            }
        }
    }
}
