//! The rows of a peer's [log](ponos_ring_model::disk): protocol buffers, each followed by a checksum.
//!
//! This is a stored format. A later release may add fields; any other change needs a new format number.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use ponos_model::hash::stable;
use ponos_ring_model::PeerId;
use ponos_ring_model::data::pins::Pin;
use ponos_ring_model::data::stamp::Stamp;
use ponos_ring_model::disk::image::Image;
use ponos_ring_model::disk::lineage::Lineage;
use ponos_ring_model::disk::{Entry, State};
use ponos_ring_model::membership::layout::Tiers;
use ponos_ring_model::membership::vote::Voter;
use ponos_ring_model::timekeeper::{Now, SavedClocks};
use prost::Message as _;

use super::convert::{partition, read_all, vote};
use super::frame;

/// A row ends after the entry with which it has this many bytes.
const FULL_ROW_BYTES: usize = 4 << 20;

const CHECKSUM_BYTES: usize = size_of::<u64>();

/// Where peers can be reached. An operator names a lost member by its address, so that has to outlast a restart.
pub(crate) type Addresses = BTreeMap<PeerId, String>;

/// The entries of one step.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    pub number: u64,
    pub entries: Vec<Entry>,
    /// Empty unless it has a state.
    pub addresses: Addresses,
}

/// One transaction on the log.
#[derive(Clone, Debug)]
pub(crate) struct Commit {
    /// The new rows, each with the number of its last batch.
    pub rows: Vec<(u64, Vec<u8>)>,
    /// The rows whose last batch is before this one are deleted.
    pub trim: Option<u64>,
}

impl Commit {
    /// Encodes batches. Their rows are numbered from `first_row` on.
    pub(crate) fn new(first_row: u64, mut batches: Vec<Batch>) -> Self {
        let trim = batches.iter().flat_map(|batch| &batch.entries).filter_map(trim_of).max();
        batches.retain(|batch| Some(batch.number) >= trim);
        let mut commit = Self { rows: Vec::new(), trim };
        let mut open: Option<Row> = None;
        let mut row_bytes = 0;
        for Batch { number: batch, entries, mut addresses } in batches {
            for entry in entries {
                let number = first_row + commit.rows.len() as u64;
                let row = open.get_or_insert_with(|| Row { number, first_batch: batch, ..Row::default() });
                row.last_batch = batch;
                row.addresses.append(&mut addresses);
                row_bytes += entry.size();
                row.entries.push(entry.into());
                if row_bytes >= FULL_ROW_BYTES {
                    commit.rows.extend(open.take().map(|row| row.seal()));
                    row_bytes = 0;
                }
            }
        }
        commit.rows.extend(open.map(|row| row.seal()));
        commit
    }
}

const fn trim_of(entry: &Entry) -> Option<u64> {
    if let Entry::Trim(before) = entry { Some(*before) } else { None }
}

/// What a log holds.
#[derive(Debug, Default)]
pub(crate) struct Replay {
    pub image: Image,
    pub addresses: Addresses,
    pub next_row: u64,
    first_batch: Option<u64>,
    trim: Option<u64>,
}

impl Replay {
    /// Takes in the next row. An error describes the damage.
    pub(crate) fn add(&mut self, bytes: &[u8]) -> Result<(), &'static str> {
        let (content, checksum) = bytes.split_last_chunk::<CHECKSUM_BYTES>().ok_or("a row is cut off")?;
        if stable(content) != u64::from_be_bytes(*checksum) {
            return Err("a row has a wrong checksum");
        }
        let row = Row::decode(content).map_err(|_| "a row cannot be read")?;
        if self.first_batch.is_some() && row.number != self.next_row {
            return Err("a row is missing");
        }
        self.first_batch.get_or_insert(row.first_batch);
        self.next_row = row.number + 1;
        if !row.addresses.is_empty() {
            self.addresses = row.addresses;
        }
        for entry in row.entries {
            let entry = entry.read().ok_or("an entry cannot be read")?;
            self.trim = trim_of(&entry).or(self.trim);
            self.image.apply(row.last_batch, entry);
        }
        Ok(())
    }

    /// After the last row: checks that the log begins where it should.
    pub(crate) fn finish(self) -> Result<Self, &'static str> {
        let is_whole = self.first_batch <= Some(self.trim.unwrap_or(1));
        if is_whole { Ok(self) } else { Err("its first rows are missing") }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct Row {
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(uint64, tag = "2")]
    first_batch: u64,
    #[prost(uint64, tag = "3")]
    last_batch: u64,
    #[prost(message, repeated, tag = "4")]
    entries: Vec<StoredEntry>,
    #[prost(btree_map = "fixed64, string", tag = "5")]
    addresses: Addresses,
}

