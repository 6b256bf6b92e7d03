//! The export of a scope, with the parts of its pools and streams.

use std::collections::BTreeMap;
use std::io::Write;

use ponos_model::error::{Error, Result, quoted};
use ponos_model::parts::{Part, copy_scope};
use ponos_model::{format, stream};
use ponos_pool_model::pool::records::Header;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{self, keys};
use ponos_store::records::batch::STREAM_HEAD;

use super::archive::{Archive, Version};
use super::contents::Contents;
use super::owners;
use super::scopes::{Output, Scopes, Source};
use crate::{ObjectInfo, ObjectKind, Transfer};

/// See [`Engine::export`](crate::Engine::export).
pub async fn save(
    engine: &dyn Scopes,
    scope: &str,
    has_shards: bool,
    file: &mut (dyn Write + Send),
) -> Result<Transfer> {
    let mut own = engine.begin_export(scope.to_owned()).await?;
    let objects = own.objects();
    if objects.is_empty() {
        return Err(Error::not_found("the scope has no map, stream or pool"));
    }
    let mut parts = begin_parts(engine, scope, has_shards, &*own).await?;
    let version = if parts.is_empty() { Version::OneScope } else { Version::WithParts };
    let mut output = Output { archive: Archive::create(file, version)?, contents: Contents::default() };
    own.copy(&mut output).await?;
    for (part, source) in &mut parts {
        output.archive.write_part(*part)?;
        source.copy(&mut output).await.map_err(|error| part.explain(error))?;
    }
    // Only now, because a handler in a later part may have added a task to one that was already copied.
    let mut changed_keys = own.changed_keys().await?;
    for (part, source) in &parts {
        changed_keys.extend(source.changed_keys().await.map_err(|error| part.explain(error))?);
    }
    let changed = owners(scope, changed_keys.iter());
    output.archive.write_end(changed_keys.into_iter())?;
    Ok(output.contents.summary(objects, output.archive.bytes, changed))
}

/// Objects with the same number of parts share the scopes of those.
async fn begin_parts<'a>(
    engine: &'a dyn Scopes,
    scope: &str,
    has_shards: bool,
    own: &dyn Source,
) -> Result<Vec<(Part, Box<dyn Source + 'a>)>> {
    let mut by_count = BTreeMap::<usize, Vec<ObjectInfo>>::new();
    for object in own.objects() {
        if let Some(count) = count_parts(own, &object).await? {
            by_count.entry(count).or_default().push(object);
        }
    }
    let mut parts = Vec::new();
    for (count, directories) in by_count {
        let first = parts.len();
        let mut listings = Vec::new();
        for part in Part::all(count) {
            let source = engine.begin_export(part.scope(scope)).await.map_err(|error| part.explain(error))?;
            listings.push(source.objects());
            parts.push((part, source));
        }
        for object in &directories {
            let Some(absent) = first_absent_part(object, &listings) else { continue };
            let siblings = &parts[first..];
            let was_lost = match object.kind {
                ObjectKind::Pool => was_created(engine, scope, &object.name, siblings).await?,
                // A stream has all its parts before its first write. Without shards, a publish by SQL creates only one.
                _ => has_shards && siblings.iter().any(|(_, part)| part.has_used_stream(&object.name)),
            };
            if was_lost {
                return Err(lost_part(object, absent));
            }
        }
    }
    Ok(parts)
}

/// Whether all parts of a pool have existed: see [`pool::parts::was_created`].
async fn was_created(
    engine: &dyn Scopes,
    scope: &str,
    name: &str,
    parts: &[(Part, Box<dyn Source + '_>)],
) -> Result<bool> {
    let copies = engine.begin_export(copy_scope(scope)).await?;
    let has_copy = copies.pool_record(name, keys::HEADER).await?.is_some();
    let mut headers = Vec::new();
    for (_, source) in parts {
        headers.extend(source.pool_record(name, keys::HEADER).await?.and_then(Header::decode));
    }
    Ok(pool::parts::was_created(has_copy, &headers))
}

/// `listings` has the objects in the scope of each part.
fn first_absent_part(object: &ObjectInfo, listings: &[Vec<ObjectInfo>]) -> Option<Part> {
    let is_it = |other: &ObjectInfo| other.kind == object.kind && other.name == object.name;
    let index = listings.iter().position(|listing| !listing.iter().any(is_it))?;
    Some(Part { index, count: listings.len() })
}

fn lost_part(object: &ObjectInfo, part: Part) -> Error {
    let (kind, contents) =
        if object.kind == ObjectKind::Pool { ("pool", "tasks") } else { ("stream", "events") };
    Error::not_found(format!(
        "{part} of the {kind} {} is missing: restore its shard, or open the {kind} once to go on without its {contents}",
        quoted(&object.name)
    ))
}

/// `None` if the object is no directory.
async fn count_parts(source: &dyn Source, object: &ObjectInfo) -> Result<Option<usize>> {
    let name = &object.name;
    match object.kind {
        ObjectKind::Map => Ok(None),
        ObjectKind::Stream => {
            let head = source.stream_head(name).await?.unwrap_or_default();
            let codec = format::read_codec(&head, STREAM_HEAD).ok();
            Ok(codec.and_then(stream::directory::Directory::decode).map(|directory| directory.count))
        }
        ObjectKind::Pool => {
            let header = source.pool_record(name, keys::HEADER).await?;
            if !header.as_ref().is_some_and(|header| header.starts_with(&[pool::DIRECTORY_FORMAT])) {
                return Ok(None);
            }
            let settings = source.pool_record(name, keys::SETTINGS).await?;
            let directory = pool::parts::Directory::of_records(header, settings).ok_or_else(|| {
                Error::internal(format!(
                    "the pool {} is damaged, so its parts are unknown: restore or destroy it",
                    quoted(name)
                ))
            })?;
            Ok(Some(directory.count()))
        }
    }
}
