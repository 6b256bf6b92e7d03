//! Handles of maps, streams and pools. Each call that opens an object gives a handle of its own, and clones are the same handle.
//!
//! The handles of one object in a client share its connection and its local state. What a handle begins ends with that handle.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::rt::{Gate, Pass};
use ponos_engine::Engine;
use ponos_handler::Quarantine;
use ponos_model::error::{Error, Result};
use tokio::sync::watch;

use crate::expiry::ExpiryTask;
use crate::warnings::WarnOnce;

/// What a client gives to each object that it opens.
#[derive(Clone)]
pub(crate) struct ClientContext {
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) timeout: Duration,
    pub(crate) max_value: usize,
    pub(crate) gate: Arc<Gate>,
    pub(crate) quarantine: Quarantine,
    pub(crate) expiry_task: Arc<ExpiryTask>,
    pub(crate) warnings: WarnOnce,
}

pub(crate) fn client_closed() -> Error {
    Error::closed("the client is closed; open a new one")
}

/// The state that the handles of one object share.
pub(crate) trait SharedState: Send + Sync + Sized + 'static {
    /// "map", "stream" or "pool".
    const KIND: &'static str;

    /// The state of one handle.
    type Own: Default + Send + Sync;

    fn name(&self) -> &str;

    /// Whether the runtime that it was opened in still runs its tasks.
    fn is_running(&self) -> bool {
        true
    }

    /// Whether something uses it that keeps no handle alive.
    fn has_other_users(&self) -> bool {
        false
    }

    /// Whether it should stay open for the next handle when all are dropped.
    fn is_worth_keeping(&self) -> bool {
        true
    }

    /// Whether this client has seen the object exist. Until then the engine cannot refuse another codec.
    fn has_existed(&self) -> bool {
        true
    }

    /// Names what a handle has begun and not ended.
    fn activities(_handle: &Handle<Self>) -> Vec<String> {
        Vec::new()
    }

    /// Ends that, and waits for it and for the calls in flight. The handle takes no new calls by now.
    fn finish(handle: &Handle<Self>) -> impl Future<Output = ()> + Send;

    /// Ends its own tasks, after the last handle.
    fn stop(&self) -> impl Future<Output = ()> + Send {
        std::future::ready(())
    }
}

/// An object that a client has open.
pub(crate) struct OpenObject<T: SharedState> {
    pub(crate) shared: Arc<T>,
    client: Arc<Gate>,
    handles: Mutex<Handles<T>>,
}

struct Handles<T: SharedState> {
    /// Those that are neither released nor dropped, by their numbers.
    open: BTreeMap<u64, Weak<Handle<T>>>,
    added: u64,
    is_closed: bool,
}

impl<T: SharedState> OpenObject<T> {
    pub(crate) fn new(shared: Arc<T>, client: &ClientContext) -> Arc<Self> {
        let handles = Mutex::new(Handles { open: BTreeMap::new(), added: 0, is_closed: false });
        Arc::new(Self { shared, client: client.gate.clone(), handles })
    }

    /// A new handle, unless the object is closed.
    pub(crate) fn handle(self: &Arc<Self>) -> Option<Arc<Handle<T>>> {
        let mut handles = self.handles.lock();
        (!handles.is_closed).then(|| self.add(&mut handles, false))
    }

    fn add(self: &Arc<Self>, handles: &mut Handles<T>, is_apart: bool) -> Arc<Handle<T>> {
        handles.added += 1;
        let handle = Arc::new(Handle {
            shared: self.shared.clone(),
            object: self.clone(),
            number: handles.added,
            is_apart,
            calls: Gate::default(),
            end: watch::Sender::default(),
            own: T::Own::default(),
        });
        handles.open.insert(handle.number, Arc::downgrade(&handle));
        handle
    }

    fn open_handles(&self) -> Vec<Arc<Handle<T>>> {
        self.handles.lock().open.values().filter_map(Weak::upgrade).collect()
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.handles.lock().is_closed || !self.shared.is_running()
    }

    pub(crate) fn is_in_use(&self) -> bool {
        !self.handles.lock().open.is_empty() || self.shared.has_other_users()
    }

    /// Ends all handles, and then the object. A second call does nothing.
    pub(crate) async fn close(&self) {
        if std::mem::replace(&mut self.handles.lock().is_closed, true) {
            return;
        }
        let handles = self.open_handles();
        handles.iter().for_each(|handle| handle.refuse_calls());
        join_all(handles.iter().map(|handle| T::finish(handle))).await;
        self.shared.stop().await;
    }

    /// Forgets a handle that has ended. Returns whether that has closed the object.
    fn remove(&self, number: u64) -> bool {
        let mut handles = self.handles.lock();
        handles.open.remove(&number);
        let is_last = !handles.is_closed && handles.open.is_empty() && !self.shared.has_other_users();
        handles.is_closed |= is_last;
        is_last
    }
}

/// One handle. It dereferences to the state that it shares with the others.
pub(crate) struct Handle<T: SharedState> {
    /// That of `object`, so that a local read follows one pointer less.
    shared: Arc<T>,
    object: Arc<OpenObject<T>>,
    number: u64,
    /// Whether the client does not know it, and so cannot close it.
    is_apart: bool,
    pub(crate) calls: Gate,
    /// Is set when it ends. Readers and workers listen to it.
    pub(crate) end: watch::Sender<bool>,
    pub(crate) own: T::Own,
}

impl<T: SharedState> Handle<T> {
    /// The only handle of an object that is inspected, or the handle of a part.
    pub(crate) fn apart(shared: Arc<T>, client: &ClientContext) -> Arc<Self> {
        let object = OpenObject::new(shared, client);
        object.add(&mut object.handles.lock(), true)
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.calls.is_closed()
            || !self.shared.is_running()
            || (self.is_apart && self.object.client.is_closed())
    }

    /// Lets a call in, unless it is closed.
    pub(crate) fn enter(&self) -> Result<Pass> {
        self.calls.enter().filter(|_| !self.is_closed()).ok_or_else(|| self.closed())
    }

    pub(crate) fn closed(&self) -> Error {
        if self.object.client.is_closed() {
            client_closed()
        } else if self.calls.is_closed() {
            Error::closed(format!("the {0} is closed; open it again with client.{0}()", T::KIND))
        } else {
            Error::closed("the runtime that the client was opened in has ended; open a new client")
        }
    }

    pub(crate) fn refuse_calls(&self) {
        self.calls.close();
        self.end.send_replace(true);
    }

    /// Ends this handle and what it has begun. The last one closes the object.
    pub(crate) async fn release(&self) {
        self.refuse_calls();
        T::finish(self).await;
        if self.object.remove(self.number) {
            self.shared.stop().await;
        }
    }

    /// Ends all handles of the object, unless this one has ended.
    pub(crate) async fn close_all(&self) {
        if self.calls.is_closed() {
            return;
        }
        let others = self.object.open_handles().into_iter().filter(|other| other.number != self.number);
        let ended: Vec<String> = others.flat_map(|other| T::activities(&other)).collect();
        if !ended.is_empty() {
            tracing::warn!(
                kind = T::KIND,
                name = self.shared.name(),
                ended = ended.join(", "),
                "close also ends what other handles have begun: use release to end only one handle"
            );
        }
        self.object.close().await;
    }
}

impl<T: SharedState> Deref for Handle<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.shared
    }
}

impl<T: SharedState> Drop for Handle<T> {
    fn drop(&mut self) {
        self.object.handles.lock().open.remove(&self.number);
    }
}

impl<T: SharedState + std::fmt::Debug> std::fmt::Debug for Handle<T> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.shared.fmt(out)
    }
}
