//! What operations give: classes with the same fields as the core's.

use std::fmt::Write as _;
use std::path::Path;

use super::{default, docstring, field_of, formatted, inside, named, sent, spelled};
use crate::surface::{Field, Member, Record, Surface, Union, snake};

const HEAD: &str = r#""""@generated from bindings-core/src/api by `make generate`: what operations give."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar, Generic, Literal, TypeAlias, TypeVar

from .deprecated import Unpackable
from .encode import Headers
from .record import Data

if TYPE_CHECKING:
    from ._ponos import Value

V = TypeVar("V")
N = TypeVar("N", int, float)
"#;

/// Records that Python has as text.
const TEXT: &[&str] = &["Position"];

/// Records that were named tuples in an earlier release.
const TUPLES: &[&str] = &["Status"];

/// Records that have grown since a release, each with its first new field. Programs that make one may leave those out.
const GROWN: &[(&str, &str)] = &[
    ("MemberInfo", "leaving"),
    ("Owners", "previous"),
    ("ScheduleInfo", "cron"),
    ("TaskInfo", "priority"),
    ("WorkerInfo", "host"),
];

const LATER: &str = "It is decoded when it is first asked for.";
const VALUE: &str = "The value, decoded when it is first asked for; of a list a list, of a set a frozen set.";

/// The whole file.
pub(crate) fn records(surface: &Surface, root: &Path) -> Result<String, String> {
    let mut out = HEAD.to_owned();
    let schema = surface.schema();
    let _ = writeln!(out, "\n#: Names the description that this package is made of.\nSCHEMA = {schema:?}");
    let shown = || surface.records.iter().filter(|(name, _)| !TEXT.contains(&name.as_str()));
    // What is named in another comes first: a class is made when it is met.
    for (name, record) in shown() {
        class(&mut out, surface, name, record)?;
    }
    for (name, union) in &surface.tagged {
        tagged(&mut out, surface, name, union)?;
    }
    message(&mut out, surface)?;
    let news: Vec<&str> =
        shown().filter(|(_, record)| record.kind.is_some()).map(|(name, _)| name.as_str()).collect();
    let _ = writeln!(
        out,
        "\n\n#: What a stream gives beside events, for the native half.\nNEWS = ({})",
        news.join(", ")
    );
    let names = shown().map(|(name, _)| name).chain(surface.tagged.keys()).cloned();
    let names: Vec<String> = names.chain(surface.forms().map(|(name, _)| name)).collect();
    let _ = writeln!(out, "\n__all__ = {names:?}\n__all__ += [\"Message\"]");
    formatted(&out, "records.py", root)
}

fn class(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    if record.fields.has_value() {
        lazy(out, surface, name, record)
    } else {
        plain(out, surface, name, record)
    }
}

/// A record with several forms: a class for each, their union, and the function that reads one.
fn tagged(out: &mut String, surface: &Surface, name: &str, union: &Union) -> Result<(), String> {
    let (mut types, mut cases) = (Vec::new(), String::new());
    for (called, form) in union.forms(name) {
        class(out, surface, &called, form)?;
        let kind = form.kind.as_deref().unwrap_or_default();
        let _ = write!(cases, "{kind:?}: {called}, ");
        types.push(if form.fields.has_value() { format!("{called}[V]") } else { called });
    }
    let (function, docs) = (snake(name), docstring(&union.docs, &[], None, ""));
    let table = format!("_{}S", function.to_uppercase());
    let _ = writeln!(
        out,
        "\n\n{name}: TypeAlias = {}\n{docs}\n\n{table}: dict[str, Callable[..., {name}[Any]]] = {{{cases}}}\n\n\n\
         def {function}(found: Any) -> {name}[Any]:\n    \"\"\"Reads one as the core sends it.\"\"\"\n    \
         return {table}[found[0]](*found[1:])",
        types.join(" | ")
    );
    Ok(())
}

