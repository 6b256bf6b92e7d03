//! Orphaned parts: those that the name of their pool or stream does not lead to, because its directory and the copy were both lost.
//!
//! Opening cannot find them, because their scopes depend on the lost number. Only a listing of all keys shows them.

use std::collections::{BTreeMap, BTreeSet};

use ponos_base::time;
use ponos_engine::pool::PoolId;
use ponos_engine::stream::StreamId;
use ponos_engine::{Listing, ObjectInfo, ObjectKind, Orphan};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::parts::{Part, copy_scope};

use crate::handle::ClientContext;
use crate::stream::DirectoryLink;

/// The orphans in an engine's listing. It asks the server only about objects that look incomplete.
#[boxed]
pub(super) async fn find(client: &ClientContext, listing: &Listing) -> Result<Vec<Orphan>> {
    let mut orphans = Vec::new();
    if !client.engine.has_shards() || !listing.unreachable.is_empty() {
        return Ok(orphans);
    }
    for suspect in suspects(listing) {
        let reading = parts_by_name(client, &suspect.object);
        let stored = time::within(time::after(client.timeout), "reading the number of parts", reading).await;
        // If the directory cannot be read, the doctor's survey reports the object as `unreadable`.
        if stored.is_ok_and(|stored| stored != suspect.parts) {
            orphans.push(suspect);
        }
    }
    if !orphans.is_empty() {
        // The first listing may have seen a destroy, which removes the directory last.
        let later = suspects(&client.engine.objects().await?);
        orphans.retain(|orphan| later.contains(orphan));
    }
    Ok(orphans)
}

/// The objects that have parts but no copy of their directory, or parts of several numbers.
fn suspects(listing: &Listing) -> Vec<Orphan> {
    let mut counts = BTreeMap::<ObjectInfo, BTreeSet<usize>>::new();
    for object in &listing.objects {
        if let Some((owner, part)) = Part::of_scope(&object.scope) {
            counts.entry(ObjectInfo::new(owner, &object.name, object.kind)).or_default().insert(part.count);
        }
    }
    let listed: BTreeSet<_> = listing.objects.iter().collect();
    let mut suspects = Vec::new();
    for (object, counts) in counts {
        let copy = ObjectInfo::new(&copy_scope(&object.scope), &object.name, object.kind);
        if counts.len() > 1 || !listed.contains(&copy) {
            suspects.extend(counts.into_iter().map(|parts| Orphan { object: object.clone(), parts }));
        }
    }
    suspects
}

/// The number of parts that a program gets if it opens the object by its name alone.
async fn parts_by_name(client: &ClientContext, object: &ObjectInfo) -> Result<usize> {
    let ObjectInfo { scope, name, .. } = object.clone();
    if object.kind == ObjectKind::Pool {
        return crate::pool::stored_part_count(&*client.engine, PoolId { scope, name }).await;
    }
    let directory =
        DirectoryLink::new(client, &StreamId { scope, name, codec: String::new() }).read().await?;
    Ok(directory.map_or(1, |directory| directory.count))
}
