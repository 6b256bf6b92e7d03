//! Payloads and values, as they are shown and as they are typed.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ponos::{Bytes, Error, Result};
use serde::de::IgnoredAny;
use serde_json::{Value, json};

/// A string, or `{"base64": …}` if the bytes are not UTF-8. JSON stays a string too: parsing it would round its numbers.
pub(crate) fn show(bytes: &[u8]) -> Value {
    str::from_utf8(bytes).map_or_else(|_| json!({ "base64": STANDARD.encode(bytes) }), Value::from)
}

/// Refuses bytes that programs with this codec could not read. Text may come in the encodings of Windows.
pub(crate) fn checked(codec: &str, bytes: Vec<u8>) -> Result<Bytes> {
    let bytes =
        if matches!(codec, "json" | "text") { ponos::decode_text(&bytes).into_owned() } else { bytes };
    let mistake = match (codec, str::from_utf8(&bytes)) {
        ("json" | "text", Err(error)) => Some(format!("{error}; save it as UTF-8")),
        ("json", Ok(text)) if text.contains('\0') => {
            Some("it has zero bytes, as UTF-16 has; save it as UTF-8".to_owned())
        }
        ("json", Ok("")) => Some("it is empty; for no value write null".to_owned()),
        ("json", Ok(text)) => serde_json::from_str::<IgnoredAny>(text).err().map(|error| error.to_string()),
        _ => None,
    };
    match mistake {
        Some(mistake) => {
            Err(Error::invalid(format!("the codec is {codec}, and cannot read this: {mistake}")))
        }
        None => Ok(bytes.into()),
    }
}

/// The bytes of a file or a pipe as a payload. Text gets the line ends of Unix.
pub(crate) fn from_file(codec: &str, bytes: Vec<u8>) -> Vec<u8> {
    match str::from_utf8(&ponos::decode_text(&bytes)) {
        Ok(text) if codec == "text" => text.replace("\r\n", "\n").into(),
        _ => bytes,
    }
}

/// A payload for each line that is not blank. All are checked first, so that a wrong line adds nothing.
pub(crate) fn lines(codec: &str, bytes: Vec<u8>) -> Result<Vec<Bytes>> {
    let text = if matches!(codec, "json" | "text") { ponos::decode_text(&bytes).into_owned() } else { bytes };
    let lines = text.split(|byte| *byte == b'\n').map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    let payload = |(number, line): (usize, &[u8])| {
        checked(codec, line.to_vec())
            .map_err(|error| Error::invalid(format!("line {number}: {}", error.message())))
    };
    (1..).zip(lines).filter(|(_, line)| !line.trim_ascii().is_empty()).map(payload).collect()
}
