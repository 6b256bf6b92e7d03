//! The calls of each class, in a class of their own that it inherits from.

use std::fmt::Write as _;
use std::path::Path;

use super::classes::{CLASSES, Class, HANDLED};
use super::records::made;
use super::{annotation, default, docstring, formatted, inside, listed, literal, named, sent, text};
use crate::composites;
use crate::docs::ACK;
use crate::surface::{Object, Operation, Surface, UNCODED, snake};
use crate::types::Type;

const HEAD: &str = r#""""@generated from bindings-core/src/api by `make generate`: the calls that only pass on what they are given."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here.

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Mapping
from datetime import datetime, timedelta
from os import PathLike, fspath
from types import EllipsisType as NotGiven
from typing import TYPE_CHECKING, Any, Generic, Literal, TypeVar, overload

from ._ponos import Delivery, Handle, StreamEvent
from .encode import Headers, Topics, encode_all, given, packed, with_handles
from .feeds import Reader, Sink, Subscription
from .handling import taking
from .codec import Held, known, raw
from .deprecated import deprecated
from .errors import ClosedError
from .options import KindOptions
from .record import adopt
from .records import RECORDS
from .runtime import Handled, Opening, answer, do
from .starts import Start

if TYPE_CHECKING:
    from typing_extensions import Self  # noqa: UP035 (there is none in the typing of 3.10)

    from .codec import Codec
    from .client import Step
    from .map import Map
    from .sync.calls import Job as SyncJob

V = TypeVar("V")
T = TypeVar("T")
"#;

/// Calls that Python has in a form of its own: those of a `Mapping`, iterators, what waits for handlers.
const BY_HAND: &[&str] = &[
    "map.contains",
    "map.entries",
    "map.get",
    "map.keys",
    "map.len",
    "map.snapshot",
    "map.txn",
    "map.watch",
    "stream.merge",
];

/// What stays open until the program closes it.
const OPENED: &[&str] = &["Reader", "Serving", "Sink", "Subscription", "Worker"];

/// What every call that opens something by name takes besides.
const CODEC: &str =
    "\n\n`codec` is `ponos.bytes` (bytes, the default), `ponos.text`, `ponos.json` or your own.";

/// What reads page by page all that an object has.
const PAGES: &str = r#"
    async def __aiter__(self) -> AsyncIterator[StoreEntry[V]]:
        """Yields the entries of all keys: see `page`."""
        after = ""
        while entries := await self.page(after):
            for entry in entries:
                after = entry.key
                yield entry
"#;

/// What gives the messages of a resident.
const MESSAGES: &str = r#"
    async def __aiter__(self) -> AsyncIterator[V]:
        """Yields the messages of a resident, until it ends: see `receive`."""
        while await self.receive():
            yield self.message
"#;

/// How something is opened that can be closed.
const USES: &str = " Use it with `async with`, or `await` it.";

/// How something is opened that gives items one after the other.
const LOOPS: &str = " Use it with `async with` or `async for`, or `await` it.";

/// Where handlers run.
const HANDLERS: &str = "\n\n`async def` handlers run on this event loop, `def` handlers in threads. There, the calls of \
                        what a handler is given wait for their answers.";

/// Where the handlers of commands with state run.
const COMMANDS: &str =
    "\n\nHandlers are plain functions or coroutine functions. All run on one thread, so they must not block.";

/// The whole file.
pub(crate) fn calls(surface: &Surface, root: &Path) -> Result<String, String> {
    let tagged = surface.tagged.keys().flat_map(|name| [name.clone(), snake(name)]);
    let records: Vec<String> =
        surface.records.keys().cloned().chain(tagged).chain(["Message".to_owned()]).collect();
    let mut out = HEAD.replace("RECORDS", &records.join(", "));
    for class in CLASSES {
        write(&mut out, surface, class, root)?;
    }
    out.push_str("\n\nadopt(Delivery, DeliveryCalls, \" count\")\n");
    formatted(&out, "calls.py", root)
}

