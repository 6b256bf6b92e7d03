//! `ponos ring`. It connects as a client, so no data moves.

use std::path::PathBuf;

use ponos_macros::boxed;
use serde_json::{Value, json};

use super::transfer;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::confirm::Confirm;
use crate::{terminal, view};

#[derive(clap::Subcommand)]
#[command(after_help = "The URL names any member: --url 'ring://10.0.0.5:7400/shop?secret=…'")]
pub(crate) enum Ring {
    /// Show the members and hand-overs; fail if the ring waits for silent members or cannot serve
    Status {
        /// Show the owners of all partitions, not only of those that are handed over
        #[arg(long)]
        layout: bool,
    },
    /// Go on without members whose processes have ended; keys that only they had are lost
    DeclareLost {
        /// Their addresses
        #[arg(required = true)]
        members: Vec<String>,
        #[command(flatten)]
        confirm: Confirm,
    },
    /// Write the keys of all stores to a file, with their deadlines
    Export {
        /// A new file; "-" is standard output
        file: PathBuf,
    },
    /// Write the keys of an export that the ring lacks; those that it has stay as they are
    Import {
        /// An export; "-" is standard input
        file: PathBuf,
    },
}

impl Ring {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let ring = crate::ring_client::connect_soon(context.url()?).await?;
        let outcome = match self {
            Self::Status { layout } => status(context, &ring, layout).await,
            Self::DeclareLost { members, confirm } => declare_lost(context, &ring, &members, &confirm).await,
            Self::Export { file } => transfer::ring::export(context, &ring, &file).await,
            Self::Import { file } => transfer::ring::import(context, &ring, &file).await,
        };
        ring.close().await;
        outcome
    }
}

#[boxed]
async fn status(context: &Context, ring: &ponos::ring::Ring, whole_layout: bool) -> Outcome {
    let status = crate::sidecar::status(ring).await?;
    let partitions: Vec<Value> = ring
        .layout()?
        .iter()
        .filter(|owners| whole_layout || !owners.previous.is_empty())
        .map(view::ring::partition)
        .collect();
    let state = match (view::ring::has_majority(&status) && status.waiting_for.is_empty(), status.ready) {
        (false, _) => "blocked",
        (true, false) => "serving, not ready",
        (true, true) => "ready",
    };
    let view = view::merged(view::ring::status(&status), json!({ "state": state, "partitions": partitions }));
    context.record(&view, &["state", "waiting_for", "problems", "protocol", "began_at"])?;
    let members: Vec<Value> = status.members.iter().map(view::ring::member).collect();
    let tables: [(_, &[&str]); 2] = [
        (members, &["address", "state", "partitions", "keys", "bytes", "hints", "incoming", "outgoing"]),
        (partitions, &["partition", "owners", "previous?"]),
    ];
    for (rows, columns) in tables.iter().filter(|(rows, _)| !context.json && !rows.is_empty()) {
        terminal::print(&format!("\n{}", terminal::table::rows(rows, columns)))?;
    }
    if state == "blocked" {
        let cure = if status.problems.is_empty() {
            "restart them, or run `ponos ring declare-lost`"
        } else {
            "its problems say what to do"
        };
        return Err(Failure::Failed(format!("the ring needs its silent members: {cure}")));
    }
    Ok(())
}

async fn declare_lost(
    context: &Context,
    ring: &ponos::ring::Ring,
    members: &[String],
    confirm: &Confirm,
) -> Outcome {
    let named = members.join(", ");
    let known = ring.status().await?.members;
    if let Some(living) = known.iter().find(|member| member.live && members.contains(&member.address)) {
        return Err(Failure::usage(format!("{} still sends heartbeats: stop it first", living.address)));
    }
    if !context.agrees(
        confirm,
        &format!(
            "give up {named} and the keys that only they have (be sure that their processes have ended)"
        ),
    )? {
        return Ok(());
    }
    ring.declare_lost(members).await?;
    context.line(&json!({ "lost": members }), &format!("the ring goes on without {named}"))
}
