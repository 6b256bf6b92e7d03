//! The visit of a map or stream whose alarm is due. It needs no handle, and no copy of the map.

use std::sync::Weak;
use std::time::Duration;

use ponos_base::time;
use ponos_engine::paged::Cursor;
use ponos_engine::{Alarm, Engine, MapEngine, MapId, MapListener, Request, Source};
use ponos_macros::boxed;
use ponos_model::alarm;
use ponos_model::error::Result;
use ponos_model::limits::PARTS;
use ponos_model::map::change::Batch;
use ponos_model::map::txn::Write;
use ponos_model::map::value::Key;
use ponos_model::op_id::OpId;
use ponos_model::policy::Policy;
use ponos_store::object::Kind;

/// The first page of a scan. If a quarter of it has expired, the scan is worth its cost at any time.
const SAMPLE_ENTRIES: usize = 20;

/// Each further page.
const PAGE_ENTRIES: usize = 500;

/// Removes what has expired, and returns the time of the next alarm.
#[boxed]
pub(super) async fn visit(engine: &dyn Engine, alarm: &Alarm, timeout: Duration) -> Result<Option<u64>> {
    let visit = Visit { engine, alarm, timeout };
    let due = visit.in_time(engine.maintain(alarm.object.clone(), Policy::default())).await?;
    let for_keys = if alarm.object.kind() == Kind::Map { visit.scan_map().await? } else { None };
    Ok(due.map(|due| alarm::time_for(due, engine.now())).into_iter().chain(for_keys).min())
}

struct Visit<'a> {
    engine: &'a dyn Engine,
    alarm: &'a Alarm,
    timeout: Duration,
}

impl Visit<'_> {
    async fn in_time<T>(&self, call: impl Future<Output = Result<T>>) -> Result<T> {
        time::within(time::after(self.timeout), "the visit", call).await
    }

    fn map_id(&self, codec: &str) -> MapId {
        let object = &self.alarm.object;
        MapId { scope: object.scope().to_owned(), name: object.name().to_owned(), codec: codec.to_owned() }
    }

    /// Removes expired keys, and returns the time of the alarm for the others.
    async fn scan_map(&self) -> Result<Option<u64>> {
        let map = self.in_time(self.engine.inspect_map(self.map_id(""), Weak::<NoCopy>::new())).await?;
        let Some(tip) = self.in_time(map.tip()).await? else { return Ok(None) };
        let scan_time = alarm::scan_time(self.alarm.at, self.in_time(map.count_keys()).await?);
        let mut page = self.read_page(&*map, Cursor::default(), SAMPLE_ENTRIES).await?;
        if page.next.is_some() && page.expired.len() < SAMPLE_ENTRIES / 4 && scan_time > self.engine.now() {
            return Ok(Some(scan_time));
        }
        let mut deadlines = Vec::new();
        loop {
            self.remove(&tip.codec, &page.expired).await?;
            deadlines.extend(page.first_deadline);
            let Some(cursor) = page.next else { break };
            // An engine in memory never waits.
            tokio::task::yield_now().await;
            page = self.read_page(&*map, cursor, PAGE_ENTRIES).await?;
        }
        Ok(deadlines.into_iter().min().map(|deadline| alarm::time_for(deadline, self.engine.now())))
    }

    async fn read_page(&self, map: &dyn MapEngine, cursor: Cursor, entries: usize) -> Result<ScannedPage> {
        let page = self.in_time(map.page(cursor, Some(entries))).await?;
        let now = self.engine.now();
        let entries: Vec<_> = page.entries.collect::<Result<_>>()?;
        let (alive, expired): (Vec<_>, Vec<_>) = entries.into_iter().partition(|(_, entry)| entry.alive(now));
        Ok(ScannedPage {
            expired: expired.into_iter().map(|(key, _)| key).collect(),
            first_deadline: alive.iter().filter_map(|(_, entry)| Some(entry.expires?.get())).min(),
            next: page.next,
        })
    }

    async fn remove(&self, codec: &str, keys: &[Key]) -> Result<()> {
        for keys in keys.chunks(PARTS) {
            let map = self.in_time(self.engine.map(self.map_id(codec), Weak::<NoCopy>::new())).await?;
            let id = OpId { writer: time::random_u64(), seq: 1 };
            self.in_time(map.write(Request { id, write: Write::expiry(keys.to_vec()), retry_after: None }))
                .await?;
        }
        Ok(())
    }
}

struct ScannedPage {
    expired: Vec<Key>,
    /// Of the keys that have not expired.
    first_deadline: Option<u64>,
    next: Option<Cursor>,
}

/// The type of the sink that a visit does not have.
enum NoCopy {}

impl MapListener for NoCopy {
    fn batch(&self, _batch: &Batch, _source: Source) {}
    fn lost(&self) {}
    fn restored(&self) {}
}