fn write(out: &mut String, surface: &Surface, class: &Class, root: &Path) -> Result<(), String> {
    let (name, object) = (class.name, surface.object(class.of)?);
    let base = if class.base.is_empty() { String::new() } else { format!("({})", class.base) };
    let (calls, about) = match class.about {
        "" if class.is_whole => ("", object.docs.clone()),
        "" => ("Calls", format!("The calls of a `{name}`.")),
        about => ("", about.to_owned()),
    };
    let about = [vec![about], object.blocks.clone()].concat().join("\n\n");
    let example = std::fs::read_to_string(root.join(format!("docs/examples/{}.py", object.word))).ok();
    let _ = writeln!(
        out,
        "\n\nclass {name}{calls}{base}:\n    {}",
        docstring(&about, &[], example.as_deref(), "    ")
    );
    if !object.parts.is_empty() {
        builder(out, surface)?;
    } else if name != "Delivery" {
        // That is of the native half: only type checkers believe that it inherits from this one.
        out.push_str("\n    __slots__ = ()\n");
    }
    if class.base == HANDLED {
        let _ = writeln!(out, "\n    _of = {:?}", object.word);
        if name == "Worker" {
            out.push_str("    _job = Job\n");
        }
    }
    if !class.has.is_empty() {
        let _ = writeln!(out, "\n    if TYPE_CHECKING:\n        {}", class.has.join("\n        "));
    }
    let by_hand = |operation: &&Operation| {
        !operation.public || !operation.on_object || BY_HAND.contains(&operation.id.as_str())
    };
    for operation in object.operations.iter().filter(|operation| !by_hand(operation)) {
        match (name, operation.opens()) {
            ("Scope" | "Ring", true) => opening(out, surface, operation, root),
            ("Scope", false) | (_, true) => Ok(()),
            ("Delivery", _) => {
                answers(out, surface, operation, root);
                Ok(())
            }
            _ => method(out, surface, operation, class, root),
        }
        .map_err(|wrong| format!("{}: {wrong}", operation.place))?;
    }
    for (branch, part) in object
        .conditions
        .iter()
        .map(|part| ("0", part))
        .chain(object.parts.iter().map(|part| ("self._branch", part)))
    {
        self::part(out, surface, branch, part, root);
    }
    if object.operations.iter().any(|operation| OPENED.contains(&operation.result.as_str())) {
        out.push_str(
            "\n    async def _open(self, kind: Callable[[Any], T], *args: object) -> T:\n        \
             return kind(await do(self._ask, *args))\n",
        );
    }
    if object.operations.iter().any(takes_parts) {
        out.push_str(
            "\n    def txn(self) -> Txn[V]:\n        \
             \"\"\"Begins a transaction: conditions, and what to do if they hold or not, in one revision.\"\"\"\n        \
             return Txn(self)\n",
        );
    }
    life(out, surface, object, class);
    Ok(())
}

/// What is opened by name knows it, what is closed is a context manager, and each shows its name or its id.
fn life(out: &mut String, surface: &Surface, object: &Object, class: &Class) {
    let (name, word) = (class.name, &object.word);
    let makes = |operation: &Operation| operation.opens() && operation.result == object.name;
    let mut shown = String::new();
    if object.has_pages() {
        out.push_str(PAGES);
    }
    if object.has("message") {
        out.push_str(MESSAGES);
    }
    for composite in composites::of(object) {
        let ((head, body), docs) = (composite.python, docstring(composite.docs, &[], None, "        "));
        let _ = writeln!(out, "\n    {head}\n        {docs}\n        {body}");
    }
    if surface.operations().any(|(_, operation)| makes(operation)) {
        let _ = writeln!(
            out,
            "\n    @property\n    def name(self) -> str:\n        \"\"\"The {word}'s name.\"\"\"\n        return self._name\n\n    \
             @property\n    def codec(self) -> str:\n        \"\"\"The name of the {word}'s codec.\"\"\"\n        return self._codec.name"
        );
        shown.push_str(" {self.name!r}");
    }
    if object.has("kind") {
        shown.push_str(" {self.kind!r}");
    } else if object.has("key") {
        shown.push_str(" {self.name!r} {self.key!r}");
    }
    if object.has("id") {
        shown.push_str(" {self.id}");
    }
    if object.has("address") {
        shown.push_str(" {self.address}");
    }
    if class.base.starts_with("Held[") && class.is_whole && !shown.is_empty() {
        let _ = writeln!(out, "\n    def __repr__(self) -> str:\n        return f\"<ponos.{name}{shown}>\"");
    }
    let closes = object.operations.iter().any(|operation| operation.function == "close" && operation.waits);
    if closes && !["Scope", "Delivery"].contains(&name) {
        let _ = writeln!(
            out,
            "\n    async def __aenter__(self) -> Self:\n        return self\n\n    \
             async def __aexit__(self, *_: object) -> None:\n        await self.{}()",
            object.ending()
        );
    }
}

