//! Whether a server still has a write. It is found out by plain reads, so also while the server takes no writes.

use ponos_base::time;
use ponos_model::error::Result;
use ponos_model::stream::log::Item;
use ponos_model::stream::record::EventId;
use ponos_pool_model::pool::history::{self, History, Mark};
use ponos_store::records;
use redis::Cmd;

use crate::codec;
use crate::codec::answer::{log_message, number, parts};
use crate::connection::clock::wall_ms;
use crate::connection::link::Link;
use crate::names::{self, MapKeys, StreamKeys};
use crate::resp::Value;
use ponos_store::records::map::Keep;

/// What has become of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// It is there, in the current generation.
    Kept,
    /// It is there, and its generation has ended.
    Outlived,
    /// A program has destroyed its object.
    Deleted,
    /// Its object is there without it.
    Lost,
    /// Its whole object is lost. There may be a new one of that name.
    Gone,
    /// The stored history does not reach back to it.
    Unknown,
    /// Its server was a replica meanwhile, so another write may have its number.
    Doubtful,
}

/// Where an object keeps its history.
pub(crate) enum Keys {
    Map(MapKeys),
    Stream(Box<StreamKeys>),
    /// The key of its records.
    Pool(Vec<u8>),
}

impl Keys {
    pub(super) async fn verify(&self, link: &Link, mark: Mark) -> Result<Standing> {
        let standing = match self {
            Self::Map(keys) => of_map(link, keys, mark).await?,
            Self::Stream(keys) => of_stream(link, keys, mark).await?,
            Self::Pool(records) => of_pool(link, records, mark).await?,
        };
        let is_missing = matches!(standing, Standing::Gone | Standing::Unknown);
        Ok(if is_missing && self.has_tombstone(link, mark).await? { Standing::Deleted } else { standing })
    }

    pub(super) async fn has_tombstone(&self, link: &Link, mark: Mark) -> Result<bool> {
        let head = match self {
            Self::Map(keys) => keys.hash(),
            Self::Stream(keys) => keys.info(),
            Self::Pool(records) => records,
        };
        let destroyed = link.read_in_time(Cmd::hget(names::tombstone(head), "")).await?;
        Ok(number(&destroyed) >= Some(mark.generation))
    }
}

async fn of_map(link: &Link, keys: &MapKeys, mark: Mark) -> Result<Standing> {
    let Value::Text(head) = link.read_in_time(Cmd::hget(keys.hash(), "")).await? else {
        return Ok(Standing::Gone);
    };
    let tip = Mark::from(records::map::decode_tip(&head)?.position);
    if tip.generation <= mark.generation {
        return Ok(if tip < mark { Standing::Lost } else { Standing::Kept });
    }
    let mut next_generation = redis::cmd("XRANGE");
    next_generation.arg(keys.log()).arg(format!("{}-0", mark.generation + 1)).arg(&["+", "COUNT", "1"]);
    let Some(entry) = parts(&link.read_in_time(next_generation).await?).first().cloned() else {
        return Ok(Standing::Unknown);
    };
    let first = records::map::decode_message(&log_message(entry)?, Keep::Message)?;
    Ok(match first.bridges_from().map(Mark::from) {
        Some(end) if end.generation == 0 => Standing::Gone,
        Some(end) if end < mark => Standing::Lost,
        Some(end) if end.generation == mark.generation => Standing::Outlived,
        None if first.begins_incarnation() => Standing::Gone,
        _ => Standing::Unknown,
    })
}

async fn of_stream(link: &Link, keys: &StreamKeys, mark: Mark) -> Result<Standing> {
    let found = link.read_in_time(keys.read_lineage()).await?;
    let [Value::Text(head), Value::Text(begins)] = parts(&found) else { return Ok(Standing::Gone) };
    let last = codec::message::tail(head, false, None)?.last;
    let lineage = records::batch::lineage(begins, last.seq);
    let event = EventId { generation: mark.generation, seq: mark.count };
    Ok(match lineage.common(event) {
        Some(common) if common.seq < event.seq => Standing::Lost,
        Some(_) if last.generation == event.generation => Standing::Kept,
        Some(_) => Standing::Outlived,
        None if codec::message::incarnation(head)? > event.generation => Standing::Gone,
        None if lineage.estimate_common(event).is_some() => Standing::Lost,
        None => Standing::Unknown,
    })
}

async fn of_pool(link: &Link, records: &[u8], mark: Mark) -> Result<Standing> {
    let Value::Text(record) = link.read_in_time(Cmd::hget(records, history::KEY)).await? else {
        return Ok(Standing::Gone);
    };
    let history = History(&record);
    Ok(match (history.lacks(mark), history.reaches_back_to(mark)) {
        (true, true) => Standing::Lost,
        (true, false) => Standing::Gone,
        (false, false) => Standing::Unknown,
        (false, true) if history.last().generation == mark.generation => Standing::Kept,
        (false, true) => Standing::Outlived,
    })
}

async fn server_time(link: &Link) -> Result<u64> {
    wall_ms(&link.read_in_time(redis::cmd("TIME")).await?)
}

/// An event that was published for later. It has no number yet, so it is looked up.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct DelayedEvent {
    /// As `lua/stream/publish.lua` stores it.
    member: Vec<u8>,
    /// It is not appended before this time.
    earliest: u64,
    process: Option<u64>,
}

impl DelayedEvent {
    pub(super) fn new(link: &Link, item: &Item) -> Self {
        let id = item.dedup.as_bytes();
        let sent = link.now().saturating_sub(time::whole_ms(link.servers.timeout()));
        Self {
            member: [&(id.len() as u16).to_be_bytes(), id, item.record.packed()].concat(),
            earliest: sent.saturating_add(item.delay),
            process: link.process(),
        }
    }

    pub(super) async fn verify(&self, link: &Link, keys: &Keys) -> Result<Standing> {
        let Keys::Stream(keys) = keys else { return Ok(Standing::Deleted) };
        let score = link.read_in_time(Cmd::zscore(keys.delayed(), &self.member[..])).await?;
        Ok(match score {
            // It was appended, or a program has purged the stream.
            Value::Nil if link.now() >= self.earliest || link.process() == self.process => Standing::Deleted,
            // A client that has connected just after a jump goes by the server's clock, and may have appended it.
            Value::Nil if server_time(link).await? >= self.earliest => Standing::Deleted,
            Value::Nil => Standing::Lost,
            _ => Standing::Kept,
        })
    }
}
