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
        context.line(
            &json!({ "of": of, "name": name, "paused": paused }),
            &format!("{verb} {}", named(&whose)),
        )?;
        let limits = if paused { Vec::new() } else { pool.limits().await? };
        for limit in limits.iter().filter(|limit| limit.paused) {
            terminal::note(&format!("{} is still paused", named(&limit.whose)));
        }
        Ok(())
    }
}
