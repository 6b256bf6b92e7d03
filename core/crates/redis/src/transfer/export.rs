//! Export of a scope. It only reads, and takes no snapshot: it compares the version of each key before and after.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ponos_engine::export::contents::ItemCount;
use ponos_engine::export::scopes::{Output, Source};
use ponos_engine::{ObjectInfo, Reply, export, paged};
use ponos_model::error::{Error, Result, quoted};
use ponos_store::records::export::{KeyType, Page};

use super::ScopeKeys;
use crate::answers::unexpected_reply;
use crate::codec::answer::{number, text};
use crate::names;
use crate::pages::{Pages, has_count, words};
use crate::paging::Paging;

/// See [`ScopeKeys::versions`].
type Versions = BTreeMap<String, Vec<Vec<Bytes>>>;

/// An export under way.
struct Export {
    source: ScopeKeys,
    before: Versions,
    keys: BTreeSet<String>,
    /// The keys of which it has copied as many items as the server counts.
    whole: BTreeSet<String>,
}

impl Export {
    async fn field(&self, key: String, field: &[u8]) -> Result<Option<Bytes>> {
        let command = redis::Cmd::hget(self.source.full_name(&key), field);
        Ok(words(self.source.link.read_in_time(command).await?).pop())
    }
}

impl Source for Export {
    fn objects(&self) -> Vec<ObjectInfo> {
        self.source.objects(self.keys.iter())
    }

    fn pool_record<'a>(&'a self, name: &'a str, key: &'a [u8]) -> Reply<'a, Option<Bytes>> {
        Box::pin(self.field(format!("w:{name}:t"), key))
    }

    fn stream_head<'a>(&'a self, name: &'a str) -> Reply<'a, Option<Bytes>> {
        Box::pin(self.field(format!("s:{name}:i"), b""))
    }

    fn has_used_stream(&self, name: &str) -> bool {
        let prefix = format!("s:{name}:");
        self.keys.iter().any(|key| key.strip_prefix(&prefix).is_some_and(|suffix| suffix != "i"))
    }

    fn copy<'a>(&'a mut self, output: &'a mut Output<'_>) -> Reply<'a, ()> {
        Box::pin(async move {
            for key in &self.keys {
                if self.source.export_key(key, output).await? {
                    self.whole.insert(key.clone());
                }
            }
            Ok(())
        })
    }

    fn changed_keys(&self) -> Reply<'_, Vec<String>> {
        let Self { source, before, whole, .. } = self;
        Box::pin(async move {
            let after = source.versions().await?;
            if before.keys().any(|key| names::is_head(key) && !after.contains_key(key)) {
                return Err(paged::interrupted("an object was deleted or lost during the export"));
            }
            let changed_keys: BTreeSet<&String> =
                before.keys().chain(after.keys()).filter(|key| before.get(*key) != after.get(*key)).collect();
            let changed = export::owners(&source.scope, changed_keys.iter().copied());
            let miscounted = export::owners(&source.scope, after.keys().filter(|key| !whole.contains(*key)));
            if miscounted.iter().any(|object| !changed.contains(object)) {
                return Err(paged::interrupted("the pages of a key do not add up to the server's count"));
            }
            Ok(changed_keys.into_iter().cloned().collect())
        })
    }
}

impl ScopeKeys {
    pub(crate) async fn begin_export<'a>(self) -> Result<Box<dyn Source + 'a>> {
        let before = self.versions().await?;
        // Listed again: a key may have been created while the versions were read.
        let keys = self.list().await?;
        Ok(Box::new(Export { source: self, before, keys, whole: BTreeSet::new() }))
    }

    /// The keys of all objects, with small values of which one changes with each write to an object. Heartbeats do not count.
    async fn versions(&self) -> Result<Versions> {
        let mut versions = BTreeMap::new();
        let mut keys = self.list().await?;
        let objects = self.objects(keys.iter());
        // What a destroyed object has left may expire at any time.
        keys.retain(|key| {
            export::owner(&self.scope, key).is_some_and(|owner| objects.binary_search(&owner).is_ok())
        });
        for key in keys {
            let (command, arguments): (_, &[&str]) = match (&key[..1], key.rsplit(':').next()) {
                ("m", Some("h")) => ("HGET", &[""]),
                ("w", Some("t")) => ("HGET", &["#"]),
                ("s", Some("i")) | ("g", _) | ("w", Some("n")) => ("HGETALL", &[]),
                ("s", Some("z" | "x")) => ("ZCARD", &[]),
                _ => {
                    versions.insert(key, Vec::new());
                    continue;
                }
            };
            let mut pairs: Vec<_> =
                words(self.read(command, &key, arguments).await?).chunks(2).map(<[_]>::to_vec).collect();
            pairs.sort_unstable();
            versions.insert(key, pairs);
        }
        Ok(versions)
    }

    /// Returns whether it has copied as many items as the server counts.
    async fn export_key(&self, key: &str, Output { archive, contents }: &mut Output<'_>) -> Result<bool> {
        let (kind, ttl) = tokio::try_join!(self.read("TYPE", key, &[]), self.read("PTTL", key, &[]))?;
        let kind = text(&kind).ok_or_else(unexpected_reply)?;
        if kind == "none" {
            return Ok(false);
        }
        let foreign =
            || Error::invalid(format!("the key {} is a {kind}, which ponos did not write", quoted(key)));
        let key_type = KeyType::named(kind.as_bytes()).ok_or_else(foreign)?;
        let has_heartbeats = key.starts_with("p:") || (key.starts_with("w:") && key.ends_with(":h"));
        let paging = if has_heartbeats { Paging::at_once() } else { Paging::export() };
        let name = self.full_name(key);
        let mut pages = Pages::new(&self.link, &name, key_type, paging);
        let mut count = ItemCount::new(key_type);
        while let Some(items) = pages.next().await? {
            contents.add(key, &items, &mut count);
            if !items.is_empty() {
                archive
                    .write_page(&Page { key_type, key: key.to_owned(), items }, number(&ttl).unwrap_or(0))?;
            }
        }
        has_count(&self.link, &name, &count).await
    }
}