/// What opens something by name, whose type follows that of the codec.
fn opening(out: &mut String, surface: &Surface, operation: &Operation, root: &Path) -> Result<(), String> {
    let Operation { function, result, id, .. } = operation;
    let all = surface.each(surface.options(operation));
    let options: Vec<_> = all.into_iter().filter(|option| option.name != "scope").collect();
    let takes = |codec: &str, default: &dyn Fn(&Type) -> &'static str| {
        let mut takes = vec!["self".to_owned(), "name: str".to_owned(), "*".to_owned(), codec.to_owned()];
        takes.extend(named(surface, &options, default));
        takes.join(", ")
    };
    let sent = listed(&options);
    // What a scope opens is written by hand, too, and is closed by its program.
    let closes = id.starts_with("client.");
    let (begin, opened) = match closes {
        true => (
            "def",
            format!(
                "return Opening(self._opened({id:?}, name, codec, {}, self._scope]))",
                sent.trim_end_matches(']')
            ),
        ),
        false => (
            "async def",
            format!(
                "codec = known(codec)\n        handle = await do(self._ask, {id:?}, name, codec.name, {sent})\n        \
                 return {result}(handle if codec is raw else Handle(handle, codec=codec), codec, name)"
            ),
        ),
    };
    let given = |value: &str| {
        if closes { format!("Opening[{result}[{value}]]") } else { format!("{result}[{value}]") }
    };
    for (codec, value) in [("codec: None = ...", "bytes"), ("codec: Codec[V]", "V")] {
        let (takes, given) = (takes(codec, &|_| " = ..."), given(value));
        let _ = writeln!(out, "\n    @overload\n    {begin} {function}({takes}) -> {given}: ...");
    }
    let about = if closes { format!("{USES}{CODEC}") } else { CODEC.to_owned() };
    let _ = writeln!(
        out,
        "\n    {begin} {function}({}) -> {}:\n        {}\n        {opened}",
        takes("codec: Codec[Any] | None = None", &default),
        given("Any"),
        text(operation, &about, &options, root, "        ")
    );
    Ok(())
}

/// What a method takes, and what it sends.
fn passes(surface: &Surface, operation: &Operation) -> (Vec<String>, Vec<String>) {
    let (mut takes, mut sends) = (Vec::new(), Vec::new());
    if operation.result == "Worker" {
        // The kinds are those that there are handlers for.
        let takes = match operation.defines_commands() {
            true => "handlers: Mapping[str, Callable[[Command[V]], object]]",
            false => "handlers: Mapping[str, Callable[[Job[V]], object] | Callable[[SyncJob[V]], object]]",
        };
        return (vec![takes.to_owned()], vec!["list(handlers)".to_owned()]);
    }
    for (name, kind) in operation.arguments.iter().filter(|(_, kind)| !is_ticket(kind)) {
        // A read that never waits is asked in passing: what may be left out, may be.
        let in_passing = operation.on_object && !operation.waits;
        let alone = if kind.is_one("Sum") || in_passing { default(kind) } else { "" };
        takes.push(format!("{name}: {}{alone}", annotation(surface, kind)));
        sends.push(sent(name, kind));
    }
    if operation.id == "task.resume_with" {
        // Programs of 2aa90445 pass bytes that they have encoded themselves.
        sends[0] = format!("payload if isinstance(payload, bytes) else {}", sends[0]);
    }
    if operation.result == "Serving" {
        takes.push("handler: Callable[[Delivery[V]], object]".to_owned());
    }
    (takes, sends)
}

/// What says which event an answer is for.
fn is_ticket(kind: &Type) -> bool {
    matches!(kind, Type::One(name) if ["Ticket", "Tickets"].contains(&name.as_str()))
}

