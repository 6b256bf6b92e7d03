//! The types of the description, as uniffi can carry them.

use crate::surface::Surface;
use crate::types::{Type, inside};

/// The type of a parameter, a field or a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Unit,
    Bool,
    /// A count. All whole numbers cross with 64 bits and a sign; a language may show this one with 32.
    Int,
    Long,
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
    /// A type that is written by hand in `bindings-uniffi`, under its name in the description.
    Written(&'static str),
}

/// The hand-written types: their names in the description, and in `bindings-uniffi`.
const WRITTEN: [(&str, &str); 21] = [
    ("Asker", "Vec<Header>"),
    ("CallEnd", "CallEnd"),
    ("Compare", "TxnWhenArguments"),
    ("Defaults", "HashMap<String, KindOptions>"),
    ("Fetched", "Fetched"),
    ("FetchedJobs", "FetchedJobs"),
    ("File", "String"),
    ("Filter", "Vec<KeyFilter>"),
    ("From", "WatchStart"),
    ("Headers", "Vec<Header>"),
    ("Item", "Item"),
    ("Item<Delivery>", "Item"),
    ("Merged", "Merged"),
    ("Message", "StreamPublishArguments"),
    ("Part", "Part"),
    ("Record", "LogRecord"),
    ("Start", "Start"),
    ("Step", "Vec<StepPart>"),
    ("Take", "Take"),
    ("Ticket", "Bytes"),
    ("Tickets", "Vec<Bytes>"),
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
        if let Some((written, _)) = WRITTEN.iter().find(|(written, _)| *written == text) {
            return Ok(Self::Written(written));
        }
        Ok(match text {
            "()" => Self::Unit,
            "bool" => Self::Bool,
            // A size may be over 2 GiB.
            "usize" if name.ends_with("bytes") => Self::Long,
            "u8" | "u16" | "u32" | "usize" | "Max" => Self::Int,
            "u64" | "i64" | "Sum" => Self::Long,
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
                Err(format!("uniffi has no type for {text}: teach tools/apigen/src/uniffi/kind.rs about it"))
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

    /// Its type in `bindings-uniffi`.
    pub(crate) fn rust(&self) -> String {
        let name = match self {
            Self::Optional(inner) | Self::Needed(inner) => return format!("Option<{}>", inner.rust()),
            Self::Many(inner) => return format!("Vec<{}>", inner.rust()),
            Self::Object(name) => return format!("Arc<{name}Handle>"),
            Self::Choice(name) | Self::Record(name) => name,
            Self::Written(name) => {
                WRITTEN.iter().find(|(written, _)| written == name).map_or(*name, |(_, rust)| rust)
            }
            Self::Unit => "()",
            Self::Bool => "bool",
            Self::Int | Self::Long => "i64",
            Self::Float => "f64",
            Self::Text => "String",
            Self::Bytes | Self::Value => "Bytes",
            Self::Shaped => "Shaped",
            Self::Duration => "Millis",
            Self::Moment => "Moment",
            Self::Entries => "Vec<KeyedEntry>",
        };
        name.to_owned()
    }
}

/// The name of a record that is generic over a number, for one type of number: uniffi has no generics.
pub(crate) fn instance(name: &str, number: &str) -> String {
    if number == "f64" { format!("{name}Float") } else { name.to_owned() }
}
