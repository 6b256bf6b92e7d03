//! The route of one scope's calls to its primary.
//!
//! With a single server, a call fails at once while that is known to be down. With Sentinel and Cluster it waits for the
//! failover, or for the end of its slot's move, until shortly before its deadline. Only what was certainly not applied is sent
//! again from here: a write whose answer was lost is repeated above, where its id is known.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time::{self, Instant};
use ponos_base::url::Callers;
use ponos_engine::paged;
use ponos_macros::boxed;
use ponos_model::backoff;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::format::Unreadable;
use ponos_model::topology::{Owner, Slot};
use redis::Cmd;
use tokio::sync::oneshot;

use super::functions;
use super::node::{Node, Role};
use super::pin::Pin;
use super::servers::{Servers, Topology};
use super::session::Session;
use super::socket::mux::{Answered, Reading};
use crate::answers;
use crate::args::Args;
use crate::library::Library;
use crate::resp::Value;
use crate::script::{self, Effect, RAISE_FENCE, Script, Target};

/// A packed command that asks nothing.
const PING: &[u8] = b"*1\r\n$4\r\nPING\r\n";
/// Lets the next command use a slot that is still being imported.
const ASKING: &[u8] = b"*1\r\n$6\r\nASKING\r\n";
/// The first and the longest pause before a refused call is sent again, in milliseconds.
const PAUSES: (u64, u64) = (2, 50);

/// The route of a scope.
pub(crate) struct Link {
    pub(crate) servers: Arc<Servers>,
    pub(crate) slot: Slot,
    /// A key of the scope that never exists.
    pub(crate) spare_key: Bytes,
    pub(super) pin: Pin,
}

/// The call of a script.
#[derive(Clone, Copy)]
pub(crate) struct ScriptCall<'a> {
    pub(crate) script: &'static Script,
    /// Whether the server is taken to know its text.
    pub(crate) is_known: bool,
    pub(crate) keys: &'a [Vec<u8>],
    pub(crate) args: &'a Args,
}

type Route = (Arc<Node>, Arc<Session>);

/// The attempts of one call while its primary changes.
pub(super) struct Retries<'a> {
    link: &'a Link,
    deadline: Option<Instant>,
    count: u32,
}

impl Retries<'_> {
    /// Waits for the next attempt, or returns the error if there is none.
    pub(super) async fn wait(&mut self, role: Role, error: Error) -> Result<()> {
        if !self.link.repeats(&error) || self.deadline.is_none_or(|deadline| time::now() >= deadline) {
            return Err(error);
        }
        self.link.pause(role, self.count).await;
        self.count += 1;
        Ok(())
    }
}

impl Link {
    /// The route to the slot of a key that never exists.
    pub(crate) fn new(servers: &Arc<Servers>, spare_key: Bytes) -> Arc<Self> {
        Arc::new(Self {
            slot: servers.slot(&spare_key),
            servers: servers.clone(),
            spare_key,
            pin: Pin::default(),
        })
    }

    /// The same route for an operation of many calls. All go to the process that answers first, or are [interrupted](paged).
    pub(crate) fn pinned(&self) -> Self {
        self.pinned_to(0)
    }

    /// Goes on with such an operation.
    pub(crate) fn pinned_to(&self, process: u64) -> Self {
        let pin = Pin::new(if self.servers.connector.is_foreign(process) { 0 } else { process });
        Self { servers: self.servers.clone(), slot: self.slot, spare_key: self.spare_key.clone(), pin }
    }

    /// The process that it is pinned to.
    pub(crate) fn pinned_process(&self) -> u64 {
        self.pin.process()
    }

    /// As [`Link::read`], for one call of a longer operation.
    #[boxed]
    pub(crate) async fn read_in_time(&self, command: Cmd) -> Result<Value> {
        self.servers.in_time(self.read(command)).await
    }

    /// The engine's time, milliseconds since 1970.
    pub(crate) fn now(&self) -> u64 {
        self.servers.clock.now()
    }

    /// How its primary is named in errors.
    pub(crate) fn name(&self) -> String {
        self.servers.node(self.slot).map(|node| node.name.clone()).unwrap_or_default()
    }

