//! One map at a Redis server.

pub(super) mod writes;

use std::sync::Arc;

use bytes::Bytes;
use ponos_engine::paged::{Census, Cursor, EntryPage};
use ponos_engine::{Log, MapEngine, Page, Reply, Request, Tip, Verdict};
use ponos_model::error::Result;
use ponos_model::map::change::Batch;
use ponos_model::map::value::{Entry, Key, Position};
use ponos_store::records;

use crate::batcher::Batcher;
use crate::codec;
use crate::connection::link::Link;
use crate::connection::subscriptions::Subscription;
use crate::names::MapKeys;
use crate::resp::{self, Value};
use crate::script::{FIELDS, MOST_WORDS, RENEW};
use ponos_store::records::map::{Keep, Segments, Stored};

use super::answers::{unexpected_reply, write_stop};
use super::args::Args;
use super::losses::Receipt;
use super::pages::hash_page;
use super::paging::Paging;
use writes::Writes;

/// Up to how many effects of changes are loaded from the log: it costs the server a tenth, and this client as much, as
/// so many keys of a scan.
const REPLAY: u64 = 2;

/// Where the head has the number of segments: see `lua/map/find.lua`.
const SEGMENTS_AT: usize = 36;

/// A map that one client has open.
pub(crate) struct RedisMap {
    link: Arc<Link>,
    name: Arc<str>,
    batcher: Arc<Batcher<Writes>>,
    #[expect(dead_code, reason = "held: it hears as long as the map lives")]
    subscription: Option<Subscription>,
    scan_step: Paging,
    log_step: Paging,
}

impl RedisMap {
    pub(crate) fn new(
        link: Arc<Link>,
        name: &str,
        batcher: Arc<Batcher<Writes>>,
        subscription: Option<Subscription>,
    ) -> Self {
        Self {
            link,
            name: name.into(),
            batcher,
            subscription,
            scan_step: Paging::scan(),
            log_step: Paging::log(),
        }
    }

    fn keys(&self) -> &MapKeys {
        &self.batcher.kind.keys
    }

    fn receipt(&self) -> &Receipt {
        &self.batcher.kind.receipt
    }

    async fn field(&self, link: &Link, field: &[u8]) -> Result<Option<Bytes>> {
        match link.read(redis::Cmd::hget(self.keys().hash(), field)).await? {
            Value::Nil => Ok(None),
            Value::Text(bytes) => Ok(Some(bytes)),
            _ => Err(unexpected_reply()),
        }
    }

    /// An entry and its first segments, all at one moment.
    async fn with_segments(&self, key: &[u8], segments: u32) -> Result<Value> {
        let segments: Vec<_> = (1..=segments).map(|number| records::map::segment_name(key, number)).collect();
        if segments.len() < MOST_WORDS || self.link.servers.is_read_only() {
            let mut command = redis::cmd("HMGET");
            command.arg(self.keys().hash()).arg(key).arg(segments);
            return self.link.read(command).await;
        }
        let mut fields = Args::default();
        fields.push(key);
        segments.iter().for_each(|segment| fields.push(segment));
        self.link.run(&FIELDS, &self.keys().names, &fields).await
    }

    /// An entry with its segments, if it has any; `expected` is how many it had a moment ago.
    async fn assemble(&self, key: &[u8], mut expected: u32) -> Result<Option<Entry>> {
        loop {
            let Value::Array(fields) = self.with_segments(key, expected).await? else {
                return Err(unexpected_reply());
            };
            let mut fields = fields.into_iter().map_while(|field| match field {
                Value::Text(bytes) => Some(bytes),
                _ => None,
            });
            let Some(stored) = fields.next() else { return Ok(None) };
            match records::map::decode_entry(&stored)? {
                Stored::Inline(entry) => {
                    return Ok(Some(Entry { value: resp::detached(entry.value), ..entry }));
                }
                Stored::Long(entry, Segments { count, .. }) if count <= expected => {
                    let value: Vec<Bytes> = fields.take(count as usize).collect();
                    return Ok(Some(Entry { value: value.concat().into(), ..entry }));
                }
                // It has grown; a few more than it has, for what is appended meanwhile.
                Stored::Long(_, Segments { count, .. }) => expected = count.saturating_add(4),
            }
        }
    }

