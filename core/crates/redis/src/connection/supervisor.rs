//! Keeping the connections of a node: making them, noticing their end, making them again.
//!
//! Guarantees: within five seconds a connection is given up that is silent, or whose server is no primary any more. Both
//! connections lead to the same run of a server.
//!
//! A connection that did not last is followed by a pause, whatever it did before it died, and pauses grow until one
//! lasts: so a server that greets everybody and hangs up is asked once a second, not thousands of times.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::future::select_all;
use ponos_base::{rt, time};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind};

use super::node::{Node, Role, State};
use super::pause::Pause;
use super::servers::{Servers, Topology};
use super::session::Session;
use crate::findings::WriteStop;

/// How long a connection may be silent before it is asked whether it lives: what is sent every two seconds comes in time.
const SILENCE: Duration = Duration::from_millis(2_250);
/// How long it may stay silent after that.
const PATIENCE: Duration = Duration::from_millis(2_500);
/// How often a server that takes no writes of this client is asked for its role.
const ROLE: Duration = Duration::from_secs(2);
/// A connection that lived for so long was a good one.
const LASTED: Duration = Duration::from_secs(5);

/// Why a connection is given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    Closed,
    Silent,
    NoPrimary,
}

/// The supervisor of one connection.
struct Supervisor {
    servers: Arc<Servers>,
    node: Arc<Node>,
    role: Role,
}

/// Whatever ends a supervisor, also the end of its runtime: nobody waits for a connection that nobody makes.
impl Drop for Supervisor {
    fn drop(&mut self) {
        if !*self.node.retired.borrow() {
            self.servers.stop();
        }
        self.set(State::Down(format!("the client has left {}", self.node.name).into()));
    }
}

impl Servers {
    /// Keeps both connections of a node until it is retired.
    pub(super) fn supervise(self: &Arc<Self>, node: Arc<Node>) {
        for role in Role::BOTH {
            let (supervisor, mut retired) =
                (Supervisor { servers: self.clone(), node: node.clone(), role }, node.retired.subscribe());
            self.spawn(async move {
                tokio::select! {
                    biased;
                    () = rt::set(&mut retired) => {}
                    () = supervisor.run() => {}
                }
            });
        }
    }
}

impl Supervisor {
    fn set(&self, state: State) {
        self.servers.set_state(&self.node, self.role, state);
    }

    async fn run(&self) {
        let (server, pushes) = (&self.node.name, self.role == Role::Pushes);
        let mut pause = Pause::default();
        let mut session = match self.node.session(self.role) {
            Ok(session) => session,
            Err(_) => self.connect(&mut pause, None).await,
        };
        loop {
            let began = time::now();
            let end = self.watch(&session).await;
            if time::since(began) > LASTED {
                pause = Pause::default();
            }
            ponos_engine::log!(info, server, pushes, ?end, "connection lost");
            self.set(State::Lost);
            if !pushes && end != End::Closed {
                self.kill_other_if(|_| true);
            }
            session = self.connect(&mut pause, Some(&session)).await;
            ponos_engine::log!(info, server, pushes, "connected again");
        }
    }

    fn kill_other_if(&self, holds: impl Fn(&Session) -> bool) {
        self.node
            .session(self.role.other())
            .iter()
            .filter(|other| holds(other))
            .for_each(|other| other.kill());
    }

    /// Returns when the connection is of no more use.
    async fn watch(&self, session: &Session) -> End {
        let deaths: Vec<_> = session.with_barrier().map(|session| Box::pin(until_dead(session))).collect();
        tokio::select! {
            biased;
            (end, ..) = select_all(deaths) => end,
            () = self.until_demoted(session), if self.role == Role::Commands => End::NoPrimary,
            () = self.servers.keep_subscribed(&self.node, session), if self.role == Role::Pushes => End::Closed,
        }
    }

