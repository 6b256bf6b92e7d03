//! `ponos schedules` and `trigger`.

use ponos::pool::TaskState;
use ponos_macros::boxed;
use serde_json::json;

use super::pause::pause_state;
use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::{terminal, view};

const COLUMNS: &[&str] =
    &["name", "tenant?", "kind", "rule", "zone?", "paused?", "next_at", "missed", "last_runs", "last_task"];
const FIELDS: &[&str] = &[
    "name",
    "tenant",
    "kind",
    "rule",
    "zone",
    "paused",
    "next_at",
    "missed",
    "last_runs",
    "error",
    "last_task",
    "payload",
];

#[derive(clap::Args)]
pub(crate) struct Schedules {
    /// The name of the pool
    pool: String,
    /// One schedule, which is shown with its payload
    name: Option<String>,
    /// The tenant whose schedules are meant
    #[arg(long)]
    tenant: Option<String>,
    /// Pause the schedule
    #[arg(long, requires = "name", conflicts_with = "resume")]
    pause: bool,
    /// Resume the schedule
    #[arg(long, requires = "name")]
    resume: bool,
}

#[derive(clap::Args)]
pub(crate) struct Trigger {
    /// The name of the pool
    pool: String,
    /// The name of the schedule
    name: String,
    /// The tenant of the schedule
    #[arg(long, default_value = "", hide_default_value = true)]
    tenant: String,
}

impl Schedules {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let Some(name) = self.name else {
            let mut all = pool.schedules().await?;
            all.retain(|schedule| self.tenant.as_ref().is_none_or(|tenant| *tenant == schedule.tenant));
            let rows: Vec<_> = all.iter().map(view::pool::schedule).collect();
            return context.table(&rows, COLUMNS, "there are no schedules");
        };
        let before = lookup::schedule(&pool, &self.tenant.unwrap_or_default(), &name).await?;
        let pool = pool.for_tenant(&before.tenant);
        if (self.pause || self.resume) && before.paused == self.pause {
            terminal::note(&format!("the schedule was {}: nothing has changed", pause_state(self.pause)));
        }
        if self.pause {
            pool.pause_schedule(&name).await?;
        } else if self.resume {
            pool.resume_schedule(&name).await?;
        }
        let mut schedule = view::pool::schedule(&pool.schedule_info(&name).await?);
        if let Some(run) = before.runs.last().filter(|run| run.state != TaskState::Done) {
            // The task may not be kept any more.
            let error = pool.task(&run.task)?.info().await.ok().and_then(|info| info.error);
            schedule["error"] = error.as_deref().map(view::task::headline).into();
        }
        schedule["payload"] = view::payload::show(&pool.schedule_payload(&name).await?);
        context.record(&schedule, FIELDS)
    }
}

impl Trigger {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let schedule = lookup::schedule(&pool, &self.tenant, &self.name).await?;
        let id = pool.for_tenant(&schedule.tenant).trigger(&schedule.name).await?.id();
        context.line(&json!({ "id": id }), &id)
    }
}
