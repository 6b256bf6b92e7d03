//! `ponos workers`.

use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::view;

const COLUMNS: &[&str] = &[
    "id",
    "host",
    "pid",
    "version",
    "group",
    "running",
    "concurrency",
    "started_at",
    "draining?",
    "blocked_at?",
    "kinds",
];

#[derive(clap::Args)]
#[command(after_help = "What a worker runs:\n  ponos tasks POOL --state running --worker ID")]
pub(crate) struct Workers {
    /// The name of the pool
    pool: String,
    /// Close this worker: it takes no new tasks, and running ones may finish within its grace
    #[arg(long, value_name = "ID")]
    drain: Option<String>,
}

impl Workers {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        if let Some(id) = self.drain {
            pool.drain(lookup::worker(&pool, &id).await?).await?;
            return context
                .line(&json!({ "id": id, "draining": true }), &format!("the worker {id} is draining"));
        }
        let rows: Vec<_> = pool.workers().await?.iter().map(view::pool::worker).collect();
        context.table(&rows, COLUMNS, "there are no workers")
    }
}
