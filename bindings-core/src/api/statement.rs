//! Tasks, events and signals in a transaction of the user's own, on Postgres.

use ponos::Result;

use super::{Pool, PublishOptions, Statement, Stream, Task, TaskOptions};
use crate::args::Value;

impl Pool {
    /// Returns the statement that adds a task in a Postgres transaction of your own. The task exists when that commits, and not at all
    /// if it rolls back.
    ///
    /// Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead letter if its `unique`
    /// name is taken or a task in `after` is unknown.
    ///
    /// *Errors*: `Invalid` as for `enqueue`, and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    pub fn enqueue_statement(self, kind: String, payload: Value, options: TaskOptions) -> Result<Statement> {
        self.0.enqueue_statement(&kind, payload, options.core()?)
    }
}

impl Stream {
    /// Returns the statement that publishes an event in a Postgres transaction of your own. The event is appended when that commits,
    /// also to a stream that is full, and not at all if it rolls back.
    ///
    /// *Errors*: `Invalid` as for `publish`, for `expect_last` and `if_exists`, and on other engines; `Closed`. *Cost*: none; the
    /// statement inserts one row.
    pub fn publish_statement(
        self,
        topic: String,
        payload: Value,
        options: PublishOptions,
    ) -> Result<Statement> {
        self.0.publish_statement(&topic, payload, options.core())
    }
}

impl Task {
    /// Returns the statement that sends a signal in a Postgres transaction of your own. One that the task does not take is kept in the
    /// view "requests", with the reason.
    ///
    /// *Errors*: `Invalid` for a value over `max_value`, and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    pub fn signal_statement(self, name: String, value: Value) -> Result<Statement> {
        self.0.signal_statement(&name, value)
    }
}
