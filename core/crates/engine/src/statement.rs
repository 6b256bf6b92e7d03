//! The statement by which a user's own transaction adds a task, an event or a signal.

use ponos_model::error::Error;

/// A statement of SQL for a transaction of your own, on the database of a "postgres://" client. Nothing happens until that commits.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Statement {
    /// Its text, with "$1" for its one parameter. Some drivers want "?" or "%s" there.
    pub sql: String,
    /// That parameter, a text.
    pub parameter: String,
    /// The id of its task; empty for an event.
    pub task_id: String,
}

impl Statement {
    #[doc(hidden)]
    #[must_use]
    pub const fn new(sql: String, parameter: String, task_id: String) -> Self {
        Self { sql, parameter, task_id }
    }
}

pub(super) fn unsupported() -> Error {
    Error::invalid(
        "only a client of postgres:// can join a transaction of yours: on other engines, make the call after your commit; \
         in a test, open postgres://host/database?schema=test_1&clock=test",
    )
}
