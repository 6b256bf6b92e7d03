//! `ponos signal`.

use ponos::pool::{CheckpointKind, CheckpointState};
use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::terminal;
use crate::view::payload;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos signal orders order-7 approval '{\"approved\": true}'")]
pub(crate) struct Signal {
    /// The name of the pool
    pool: String,
    /// The full id of the task, or the one that your program gave it
    id: String,
    /// The name that its handler waits for
    name: String,
    /// The value, in the codec of the pool; "-" reads it from standard input
    #[arg(default_value = "", hide_default_value = true)]
    value: String,
}

impl Signal {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let codec = pool.info().await?.codec;
        let value = payload::checked(&codec, terminal::payload(&codec, &self.value)?)?;
        let task = lookup::task(&pool, &self.id).await?;
        task.signal(&self.name, value).await?;
        // A name with a typing mistake is accepted too, because a signal may come before its wait.
        if let Ok(checkpoints) = task.checkpoints().await
            && let Some(other) = checkpoints
                .iter()
                .find(|it| it.kind == CheckpointKind::Signal && it.state == CheckpointState::Pending)
        {
            terminal::note(&format!("the task still waits for the signal {:?}", other.name));
        }
        context.line(
            &json!({ "id": task.id(), "signal": self.name }),
            &format!("sent {:?} to {}", self.name, task.id()),
        )
    }
}
