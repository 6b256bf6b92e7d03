//! The schema of pools for the Lua scripts: a name for each tag, key, layout, offset and limit that Rust defines.
//!
//! A script has such a name in angle brackets. It is replaced before the server sees the script, so it costs a call nothing.
//!
//! | Name | Example | In a string | Elsewhere |
//! |---|---|---|---|
//! | a variant, key or part | `<Command.Promote>`, `<Key.HEAD>` | its bytes | the number of its one byte |
//! | a record, the arguments of a command, or another layout | `<Head>`, `<Arguments.Promote>`, `<Layout.ENTRY>` | its format for `struct` | |
//! | a limit, size or offset | `<PAGE_ENTRIES>`, `<Size.TALLY>`, `<Offset.BEHIND_TAG>` | | the number |

mod fields;
mod layouts;
mod names;
mod offsets;

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// What a name stands for.
enum Value {
    Bytes(Vec<u8>),
    Layout(String),
    Number(u64),
}

static SCHEMA: LazyLock<BTreeMap<String, Value>> = LazyLock::new(|| {
    let mut schema = BTreeMap::new();
    for (name, value) in names::all().into_iter().chain(layouts::all()).chain(offsets::all()) {
        assert!(!schema.contains_key(&name), "{name} is defined twice");
        schema.insert(name, value);
    }
    schema
});

/// Replaces each name in a script. Its strings have to be in single quotes.
///
/// # Errors
/// A message with the line, if a name is not defined or has no form for its place.
pub fn substitute(script: &str) -> Result<String, String> {
    let mut output = String::with_capacity(script.len());
    for line in script.split_inclusive('\n') {
        substitute_line(line, &mut output).map_err(|cause| format!("{cause}, in: {}", line.trim()))?;
    }
    Ok(output)
}

fn substitute_line(line: &str, output: &mut String) -> Result<(), String> {
    let mut copied = 0;
    for (start, _) in line.match_indices('<') {
        // Without a name, the bracket is a comparison.
        let Some(name) = name_at(&line[start + 1..]) else { continue };
        let is_in_string = line[..start].matches('\'').count() % 2 == 1;
        output.push_str(&line[copied..start]);
        output.push_str(&literal(name, is_in_string)?);
        copied = start + name.len() + "<>".len();
    }
    output.push_str(&line[copied..]);
    Ok(())
}

/// The name with which the text behind an opening bracket begins.
fn name_at(text: &str) -> Option<&str> {
    let (name, _) = text.split_once('>')?;
    let is_word = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._".contains(&byte));
    (is_word && name.starts_with(char::is_alphabetic)).then_some(name)
}

fn literal(name: &str, is_in_string: bool) -> Result<String, String> {
    let value = SCHEMA.get(name).ok_or_else(|| format!("<{name}> is not defined in the pool's schema"))?;
    match (value, is_in_string) {
        (Value::Bytes(bytes), true) => Ok(bytes.iter().copied().map(escape).collect()),
        (Value::Bytes(bytes), false) if bytes.len() == 1 => Ok(bytes[0].to_string()),
        (Value::Layout(layout), true) => Ok(layout.clone()),
        (Value::Number(number), false) => Ok(number.to_string()),
        (Value::Number(_), true) => Err(format!("<{name}> is a number and must not be in quotes")),
        (_, false) => Err(format!("<{name}> is a string and needs quotes")),
    }
}

fn escape(byte: u8) -> String {
    // A digit would be read as a part of an escape in front of it.
    let is_plain = byte.is_ascii_graphic() && !byte.is_ascii_digit() && !b"'\\".contains(&byte);
    if is_plain { char::from(byte).to_string() } else { format!("\\{byte}") }
}

#[cfg(test)]
mod tests {
    use super::substitute;

    #[test]
    fn a_tag_is_a_byte_in_a_string_and_a_number_elsewhere() {
        let script = "f('<Reply.Closed><Key.HEAD>', <Reply.Closed>, <Key.HEAD>, '<Claim>')";
        assert_eq!(substitute(script).unwrap(), r"f('\9j', 9, 106, '>I2c0I8')");
    }

    #[test]
    fn comparisons_stay_as_they_are() {
        let script = "if a < b and c > d or e <= <Size.SHARE> then\n";
        assert_eq!(substitute(script).unwrap(), "if a < b and c > d or e <= 12 then\n");
    }

    #[test]
    fn a_wrong_name_is_refused_with_its_line() {
        for (line, cause) in [
            ("f(<Command.Promot>)", "<Command.Promot> is not defined"),
            ("f(<Head>)", "<Head> is a string"),
            ("f(<Part.SUMMARY>)", "<Part.SUMMARY> is a string"),
            ("f('<Size.SHARE>')", "<Size.SHARE> is a number"),
        ] {
            let error = substitute(&format!("g()\n{line}\n")).unwrap_err();
            assert!(error.starts_with(cause) && error.ends_with(line), "{error}");
        }
    }
}
