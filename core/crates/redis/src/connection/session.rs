//! A connection that is logged in, with what its server has said of itself.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorCode, Result};
use ponos_model::topology::Endpoint;
use redis::Cmd;
use tokio::sync::oneshot;

use super::socket::barrier::Barrier;
use super::socket::mux::{Expects, Mux};
use crate::answers::{self, Failure};
use crate::codec::answer::{field, text};
use crate::findings::WriteStop;
use crate::resp::Value;

/// The answer to `HELLO`, which every user may ask for.
#[derive(Debug, Default)]
pub(super) struct Hello {
    pub(super) version: String,
    /// `standalone`, `cluster` or `sentinel`.
    pub(super) mode: String,
    pub(super) is_replica: bool,
}

/// Sections of `INFO`; empty if this user may not ask.
#[derive(Debug, Default)]
pub(super) struct Info(String);

impl Info {
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))
    }

    /// As much of a hexadecimal id as a script's number holds exactly.
    pub(super) fn id(&self, name: &str) -> Option<u64> {
        u64::from_str_radix(self.get(name)?.get(..12)?, 16).ok().filter(|id| *id != 0)
    }
}

/// A connection to one server. Dropped, it is closed.
pub(super) struct Session {
    pub(super) mux: Arc<Mux>,
    pub(super) endpoint: Endpoint,
    /// How the server is named in errors.
    pub(super) name: String,
    pub(super) hello: Hello,
    /// Names the run of the server's process: another run may have older data. 0 if this user may not ask.
    pub(super) run: u64,
    /// The run, or else a number of this connection: it differs whenever the process may be another one.
    pub(super) process: u64,
    /// The history that the server had as a replica, if it was promoted from one.
    pub(super) promoted_from: Option<u64>,
    /// Whether the same run was a replica since the connection before this one. It may have other data then, and no script can tell.
    pub(super) has_returned: bool,
    /// With `confirm=replica`, a connection for commands has a second one to the same server, which waits for replicas.
    pub(super) barrier: Option<(Arc<Barrier>, Box<Self>)>,
}

impl Drop for Session {
    fn drop(&mut self) {
        self.mux.kill();
    }
}

impl Session {
    /// Sends a command at once; the future is its answer.
    pub(super) fn ask(&self, command: &Cmd) -> impl Future<Output = Result<Value>> + use<'_> {
        self.ask_for(&command.get_packed_command(), Expects::Answer)
    }

    /// As [`Session::ask`], for packed commands that are answered in another way.
    pub(super) fn ask_for(
        &self,
        packed: &[u8],
        expects: Expects,
    ) -> impl Future<Output = Result<Value>> + use<'_> {
        let (sender, answer) = oneshot::channel();
        // The caller may have stopped waiting.
        self.mux.send_for(packed, expects, Box::new(|answer| drop(sender.send(answer))));
        async { answer.await.unwrap_or(Err(Failure::Lost)).map_err(|failure| failure.error(&self.name)) }
    }

    /// This connection, and that of its barrier.
    pub(super) fn with_barrier(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(self.barrier.as_ref().map(|(_, session)| &**session))
    }

    pub(super) fn kill(&self) {
        self.with_barrier().for_each(|session| session.mux.kill());
    }

    pub(super) async fn say_hello(&self) -> Result<Hello> {
        let answer = self.ask(redis::cmd("HELLO").arg(3)).await?;
        let word = |name| field(&answer, name).and_then(text).unwrap_or_default().to_owned();
        let is_replica = matches!(&*word("role"), "replica" | "slave");
        Ok(Hello { version: word("version"), mode: word("mode"), is_replica })
    }

    /// Asks for lines of `name:value`, such as a section of `INFO`.
    #[boxed]
    pub(super) async fn info(&self, command: &str, section: &str) -> Result<Info> {
        let answer = answers::if_allowed(self.ask(redis::cmd(command).arg(section)).await)?;
        let Value::Text(lines) = answer else { return Ok(Info::default()) };
        Ok(Info(String::from_utf8_lossy(&lines).into_owned()))
    }

    /// Asks for the [run](Session::run).
    pub(super) async fn read_run(&self) -> Result<u64> {
        Ok(self.info("INFO", "server").await?.id("run_id").unwrap_or(0))
    }

    /// Finds out whether it [has returned](Session::has_returned).
    pub(super) fn follow(&mut self, before: &Self) {
        if let Some(history) = self.promoted_from.filter(|_| self.run == before.run) {
            self.has_returned = before.promoted_from != Some(history);
            self.process = if self.has_returned { self.run ^ history } else { before.process };
        }
    }

    /// Why the server refuses writes now, if it does.
    #[boxed]
    pub(super) async fn why_no_writes(&self) -> Result<Option<WriteStop>> {
        // The server takes this script for a write.
        let tried = self.ask(redis::cmd("EVAL").arg("#!lua\nreturn 1").arg(0)).await;
        let Err(error) = tried else { return Ok(None) };
        // For a user who may run no scripts: a server that cannot save refuses `PING` too.
        let pinged = self.ask(&redis::cmd("PING")).await;
        let has_no_replica =
            self.info("INFO", "replication").await?.get("min_slaves_good_slaves") == Some("0");
        let refused = [error].into_iter().chain(pinged.err()).find_map(|error| answers::write_stop(&error));
        Ok(refused.or_else(|| has_no_replica.then_some(WriteStop::Replicas)))
    }

    /// Why the server that has said `hello` cannot act as a primary now, if it cannot.
    pub(super) async fn why_no_primary(&self, hello: &Hello) -> Result<Option<Error>> {
        let unavailable = |why: &str| Error::unavailable(format!("{why}: {}", self.name));
        if hello.is_replica {
            return Ok(Some(unavailable(
                "the server is a replica and takes no writes; ponos needs the primary",
            )));
        }
        let is_down = hello.mode == "cluster"
            && self.info("CLUSTER", "INFO").await?.get("cluster_state") == Some("fail");
        let error = || unavailable("the cluster is down, or this node is cut off from it");
        Ok(is_down.then(|| error().with_code(ErrorCode::ClusterDown)))
    }
}
