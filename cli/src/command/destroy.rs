//! `ponos destroy`.

use ponos::ObjectKind;
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::ls::contents;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::survey::survey;
use crate::terminal::confirm::Confirm;

#[derive(clap::Args)]
pub(crate) struct Destroy {
    /// The type of the object
    #[arg(value_name = "TYPE", value_parser = ["map", "stream", "pool"])]
    kind: String,
    /// Its name
    name: String,
    /// Also if it has workers or consumers, which then create it again
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    confirm: Confirm,
}

impl Destroy {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let Self { kind, name, force, confirm } = self;
        // It is not opened, so that one which cannot be read can be destroyed.
        let object = context.find(&kind, &name).await?;
        let client = context.client().await?;
        let survey = survey(client, std::slice::from_ref(&object), None).await?;
        let summary = survey.summaries.first().unwrap_or(&Value::Null);
        let groups = summary["groups"].as_array().into_iter().flatten();
        let mut users = groups.map(|group| &group["consumers"]).chain([&summary["workers"]]);
        if !force && users.any(|count| count.as_u64() > Some(0)) {
            let message =
                format!("stop the workers or consumers of the {kind} first: they would create it again");
            return Err(Failure::Failed(message));
        }
        let contents = Some(contents(summary)).filter(|contents| !contents.is_empty());
        let contents = contents.map(|contents| format!(", with {contents}")).unwrap_or_default();
        let change = format!("destroy the {kind} {name:?} of the scope {:?}{contents}", object.scope);
        if !context.agrees(&confirm, &change)? {
            return Ok(());
        }
        let scope = client.scope(&object.scope);
        let existed = match object.kind {
            ObjectKind::Pool => scope.destroy_pool(&name).await?,
            ObjectKind::Stream => scope.destroy_stream(&name).await?,
            _ => scope.destroy_map(&name).await?,
        };
        let text = if existed {
            format!("destroyed the {kind} {name:?}")
        } else {
            format!("the {kind} {name:?} was gone already")
        };
        context.line(&json!({ "destroyed": existed }), &text)
    }
}
