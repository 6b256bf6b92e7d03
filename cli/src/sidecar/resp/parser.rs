//! The parser of commands: flat arrays of bulk strings, or inline commands. It reserves no memory for lengths that are only announced.

use bytes::{Buf, Bytes, BytesMut};

use crate::sidecar::services::MAX_BYTES;

const MAX_INLINE: usize = 16 << 10;
/// A marker, a 64-bit number and the line end fit into this.
const MAX_HEADER: usize = 24;

/// After such an error the start of the next command is unknown, so the connection ends.
type Parsed<T> = Result<Option<T>, String>;

/// The limits of one command.
#[derive(Clone, Copy)]
pub(super) struct Bounds {
    pub(super) words: usize,
    pub(super) bytes: usize,
    condition: &'static str,
}

impl Bounds {
    pub(super) const USER: Self = Self { words: 1 << 20, bytes: MAX_BYTES, condition: "" };
    pub(super) const BEFORE_LOGIN: Self = Self { words: 16, bytes: MAX_INLINE, condition: " before AUTH" };
}

/// The part of a command that has arrived.
#[derive(Default)]
pub(super) struct Parser {
    words: Vec<Bytes>,
    missing: usize,
    bytes: usize,
}

impl Parser {
    /// Takes the next command from `input`, if it is complete. It has at least one word.
    pub(super) fn next(&mut self, input: &mut BytesMut, bounds: Bounds) -> Parsed<Vec<Bytes>> {
        while self.missing == 0 {
            if input.first() != Some(&b'*') {
                match inline(input)? {
                    Some(words) if words.is_empty() => continue,
                    words => return Ok(words),
                }
            }
            let Some((count, header)) = length(input)? else { return Ok(None) };
            if count > bounds.words {
                return Err(format!("a command has at most {} words{}", bounds.words, bounds.condition));
            }
            input.advance(header);
            (self.missing, self.bytes) = (count, 0);
        }
        while self.missing > 0 {
            if input.first().is_some_and(|marker| *marker != b'$') {
                return Err("a command is a flat array of bulk strings".to_owned());
            }
            let Some((size, header)) = length(input)? else { return Ok(None) };
            if size > bounds.bytes.saturating_sub(self.bytes) {
                return Err(format!("a command has at most {} bytes{}", bounds.bytes, bounds.condition));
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
}

/// A number as Redis reads it: no plus sign, no spaces, no leading zeros.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let is_canonical = matches!(text, [b'0'] | [b'1'..=b'9', ..] | [b'-', b'1'..=b'9', ..]);
    is_canonical.then(|| str::from_utf8(text).ok()?.parse().ok())?
}

/// The first line, with its end.
fn line(input: &[u8], most: usize) -> Parsed<&[u8]> {
    match input.iter().take(most).position(|byte| *byte == b'\n') {
        None if input.len() >= most => Err(format!("this line has at most {most} bytes")),
        end => Ok(end.map(|end| &input[..=end])),
    }
}

/// The number behind a marker, and the size of its line.
fn length(input: &[u8]) -> Parsed<(usize, usize)> {
    let Some(line) = line(input, MAX_HEADER)? else { return Ok(None) };
    let number = line[1..].strip_suffix(b"\r\n").and_then(|digits| integer(digits)?.try_into().ok());
    Ok(Some((number.ok_or("a length is no number from 0")?, line.len())))
}

fn inline(input: &mut BytesMut) -> Parsed<Vec<Bytes>> {
    // Any web page can send HTTP or a TLS handshake to this port, with lines of its choice further on.
    if input.first().is_some_and(|byte| !byte.is_ascii_alphabetic() && !byte.is_ascii_whitespace()) {
        return Err("this port speaks RESP, without TLS".to_owned());
    }
    let Some(line) = line(input, MAX_INLINE)? else { return Ok(None) };
    let words = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
    let words: Vec<Bytes> = words.map(Bytes::copy_from_slice).collect();
    if words.last().is_some_and(|word| word.starts_with(b"HTTP/")) {
        return Err("this port speaks RESP; HTTP has the port of --http".to_owned());
    }
    if line.iter().any(|byte| b"\"'".contains(byte)) {
        return Err("quotes in inline commands are not supported: send an array".to_owned());
    }
    input.advance(line.len());
    Ok(Some(words))
}
