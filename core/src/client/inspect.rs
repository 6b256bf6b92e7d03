//! The operator API of a client: list its objects, check its servers, reach a map without opening it, and copy a scope.

use std::io::{Read, Write};

use bytes::Bytes;
use ponos_base::time;
use ponos_engine::pool::PoolId;
use ponos_engine::stream::StreamId;
use ponos_engine::{Finding, ImportOptions, Listing, ObjectKind, Transfer};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::map::event::Event;
use ponos_model::map::filter::Filter;
use ponos_model::map::op::{Condition, Op};
use ponos_model::map::value::Position;
use ponos_model::{name, parts};
use ponos_store::object::{Kind, Object};

use super::{Ponos, Scope, orphans};
use crate::map::{Inspector, MapInfo, MapPage, ScanOptions, SetOptions};
use crate::stream::DirectoryLink;

impl Ponos {
    /// Lists the maps, streams and pools of all scopes, sorted by scope and name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: an object that exists throughout the call is listed, or its
    /// shard is named as unreachable. *Cost*: a round trip for each 1,000 keys of each primary, also those of other programs.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let client = ponos::Ponos::open("memory://objects").await?;
    /// client.map("prices").await?.set("btc", "64000").await?;
    /// assert_eq!(client.objects().await?.objects[0].name, "prices");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn objects(&self) -> Result<Listing> {
        let placed = |error: Error| error.at("client.objects", "");
        let _pass = self.enter().map_err(placed)?;
        let mut listing = self.inner.context.engine.objects().await.map_err(placed)?;
        listing.orphans = orphans::find(&self.inner.context, &listing).await.map_err(placed)?;
        // By its parts, an object is also listed while the shard of its directory is down.
        for object in &mut listing.objects {
            object.scope = parts::owner_of(&object.scope).unwrap_or(&object.scope).to_owned();
        }
        listing.objects.sort_unstable();
        listing.objects.dedup();
        Ok(listing)
    }

    /// Checks the version, eviction, memory, persistence and replicas of each primary, or the disk of a SQLite file.
    /// `memory://` has no findings.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip to each primary.
    #[boxed]
    pub async fn check(&self) -> Result<Vec<Finding>> {
        let placed = |error: Error| error.with_maybe_applied(false).at("client.check", "");
        let _pass = self.enter().map_err(placed)?;
        let deadline = time::now() + self.inner.settings.timeout;
        time::within(deadline, "the answer", self.inner.context.engine.check()).await.map_err(placed)
    }
}

/// A map without a local copy, whatever its codec. *Errors* of all: `NotFound` if there is no such map; `Invalid` for a bad
/// name, key or option; `Closed`, `Timeout`, `Unavailable`.
impl Scope {
    /// Returns the codec of a map, and how many keys it has. *Cost*: two round trips.
    #[boxed]
    pub async fn map_info(&self, name: &str) -> Result<MapInfo> {
        self.inspect(name, Inspector::info).await.map_err(|error| error.at("client.map_info", name))
    }

    /// Reads a page of the entries of a map.
    ///
    /// *Consistency*: a key that exists from the first page to the last is on at least one. *Cost*: a few round trips; a page
    /// looks at up to about 10,000 entries.
    #[boxed]
    pub async fn map_entries(&self, name: &str, options: ScanOptions) -> Result<MapPage> {
        self.inspect(name, |map| map.entries(options))
            .await
            .map_err(|error| error.at("client.map_entries", name))
    }

    /// For `ponos map watch`: reads some changes behind a position from the map's log, and moves the position to the last of them.
    #[doc(hidden)]
    #[boxed]
    pub async fn map_changes(
        &self,
        name: &str,
        position: &mut Position,
        filter: &Filter,
    ) -> Result<Vec<Event>> {
        let changes = self.inspect(name, |map| map.changes(position, filter));
        changes.await.map_err(|error| error.at("client.map_changes", name))
    }

    /// Sets a key of a map to bytes, which its codec has to be able to read.
    ///
    /// *Errors*: as [`Map::set_with`](crate::Map::set_with). *Cost*: three round trips.
    pub async fn map_set(
        &self,
        name: &str,
        key: &str,
        value: impl Into<Bytes>,
        options: SetOptions,
    ) -> Result<()> {
        let op = Op::Set { value: value.into(), ttl: options.ttl.map(time::whole_ms), when: options.when };
        self.write("client.map_set", name, key, op).await?;
        if options.ttl.is_some() {
            self.client.inner.context.expiry_task.visit_soon(Object::new(&self.name, Kind::Map, name, ""));
        }
        Ok(())
    }

    /// Deletes a key of a map; returns whether it was there. *Cost*: three round trips.
    pub async fn map_delete(&self, name: &str, key: &str) -> Result<bool> {
        self.write("client.map_delete", name, key, Op::Delete { when: Condition::Always }).await
    }

