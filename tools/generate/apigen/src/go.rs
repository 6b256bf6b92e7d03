//! Go: methods that check nothing and decide nothing, their options and what they give, with types and documentation.

mod calls;
mod driver;
mod format;
mod kinds;

mod objects;
mod options;
mod records;

use crate::docs::{Words, camel, paragraphs, wrapped};
use crate::types::Type;

pub(crate) use calls::calls;
pub(crate) use driver::driver;
pub(crate) use format::format;
pub(crate) use options::{function_name, is_struct, option_name, options};
pub(crate) use records::records;

/// The longest line of a comment.
const WIDTH: usize = 117;

struct Go;

impl Words for Go {
    fn error(&self, kind: &str) -> String {
        format!("[Err{kind}]")
    }

    fn name(&self, name: &str) -> String {
        match name {
            // What a URL has is the same everywhere, and arguments are called as they are.
            "max_value" | "timeout" => name.to_owned(),
            "None" => "nil".to_owned(),
            name => pascal(name),
        }
    }

    fn literal(&self, text: &str) -> String {
        text.to_owned()
    }

    fn heading(&self, name: &str) -> String {
        format!("{name}:")
    }
}

/// A comment that begins with the name of what it is about.
fn about(name: &str, text: &str) -> String {
    let text = paragraphs(text, &Go).join(" ");
    let mut letters = text.chars();
    let first = letters.next().map(|first| first.to_lowercase().to_string()).unwrap_or_default();
    let lines = wrapped(&format!("{name} {first}{}", letters.as_str()), WIDTH);
    lines.iter().map(|line| format!("// {line}\n")).collect()
}

fn pascal(name: &str) -> String {
    let word = |word: &str| match word {
        "ca" | "id" | "sql" | "tls" | "ttl" => word.to_uppercase(),
        "pubsub" => "PubSub".to_owned(),
        _ => camel(&format!("_{word}")),
    };
    name.split('_').map(word).collect()
}

/// A type as it is written.
fn written(kind: &Type) -> &str {
    match kind {
        Type::One(name) => match name.as_str() {
            "String" | "File" => "string",
            "EventId" => "EventID",
            "Bytes" => "[]byte",
            "Mode" | "TaskState" | "WhenDown" => name,
            "Duration" => "time.Duration",
            "bool" => "bool",
            "f64" => "float64",
            "u64" => "uint64",
            "Sum" | "i64" => "int64",
            _ => "int",
        },
        Type::Optional(inner) | Type::Needed(inner) | Type::Many(inner) => written(inner),
        Type::All(name) => name,
    }
}
