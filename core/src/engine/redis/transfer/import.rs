//! Import of a scope. Pages go to staging keys, and one script renames them all: the scope appears whole or not at all.
//!
//! Staging keys expire, so an import that is killed leaves nothing for long.

use std::collections::BTreeMap;
use std::io::Read;

use bytes::Bytes;
use ponos_macros::boxed;

use super::ScopeKeys;
use super::archive::{Archive, END};
use crate::engine::redis::args::Args;
use crate::engine::redis::names;
use crate::engine::redis::resp::Value;
use crate::engine::redis::script::{COMMIT_IMPORT, STAGE_IMPORT, Script};
use crate::engine::{ImportOptions, Transfer};
use crate::error::{Error, Result, quoted};
use crate::time;

/// An import under way.
struct Import<'a> {
    target: &'a ScopeKeys,
    id: u64,
    /// The connection that took the first page. After a failover or a restart, pages may be missing.
    connection: Option<u64>,
    /// The keys that have a staging key, each with its time to live.
    staged: BTreeMap<String, u64>,
}

impl ScopeKeys {
    pub(in crate::engine::redis) async fn import(
        &self,
        file: impl Read,
        options: ImportOptions,
    ) -> Result<Transfer> {
        let mut archive = Archive::open(file)?;
        if !self.objects(self.list().await?.iter()).is_empty() {
            return Err(not_empty());
        }
        let mut import =
            Import { target: self, id: time::random_u64(), connection: None, staged: BTreeMap::new() };
        let imported = import.run(&mut archive, options).await;
        if imported.is_err()
            && let Err(error) = import.discard().await
        {
            tracing::debug!(scope = self.scope, %error, "the staging keys of a failed import are left to expire");
        }
        imported
    }
}

impl Import<'_> {
    async fn run(&mut self, archive: &mut Archive<impl Read>, options: ImportOptions) -> Result<Transfer> {
        let changed = self.stage(archive).await.map_err(|error| error.with_maybe_applied(false))?;
        let changed = self.target.owners(changed.iter());
        if let Some(object) = changed.first().filter(|_| !options.force) {
            return Err(Error::invalid(format!(
                "the {} {} changed during the export, so its copy may be inconsistent: stop its writers and export again, or import with force",
                object.kind.as_str(),
                quoted(&object.name)
            )));
        }
        self.commit().await?;
        Ok(Transfer { objects: self.target.objects(self.staged.keys()), bytes: archive.bytes, changed })
    }

    /// Writes all pages; returns the keys that changed during the export.
    async fn stage(&mut self, archive: &mut Archive<impl Read>) -> Result<Vec<String>> {
        let string = |word: &Bytes| String::from_utf8_lossy(word).into_owned();
        loop {
            let words = archive.read()?;
            let (kind, key, ttl, items) = match &words[..] {
                [end, changed @ ..] if end == END => return Ok(changed.iter().map(string).collect()),
                [kind, key, ttl, items @ ..] => (kind, string(key), string(ttl), items),
                _ => return Err(archive.damaged()),
            };
            // A time that the server refuses would stop the commit half way.
            let ttl = ttl.parse::<u64>().ok().filter(|ttl| *ttl < 1 << 48);
            let (Some(ttl), Some(_)) = (ttl, names::owner("", &key)) else { return Err(archive.damaged()) };
            let (staging, mut args) = (self.staging(&key), Args::default());
            args.push(kind);
            args.push_number(u8::from(self.staged.insert(key, ttl).is_some()));
            items.iter().for_each(|item| args.push(item));
            self.call(&STAGE_IMPORT, &[staging], &args).await?;
            self.connection = self.connection.or_else(|| self.target.link.connection());
        }
    }

    async fn commit(&self) -> Result<()> {
        let present = self.target.list().await?;
        if present.iter().any(|key| names::is_head(key)) {
            return Err(not_empty());
        }
        if self.connection != self.target.link.connection() {
            return Err(lost());
        }
        let whole = |key: &String| format!("{}{key}", self.target.prefix).into_bytes();
        let pairs = self.staged.keys().flat_map(|key| [self.staging(key), whole(key)]);
        let keys: Vec<_> = pairs.chain(present.iter().map(whole)).collect();
        let mut args = Args::default();
        self.staged.values().for_each(|ttl| args.push_number(*ttl));
        self.call(&COMMIT_IMPORT, &keys, &args).await
    }

    #[boxed]
    async fn call(&self, script: &Script, keys: &[Vec<u8>], args: &Args) -> Result<()> {
        let link = &self.target.link;
        let answer = link.servers.in_time(async { Ok(link.run(script, keys, args).await) }).await;
        match answer.map_err(|timeout| timeout.with_maybe_applied(true))?? {
            Value::Int(1) => Ok(()),
            Value::Int(0) => Err(not_empty()),
            _ => Err(lost()),
        }
    }

    async fn discard(&self) -> Result<()> {
        let (link, keys): (_, Vec<_>) =
            (&self.target.link, self.staged.keys().map(|key| self.staging(key)).collect());
        for keys in keys.chunks(1_000) {
            link.servers.in_time(link.call(redis::cmd("UNLINK").arg(keys).clone())).await?;
        }
        Ok(())
    }

    fn staging(&self, key: &str) -> Vec<u8> {
        format!("{}import:{:x}:{key}", self.target.prefix, self.id).into_bytes()
    }
}

fn lost() -> Error {
    Error::unavailable("the server may have lost a part of the import: import again")
}

fn not_empty() -> Error {
    Error::conflict("the scope is not empty: destroy its objects, or import into another scope or prefix")
}
