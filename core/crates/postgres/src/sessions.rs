//! The sessions of the server that a client has for itself. Only those get settings and listen, and none outlives its connection for long.

use std::time::Duration;

use ponos_base::time;
use ponos_model::error::{Error, ErrorCode, Result};

use crate::connection::Connection;

/// The time limit of the notification that tests whether they arrive.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// With this many abandoned sessions that do not end, a client begins no more work on the server.
const MAX_ABANDONED_SESSIONS: i64 = 4;

/// The server ends a session whose client is silent for 15 s. A time limit of the role would cancel the wait for a replica.
/// As a serializable session, the applier would make the serializable transactions of users fail.
const SETTINGS: &str =
    "SET tcp_keepalives_idle = 5; SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 5;
    SET tcp_user_timeout = 15000; SET statement_timeout = 0; SET default_transaction_isolation = 'read committed'";

/// The key of an advisory lock that marks sessions as those of one client. A pooler in session mode frees it before another client comes.
#[derive(Clone, Copy)]
pub(crate) struct SessionMark(u64);

impl SessionMark {
    pub(crate) const fn of(client: u64) -> Self {
        Self(client >> 1)
    }

    pub(crate) const fn key(self) -> u64 {
        self.0
    }

    /// Marks and sets up the session of a connection that has proved to be direct.
    pub(crate) async fn claim(self, connection: &Connection) -> Result<()> {
        let claimed = connection
            .run_script(&format!("{SETTINGS}; SELECT pg_try_advisory_lock_shared({})", self.0))
            .await;
        connection.set_session(session_of(connection).await?);
        if_allowed(claimed).map(drop)
    }

    /// Ends the marked sessions, whose connections the client has given up. One that waits for a replica stays: its end would show other
    /// clients a commit that the replica lacks.
    pub(crate) async fn end_abandoned(self, connection: &Connection) -> Result<()> {
        let statement = format!(
            "SELECT count(CASE WHEN wait_event = 'SyncRep' THEN false ELSE pg_terminate_backend(pid) END)
            FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE locktype = 'advisory' AND classid::bigint << 32 | objid::bigint = {} AND usename = session_user AND pid <> pg_backend_pid()",
            self.0
        );
        let found = if_allowed(connection.ask(&statement).await)?;
        if found.is_some_and(|found| found.get::<_, i64>(0) >= MAX_ABANDONED_SESSIONS) {
            return Err(Error::unavailable(
                "earlier sessions of this client hang on the server: check its disk and its replicas",
            ));
        }
        Ok(())
    }
}

/// Passes over the refusal of a statement that a client can do without.
fn if_allowed<T>(answer: Result<T>) -> Result<Option<T>> {
    match answer {
        Err(error) if error.has_code(ErrorCode::Disconnected) => Err(error),
        answer => Ok(answer.ok()),
    }
}

async fn session_of(connection: &Connection) -> Result<i32> {
    Ok(connection.ask("SELECT pg_catalog.pg_backend_pid()").await?.get(0))
}

/// Whether two connections visibly share or change their sessions. A `LISTEN` would then stay in a session of others.
async fn is_pooled(one: &Connection, other: &Connection) -> Result<bool> {
    let mut sessions = Vec::new();
    for connection in [one, one, other, one] {
        sessions.push(session_of(connection).await?);
    }
    Ok(sessions[0] != sessions[1] || sessions[0] == sessions[2] || sessions[0] != sessions[3])
}

pub(crate) async fn listen(connection: &Connection, channel: &str) -> Result<()> {
    connection.query(&format!("LISTEN {channel}"), &[]).await.map(drop)
}

/// Whether a notification from another connection arrives. Through a pooler it does not, although `LISTEN` succeeds.
pub(crate) async fn gets_notifications(listener: &Connection, other: &Connection) -> Result<bool> {
    let probe = format!("ponos_probe_{:x}", time::random_u64());
    if is_pooled(listener, other).await? || if_allowed(listen(listener, &probe).await)?.is_none() {
        return Ok(false);
    }
    let is_sent = if_allowed(other.query(&format!("NOTIFY {probe}"), &[]).await)?.is_some();
    let arrives = is_sent
        && tokio::select! {
            biased;
            () = listener.probed() => true,
            () = time::sleep_awake(time::awake() + PROBE_TIMEOUT) => false,
        };
    listener.query(&format!("UNLISTEN {probe}"), &[]).await?;
    Ok(arrives)
}