    /// The [process](Session::process) that commands go to now.
    pub(crate) fn process(&self) -> Option<u64> {
        self.session(Role::Commands).ok().map(|(_, session)| session.process)
    }

    /// The same, if the server [has returned](Session::has_returned).
    pub(crate) fn returned_process(&self) -> Option<u64> {
        let (_, session) = self.session(Role::Commands).ok()?;
        session.has_returned.then_some(session.process)
    }

    /// Sends a command that writes, and waits for its answer.
    pub(crate) async fn call(&self, command: Cmd) -> Result<Value> {
        self.command(Role::Commands, Effect::Durable, &command, Ok).await
    }

    /// As [`Link::call`], for a heartbeat: over either connection, and without waiting for replicas.
    pub(crate) async fn beat(&self, role: Role, command: Cmd) -> Result<Value> {
        self.command(role, Effect::Volatile, &command, Ok).await
    }

    /// As [`Link::call`], for a command that changes nothing.
    pub(crate) async fn read(&self, command: Cmd) -> Result<Value> {
        self.call_and(command, Ok).await
    }

    /// As [`Link::read`]. With `confirm=replica` it gives nothing that a failover could take back.
    pub(crate) async fn read_confirmed(&self, command: Cmd) -> Result<Value> {
        self.command(Role::Commands, Effect::DurableRead, &command, Ok)
            .await
            .map_err(|error| error.with_maybe_applied(false))
    }

