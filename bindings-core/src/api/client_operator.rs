//! The operator API of a client: list, check, reach maps without opening them, export and import.

use std::time::Duration;

use ponos::border::quoted;
use ponos::model::map::value::Deadline;
use ponos::{Bytes, Error, Filter, Finding, Listing, Result, Transfer};

use super::Client;
use crate::args::File;

/// The state of a map at its engine.
#[cfg_attr(apigen, added_from = "ttl")]
pub struct MapInfo {
    /// The name of the codec of its values.
    pub codec: String,
    /// How many keys it has. Expired keys count until they are removed.
    pub keys: u64,
    /// Its last change, as "generation-revision".
    pub position: String,
    /// The time to live of the whole map, if it has a fixed one.
    pub ttl: Option<Duration>,
    /// Its time to live, if each write renews it.
    pub sliding_ttl: Option<Duration>,
    /// When its time to live ends.
    pub expires: Option<Deadline>,
    /// How many entries its log keeps.
    pub log_len: u64,
}

/// A key of a map with its stored bytes, which no codec has decoded.
pub struct MapEntry {
    /// The key.
    pub key: String,
    /// The value; empty for a list or set.
    pub value: Bytes,
    /// The items of a list or set.
    pub items: Vec<Bytes>,
    /// The revision of its last change.
    pub revision: u64,
    /// When its time to live ends.
    pub expires: Option<Deadline>,
}

/// A page of the entries of a map.
pub struct MapPage {
    /// The entries, sorted by key within the page. A page may be empty although more follow.
    pub entries: Vec<MapEntry>,
    /// Where the next page begins; absent after the last one.
    pub cursor: Option<String>,
}

/// Which entries of a map are read.
#[derive(Default)]
pub struct ScanOptions {
    /// A pattern of keys: "*" stands for any characters, "?" for one. A key without these is read without a scan. Default: all.
    pub pattern: Option<String>,
    /// The cursor of the page before. Default: the first page.
    pub cursor: Option<String>,
    /// About how many entries a page has. Default: 100.
    pub max: Option<usize>,
}

/// How a key is set in a map that is not open.
#[derive(Default)]
pub struct MapSetOptions {
    /// How long the entry lives. Default: for ever.
    pub ttl: Option<Duration>,
}

/// How a scope is imported.
#[derive(Default)]
pub struct ImportOptions {
    /// Imports also if objects changed during the export. Default: such an export is refused.
    pub force: bool,
    /// Gives each pool in the file this many parts, and holds the pools in memory for that. Streams keep their number of parts.
    /// Default: as in the file.
    pub parts: Option<usize>,
    /// With `parts`: the pools spread the tasks of each tenant by key. Default: as in the file.
    pub spread_tenants: bool,
}

impl Client {
    /// Lists the maps, streams and pools of all scopes, sorted by scope and name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: a round trip for each 1,000 keys of each primary, also those of
    /// other programs.
    pub async fn objects(self) -> Result<Listing> {
        self.0.objects().await
    }

    /// Checks the version, eviction, memory, persistence and replicas of each primary, the disk of a SQLite file, or the settings of Postgres.
    /// "memory://" has no findings.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip to each primary.
    pub async fn check(self) -> Result<Vec<Finding>> {
        self.0.check().await
    }