    async fn scan_page(&self, cursor: Cursor, most: usize) -> Result<EntryPage> {
        let link = self.link.pinned_to(cursor.process);
        let asked = self.scan_step.ask();
        let (fields, next) =
            hash_page(&link, self.keys().hash(), cursor.offset, asked.most.min(most)).await?;
        let count = fields.len() / 2;
        let bytes = fields.iter().map(length).sum();
        asked.learn(count, bytes);
        let mut lists = Vec::new();
        for field in fields.as_chunks::<2>().0 {
            if let [Value::Text(key), Value::Text(stored)] = field
                && records::map::is_key(key)
                && let Ok(Stored::Long(_, Segments { count, .. })) = records::map::decode_entry(stored)
            {
                // A list and its segments belong to one moment: that of this read.
                let entry = self.assemble(key, count).await?;
                let list = entry.map(|entry| Ok((records::map::key(key)?, entry))).transpose();
                lists.extend(readable(&self.name, key, list));
            }
        }
        // Values stay slices of what was read: all of a load's together keep about as much as the map has when it is
        // loaded, however few of them are still there later. Those of a small page are better off alone.
        let alone = resp::is_small(bytes);
        let name = self.name.clone();
        let entries =
            pairs(fields).filter_map(move |(key, stored)| readable(&name, &key, entry(&key, &stored, alone)));
        Ok(EntryPage {
            entries: Box::new(entries.chain(lists).map(Ok)),
            fields: count as u64,
            next: next.map(|offset| Cursor { offset, process: link.pinned_process() }),
            census: if next.is_none() { Some(self.census(&link).await?) } else { None },
        })
    }

    /// A read-only user has no transactions, so the head is read before and after the count.
    async fn census(&self, link: &Link) -> Result<Census> {
        let head = async || {
            let Some(head) = self.field(link, b"").await? else { return Ok((Position::default(), 0)) };
            let segments = records::u32_at(&head, SEGMENTS_AT).unwrap_or(0);
            Ok((records::map::decode_tip(&head)?.position, u64::from(segments)))
        };
        let ((first, segments_before), fields, (last, segments_after), run) = tokio::try_join!(biased; head(), self.count(link), head(), self.field(link, records::map::RUN_FIELD))?;
        let own = 1 + u64::from(run.is_some()) + segments_before.max(segments_after);
        Ok(Census { positions: first..=last, fields, keys: fields.saturating_sub(own) })
    }

    async fn log_page(&self, from: Position, keep: Keep) -> Result<Log> {
        let mut command = redis::cmd("XRANGE");
        let first = format!("{}-{}", from.generation, from.revision);
        let asked = self.log_step.ask();
        let most = asked.most;
        command.arg(self.keys().log()).arg(first).arg("+").arg("COUNT").arg(most);
        let name = self.name.clone();
        let read = move |answer| read_log(&name, answer, keep);
        let (mut batches, entries, bytes) = self.link.call_and(command, read).await?;
        asked.learn(entries, bytes);
        let end = batches.iter().position(|batch| batch.generation != from.generation);
        let is_bridged = end.is_some_and(|end| batches[end].is_bridge());
        end.into_iter().for_each(|end| batches.truncate(end + usize::from(is_bridged)));
        let last =
            batches.last().filter(|_| is_bridged || (end.is_none() && entries >= most)).map(Batch::last);
        Ok(Log { next: last.map(|last| Position { revision: last.revision + 1, ..last }), batches })
    }

    async fn count(&self, link: &Link) -> Result<u64> {
        let mut command = redis::cmd("HLEN");
        command.arg(self.keys().hash());
        match link.read(command).await? {
            Value::Int(count) => Ok(u64::try_from(count).unwrap_or(0)),
            _ => Err(unexpected_reply()),
        }
    }
}

/// The keys and entries of a hash, from its fields and values in turn.
fn pairs(fields: Vec<Value>) -> impl Iterator<Item = (Bytes, Bytes)> {
    let mut fields = fields.into_iter();
    std::iter::from_fn(move || match (fields.next(), fields.next()) {
        (Some(Value::Text(key)), Some(Value::Text(stored))) => Some((key, stored)),
        _ => None,
    })
}

