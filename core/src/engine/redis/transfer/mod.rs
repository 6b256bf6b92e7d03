//! Export and import of a scope: its keys are copied as they are stored, page by page, whatever their format.
//!
//! Keys are named without prefix and scope, so the target may have others. `DUMP` is not used: it blocks the server for a
//! whole key, and an older server cannot read it.

mod archive;
mod export;
mod import;

use std::collections::BTreeSet;
use std::sync::Arc;

use ponos_macros::boxed;
use redis::Cmd;

use super::connection::link::Link;
use super::names;
use super::resp::Value;
use crate::engine::ObjectInfo;
use crate::error::Result;

/// The keys of one scope.
pub(super) struct ScopeKeys {
    pub(super) link: Arc<Link>,
    pub(super) scope: String,
    /// With what they all begin.
    pub(super) prefix: String,
}

impl ScopeKeys {
    /// The keys of its objects, without the prefix.
    async fn list(&self) -> Result<BTreeSet<String>> {
        let (keys, mut failed) = self.link.servers.scan(&self.prefix, "[msgpw]:*").await?;
        failed.pop().map_or(Ok(keys), |(_, error)| Err(error))
    }

    /// Sends a command that reads a key.
    #[boxed]
    async fn read(&self, command: &str, key: &str, words: &[&str]) -> Result<Value> {
        let mut whole = Cmd::new();
        whole.arg(command).arg(format!("{}{key}", self.prefix)).arg(words);
        self.link.servers.in_time(self.link.read(whole)).await
    }

    /// The objects that some keys belong to, sorted.
    fn owners<'a>(&self, keys: impl Iterator<Item = &'a String>) -> Vec<ObjectInfo> {
        keys.filter_map(|key| names::owner(&self.scope, key)).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The objects that exist if these keys do.
    fn objects<'a>(&self, keys: impl Iterator<Item = &'a String>) -> Vec<ObjectInfo> {
        self.owners(keys.filter(|key| names::is_head(key)))
    }
}