    /// A demoted server answers reads as before, so a client that only reads has to ask.
    async fn until_demoted(&self, session: &Session) {
        loop {
            time::sleep(ROLE).await;
            if !self.node.took_write.swap(false, Ordering::Relaxed)
                && let Ok(hello) = session.say_hello().await
                && let Ok(Some(_)) = session.why_no_primary(&hello).await
            {
                return;
            }
            if self.node.health.has_outage()
                && let Ok(stop) = session.why_no_writes().await
                && !stop.is_some_and(WriteStop::stops_all)
            {
                self.servers.note_writable(&self.node);
            }
            if !self.servers.is_cluster() && self.servers.clock.is_old() {
                drop(self.servers.clock.read(session).await);
            }
        }
    }

    /// Tries until there is a connection, which replaces the one `before`.
    #[boxed]
    async fn connect(&self, pause: &mut Pause, before: Option<&Session>) -> Arc<Session> {
        let Self { servers, node, role } = self;
        // Calls wait for a failover, so its end has to be noticed soon.
        let longest = Duration::from_millis(if servers.topology == Topology::Single { 1_000 } else { 300 });
        loop {
            pause.wait(longest).await;
            let login = servers.connector.login.lock().clone();
            let attempt = async {
                let mut session = servers.connector.connect_primary(&node.owner, *role).await?;
                before.inspect(|before| session.follow(before));
                if before.is_some_and(|before| before.run != session.run)
                    && servers.sentinel_failure().is_some()
                {
                    return Err(Error::unavailable(format!(
                        "{} has restarted, and may have been replaced",
                        node.name
                    )));
                }
                if *role == Role::Pushes {
                    let deadline = time::now() + servers.connector.url.connect_timeout;
                    time::within(deadline, "subscribing", servers.subscribe_missing(&session)).await?;
                }
                Ok::<_, Error>(Arc::new(session))
            };
            let error = match attempt.await {
                Ok(session) => {
                    self.take_over(&session, before);
                    return session;
                }
                Err(error) => error,
            };
            ponos_engine::log!(debug, server = node.name, %error, "cannot connect yet");
            // Closing ends the tasks of the connections one by one.
            let is_open = !servers.is_closed.load(Ordering::Relaxed);
            if is_open && *role == Role::Commands && matches!(node.state(*role), State::Lost) {
                ponos_engine::log!(warn, %error, "the primary is out of reach");
                self.kill_other_if(|_| true); // maps are not live without commands
            }
            let more = servers
                .sentinel_failure()
                .map(|failure| format!("; {}", failure.message()))
                .unwrap_or_default();
            let is_refused = error.kind() == ErrorKind::Invalid && login == *servers.connector.login.lock();
            self.set(if is_refused { State::Refused } else { State::Down }(
                format!("{}{more}", error.message()).into(),
            ));
        }
    }

    /// Puts a new connection to use.
    fn take_over(&self, session: &Arc<Session>, before: Option<&Session>) {
        let before = before.filter(|_| self.role == Role::Commands);
        // A host name may lead to another server by now.
        let may_differ = session.run == 0 && before.is_some();
        self.kill_other_if(|other| {
            may_differ || (other.run != session.run && other.run != 0 && session.run != 0)
        });
        self.set(State::Up(session.clone()));
    }
}

async fn until_dead(session: &Session) -> End {
    tokio::select! {
        biased;
        () = session.mux.until_dead() => End::Closed,
        () = until_silent(session) => End::Silent,
    }
}

/// Whatever arrives is a sign of life: an answer may have to wait behind much that a slow line carries.
async fn until_silent(session: &Session) {
    loop {
        let mut heard = session.mux.last_arrival();
        time::sleep_until(heard + SILENCE).await;
        if session.mux.last_arrival() != heard {
            continue;
        }
        let mut answer = pin!(session.ask(&redis::cmd("PING")));
        let mut deadline = time::now() + PATIENCE;
        while time::within(deadline, "a sign of life", async { Ok(answer.as_mut().await) }).await.is_err() {
            if std::mem::replace(&mut heard, session.mux.last_arrival()) == heard {
                return;
            }
            deadline = heard + SILENCE + PATIENCE;
        }
        // A ping that could not be sent must not be repeated at once.
        time::sleep(SILENCE).await;
    }
}
