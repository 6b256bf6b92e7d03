//! Kotlin's types, and the expressions that convert between them and the untyped values that are packed.

use super::interface::{Field, Interface, Record};
use super::kind::Kind;
use crate::docs::camel;
use crate::surface::Surface;

/// Classes of Kotlin and of its coroutines that most programs import.
const TAKEN: [&str; 3] = ["Channel", "Job", "Map"];

/// The types that are written by hand: the name in the description, the type in Kotlin, and what follows a value to lower or lift it.
/// Items only come many at once, so they are lifted as a list.
const WRITTEN: [(&str, &str, &str, &str); 16] = [
    ("Asker", "StreamEvent<*>", ".headers.lower()", ""),
    ("CallEnd", "CallEnd", ".lower()", ""),
    ("Defaults", "Map<String, KindOptions>", ".mapValues { it.value.lower() }", ""),
    ("File", "Path", ".toString()", ""),
    ("Filter", "KeyFilter", ".parts", ""),
    ("From", "WatchStart", ".raw", ""),
    ("Headers", "Map<String, String>", ".lower()", ".asHeaders()"),
    ("Item", "StreamItem<T>", "", ".asStreamItems(codec)"),
    ("Item<Delivery>", "SinkItem<T>", "", ".asSinkItems(codec, handle)"),
    ("Merged", "Merged<T>", "", ".asMergedItems(codecs)"),
    ("Message", "Message<T>", ".lower(codec)", ""),
    ("Payloads", "Map<String, T>", ".map { listOf(it.key, codec.write(it.value)) }", ""),
    ("Start", "Start", ".raw", ""),
    ("Step", "Step", ".parts", ""),
    ("Take", "Take", ".raw", ""),
    ("Tickets", "Iterable<SinkItem<*>>", ".tickets()", ""),
];

fn written(name: &str) -> (&str, &str, &str, &str) {
    WRITTEN.into_iter().find(|(known, ..)| *known == name).unwrap_or((name, "", "", ""))
}

/// The name of a parameter, as errors spell it too.
pub(super) fn parameter_name(field: &Field) -> String {
    if field.is_option && field.name == "start" { "from".to_owned() } else { camel(&field.name) }
}

/// The value of a parameter that is left out; empty if it has to be given.
pub(super) fn default(field: &Field) -> &'static str {
    match &field.kind {
        Kind::Optional(_) => "null",
        Kind::Written("Filter") => "KeyFilter.ALL",
        Kind::Signed if field.name == "by" => "1",
        _ if !field.has_default => "",
        Kind::Needed(inner) if matches!(**inner, Kind::Signed | Kind::Unsigned) => "Unset.NUMBER",
        Kind::Needed(inner) if **inner == Kind::Text => "Unset.TEXT",
        Kind::Needed(_) => "Unset.LIST",
        Kind::Bool => "false",
        Kind::Many(_) => "emptyList()",
        _ => "emptyMap()",
    }
}

/// Applies a conversion of `it` to an optional value or to the elements of a list.
fn within(value: &str, how: &str, inner: &str) -> String {
    if inner == "it" { value.to_owned() } else { format!("{value}{how} {{ {inner} }}") }
}

fn optional(value: &str, inner: &str) -> String {
    inner
        .strip_prefix("it.")
        .map_or_else(|| within(value, "?.let", inner), |member| format!("{value}?.{member}"))
}

/// A value of the program as `Packer` takes it.
pub(super) fn lower(kind: &Kind, value: &str) -> String {
    match kind {
        Kind::Optional(inner) => optional(value, &lower(inner, "it")),
        Kind::Many(inner) => within(value, ".map", &lower(inner, "it")),
        Kind::Needed(_) => format!("Unset.orNull({value})"),
        // The work that has made a result is done, so the codec refuses less.
        Kind::Value if value == "result" => format!("codec.writeResult({value})"),
        Kind::Value => format!("codec.write({value})"),
        Kind::Object(_) => format!("{value}.handle"),
        Kind::Written(name) => format!("{value}{}", written(name).2),
        _ => value.to_owned(),
    }
}

/// The class of an object.
pub(crate) fn class(surface: &Surface, name: &str) -> String {
    match surface.object(name).ok().and_then(|object| surface.heir(object)) {
        Some(subclass) => format!("{}{name}", subclass.name),
        None if TAKEN.contains(&name) => format!("Ponos{name}"),
        None => name.to_owned(),
    }
}