    /// Returns the codec of a map and how many keys it has, without opening it. A map without a scope is in that of its own name.
    ///
    /// *Errors*: `NotFound` if there is no such map; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn map_info(self, scope: String, name: String) -> Result<MapInfo> {
        let info = self.0.scope(&scope).map_info(&name).await?;
        Ok(MapInfo {
            codec: info.codec,
            keys: info.keys,
            position: info.position.to_string(),
            ttl: info.ttl.fixed(),
            sliding_ttl: info.ttl.sliding(),
            expires: info.expires,
            log_len: info.log_len,
        })
    }

    /// Reads a page of the entries of a map, without opening it.
    ///
    /// *Errors*: as `map_info`; `Invalid` for a bad option. *Consistency*: a key that exists from the first page to the last is
    /// on at least one. *Cost*: a few round trips; a page looks at up to about 10,000 entries.
    pub async fn map_entries(self, scope: String, name: String, options: ScanOptions) -> Result<MapPage> {
        let mut scan = ponos::map::ScanOptions::default();
        scan.filter = options.pattern.as_deref().map(Filter::from).unwrap_or_default();
        (scan.cursor, scan.max) = (options.cursor, options.max.unwrap_or(scan.max));
        let page = self.0.scope(&scope).map_entries(&name, scan).await?;
        Ok(MapPage { entries: page.entries.into_iter().map(entry).collect(), cursor: page.cursor })
    }

    /// Writes all maps, streams and pools of a scope to a new file, with their parts. A read-only user may do it.
    ///
    /// *Errors*: `NotFound` for an empty scope or a lost part; `Invalid` if the file exists or cannot be written;
    /// `Closed`, `Timeout`, `Unavailable`. *Consistency*: it is no snapshot. Stop the writers first; the result lists the
    /// objects that changed meanwhile. *Cost*: three scans as in `objects`, and a round trip for each 400 records or 256 KiB.
    pub async fn export_scope(self, scope: String, path: File) -> Result<Transfer> {
        self.0.scope(&scope).export_file(path.as_ref(), &|_| ()).await
    }

    /// Copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile.
    ///
    /// *Errors*: `Invalid` if the new file exists or cannot be written, or if the engine is another; `Limited` if its disk is
    /// full; `Closed`. *Cost*: it reads the whole file, and has no time limit.
    pub async fn backup(self, path: File) -> Result<()> {
        self.0.backup(path.as_ref()).await
    }
}

/// # Writes
impl Client {
    /// Sets a key of a map without opening it. The codec of the map has to be able to read the bytes.
    ///
    /// *Errors*: as `map_info`; `Invalid` for a bad key or size. *Cost*: three round trips.
    pub async fn map_set(
        self,
        scope: String,
        name: String,
        key: String,
        value: Bytes,
        options: MapSetOptions,
    ) -> Result<()> {
        let options = ponos::SetOptions { ttl: options.ttl, ..Default::default() };
        self.0.scope(&scope).map_set(&name, &key, value, options).await
    }

    /// Deletes a key of a map without opening it; returns whether it was there.
    ///
    /// *Errors*: as `map_set`. *Cost*: three round trips.
    pub async fn map_delete(self, scope: String, name: String, key: String) -> Result<bool> {
        self.0.scope(&scope).map_delete(&name, &key).await
    }

    /// Fills an empty scope from an export, which may be of another scope or prefix.
    ///
    /// *Errors*: `Conflict` if the scope is not empty; `Invalid` for a file that is no export, is truncated or damaged, or
    /// whose objects changed during the export; with `parts`, also for a file without a pool, or with tasks that cannot be
    /// divided; `Limited`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: all objects appear at once, or none.
    /// *Cost*: as `export_scope`.
    pub async fn import_scope(self, scope: String, path: File, options: ImportOptions) -> Result<Transfer> {
        let mut file = std::fs::File::open(&path).map_err(|error| unusable(&path, &error))?;
        let mut import = ponos::ImportOptions::default();
        import.force = options.force;
        import.parts = options.parts;
        import.spread_tenants = options.spread_tenants;
        self.0.scope(&scope).import(&mut file, import).await
    }
}

fn entry(entry: ponos::map::MapEntry) -> MapEntry {
    let (value, items) = entry.items().map_or((entry.value, Vec::new()), |items| (Bytes::new(), items));
    MapEntry { key: entry.key, value, items, revision: entry.revision, expires: entry.expires }
}

fn unusable(path: &str, error: &std::io::Error) -> Error {
    Error::invalid(format!("the file {} cannot be used: {error}", quoted(path)))
}
