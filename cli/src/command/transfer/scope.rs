//! Export and import of one scope, with progress and a summary.

use std::error::Error;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

use parking_lot::Mutex;
use ponos::{ErrorKind, ImportOptions, ObjectInfo, Transfer};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::progress::Progress;
use crate::terminal::table::counted;

#[boxed]
pub(super) async fn export_file(context: &Context, scope: &str, path: &Path) -> Outcome<Transfer> {
    let scope = context.client().await?.scope(scope);
    let progress = Mutex::new(Progress::new("bytes"));
    scope.export_file(path, &|bytes| progress.lock().set(bytes, 0)).await.map_err(|error| {
        let is_of_file = error.kind() == ErrorKind::Invalid
            && error.source().is_some_and(|source| source.is::<io::Error>());
        if is_of_file { Failure::Failed(error.message().to_owned()) } else { error.into() }
    })
}

#[boxed]
pub(super) async fn import_file(
    context: &Context,
    scope: &str,
    path: &Path,
    options: ImportOptions,
) -> Outcome<Transfer> {
    // Opened first, so that a mistyped name leaves no empty SQLite file behind.
    let file = (path != Path::new("-")).then(|| File::open(path)).transpose();
    let file = file.map_err(|error| unusable(path, &error))?;
    let scope = context.connect(true).await?.scope(scope);
    Ok(match file {
        Some(file) => scope.import(&mut Metered::new(&file, file.metadata()?.len()), options).await?,
        None => scope.import(&mut Metered::new(io::stdin(), 0), options).await?,
    })
}

pub(super) fn refuse_changes(done: &Transfer) -> Outcome {
    if done.changed.is_empty() {
        return Ok(());
    }
    let changed: Vec<_> =
        done.changed.iter().map(|object| format!("the {} {:?}", object.kind.as_str(), object.name)).collect();
    Err(Failure::Failed(format!(
        "{} changed meanwhile, so the export may be inconsistent: stop the writers, and export again",
        changed.join(", ")
    )))
}

pub(super) fn summary(verb: &str, done: &Transfer) -> String {
    let counts = [
        (done.objects.len() as u64, "object"),
        (done.bytes, "byte"),
        (done.keys, "key"),
        (done.events, "event"),
        (done.tasks, "task"),
    ];
    let [objects, bytes, keys, events, tasks] = counts.map(|(count, noun)| counted(count, noun));
    format!("{verb} {objects}, {bytes}: {keys}, {events}, {tasks}")
}

pub(super) fn report(context: &Context, verb: &str, done: &Transfer) -> Outcome {
    let named = |object: &ObjectInfo| json!({ "type": object.kind.as_str(), "scope": object.scope, "name": object.name });
    let view = json!({
        "objects": done.objects.iter().map(named).collect::<Value>(),
        "changed": done.changed.iter().map(named).collect::<Value>(),
        "bytes": done.bytes,
        "keys": done.keys,
        "events": done.events,
        "tasks": done.tasks,
    });
    context.line(&view, &summary(verb, done))
}

pub(super) fn unusable(file: &Path, error: &io::Error) -> Failure {
    Failure::Failed(format!("{}: {error}", file.display()))
}

/// A file with a progress bar.
pub(super) struct Metered<F> {
    file: F,
    done: u64,
    total: u64,
    progress: Progress,
}

impl<F> Metered<F> {
    pub(super) fn new(file: F, total: u64) -> Self {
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
