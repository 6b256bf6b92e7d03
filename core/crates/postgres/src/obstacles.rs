//! Diagnoses write stalls on a reachable server.

use ponos_model::error::{Error, quoted};
use tokio_postgres::Row;

/// The answer to [`Obstacles::QUESTION`].
pub(crate) struct Obstacles(pub(crate) Row);

impl Obstacles {
    pub(crate) const QUESTION: &str = include_str!("questions/obstacles.sql");

    /// The one that an operator has to remove.
    pub(crate) fn lasting(&self) -> Option<Error> {
        if let Some(table) = self.0.get::<_, Option<&str>>("locked_table") {
            let name = quoted(self.0.get::<_, Option<&str>>("blocker_name").unwrap_or_default());
            let holder = match self.0.get::<_, Option<i32>>("blocker") {
                Some(pid) => format!("the session {pid} of the application {name}"),
                None => "a prepared transaction".to_owned(),
            };
            return Some(Error::unavailable(format!(
                "{holder} holds or waits for a lock on the table {table} of ponos: let it finish, or end it"
            )));
        }
        if self.0.get("is_subscribed") {
            return Some(Error::unavailable(
                "a subscription writes to the schema: use its publisher, or drop or disable the subscription",
            ));
        }
        self.0.get::<_, bool>("lacks_replica").then(|| {
            Error::unavailable(
                "commits wait for a synchronous replica: start it, or change synchronous_standby_names",
            )
        })
    }

    /// That, or a commit that takes long.
    pub(crate) fn any(&self) -> Option<Error> {
        let slow = |pid: i32| {
            Error::unavailable(format!(
                "the session {pid} has not ended its commit: the server's disk is slow, or that client is cut off"
            ))
        };
        self.lasting().or_else(|| self.0.get::<_, Option<i32>>("committer").map(slow))
    }

    /// As [`Obstacles::any`], but a commit counts only when clients have stopped waiting for it.
    pub(crate) fn worth_reporting(&self) -> Option<Error> {
        if self.0.get("is_commit_stuck") { self.any() } else { self.lasting() }
    }

    /// Stands for the transaction whose lock stops all commits.
    pub(crate) fn blocking_transaction(&self) -> Option<u64> {
        self.0.get::<_, Option<i64>>("blocking_transaction").map(i64::cast_unsigned)
    }

    /// Whether the server may stand still because another one has taken its place.
    pub(crate) fn may_be_replaced(&self) -> bool {
        self.0.get("waits_for_replica") || self.0.get("is_read_only") || self.0.get("is_subscribed")
    }
}
