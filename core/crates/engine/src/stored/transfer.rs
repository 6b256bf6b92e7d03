//! Export and import of a scope. An export reads in short pages, so it takes no snapshot: it reads everything twice, and compares.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use bytes::Bytes;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::store::Table;
use ponos_store::backend::CatchUp;
use ponos_store::machine::export::{Cursor, pages};
use ponos_store::machine::{Command, ImportCommand, StreamCommand, catalog, pool};
use ponos_store::object::{Kind, Object};
use ponos_store::records::export::{KeyName, Page};

use super::handle::Store;
use crate::export::contents::Tally;
use crate::export::scopes::{Output, Scopes, Source, Target};
use crate::export::{info, owner};
use crate::{ObjectInfo, ObjectKind, Reply, paged};

impl Scopes for Store {
    fn begin_export(&self, scope: String) -> Reply<'_, Box<dyn Source + '_>> {
        Box::pin(async move {
            self.backend.catch_up(CatchUp::All).await?;
            let objects = objects_in(self, &scope).await?;
            Ok(Box::new(Export { store: self, scope, objects, checksums: BTreeMap::new() })
                as Box<dyn Source>)
        })
    }

    fn begin_import(&self, scope: String) -> Reply<'_, Box<dyn Target + '_>> {
        Box::pin(async move {
            let import = Import { store: self, scope, id: time::random_u64(), staged: BTreeSet::new() };
            import.send(ImportCommand::Begin).await?;
            Ok(Box::new(import) as Box<dyn Target>)
        })
    }
}

async fn objects_in(store: &Store, scope: &str) -> Result<Vec<Object>> {
    let scope = scope.to_owned();
    store.read(move |tx| Ok(catalog::objects_in(tx, &scope))).await
}

fn sorted(objects: &[Object]) -> Vec<ObjectInfo> {
    let mut infos: Vec<_> =
        objects.iter().map(|object| info(object.scope(), object.kind(), object.name())).collect();
    infos.sort_unstable();
    infos
}

/// An export under way.
struct Export<'a> {
    store: &'a Store,
    scope: String,
    objects: Vec<Object>,
    /// Of each copy, by the key of its object.
    checksums: BTreeMap<Vec<u8>, u64>,
}

impl Source for Export<'_> {
    fn objects(&self) -> Vec<ObjectInfo> {
        sorted(&self.objects)
    }

    fn pool_record<'a>(&'a self, name: &'a str, key: &'a [u8]) -> Reply<'a, Option<Bytes>> {
        let object = Object::new(&self.scope, Kind::Pool, name, "");
        let keys = [key.to_vec()];
        self.store.read(move |tx| Ok(pool::rows(tx, &object, Table::Records, &keys)?.pop().flatten()))
    }

    fn stream_head<'a>(&'a self, name: &'a str) -> Reply<'a, Option<Bytes>> {
        let object = Object::new(&self.scope, Kind::Stream, name, "");
        self.store.read(move |tx| {
            let first = pages(tx, &object, &Cursor::default())?.ok_or_else(deleted)?;
            let item = first.pages.first().and_then(|page| page.items.first_chunk());
            Ok(item.map(|[_field, head]| head.clone()))
        })
    }

    fn copy<'a>(&'a mut self, output: &'a mut Output<'_>) -> Reply<'a, ()> {
        Box::pin(async move {
            let mut tally = Tally::default();
            for object in &self.objects {
                let write = |page: &Page| {
                    tally.add(page, &mut output.contents);
                    output.archive.write_page(page, 0)
                };
                self.checksums.insert(object.key().to_vec(), read_object(self.store, object, write).await?);
            }
            Ok(())
        })
    }

    fn changed_keys(&self) -> Reply<'_, Vec<String>> {
        Box::pin(async move {
            let mut checksums = self.checksums.clone();
            let mut changed = Vec::new();
            for object in objects_in(self.store, &self.scope).await? {
                if checksums.remove(object.key()) != Some(read_object(self.store, &object, |_| Ok(())).await?)
                {
                    changed.push(
                        KeyName { kind: object.kind(), name: object.name(), part: "", group: None }
                            .to_string(),
                    );
                }
            }
            if checksums.is_empty() { Ok(changed) } else { Err(deleted()) }
        })
    }
}

/// Visits the pages of an object, and returns their checksum.
async fn read_object(
    store: &Store,
    object: &Object,
    mut visit: impl FnMut(&Page) -> Result<()>,
) -> Result<u64> {
    let mut checksum = DefaultHasher::new();
    let mut next = Some(Cursor::default());
    while let Some(cursor) = next {
        let object = object.clone();
        let found = store.read(move |tx| pages(tx, &object, &cursor)).await?.ok_or_else(deleted)?;
        for page in &found.pages {
            visit(page)?;
            if !found.has_heartbeats {
                (&page.key, &page.items).hash(&mut checksum);
            }
        }
        next = found.next;
        // A backend in memory never waits.
        tokio::task::yield_now().await;
    }
    Ok(checksum.finish())
}

fn deleted() -> Error {
    paged::interrupted("an object was deleted during the export")
}

/// An import under way. Dropped, it deletes what it has not committed.
struct Import<'a> {
    store: &'a Store,
    scope: String,
    id: u64,
    staged: BTreeSet<ObjectInfo>,
}

impl Import<'_> {
    fn send(&self, command: ImportCommand) -> Reply<'_, ()> {
        self.store.apply(Command::Import(self.scope.clone(), self.id, command))
    }
}

impl Target for Import<'_> {
    fn stage(&mut self, page: Page, _ttl: u64) -> Reply<'_, ()> {
        self.staged.extend(owner(&self.scope, &page.key));
        self.send(ImportCommand::Stage(page))
    }

    fn commit(&self) -> Reply<'_, Vec<ObjectInfo>> {
        Box::pin(async move {
            self.send(ImportCommand::Commit).await?;
            let objects =
                objects_in(self.store, &self.scope).await.map_err(|error| error.with_maybe_applied(true))?;
            Ok(sorted(&objects))
        })
    }

    /// The drop does that, without waiting for a server that may be down.
    fn discard(&self) -> Reply<'_, ()> {
        Box::pin(async { Ok(()) })
    }

    fn undo(&self) -> Reply<'_, ()> {
        Box::pin(async move {
            for staged in &self.staged {
                let object = |kind| Object::new(&self.scope, kind, &staged.name, "");
                let command = match staged.kind {
                    ObjectKind::Pool => Command::DestroyPool(object(Kind::Pool)),
                    ObjectKind::Stream => Command::Stream(object(Kind::Stream), StreamCommand::Destroy),
                    ObjectKind::Map => continue,
                };
                self.store.apply::<bool>(command).await?;
            }
            Ok(())
        })
    }
}

impl Drop for Import<'_> {
    fn drop(&mut self) {
        drop(self.send(ImportCommand::Abort));
    }
}
