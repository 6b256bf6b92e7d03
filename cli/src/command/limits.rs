//! `ponos limits`.

use clap::builder::NonEmptyStringValueParser;
use ponos::pool::Whose;
use ponos_macros::boxed;

use super::subject::Subject;
use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::limit::LimitChange;
use crate::{terminal, view};

const COLUMNS: &[&str] = &[
    "of",
    "name",
    "tenant?",
    "paused",
    "held_until_at?",
    "running",
    "max_running",
    "rate",
    "burst?",
    "waiting",
    "max_waiting",
    "weight?",
];

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos limits mails --kind send --rate 10/s --running none")]
pub(crate) struct Limits {
    /// The name of the pool
    pool: String,
    /// A key, instead of the whole pool; with --tenant, only that tenant's
    #[arg(long, conflicts_with = "kind", value_parser = NonEmptyStringValueParser::new())]
    key: Option<String>,
    #[command(flatten)]
    subject: Subject,
    #[command(flatten)]
    change: LimitChange,
}

impl Limits {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let whose = match (self.key, self.subject.checked(&pool).await?) {
            (Some(key), Whose::Tenant(tenant)) => Whose::TenantKey { tenant, key },
            (Some(key), _) => Whose::Key(key),
            (None, whose) => whose,
        };
        if self.change != LimitChange::default() && !self.change.apply(&pool, &whose).await? {
            terminal::note("the limit had these values: nothing has changed");
        }
        let mut limits = pool.limits().await?;
        limits.retain(|limit| whose == Whose::Pool || limit.whose == whose);
        context.table(
            &limits.iter().map(view::pool::limit).collect::<Vec<_>>(),
            COLUMNS,
            "there are no limits",
        )
    }
}
