//! What gives things one after the other: classes that only say what they give, and what can be asked of them besides.

use std::fmt::Write as _;
use std::path::Path;

use super::{docstring, formatted, inside, text};
use crate::surface::{Object, Operation, Surface, snake};

const HEAD: &str = r#""""@generated from bindings-core/src/api by `make generate`: what gives things one after the other."""

# mypy: disable-error-code="no-any-return"
# What the core answers is typed here.

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar

from ._ponos import Delivery, Event, Merged, StreamEvent
from .feed import Feed
from .records import NEWS, Deleted, Gap, TAGGED
from .runtime import do

if TYPE_CHECKING:
    from typing_extensions import Self  # noqa: UP035 (there is none in the typing of 3.10)

    from ._ponos import _MapEvent as MapEvent
else:
    MapEvent = Event  # type checkers tell its kinds apart

V = TypeVar("V")
"#;

/// How a program goes through them.
const LOOPS: &str = "\n\nUse it with `async for`. Nothing is lost by leaving a loop, by an exception in it or by giving up waiting (a \
                     time-out, a cancelled task): the next loop goes on where this one was.";

/// What closing does to one that answers for nothing, and so need not wait.
const ENDS: &str = "Ends it, also for a loop that is waiting for an item. A second call does nothing.";

/// The whole file.
pub(crate) fn feeds(surface: &Surface, root: &Path) -> Result<String, String> {
    let tagged: Vec<String> = surface.tagged.keys().flat_map(|name| [name.clone(), snake(name)]).collect();
    let mut out = HEAD.replace("TAGGED", &tagged.join(", "));
    let mut names = vec!["MapEvent"];
    for object in &surface.objects {
        let find = |name: &str| object.operations.iter().find(|operation| operation.function == name);
        if let (Some(take), Some(close)) = (find("take"), find("close")) {
            feed(&mut out, surface, object, &items(surface, take), close, root);
            names.push(&*object.name);
        }
    }
    let _ = writeln!(out, "\n\n__all__ = {names:?}");
    formatted(&out, "feeds.py", root)
}

/// What one of them gives: an event, or news of its stream.
fn items(surface: &Surface, take: &Operation) -> String {
    let of = inside(&take.result, "Option").and_then(|list| inside(list, "Vec")).unwrap_or_default();
    let of = of.rsplit("::").next().unwrap_or(of);
    let event = match of {
        "Item" => "StreamEvent",
        of => inside(of, "Item").unwrap_or(of),
    };
    let event = if surface.unions.contains_key(&format!("Map{event}")) {
        format!("Map{event}")
    } else {
        event.to_owned()
    };
    let mut given = vec![format!("{event}[V]")];
    if of.starts_with("Item") {
        let news = surface.records.iter().filter(|(_, record)| record.kind.is_some());
        given.extend(news.map(|(name, _)| name.clone()).rev());
    }
    given.join(" | ")
}

fn feed(out: &mut String, surface: &Surface, object: &Object, items: &str, close: &Operation, root: &Path) {
    let Object { name, word, .. } = object;
    // What has to be answered is not to lie here: its time begins when it is taken.
    let ahead = if object.has("ack") { "\n    _ahead = 1" } else { "" };
    let docs = docstring(&format!("{}{LOOPS}", object.docs), &[], None, "    ");
    let _ = writeln!(
        out,
        "\n\nclass {name}(Feed[{items}]):\n    {docs}\n\n    __slots__ = ()\n\n    \
         _take, _wait, _close = \"{word}.take\", \"{word}.wait\", \"{word}.close\"{ahead}"
    );
    if let Some(item) = items.strip_suffix("[V]").filter(|item| surface.tagged.contains_key(*item)) {
        let _ = writeln!(out, "    _read: ClassVar[Any] = staticmethod({})", snake(item));
    }
    for operation in object.operations.iter().filter(|operation| operation.public) {
        let Operation { function, id, arguments, waits, .. } = operation;
        let docs = text(operation, "", &[], root, "        ");
        let kind =
            arguments.first().map(|(name, kind)| if name == "untold" { "untold" } else { kind.name() });
        let _ = match kind {
            Some("untold") => writeln!(
                out,
                "\n    @property\n    def {function}(self) -> str:\n        {docs}\n        \
                 return self._handle._ask({id:?}, len(self._buffer))"
            ),
            Some("Tickets") => writeln!(
                out,
                "\n    async def {function}(self, events: Iterable[{items}]) -> None:\n        {docs}\n        \
                 await do(self._handle._ask, {id:?}, [each for each in events if not isinstance(each, NEWS)])"
            ),
            None if operation.id == close.id && *waits => writeln!(
                out,
                "\n    async def {function}(self) -> None:\n        {docs}\n        self._buffer.clear()\n        \
                 await do(self._handle._ask, {id:?})"
            ),
            None if operation.id == close.id => writeln!(
                out,
                "\n    def close(self) -> None:\n        \"\"\"{ENDS}\"\"\"\n        self._handle._ask(self._close)\n        \
                 self._buffer.clear()"
            ),
            _ => Ok(()),
        };
    }
    // What is opened without waiting is closed without it.
    if surface.operations().any(|(_, operation)| operation.result == *name && !operation.waits) {
        out.push_str(
            "\n    def __enter__(self) -> Self:\n        return self\n\n    \
             def __exit__(self, *_: object) -> None:\n        self.close()\n",
        );
    }
}
