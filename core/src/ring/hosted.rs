//! Commands whose handlers are of another language: these fetch them, as they fetch the tasks of a pool.

use std::pin::Pin;
use std::sync::Arc;

use futures_util::FutureExt;
use parking_lot::Mutex;
use ponos_macros::boxed;
use tokio::sync::{Semaphore, watch};

use super::Store;
use super::command::{Command, Handler, RUNNING};
use super::key_state::KeyState;
use super::process::Function;
use crate::error::{Error, Result};
use crate::model::ring::stateful::Mode;
use crate::pool::worker::{Calls, Done, Given, HostedJob, HostedWorker, Source};
use crate::rt::set;

/// Handlers of another language that are registered with a peer.
#[derive(Debug)]
struct Registered {
    store: Store,
    names: Vec<String>,
    /// How many commands may run at once, and the places for them.
    most: usize,
    places: Arc<Semaphore>,
    closed: watch::Sender<bool>,
}

impl Store {
    /// As [`Store::register`], for handlers that the caller runs. So many commands run at once.
    ///
    /// # Errors
    /// `Invalid` also without a name, or for a concurrency out of its limits.
    #[doc(hidden)]
    #[boxed]
    pub async fn register_hosted(&self, names: Vec<String>, most: Option<usize>) -> Result<HostedWorker> {
        let add = |name: &str, calls: Arc<Calls>, places| {
            let call = move |Command { name, key, payload }| {
                calls
                    .clone()
                    .run(Given::Command { name, key, payload, state: None })
                    .map(|end| end.and_then(result))
            };
            self.add_handler(name, Handler::new(places, call))
        };
        self.host(names, most, add).map_err(|error| error.at("store.register", self.name()))
    }

    /// As [`Store::define`], for steps that the caller runs. `most` is the concurrency limit across keys.
    ///
    /// # Errors
    /// As [`Store::register_hosted`].
    #[doc(hidden)]
    #[boxed]
    pub async fn define_hosted(
        &self,
        names: Vec<String>,
        mode: Mode,
        most: Option<usize>,
    ) -> Result<HostedWorker> {
        let add = |name: &str, calls: Arc<Calls>, places| {
            let command = name.to_owned();
            let step = move |state: KeyState, payload| {
                let (name, key, state) =
                    (command.clone(), state.key().to_owned(), Arc::new(Mutex::new(state)));
                let running =
                    calls.clone().run(Given::Command { name, key, payload, state: Some(state.clone()) });
                running.map(move |end| (end.and_then(result), state.lock().clone())).boxed()
            };
            self.add_step(name, mode, Function::Hosted(Arc::new(step), places))
        };
        self.host(names, most, add).map_err(|error| error.at("store.define", self.name()))
    }

    fn host(
        &self,
        names: Vec<String>,
        most: Option<usize>,
        add: impl Fn(&str, Arc<Calls>, Arc<Semaphore>) -> Result<()>,
    ) -> Result<HostedWorker> {
        let most = most.unwrap_or(RUNNING);
        if names.is_empty() {
            return Err(Error::invalid("register a handler for some command"));
        }
        if !(1..=Semaphore::MAX_PERMITS.min(100_000)).contains(&most) {
            return Err(Error::invalid(format!("concurrency={most} must be from 1 to 100000")));
        }
        let (calls, places) = (Arc::new(Calls::default()), Arc::new(Semaphore::new(most)));
        let registered =
            Registered { store: self.clone(), names, most, places, closed: watch::Sender::new(false) };
        registered.names.iter().try_for_each(|name| add(name, calls.clone(), registered.places.clone()))?;
        Ok(HostedWorker::new(registered, calls))
    }
}

impl HostedJob {
    /// Reads or changes the state of its key.
    ///
    /// # Errors
    /// `Invalid` unless it is a step of [`Store::define_hosted`].
    pub fn with_state<T>(&self, act: impl FnOnce(&mut KeyState) -> T) -> Result<T> {
        let state = self.state().and_then(|state| state.downcast_ref::<Mutex<KeyState>>());
        let missing = || Error::invalid("only a command of define has a state").at("command", self.kind());
        Ok(act(&mut state.ok_or_else(missing)?.lock()))
    }
}

impl Registered {
    fn remove(&self) {
        let Self { store, names, places, .. } = self;
        // There is nothing to forget if the peer has ended.
        let _ = store.ring().peer(|peer| {
            peer.handlers.remove(places);
            names.iter().for_each(|name| peer.undefine(store.key(name), places));
        });
    }
}

impl Drop for Registered {
    fn drop(&mut self) {
        self.remove();
    }
}

/// What the end of a handler means for a command.
fn result(done: Done) -> Result<bytes::Bytes, String> {
    match done {
        Done::Result(result) => Ok(result),
        Done::GiveUp(reason) => Err(reason),
        _ => Err("a command cannot be postponed".to_owned()),
    }
}

impl Source for Registered {
    fn running(&self) -> usize {
        self.most - self.places.available_permits()
    }

    fn has_ended(&self) -> bool {
        *self.closed.borrow() || !self.store.ring().is_open()
    }

    fn ended(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>> {
        Box::pin(async {
            let mut closed = self.closed.subscribe();
            tokio::select! {
                () = set(&mut closed) => {}
                () = self.store.ring().ended() => {}
            }
        })
    }

    fn close(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>> {
        Box::pin(async {
            self.remove();
            tokio::select! {
                // All places are free when nothing runs any more.
                _ = self.places.acquire_many(self.most as u32) => {}
                () = self.store.ring().ended() => {}
            }
            // A step whose task has not begun yet goes to another peer.
            self.places.close();
            self.closed.send_replace(true);
        })
    }
}
