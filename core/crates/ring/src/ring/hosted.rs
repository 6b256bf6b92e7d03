//! Registers command handlers that are written in another language. Its binding fetches the calls from [`Registered`], and runs them.

use std::time::Duration;

use ponos_base::rt::Tasks;
use ponos_handler::lease::Lease;
use ponos_handler::{Condition, Host, Runtime, check_concurrency};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_ring_model::commands::stateful::Mode;

use super::Store;
use super::command::{DEFAULT_CONCURRENCY, Handler};
use super::invocation::{Calls, Invocation};
use super::process::Function;

/// Handlers of another language that are registered with a peer.
#[derive(Debug)]
pub struct Registered {
    store: Store,
    names: Vec<String>,
    calls: Calls,
    driver: Tasks,
}

impl Store {
    /// Registers such handlers under these names. With a `mode` they have state, as in [`Store::define`]; without, they are as in
    /// [`Store::register`].
    ///
    /// # Errors
    /// `Invalid` if `names` is empty, or for a concurrency out of its limits.
    #[doc(hidden)]
    #[boxed]
    pub async fn host(
        &self,
        names: Vec<String>,
        mode: Option<Mode>,
        concurrency: Option<usize>,
    ) -> Result<Registered> {
        let operation = if mode.is_some() { "store.define" } else { "store.register" };
        self.add_hosted(names, mode, concurrency).map_err(|error| error.at(operation, self.name()))
    }

    fn add_hosted(
        &self,
        names: Vec<String>,
        mode: Option<Mode>,
        concurrency: Option<usize>,
    ) -> Result<Registered> {
        let concurrency = concurrency.unwrap_or(DEFAULT_CONCURRENCY);
        if names.is_empty() {
            return Err(Error::invalid("register a handler for some command"));
        }
        check_concurrency(concurrency)?;
        let calls = Runtime::new(Host::Foreign, concurrency, Lease::new(None));
        let driver = Tasks::new().ok_or_else(|| self.ring().closed())?;
        let registered = Registered { store: self.clone(), names, calls: calls.clone(), driver };
        registered.names.iter().try_for_each(|name| match mode {
            Some(mode) => self.add_step(name, mode, Function::Hosted(name.clone(), calls.clone())),
            None => self.add_handler(name, Handler { native: None, calls: calls.clone() }),
        })?;
        let store = self.clone();
        registered.driver.spawn(async move {
            tokio::select! {
                never = calls.drive(drop, || ()) => match never {},
                () = calls.until(Condition::IsClosed) => {}
                () = store.ring().ended() => {}
            }
            calls.end();
        });
        Ok(registered)
    }
}

impl Registered {
    /// Where the language fetches its calls.
    #[must_use]
    pub fn runtime(&self) -> &Runtime<Invocation> {
        &self.calls
    }

    /// How many handlers run.
    #[must_use]
    pub fn running(&self) -> usize {
        self.calls.with(|calls| calls.admitted().min(calls.limit))
    }

    /// Waits until it is closed, or the peer has ended.
    pub async fn ended(&self) {
        self.driver.ended().await;
    }

    /// Takes no more commands, and waits for those that it has. Their callers limit their time.
    pub async fn close(&self) {
        self.remove();
        self.calls.with(|calls| calls.close(Duration::MAX));
        self.ended().await;
    }

    fn remove(&self) {
        let Self { store, names, calls, .. } = self;
        // There is nothing to forget if the peer has ended.
        let _ = store.ring().peer(|peer| {
            peer.handlers.remove(calls);
            names.iter().for_each(|name| peer.undefine(store.key(name), calls));
        });
    }
}

impl Drop for Registered {
    fn drop(&mut self) {
        self.remove();
        self.calls.end();
    }
}
