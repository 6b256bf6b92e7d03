//! `ponos sql`.

use crate::context::Context;
use crate::failure::Outcome;
use crate::terminal;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos sql | psql \"$DATABASE_URL\"")]
pub(crate) struct Sql {
    /// The name of the schema [default: that of the URL, or ponos]
    #[arg(long)]
    schema: Option<String>,
}

impl Sql {
    pub(super) fn run(self, context: &Context) -> Outcome {
        let of_url = context
            .url()
            .ok()
            .and_then(|url| url.split(['?', '&']).skip(1).find_map(|part| part.strip_prefix("schema=")));
        terminal::print(ponos::postgres_schema(self.schema.as_deref().or(of_url))?.trim_end())
    }
}
