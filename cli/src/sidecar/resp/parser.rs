//! The parser of commands: flat arrays of bulk strings, or inline commands. It reserves no memory for lengths that are only announced,
//! and keeps nothing of a command that is too large.

use bytes::{Buf, Bytes, BytesMut};

use super::inline;
use crate::sidecar::services::MAX_BYTES;

const MAX_INLINE: usize = 16 << 10;
/// A marker, a 64-bit number and the line end fit into this.
const MAX_HEADER: usize = 24;

/// The longest key.
const MAX_KEY: usize = 64 << 10;

type Parsed<T> = Result<Option<T>, Mistake>;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    /// The start of the next command is unknown, so the connection ends.
    Fatal(String),
    /// The command with this first word is above a limit. Its rest is passed over, and the next one is read as usual.
    TooLarge(Bytes, String),
}

impl From<&str> for Mistake {
    fn from(why: &str) -> Self {
        Self::Fatal(why.to_owned())
    }
}

/// The limits of one command.
#[derive(Clone, Copy)]
pub(super) struct Bounds {
    words: usize,
    pub(super) bytes: usize,
    /// The most bytes of a value.
    value: usize,
    is_logged_in: bool,
}

impl Bounds {
    pub(super) const USER: Self =
        Self { words: 1 << 20, bytes: MAX_BYTES, value: MAX_BYTES, is_logged_in: true };
    pub(super) const BEFORE_LOGIN: Self =
        Self { words: 16, bytes: MAX_INLINE, value: MAX_INLINE, is_logged_in: false };

    pub(super) const fn with_max_value(self, value: usize) -> Self {
        Self { value, ..self }
    }
}

/// The part of a command that has arrived.
#[derive(Default)]
pub(super) struct Parser {
    words: Vec<Bytes>,
    missing: usize,
    bytes: usize,
    /// Whether the missing words belong to a command that was refused.
    is_refused: bool,
    /// How many bytes of such a word are still to come.
    skip: usize,
}

impl Parser {
    /// Takes the next command from `input`, if it is complete. It has at least one word.
    pub(super) fn next(&mut self, input: &mut BytesMut, bounds: Bounds) -> Parsed<Vec<Bytes>> {
        if self.is_refused && self.pass_over(input)?.is_none() {
            return Ok(None);
        }
        while self.missing == 0 {
            if input.first() != Some(&b'*') {
                match inline(input)? {
                    Some(words) if words.is_empty() => continue,
                    words => return Ok(words),
                }
            }
            let Some((count, header)) = length(input)? else { return Ok(None) };
            input.advance(header);
            (self.missing, self.bytes) = (count, 0);
            if count > bounds.words {
                return Err(self.refuse(bounds, format!("a command has at most {} words", bounds.words)));
            }
        }
        while self.missing > 0 {
            let Some((size, header)) = bulk_length(input)? else { return Ok(None) };
            if size > bounds.value.max(MAX_KEY) && bounds.is_logged_in {
                let most = bounds.value;
                let why =
                    format!("an argument has {size} bytes; the limit is {most}: raise it with max_value=");
                return Err(self.refuse(bounds, why));
            }
            if size > bounds.bytes.saturating_sub(self.bytes) {
                return Err(self.refuse(bounds, format!("a command has at most {} bytes", bounds.bytes)));
            }
            let Some(word) = input.get(header..header + size + 2) else { return Ok(None) };
            let word = word.strip_suffix(b"\r\n").ok_or("a bulk string is longer than its length")?;
            // A stored slice would keep the whole read buffer alive.
            self.words.push(Bytes::copy_from_slice(word));
            input.advance(header + size + 2);
            (self.missing, self.bytes) = (self.missing - 1, self.bytes + size);
        }
        Ok(Some(std::mem::take(&mut self.words)))
    }

    /// Many clients send a whole command before they read. If the connection ended, they would never see the error.
    fn refuse(&mut self, bounds: Bounds, why: String) -> Mistake {
        if !bounds.is_logged_in {
            return Mistake::Fatal(format!("{why} before AUTH"));
        }
        self.is_refused = true;
        Mistake::TooLarge(std::mem::take(&mut self.words).into_iter().next().unwrap_or_default(), why)
    }

    /// Drops the rest of a refused command. It returns nothing until that has ended.
    fn pass_over(&mut self, input: &mut BytesMut) -> Parsed<()> {
        loop {
            let skipped = self.skip.min(input.len());
            input.advance(skipped);
            self.skip -= skipped;
            if self.skip == 0 && self.missing == 0 {
                self.is_refused = false;
                return Ok(Some(()));
            }
            let Some((size, header)) = bulk_length(input)? else { return Ok(None) };
            self.skip = size.saturating_add(header + 2);
            self.missing -= 1;
        }
    }
}

/// A number as Redis reads it: no plus sign, no spaces, no leading zeros.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let is_canonical = matches!(text, [b'0'] | [b'1'..=b'9', ..] | [b'-', b'1'..=b'9', ..]);
    is_canonical.then(|| str::from_utf8(text).ok()?.parse().ok())?
}

/// The first line, with its end.
fn line(input: &[u8], most: usize) -> Parsed<&[u8]> {
    match input.iter().take(most).position(|byte| *byte == b'\n') {
        None if input.len() >= most => Err(Mistake::Fatal(format!("this line has at most {most} bytes"))),
        end => Ok(end.map(|end| &input[..=end])),
    }
}

/// The number behind a marker, and the size of its line.
fn length(input: &[u8]) -> Parsed<(usize, usize)> {
    let Some(line) = line(input, MAX_HEADER)? else { return Ok(None) };
    let number = line[1..].strip_suffix(b"\r\n").and_then(|digits| integer(digits)?.try_into().ok());
    Ok(Some((number.ok_or("a length is no number from 0")?, line.len())))
}

fn bulk_length(input: &[u8]) -> Parsed<(usize, usize)> {
    if input.first().is_some_and(|marker| *marker != b'$') {
        return Err("a command is a flat array of bulk strings".into());
    }
    length(input)
}

fn inline(input: &mut BytesMut) -> Parsed<Vec<Bytes>> {
    // Any web page can send HTTP or a TLS handshake to this port, with lines of its choice further on.
    if input.first().is_some_and(|byte| !byte.is_ascii_alphabetic() && !byte.is_ascii_whitespace()) {
        return Err("this port speaks RESP, without TLS".into());
    }
    let Some(line) = line(input, MAX_INLINE)? else { return Ok(None) };
    let last = line.trim_ascii_end().rsplit(u8::is_ascii_whitespace).next();
    if last.is_some_and(|word| word.starts_with(b"HTTP/")) {
        return Err("this port speaks RESP; HTTP has the port of --http".into());
    }
    let words = inline::words(line)?;
    input.advance(line.len());
    Ok(Some(words))
}
