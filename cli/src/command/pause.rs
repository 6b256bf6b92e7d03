//! `ponos pause` and `resume`.

use ponos::Pool;
use ponos::pool::Whose;
use ponos_macros::boxed;
use serde_json::json;

use super::subject::Subject;
use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::limit::would_change;
use crate::pool::queue::Queue;
use crate::{terminal, view};

#[derive(clap::Args)]
pub(crate) struct Pause {
    /// The name of the pool
    pool: String,
    /// All kinds of a queue of Django or Celery, instead of the whole pool
    #[arg(long, conflicts_with_all = ["kind", "tenant"])]
    queue: Option<String>,
    #[command(flatten)]
    subject: Subject,
}

impl Pause {
    #[boxed]
    pub(super) async fn run(self, context: &Context, paused: bool) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let named = |(of, name): (&str, Option<&str>)| format!("the {of} {:?}", name.unwrap_or(&self.pool));
        let whose = self.subject.checked(&pool).await?;
        let ((of, name), changed) = match self.queue.as_deref() {
            Some(name) => {
                (("queue", Some(name)), Queue::named(&pool, name).await?.set_paused(&pool, paused).await?)
            }
            None => (view::pool::subject(&whose), set_paused(&pool, &whose, paused).await?),
        };
        let verb = if paused { "paused" } else { "resumed" };
        let text = match changed {
            true => format!("{verb} {}", named((of, name))),
            false => format!("{} was {}: nothing has changed", named((of, name)), pause_state(paused)),
        };
        context.line(&json!({ "of": of, "name": name, "paused": paused, "changed": changed }), &text)?;
        let limits = if paused { Vec::new() } else { pool.limits().await? };
        for limit in limits.iter().filter(|limit| limit.paused) {
            terminal::note(&format!("{} is still paused", named(view::pool::subject(&limit.whose))));
        }
        Ok(())
    }
}

/// Returns whether that has changed something.
async fn set_paused(pool: &Pool, whose: &Whose, paused: bool) -> Outcome<bool> {
    let changes = would_change(&pool.limits().await?, whose, paused);
    if paused {
        pool.pause(whose).await?;
    } else {
        pool.resume(whose).await?;
    }
    Ok(changes)
}

/// The state that makes a pause or a resume needless.
pub(super) const fn pause_state(paused: bool) -> &'static str {
    if paused { "paused already" } else { "not paused" }
}
