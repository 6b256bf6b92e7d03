//! Pools at a Redis server: cells that clients change by compare and set.
//!
//! All rules of a pool are in the [model](crate::model::pool). A client takes a step on a copy, and sends what the step has
//! changed with the condition that the copy was right: as a slot's owner that it still is it, in that epoch, and has heard of
//! all that others have changed there (one look at the board for a whole call); as anybody that the cells which it has read are
//! the same. So the server runs one short script whatever a step means, there is one meaning to test, and an owner, who makes
//! nearly all changes, reads nothing. The other way, each step as a script on keys of its slot, would have all rules a second
//! time, and the server would read and cut up each record twice on its way to the end.
//!
//! A pool is names in one hash slot, `ponos:{scope}:w:name:part`:
//!
//! | name | type | holds |
//! |---|---|---|
//! | `b` | hash | the board: who owns which slot in which epoch, nodes, groups; `v` is its version |
//! | `a` | sorted set | nodes with the counts that they raise |
//! | `n` | hash | slot → how often others than its owner have changed it, and when last what was there; `v` as in `b` |
//! | `q` | hash | `l` and a tenant or kind → how many of its jobs wait and run, for limits |
//! | `p` | hash | a node → how many permits of each limit it has |
//! | `j` and a slot | hash | the cells of a slot: a job is one of them |
//! | `c0`, `c0-` and a node, `c0e` | channels | changes of the board, changes of a node's slots by others, jobs that have ended |
//!
//! A task is three writes of its cell, when it is asked for, started and done, and what many that travel together share.

pub(super) mod writes;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use smol_str::SmolStr;

use super::answers::unexpected_reply;
use super::args::Args;
use super::batcher::Batcher;
use super::codec;
use super::connection::link::{Link, Role, Subscription};
use super::connection::pubsub::Subscriber;
use super::names::PoolKeys;
use super::resp::Value;
use super::script::{DESTROY_POOL, PERMIT, REDRAW, RENEW_LEASE};
use crate::engine::Reply;
use crate::engine::pool::{Page, PoolEngine, PoolSink, Topic};
use crate::error::{ErrorKind, Result};
use crate::model::pool::cells::Board;
use crate::model::pool::cells::{Redraw, Verdict, Write, limit_cell, member_cell};
use crate::model::pool::limit::Meter;
use crate::model::pool::permits::Ask;
use crate::model::pool::{NodeId, SlotId};
use writes::Writes;

/// How many cells one step of a scan looks at.
const PAGE: usize = 500;

/// A pool that one client has open.
pub(super) struct RedisPool {
    link: Arc<Link>,
    keys: PoolKeys,
    sink: Weak<dyn PoolSink>,
    /// What owners write is not refused because others travel with it for whom there is no room.
    owners: Arc<Batcher<Writes>>,
    others: Arc<Batcher<Writes>>,
    listening: Mutex<BTreeMap<Topic, Subscription>>,
}

impl RedisPool {
    pub(super) fn new(link: Arc<Link>, keys: PoolKeys, sink: Weak<dyn PoolSink>) -> Self {
        let owners = Batcher::new(link.clone(), Writes::new(&keys));
        let others = Batcher::new(link.clone(), Writes::new(&keys));
        Self { link, keys, sink, owners, others, listening: Mutex::default() }
    }

    fn channel(&self, topic: Topic) -> Vec<u8> {
        match topic {
            Topic::Board => self.keys.channel.clone(),
            Topic::Node(node) => [&self.keys.nodes[..], codec::group::name(node).as_bytes()].concat(),
            Topic::Ends => self.keys.ends.clone(),
        }
    }

    /// All fields of a hash.
    async fn all(&self, key: &[u8]) -> Result<Vec<(String, Vec<u8>)>> {
        let mut command = redis::cmd("HGETALL");
        command.arg(key);
        pairs(&array(self.link.read(command).await?)?)
    }

    async fn slot(&self, slot: SlotId, command: &str, args: &[&[u8]]) -> Result<Vec<Value>> {
        let mut command = redis::cmd(command);
        command.arg([&self.keys.slots[..], slot.to_string().as_bytes()].concat());
        command.arg(args);
        array(self.link.read(command).await?)
    }
}

fn array(value: Value) -> Result<Vec<Value>> {
    if let Value::Array(values) = value { Ok(values) } else { Err(unexpected_reply()) }
}

