//! `ponos ls`.

use ponos_macros::boxed;
use serde_json::Value;

use crate::context::Context;
use crate::failure::Outcome;
use crate::survey::{AT_ONCE, survey};
use crate::terminal::progress::Progress;
use crate::terminal::table::counted;

#[derive(clap::Args)]
pub(crate) struct Ls {
    /// Only objects of this type
    #[arg(long = "type", value_name = "TYPE", value_parser = ["map", "stream", "pool"])]
    kind: Option<String>,
}

impl Ls {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let ponos::Listing { mut objects, unreachable, .. } = context.listing().await?;
        objects.retain(|object| self.kind.as_ref().is_none_or(|kind| kind == object.kind.as_str()));
        let (mut rows, mut progress) = (Vec::new(), Progress::new("reading"));
        for some in objects.chunks(AT_ONCE) {
            rows.extend(survey(context.client().await?, some, None).await?.summaries);
            progress.set(rows.len() as u64, objects.len() as u64);
        }
        drop(progress);
        if !context.json {
            rows.iter_mut().for_each(|row| row["contents"] = contents(row).into());
        }
        let none = "there are no maps, streams or pools; does the URL have the database and prefix of your programs?";
        context.table(&rows, &["type", "scope", "name", "codec", "contents", "paused?", "error?"], none)?;
        if unreachable.is_empty() || context.scope.is_some() {
            return Ok(());
        }
        Err(ponos::Error::unavailable("the list is incomplete").into())
    }
}

pub(super) fn contents(summary: &Value) -> String {
    let states = ["queued", "delayed", "running", "waiting", "retrying", "parked", "dead"].map(|state| {
        summary[state].as_u64().filter(|tasks| *tasks > 0).map(|tasks| format!("{tasks} {state}"))
    });
    let things =
        ["worker", "key", "event"].map(|noun| Some(counted(summary[format!("{noun}s")].as_u64()?, noun)));
    let groups = summary["groups"].as_array().map(|groups| counted(groups.len() as u64, "group"));
    states.into_iter().chain(things).chain([groups]).flatten().collect::<Vec<_>>().join(", ")
}
