//! `ponos export --all` and `ponos import --all`: a folder with an export of each scope.
//!
//! Its index is written last, so a folder without one is incomplete.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

use ponos::{ErrorKind, ImportOptions, ObjectInfo, ObjectKind, Transfer};
use ponos_macros::boxed;
use serde::Deserialize;
use serde_json::{Value, json};

use super::scope::{export_file, import_file, refuse_changes, report, unusable};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal;
use crate::terminal::table::counted;

const INDEX: &str = "scopes.json";

#[boxed]
pub(super) async fn export(context: &Context, folder: &Path) -> Outcome {
    let listing = context.client().await?.objects().await?;
    let scopes: BTreeSet<&str> = listing.objects.iter().map(|object| &*object.scope).collect();
    if scopes.is_empty() && listing.unreachable.is_empty() {
        let message = "there are no maps, streams or pools; does the URL have the database and prefix of your programs?";
        return Err(ponos::Error::not_found(message).into());
    }
    fs::create_dir_all(folder).map_err(|error| unusable(folder, &error))?;
    if fs::read_dir(folder)?.next().is_some() {
        return Err(Failure::Failed(format!("{} is not empty: choose a new folder", folder.display())));
    }
    let mut missing: Vec<String> =
        listing.unreachable.iter().map(|shard| format!("the shard {shard}")).collect();
    let mut files = BTreeMap::new();
    let mut total = Transfer::default();
    for (number, scope) in (1..).zip(scopes) {
        let file = file_name(number, scope);
        match export_file(context, scope, &folder.join(&file)).await {
            Ok(done) => {
                missing.extend(pools_without_directory(&listing.objects, scope, &done));
                add(&mut total, done);
                files.insert(scope, file);
            }
            Err(failure) => missing.push(left_out(scope, &failure)),
        }
    }
    let mut index = File::create_new(folder.join(INDEX))?;
    index.write_all(format!("{:#}\n", json!({ "scopes": files, "missing": missing })).as_bytes())?;
    index.sync_all()?;
    report(context, "exported", &total)?;
    if !missing.is_empty() {
        return Err(Failure::Failed(format!("the export lacks {}", missing.join(", "))));
    }
    refuse_changes(&total)
}

#[boxed]
pub(super) async fn import(context: &Context, folder: &Path, options: ImportOptions) -> Outcome {
    let (files, missing) = read_index(folder)?;
    if !missing.is_empty() && !options.force {
        let lacking = missing.join(", ");
        return Err(Failure::usage(format!(
            "the export lacks {lacking}: export again, or import the rest with --force"
        )));
    }
    context.connect(true).await?;
    let mut failed = 0;
    let mut occupied = 0;
    let mut total = Transfer::default();
    for (scope, file) in &files {
        match import_file(context, scope, &folder.join(file), options.clone()).await {
            Ok(done) => add(&mut total, done),
            Err(failure) => {
                left_out(scope, &failure);
                failed += 1;
                occupied +=
                    u64::from(matches!(failure, Failure::Api(error) if error.kind() == ErrorKind::Conflict));
            }
        }
    }
    report(context, "imported", &total)?;
    if failed > 0 {
        let message = format!("left out: {}, of which {occupied} had data already", counted(failed, "scope"));
        return Err(Failure::Failed(message));
    }
    Ok(())
}

/// Such a pool is listed by its parts, but the export of its scope cannot find those.
fn pools_without_directory(listed: &[ObjectInfo], scope: &str, done: &Transfer) -> Vec<String> {
    let pools = listed.iter().filter(|object| object.kind == ObjectKind::Pool && object.scope == scope);
    let lacking = pools.filter(|pool| !done.objects.contains(pool));
    lacking.map(|pool| format!("the pool {:?} of the scope {scope:?}", pool.name)).collect()
}

/// The file of each scope, and what the export lacks.
fn read_index(folder: &Path) -> Outcome<(BTreeMap<String, String>, Vec<String>)> {
    let path = folder.join(INDEX);
    let bytes = fs::read(&path).map_err(|error| {
        Failure::usage(format!("{} is no complete export of all scopes: {INDEX}: {error}", folder.display()))
    })?;
    let damaged =
        |why: &dyn std::fmt::Display| Failure::usage(format!("{} is damaged: {why}", path.display()));
    let index: Value =
        serde_json::from_slice(&ponos::decode_text(&bytes)).map_err(|error| damaged(&error))?;
    let files = BTreeMap::<String, String>::deserialize(&index["scopes"]).map_err(|error| damaged(&error))?;
    if files.values().any(|file| file.contains('/')) {
        return Err(damaged(&"it names a file outside its folder"));
    }
    Ok((files, Vec::deserialize(&index["missing"]).map_err(|error| damaged(&error))?))
}

/// A scope may have any name, and some file systems ignore case. So only the number tells files apart.
fn file_name(number: u64, scope: &str) -> String {
    let safe = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
    format!("{number}-{}.ponos", scope.chars().take(60).map(safe).collect::<String>())
}

/// Says why a scope is left out, and returns its description.
fn left_out(scope: &str, failure: &Failure) -> String {
    let described = format!("the scope {scope:?}");
    terminal::note(&format!("{described} is left out: {}", failure.message().unwrap_or_default()));
    described
}

fn add(total: &mut Transfer, done: Transfer) {
    total.objects.extend(done.objects);
    total.changed.extend(done.changed);
    total.bytes += done.bytes;
    total.keys += done.keys;
    total.events += done.events;
    total.tasks += done.tasks;
}
