//! The stored form of a typed value on a pool with a codec of the program, which may encrypt. It is one of three:
//!
//! - the codec's bytes, as for any other value of the pool;
//! - [`MARK`] and the codec's bytes for the value's JSON text, if the first form would change the value, or if release 0.3.0 would
//!   read it as JSON of another value;
//! - plain JSON, which 0.3.0 has written. It is still written, with a warning, if the codec takes neither of the others.
//!
//! Only the language can call the codec, so the rule asks it [questions](dialogue::Question). It keeps no state in between: each
//! step runs it again with the answers so far.

mod dialogue;
mod json;
mod read;
#[cfg(test)]
mod tests;
mod write;

use ponos::{Bytes, Error, Result};

use self::dialogue::{Answer, Dialogue};

/// No JSON begins with it.
pub(crate) const MARK: &[u8] = b"\0ponos-json\0";

/// What the language does in the end.
#[derive(Debug, PartialEq, Eq)]
enum Verdict {
    /// It stores these bytes.
    Store(Bytes),
    /// It stores this JSON, and warns once that the codec is passed by.
    StorePlain(Bytes),
    /// It makes the value of this JSON.
    ReadJson(Bytes),
    /// It makes the value of what the codec has decoded last.
    ReadDecoded,
    /// It fails with the first error that the codec has given for the value.
    Fail,
}

/// See [`crate::api::own_codec_step`]. The goal is "write" for JSON text, or "read" for stored bytes. It is "read_coded" for bytes that
/// every release has passed through the codec, such as a payload.
pub(crate) fn step(
    goal: &str,
    codec: &str,
    input: &Bytes,
    outcomes: &[String],
    answers: &[Bytes],
) -> Result<Bytes> {
    let answers = outcomes.iter().zip(answers).map(|(outcome, data)| Answer::parse(outcome, data.clone()));
    let answers: Vec<Answer> = answers.collect::<Result<_>>()?;
    let mut dialogue = Dialogue::new(codec, &answers);
    let verdict = match goal {
        "write" => write::write(&mut dialogue, input),
        "read" => read::read(&mut dialogue, input, false),
        "read_coded" => read::read(&mut dialogue, input, true),
        _ => return Err(Error::internal("a codec has no such goal")),
    };
    let (word, data) = match verdict {
        Ok(Verdict::Store(data)) => ("store", data),
        Ok(Verdict::StorePlain(text)) => ("store_plain", text),
        Ok(Verdict::ReadJson(text)) => ("read_json", text),
        Ok(Verdict::ReadDecoded) => ("read_decoded", Bytes::new()),
        Ok(Verdict::Fail) => ("fail", Bytes::new()),
        Err(open) => (open.question.word(), open.data),
    };
    Ok([word.as_bytes(), b" ", &data].concat().into())
}