    /// As [`Link::read`]; `read` decodes the answer on the task that reads, beside the caller's own work.
    pub(crate) async fn call_and<T: Send + 'static>(
        &self,
        command: Cmd,
        read: impl FnOnce(Value) -> Result<T> + Clone + Send + 'static,
    ) -> Result<T> {
        self.command(Role::Commands, Effect::None, &command, read).await
    }

    /// Publishes an idempotent message. Returns whether the channel had a subscriber.
    pub(crate) async fn publish(&self, channel: &[u8], message: &[u8]) -> Result<bool> {
        let mut command = redis::cmd(if self.servers.is_cluster() { "SPUBLISH" } else { "PUBLISH" });
        command.arg(channel).arg(message);
        let heard = self.read(command).await.map_err(|error| {
            let may_be_sent = answers::refusal(&error).is_none();
            error.with_maybe_applied(may_be_sent)
        });
        Ok(matches!(heard?, Value::Int(1..)))
    }

    async fn command<T: Send + 'static>(
        &self,
        role: Role,
        effect: Effect,
        command: &Cmd,
        read: impl FnOnce(Value) -> Result<T> + Clone + Send + 'static,
    ) -> Result<T> {
        let (packed, mut retries, mut importer) =
            (command.get_packed_command(), self.retries(), None::<Owner>);
        loop {
            let read = read.clone();
            let attempt = async {
                let (route, before) = match importer.take().map(|owner| self.servers.node_of(&owner)) {
                    Some(node) => ((node.clone(), self.servers.settled(&node, role).await?), Some(ASKING)),
                    None => (self.ready(role).await?, None),
                };
                let (session, (sender, answer)) = (route.1.clone(), oneshot::channel());
                self.transmit(route, effect, before, &packed, move |answer| {
                    drop(sender.send(answer.and_then(read)));
                });
                let answer = answer.await.unwrap_or_else(|_| Err(closed_meanwhile()));
                answer.inspect_err(|error| importer = self.servers.follow(&session, error))
            };
            match attempt.await {
                Ok(answer) => return Ok(answer),
                Err(error) => retries.wait(role, error).await?,
            }
        }
    }

    /// Runs a script; its text is sent as well if the server does not know it.
    pub(crate) async fn run(&self, script: &'static Script, keys: &[Vec<u8>], args: &Args) -> Result<Value> {
        let (mut call, mut retries) = (ScriptCall { script, is_known: true, keys, args }, self.retries());
        loop {
            self.connected().await?;
            let (sender, answer) = oneshot::channel();
            self.send(call, false, |answer| drop(sender.send(answer)));
            match answer.await.unwrap_or_else(|_| Err(closed_meanwhile())) {
                Ok(answer) => return Ok(answer),
                Err(error) if call.is_known && script::unknown(&error) => call.is_known = false,
                Err(error) => retries.wait(Role::Commands, error).await?,
            }
        }
    }

    /// Sends the call of a script once, and gives its answer to `answered`, which must not wait.
    ///
    /// With `notifies_first`, subscribers get what the script publishes before the caller gets its answer: a server writes
    /// to its connections in reverse of the order in which it came to have something for them, so the answer to a
    /// ping before the command takes its own answer to the end.
    pub(crate) fn send(
        &self,
        call: ScriptCall<'_>,
        notifies_first: bool,
        answered: impl FnOnce(Result<Value>) + Send + 'static,
    ) {
        let route = match self.session(Role::Commands) {
            Ok(route) => route,
            Err(error) => return answered(Err(error)),
        };
        let script = call.script;
        // Other scripts read, or write what may be applied twice.
        let is_fenced = script.effect == Effect::Durable;
        let fence = is_fenced.then(|| self.servers.fences.for_write(call.keys)).flatten();
        let guard = self.servers.is_cluster().then_some(&self.spare_key[..]);
        let library = self.library_for(call, &route);
        let target = Target { run: route.1.run, guard, fence: fence.as_ref(), library };
        let command = script.command(call.is_known, target, call.keys, call.args);
        let (servers, node) = (self.servers.clone(), route.0.clone());
        let answered = move |answer: Result<Value>| {
            if library.is_some() && answer.as_ref().is_err_and(answers::may_be_about_functions) {
                node.library.note_refusal();
            }
            if let Some(fence) = fence.filter(|_| answer.as_ref().is_err_and(answers::may_arrive_later)) {
                servers.fences.note_doubt(fence);
            }
            answered(answer.map_err(|error| script.locate(error, library)));
        };
        self.transmit(route, script.effect, notifies_first.then_some(PING), &command, answered);
    }

    /// The library, if this call is to use it in place of its script.
    fn library_for(&self, call: ScriptCall<'_>, (node, session): &Route) -> Option<&'static Library> {
        if !call.is_known
            || call.script.function.is_none()
            || self.servers.connector.deployment.avoids_functions
        {
            return None;
        }
        let library = || script::library(self.servers.is_cluster());
        if node.library.is_loaded() {
            return Some(library());
        }
        if node.library.count_script_call() {
            self.servers.spawn(functions::try_library(node.clone(), session.clone(), library()));
        }
        None
    }

    /// Whether a worker may get claims that it has not asked for. It would start them before a replica has confirmed them.
    pub(crate) fn allows_pushes(&self) -> bool {
        self.servers.connector.deployment.confirm == 0
    }

    /// Fences the object with these keys against writes of lost connections. A write does that by itself: this is
    /// for a caller that reads the outcome of such a write.
    pub(crate) async fn raise_fence(&self, keys: &[Vec<u8>]) -> Result<()> {
        if self.servers.fences.for_write(keys).is_some_and(|fence| fence.must_rise) {
            Box::pin(self.run(&RAISE_FENCE, keys, &Args::default())).await?;
        }
        Ok(())
    }

    /// Sends a packed command, maybe behind one whose answer nobody wants.
    fn transmit(
        &self,
        (node, session): Route,
        effect: Effect,
        before: Option<&[u8]>,
        command: &[u8],
        answered: impl FnOnce(Result<Value>) + Send + 'static,
    ) {
        if effect == Effect::Durable && node.is_paused() {
            return answered(Err(Error::unavailable(format!(
                "the sentinels are replacing the primary {}",
                node.name
            ))));
        }
        if let Err(error) = self.pin.admit(&session) {
            return answered(Err(error));
        }
        let pin = self.pin.clone();
        let (mux, servers) = (session.mux.clone(), self.servers.clone());
        let barrier =
            session.barrier.as_ref().filter(|_| matches!(effect, Effect::Durable | Effect::DurableRead));
        let barrier = barrier.map(|(barrier, _)| (barrier.clone(), self.spare_key.clone()));
        let writes = matches!(effect, Effect::Volatile | Effect::Durable);
        let answered: Answered = Box::new(move |answer| match answer {
            Ok(answer) => {
                if let Err(error) = pin.bind(&session) {
                    return answered(Err(error.with_maybe_applied(writes)));
                }
                if writes {
                    node.took_write.store(true, Ordering::Relaxed);
                    servers.note_writable(&node);
                    if servers.is_read_only() {
                        servers.is_read_only.store(false, Ordering::Relaxed); // it has got the rights since
                    }
                }
                match barrier {
                    Some((barrier, key)) => {
                        barrier.hold(key, Box::new(|verdict| answered(verdict.map(|()| answer))));
                    }
                    None => answered(Ok(answer)),
                }
            }
            Err(failure) => {
                let error = failure.error(&session.name);
                if servers.is_read_only() && answers::forbids_scripts(&error) {
                    return answered(Err(answers::read_only()));
                }
                servers.follow(&session, &error);
                servers.note_refused_write(&node, &error);
                answered(Err(if writes { error } else { error.with_maybe_applied(false) }));
            }
        });
        match before {
            Some(before) => mux.send_pair(before, Box::new(drop), command, answered),
            None => mux.send(command, answered),
        }
    }

    /// Has a caller read the answer to its next call, if that is alone and follows the one before closely: the answer
    /// mostly comes sooner than another thread is woken. Only callers outside the runtime have a thread to wait with.
    pub(crate) fn reading(&self, alone: bool, close: bool) -> Option<Reading> {
        let Callers::Far(blocking) = self.servers.callers else { return None };
        if !self.servers.lone_calls.keeps_thread(alone, close) {
            return None;
        }
        let (_, session) =
            self.session(Role::Commands).ok().filter(|(_, session)| session.barrier.is_none())?;
        session.mux.reading(blocking)
    }

    /// The connection to its primary as it is now.
    pub(super) fn session(&self, role: Role) -> Result<Route> {
        let node = self.servers.node(self.slot)?;
        node.has_scopes.store(true, Ordering::Relaxed);
        node.session(role).map(|session| (node, session))
    }

    /// As [`Link::session`]; a single server whose connection was just lost is waited for a moment.
    pub(super) async fn ready(&self, role: Role) -> Result<Route> {
        match self.session(role) {
            Err(_) if self.servers.topology == Topology::Single => {
                drop(Box::pin(self.servers.settled(&*self.servers.node(self.slot)?, role)).await);
                self.session(role)
            }
            route => route,
        }
    }

    /// Fails if a single server is out of reach.
    pub(crate) async fn connected(&self) -> Result<()> {
        if self.servers.topology == Topology::Single {
            self.ready(Role::Commands).await.map(drop)
        } else {
            Ok(())
        }
    }

    /// Until when a call that begins now is sent again. That is before its deadline, so that its error can say "not applied".
    pub(crate) fn last_attempt(&self) -> Option<Instant> {
        let patience =
            (self.servers.connector.timeout * 9 / 10).saturating_sub(Duration::from_millis(PAUSES.1));
        (self.servers.topology != Topology::Single).then(|| time::now() + patience)
    }

    pub(super) fn retries(&self) -> Retries<'_> {
        Retries { link: self, deadline: self.last_attempt(), count: 0 }
    }

    /// Whether a call was not applied, for a reason that a failover or the end of a slot's move takes away.
    pub(crate) fn repeats(&self, error: &Error) -> bool {
        self.servers.topology != Topology::Single
            && error.kind() == ErrorKind::Unavailable
            && !error.maybe_applied()
            && !paged::is_interrupted(error)
            && Unreadable::of(error).is_none()
            && answers::refusal(error).is_none_or(answers::Refusal::is_about_topology)
    }

    /// Waits before a call is sent again that was repeated `count` times.
    pub(crate) async fn pause(&self, role: Role, count: u32) {
        if self.session(role).is_err() {
            self.servers.within(Duration::from_millis(PAUSES.1), || self.session(role).is_ok()).await;
        } else if count > 0 {
            time::sleep(time::jitter(Duration::from_millis(backoff::doubled(PAUSES.0, PAUSES.1, count))))
                .await;
        }
    }
}

/// The error of a call whose client was closed while it waited.
pub(crate) fn closed_meanwhile() -> Error {
    Error::closed("the client was closed").with_maybe_applied(true)
}