fn method(
    out: &mut String,
    surface: &Surface,
    operation: &Operation,
    class: &Class,
    root: &Path,
) -> Result<(), String> {
    let Operation { function, result, id, .. } = operation;
    let (mut takes, mut sends) = passes(surface, operation);
    let options = surface.each(surface.options(operation));
    if !options.is_empty() {
        takes.push("*".to_owned());
        takes.extend(named(surface, &options, default));
        sends.push(listed(&options));
    }
    takes.insert(0, "self".to_owned());
    sends.insert(0, format!("{id:?}"));
    let (takes, sends) = (takes.join(", "), sends.join(", "));
    let docs = |more: &str| text(operation, more, &options, root, "        ");
    if result == "Position" {
        position(out, surface, operation, &docs(""));
        return Ok(());
    }
    if OPENED.contains(&result.as_str()) {
        stays(out, operation, &takes, &sends, docs);
        return Ok(());
    }
    let (returned, read) = body(surface, operation, class, &sends)?;
    if function == "status" && !operation.waits {
        let closed = if surface.records.contains_key(result) {
            format!("{result}(\"closed\")")
        } else {
            "\"closed\"".to_owned()
        };
        let _ = writeln!(
            out,
            "\n    @property\n    def status(self) -> {returned}:\n        {}\n        try:\n            {read}\n        \
             except ClosedError:  # in a forked child\n            return {closed}",
            docs("")
        );
        return Ok(());
    }
    let is_property = !operation.waits
        && operation.arguments.is_empty()
        && (["bool", "int", "str", "V", "V | None"].contains(&&*returned)
            || ["Headers", "Option<CancelLevel>", "Option<Duration>", "Timestamp"]
                .contains(&result.as_str()));
    if let Some(note) = &operation.deprecated {
        let _ = write!(out, "\n    @deprecated(\"{function} is deprecated: {}\")", note.replace('`', ""));
    }
    let _ = writeln!(
        out,
        "\n    {}def {function}({takes}) -> {returned}:\n        {}\n        {read}",
        match (operation.waits, is_property) {
            (true, _) => "async ",
            (_, true) => "@property\n    ",
            _ => "",
        },
        docs(unit(result))
    );
    Ok(())
}

/// The sentence that names the unit of a result.
fn unit(result: &str) -> &'static str {
    match result {
        "Duration" | "Option<Duration>" => " In seconds.",
        "Timestamp" => " In seconds since 1970.",
        _ => "",
    }
}

/// The type that a method returns, and its code.
fn body(
    surface: &Surface,
    operation: &Operation,
    class: &Class,
    sends: &str,
) -> Result<(String, String), String> {
    let (object, result) = (surface.object(class.of)?, &operation.result);
    let (word, mut before) = (&object.word, String::new());
    let call = match (operation.waits, class.base) {
        _ if object.waits_then_takes(operation) => {
            before = format!(
                "taken: list[Any] = []\n        while not taken:\n            await do(self._ask, \"{word}.wait\")\n            \
                 taken = self._ask(\"{word}.take\")\n        "
            );
            "taken".to_owned()
        }
        (true, HANDLED) => format!("await self._until({sends})"),
        (true, _) => format!("await do(self._ask, {sends})"),
        (false, _) => format!("self._ask({sends})"),
    };
    let (returned, read) = answer(surface, result, &call)
        .ok_or_else(|| format!("Python has no form for {result}: teach tools/apigen/src/python/calls.rs"))?;
    Ok((returned, before + &read))
}

/// What opens something that stays open until the program closes it.
fn stays(out: &mut String, operation: &Operation, takes: &str, sends: &str, docs: impl Fn(&str) -> String) {
    let Operation { function, result, .. } = operation;
    let (made, uses) = match result.as_str() {
        "Serving" => {
            ("lambda handle: Serving(handle, {\"event\": handler})".to_owned(), [USES, HANDLERS].concat())
        }
        "Worker" if operation.defines_commands() => {
            let made = "lambda handle: Worker(handle, taking(Command, handlers), self._codec)";
            (made.to_owned(), [USES, COMMANDS].concat())
        }
        "Worker" => {
            ("lambda handle: Worker(handle, handlers, self._codec)".to_owned(), [USES, HANDLERS].concat())
        }
        _ => (format!("{result}[V]"), LOOPS.to_owned()),
    };
    let docs = docs(&uses);
    let _ = writeln!(
        out,
        "\n    def {function}({takes}) -> Opening[{result}[V]]:\n        {docs}\n        \
         return Opening(self._open({made}, {sends}))"
    );
}

