//! The types that an argument can have.

use quote::ToTokens;

/// The type of an argument or an option.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Type {
    /// One by itself.
    One(String),
    /// One that may be left out.
    Optional(Box<Self>),
    /// One that may be left out, but not be there without a value.
    Needed(Box<Self>),
    /// Several.
    Many(Box<Self>),
    /// All options of another set, beside the others.
    All(String),
}

/// Those that every language has a place for.
const KNOWN: &[&str] = &[
    "Asker",
    "Bytes",
    "CallEnd",
    "CatchUp",
    "Consistency",
    "ClientStatus",
    "Compare",
    "Defaults",
    "Duration",
    "EventId",
    "File",
    "Filter",
    "From",
    "Headers",
    "Max",
    "Message",
    "Mode",
    "Moves",
    "Ordering",
    "Origin",
    "Overlap",
    "Part",
    "Payloads",
    "Serving",
    "Start",
    "Step",
    "Stream",
    "String",
    "Sum",
    "Take",
    "TaskState",
    "Ticket",
    "Tickets",
    "Timestamp",
    "Value",
    "WhenBehind",
    "WhenDown",
    "bool",
    "f64",
    "i64",
    "u16",
    "u8",
    "u32",
    "u64",
    "usize",
];

impl Type {
    /// Reads a type of the description.
    pub(crate) fn read(given: &syn::Type) -> Result<Self, String> {
        let unknown = || {
            let given = given.to_token_stream().to_string().replace(' ', "");
            format!("no language knows the type {given}: teach tools/generate/apigen/src/types.rs about it")
        };
        let syn::Type::Path(path) = given else { return Err(unknown()) };
        let Some(last) = path.path.segments.last() else { return Err(unknown()) };
        let name = if last.ident == "Self" { "Step".to_owned() } else { last.ident.to_string() };
        let inner = || match &last.arguments {
            syn::PathArguments::AngleBracketed(list) => match list.args.first() {
                Some(syn::GenericArgument::Type(inner)) => Self::read(inner).map(Box::new),
                _ => Err(unknown()),
            },
            _ => Err(unknown()),
        };
        match name.as_str() {
            // It differs only in the values that it accepts.
            "Delay" => Ok(Self::One("Duration".to_owned())),
            "Option" => inner().map(Self::Optional),
            "Needed" => inner().map(Self::Needed),
            "Vec" => inner().map(Self::Many),
            known if KNOWN.contains(&known) => Ok(Self::One(name)),
            options if options.ends_with("Options") => Ok(Self::All(name)),
            _ => Err(unknown()),
        }
    }

    /// The name of the innermost type.
    pub(crate) fn name(&self) -> &str {
        match self {
            Self::One(name) | Self::All(name) => name,
            Self::Optional(inner) | Self::Needed(inner) | Self::Many(inner) => inner.name(),
        }
    }

    /// Whether it stands for itself among arguments, so that an error says `items` and not `the items`.
    pub(crate) fn is_bare(&self) -> bool {
        match self {
            Self::One(name) => ["Duration", "Max", "Sum", "f64"].contains(&name.as_str()),
            Self::Optional(inner) | Self::Needed(inner) => inner.is_bare(),
            Self::Many(_) | Self::All(_) => true,
        }
    }

    /// Whether it is a list, or may be left out as well.
    pub(crate) fn is_list(&self) -> bool {
        match self {
            Self::Optional(inner) | Self::Needed(inner) => inner.is_list(),
            other => matches!(other, Self::Many(_)),
        }
    }

    /// Whether a value of the program is in it.
    pub(crate) fn has_value(&self) -> bool {
        match self {
            Self::One(_) | Self::All(_) => self.is_value(),
            Self::Optional(inner) | Self::Needed(inner) | Self::Many(inner) => inner.has_value(),
        }
    }

    /// Whether it is a time: each language has a unit of its own for it.
    pub(crate) fn is_time(&self) -> bool {
        match self {
            Self::One(name) => name == "Duration",
            Self::All(_) => false,
            Self::Optional(inner) | Self::Needed(inner) | Self::Many(inner) => inner.is_time(),
        }
    }

    /// Whether it is this type, or may be left out as well.
    pub(crate) fn is_one(&self, wanted: &str) -> bool {
        match self {
            Self::One(name) => name == wanted,
            Self::Optional(inner) | Self::Needed(inner) => inner.is_one(wanted),
            Self::Many(_) | Self::All(_) => false,
        }
    }

    /// Whether it is a value of the program, which its codec makes bytes of.
    pub(crate) fn is_value(&self) -> bool {
        *self == Self::One("Value".to_owned())
    }

    /// Whether a call can do without it.
    pub(crate) fn may_be_absent(&self) -> bool {
        !matches!(self, Self::One(name) if !["bool", "Defaults", "Headers"].contains(&name.as_str()))
    }
}

/// What stands between the brackets of a type such as `Option<…>`.
pub(crate) fn inside<'a>(kind: &'a str, outer: &str) -> Option<&'a str> {
    kind.strip_prefix(outer)?.strip_prefix('<')?.strip_suffix('>')
}
