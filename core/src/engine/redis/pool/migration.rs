//! Opening a pool, and its migration from format 2. `docs/internals/formats.md` explains the steps.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;

use super::{RedisPool, bytes};
use crate::engine::pool::{PoolEngine, opened, unreadable};
use crate::engine::redis::answers::{self, unexpected_reply};
use crate::engine::redis::args::Args;
use crate::engine::redis::batcher::BatchKind;
use crate::engine::redis::codec;
use crate::engine::redis::pool::commands::{self, Commands};
use crate::engine::redis::resp::Value;
use crate::engine::redis::script::{DESTROY_POOL, FENCE_POOL, FREEZE_SLOTS, GROW_POOL, Script};
use crate::error::Result;
use crate::model::pool::command::{Command, Import, Open};
use crate::model::pool::format2::{Cells, Migration};
use crate::model::pool::records::Settings;
use crate::model::pool::{FORMAT, SlotId, keys};
use crate::time;

/// How many tasks or keys one call handles, and about how many bytes.
const STEP: (usize, usize) = (100, 1 << 20);

/// A pool that is being opened.
pub(super) struct Opening<'a> {
    pub(super) pool: &'a RedisPool,
    /// For each call.
    pub(super) timeout: Duration,
}

fn cells(fields: Vec<(Bytes, Bytes)>) -> impl Iterator<Item = (String, Bytes)> {
    fields.into_iter().map(|(name, value)| (String::from_utf8_lossy(&name).into_owned(), value))
}

/// The slots of format 2 that ever had a task.
async fn used_slots(pool: &RedisPool) -> Result<Vec<SlotId>> {
    let counts = cells(pool.hash(&pool.keys.in_format_2("n")).await?);
    let mut slots: Vec<SlotId> = counts.filter_map(|(slot, _)| slot.parse().ok()).collect();
    slots.sort_unstable();
    Ok(slots)
}

/// The key of a slot, and the one that it is moved to.
fn slot_keys(pool: &RedisPool, slot: SlotId) -> [Vec<u8>; 2] {
    ["j", "z"].map(|part| pool.keys.in_format_2(&format!("{part}{slot}")))
}

/// Deletes the keys of both formats.
#[boxed]
pub(super) async fn destroy(pool: &RedisPool) -> Result<bool> {
    let slots = match used_slots(pool).await {
        Err(error) if answers::refusal(&error).is_some_and(|refusal| refusal.code() == "WRONGTYPE") => {
            Vec::new()
        }
        slots => slots?,
    };
    let mut keys = pool.keys.names.to_vec();
    keys.extend(slots.into_iter().flat_map(|slot| slot_keys(pool, slot)));
    keys.extend(["b", "n", "a", "q", "p"].map(|part| pool.keys.in_format_2(part)));
    Ok(pool.link.run(&DESTROY_POOL, &keys, &Args::default()).await? == Value::Int(1))
}