/// An entry of the hash that is there as a whole.
fn entry(key: &Bytes, stored: &Bytes, alone: bool) -> Result<Option<(Key, Entry)>> {
    if !records::map::is_key(key) {
        return Ok(None);
    }
    let Stored::Inline(mut entry) = records::map::decode_entry(stored)? else { return Ok(None) };
    if alone {
        entry.value = resp::detached(entry.value);
    }
    Ok(Some((records::map::key(key)?, entry)))
}

/// Leaves out an entry that cannot be read, with a warning: the other keys of the map stay usable.
fn readable(map: &str, key: &[u8], entry: Result<Option<(Key, Entry)>>) -> Option<(Key, Entry)> {
    entry.unwrap_or_else(|error| {
        let key = String::from_utf8_lossy(key);
        ponos_engine::log!(warn, map, ?key, %error, "an unreadable entry is left out: set or delete its key");
        None
    })
}

/// The changes of some entries of the log, how many entries these were, and how many bytes. An unreadable entry leaves a
/// hole, at which a replica loads the map again.
fn read_log(map: &str, answer: Value, keep: Keep) -> Result<(Vec<Batch>, usize, usize)> {
    let Value::Array(entries) = answer else { return Err(unexpected_reply()) };
    let (count, mut bytes) = (entries.len(), 0);
    let mut batches = Vec::with_capacity(count);
    for entry in entries {
        let message = codec::answer::log_message(entry)?;
        bytes += message.len();
        match records::map::decode_message(&message, keep) {
            Ok(batch) => batches.push(batch),
            Err(error) => {
                ponos_engine::log!(warn, map, %error, "an unreadable change in the log is left out");
            }
        }
    }
    Ok((batches, count, bytes))
}

fn length(field: &Value) -> usize {
    match field {
        Value::Text(bytes) => bytes.len(),
        _ => 0,
    }
}

impl MapEngine for RedisMap {
    fn write(&self, request: Request) -> Reply<'_, Verdict> {
        Box::pin(self.batcher.send(request))
    }

    fn tip(&self) -> Reply<'_, Option<Tip>> {
        Box::pin(async {
            let heard = self.batcher.kind.heard();
            let tip =
                self.field(&self.link, b"").await?.as_ref().map(records::map::decode_tip).transpose()?;
            let found = tip.as_ref().map(|tip| tip.position).unwrap_or_default();
            self.receipt().saw(heard.into(), found.into());
            if let Some(tip) = &tip {
                self.receipt().saw_deadline(found.generation, tip.record.deadline);
            }
            Ok(tip)
        })
    }

    fn report_fork(&self, known: Position) {
        self.receipt().forked(known.into());
    }

    fn renew(&self) -> Reply<'_, ()> {
        Box::pin(async {
            // If this client cannot begin the generation, the next writer does.
            if self.link.servers.is_read_only() {
                return Ok(());
            }
            match self.link.run(&RENEW, &self.keys().names, &self.batcher.kind.arguments()).await {
                Err(error) if write_stop(&error).is_none() => Err(error),
                _ => Ok(()),
            }
        })
    }

    fn scan(&self, offset: u64) -> Reply<'_, Page> {
        Box::pin(async move {
            let page = self.scan_page(Cursor { offset, process: 0 }, usize::MAX).await?;
            Ok(Page { entries: page.entries, cursor: page.next.map_or(0, |next| next.offset) })
        })
    }

    fn page(&self, cursor: Cursor, most: Option<usize>) -> Reply<'_, EntryPage> {
        Box::pin(self.scan_page(cursor, most.unwrap_or(usize::MAX)))
    }

    fn count_keys(&self) -> Reply<'_, u64> {
        Box::pin(async { Ok(self.census(&self.link).await?.keys) })
    }

    fn read(&self, key: Key) -> Reply<'_, Option<Entry>> {
        Box::pin(async move {
            let entry = self.assemble(key.as_bytes(), 0).await?;
            Ok(entry.filter(|entry| entry.alive(self.link.now())))
        })
    }

    fn log(&self, from: Position) -> Reply<'_, Log> {
        Box::pin(self.log_page(from, Keep::Values))
    }

    fn replay(&self, from: Position) -> Reply<'_, Log> {
        Box::pin(self.log_page(from, Keep::Message))
    }

    fn replayable(&self) -> Reply<'_, u64> {
        Box::pin(async { Ok(REPLAY * self.count(&self.link).await?) })
    }
}
