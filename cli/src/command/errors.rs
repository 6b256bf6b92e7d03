//! `ponos errors`.

use ponos_macros::boxed;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::filter::Filter;
use crate::{terminal, view};

const COLUMNS: &[&str] = &["tasks", "state", "kind", "latest_at", "latest_task", "error_pattern"];

#[derive(clap::Args)]
pub(crate) struct Errors {
    /// The name of the pool
    pool: String,
    #[command(flatten)]
    filter: Filter,
}

impl Errors {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let groups = context.pool(&self.pool).await?.error_groups(&self.filter.step(None)).await?;
        let rows: Vec<_> = groups.iter().map(view::task::error_group).collect();
        context.table(&rows, COLUMNS, "no such task is dead, parked or retrying")?;
        if !rows.is_empty() && !context.json {
            terminal::note("tasks, retry and delete take a group by its --state, --kind and --error-pattern");
        }
        Ok(())
    }
}
