//! The subcommands. Each has a file with its arguments and what it does.

mod budgets;
mod change;
mod check;
mod completions;
mod dashboard;
mod destroy;
mod doctor;
mod enqueue;
mod errors;
mod group;
mod limits;
mod ls;
mod map;
mod metrics;
mod pause;
mod retry;
mod ring;
mod schedules;
mod serve;
mod signal;
mod sql;
mod stream;
mod subject;
mod task;
mod tasks;
mod tenants;
mod top;
mod transfer;
mod why;
mod workers;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::action::Action;

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// List what needs attention, worst first, with its cause and its cure
    Doctor(doctor::Doctor),
    /// List the maps, streams and pools
    Ls(ls::Ls),
    /// Watch the backlog, rates and waits of all kinds and groups
    Top(top::Top),
    /// Serve the dashboard
    Dashboard(dashboard::Dashboard),
    /// Find tasks, or follow them as they end
    Tasks(tasks::Tasks),
    /// Show a task with its payload, its output, its checkpoints and each attempt
    Task(task::Task),
    /// Group failed tasks and failing steps by the causes of their errors
    Errors(errors::Errors),
    /// Show the tenants of a pool, those that wait longest first
    Tenants(tenants::Tenants),
    /// Say why a task, key, group or event waits, and what would end the wait
    Why(why::Why),
    /// Retry dead, parked or cancelled tasks
    Retry(retry::Retry),
    /// Run delayed tasks now
    Run(change::Change),
    /// Cancel tasks that have not ended
    Cancel(change::Change),
    /// Delete tasks; one that runs has to be cancelled first
    Delete(change::Change),
    /// Add a task
    Enqueue(enqueue::Enqueue),
    /// Send a signal to a task that waits for it, now or later
    Signal(signal::Signal),
    /// Start no more tasks of a pool, kind or tenant; its limits stay
    Pause(pause::Pause),
    /// End a pause or a hold
    Resume(pause::Pause),
    /// Show limits, or change some parts of one
    Limits(limits::Limits),
    /// Show budgets and how much of each is used, or change the rates of one
    Budgets(budgets::Budgets),
    /// Show schedules; pause or resume one
    Schedules(schedules::Schedules),
    /// Run a schedule now
    Trigger(schedules::Trigger),
    /// Show the workers of a pool, or drain one
    Workers(workers::Workers),
    /// Read, change and watch a map
    #[command(subcommand)]
    Map(map::Map),
    /// Read, publish to and purge a stream
    #[command(subcommand)]
    Stream(stream::Stream),
    /// Inspect and mend the consumer groups of a stream
    #[command(subcommand)]
    Group(group::Group),
    /// Show a ring, or let it go on without dead members
    #[command(subcommand)]
    Ring(ring::Ring),
    /// Run a peer of a ring as a sidecar, for Redis clients and HTTP
    Serve(serve::Serve),
    /// Delete a whole map, stream or pool
    Destroy(destroy::Destroy),
    /// Find settings of the server that put data at risk
    Check(check::Check),
    /// Write all maps, streams and pools of a scope to a file, or all scopes to a folder
    Export(transfer::Export),
    /// Fill an empty scope from an export
    Import(transfer::Import),
    /// Copy a SQLite file while it is in use
    Backup(transfer::Backup),
    /// Print the SQL that creates the schema in Postgres, for a tool that runs migrations
    Sql(sql::Sql),
    /// Print the metrics of the server or ring, or serve them for Prometheus
    Metrics(metrics::Metrics),
    /// Print the script that completes commands and options in a shell
    Completions(completions::Completions),
}

impl Command {
    /// How many threads its runtime has.
    pub(crate) fn threads(&self) -> usize {
        match self {
            Self::Serve(command) => command.threads.into(),
            // A question or a full pipe blocks the main thread; the connections stay alive on the others.
            _ => 2,
        }
    }

    pub(crate) async fn run(self, context: &Context, grammar: clap::Command) -> Outcome {
        match self {
            Self::Doctor(command) => command.run(context).await,
            Self::Errors(command) => command.run(context).await,
            Self::Tenants(command) => command.run(context).await,
            Self::Destroy(command) => command.run(context).await,
            Self::Ls(command) => command.run(context).await,
            Self::Top(command) => command.run(context).await,
            Self::Dashboard(command) => command.run(context).await,
            Self::Tasks(command) => command.run(context).await,
            Self::Task(command) => command.run(context).await,
            Self::Why(command) => command.run(context).await,
            Self::Retry(command) => command.run(context).await,
            Self::Run(command) => command.run(context, Action::Run).await,
            Self::Cancel(command) => command.run(context, Action::Cancel).await,
            Self::Delete(command) => command.run(context, Action::Delete).await,
            Self::Enqueue(command) => command.run(context).await,
            Self::Signal(command) => command.run(context).await,
            Self::Pause(command) => command.run(context, true).await,
            Self::Resume(command) => command.run(context, false).await,
            Self::Limits(command) => command.run(context).await,
            Self::Budgets(command) => command.run(context).await,
            Self::Schedules(command) => command.run(context).await,
            Self::Trigger(command) => command.run(context).await,
            Self::Workers(command) => command.run(context).await,
            Self::Map(command) => command.run(context).await,
            Self::Stream(command) => command.run(context).await,
            Self::Group(command) => command.run(context).await,
            Self::Ring(command) => command.run(context).await,
            Self::Serve(command) => command.run(context).await,
            Self::Check(command) => command.run(context).await,
            Self::Export(command) => command.run(context).await,
            Self::Import(command) => command.run(context).await,
            Self::Backup(command) => command.run(context).await,
            Self::Sql(command) => command.run(context),
            Self::Metrics(command) => command.run(context).await,
            Self::Completions(command) => command.run(grammar),
        }
    }
}
