//! The words of an inline command, with the quotes that Redis knows.

use bytes::Bytes;

const UNBALANCED: &str = "unbalanced quotes in request";

/// Spaces separate words. Double quotes have the escapes of C, and single quotes only `\'`.
pub(super) fn words(mut line: &[u8]) -> Result<Vec<Bytes>, &'static str> {
    let mut words = Vec::new();
    loop {
        line = line.trim_ascii_start();
        if line.is_empty() {
            return Ok(words);
        }
        let end = line.iter().position(|byte| byte.is_ascii_whitespace() || b"\"'".contains(byte));
        let (plain, rest) = line.split_at(end.unwrap_or(line.len()));
        let mut word = plain.to_vec();
        line = match rest {
            [quote @ (b'"' | b'\''), rest @ ..] => quoted(*quote, rest, &mut word).ok_or(UNBALANCED)?,
            _ => rest,
        };
        words.push(word.into());
    }
}

/// Adds the text up to the closing quote to a word, and returns what follows.
fn quoted<'a>(quote: u8, mut text: &'a [u8], word: &mut Vec<u8>) -> Option<&'a [u8]> {
    let digit = |byte: u8| char::from(byte).to_digit(16).map(|digit| digit as u8);
    loop {
        let (byte, rest) = match (quote, text) {
            (_, [first, rest @ ..]) if *first == quote => {
                return rest.first().is_none_or(u8::is_ascii_whitespace).then_some(rest);
            }
            (b'"', [b'\\', b'x', high, low, rest @ ..])
                if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() =>
            {
                (digit(*high)? * 16 + digit(*low)?, rest)
            }
            (b'"', [b'\\', letter, rest @ ..]) => (escaped(*letter), rest),
            (_, [b'\\', byte @ b'\'', rest @ ..] | [byte, rest @ ..]) => (*byte, rest),
            (_, []) => return None,
        };
        word.push(byte);
        text = rest;
    }
}

const fn escaped(letter: u8) -> u8 {
    match letter {
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        b'b' => 8,
        b'a' => 7,
        other => other,
    }
}