/// A point in the history of a map is text, and has its parts by themselves.
fn position(out: &mut String, surface: &Surface, operation: &Operation, docs: &str) {
    let Operation { function, id, .. } = operation;
    let mut property = |name: &str, kind: &str, docs: &str, read: &str| {
        let _ = writeln!(
            out,
            "\n    @property\n    def {name}(self) -> {kind}:\n        {docs}\n        return {read}"
        );
    };
    property(function, "str", docs, &format!("\"{{}}-{{}}\".format(*self._ask({id:?}))"));
    let parts = surface.records.get("Position").map(|record| &record.fields.0);
    for (at, part) in parts.into_iter().flatten().enumerate() {
        let docs = docstring(&part.docs, &[], None, "        ");
        property(&part.name, "int", &docs, &format!("self._ask({id:?})[{at}]"));
    }
}

/// An answer to an event that a sink gave: the event says for which one.
fn answers(out: &mut String, surface: &Surface, operation: &Operation, root: &Path) {
    let Operation { function, id, .. } = operation;
    if !operation.arguments.first().is_some_and(|(_, kind)| is_ticket(kind)) {
        return;
    }
    let (mut takes, mut sends) = passes(surface, operation);
    let options = surface.each(surface.options(operation));
    takes.extend(named(surface, &options, default));
    if !options.is_empty() {
        sends.push(listed(&options));
    }
    takes.insert(0, "self".to_owned());
    sends.insert(0, format!("{id:?}"));
    let one = Operation { docs: ACK.to_owned(), ..operation.clone() };
    let several = operation.arguments[0].1 == Type::One("Tickets".to_owned());
    let docs = text(if several { &one } else { operation }, "", &options, root, "        ");
    let (returned, call) = if operation.waits {
        ("Coroutine[Any, Any, None]", format!("return answer(self, {})", sends.join(", ")))
    } else {
        ("None", format!("self._ask({})", sends.join(", ")))
    };
    let _ = writeln!(
        out,
        "\n    def {function}({}) -> {returned}:\n        {docs}\n        {call}",
        takes.join(", ")
    );
}

/// What is said of the operation that does what was put together.
const COMMIT: &str = "\
Does it.

*Errors*: `Invalid` if it is empty (or committed before), has over 1,000 parts, or a part is bad; `Conflict` or `Invalid` if an operation \
is refused: nothing has changed then. *Consistency*: all of it has one revision, and no reader sees half of it. *Cost*: one round trip.";

fn takes_parts(operation: &Operation) -> bool {
    operation.arguments.iter().any(|(_, kind)| matches!(kind, Type::Many(of) if of.is_one("Part")))
}

/// What collects the arguments of an operation that takes lists of parts: conditions, what is done then, and otherwise.
fn builder(out: &mut String, surface: &Surface) -> Result<(), String> {
    let mut operations = surface.operations().map(|(_, operation)| operation);
    let operation = operations.find(|operation| takes_parts(operation)).ok_or("no operation takes parts")?;
    let Operation { id, arguments, result, .. } = operation;
    let done = made(surface, result, &format!("await do(self._map._ask, {id:?}, *parts)"));
    let none = vec!["[]"; arguments.len()].join(", ");
    let _ = writeln!(
        out,
        "\n    __slots__ = {{\"_branch\": \"\", \"_encode\": \"\", \"_map\": \"\", \"_parts\": \"\", \
         \"result\": \"What was done; `None` before.\"}}\n\n    \
         def __init__(self, map: MapCalls[V]) -> None:\n        self._map, self._encode = map, map._encode\n        \
         self._parts: list[list[Any]] = [{none}]\n        self._branch = 1\n        self.result: {result} | None = None"
    );
    for (at, (branch, _)) in arguments.iter().enumerate().skip(2) {
        let _ = writeln!(
            out,
            "\n    def {branch}(self) -> Self:\n        \
             \"\"\"From here on, operations are for the case that a condition does not hold.\"\"\"\n        \
             self._branch = {at}\n        return self"
        );
    }
    let _ = writeln!(
        out,
        "\n    async def commit(self) -> {result}:\n        {}\n        parts, self._parts = self._parts, [{none}]\n        \
         self.result = {done}\n        return self.result\n\n    async def __aenter__(self) -> Self:\n        return self\n\n    \
         async def __aexit__(self, kind: object, *_: object) -> None:\n        \
         if kind is None and self.result is None:\n            await self.commit()",
        docstring(COMMIT, &[], None, "        ")
    );
    Ok(())
}

