//! `ponos pause` and `resume`.

use ponos_macros::boxed;
use serde_json::json;

use super::subject::Subject;
use crate::context::Context;
use crate::failure::Outcome;
use crate::{terminal, view};

#[derive(clap::Args)]
pub(crate) struct Pause {
    /// The name of the pool
    pool: String,
    #[command(flatten)]
    subject: Subject,
}

impl Pause {
    #[boxed]
    pub(super) async fn run(self, context: &Context, paused: bool) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let whose = self.subject.checked(&pool).await?;
        let was_paused = pool.limits().await?.iter().any(|limit| limit.paused && limit.whose == whose);
        if paused {
            pool.pause(&whose).await?;
        } else {
            pool.resume(&whose).await?;
        }
        let named = |whose| {
            let (of, name) = view::pool::subject(whose);
            format!("the {of} {:?}", name.unwrap_or(&self.pool))
        };
        let (of, name) = view::pool::subject(&whose);
        let verb = if paused { "paused" } else { "resumed" };
        let changed = was_paused != paused;
        let text = match changed {
            true => format!("{verb} {}", named(&whose)),
            false => format!("{} was {}: nothing has changed", named(&whose), pause_state(paused)),
        };
        context.line(&json!({ "of": of, "name": name, "paused": paused, "changed": changed }), &text)?;
        let limits = if paused { Vec::new() } else { pool.limits().await? };
        for limit in limits.iter().filter(|limit| limit.paused) {
            terminal::note(&format!("{} is still paused", named(&limit.whose)));
        }
        Ok(())
    }
}

/// The state that makes a pause or a resume needless.
pub(super) const fn pause_state(paused: bool) -> &'static str {
    if paused { "paused already" } else { "not paused" }
}
