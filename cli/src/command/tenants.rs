//! `ponos tenants`.

use ponos_macros::boxed;

use crate::context::Context;
use crate::failure::Outcome;
use crate::view;

const COLUMNS: &[&str] =
    &["tenant", "waiting", "running", "max_running?", "rate?", "paused?", "oldest_ms", "cause"];

#[derive(clap::Args)]
pub(crate) struct Tenants {
    /// The name of the pool
    pool: String,
}

impl Tenants {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let tenants = view::pool::tenants(&context.pool(&self.pool).await?).await?;
        context.table(&tenants, COLUMNS, "no tenant has open tasks or a limit")
    }
}
