//! The file format of an export: a first line, then frames.
//!
//! A frame is `length u32, words, checksum u64`, and a word is `length u32, bytes`, all big-endian. Each checksum also covers the
//! one before it, so a frame cannot be lost or moved. The first word is the type of a key or `end`. A page of a key goes on with its
//! name, its time to live in milliseconds or 0, and its items. The end has the keys that changed during the export.
//!
//! Version 2 also has frames `part`, with an index and a count. The pages behind one are those of the scope of that part.

use std::io::{self, Read, Write};

use bytes::{Buf, Bytes};
use ponos_base::text;
use ponos_model::error::{Error, Result};
use ponos_model::hash;
use ponos_model::parts::{MAX_PARTS, Part};
use ponos_store::records::export::{KeyName, KeyType, Page};

/// The first line: the kind of file, and the version of its format.
const KIND: &[u8] = b"ponos export ";

/// A file has the lowest version that can hold it, so that earlier releases read all that they can use.
#[derive(Clone, Copy)]
pub enum Version {
    OneScope = 1,
    WithParts = 2,
}

impl Version {
    fn first_line(self) -> Vec<u8> {
        [KIND, format!("{}\n", self as u8).as_bytes()].concat()
    }
}

/// The first word of the frame that begins a part.
const PART: &str = "part";

/// The first word of the last frame.
const END: &str = "end";

/// A frame that was read.
pub enum Frame {
    /// A page of a key, and the key's time to live in milliseconds or 0.
    Page(Page, u64),
    /// The following pages belong to this part.
    Part(Part),
    /// The end, with the keys that changed during the export.
    End(Vec<String>),
}

/// An export that is being written or read.
pub struct Archive<F> {
    file: F,
    checksum: u64,
    pub bytes: u64,
}

impl<F> Archive<F> {
    const fn new(file: F) -> Self {
        Self { file, checksum: 0, bytes: 0 }
    }

    fn add_to_checksum(&mut self, frame: &[u8]) -> u64 {
        self.checksum = hash::mix(self.checksum) ^ hash::stable(frame);
        self.checksum
    }
}

impl<F: Write> Archive<F> {
    pub fn create(file: F, version: Version) -> Result<Self> {
        let mut archive = Self::new(file);
        archive.put(&version.first_line())?;
        Ok(archive)
    }

    pub fn write_page(&mut self, page: &Page, ttl: u64) -> Result<()> {
        let head = [page.key_type.name().to_owned(), page.key.clone(), ttl.to_string()].map(Bytes::from);
        self.write(&[&head[..], &page.items].concat())
    }

    pub fn write_part(&mut self, part: Part) -> Result<()> {
        self.write(&[PART.to_owned(), part.index.to_string(), part.count.to_string()].map(Bytes::from))
    }

    pub fn write_end(&mut self, changed: impl Iterator<Item = String>) -> Result<()> {
        let words: Vec<Bytes> = [END.to_owned()].into_iter().chain(changed).map(Bytes::from).collect();
        self.write(&words)
    }

    fn write(&mut self, words: &[Bytes]) -> Result<()> {
        // No answer of a server has more than 1 GiB.
        let length = |bytes: &[u8]| (bytes.len() as u32).to_be_bytes();
        let mut frame = Vec::new();
        for word in words {
            frame.extend_from_slice(&length(word));
            frame.extend_from_slice(word);
        }
        let checksum = self.add_to_checksum(&frame).to_be_bytes();
        self.put(&[&length(&frame), &frame[..], &checksum].concat())
    }

    fn put(&mut self, bytes: &[u8]) -> Result<()> {
        self.bytes += bytes.len() as u64;
        self.file.write_all(bytes).and_then(|()| self.file.flush()).map_err(|error| failed("written", error))
    }
}

