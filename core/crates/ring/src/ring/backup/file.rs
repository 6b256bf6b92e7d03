//! The file of a ring's export: a header, then chunks. Each chunk is its length, a protocol buffer and a checksum.
//!
//! This is a stored format. A later release may add fields; any other change needs a new format number.

use std::io::{self, Read, Write};

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_model::hash::stable;
use prost::Message as _;

const MAGIC: &[u8; 12] = b"ponos ring\r\n";
const FORMAT_VERSION: u32 = 1;

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Chunk {
    /// Its position in the file, from 0.
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(message, repeated, tag = "2")]
    keys: Vec<ExportedKey>,
    #[prost(bool, tag = "3")]
    is_last: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct ExportedKey {
    /// The name of its store, a byte for the kind of that, and the key.
    #[prost(bytes = "bytes", tag = "1")]
    pub key: Bytes,
    /// The copies of its store; 0 for those of the ring.
    #[prost(uint32, tag = "2")]
    pub copies: u32,
    #[prost(bool, tag = "3")]
    pub has_siblings: bool,
    #[prost(message, repeated, tag = "4")]
    pub values: Vec<ExportedValue>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct ExportedValue {
    #[prost(bytes = "bytes", tag = "1")]
    pub value: Bytes,
    /// Milliseconds since 1970, by the wall clocks of the members.
    #[prost(uint64, optional, tag = "2")]
    pub expires: Option<u64>,
}

pub(super) struct Writer<'a> {
    file: &'a mut (dyn Write + Send),
    chunks: u64,
}

impl<'a> Writer<'a> {
    pub(super) fn new(file: &'a mut (dyn Write + Send)) -> Result<Self> {
        file.write_all(&[&MAGIC[..], &FORMAT_VERSION.to_be_bytes()].concat()).map_err(unwritable)?;
        Ok(Self { file, chunks: 0 })
    }

    pub(super) fn write(&mut self, keys: Vec<ExportedKey>) -> Result<()> {
        self.write_chunk(keys, false)
    }

    pub(super) fn finish(mut self) -> Result<()> {
        self.write_chunk(Vec::new(), true)?;
        self.file.flush().map_err(unwritable)
    }

    fn write_chunk(&mut self, keys: Vec<ExportedKey>, is_last: bool) -> Result<()> {
        let bytes = Chunk { number: self.chunks, keys, is_last }.encode_to_vec();
        self.chunks += 1;
        let parts = [&(bytes.len() as u64).to_be_bytes()[..], &bytes, &stable(&bytes).to_be_bytes()];
        self.file.write_all(&parts.concat()).map_err(unwritable)
    }
}

pub(super) struct Reader<'a> {
    file: &'a mut (dyn Read + Send),
    chunks: u64,
}

impl<'a> Reader<'a> {
    pub(super) fn new(file: &'a mut (dyn Read + Send)) -> Result<Self> {
        let mut reader = Self { file, chunks: 0 };
        if reader.up_to(MAGIC.len() as u64)? != MAGIC {
            return Err(Error::invalid(
                "the file is not from `ponos ring export`; if it is compressed, unpack it first",
            ));
        }
        match u32::from_be_bytes(reader.array()?) {
            FORMAT_VERSION => Ok(reader),
            format => Err(Error::invalid(format!(
                "the export has format {format}, and this release reads {FORMAT_VERSION}: upgrade Ponos"
            ))),
        }
    }

    /// The keys of the next chunk; `None` at the end.
    pub(super) fn next(&mut self) -> Result<Option<Vec<ExportedKey>>> {
        let length = u64::from_be_bytes(self.array()?);
        let bytes = self.up_to(length)?;
        let is_sound = u64::from_be_bytes(self.array()?) == stable(&bytes);
        let chunk =
            Chunk::decode(Bytes::from(bytes)).ok().filter(|chunk| is_sound && chunk.number == self.chunks);
        let chunk = chunk
            .ok_or_else(|| Error::invalid("the export is damaged: copy it again, or take another one"))?;
        self.chunks += 1;
        if chunk.is_last && !self.up_to(1)?.is_empty() {
            return Err(Error::invalid(
                "the file goes on behind the end of an export: import each export by itself",
            ));
        }
        Ok((!chunk.is_last).then_some(chunk.keys))
    }

    fn up_to(&mut self, length: u64) -> Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let read = self.file.take(length).read_to_end(&mut bytes);
        read.map_err(|error| Error::invalid(format!("the export cannot be read: {error}")))?;
        Ok(bytes)
    }

    fn array<const LENGTH: usize>(&mut self) -> Result<[u8; LENGTH]> {
        let cut_off =
            |_| Error::invalid("the export is cut off or damaged: copy it again, or take another one");
        self.up_to(LENGTH as u64)?.try_into().map_err(cut_off)
    }
}

fn unwritable(error: io::Error) -> Error {
    Error::invalid(format!("the export cannot be written: {error}")).with_source(error)
}
