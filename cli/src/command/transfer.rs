//! `ponos export` and `ponos import`.

use std::fs::File;
use std::io::{self, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};

use ponos::{ImportOptions, ObjectInfo, Transfer};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::progress::Progress;
use crate::terminal::table::counted;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos export shop - | ponos import shop - --url redis://new-server")]
pub(crate) struct Export {
    /// The scope; stop its writers first
    #[arg(value_name = "SCOPE")]
    name: String,
    /// A new file; "-" is standard output
    file: PathBuf,
}

#[derive(clap::Args)]
pub(crate) struct Import {
    /// An empty scope, of any name
    #[arg(value_name = "SCOPE")]
    name: String,
    /// An export; "-" is standard input
    file: PathBuf,
    /// Import also if objects changed during the export
    #[arg(long)]
    force: bool,
}

impl Export {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let scope = context.client().await?.scope(&self.name);
        let done = if self.file != Path::new("-") {
            let file = File::create_new(&self.file).map_err(|error| unusable(&self.file, &error))?;
            let done = scope.export(&mut Metered::new(&file, 0)).await;
            let done = done.inspect_err(|_| drop(std::fs::remove_file(&self.file)))?;
            file.sync_all()?;
            report(context, "exported", &done)?;
            done
        } else if io::stdout().is_terminal() {
            return Err(Failure::usage("an export is binary: send it to a file or a pipe"));
        } else {
            scope.export(&mut Metered::new(io::stdout(), 0)).await?
        };
        let changed: Vec<_> = done
            .changed
            .iter()
            .map(|object| format!("the {} {:?}", object.kind.as_str(), object.name))
            .collect();
        if changed.is_empty() {
            return Ok(());
        }
        Err(Failure::Failed(format!(
            "{} changed meanwhile, so the export may be inconsistent: stop the writers, and export again",
            changed.join(", ")
        )))
    }
}

impl Import {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let (scope, mut options) = (context.client().await?.scope(&self.name), ImportOptions::default());
        options.force = self.force;
        let done = if self.file == Path::new("-") {
            scope.import(&mut Metered::new(io::stdin(), 0), options).await?
        } else {
            let file = File::open(&self.file).map_err(|error| unusable(&self.file, &error))?;
            scope.import(&mut Metered::new(&file, file.metadata()?.len()), options).await?
        };
        report(context, "imported", &done)
    }
}

fn report(context: &Context, verb: &str, done: &Transfer) -> Outcome {
    let names = |objects: &[ObjectInfo]| {
        objects
            .iter()
            .map(|object| json!({ "type": object.kind.as_str(), "name": object.name }))
            .collect::<Value>()
    };
    let view =
        json!({ "objects": names(&done.objects), "bytes": done.bytes, "changed": names(&done.changed) });
    context.line(
        &view,
        &format!("{verb} {}, {}", counted(done.objects.len() as u64, "object"), counted(done.bytes, "byte")),
    )
}

fn unusable(file: &Path, error: &io::Error) -> Failure {
    Failure::Failed(format!("{}: {error}", file.display()))
}

/// A file with a progress bar.
struct Metered<F> {
    file: F,
    done: u64,
    total: u64,
    progress: Progress,
}

impl<F> Metered<F> {
    fn new(file: F, total: u64) -> Self {
        Self { file, done: 0, total, progress: Progress::new("bytes") }
    }

    fn count(&mut self, bytes: usize) {
        self.done += bytes as u64;
        self.progress.set(self.done, self.total);
    }
}

impl<F: Read> Read for Metered<F> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read(buffer).inspect(|bytes| self.count(*bytes))
    }
}

impl<F: Write> Write for Metered<F> {
    fn write(&mut self, buffer: &[u8]) -> io::Result<usize> {
        self.file.write(buffer).inspect(|bytes| self.count(*bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
