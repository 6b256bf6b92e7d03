//! The one reader of text files. It understands the encodings and line ends of Windows and of editors.

use std::borrow::Cow;

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Returns the text of a file as UTF-8 without a byte order mark. UTF-16 and UTF-32 are known by their mark. Other bytes, and
/// the line ends, stay as they are.
///
/// ```
/// # use ponos_base::text as ponos;
/// assert_eq!(&*ponos::decode_text(b"\xff\xfeo\0k\0"), b"ok");
/// ```
#[must_use]
pub fn decode_text(file: &[u8]) -> Cow<'_, [u8]> {
    let wide = match file {
        [0xFF, 0xFE, 0, 0, rest @ ..] => from_utf32(rest, u32::from_le_bytes),
        [0, 0, 0xFE, 0xFF, rest @ ..] => from_utf32(rest, u32::from_be_bytes),
        [0xFF, 0xFE, rest @ ..] => from_utf16(rest, u16::from_le_bytes),
        [0xFE, 0xFF, rest @ ..] => from_utf16(rest, u16::from_be_bytes),
        _ => None,
    };
    match wide {
        Some(text) => text.into_bytes().into(),
        None => file.strip_prefix(BYTE_ORDER_MARK.as_bytes()).unwrap_or(file).into(),
    }
}

fn from_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (units, []) = bytes.as_chunks() else { return None };
    char::decode_utf16(units.iter().copied().map(unit)).collect::<Result<_, _>>().ok()
}

fn from_utf32(bytes: &[u8], unit: fn([u8; 4]) -> u32) -> Option<String> {
    let (units, []) = bytes.as_chunks() else { return None };
    units.iter().copied().map(unit).map(char::from_u32).collect()
}

/// Reads a file of settings: certificates, a key, a token or addresses. Returns its lines without the space around them.
pub fn read_settings(path: &std::path::Path) -> std::io::Result<String> {
    std::fs::read(path).map(|file| settings_in(&file))
}

/// Settings are ASCII. So without zeros, marks and undecodable bytes, they are also right in UTF-16 that has no mark, and in files
/// of several encodings that were joined.
pub fn settings_in(file: &[u8]) -> String {
    // Ctrl-Z ends the files that `copy` joins on Windows.
    let noise = ['\0', '\u{feff}', '\u{fffd}', '\u{1a}'];
    let text = String::from_utf8_lossy(&decode_text(file)).replace(noise, "");
    let lines = text.split(['\r', '\n']).map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_or_a_list_is_the_same_in_every_form() {
        for text in ["e30.token-1\n", "10.0.0.1:7400\n10.0.0.2:7400\n"] {
            for (form, file) in ponos_test_support::saved_settings(text) {
                assert_eq!(settings_in(&file), text.trim(), "{form}");
            }
        }
    }

    #[test]
    fn text_that_ends_in_the_middle_of_a_letter_is_not_shortened() {
        assert_eq!(&*decode_text(b"\xff\xfeo\0k"), b"\xff\xfeo\0k");
    }
}
