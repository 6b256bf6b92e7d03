//! Tasks and signals in a transaction of the user's own.

use bytes::Bytes;
use ponos_engine::Statement;
use ponos_model::error::Result;
use ponos_store::machine::requests::Request;

use crate::pool::Pool;
use crate::pool::options::{TaskOptions, check_name};
use crate::pool::shared::task::Task;

impl Pool {
    /// Returns the statement that enqueues a task in a Postgres transaction of your own. The task exists when that commits, and not
    /// at all if it rolls back.
    ///
    /// Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead letter if its unique
    /// name is taken or a task that it comes after is unknown.
    ///
    /// *Errors*: `Invalid` as for [`Pool::enqueue_with`], and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    ///
    /// ```no_run
    /// # async fn order(pool: &ponos::Pool) -> ponos::Result<()> {
    /// let statement = pool.enqueue_statement("invoice", "order 7", Default::default())?;
    /// // transaction.execute(&statement.sql, &[&statement.parameter]).await?;
    /// let task = pool.task(&statement.task_id)?;
    /// # Ok(()) }
    /// ```
    pub fn enqueue_statement(
        &self,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Statement> {
        let statement = || {
            let _pass = self.shared.enter()?;
            let new = self.prepare(kind, vec![payload.into()], options)?;
            self.parts().map_or(Ok(()), |parted| parted.check_predecessors(&new.options))?;
            let (_, add) = self.add_of_one(&new, false);
            let id = &self.shared.id;
            let request = Request::enqueue(&id.scope, &id.name, &new.marked(add));
            // A request cannot create the parts of a pool, and a handle that only inspects creates nothing.
            let options = self.shared.options();
            let creates = self.parts().is_none() && !options.inspect;
            self.shared.engine.statement(&if creates {
                request.reopening(&options.settings())
            } else {
                request
            })
        };
        statement().map_err(|error| error.at("pool.enqueue_statement", self.name()))
    }
}

impl Task {
    /// Returns the statement that sends a [signal](Task::signal) in a Postgres transaction of your own. One that the task does not
    /// take is kept in the view `requests`, with the reason.
    ///
    /// *Errors*: `Invalid` above `max_value`, and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    pub fn signal_statement(&self, name: &str, value: impl Into<Bytes>) -> Result<Statement> {
        let statement = || {
            let _pass = self.shared.enter()?;
            let value = value.into();
            check_name("the name", name)?;
            self.shared.check_size("the signal", &value)?;
            let id = &self.shared.id;
            self.shared.engine.statement(&Request::signal(
                self.shared.public_scope(),
                &id.name,
                &self.id,
                name,
                value,
            ))
        };
        statement().map_err(self.at("task.signal_statement"))
    }
}
