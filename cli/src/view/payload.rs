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
