//! Changes of cells in shared calls: how a batch of them is sent, and what the answer means.

use std::hash::Hash;

use bytes::BufMut;
use foldhash::HashMap;

use crate::engine::redis::args::Args;
use crate::engine::redis::batcher::{BatchKind, Done};
use crate::engine::redis::codec;
use crate::engine::redis::names::PoolKeys;
use crate::engine::redis::resp::Value;
use crate::engine::redis::script::{SETTLE_CELLS, Script, WRITE_CELLS};
use crate::error::Result;
use crate::model::pool::cells::member_cell;
use crate::model::pool::cells::{ASSIGNED, Asks, By, Cell, Verdict, Write, limit_cell, owner};
use crate::model::pool::{NodeId, SlotId};

/// About how many bytes a request takes in a call beside its cells.
const FRAMING: usize = 64;

/// What is written to one pool.
pub(in crate::engine::redis) struct Writes {
    /// The board, the counts of changes, with what the names of slots begin, and what limits count.
    keys: [Vec<u8>; 4],
    /// With what the channels of nodes begin, the channel of ends and that of the board.
    channels: Args,
}

/// Which script does a batch.
#[derive(Clone, Copy)]
pub(in crate::engine::redis) enum ScriptKind {
    /// With cells that are new: a server that is full refuses it.
    New,
    /// Without.
    Known,
}

impl Writes {
    pub(in crate::engine::redis) fn new(keys: &PoolKeys) -> Self {
        let mut channels = Args::default();
        channels.push(&keys.nodes);
        channels.push(&keys.ends);
        channels.push(&keys.channel);
        let keys = [&keys.board, &keys.counts, &keys.slots, &keys.meters].map(Clone::clone);
        Self { keys, channels }
    }
}

/// Things with numbers from 1, in the order in which they come first.
#[derive(Default)]
struct Numbered<T> {
    numbers: HashMap<T, u16>,
    things: Vec<T>,
}

impl<T: Clone + Eq + Hash> Numbered<T> {
    fn number(&mut self, thing: &T) -> u16 {
        if let Some(number) = self.numbers.get(thing) {
            return *number;
        }
        self.things.push(thing.clone());
        let number = short(self.things.len());
        self.numbers.insert(thing.clone(), number);
        number
    }
}

fn short(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// Whether a request adds one waiting job, and neither reads nor changes anything else.
fn only_adds(request: &Write) -> bool {
    let Write { by, new, more, cells, ended, counts, asks, .. } = request;
    matches!((by, new, asks), (By::Anybody(seen), Some(_), Asks::Wait(_)) if seen.is_empty())
        && more.len() + cells.len() + ended.len() == 0
        && counts.iter().all(|count| (count.waiting, count.running, count.freed) == (1, 0, 0))
}

/// The arguments of `lua/pool/write.lua`, while requests are added.
#[derive(Default)]
struct Call<'a> {
    slots: Numbered<SlotId>,
    nodes: Numbered<NodeId>,
    limits: Numbered<&'a str>,
    shapes: Numbered<Vec<u8>>,
    /// The shape of the last request: its memory is used again.
    shape: Vec<u8>,
    heads: Vec<u8>,
    cells: Args,
}

impl<'a> Call<'a> {
    fn add(&mut self, request: &'a Write) {
        let (node, seen) = match &request.by {
            By::Owner(fence, _) => (self.nodes.number(&fence.node), &[][..]),
            By::Anybody(seen) => (0, &seen[..]),
        };
        let shape = self.shape(request, node, seen.len());
        self.heads.put_u16(self.slots.number(&request.slot));
        self.heads.put_u16(shape);
        if let By::Owner(fence, heard) = &request.by {
            self.heads.put_u64(*heard);
            self.heads.put_slice(&owner(fence.node, fence.epoch));
        }
        let args = &mut self.cells;
        if let Some((name, value)) = &request.new {
            args.push(name);
            args.push(value);
        }
        for (name, value) in seen.iter().chain(request.cells.iter().filter(|(_, value)| value.is_some())) {
            args.push(name);
            args.push(value.as_deref().unwrap_or_default());
        }
        request.cells.iter().filter(|(_, value)| value.is_none()).for_each(|(name, _)| args.push(name));
        request.ended.iter().for_each(|job| args.push(codec::pool::ended(request.slot, job)));
        for (slot, name, value) in &request.more {
            args.push(self.slots.number(slot).to_be_bytes());
            args.push(name);
            args.push(value);
        }
    }

