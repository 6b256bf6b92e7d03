//! The names in angle brackets, which scripts share with Rust. They are replaced before a server sees a script, so
//! they cost a call nothing.

// The engine's crate cannot be a dependency: it does not compile until its scripts are generated.
#[path = "../../../../core/crates/redis/src/constants.rs"]
pub(crate) mod constants;

use std::collections::BTreeMap;

use ponos_model::map::bridge;
use ponos_model::map::op::Refusal;
use ponos_model::map::value::Shape;
use ponos_model::stream::log;
use ponos_model::{alarm, format, policy};
use ponos_pool_model::pool::schema::{self, Value};
use regex_lite::Regex;

use crate::source::{Line, TOKEN, pattern};

/// Pairs of a name in scripts and its number.
macro_rules! numbers {
    ($prefix:literal, $owner:path: $($name:ident)*) => {{
        use $owner as owner;
        vec![$((concat!($prefix, stringify!($name)), owner::$name as i64),)*]
    }};
}

pub(crate) struct Names {
    values: BTreeMap<String, Value>,
    name: Regex,
}

impl Names {
    pub(crate) fn of_all_scripts() -> Self {
        let numbers = [
            numbers!("", constants: MAX_PUBLISHED_BYTES MAX_UNPACKED_VALUES),
            numbers!("", constants: TOMBSTONE_MS EXPECTED_TOMBSTONE_MS FENCE_MS),
            numbers!("", alarm: MAX_ALARMS_PER_CALL),
            numbers!("Policy.", policy: NO_LIMIT_MARKER FIELD_TAG RECORD_BYTES MAX_DECLARATION_MS RISING_AFTER_DESTROY_MS IDLE_VISIT_MS DEFAULT_LOG_LEN),
            numbers!("Policy.", policy: RELEASES_PER_MAX_AGE),
            numbers!("Format.", format: REQUIRED VERSION),
            numbers!("Map.", bridge: SKIPPED),
            numbers!("Map.", constants: UNKNOWN_STATUS),
            numbers!("Map.", ponos_store::records::map: LONG),
            numbers!("Map.Refusal.", Refusal: Exists Missing RevisionDiffers ValueDiffers OutOfBounds),
            numbers!("Map.Refusal.", Refusal: NotANumber NotAList NotASet TooLarge),
            numbers!("Map.Shape.", Shape: Plain List Set),
            numbers!("Stream.", constants: EXPECTS_LAST_FLAG MUST_EXIST_FLAG IS_RETRY_FLAG),
            numbers!("Stream.Refusal.", log::Refusal: LastDiffers Missing Full Unknown),
        ];
        let numbers =
            numbers.into_iter().flatten().map(|(name, number)| (name.to_owned(), Value::Number(number)));
        let suffix =
            ("CALLERS_CHANNEL_SUFFIX".to_owned(), Value::Bytes(constants::CALLERS_CHANNEL_SUFFIX.into()));
        let mut values = BTreeMap::new();
        for (name, value) in schema::definitions().chain(numbers).chain([suffix]) {
            assert!(!values.contains_key(&name), "<{name}> is defined twice");
            values.insert(name, value);
        }
        Self { values, name: pattern(r"<([A-Za-z][\w.]*)>") }
    }

    /// The commands of a pool, with their tags.
    pub(crate) fn commands(&self) -> impl Iterator<Item = (&str, u8)> {
        self.values.iter().filter_map(|(name, value)| match value {
            Value::Bytes(tag) if name.starts_with("Command.") => Some((name.as_str(), tag[0])),
            _ => None,
        })
    }

    pub(crate) fn substitute<'a>(&self, line: &Line<'a>) -> Result<Line<'a>, String> {
        // Most lines have no name, and the search for tokens is slow without optimisation.
        if !line.code.contains('<') {
            return Ok(line.clone());
        }
        let mut code = String::new();
        let mut copied = 0;
        for token in TOKEN.find_iter(&line.code).filter(|token| token.as_str().contains('<')) {
            let is_in_string = token.as_str().starts_with(['\'', '"']);
            for name in self.name.find_iter(token.as_str()) {
                code += &line.code[copied..token.start() + name.start()];
                code += &self.literal(name.as_str(), is_in_string).map_err(|cause| line.error(&cause))?;
                copied = token.start() + name.end();
            }
        }
        Ok(line.with_code(code + &line.code[copied..]))
    }

    fn literal(&self, name: &str, is_in_string: bool) -> Result<String, String> {
        let Some(value) = self.values.get(name.trim_matches(['<', '>'])) else {
            return Err(format!(
                "{name} is not defined in the pool's schema or in tools/generate/luagen/src/names.rs"
            ));
        };
        match (value, is_in_string) {
            (Value::Bytes(bytes), true) => Ok(bytes.iter().copied().map(escape).collect()),
            (Value::Bytes(bytes), false) if bytes.len() == 1 => Ok(bytes[0].to_string()),
            (Value::Layout(layout), true) => Ok(layout.clone()),
            // Behind a minus, a second one would begin a comment.
            (Value::Number(number @ ..0), false) => Ok(format!("({number})")),
            (Value::Number(number), _) => Ok(number.to_string()),
            (_, false) => Err(format!("{name} is a string and needs quotes")),
        }
    }
}

/// An escape has all three digits, so that a digit behind it is not read as a part of it.
fn escape(byte: u8) -> String {
    let is_plain = byte.is_ascii_graphic() && !b"'\"\\".contains(&byte);
    if is_plain { char::from(byte).to_string() } else { format!("\\{byte:03}") }
}