impl Row {
    fn seal(&self) -> (u64, Vec<u8>) {
        let mut bytes = self.encode_to_vec();
        bytes.extend(stable(&bytes).to_be_bytes());
        (self.last_batch, bytes)
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct StoredEntry {
    #[prost(uint32, tag = "1")]
    partition: u32,
    #[prost(bytes = "bytes", tag = "2")]
    key: Bytes,
    /// Since when the peer has the record, or when the pin was renewed.
    #[prost(uint64, tag = "3")]
    since: u64,
    #[prost(oneof = "Content", tags = "4, 5, 6, 7, 8, 9, 10")]
    content: Option<Content>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum Content {
    #[prost(message, tag = "4")]
    Put(frame::Record),
    #[prost(message, tag = "5")]
    Remove(()),
    #[prost(message, tag = "6")]
    Clear(()),
    #[prost(message, tag = "7")]
    Pin(StoredPin),
    #[prost(bytes = "bytes", tag = "8")]
    Ledger(Bytes),
    #[prost(message, boxed, tag = "9")]
    State(Box<StoredState>),
    #[prost(uint64, tag = "10")]
    Trim(u64),
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct StoredPin {
    #[prost(fixed64, tag = "1")]
    hash: u64,
    #[prost(fixed64, tag = "2")]
    oldest_write: u64,
}

impl From<Entry> for StoredEntry {
    fn from(entry: Entry) -> Self {
        let of = |content| Self { content: Some(content), ..Self::default() };
        match entry {
            Entry::Put(partition, key, record, since) => {
                Self { partition: partition.into(), key, since, ..of(Content::Put(record.into())) }
            }
            Entry::Remove(partition, key) => {
                Self { partition: partition.into(), key, ..of(Content::Remove(())) }
            }
            Entry::Clear(partition) => Self { partition: partition.into(), ..of(Content::Clear(())) },
            Entry::Pin(partition, hash, Pin { oldest_write, renewed }) => {
                let pin = StoredPin { hash, oldest_write: oldest_write.number() };
                Self { partition: partition.into(), since: renewed, ..of(Content::Pin(pin)) }
            }
            Entry::Ledger(key, ledger) => Self { key, ..of(Content::Ledger(ledger)) },
            Entry::State(state) => of(Content::State(Box::new((*state).into()))),
            Entry::Trim(before) => of(Content::Trim(before)),
        }
    }
}

impl StoredEntry {
    fn read(self) -> Option<Entry> {
        let partition = partition(self.partition)?;
        Some(match self.content? {
            Content::Put(record) => Entry::Put(partition, self.key, record.read()?, self.since),
            Content::Remove(()) => Entry::Remove(partition, self.key),
            Content::Clear(()) => Entry::Clear(partition),
            Content::Pin(StoredPin { hash, oldest_write }) => {
                let pin = Pin { oldest_write: Stamp::from_number(oldest_write), renewed: self.since };
                Entry::Pin(partition, hash, pin)
            }
            Content::Ledger(ledger) => Entry::Ledger(self.key, ledger),
            Content::State(state) => Entry::State(Box::new(state.read()?)),
            Content::Trim(before) => Entry::Trim(before),
        })
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct StoredState {
    #[prost(message, optional, tag = "1")]
    me: Option<frame::Member>,
    #[prost(uint64, tag = "2")]
    start_count: u64,
    #[prost(message, repeated, tag = "3")]
    starts: Vec<frame::Mark>,
    #[prost(bool, tag = "4")]
    is_stale: bool,
    #[prost(uint64, tag = "5")]
    here: u64,
    #[prost(uint64, tag = "6")]
    time: u64,
    #[prost(uint64, tag = "7")]
    wall: u64,
    #[prost(bool, tag = "8")]
    follows_wall: bool,
    #[prost(fixed64, tag = "9")]
    ceiling: u64,
    #[prost(message, optional, tag = "10")]
    view: Option<frame::View>,
    #[prost(message, optional, tag = "11")]
    vote: Option<frame::Vote>,
    #[prost(uint64, tag = "12")]
    round: u64,
    /// The numbers of the layouts plus one; 0 for none.
    #[prost(uint64, repeated, tag = "13")]
    synced: Vec<u64>,
    #[prost(btree_map = "uint32, uint64", tag = "14")]
    strays: BTreeMap<u32, u64>,
    #[prost(message, repeated, tag = "15")]
    removed: Vec<frame::Member>,
    #[prost(btree_map = "fixed64, message", tag = "16")]
    marks: BTreeMap<u64, frame::Mark>,
    #[prost(uint32, tag = "17")]
    tiers: u32,
    #[prost(uint64, optional, tag = "18")]
    mixes: Option<u64>,
    #[prost(uint64, tag = "19")]
    turned: u64,
    #[prost(uint64, tag = "20")]
    contact: u64,
    #[prost(uint64, tag = "21")]
    calm: u64,
    #[prost(fixed64, tag = "22")]
    horizon: u64,
    #[prost(fixed64, tag = "23")]
    file_id: u64,
    #[prost(uint64, tag = "24")]
    guessed_ms: u64,
}

impl From<State> for StoredState {
    fn from(state: State) -> Self {
        Self {
            me: Some(state.me.into()),
            start_count: state.lineage.count,
            starts: state.lineage.starts.into_iter().map(Into::into).collect(),
            is_stale: state.is_stale,
            file_id: state.file_id,
            here: state.clocks.now.here,
            time: state.clocks.now.time,
            wall: state.clocks.wall,
            guessed_ms: state.clocks.guessed_ms,
            follows_wall: state.clocks.follows_wall,
            ceiling: state.ceiling.number(),
            view: state.view.map(|view| (&*view).into()),
            vote: Some(vote(state.voter.promised, state.voter.agreed)),
            round: state.round,
            synced: state.synced.into_iter().map(|layout| layout.map_or(0, |layout| layout + 1)).collect(),
            strays: state.strays.into_iter().map(|(partition, since)| (partition.into(), since)).collect(),
            removed: state.removed.into_iter().map(Into::into).collect(),
            marks: state.marks.into_iter().map(|(peer, mark)| (peer, mark.into())).collect(),
            tiers: state.tiers.0.into(),
            mixes: state.mixes,
            turned: state.turned,
            contact: state.contact,
            calm: state.calm,
            horizon: state.horizon.number(),
        }
    }
}

impl StoredState {
    fn read(self) -> Option<State> {
        let vote = self.vote?;
        let strays = self.strays.into_iter().map(|(id, since)| Some((partition(id)?, since)));
        let now = Now { here: self.here, time: self.time };
        Some(State {
            me: self.me?.read()?,
            lineage: Lineage {
                count: self.start_count,
                starts: self.starts.into_iter().map(Into::into).collect(),
            },
            is_stale: self.is_stale,
            file_id: self.file_id,
            clocks: SavedClocks {
                now,
                wall: self.wall,
                guessed_ms: self.guessed_ms,
                follows_wall: self.follows_wall,
            },
            ceiling: Stamp::from_number(self.ceiling),
            view: read_all(self.view, frame::View::read)?.map(Arc::new),
            voter: Voter { promised: vote.ballot()?, agreed: vote.agreed()? },
            round: self.round,
            synced: self.synced.into_iter().map(|layout| layout.checked_sub(1)).collect(),
            strays: strays.collect::<Option<_>>()?,
            removed: self.removed.into_iter().map(frame::Member::read).collect::<Option<_>>()?,
            marks: self.marks.into_iter().map(|(peer, mark)| (peer, mark.into())).collect(),
            tiers: Tiers(self.tiers.try_into().ok()?),
            mixes: self.mixes,
            turned: self.turned,
            contact: self.contact,
            calm: self.calm,
            horizon: Stamp::from_number(self.horizon),
        })
    }
}
