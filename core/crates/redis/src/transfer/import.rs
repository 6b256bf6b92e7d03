//! Import of a scope. Pages go to staging keys, and one script renames them all: the scope appears whole or not at all.
//!
//! The staging keys of an import that is killed are deleted by the next one, or expire.

use std::collections::BTreeMap;

use ponos_base::time;
use ponos_engine::export::contents::ItemCount;
use ponos_engine::export::scopes::Target;
use ponos_engine::{ObjectInfo, Reply};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_store::records::export::{Page, not_empty};

use super::ScopeKeys;
use crate::args::Args;
use crate::names;
use crate::pages::has_count;
use crate::resp::Value;
use crate::script::{COMMIT_IMPORT, STAGE_IMPORT, Script};

/// With what staging keys begin, behind the scope.
const STAGING: &str = "import:";

/// An import under way.
struct Import {
    target: ScopeKeys,
    id: u64,
    /// The keys that have a staging key, each with its time to live.
    staged: BTreeMap<String, (u64, ItemCount)>,
}

impl ScopeKeys {
    pub(crate) async fn begin_import<'a>(self) -> Result<Box<dyn Target + 'a>> {
        if !self.objects(self.list().await?.iter()).is_empty() {
            return Err(not_empty());
        }
        // They take the room that this import needs. If theirs still runs, it fails.
        let abandoned = self.link.scan(&format!("{}{STAGING}", self.prefix)).await?;
        self.unlink(abandoned.iter().map(|key| self.full_name(&format!("{STAGING}{key}"))).collect()).await?;
        Ok(Box::new(Import { target: self, id: time::random_u64(), staged: BTreeMap::new() }))
    }

    async fn unlink(&self, keys: Vec<Vec<u8>>) -> Result<()> {
        // After a failover the staging keys are on another process.
        let link = self.link.pinned();
        for keys in keys.chunks(1_000) {
            link.servers.in_time(link.call(redis::cmd("UNLINK").arg(keys).clone())).await?;
        }
        Ok(())
    }
}

impl Target for Import {
    fn stage(&mut self, mut page: Page, ttl: u64) -> Reply<'_, ()> {
        Box::pin(async move {
            page.end_run();
            let Page { key_type, key, items } = page;
            if items.is_empty() {
                return Ok(());
            }
            let staging = self.staging(&key);
            let mut args = Args::default();
            args.push(key_type.name());
            args.push_number(u8::from(self.staged.contains_key(&key)));
            let (_, count) = self.staged.entry(key).or_insert_with(|| (ttl, ItemCount::new(key_type)));
            for item in items.chunks(key_type.width()) {
                count.add(item);
            }
            items.iter().for_each(|item| args.push(item));
            self.call(&STAGE_IMPORT, &[staging], &args).await
        })
    }

    fn commit(&self) -> Reply<'_, Vec<ObjectInfo>> {
        Box::pin(async move {
            self.rename_all().await?;
            Ok(self.target.objects(self.staged.keys()))
        })
    }

    fn discard(&self) -> Reply<'_, ()> {
        Box::pin(self.target.unlink(self.staged.keys().map(|key| self.staging(key)).collect()))
    }

    fn undo(&self) -> Reply<'_, ()> {
        Box::pin(self.target.unlink(self.staged.keys().map(|key| self.target.full_name(key)).collect()))
    }
}

impl Import {
    async fn rename_all(&self) -> Result<()> {
        let present = self.target.list().await?;
        if present.iter().any(|key| names::is_head(key)) {
            return Err(not_empty());
        }
        // A script without keys would have no hash slot.
        if self.staged.is_empty() {
            return Ok(());
        }
        for (key, (_, count)) in &self.staged {
            if !has_count(&self.target.link, &self.staging(key), count).await? {
                return Err(lost());
            }
        }
        let full_key = |key: &String| self.target.full_name(key);
        let pairs = self.staged.keys().flat_map(|key| [self.staging(key), full_key(key)]);
        let keys: Vec<_> = pairs.chain(present.iter().map(full_key)).collect();
        let mut args = Args::default();
        self.staged.values().for_each(|(ttl, _)| args.push_number(*ttl));
        self.call(&COMMIT_IMPORT, &keys, &args).await
    }

    #[boxed]
    async fn call(&self, script: &'static Script, keys: &[Vec<u8>], args: &Args) -> Result<()> {
        let link = &self.target.link;
        let answer = link.servers.in_time(async { Ok(link.run(script, keys, args).await) }).await;
        match answer.map_err(|timeout| timeout.with_maybe_applied(true))?? {
            Value::Int(1) => Ok(()),
            Value::Int(0) => Err(not_empty()),
            _ => Err(lost()),
        }
    }

    fn staging(&self, key: &str) -> Vec<u8> {
        self.target.full_name(&format!("{STAGING}{:x}:{key}", self.id))
    }
}

fn lost() -> Error {
    Error::unavailable(
        "the server has lost a part of the import, or another import into this scope has begun: import again",
    )
}
