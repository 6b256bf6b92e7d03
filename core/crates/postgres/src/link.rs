//! The connections of a client to the primary: one, and a second as soon as it listens. They are given up together.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::future::join_all;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};

use crate::connection::{Connection, Receiver};
use crate::sessions::{self, SessionMark};
use crate::target::{Host, Target};

/// The connection that a statement takes, if there are two.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Traffic {
    /// For the applier's calls and for heartbeats.
    Commits,
    /// For queries, which may be long.
    Queries,
}

pub(crate) struct Link {
    commits: Connection,
    queries: OnceLock<Connection>,
    /// Whether it still has to find out if it is direct. That takes a second connection.
    is_untested: AtomicBool,
    mark: Option<SessionMark>,
    pub(crate) host: Host,
    pub(crate) opened: Instant,
    is_cut: AtomicBool,
}

/// Gives a step of connecting its time limit.
pub(crate) async fn in_time<T>(target: &Target, step: impl Future<Output = Result<T>>) -> Result<T> {
    tokio::select! {
        biased;
        done = step => done,
        () = time::sleep_awake(time::awake() + target.connect_timeout) => {
            Err(Error::unavailable("no answer within connect_timeout: the server or the network is down, or a pooler is paused or full"))
        }
    }
}

/// Tries the hosts and their addresses in order, as libpq does. So all clients of one URL choose the same server, also if several take writes.
/// `is_known` spares the only host the question for its role, which a full pooler would not answer.
pub(crate) async fn find_primary(
    target: &Target,
    receiver: &Receiver,
    is_known: bool,
) -> Result<(Connection, Host)> {
    let mut failures = Vec::new();
    for named in target.hosts_in_order() {
        let resolved = in_time(target, named.resolve()).await;
        let addresses = resolved
            .inspect_err(|error| failures.push(format!("{named}: {}", error.message())))
            .unwrap_or_default();
        let has_choice = target.has_several_hosts() || addresses.len() > 1;
        let mut read_only = None;
        for host in addresses {
            let attempt = async {
                let connection = Connection::open(target, &host, receiver).await?;
                let takes_writes = (is_known && !has_choice) || takes_writes(&connection).await?;
                Ok((connection, takes_writes))
            };
            match in_time(target, attempt).await {
                Ok((connection, true)) => return Ok((connection, host)),
                Ok((connection, false)) => read_only = read_only.or(Some((connection, host))),
                Err(error) if error.passes() => failures.push(format!("{host}: {}", error.message())),
                // As for libpq, a server that refuses the login ends the search.
                Err(error) => return Err(error),
            }
        }
        match read_only {
            // It may be the role that is read-only.
            Some(found) if !target.has_several_hosts() => return Ok(found),
            Some(_) => failures.push(format!("{named}: it is read-only")),
            None => {}
        }
    }
    failures.dedup();
    Err(Error::unavailable(format!("cannot connect to {}", failures.join("; nor to "))))
}

/// Fails for a standby, whose reads are behind.
async fn takes_writes(connection: &Connection) -> Result<bool> {
    let question =
        "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.current_setting('transaction_read_only') = 'off'";
    let row = connection.ask(question).await?;
    if row.get(0) {
        return Err(Error::unavailable("it is a standby: name the primary in the url"));
    }
    Ok(row.get(1))
}

impl Link {
    /// Connects. Without a `mark`, the target is known to be a pooler.
    pub(crate) async fn open(
        target: &Target,
        receiver: &Receiver,
        mark: Option<SessionMark>,
        is_first: bool,
        listens: bool,
    ) -> Result<Self> {
        let (commits, host) = find_primary(target, receiver, mark.is_none() && !is_first).await?;
        let link = Self {
            commits,
            queries: OnceLock::new(),
            mark,
            is_untested: AtomicBool::new(mark.is_some()),
            host,
            opened: time::awake(),
            is_cut: AtomicBool::new(false),
        };
        if let Some(mark) = mark {
            receiver.bell.connected(false);
            // Before the second login, for which the server may have no room otherwise.
            if !is_first {
                in_time(target, mark.end_abandoned(&link.commits)).await?;
            }
        }
        if listens {
            link.extend(target, receiver).await?;
        } else if mark.is_some()
            && let Ok(second) = in_time(target, Connection::open(target, &link.host, receiver)).await
        {
            in_time(target, link.test_directness(&second)).await?;
            second.close().await;
        }
        Ok(link)
    }

    async fn test_directness(&self, second: &Connection) -> Result<()> {
        if let Some(mark) = self.mark.filter(|_| self.is_untested.load(Ordering::Relaxed))
            && sessions::gets_notifications(&self.commits, second).await?
        {
            mark.claim(&self.commits).await?;
        }
        self.is_untested.store(false, Ordering::Relaxed);
        Ok(())
    }

    /// Opens the second connection, and listens if it can.
    pub(crate) async fn extend(&self, target: &Target, receiver: &Receiver) -> Result<()> {
        let extending = async {
            let queries = Connection::open(target, &self.host, receiver).await?;
            self.test_directness(&queries).await?;
            if let Some(mark) = self.mark.filter(|_| self.is_direct()) {
                mark.claim(&queries).await?;
                sessions::listen(&self.commits, &receiver.channel).await?;
                receiver.bell.connected(true);
            }
            self.queries.get_or_init(|| queries);
            Ok(())
        };
        in_time(target, extending).await
    }

    /// The reason why the server takes no second connection, if it has refused one and still does.
    pub(crate) async fn refusal_of_second(&self, target: &Target) -> Option<Error> {
        if !self.is_untested.load(Ordering::Relaxed) {
            return None;
        }
        match in_time(target, Connection::open(target, &self.host, &Receiver::default())).await {
            Ok(second) => {
                second.close().await;
                None
            }
            Err(refusal) => Some(refusal),
        }
    }

    pub(crate) fn has_both_connections(&self) -> bool {
        self.queries.get().is_some()
    }

    pub(crate) fn connection(&self, traffic: Traffic) -> &Connection {
        self.queries.get().filter(|_| traffic == Traffic::Queries).unwrap_or(&self.commits)
    }

    pub(crate) fn connections(&self) -> impl Iterator<Item = &Connection> {
        [&self.commits].into_iter().chain(self.queries.get())
    }

    pub(crate) fn is_direct(&self) -> bool {
        self.commits.is_direct()
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.is_cut.load(Ordering::Relaxed) || self.connections().any(Connection::is_closed)
    }

    /// Fails all calls that are under way.
    pub(crate) fn cut(&self) {
        self.is_cut.store(true, Ordering::Relaxed);
        self.connections().for_each(Connection::cut);
    }

    pub(crate) async fn close(self) {
        join_all([self.commits].into_iter().chain(self.queries.into_inner()).map(Connection::close)).await;
    }
}