/// Names and values in turn.
fn pairs(fields: &[Value]) -> Result<Vec<(String, Vec<u8>)>> {
    let pair = |(name, value): (bytes::Bytes, bytes::Bytes)| {
        let name = String::from_utf8(name.to_vec()).map_err(|_| unexpected_reply())?;
        Ok((name, value.to_vec()))
    };
    codec::answer::pairs(fields)?.into_iter().map(pair).collect()
}

fn meter_of(value: &[u8]) -> Option<Meter> {
    let number = |at: usize| Some(u64::from_be_bytes(value.get(at..at + 8)?.try_into().ok()?));
    Some(Meter { waiting: number(0)?, running: number(8)?, next: number(16)?, freed: number(24)? })
}

fn number(text: &[u8]) -> Result<u64> {
    std::str::from_utf8(text).ok().and_then(|text| text.parse().ok()).ok_or_else(unexpected_reply)
}

impl PoolEngine for RedisPool {
    fn listen(&self, topic: Topic) -> Reply<'_, ()> {
        Box::pin(async move {
            if self.listening.lock().contains_key(&topic) {
                return Ok(());
            }
            let subscribed =
                self.link.subscribe(&self.channel(topic), Subscriber::Pool(self.sink.clone())).await?;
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

    fn board(&self) -> Reply<'_, (u64, Board)> {
        Box::pin(async {
            let mut board: Board = self.all(&self.keys.board).await?.into_iter().collect();
            let version = board.remove("v").map_or(Ok(0), |version| number(&version))?;
            Ok((version, board))
        })
    }

    fn redraw(&self, redraw: Redraw) -> Reply<'_, bool> {
        Box::pin(async move {
            let (sets, drops): (Vec<_>, Vec<_>) = redraw.cells.iter().partition(|(_, value)| value.is_some());
            let mut args = Args::default();
            args.push(&self.keys.channel);
            args.push(codec::pool::redrawn(&redraw));
            args.push_number(redraw.from);
            args.push_number(redraw.to);
            let counts = [redraw.dead.len(), redraw.come.len(), redraw.gone.len(), sets.len()];
            counts.into_iter().for_each(|count| args.push_number(count));
            for (node, beat) in &redraw.dead {
                args.push(codec::group::name(*node));
                args.push_number(*beat);
            }
            redraw.come.iter().chain(&redraw.gone).for_each(|node| args.push(codec::group::name(*node)));
            for (name, value) in sets {
                args.push(name);
                args.push(value.as_deref().unwrap_or_default());
            }
            drops.iter().for_each(|(name, _)| args.push(name));
            let keys = [&self.keys.board, &self.keys.beats, &self.keys.counts].map(Clone::clone);
            Ok(self.link.run(&REDRAW, &keys, &args).await? == Value::Int(1))
        })
    }

