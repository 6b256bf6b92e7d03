//! Makes sessions: dials a server, logs in, and learns what kind of server it is.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_base::url::{Deployment, EngineUrl, RedisUrl};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::topology::members::Members;
use ponos_model::topology::{Endpoint, Owner, UNKNOWN_HOST};

use super::cluster_view;
use super::login::Login;
use super::node::{Role, with_announcer};
use super::session::{Hello, Session};
use super::socket::barrier::Barrier;
use super::socket::dial::Dial;
use super::socket::mux::Mux;
use super::socket::pubsub::Router;
use crate::answers;

/// Marks a [process](Session::process) that is no run.
const BY_CONNECTION: u64 = 1 << 63;

/// What all connections of a client are made from.
pub(super) struct Connector {
    pub(super) url: RedisUrl,
    pub(super) deployment: Deployment,
    /// How long a call may take.
    pub(super) timeout: Duration,
    /// The user and password, if the servers want a login.
    pub(super) login: Mutex<Option<Login>>,
    pub(super) dial: Arc<dyn Dial>,
    pub(super) router: Arc<Router>,
    pub(super) tasks: Tasks,
    /// The nodes of the client's cluster; none without a cluster.
    pub(super) members: Mutex<Members>,
    /// Random: tells the connections of this client from those of others.
    pub(super) client: u32,
}

impl Connector {
    /// The URL of one server, without credentials.
    fn url_of(&self, endpoint: &Endpoint) -> RedisUrl {
        let Endpoint { host, port } = self.deployment.reach(endpoint);
        let socket = self.url.socket.clone().filter(|_| host.is_empty());
        RedisUrl { socket, host: host.into(), port, user: None, password: None, ..self.url.clone() }
    }

    /// What a time-out of the first connection calls it. A server without TLS waits for the end of a command that never comes.
    pub(super) const fn activity(&self) -> &'static str {
        if self.url.tls.is_some() {
            "connecting with TLS (does the server speak it there?)"
        } else {
            "connecting"
        }
    }

    /// How a server is named in errors.
    pub(super) fn name(&self, endpoint: &Endpoint) -> String {
        EngineUrl::Redis(self.url_of(endpoint)).to_string()
    }

    /// Connects to a server, unless it is a stranger to the client's cluster.
    pub(super) async fn connect(&self, endpoint: &Endpoint) -> Result<Session> {
        let session = self.connect_unchecked(endpoint).await?;
        if self.members.lock().0.is_empty() {
            return Ok(session);
        }
        let found = cluster_view::members(&session).await?;
        if !self.members.lock().is_same_cluster(&found) {
            return Err(Error::unavailable(format!("{} is not in the cluster of this client", session.name)));
        }
        Ok(session)
    }

    /// Whether a [process](Session::process) is known only by a connection of another client.
    pub(super) const fn is_foreign(&self, process: u64) -> bool {
        process & BY_CONNECTION != 0 && process as u32 != self.client
    }

    /// Connects to any kind of server with the client's login.
    pub(super) async fn connect_unchecked(&self, endpoint: &Endpoint) -> Result<Session> {
        let login = self.login.lock().clone();
        self.connect_as(endpoint, login.as_ref(), self.router.clone()).await
    }

    /// Connects to any kind of server; `router` gets its messages.
    #[boxed]
    pub(super) async fn connect_as(
        &self,
        endpoint: &Endpoint,
        login: Option<&Login>,
        router: Arc<Router>,
    ) -> Result<Session> {
        if endpoint.host == UNKNOWN_HOST {
            let message = "the cluster knows no address of this node: set its cluster-announce-hostname";
            return Err(Error::unavailable(message));
        }
        let (mux, task) = Mux::over(self.dial.dial(&self.url_of(endpoint)).await?, router);
        self.tasks.spawn(task);
        let (endpoint, name) = (endpoint.clone(), self.name(endpoint));
        let process = BY_CONNECTION | mux.id() << 32 | u64::from(self.client);
        let mut session = Session {
            mux,
            endpoint,
            name,
            hello: Hello::default(),
            run: 0,
            process,
            promoted_from: None,
            has_returned: false,
            barrier: None,
        };
        let greeting = async {
            if let Some(login) = login {
                session.ask(&login.command()).await?;
            }
            session.say_hello().await
        };
        session.hello = greeting.await.map_err(|error| {
            if answers::refusal(&error).is_none() && self.url.tls.is_none() && error.maybe_applied() {
                // A server with TLS hangs up on a client without.
                let (hint, why) = ("if it speaks TLS there, write rediss://", error.message());
                return Error::unavailable(format!("the server hung up on the greeting ({hint}): {why}"));
            }
            answers::greeted(error)
        })?;
        Ok(session)
    }

    /// Connects to a primary within `connect_timeout`.
    pub(super) async fn connect_primary(&self, primary: &Owner, role: Role) -> Result<Session> {
        let connecting = async { self.prepare(self.connect(&primary.endpoint).await?, role).await };
        let connected = time::within(time::now() + self.url.connect_timeout, "connecting", connecting).await;
        connected.map_err(|error| with_announcer(error, primary))
    }

    /// Makes a new session fit for its role, if its server is a primary.
    #[boxed]
    pub(super) async fn prepare(&self, session: Session, role: Role) -> Result<Session> {
        if let Some(error) = session.why_no_primary(&session.hello).await? {
            return Err(error);
        }
        let mut session = self.select(session).await?;
        if role == Role::Commands && self.deployment.confirm > 0 {
            session.barrier = Some(self.connect_barrier(&session).await?);
        }
        Ok(session)
    }

    /// Chooses the database, and learns the server's run.
    async fn select(&self, mut session: Session) -> Result<Session> {
        if self.url.database != 0 {
            session.ask(redis::cmd("SELECT").arg(self.url.database)).await.map_err(answers::greeted)?;
        }
        let (run, replication) =
            tokio::try_join!(biased; session.read_run(), session.info("INFO", "replication"))?;
        session.run = run;
        session.promoted_from = replication.id("master_replid2");
        if session.run != 0 {
            session.process = session.run;
        }
        Ok(session)
    }

    #[boxed]
    async fn connect_barrier(&self, commands: &Session) -> Result<(Arc<Barrier>, Box<Session>)> {
        let session = self.select(self.connect(&commands.endpoint).await?).await?;
        if session.run != commands.run {
            return Err(Error::unavailable(format!("{} has led to two different servers", session.name)));
        }
        session.ask(redis::cmd("WAIT").arg(0).arg(1)).await.map_err(answers::greeted).map_err(|error| {
            Error::new(error.kind(), format!("confirm=replica needs the command WAIT: {}", error.message()))
        })?;
        // Well within a call's time, and within that after which a silent connection is given up.
        let patience = time::whole_ms(self.timeout / 4).clamp(1, 1_000);
        let barrier =
            Barrier::new(session.mux.clone(), session.name.clone(), self.deployment.confirm, patience);
        Ok((barrier, Box::new(session)))
    }
}