    /// The number of the shape of a request.
    fn shape(&mut self, request: &'a Write, node: u16, seen: usize) -> u16 {
        let sets = request.cells.iter().filter(|(_, value)| value.is_some()).count();
        let (new, drops) = (usize::from(request.new.is_some()), request.cells.len() - sets);
        let (asks, at) = match request.asks {
            Asks::Nothing => (0, 0),
            Asks::Wait(known) => (1, known),
            Asks::Start(at) => (2, at),
        };
        let shape = &mut self.shape;
        shape.clear();
        shape.put_u16(node);
        for count in [new, seen, sets, drops, request.ended.len(), request.more.len()] {
            shape.put_u16(short(count));
        }
        shape.put_u8(asks);
        shape.put_u64(at);
        shape.put_u8(only_adds(request).into());
        for count in &request.counts {
            shape.put_u16(self.limits.number(&count.name.as_str()));
            shape.put_i32(count.waiting);
            shape.put_i32(count.running);
            shape.put_i32(count.freed);
        }
        self.shapes.number(shape)
    }

    fn append_to(self, args: &mut Args, requests: usize) {
        let (slots, nodes, limits) = (self.slots.things, self.nodes.things, self.limits.things);
        let counts = [slots.len(), nodes.len(), limits.len(), self.shapes.things.len(), requests];
        args.push_parts(&[counts.map(|count| short(count).to_be_bytes()).as_flattened(), &self.heads]);
        slots.into_iter().for_each(|slot| args.push_number(slot));
        nodes.into_iter().for_each(|node| args.push(member_cell(node)));
        limits.into_iter().for_each(|limit| args.push(limit_cell(limit)));
        args.push(ASSIGNED);
        self.shapes.things.iter().for_each(|shape| args.push(shape));
        args.append(&self.cells);
    }
}

impl BatchKind for Writes {
    type Request = Write;
    type Verdict = Verdict;
    type ScriptKind = ScriptKind;
    type News = ();

    fn size(request: &Write) -> usize {
        let sizes = |cells: &[Cell]| -> usize {
            cells.iter().map(|(name, value)| name.len() + value.as_ref().map_or(0, Vec::len)).sum()
        };
        let seen = if let By::Anybody(seen) = &request.by { sizes(seen) } else { 0 };
        let new = request.new.as_ref().map_or(0, |(name, value)| name.len() + value.len());
        let more = request.more.iter().map(|(_, name, value)| name.len() + value.len()).sum::<usize>();
        seen + new + more + sizes(&request.cells)
    }

    fn work(request: &Write) -> usize {
        2 + request.cells.len()
    }

    fn calls(request: &Write) -> usize {
        if only_adds(request) { 2 } else { 3 }
    }

    /// One with many slots: a call has room for the names of so many and no more.
    fn alone(request: &Write) -> bool {
        !request.more.is_empty()
    }

    fn keys(&self) -> &[Vec<u8>] {
        &self.keys
    }

    fn script(form: ScriptKind) -> &'static Script {
        match form {
            ScriptKind::New => &WRITE_CELLS,
            ScriptKind::Known => &SETTLE_CELLS,
        }
    }

    fn pack(&self, requests: &[&Write]) -> (ScriptKind, Args) {
        let (mut call, mut args) = (Call::default(), self.channels.clone());
        call.slots.numbers.reserve(requests.len());
        call.cells.reserve(requests.iter().map(|request| Self::size(request) + FRAMING).sum());
        requests.iter().for_each(|request| call.add(request));
        call.append_to(&mut args, requests.len());
        let is_new = requests.iter().any(|request| request.adds());
        (if is_new { ScriptKind::New } else { ScriptKind::Known }, args)
    }

    fn unpack(&self, _form: ScriptKind, answer: Value, requests: &[&Write]) -> Option<Result<Done<Self>>> {
        let Value::Array(verdicts) = answer else { return None };
        let verdicts: Vec<_> = verdicts.iter().map(verdict).collect::<Option<_>>()?;
        (verdicts.len() == requests.len())
            .then(|| Ok(Done { news: None, verdicts: verdicts.into_iter().map(Ok).collect() }))
    }

    fn tell(&self, (): ()) {}
}

/// What has become of a request.
pub(in crate::engine::redis) fn verdict(answer: &Value) -> Option<Verdict> {
    if let Value::Array(limited) = answer {
        let [Value::Int(at), Value::Int(until), Value::Int(freed)] = &limited[..] else { return None };
        let until = Some(until.unsigned_abs()).filter(|until| *until > 0);
        return Some(Verdict::Limited(usize::try_from(*at).ok()?, until, freed.unsigned_abs()));
    }
    let Value::Int(answer) = answer else { return None };
    Some(match answer {
        0.. => Verdict::Done(answer.unsigned_abs()),
        -1 => Verdict::There,
        -2 => Verdict::Differs,
        -3 => Verdict::Fenced,
        -4 => Verdict::Moved,
        _ => Verdict::Behind(answer.unsigned_abs() - 4),
    })
}
