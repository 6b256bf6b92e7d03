//! Chooses the stored form.
//!
//! Guarantees: the value is read back as it was written. A codec that hides its values is passed by only if it is shown to work, and
//! to take no JSON at all.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use ponos::Bytes;

use super::dialogue::{Answer, Asked, Dialogue, Question};
use super::{MARK, Verdict, json};

/// A codec for any text takes this, and a codec for one sort of text does not.
const PROBE: &[u8] = br#"{"ponos":"probe"}"#;

/// The names of the codecs that have hidden JSON in this process. If such a codec fails, it is not because it is strict.
static CIPHERS: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// `text` is the JSON of the value.
pub(super) fn write(dialogue: &mut Dialogue<'_>, text: &Bytes) -> Asked<Verdict> {
    if dialogue.is_json_library()? {
        return Ok(Verdict::Store(text.clone()));
    }
    let of_value = dialogue.ask(Question::EncodeValue, &[])?;
    if let Answer::Done(data) = &of_value
        && arrives_unmarked(dialogue, data, text)?
    {
        note_success(dialogue.codec, text, data);
        return Ok(Verdict::Store(data.clone()));
    }
    let of_text = dialogue.ask(Question::EncodeText, text)?;
    if let (Answer::Refused, Answer::Done(data)) = (&of_value, &of_text)
        && arrives_unmarked(dialogue, data, text)?
    {
        note_success(dialogue.codec, text, data);
        return Ok(Verdict::Store(data.clone()));
    }
    let answers = [of_text, of_value];
    for data in answers.iter().cloned().filter_map(Answer::data) {
        let decoded = dialogue.ask(Question::DecodeText, &data)?;
        if matches!(decoded, Answer::Failed | Answer::Unavailable) {
            return after_failure(dialogue, text, &decoded);
        }
        if is_same_value(dialogue, decoded.data(), text)? {
            note_success(dialogue.codec, text, &data);
            return Ok(Verdict::Store([MARK, &data].concat().into()));
        }
    }
    let failure = [Answer::Unavailable, Answer::Failed].into_iter().find(|failure| answers.contains(failure));
    failure.map_or_else(
        || Ok(Verdict::StorePlain(text.clone())),
        |failure| after_failure(dialogue, text, &failure),
    )
}

/// Whether each release that can read these bytes gets the value.
fn arrives_unmarked(dialogue: &mut Dialogue<'_>, data: &Bytes, text: &Bytes) -> Asked<bool> {
    if data.is_empty() || data.starts_with(MARK) {
        return Ok(false);
    }
    let arrived =
        if json::is_valid(data) { Some(data.clone()) } else { dialogue.ask(Question::Decode, data)?.data() };
    is_same_value(dialogue, arrived, text)
}

fn is_same_value(dialogue: &mut Dialogue<'_>, arrived: Option<Bytes>, text: &Bytes) -> Asked<bool> {
    let Some(arrived) = arrived else { return Ok(false) };
    if arrived == text {
        return Ok(true);
    }
    let Some(rewritten) = dialogue.ask(Question::Rewrite, &arrived)?.data() else { return Ok(false) };
    Ok(rewritten == text || dialogue.ask(Question::Rewrite, text)?.data() == Some(rewritten))
}

/// A strict codec may take a number by chance, so only other JSON counts.
fn note_success(codec: &str, text: &[u8], data: &[u8]) {
    if !json::is_literal(text) && hides(text, data) && !CIPHERS.lock().contains(codec) {
        CIPHERS.lock().insert(codec.to_owned());
    }
}

fn hides(text: &[u8], data: &[u8]) -> bool {
    !data.starts_with(text) && !data.ends_with(text)
}

/// Tells a strict codec, which release 0.3.0 has passed by, from a cipher that fails, which must not be passed by.
fn after_failure(dialogue: &mut Dialogue<'_>, text: &Bytes, failure: &Answer) -> Asked<Verdict> {
    let is_strict = *failure != Answer::Unavailable && is_strict(dialogue)?;
    // It is read last: another thread may change it between two steps, and the questions have to stay the same.
    let is_cipher = CIPHERS.lock().contains(dialogue.codec);
    Ok(if is_strict && !is_cipher { Verdict::StorePlain(text.clone()) } else { Verdict::Fail })
}

fn is_strict(dialogue: &mut Dialogue<'_>) -> Asked<bool> {
    if let Some(data) = dialogue.ask(Question::EncodeText, PROBE)?.data() {
        return Ok(!hides(PROBE, &data));
    }
    let payload = match dialogue.ask(Question::Payload, &[])? {
        Answer::Done(payload) => payload,
        without => return Ok(without == Answer::Refused),
    };
    if dialogue.ask(Question::Reencode, payload.strip_prefix(MARK).unwrap_or(&payload))?.data().is_none() {
        return Ok(false);
    }
    // A cipher may have got its key back just now.
    Ok(matches!(dialogue.ask(Question::EncodeText, PROBE)?, Answer::Refused | Answer::Failed))
}
