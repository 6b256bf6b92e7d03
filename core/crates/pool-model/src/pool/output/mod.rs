//! The output of a task, and the values that it publishes.
//!
//! Output is a list of chunks of text. It is stored as numbered pages, which are never changed. A page replaces the chunks from its
//! [`start`](Page::start) on, so a page that starts before the end of the list discards the rest. When pages take far more space than
//! their chunks, the writer begins a new *generation* with one page that has them all.
//!
//! Guarantee: a reader that applies its items in order has the stored list, from any cursor. A cursor has a hash of the chunks before
//! it, so that also holds after the engine has lost pages.

pub mod reader;
#[cfg(test)]
mod tests;
mod values;
pub mod writer;

use bytes::Bytes;
use ponos_model::hash;
use smol_str::SmolStr;

use super::keys::{Fields, Key};
use super::wire::structs;

/// How many bytes the output of a task may have. Discarded chunks do not count.
pub const MAX_OUTPUT_BYTES: usize = 4 << 20;

/// What each chunk counts for beside its text and the name of its step.
pub const CHUNK_OVERHEAD_BYTES: usize = 8;

/// How many bytes the published values of a task may have, with their names.
pub const MAX_PUBLISHED_BYTES: usize = 64 << 10;

/// A write would make the output, or the published values, so large.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge(pub usize);

/// The published values of a task, sorted by name.
pub type Published = Vec<PublishedValue>;

structs! {
    /// A value that a handler has published.
    pub struct PublishedValue {
        /// Its name.
        pub name: SmolStr,
        /// Its bytes.
        pub value: Bytes,
        /// A step that was running at that time, and may have published it; empty for none.
        pub step: SmolStr,
    }

    /// The place in a handler at which a chunk was written.
    pub struct Source {
        /// Whether it is inside a step.
        pub is_step: bool,
        /// The name of that step. Outside of steps: a step that was running meanwhile, if any.
        pub step: SmolStr,
        /// Outside of steps: the [cursor](crate::pool::durable::replay::Replay::cursor) of the handler.
        pub cursor: u64,
    }

    /// Chunks in a row with one source.
    pub struct Passage {
        /// Their source.
        pub source: Source,
        /// Their texts.
        pub texts: Vec<Bytes>,
    }

    /// Says that the chunks outside of steps so far stay, if a checkpoint is stored. It is written just before that checkpoint.
    pub struct Mark {
        /// How many such chunks there are.
        pub chunks: u32,
        /// The name of the checkpoint.
        pub checkpoint: SmolStr,
        /// The hash of the value that the checkpoint must have, if that can be replaced; otherwise 0.
        pub value_hash: u64,
        /// The step that has remembered that value; empty for none. Its next try goes on there.
        pub step: SmolStr,
        /// How many chunks of that step stay.
        pub step_chunks: u32,
    }

    /// One write of output.
    pub struct Page {
        /// The fence of the run that has written it.
        pub fence: u64,
        /// The index of its first chunk.
        pub start: u32,
        /// The hash of the chunks before that.
        pub hash: u64,
        /// The index of its first mark.
        pub first_mark: u32,
        /// Its marks.
        pub marks: Vec<Mark>,
        /// Its chunks.
        pub passages: Vec<Passage>,
    }
}

impl Source {
    fn is_beside_step(&self) -> bool {
        !self.is_step && !self.step.is_empty()
    }
}

impl Page {
    /// Its chunks, each with the hash of the list up to its end.
    fn chunks(&self) -> impl Iterator<Item = Chunk> {
        let texts =
            self.passages.iter().flat_map(|passage| passage.texts.iter().map(|text| (&passage.source, text)));
        texts.scan(self.hash, |hash, (source, text)| {
            let chunk = Chunk::behind(*hash, source.clone(), text.clone());
            *hash = chunk.hash;
            Some(chunk)
        })
    }
}

#[derive(Clone, Debug)]
struct Chunk {
    source: Source,
    text: Bytes,
    /// Of the list up to the end of this chunk.
    hash: u64,
}

impl Chunk {
    fn behind(hash: u64, source: Source, text: Bytes) -> Self {
        let hash = hash::stable(&Key::new().number(hash).name(&*source.step).then(&text));
        Self { source, text, hash }
    }

    fn bytes(&self) -> usize {
        CHUNK_OVERHEAD_BYTES + self.source.step.len() + self.text.len()
    }
}
