//! Reads of a stream by plain commands. The scripts that do the same may write, and a read-only user cannot run them.

use std::sync::atomic::Ordering;

use bytes::Bytes;
use ponos_engine::stream::Tail;
use ponos_model::error::{Error, Result};
use ponos_model::stream::record::Batch;
use ponos_store::records::{batch, u64_at};
use redis::Cmd;

use super::RedisStream;
use crate::codec::answer::parts;
use crate::codec::message;
use crate::resp::Value;

/// Where the head of a stream has the bytes ever appended: see `lua/stream/begin.lua`.
const TOTAL_AT: usize = 16;

impl RedisStream {
    async fn head(&self) -> Result<Option<Bytes>> {
        let Value::Text(head) = self.link.read(Cmd::hget(self.keys.info(), "")).await? else {
            return Ok(None);
        };
        if batch::is_format_1(&head) {
            return Err(Error::invalid(
                "the stream has format 1: open it once without inspect, which migrates it",
            ));
        }
        Ok(Some(head))
    }

    /// It knows of no delayed event: those are left to the programs.
    pub(super) async fn read_tail(&self) -> Result<Option<Tail>> {
        let length = self.link.read(redis::cmd("XLEN").arg(self.keys.log()).clone());
        let (Some(head), length) = tokio::try_join!(biased; self.head(), length)? else { return Ok(None) };
        let tail = message::tail(&head, length == Value::Int(0), None)?;
        self.incarnation.store(message::incarnation(&head)?, Ordering::Relaxed);
        Ok(Some(tail))
    }

    /// The first batch that reaches an event, if it is readable, and the bytes before it.
    async fn batch_at(&self, seq: u64) -> Result<Option<(Batch, u64)>> {
        let from = format!("{}-{seq}", self.incarnation.load(Ordering::Relaxed));
        let found = self
            .link
            .read(redis::cmd("XRANGE").arg(self.keys.log()).arg(&[&from, "+", "COUNT", "1"]).clone())
            .await?;
        let fields = parts(&found).first().and_then(|entry| parts(entry).get(1)).map(parts);
        let Some([Value::Text(head), Value::Text(events), ..]) = fields else { return Ok(None) };
        let before = batch::Head::decode(head).map(|head| head.before);
        Ok(batch::batch(head, events).ok().zip(before))
    }

    pub(super) async fn read_measure(&self, tail: Tail) -> Result<Tail> {
        let (Some(head), Some((batch, before))) = tokio::try_join!(self.head(), self.batch_at(tail.first))?
        else {
            return Ok(tail);
        };
        let trimmed = batch.records.iter().take(tail.first.saturating_sub(batch.first) as usize);
        let before = before.saturating_add(trimmed.map(|record| record.packed().len() as u64).sum());
        let bytes = u64_at(&head, TOTAL_AT).unwrap_or(0).saturating_sub(before);
        Ok(Tail { first: tail.first.max(batch.first).min(tail.last.seq + 1), bytes, ..tail })
    }

    /// A binary search, with a round trip for each step.
    pub(super) async fn read_since(&self, at: u64) -> Result<u64> {
        let Some(tail) = self.read_tail().await? else { return Ok(1) };
        let (mut low, mut high) = (tail.first, tail.last.seq + 1);
        while low < high {
            let middle = low.midpoint(high);
            match self.batch_at(middle).await? {
                Some((batch, _)) if batch.at < at => low = batch.last().max(middle) + 1,
                Some((batch, _)) => high = batch.first.min(middle),
                None => high = middle,
            }
        }
        Ok(low)
    }
}
