//! The types of the description, as Kotlin tells them apart.

use crate::surface::Surface;
use crate::types::{Type, inside};

/// The type of a parameter, a field or a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Unit,
    Bool,
    /// A count, which Kotlin shows with 32 bits.
    Int,
    Signed,
    /// Kotlin shows it with a sign.
    Unsigned,
    Float,
    Text,
    Bytes,
    /// Bytes of a codec.
    Value,
    /// A value of a map, which may also be a list or a set.
    Shaped,
    Duration,
    Moment,
    /// Entries of a map with their keys.
    Entries,
    Optional(Box<Self>),
    /// An option that may be left out, but not be null.
    Needed(Box<Self>),
    Many(Box<Self>),
    Choice(String),
    Record(String),
    Object(String),
    /// A type that is converted by hand in `bindings-kotlin`, under its name in the description.
    Written(&'static str),
}

/// The hand-written types: their names in the description.
const WRITTEN: [&str; 23] = [
    "Asker",
    "CallEnd",
    "Compare",
    "Defaults",
    "Fetched",
    "FetchedJobs",
    "File",
    "Filter",
    "From",
    "Headers",
    "Item",
    "Item<Delivery>",
    "Merged",
    "Message",
    "Origin",
    "Part",
    "Payloads",
    "Record",
    "Start",
    "Step",
    "Take",
    "Ticket",
    "Tickets",
];

impl Kind {
    /// The kind of an argument or an option called `name`.
    pub(crate) fn of(given: &Type, name: &str, surface: &Surface) -> Result<Self, String> {
        let inner = |inner| Self::of(inner, name, surface).map(Box::new);
        match given {
            Type::Optional(one) => inner(one).map(Self::Optional),
            Type::Needed(one) => inner(one).map(Self::Needed),
            Type::Many(one) => inner(one).map(Self::Many),
            Type::One(one) | Type::All(one) => Self::read(one, name, surface),
        }
    }

    /// The kind of a field or a result called `name`, from the text of its type.
    pub(crate) fn read(text: &str, name: &str, surface: &Surface) -> Result<Self, String> {
        let inner = |inner| Self::read(inner, name, surface).map(Box::new);
        match (inside(text, "Option"), inside(text, "Vec")) {
            (Some(one), _) => return inner(one).map(Self::Optional),
            (_, Some("(Key,Entry)")) => return Ok(Self::Entries),
            (_, Some(one)) => return inner(one).map(Self::Many),
            _ => {}
        }
        let text = text.rsplit("::").next().unwrap_or(text);
        if let Some(written) = WRITTEN.into_iter().find(|written| *written == text) {
            return Ok(Self::Written(written));
        }
        Ok(match text {
            "()" => Self::Unit,
            "bool" => Self::Bool,
            // A size may be over 2 GiB.
            "usize" if name.ends_with("bytes") => Self::Unsigned,
            "u8" | "u16" | "u32" | "usize" | "Max" => Self::Int,
            "u64" => Self::Unsigned,
            "i64" | "Sum" => Self::Signed,
            "f64" => Self::Float,
            "String" | "&str" | "&'staticstr" | "EventId" => Self::Text,
            "Bytes" => Self::Bytes,
            "Value" => Self::Value,
            "(Bytes,Shape)" => Self::Shaped,
            "Duration" => Self::Duration,
            "Deadline" | "Moment" | "Timestamp" => Self::Moment,
            _ if surface.choices.contains_key(text) => Self::Choice(text.to_owned()),
            _ => Self::named(text, surface)?,
        })
    }

    fn named(text: &str, surface: &Surface) -> Result<Self, String> {
        let (name, number) = text.split_once('<').unwrap_or((text, ""));
        match surface.object(name) {
            Ok(object) if object.fields.0.is_empty() => Ok(Self::Object(name.to_owned())),
            Err(_) if !surface.records.contains_key(name) && !surface.tagged.contains_key(name) => {
                Err(format!(
                    "Kotlin has no type for {text}: teach tools/generate/apigen/src/kotlin/kind.rs about it"
                ))
            }
            _ => Ok(Self::Record(instance(name, number.trim_end_matches('>')))),
        }
    }

    /// The kind without `Option` and `Vec` around it.
    pub(crate) fn innermost(&self) -> &Self {
        match self {
            Self::Optional(inner) | Self::Needed(inner) | Self::Many(inner) => inner.innermost(),
            _ => self,
        }
    }
}

/// The name of a record that is generic over a number, for one type of number.
pub(crate) fn instance(name: &str, number: &str) -> String {
    if number == "f64" { format!("{name}Float") } else { name.to_owned() }
}