/// Whether the fields of a record cross as they are.
fn is_direct(record: &Record) -> bool {
    record
        .fields
        .0
        .iter()
        .all(|Member { kind, .. }| !kind.contains("Duration") && kind != "Headers" && listed(kind).is_none())
}

/// The records that a field lists.
fn listed(kind: &str) -> Option<&str> {
    inside(kind, "Vec").filter(|of| !["String", "Bytes"].contains(of))
}

/// What makes a record of what crosses.
pub(super) fn made(surface: &Surface, name: &str, found: &str) -> String {
    match surface.records.get(name) {
        Some(record) if !is_direct(record) => format!("{name}._of({found})"),
        None if surface.tagged.contains_key(name) => format!("{}({found})", snake(name)),
        _ => format!("{name}(*{found})"),
    }
}

fn plain(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    let generic = if record.any.is_some() { ", Generic[N]" } else { "" };
    let docs = docstring(&record.docs, &[], None, "    ");
    let (eq, base) = if TUPLES.contains(&name) { (", eq=False", ", Unpackable") } else { ("", "") };
    let _ =
        writeln!(out, "\n\n@dataclass(frozen=True{eq})\nclass {name}(Data{base}{generic}):\n    {docs}\n");
    if let Some(kind) = &record.kind {
        let _ = writeln!(out, "    kind: ClassVar[Literal[{kind:?}]] = {kind:?}");
    }
    let mut read = Vec::new();
    let fields: Vec<_> = record.fields.shown().collect();
    for (at, field) in fields.iter().enumerate() {
        let unit = if field.kind.contains("Duration") { " In seconds." } else { "" };
        let docs = docstring(&format!("{}{unit}", field.docs), &[], None, "    ");
        // What may be absent at the end may be left out.
        let last = at + 1 == fields.len() && field.kind.starts_with("Option<");
        let is_new = fields[..=at].iter().any(|field| GROWN.contains(&(name, &field.name)));
        let default = match field.kind.as_str() {
            _ if !last && !is_new => "",
            "String" => " = \"\"",
            "bool" => " = False",
            "Vec<String>" => " = field(default_factory=list)",
            "u8" | "u64" | "usize" => " = 0",
            _ => " = None",
        };
        let kind = field_of(surface, &record.fields, field)?;
        let _ = writeln!(out, "    {}: {kind}{default}\n    {docs}", field.name);
        let found = format!("found[{at}]");
        read.push(match listed(&field.kind) {
            Some("usize") => found,
            Some("Duration") => format!("[each / 1e6 for each in {found}]"),
            None if field.kind == "Headers" => format!("dict({found})"),
            Some(of) => format!("[{} for each in {found}]", made(surface, of, "each")),
            None if field.kind == "Option<Duration>" => format!("None if {found} is None else {found} / 1e6"),
            None if field.kind == "Duration" => format!("{found} / 1e6"),
            None => found,
        });
    }
    if record.fields.0.iter().any(|field| field.name == "id" && field.kind == "Option<EventId>") {
        out.push_str(
            "\n    @property\n    def seq(self) -> int | None:\n        \
             \"\"\"Its number in this life of the stream, as `expect_last` takes it.\"\"\"\n        \
             return None if self.id is None else int(self.id.rpartition(\"-\")[2])\n",
        );
    }
    // Without this, `if await limiter.take(key)` would let everything through.
    if fields.iter().any(|field| field.name == "allowed") {
        out.push_str("\n    def __bool__(self) -> bool:\n        return self.allowed\n");
    }
    if !is_direct(record) {
        let read = read.join(", ");
        let _ = writeln!(
            out,
            "\n    @classmethod\n    def _of(cls, found: Any) -> {name}:\n        return cls({read})"
        );
    }
    Ok(())
}