impl<F: Read> Archive<F> {
    pub fn open(file: F) -> Result<Self> {
        let mut archive = Self::new(file);
        let known = [Version::OneScope, Version::WithParts].map(Version::first_line);
        let first_line = archive.up_to(known[0].len())?;
        if known.iter().any(|line| *line == first_line) {
            return Ok(archive);
        }
        let beginning = [first_line, archive.up_to(64)?].concat();
        Err(Error::invalid(match (&beginning[..], beginning.strip_prefix(KIND)) {
            ([], _) => "the file is empty, so it is not an export of ponos: export again",
            (_, Some([b'3'..=b'9', b'\n', ..])) => "the export has a newer format: upgrade ponos",
            _ if text::settings_in(&beginning).as_bytes().starts_with(KIND) => {
                "the export is damaged, probably because it was handled as text: copy it as a binary file"
            }
            ([0x1f, 0x8b, ..] | [b'P', b'K', ..], _) => {
                "the file is compressed, so it is not an export of ponos: unpack it"
            }
            _ => "the file is not an export of ponos, or its beginning is damaged",
        }))
    }

    pub fn next_frame(&mut self) -> Result<Frame> {
        let string = |word: &Bytes| String::from_utf8_lossy(word).into_owned();
        match &self.read()?[..] {
            [end, changed @ ..] if end == END => {
                self.expect_end().map(|()| Frame::End(changed.iter().map(string).collect()))
            }
            [word, index, count] if word == PART => match (string(index).parse(), string(count).parse()) {
                (Ok(index), Ok(count @ 2..=MAX_PARTS)) if index < count => {
                    Ok(Frame::Part(Part { index, count }))
                }
                _ => Err(self.damaged()),
            },
            [key_type, key, ttl, items @ ..] => {
                // A time that a server refuses would stop the commit half way.
                let ttl = string(ttl).parse::<u64>().ok().filter(|ttl| *ttl < 1 << 48);
                let key = Some(string(key)).filter(|key| KeyName::parse(key).is_some());
                let key_type =
                    KeyType::named(key_type).filter(|named| items.len().is_multiple_of(named.width()));
                let (Some(key_type), Some(key), Some(ttl)) = (key_type, key, ttl) else {
                    return Err(self.damaged());
                };
                Ok(Frame::Page(Page { key_type, key, items: items.to_vec() }, ttl))
            }
            _ => Err(self.damaged()),
        }
    }

    /// Fails if anything follows the last frame.
    fn expect_end(&mut self) -> Result<()> {
        let end = self.bytes;
        match &self.up_to(KIND.len())?[..] {
            [] => Ok(()),
            KIND => Err(Error::invalid(format!(
                "the file has a second export after byte {end}: split it there, or write all scopes with ponos export --all"
            ))),
            _ => Err(Error::invalid(format!(
                "the export is damaged: something follows its end at byte {end}; copy or export it again"
            ))),
        }
    }

    /// The words of the next frame.
    fn read(&mut self) -> Result<Vec<Bytes>> {
        let length = self.exactly(4)?.get_u32();
        let mut frame = self.exactly(length as usize)?;
        if self.exactly(8)?.get_u64() != self.add_to_checksum(&frame) {
            return Err(self.damaged());
        }
        let mut words = Vec::new();
        while !frame.is_empty() {
            let length = frame.try_get_u32().ok().filter(|length| *length as usize <= frame.len());
            words.push(frame.split_to(length.ok_or_else(|| self.damaged())? as usize));
        }
        Ok(words)
    }

    fn damaged(&self) -> Error {
        Error::invalid(format!("the export is damaged before byte {}: copy or export it again", self.bytes))
    }

    fn exactly(&mut self, count: usize) -> Result<Bytes> {
        Some(self.up_to(count)?).filter(|bytes| bytes.len() == count).ok_or_else(|| {
            Error::invalid(format!(
                "the export is truncated at byte {}, or damaged: copy or export it again",
                self.bytes
            ))
        })
    }

    /// Allocates only for bytes that are there: a damaged length may be huge.
    fn up_to(&mut self, count: usize) -> Result<Bytes> {
        let mut bytes = Vec::new();
        (&mut self.file).take(count as u64).read_to_end(&mut bytes).map_err(|error| failed("read", error))?;
        self.bytes += bytes.len() as u64;
        Ok(bytes.into())
    }
}

fn failed(what: &str, error: io::Error) -> Error {
    Error::invalid(format!("the export cannot be {what}: {error}")).with_source(error)
}
