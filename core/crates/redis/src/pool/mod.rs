//! Pools at a Redis server. One script, `lua/pool`, makes all changes; reads and heartbeats are plain commands.
//!
//! A pool is six keys in one hash slot, `ponos:{scope}:w:name:part`, however many tasks and tenants it has:
//!
//! | part | type | holds |
//! |---|---|---|
//! | `t`, `m`, `l`, `r` | hashes | the tables of records, accounts, limits and routes |
//! | `i` | sorted set | the index: all scores are 0, so entries sort by their bytes |
//! | `h` | sorted set | workers with their heartbeats |
//! | `e0`, `e0-` and a worker, `e0e` | channels | notices for all workers, for one, and for callers |

pub(super) mod commands;
mod migration;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_engine::Reply;
use ponos_engine::pool::{Lost, PoolEngine, PoolListener, RecordPage, Topic};
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{self, Command};
use ponos_pool_model::pool::keys::{Key, LAST};
use ponos_pool_model::pool::records::Settings;
use ponos_pool_model::pool::store::Table;

use self::commands::Commands;
use super::answers::{greeted, unexpected_reply};
use super::args::Args;
use super::batcher::Batcher;
use super::codec;
use super::connection::link::Link;
use super::connection::node::Role;
use super::connection::subscriptions::Subscription;
use super::constants::CALLERS_CHANNEL_SUFFIX;
use super::losses::Receipt;
use super::names::PoolKeys;
use super::resp::Value;
use super::script::{MEND_POOL, RENEW_LEASE};
use crate::connection::socket::pubsub::Subscriber;

/// A pool that one client has open.
pub(super) struct RedisPool {
    link: Arc<Link>,
    keys: PoolKeys,
    listener: Weak<dyn PoolListener>,
    /// Commands that need storage travel apart, so that a full server does not refuse others with them.
    growing: Arc<Batcher<Commands>>,
    others: Arc<Batcher<Commands>>,
    listening: Mutex<BTreeMap<Topic, Subscription>>,
    /// Over which connection the next heartbeat goes.
    beats_on_pushes: AtomicBool,
    receipt: Arc<Receipt>,
}

impl RedisPool {
    pub(super) fn new(commands: Commands, listener: Weak<dyn PoolListener>) -> Self {
        let batcher = || Batcher::new(commands.link.clone(), commands.clone());
        let (growing, others) = (batcher(), batcher());
        let Commands { link, keys, receipt, .. } = commands;
        Self {
            link,
            keys,
            listener,
            growing,
            others,
            receipt,
            listening: Mutex::default(),
            beats_on_pushes: AtomicBool::default(),
        }
    }

    fn channel(&self, topic: Topic) -> Vec<u8> {
        let suffix = match topic {
            Topic::Workers => String::new(),
            Topic::Worker(worker) => format!("-{worker:016x}"),
            Topic::Callers => CALLERS_CHANNEL_SUFFIX.to_owned(),
        };
        [&self.keys.channel, suffix.as_bytes()].concat()
    }

    /// Runs a command that returns a list.
    async fn list(&self, command: redis::Cmd) -> Result<Vec<Value>> {
        if let Value::Array(values) = self.link.read(command).await? {
            Ok(values)
        } else {
            Err(unexpected_reply())
        }
    }

    async fn entries(&self, command: redis::Cmd) -> Result<Vec<Key>> {
        Ok(self.list(command).await?.into_iter().filter_map(bytes).map(Vec::from).collect())
    }

    async fn hash(&self, key: &[u8]) -> Result<Vec<(Bytes, Bytes)>> {
        codec::answer::pairs(&self.list(redis::cmd("HGETALL").arg(key).clone()).await?)
    }
}

fn bytes(value: Value) -> Option<Bytes> {
    if let Value::Text(bytes) = value { Some(bytes) } else { None }
}

