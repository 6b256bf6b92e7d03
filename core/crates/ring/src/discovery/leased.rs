//! Discovery by a registry whose entries expire unless they are renewed: etcd and ZooKeeper.
//!
//! An entry is the address of a peer and a random number, so a listing is all that anybody has to read.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use ponos_base::time;
use ponos_base::url::is_address;
use ponos_model::error::{Error, Result};

use super::{Answer, Discovery, Fate};

/// The folder of a ring in such a registry.
pub(super) trait Folder: Send + Sync + 'static {
    /// Creates an entry, or renews it. Whether it was still there.
    fn renew(&self, entry: &str) -> impl Future<Output = Result<bool>> + Send;

    fn remove(&self, entry: &str) -> impl Future<Output = Result<()>> + Send;

    fn entries(&self) -> impl Future<Output = Result<Vec<String>>> + Send;
}

pub(super) struct Leased<F> {
    folder: F,
    own: OnceLock<String>,
    was_registered: AtomicBool,
    is_withdrawn: AtomicBool,
}

impl<F> Leased<F> {
    pub(super) fn new(folder: F) -> Self {
        Self { folder, own: OnceLock::new(), was_registered: false.into(), is_withdrawn: false.into() }
    }
}

fn address_in(entry: &str) -> Option<&str> {
    entry.split_once('@').map(|(address, _)| address).filter(|address| is_address(address))
}

impl<F: Folder> Discovery for Leased<F> {
    fn find(&self) -> Answer<'_, Vec<String>> {
        Box::pin(async {
            Ok(self
                .folder
                .entries()
                .await?
                .iter()
                .filter_map(|entry| address_in(entry))
                .map(str::to_owned)
                .collect())
        })
    }

    fn register<'a>(&'a self, address: &'a str) -> Answer<'a, Option<String>> {
        Box::pin(async move {
            if self.is_withdrawn.load(Ordering::Relaxed) {
                return Ok(None);
            }
            let entry = self.own.get_or_init(|| format!("{address}@{:016x}", time::random_u64()));
            let was_there = self.folder.renew(entry).await?;
            if self.was_registered.swap(true, Ordering::Relaxed) && !was_there {
                return Err(Error::unavailable(
                    "the registration of this peer had expired; it has registered again",
                ));
            }
            Ok(Some(entry.clone()))
        })
    }

    fn withdraw(&self) -> Answer<'_, ()> {
        self.is_withdrawn.store(true, Ordering::Relaxed);
        Box::pin(async {
            if let Some(entry) = self.own.get() { self.folder.remove(entry).await } else { Ok(()) }
        })
    }

    fn fate<'a>(&'a self, entry: &'a str) -> Answer<'a, Fate> {
        Box::pin(async move {
            let entries = self.folder.entries().await?;
            // A registry that has lost this peer's entry too says nothing by its gaps.
            let is_complete = self.own.get().is_some_and(|own| entries.contains(own));
            let is_gone = address_in(entry).is_some() && !entries.iter().any(|known| known == entry);
            Ok(if is_complete && is_gone { Fate::Expired } else { Fate::Unknown })
        })
    }
}
