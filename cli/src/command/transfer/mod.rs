//! `ponos export`, `ponos import` and `ponos backup`.

mod all;
pub(super) mod ring;
mod scope;

use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

use ponos::ImportOptions;
use ponos_macros::boxed;
use serde_json::json;

use self::scope::{Metered, export_file, import_file, refuse_changes, report, summary};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal;

#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  ponos export shop - | ponos import shop - --url redis://new-server\n  ponos export --all backup"
)]
pub(crate) struct Export {
    /// The scope; stop its writers first
    #[arg(value_name = "SCOPE", required_unless_present = "all")]
    name: Option<String>,
    /// A new file; "-" is standard output
    #[arg(required_unless_present = "all")]
    file: Option<PathBuf>,
    /// Export all scopes, to a new or empty folder
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["name", "file", "scope"])]
    all: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(crate) struct Import {
    /// An empty scope, of any name
    #[arg(value_name = "SCOPE", required_unless_present = "all")]
    name: Option<String>,
    /// An export; "-" is standard input
    #[arg(required_unless_present = "all")]
    file: Option<PathBuf>,
    /// Import all scopes of a folder that "export --all" has written
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["name", "file", "scope"])]
    all: Option<PathBuf>,
    /// Import also if objects changed during the export, or it lacks scopes
    #[arg(long)]
    force: bool,
    /// Give each pool in the file this many parts; streams keep theirs
    #[arg(long, value_name = "N", conflicts_with = "all")]
    parts: Option<usize>,
    /// With --parts: spread the tasks of each tenant by key
    #[arg(long, requires = "parts", conflicts_with = "all")]
    spread_tenants: bool,
}

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos backup monday.db --url sqlite://ponos.db")]
pub(crate) struct Backup {
    /// A new file
    file: PathBuf,
}

impl Backup {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        context.client().await?.backup(&self.file).await?;
        let bytes = self.file.metadata().map_or(0, |file| file.len());
        context.table(
            &[json!({ "file": self.file.to_string_lossy(), "bytes": bytes })],
            &["file", "bytes"],
            "",
        )
    }
}

impl Export {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let Some((scope, file)) = self.name.zip(self.file) else {
            return all::export(context, &self.all.unwrap_or_default()).await;
        };
        let done = if file != Path::new("-") {
            let done = export_file(context, &scope, &file).await?;
            report(context, "exported", &done)?;
            done
        } else if io::stdout().is_terminal() {
            return Err(Failure::usage("an export is binary: send it to a file or a pipe"));
        } else {
            let done =
                context.client().await?.scope(&scope).export(&mut Metered::new(io::stdout(), 0)).await?;
            terminal::note(&summary("exported", &done));
            done
        };
        refuse_changes(&done)
    }
}

impl Import {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let mut options = ImportOptions::default();
        options.force = self.force;
        options.parts = self.parts;
        options.spread_tenants = self.spread_tenants;
        let Some((scope, file)) = self.name.zip(self.file) else {
            return all::import(context, &self.all.unwrap_or_default(), options).await;
        };
        report(context, "imported", &import_file(context, &scope, &file, options).await?)
    }
}