    #[boxed]
    async fn write(&self, operation: &'static str, name: &str, key: &str, op: Op) -> Result<bool> {
        let max_value = self.client.inner.settings.max_value;
        self.inspect(name, |map| map.write(key, op, max_value)).await.map_err(|error| {
            let maybe_applied = error.maybe_applied() || error.kind() == ErrorKind::Timeout;
            error.with_maybe_applied(maybe_applied).at(operation, name)
        })
    }

    async fn inspect<T, F: Future<Output = Result<T>>>(
        &self,
        name: &str,
        call: impl FnOnce(Inspector) -> F,
    ) -> Result<T> {
        let (_pass, inner) = (self.client.enter()?, &self.client.inner);
        name::check(name).and_then(|()| name::check(&self.name))?;
        let call =
            async { call(Inspector::open(inner.context.engine.clone(), &self.name, name).await?).await };
        time::within(time::now() + inner.settings.timeout, "the answer", call).await
    }
}

/// Copies of a whole scope, from any engine to any other. The file is read or written on the calling task, a page at a time.
impl Scope {
    /// Writes all maps, streams and pools of the scope to a file, with their parts. A read-only user may do it.
    ///
    /// *Errors*: `NotFound` for an empty scope or a lost part; `Invalid` if the file cannot be written; `Closed`,
    /// `Timeout`, `Unavailable`. *Consistency*: it is no snapshot. Stop the writers first, and see [`Transfer::changed`].
    /// *Cost*: three scans as in [`Ponos::objects`], and a round trip for each 400 records or 256 KiB.
    pub async fn export(&self, file: &mut (impl Write + Send)) -> Result<Transfer> {
        let placed = |error: Error| error.at("client.export_scope", &self.name);
        let _pass = name::check(&self.name).and_then(|()| self.client.enter()).map_err(placed)?;
        self.check_directories().await.map_err(placed)?;
        self.client.inner.context.engine.export(&self.name, file).await.map_err(placed)
    }

    /// Fails if the shard of the scope has lost an object whose parts are still on other shards. An export would leave it out.
    #[boxed]
    async fn check_directories(&self) -> Result<()> {
        let client = &self.client.inner.context;
        if !client.engine.is_cluster() {
            return Ok(());
        }
        let listing = self.client.objects().await?;
        if let Some(orphan) = listing.orphans.iter().find(|orphan| orphan.object.scope == self.name) {
            let name = quoted(&orphan.object.name);
            let reason = orphan.reason();
            let remedy = orphan.remedy();
            return Err(Error::not_found(format!("{name} is incomplete: {reason}: {remedy}")));
        }
        for object in listing.objects.into_iter().filter(|object| object.scope == self.name) {
            let (scope, name) = (object.scope, object.name.clone());
            let is_lost = match object.kind {
                ObjectKind::Pool => {
                    crate::pool::lost_directory(&*client.engine, &PoolId { scope, name }).await.is_some()
                }
                ObjectKind::Stream => {
                    DirectoryLink::new(client, &StreamId { scope, name, codec: String::new() })
                        .lost()
                        .await
                        .is_some()
                }
                _ => false,
            };
            if is_lost {
                return Err(Error::not_found(format!(
                    "a part of {} is missing: restore its shard, or open it once to go on without the data of that part",
                    quoted(&object.name)
                )));
            }
        }
        Ok(())
    }

    /// Fills an empty scope from an export, which may be of another scope or prefix.
    ///
    /// *Errors*: `Conflict` if the scope is not empty; `Invalid` for a file that is no export, is truncated or damaged, or
    /// whose objects changed during the export; with `parts`, also for a file without a pool, or with tasks that cannot be
    /// divided; `Limited`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: all objects appear at once, or none.
    /// *Cost*: as the export.
    pub async fn import(&self, file: &mut (impl Read + Send), options: ImportOptions) -> Result<Transfer> {
        let placed = |error: Error| error.at("client.import_scope", &self.name);
        let _pass = name::check(&self.name).and_then(|()| self.client.enter()).map_err(placed)?;
        let client = &self.client.inner.context;
        let mut imported = client.engine.import(&self.name, file, options).await.map_err(placed)?;
        // An export has the deadlines, but no alarms.
        for object in &imported.objects {
            let kind = match object.kind {
                ObjectKind::Map => Kind::Map,
                ObjectKind::Stream => Kind::Stream,
                _ => continue,
            };
            client.expiry_task.visit_soon(Object::new(&object.scope, kind, &object.name, ""));
        }
        // The engine also lists the parts.
        imported.objects.retain(|object| object.scope == self.name);
        Ok(imported)
    }
}