/// A record with a value, which is read when it is looked at. It is no dataclass: one is made by every write, and a frozen one takes
/// half a microsecond more.
fn lazy(out: &mut String, surface: &Surface, name: &str, record: &Record) -> Result<(), String> {
    let docs = docstring(&record.docs, &[], None, "    ");
    let _ = writeln!(out, "\n\nclass {name}(Data, Generic[V]):\n    {docs}\n");
    if let Some(kind) = &record.kind {
        let names: String = record.fields.shown().map(|field| format!("{:?}, ", field.name)).collect();
        let _ =
            writeln!(out, "    kind: ClassVar[Literal[{kind:?}]] = {kind:?}\n    __match_args__ = ({names})");
    }
    let (mut slots, mut takes, mut fields, mut values) =
        (Vec::new(), String::new(), Vec::new(), String::new());
    for field in record.fields.shown() {
        let (name, kind) = (spelled(&field.name), field_of(surface, &record.fields, field)?);
        if !record.fields.is_value(field) {
            let docs = docstring(&field.docs, &[], None, "        ");
            slots.push(format!("        {name:?}: {docs},\n"));
            let _ = write!(takes, ", {name}: {kind}");
            fields.push((name.to_owned(), name.to_owned()));
            continue;
        }
        let (none, maybe) = if kind.contains("None") {
            (format!("None if self._{name} is None else "), " | None")
        } else {
            Default::default()
        };
        slots.push(format!("        \"_{name}\": \"\",\n"));
        let _ = write!(takes, ", {name}: Value[V]{maybe}");
        let docs = if name == "value" && field.kind != "Value" {
            VALUE.to_owned()
        } else {
            format!("{} {LATER}", field.docs)
        };
        let docs = docstring(&docs, &[], None, "        ");
        let _ = writeln!(
            values,
            "\n    @property\n    def {name}(self) -> {kind}:\n        {docs}\n        return {none}self._{name}.decoded()"
        );
        fields.push((format!("_{name}"), name.to_owned()));
    }
    slots.sort();
    let (kept, names): (Vec<_>, Vec<_>) = fields.into_iter().unzip();
    let kept: Vec<String> = kept.iter().map(|name| format!("self.{name}")).collect();
    let _ = writeln!(
        out,
        "    __slots__ = {{\n{}    }}\n    _names = {:?}\n\n    def __init__(self{takes}) -> None:\n        \
         {} = {}\n{values}",
        slots.concat(),
        names.join(" "),
        kept.join(", "),
        names.join(", ")
    );
    Ok(())
}

/// What a program gives: an event of a batch or of a step, which has the options of a publish that are no conditions.
fn message(out: &mut String, surface: &Surface) -> Result<(), String> {
    let of = |name: &str| surface.options.get(name).ok_or_else(|| format!("there are no {name}"));
    let (publish, batch) = (of("PublishOptions")?, of("BatchOptions")?);
    let own = |field: &&Field| !batch.fields.iter().any(|other| other.name == field.name);
    let options: Vec<&Field> = publish.fields.iter().filter(own).collect();
    let _ = writeln!(
        out,
        "\n\n@dataclass(frozen=True)\nclass Message(Generic[V]):\n    \
         \"\"\"An event of a batch or of a step, with options as `Stream.publish` has them.\"\"\"\n\n    topic: str\n    payload: V"
    );
    for (taken, field) in named(surface, &options, default).iter().zip(&options) {
        let unit = if field.kind.is_time() { " In seconds." } else { "" };
        let _ = writeln!(
            out,
            "    {taken}\n    {}",
            docstring(&format!("{}{unit}", field.docs), &[], None, "    ")
        );
    }
    let sent = options.iter().map(|field| sent(&format!("self.{}", field.name), &field.kind));
    let sent = sent.collect::<Vec<_>>().join(", ");
    let _ = writeln!(
        out,
        "\n    def _plain(self, encode: Callable[[V], bytes]) -> list[Any]:\n        \
         return [self.topic, encode(self.payload), [{sent}]]"
    );
    Ok(())
}
