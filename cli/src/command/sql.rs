//! `ponos sql`.

use crate::failure::Outcome;
use crate::terminal;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos sql | psql \"$DATABASE_URL\"")]
pub(crate) struct Sql {
    /// The name of the schema, as in the URL [default: ponos]
    #[arg(long)]
    schema: Option<String>,
}

impl Sql {
    pub(super) fn run(self) -> Outcome {
        terminal::print(ponos::postgres_schema(self.schema.as_deref())?.trim_end())
    }
}