/// What is put together before it is done.
fn part(out: &mut String, surface: &Surface, branch: &str, part: &Operation, root: &Path) {
    let (mut takes, mut sends) = passes(surface, part);
    let options = surface.each(surface.options(part));
    takes.splice(0..0, ["self".to_owned(), "key: str".to_owned()]);
    sends.insert(0, if branch == "0" { "key".to_owned() } else { format!("{:?}, key", part.function) });
    if !options.is_empty() {
        takes.push("*".to_owned());
        takes.extend(named(surface, &options, default));
        sends.push(listed(&options));
    }
    let _ = writeln!(
        out,
        "\n    def {}({}) -> Self:\n        {}\n        self._parts[{branch}].append([{}])\n        return self",
        part.function,
        takes.join(", "),
        text(part, "", &options, root, "        "),
        sends.join(", ")
    );
}

/// The type that a call gives, and how its answer is read; nothing for what Python has a form of its own for.
fn answer(surface: &Surface, result: &str, call: &str) -> Option<(String, String)> {
    let has_value = |name: &str| {
        surface.tagged.contains_key(name)
            || surface.records.get(name).is_some_and(|record| record.fields.has_value())
    };
    let typed = |name: &str| if has_value(name) { format!("{name}[V]") } else { name.to_owned() };
    if surface.records.contains_key(result) {
        return Some((typed(result), format!("return {}", made(surface, result, call))));
    }
    if let Some(of) = inside(result, "Option").filter(|of| surface.records.contains_key(*of)) {
        let read = format!(
            "found = {call}\n        return None if found is None else {}",
            made(surface, of, "found")
        );
        return Some((format!("{} | None", typed(of)), read));
    }
    if let Some(of) = inside(result, "Vec").filter(|of| surface.records.contains_key(*of) || has_value(of)) {
        return Some((
            format!("list[{}]", typed(of)),
            format!("return [{} for each in {call}]", made(surface, of, "each")),
        ));
    }
    if let Some(words) = inside(result, "Option").and_then(|of| literal(surface, of)) {
        return Some((format!("{words} | None"), format!("return {call}")));
    }
    let (returned, read) = match result {
        "Headers" => ("dict[str, bytes]", format!("return dict({call})")),
        "Option<Duration>" => {
            ("float | None", format!("found = {call}\n        return None if found is None else found / 1e6"))
        }
        "Vec<Option<Value>>" => (
            "list[V | None]",
            format!("return [None if each is None else each.decoded() for each in {call}]"),
        ),
        "()" => ("None", call.to_owned()),
        "bool" => ("bool", format!("return {call}")),
        "i64" | "u64" | "usize" | "Sum" => ("int", format!("return {call}")),
        "Duration" => ("float", format!("return {call} / 1e6")),
        "Timestamp" => ("float", format!("return {call}")),
        object if UNCODED.contains(&object) => (object, format!("return {object}({call})")),
        "String" => ("str", format!("return {call}")),
        "Task" => ("Task[V]", format!("return Task({call}, self._codec)")),
        "Value" => ("V", format!("return ({call}).decoded()")),
        "Vec<Value>" => ("list[V]", format!("return [each.decoded() for each in {call}]")),
        "Option<Value>" => {
            ("V | None", format!("found = {call}\n        return None if found is None else found.decoded()"))
        }
        "Counted<Sum>" => ("Counted[int]", format!("return Counted(*{call})")),
        "Counted<f64>" => ("Counted[float]", format!("return Counted(*{call})")),
        choice if surface.choices.contains_key(choice) => {
            return Some((literal(surface, choice)?, format!("return {call}")));
        }
        "Vec<(Key,Entry)>" => ("list[tuple[str, V]]", format!("return {call}")),
        _ => return None,
    };
    Some((returned.to_owned(), read))
}
