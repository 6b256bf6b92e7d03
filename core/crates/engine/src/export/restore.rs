//! The import of a file into a scope, and into the scopes of its parts.

use std::io::Read;

use ponos_model::error::{Error, Result, quoted};
use ponos_model::parts;

use super::archive::{Archive, Frame};
use super::contents::{Contents, Tally};
use super::owners;
use super::pools::Pools;
use super::scopes::Scopes;
use super::staging::Staging;
use crate::{ImportOptions, ObjectInfo, Transfer};

/// See [`Engine::import`](crate::Engine::import). `now` is the engine's time.
pub async fn restore(
    engine: &dyn Scopes,
    scope: &str,
    file: &mut (dyn Read + Send),
    options: &ImportOptions,
    now: u64,
) -> Result<Transfer> {
    parts::check(scope, options.parts.unwrap_or(1))?;
    if options.spread_tenants && options.parts.is_none() {
        return Err(Error::invalid("spread_tenants needs the option parts"));
    }
    let archive = Archive::open(file)?;
    let mut staging = Staging::begin(engine, scope).await?;
    let imported = match stage(archive, &mut staging, options, now).await {
        Ok(summary) => staging.commit().await.map(|objects| Transfer { objects, ..summary }),
        Err(error) => Err(error.with_maybe_applied(false)),
    };
    if imported.is_err() {
        staging.discard().await;
    }
    imported
}

/// Returns the summary of the file, without its objects.
async fn stage(
    mut archive: Archive<impl Read>,
    staging: &mut Staging<'_>,
    options: &ImportOptions,
    now: u64,
) -> Result<Transfer> {
    let mut contents = Contents::default();
    let mut tally = Tally::default();
    let mut pools = Pools::default();
    let mut part = None;
    let changed = loop {
        match archive.next_frame()? {
            Frame::Page(page, ttl) => {
                tally.add(&page, &mut contents);
                let is_held_back = options.parts.is_some() && pools.take(part, &page);
                if !is_held_back {
                    staging.stage(part, page, ttl).await?;
                }
            }
            Frame::Part(next) => {
                part = Some(next);
                tally = Tally::default();
                // A part without pages has to be empty too, or the directory would adopt what is there.
                staging.target(part).await?;
            }
            Frame::End(changed) => break owners(staging.scope, changed.iter()),
        }
        // A backend in memory never waits.
        tokio::task::yield_now().await;
    };
    check_unchanged(&changed, options)?;
    if let Some(count) = options.parts {
        for (part, page) in pools.repartition(count, options.spread_tenants, now)? {
            staging.stage(part, page, 0).await?;
            tokio::task::yield_now().await;
        }
    }
    Ok(contents.summary(Vec::new(), archive.bytes, changed))
}

/// Refuses an export whose objects changed while it was written, unless the import is forced.
fn check_unchanged(changed: &[ObjectInfo], options: &ImportOptions) -> Result<()> {
    let Some(object) = changed.first().filter(|_| !options.force) else { return Ok(()) };
    Err(Error::invalid(format!(
        "the {} {} changed during the export, so its copy may be inconsistent: stop its writers and export again, or import with force",
        object.kind.as_str(),
        quoted(&object.name)
    )))
}
