//! `ponos ring export` and `ponos ring import`.

use std::fs::{self, File};
use std::io::{self, IsTerminal, Seek};
use std::path::Path;

use ponos::ring::{Ring, RingTransfer};
use ponos_macros::boxed;
use serde_json::json;

use super::scope::{Metered, unusable};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal;
use crate::terminal::table::counted;

#[boxed]
pub(in crate::command) async fn export(context: &Context, ring: &Ring, path: &Path) -> Outcome {
    let summary = |done: RingTransfer| format!("exported {}", counted(done.keys, "key"));
    if path == Path::new("-") {
        if io::stdout().is_terminal() {
            return Err(Failure::usage("an export is binary: send it to a file or a pipe"));
        }
        terminal::note(&summary(ring.export(&mut Metered::new(io::stdout(), 0)).await?));
        return Ok(());
    }
    let file = File::create_new(path).map_err(|error| unusable(path, &error))?;
    let written = async {
        let done = ring.export(&mut Metered::new(&file, 0)).await?;
        file.sync_all().map(|()| done).map_err(|error| unusable(path, &error))
    };
    let done = written.await.inspect_err(|_| drop(fs::remove_file(path)))?;
    context.line(&json!({ "keys": done.keys }), &summary(done))
}

#[boxed]
pub(in crate::command) async fn import(context: &Context, ring: &Ring, path: &Path) -> Outcome {
    let done = if path == Path::new("-") {
        ring.import(&mut Metered::new(io::stdin(), 0)).await?
    } else {
        let mut file = File::open(path).map_err(|error| unusable(path, &error))?;
        let found = file.metadata()?;
        // A pipe can be read only once.
        if found.is_file() {
            Ring::check_export(&mut file)?;
            file.rewind()?;
        }
        ring.import(&mut Metered::new(file, found.len())).await?
    };
    let RingTransfer { keys, present, expired, .. } = done;
    context.line(
        &json!({ "keys": keys, "present": present, "expired": expired }),
        &format!(
            "imported {}; {present} were in the ring already, and {expired} had expired",
            counted(keys, "key")
        ),
    )
}
