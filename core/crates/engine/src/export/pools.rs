//! The pools of an import that get another number of parts: from pages to stores in memory, and back.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::parts::Part;
use ponos_pool_model::pool::repartition::{Refusal, Stores, repartition};
use ponos_pool_model::pool::store::MemoryStore;
use ponos_store::machine::export::{PAGE_BYTES, PAGE_ITEMS, POOL_PARTS, pool_fence};
use ponos_store::object::Kind;
use ponos_store::records::export::{KeyName, KeyType, Page};

/// The end of the name of the key with a pool's index.
const INDEX_KEY: &str = "i";

/// By name, and then by part. The store without a part is that under the user's scope.
#[derive(Default)]
pub(super) struct Pools(BTreeMap<String, BTreeMap<Option<Part>, MemoryStore>>);

impl Pools {
    /// Keeps a page if it is one of a pool, and returns whether it is. Heartbeats and the keys of format 2 are not needed.
    pub(super) fn take(&mut self, part: Option<Part>, page: &Page) -> bool {
        let Some(key) = KeyName::parse(&page.key).filter(|key| key.kind == Kind::Pool) else { return false };
        let store = self.0.entry(key.name.to_owned()).or_default().entry(part).or_default();
        let items = page.items.as_chunks().0.iter();
        if key.part == INDEX_KEY {
            store.index.extend(items.map(|[_score, entry]| entry.to_vec()));
        } else if let Some((table, _)) =
            store.tables.iter_mut().zip(POOL_PARTS).find(|(_, name)| *name == key.part)
        {
            table.extend(items.map(|[key, value]| (key.to_vec(), value.clone())));
        }
        true
    }

    /// The pages of all pools with `count` parts.
    pub(super) fn repartition(
        self,
        count: usize,
        spreads_tenants: bool,
        now: u64,
    ) -> Result<Vec<(Option<Part>, Page)>> {
        if self.0.is_empty() {
            return Err(Error::invalid(
                "the export has no pool, and streams keep their parts: leave the option parts out",
            ));
        }
        let mut all = Vec::new();
        for (name, mut stores) in self.0 {
            let refused = |why: Refusal| {
                Error::invalid(format!("the pool {} cannot get parts={count}: {why}", quoted(&name)))
            };
            let named = stores.remove(&None).unwrap_or_default();
            let old = Stores { named, parts: stores.into_values().collect() };
            let new = repartition(old, count, spreads_tenants, now).map_err(refused)?;
            for (part, store) in Part::all(count).map(Some).zip(new.parts).chain([(None, new.named)]) {
                all.extend(pages_of(&name, store).into_iter().map(|page| (part, page)));
            }
        }
        Ok(all)
    }
}

fn pages_of(name: &str, store: MemoryStore) -> Vec<Page> {
    let key = |part| KeyName { kind: Kind::Pool, name, part, group: None };
    let mut pages = vec![pool_fence(name)];
    for (table, part) in store.tables.into_iter().zip(POOL_PARTS) {
        pages.extend(paginate(
            KeyType::Hash,
            key(part),
            table.into_iter().map(|(key, value)| [key.into(), value]),
        ));
    }
    let entries = store.index.into_iter().map(|entry| ["0".into(), entry.into()]);
    pages.extend(paginate(KeyType::SortedSet, key(INDEX_KEY), entries));
    pages
}

fn paginate(
    key_type: KeyType,
    key: KeyName<'_>,
    mut items: impl Iterator<Item = [Bytes; 2]>,
) -> impl Iterator<Item = Page> {
    std::iter::from_fn(move || {
        let mut page = Page { key_type, key: key.to_string(), items: Vec::new() };
        let mut bytes = 0;
        for item in items.by_ref().take(PAGE_ITEMS) {
            bytes += item.iter().map(Bytes::len).sum::<usize>();
            page.items.extend(item);
            if bytes >= PAGE_BYTES {
                break;
            }
        }
        (!page.items.is_empty()).then_some(page)
    })
}
