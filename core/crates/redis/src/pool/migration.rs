//! Opening a pool, and its migration from format 2. `docs/internals/formats.md` explains the steps.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_engine::export::contents::ItemCount;
use ponos_engine::paged;
use ponos_engine::pool::{PoolEngine, opened, unreadable};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Command, Import, Open, Reply};
use ponos_pool_model::pool::format2::{Cells, Migration};
use ponos_pool_model::pool::history::Mark;
use ponos_pool_model::pool::records::{Header, Settings};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{BASE_FORMAT, DIRECTORY_FORMAT, FORMAT, SlotId, keys};
use ponos_store::records::export::KeyType;

use super::{RedisPool, bytes};
use crate::answers::{self, unexpected_reply};
use crate::args::Args;
use crate::batcher::BatchKind;
use crate::codec::answer::parts;
use crate::connection::link::Link;
use crate::pages::{Pages, has_count};
use crate::paging::Paging;
use crate::pool::commands::{self, Commands};
use crate::resp::Value;
use crate::script::{DESTROY_POOL, FENCE_POOL, FREEZE_SLOTS, GROW_POOL, Script};

/// How many tasks or keys one call handles, and about how many bytes.
const STEP: (usize, usize) = (100, 1 << 20);

/// A pool that is being opened.
pub(super) struct Opening<'a> {
    pub(super) pool: &'a RedisPool,
    pub(super) link: &'a Link,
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
    async fn run(&self, script: &'static Script, keys: &[Vec<u8>]) -> Result<Value> {
        self.call(self.link.run(script, keys, &Args::default())).await
    }

    #[boxed]
    async fn hash(&self, part: &str) -> Result<Cells> {
        Ok(cells(self.call(self.pool.hash(&self.pool.keys.in_format_2(part))).await?).collect())
    }

    /// Applies a command over the link of this opening.
    #[boxed]
    async fn apply(&self, command: Command) -> Result<Reply> {
        let keys = &self.pool.keys;
        let script = Commands::script((command.needs_storage(), Mark::default()));
        let args = commands::arguments(keys, self.link.now(), &[&Arc::new(command)]);
        let answer = self.call(self.link.run(script, &keys.names, &args)).await?;
        parts(&answer).first().and_then(commands::reply).ok_or_else(unexpected_reply)
    }

    async fn create(&self, migrating: bool, settings: &Settings) -> Result<Open> {
        opened(self.apply(Command::Open(Open { migrating, settings: settings.clone() })).await?)
    }

    pub(super) async fn open(self, wanted: Settings) -> Result<Settings> {
        let stored = self.call(self.pool.get(&[keys::HEADER.to_vec(), keys::SETTINGS.to_vec()])).await?;
        let [header, settings] = stored.try_into().map_err(|_| unexpected_reply())?;
        if header.as_ref().is_some_and(|header| header.starts_with(&[DIRECTORY_FORMAT])) {
            return Err(unreadable(DIRECTORY_FORMAT.into()));
        }
        let is_stored = header.is_some();
        // A pool that is ready opens without a write, so also while the server takes none.
        let is_ready = header
            .and_then(Header::decode)
            .is_some_and(|header| (BASE_FORMAT..=FORMAT).contains(&header.format) && !header.migrating);
        if let Some(settings) = settings.and_then(Settings::decode).filter(|_| is_ready) {
            return Ok(settings);
        }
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
            // Another process may lack what was imported so far, and must not have the old format deleted.
            let attempt =
                || async { Opening { link: &self.link.pinned(), ..self }.migrate(wanted.clone()).await };
            paged::consistent(attempt).await?;
        }
        Ok(open.settings)
    }

    /// Shuts clients of format 2 out. Returns whether they have stored anything.
    async fn fence(&self) -> Result<bool> {
        let keys = ["b", "n", "a"].map(|part| self.pool.keys.in_format_2(part));
        let format = bytes(self.run(&FENCE_POOL, &keys).await?).ok_or_else(unexpected_reply)?;
        match String::from_utf8_lossy(&format).parse().unwrap_or(0) {
            format if format == u32::from(BASE_FORMAT) => Ok(!self.hash("n").await?.is_empty()),
            format => Err(unreadable(format)),
        }
    }

    async fn migrate(&self, settings: Settings) -> Result<()> {
        self.fence().await?;
        if !self.create(true, &settings).await?.migrating {
            return Ok(());
        }
        let (pool, slots) = (self.pool, self.call(used_slots(self.pool)).await?);
        let name = String::from_utf8_lossy(&pool.keys.in_format_2("")).into_owned();
        ponos_engine::log!(info, pool = name, "migrating the pool to format {BASE_FORMAT}");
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
            ponos_engine::log!(
                warn,
                pool = name,
                ?cell,
                "an unreadable record is not migrated; it is kept as the record \"?\" and its name"
            );
        }
        self.clean_up(&slot_keys, &board).await?;
        self.apply(Command::Migrated(())).await.map(drop)
    }

    async fn scan(&self, key: &[u8]) -> Result<Cells> {
        let mut pages = Pages::new(self.link, key, KeyType::Hash, Paging::scan());
        let mut count = ItemCount::new(KeyType::Hash);
        let mut fields = Vec::new();
        while let Some(page) = pages.next().await? {
            let new = page.as_chunks::<2>().0.iter().filter(|cell| count.add(*cell));
            fields.extend(new.map(|cell| (cell[0].clone(), cell[1].clone())));
        }
        if !has_count(self.link, key, &count).await? {
            return Err(paged::interrupted("a slot of the pool has changed during its migration"));
        }
        Ok(cells(fields).collect())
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
            self.call(self.link.run(&GROW_POOL, &pool.keys.names, &args)).await?;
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
            self.call(self.link.call(redis::cmd("HDEL").arg(keys.in_format_2("b")).arg(cells).clone()))
                .await?;
        }
        Ok(())
    }
}