impl Opening<'_> {
    async fn call<T>(&self, call: impl Future<Output = Result<T>>) -> Result<T> {
        time::within(time::now() + self.timeout, "opening", call).await
    }

    #[boxed]
    async fn run(&self, script: &Script, keys: &[Vec<u8>]) -> Result<Value> {
        self.call(self.pool.link.run(script, keys, &Args::default())).await
    }

    #[boxed]
    async fn hash(&self, part: &str) -> Result<Cells> {
        Ok(cells(self.call(self.pool.hash(&self.pool.keys.in_format_2(part))).await?).collect())
    }

    async fn create(&self, migrating: bool, settings: &Settings) -> Result<Open> {
        let open = Command::Open(Open { migrating, settings: settings.clone() });
        opened(self.call(self.pool.apply(Arc::new(open))).await?)
    }

    pub(super) async fn open(self, wanted: Settings) -> Result<Settings> {
        let is_stored = self.call(self.pool.get(&[keys::HEADER.to_vec()])).await?.iter().any(Option::is_some);
        let mut has_tasks = false;
        if !is_stored {
            let board = self.hash("b").await?;
            let old = Migration::new(&board, Cells::new(), wanted.clone()).ok_or_else(|| unreadable(0))?;
            if old.settings != wanted {
                return Ok(old.settings);
            }
            has_tasks = self.fence().await?;
        }
        let open = self.create(has_tasks, &wanted).await?;
        if open.migrating && open.settings == wanted {
            self.migrate(wanted).await?;
        }
        Ok(open.settings)
    }

    /// Shuts clients of format 2 out. Returns whether they have stored anything.
    async fn fence(&self) -> Result<bool> {
        let keys = ["b", "n", "a"].map(|part| self.pool.keys.in_format_2(part));
        let format = bytes(self.run(&FENCE_POOL, &keys).await?).ok_or_else(unexpected_reply)?;
        match String::from_utf8_lossy(&format).parse().unwrap_or(0) {
            format if format == u32::from(FORMAT) => Ok(!self.hash("n").await?.is_empty()),
            format => Err(unreadable(format)),
        }
    }

    async fn migrate(&self, settings: Settings) -> Result<()> {
        let (pool, slots) = (self.pool, self.call(used_slots(self.pool)).await?);
        let name = String::from_utf8_lossy(&pool.keys.in_format_2("")).into_owned();
        tracing::info!(pool = name, "migrating the pool to format {FORMAT}");
        let slot_keys: Vec<Vec<u8>> = slots.iter().flat_map(|slot| slot_keys(pool, *slot)).collect();
        for keys in slot_keys.chunks(2 * STEP.0) {
            self.run(&FREEZE_SLOTS, keys).await?;
        }
        let board = self.hash("b").await?;
        let mut migration =
            Migration::new(&board, self.hash("q").await?, settings).ok_or_else(|| unreadable(0))?;
        self.import(migration.board(&board)).await?;
        for (slot, keys) in slots.into_iter().zip(slot_keys.chunks(2)) {
            self.import(migration.slot(slot, &self.scan(&keys[1]).await?)).await?;
        }
        self.import(migration.finish()).await?;
        for cell in &migration.unreadable {
            tracing::warn!(
                pool = name,
                ?cell,
                "an unreadable record is not migrated; it is kept as the record \"?\" and its name"
            );
        }
        self.clean_up(&slot_keys, &board).await?;
        self.call(pool.apply(Arc::new(Command::Migrated(())))).await.map(drop)
    }

    async fn scan(&self, key: &[u8]) -> Result<Cells> {
        let (mut all, mut cursor) = (Cells::new(), Bytes::from_static(b"0"));
        loop {
            let scan = redis::cmd("HSCAN").arg(key).arg(&cursor[..]).arg("COUNT").arg(500).clone();
            let page = self.call(self.pool.list(scan)).await?;
            let [Value::Text(next), Value::Array(fields)] = &page[..] else { return Err(unexpected_reply()) };
            all.extend(cells(codec::answer::pairs(fields)?));
            if next == "0" {
                return Ok(all);
            }
            cursor = next.clone();
        }
    }

    async fn import(&self, imports: Vec<Import>) -> Result<()> {
        let (pool, mut imports) =
            (self.pool, imports.into_iter().map(|import| Arc::new(Command::Import(import))).peekable());
        while imports.peek().is_some() {
            let (mut batch, mut size) = (Vec::new(), 0);
            while let Some(import) = imports.next_if(|_| batch.len() < STEP.0 && size < STEP.1) {
                size += Commands::size(&import);
                batch.push(import);
            }
            let args = commands::arguments(&pool.keys, pool.link.now(), &batch.iter().collect::<Vec<_>>());
            self.call(pool.link.run(&GROW_POOL, &pool.keys.names, &args)).await?;
        }
        Ok(())
    }

    /// Deletes format 2, but for the cells of the board that shut its clients out.
    async fn clean_up(&self, slot_keys: &[Vec<u8>], board: &Cells) -> Result<()> {
        for keys in slot_keys.chunks(STEP.0) {
            self.run(&DESTROY_POOL, keys).await?;
        }
        let keys = &self.pool.keys;
        self.run(&DESTROY_POOL, &["n", "q", "p"].map(|part| keys.in_format_2(part))).await?;
        let cells: Vec<&String> =
            board.keys().filter(|name| !["f", "v", "t"].contains(&name.as_str())).collect();
        for cells in cells.chunks(10 * STEP.0) {
            self.call(self.pool.link.call(redis::cmd("HDEL").arg(keys.in_format_2("b")).arg(cells).clone()))
                .await?;
        }
        Ok(())
    }
}
