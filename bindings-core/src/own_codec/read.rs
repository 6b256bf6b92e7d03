//! Tells the stored forms apart.

use ponos::Bytes;

use super::dialogue::{Answer, Asked, Dialogue, Question};
use super::{MARK, Verdict, json};

/// `is_coded`: every release has passed these bytes through the codec. Bytes alone cannot show that: the JSON of 7 is also
/// MessagePack for 55.
pub(super) fn read(dialogue: &mut Dialogue<'_>, stored: &Bytes, is_coded: bool) -> Asked<Verdict> {
    if let Some(coded) = stored.strip_prefix(MARK) {
        return Ok(dialogue
            .ask(Question::DecodeText, coded)?
            .data()
            .map_or(Verdict::Fail, Verdict::ReadJson));
    }
    let plain = Verdict::ReadJson(stored.clone());
    let is_json = json::is_valid(stored);
    if is_json && !is_coded && (json::is_literal(stored) || dialogue.is_json_library()?) {
        return Ok(plain);
    }
    let decoded = dialogue.ask(Question::Decode, stored)?;
    if is_json && !is_envelope(dialogue, stored, &decoded)? {
        return Ok(plain);
    }
    Ok(match decoded {
        Answer::Text(text) if json::is_valid(&text) => Verdict::ReadJson(text),
        Answer::Done(_) => Verdict::ReadDecoded,
        // The error of the JSON reader says most.
        Answer::Text(_) | Answer::Refused => plain,
        Answer::Failed | Answer::Unavailable => Verdict::Fail,
    })
}

/// Whether stored JSON is the codec's envelope around a value. A lenient codec also decodes JSON that it has not written, and a cipher
/// without a checksum makes noise of it.
fn is_envelope(dialogue: &mut Dialogue<'_>, stored: &[u8], decoded: &Answer) -> Asked<bool> {
    let (Answer::Done(inner) | Answer::Text(inner)) = decoded else { return Ok(false) };
    if !json::is_valid(inner) || json::is_same(inner, stored) {
        return Ok(false);
    }
    // A string whose content looks like JSON is still a string, if the caller wants one.
    if json::is_string_of(stored, inner) && dialogue.ask(Question::Rewrite, stored)?.data().is_some() {
        return Ok(false);
    }
    let again = dialogue.ask(Question::Reencode, stored)?.data();
    Ok(again.is_some_and(|again| json::has_same_outline(&again, stored)))
}
