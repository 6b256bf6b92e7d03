//! Commands with state: steps that change the value of a key, one at a time, on a peer that keeps the key.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::rt::span;
use ponos_base::time;
use ponos_model::error::{Error, ErrorKind, Result, excerpt};
use ponos_model::limits::{check_key, check_timeout, check_wrapped};
use ponos_model::name;
use ponos_ring_model::commands::stateful::{Applied, Apply, Failure, Mode};
use tracing::Instrument;

use super::Store;
use super::key_state::KeyState;
use super::process::{Definition, Function};
use super::stores::store::no_memory;

/// How a command with state is called.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ApplyOptions {
    /// How long it may take, 150 s at most. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
}

impl Store {
    /// Defines a command with state, which any peer or client can [apply](Store::apply) to a key of this store. The `step` gets the state
    /// of the key and the caller's payload. If it fails, the state stays as it was. An earlier step of this name is replaced.
    ///
    /// The state is the ordinary value of the key: it is replicated, moves with the key and expires. Steps of one key run one at a time. A step
    /// may be run again on a newer state, so it must have no other effect. The whole peer waits for it: keep it short, and do not call the ring.
    ///
    /// Define it on all peers. If the first owner of a key lacks it, the next peer runs it, as [`Mode::Exact`]. Give all commands of a key the
    /// same mode: a fast one may overwrite a write that another peer has made at the same moment.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces); `Closed`. *Cost*: none.
    pub fn define<S, R, E>(&self, name: &str, mode: Mode, step: S) -> Result<()>
    where
        S: Fn(&mut KeyState, &Bytes) -> Result<R, E> + Send + Sync + 'static,
        R: Into<Bytes>,
        E: Display,
    {
        let step = move |state: &mut KeyState, payload: &Bytes| {
            step(state, payload).map(Into::into).map_err(|error| error.to_string())
        };
        self.add_step(name, mode, Function::Inline(Arc::new(step)))
            .map_err(|error| error.at("store.define", self.name()))
    }

    /// Frees a key of this store about a second after it has expired. Otherwise its name takes memory for ten minutes more.
    ///
    /// Call it on all peers, and only for a store whose keys are written by commands that never delete them or shorten their life. If they
    /// do, an older value may come back. It has no effect while a member runs Ponos 0.2 or older.
    ///
    /// *Errors*: `Closed`. *Cost*: none.
    pub fn drop_expired_keys(&self) -> Result<()> {
        let declared = self.ring().peer(|peer| peer.add_transient(self.key("")));
        declared.map_err(|error| error.at("store.drop_expired_keys", self.name()))
    }

    pub(super) fn add_step(&self, name: &str, mode: Mode, function: Function) -> Result<()> {
        name::check(name)?;
        let definition = Definition { mode, prefix: self.key("").len(), function };
        self.ring().peer(|peer| peer.define(self.key(name), Some(definition))).map(drop)
    }

    /// Runs a [defined](Store::define) command on the state of a key, and returns its result.
    ///
    /// *Errors*: `Invalid` for a bad key, or a payload over `max_value`; `NotFound` if no peer has defined the command; `Conflict` if the step
    /// fails, with its text; `Limited` if too many commands wait, or at `max_memory`; `Quorum` if most owners of the key are silent or there is no
    /// answer in time, see [`Error::maybe_applied`]; `Closed`. *Consistency*: as its [`Mode`] says. If the peer that runs the key dies, the call
    /// goes to the next one after about a second. *Cost*: a round trip to the key's first owner. An exact command takes three more among the
    /// owners, or one if it changes nothing; concurrent calls of a key share them.
    ///
    /// ```
    /// # use ponos_ring as ponos;
    /// # #[tokio::main]
    /// # async fn main() -> ponos::Result<()> {
    /// use ponos::ring::{Mode, Ring};
    ///
    /// let names = Ring::join("ring://127.0.0.1:0").await?.store("names")?;
    /// names.define("swap", Mode::Exact, |state, payload| {
    ///     let old = state.value().cloned().unwrap_or_default();
    ///     state.set(payload.clone());
    ///     Ok::<_, String>(old)
    /// })?;
    /// names.apply("swap", "host", "ann").await?;
    /// assert_eq!(names.apply("swap", "host", "bob").await?, "ann");
    /// # Ok(())
    /// # }
    /// ```
    pub async fn apply(&self, name: &str, key: &str, payload: impl Into<Bytes>) -> Result<Bytes> {
        self.apply_with(name, key, payload, ApplyOptions::default()).await
    }

    /// As [`Store::apply`], with options.
    pub async fn apply_with(
        &self,
        name: &str,
        key: &str,
        payload: impl Into<Bytes>,
        options: ApplyOptions,
    ) -> Result<Bytes> {
        const NAME: &str = "store.apply";
        let (shared, payload) = (&self.ring().shared, payload.into());
        let timeout = options.timeout.unwrap_or(shared.url.timeout);
        let applied = async {
            name::check(name)?;
            check_key(key)?;
            check_timeout(timeout)?;
            check_wrapped("the payload", payload.len(), shared.url.max_value)?;
            let (command, key, patience) = (self.key(name), self.key(key), time::whole_ms(timeout));
            let answer = self.ring().begin_call(|peer| {
                peer.apply(Apply { command, key, payload, patience, ..Apply::default() })
            })?;
            let Applied { ending, is_final, .. } =
                answer.await.map_err(|_| self.ring().closed().with_maybe_applied(true))?;
            ending
                .map_err(|failure| self.ring().explain(explain(name, failure).with_maybe_applied(!is_final)))
        };
        let began = shared.calls.begin();
        let result = applied.instrument(span(NAME, self.name())).await;
        shared.calls.end(began, result.map_err(|error| error.at(NAME, self.name())))
    }
}

fn explain(name: &str, failure: Failure) -> Error {
    let (kind, message) = match failure {
        Failure::Step(text) => {
            (ErrorKind::Conflict, format!("the command {name:?} failed: {}", excerpt(&text)))
        }
        Failure::Undefined => (
            ErrorKind::NotFound,
            format!("no peer has defined the command {name:?} for this store: define it on all peers"),
        ),
        Failure::Busy => (
            ErrorKind::Limited,
            "too many commands wait on the peer that runs the key: try again later".into(),
        ),
        Failure::NoMemory => return no_memory(),
        Failure::NoMajority => (
            ErrorKind::Quorum,
            "most of the peers that keep the key are silent; see the status of the ring".into(),
        ),
        Failure::Late => (ErrorKind::Quorum, format!("the command {name:?} has not ended in time")),
        Failure::NoRing => {
            (ErrorKind::Unavailable, "this peer is not in the ring at the moment; try again".into())
        }
        Failure::OldMember => (
            ErrorKind::Unavailable,
            "commands with state need Ponos 0.2 or later on all members: upgrade them first".into(),
        ),
    };
    Error::new(kind, message)
}