impl Interface<'_> {
    /// Whether a codec reads or writes a part of it: then it has a type parameter.
    pub(super) fn is_coded(&self, kind: &Kind) -> bool {
        match kind.innermost() {
            Kind::Value | Kind::Shaped | Kind::Entries => true,
            Kind::Written(name) => written(name).1.contains("<T>"),
            Kind::Record(name) => {
                let forms =
                    self.tagged.iter().filter(|(union, _)| union == name).flat_map(|(_, forms)| forms);
                self.records.iter().filter(|it| it.name == *name).chain(forms).any(|it| self.has_values(it))
            }
            Kind::Object(name) => {
                let calls = self
                    .objects
                    .iter()
                    .filter(|(object, _)| object.name == *name)
                    .flat_map(|(_, calls)| calls);
                let mut kinds =
                    calls.flat_map(|call| call.parameters.iter().map(|it| &it.kind).chain([&call.result]));
                kinds.any(|kind| !matches!(kind.innermost(), Kind::Object(_)) && self.is_coded(kind))
            }
            _ => false,
        }
    }

    pub(super) fn has_values(&self, record: &Record) -> bool {
        record.fields.iter().any(|field| self.is_coded(&field.kind))
    }

    /// The type of a result or a field.
    pub(super) fn result_type(&self, kind: &Kind) -> String {
        if *kind == Kind::Written("Headers") { "Headers".to_owned() } else { self.kotlin_type(kind) }
    }

    pub(super) fn kotlin_type(&self, kind: &Kind) -> String {
        let of = if self.is_coded(kind) { "<T>" } else { "" };
        let name = match kind {
            Kind::Record(name) if self.surface.marks(name).has("text") => "String",
            Kind::Optional(inner) => return format!("{}?", self.kotlin_type(inner)),
            Kind::Needed(inner) => return self.kotlin_type(inner),
            Kind::Many(inner) => return format!("List<{}>", self.kotlin_type(inner)),
            Kind::Object(name) => return format!("{}{of}", class(self.surface, name)),
            Kind::Choice(name) | Kind::Record(name) => return format!("{name}{of}"),
            Kind::Written(name) => written(name).1,
            Kind::Unit => "Unit",
            Kind::Bool => "Boolean",
            Kind::Int => "Int",
            Kind::Signed | Kind::Unsigned => "Long",
            Kind::Float => "Double",
            Kind::Text => "String",
            Kind::Bytes => "ByteArray",
            Kind::Value | Kind::Shaped => "T",
            Kind::Duration => "Duration",
            Kind::Moment => "Instant",
            Kind::Entries => "Map<String, Entry<T>>",
        };
        name.to_owned()
    }

    /// An unpacked value as the program gets it.
    pub(super) fn lift(&self, kind: &Kind, value: &str) -> String {
        let codec = if self.is_coded(kind) { "codec" } else { "" };
        let cast = |name: &str| format!("{value}.as{name}({codec})");
        match kind {
            Kind::Unit => value.to_owned(),
            Kind::Optional(inner) | Kind::Needed(inner) => optional(value, &self.lift(inner, "it")),
            Kind::Many(inner) => match &**inner {
                Kind::Written("Item" | "Item<Delivery>" | "Merged") => self.lift(inner, value),
                Kind::Record(name) if self.is_event(name) => cast(&format!("{name}s")),
                _ => within(value, ".asListOf", &self.lift(inner, "it")),
            },
            Kind::Bool => cast("Boolean"),
            Kind::Int => cast("Count"),
            Kind::Signed => cast("Signed"),
            Kind::Unsigned => cast("Unsigned"),
            Kind::Float => cast("Double"),
            Kind::Text => cast("Text"),
            Kind::Bytes => cast("Bytes"),
            Kind::Value => cast("Value"),
            Kind::Shaped => cast("PlainValue"),
            Kind::Duration => cast("Duration"),
            Kind::Moment => cast("Instant"),
            Kind::Entries => cast("Entries"),
            Kind::Choice(name) => cast(&format!("Enum<{name}>")),
            Kind::Record(name) => cast(name),
            Kind::Object(name) if codec.is_empty() => {
                format!("{}({value}.asHandle())", class(self.surface, name))
            }
            Kind::Object(name) => format!("{}({value}.asHandle(), codec)", class(self.surface, name)),
            Kind::Written(name) => format!("{value}{}", written(name).3),
        }
    }

    /// Whether a record is an object with fields, which crosses behind a head and never as a list.
    pub(super) fn is_event(&self, record: &str) -> bool {
        self.surface.object(record).is_ok()
    }
}