impl PoolEngine for RedisPool {
    fn open(&self, settings: Settings, timeout: Duration) -> Reply<'_, Settings> {
        Box::pin(migration::Opening { pool: self, link: &self.link, timeout }.open(settings))
    }

    fn listen(&self, topic: Topic) -> Reply<'_, ()> {
        Box::pin(async move {
            if self.listening.lock().contains_key(&topic) {
                return Ok(());
            }
            let subscribed =
                self.link.subscribe(&self.channel(topic), Subscriber::Pool(self.listener.clone())).await?;
            // Two may have asked at once: the one before ends after this one has begun.
            let before = self.listening.lock().insert(topic, subscribed);
            drop(before);
            Ok(())
        })
    }

    fn ignore(&self, topic: Topic) {
        let before = self.listening.lock().remove(&topic);
        drop(before);
    }

    fn apply(&self, command: Arc<Command>) -> Reply<'_, command::Reply> {
        let batcher = if command.needs_storage() { &self.growing } else { &self.others };
        Box::pin(batcher.send(command))
    }

    fn rows(&self, table: Table, keys: &[Key]) -> Reply<'_, Vec<Option<Bytes>>> {
        let mut command = redis::cmd("HMGET");
        command.arg(self.keys.table(table)).arg(keys);
        Box::pin(async { Ok(self.list(command).await?.into_iter().map(bytes).collect()) })
    }

    fn table(&self, table: Table) -> Reply<'_, Vec<(Bytes, Bytes)>> {
        Box::pin(self.hash(self.keys.table(table)))
    }

    fn records_with(&self, letter: u8, cursor: u64) -> Reply<'_, RecordPage> {
        const RECORDS_PER_PAGE: usize = 2_000;
        let mut command = redis::cmd("HSCAN");
        command.arg(self.keys.table(Table::Records)).arg(cursor).arg("COUNT").arg(RECORDS_PER_PAGE);
        command.arg("MATCH").arg(&[letter, b'*'][..]);
        Box::pin(async move {
            let (next, fields) = codec::answer::scanned(self.link.read(command).await?)?;
            Ok((codec::answer::pairs(&fields)?, (next != 0).then_some(next)))
        })
    }

    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Reply<'_, Vec<Key>> {
        let mut command = redis::cmd("ZRANGEBYLEX");
        command
            .arg(self.keys.index())
            .arg([b"[", from.max(prefix)].concat())
            .arg([b"(", prefix, LAST].concat());
        command.arg("LIMIT").arg(0).arg(limit);
        Box::pin(self.entries(command))
    }

    fn range_back(&self, from: &[u8], end: &[u8], limit: usize) -> Reply<'_, Vec<Key>> {
        let mut command = redis::cmd("ZRANGE");
        command.arg(self.keys.index()).arg([b"(", end].concat()).arg([b"[", from].concat());
        command.arg(&["BYLEX", "REV", "LIMIT", "0"]).arg(limit);
        Box::pin(self.entries(command))
    }

    fn count(&self, from: &[u8], end: &[u8]) -> Reply<'_, usize> {
        let mut command = redis::cmd("ZLEXCOUNT");
        command.arg(self.keys.index()).arg([b"[", from].concat()).arg([b"(", end].concat());
        Box::pin(async {
            // `open` does not ask for this right, so its lack is reported here, without retries.
            let count = codec::answer::number(&self.link.read(command).await.map_err(greeted)?);
            count.map(|count| count as usize).ok_or_else(unexpected_reply)
        })
    }

    fn renew(&self, worker: WorkerId, beat: u64) -> Reply<'_, bool> {
        Box::pin(async move {
            let mut raise = redis::cmd("ZADD");
            raise
                .arg(self.keys.heartbeats())
                .arg(&["XX", "GT", "CH"])
                .arg(beat)
                .arg(&worker.to_be_bytes()[..]);
            // In turn, so that each connection shows that it lives and need not be asked.
            let role =
                if self.beats_on_pushes.fetch_not(Ordering::Relaxed) { Role::Pushes } else { Role::Commands };
            let raised = match self.link.beat(role, raise).await {
                // Without a lease no task would end, and a server that is full of tasks would stay full.
                Err(error) if error.kind() == ErrorKind::Limited => {
                    let mut args = Args::default();
                    args.push_number(beat);
                    args.push(worker.to_be_bytes());
                    self.link.run(&RENEW_LEASE, std::slice::from_ref(self.keys.heartbeats()), &args).await?
                }
                raised => raised?,
            };
            self.receipt.renewed_lease();
            Ok(raised == Value::Int(1))
        })
    }

    fn mend<'a>(&'a self, worker: WorkerId, members: &'a [WorkerId]) -> Reply<'a, Lost> {
        Box::pin(async move {
            let mut args = Args::default();
            args.push_number(self.link.now());
            [worker].iter().chain(members).for_each(|worker| args.push(worker.to_be_bytes()));
            let Value::Array(lost) = self.link.run(&MEND_POOL, &self.keys.names, &args).await? else {
                return Err(unexpected_reply());
            };
            let [heartbeats, routes, index] = [0, 1, 2].map(|at| lost.get(at) == Some(&Value::Int(1)));
            if index {
                self.receipt.report_loss();
            }
            Ok(Lost { heartbeats, routes, index })
        })
    }

    fn heartbeats(&self) -> Reply<'_, Vec<(WorkerId, u64)>> {
        Box::pin(async {
            let mut read = redis::cmd("ZRANGE");
            read.arg(self.keys.heartbeats()).arg(0).arg(-1).arg("WITHSCORES");
            let beats = codec::answer::scores(&self.list(read).await?)?;
            let beats =
                beats.iter().map(|(worker, beat)| Some((u64::from_be_bytes(*worker.first_chunk()?), *beat)));
            beats.collect::<Option<_>>().ok_or_else(unexpected_reply)
        })
    }

    fn has_lost_writes(&self) -> Reply<'_, bool> {
        Box::pin(async { self.receipt.check().await.map(|()| self.receipt.losses() > 0) })
    }

    fn destroy(&self) -> Reply<'_, bool> {
        migration::destroy(self)
    }
}

/// To a tool, which does not migrate it, a pool of format 2 would look absent. Its board lacks the cell of `lua/pool/fence.lua`.
pub(super) async fn refuse_format_2(link: &Link, keys: &PoolKeys) -> Result<()> {
    let board = keys.in_format_2("b");
    let (exists, is_fenced) = (redis::Cmd::exists(&board), redis::Cmd::hexists(&board, "f"));
    match tokio::try_join!(biased; link.read(exists), link.read(is_fenced))? {
        (Value::Int(1), Value::Int(0)) => {
            Err(Error::invalid("the pool has format 2: open it once without inspect, which migrates it"))
        }
        _ => Ok(()),
    }
}