    fn renew(&self, node: NodeId, beat: u64) -> Reply<'_, bool> {
        Box::pin(async move {
            let mut raise = redis::cmd("ZADD");
            raise.arg(&self.keys.beats).arg(&["XX", "GT", "CH"]).arg(beat).arg(codec::group::name(node));
            // In turn, so that each connection shows that it lives and need not be asked.
            let role = if beat.is_multiple_of(2) { Role::Commands } else { Role::Pushes };
            let raised = match self.link.call_over(role, raise).await {
                // Without a lease no task would end, and a server that is full of tasks would stay full.
                Err(error) if error.kind() == ErrorKind::Limited => {
                    let mut args = Args::default();
                    args.push_number(beat);
                    args.push(codec::group::name(node));
                    self.link.run(&RENEW_LEASE, std::slice::from_ref(&self.keys.beats), &args).await?
                }
                raised => raised?,
            };
            Ok(raised == Value::Int(1))
        })
    }

    fn beats(&self) -> Reply<'_, Vec<(NodeId, u64)>> {
        Box::pin(async {
            let mut read = redis::cmd("ZRANGE");
            read.arg(&self.keys.beats).arg(0).arg(-1).arg("WITHSCORES");
            let beats = codec::answer::scores(&array(self.link.read(read).await?)?)?;
            let beats = beats.iter().map(|(node, beat)| Some((codec::group::id(node)?, *beat)));
            beats.collect::<Option<_>>().ok_or_else(unexpected_reply)
        })
    }

    fn write(&self, write: Write) -> Reply<'_, Verdict> {
        let batcher = if write.adds() { &self.others } else { &self.owners };
        Box::pin(batcher.send(write))
    }

    fn news(&self, slots: Vec<SlotId>) -> Reply<'_, (u64, Vec<u64>)> {
        Box::pin(async move {
            let mut command = redis::cmd("HMGET");
            command.arg(&self.keys.counts).arg("v").arg(&slots);
            let mut counts = array(self.link.read(command).await?)?.into_iter();
            let version = match counts.next() {
                Some(Value::Text(version)) => number(&version)?,
                _ => 0,
            };
            let count = |count: Value| match count {
                Value::Text(count) => count.first_chunk().map(|count| u64::from_be_bytes(*count)),
                _ => Some(0),
            };
            let counts = counts.map(count).collect::<Option<_>>().ok_or_else(unexpected_reply)?;
            Ok((version, counts))
        })
    }

    fn meter(&self, name: SmolStr) -> Reply<'_, Meter> {
        Box::pin(async move {
            let mut command = redis::cmd("HGET");
            command.arg(&self.keys.meters).arg(limit_cell(&name));
            match self.link.read(command).await? {
                Value::Text(meter) => meter_of(&meter).ok_or_else(unexpected_reply),
                _ => Ok(Meter::default()),
            }
        })
    }

    fn permit(&self, node: NodeId, asks: Vec<Ask>) -> Reply<'_, Vec<u64>> {
        Box::pin(async move {
            let mut args = Args::default();
            args.push(&self.keys.channel);
            args.push(member_cell(node));
            for ask in &asks {
                args.push(limit_cell(&ask.limit));
                args.push_number(ask.keeps);
                args.push_number(ask.more);
            }
            let keys = [&self.keys.board, &self.keys.meters, &self.keys.permits].map(Clone::clone);
            let given = array(self.link.run(&PERMIT, &keys, &args).await?)?;
            let number = |more| if let Value::Int(more) = more { Some(more.unsigned_abs()) } else { None };
            given.into_iter().map(number).collect::<Option<_>>().ok_or_else(unexpected_reply)
        })
    }

    fn meters(&self) -> Reply<'_, Vec<(SmolStr, Meter)>> {
        Box::pin(async {
            let (meters, permits) = (self.all(&self.keys.meters).await?, self.all(&self.keys.permits).await?);
            let read = |(name, value): (String, Vec<u8>)| Some((name, meter_of(&value)?));
            let meters: Option<BTreeMap<_, _>> = meters.into_iter().map(read).collect();
            let mut meters = meters.ok_or_else(unexpected_reply)?;
            for (_, held) in permits {
                for (limit, permits) in codec::pool::permits(held.into())? {
                    if let Some(meter) = meters.get_mut(&limit) {
                        meter.running = meter.running.saturating_sub(permits);
                    }
                }
            }
            let named = |(name, meter): (String, Meter)| Some((name.strip_prefix('l')?.into(), meter));
            Ok(meters.into_iter().filter_map(named).collect())
        })
    }

    fn read(&self, slot: SlotId, names: Vec<String>) -> Reply<'_, Vec<Option<Vec<u8>>>> {
        Box::pin(async move {
            let names: Vec<&[u8]> = names.iter().map(String::as_bytes).collect();
            let values = self.slot(slot, "HMGET", &names).await?;
            let value = |value| if let Value::Text(value) = value { Some(value.to_vec()) } else { None };
            Ok(values.into_iter().map(value).collect())
        })
    }

    fn destroy(&self) -> Reply<'_, bool> {
        Box::pin(async {
            let PoolKeys { slots, counts, board, beats, meters, permits, .. } = &self.keys;
            let keys = [slots, counts, board, beats, meters, permits].map(Clone::clone);
            Ok(self.link.run(&DESTROY_POOL, &keys, &Args::default()).await? == Value::Int(1))
        })
    }

    fn scan(&self, slot: SlotId, cursor: u64) -> Reply<'_, Page> {
        Box::pin(async move {
            let (cursor, count) = (cursor.to_string(), PAGE.to_string());
            let page = self.slot(slot, "HSCAN", &[cursor.as_bytes(), b"COUNT", count.as_bytes()]).await?;
            let [Value::Text(cursor), Value::Array(fields)] = &page[..] else {
                return Err(unexpected_reply());
            };
            let cursor = std::str::from_utf8(cursor).ok().and_then(|cursor| cursor.parse().ok());
            Ok(Page { cells: pairs(fields)?, cursor: cursor.ok_or_else(unexpected_reply)? })
        })
    }
}
