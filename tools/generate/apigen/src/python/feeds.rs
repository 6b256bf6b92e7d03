//! What gives things one after the other: classes that only say what they give, and what can be asked of them besides.

use super::form::Form;
use super::{docstring, inside};
use crate::surface::{Object, Operation, Surface, snake};
use crate::template::render;

/// The classes of all feeds.
pub(super) fn feeds(io: Form<'_>) -> String {
    io.surface.objects.iter().filter_map(|object| Some(feed(io, object, object.item()?))).collect()
}

/// What one of them gives: an event, or news of its stream.
fn items(surface: &Surface, of: &str) -> String {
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

fn feed(io: Form<'_>, object: &Object, item: &str) -> String {
    let (Object { name, word, .. }, items) = (object, items(io.surface, item));
    let docs = docstring(&(object.docs.clone() + &render!("python/docs.md#loops", io)), &[], None, "    ");
    let read = io.surface.tagged.contains_key(item).then(|| snake(item));
    let mut out = render!(
        "python/feeds.py#class",
        name,
        word,
        items,
        docs,
        read,
        delivers = object.marks.has("delivers")
    );
    for operation in object.methods() {
        let Operation { function, id, arguments, waits, .. } = operation;
        let docs = io.text(operation, "", &[], "        ");
        if arguments.iter().any(|(name, _)| name == "untold") {
            out += &render!("python/feeds.py#position", function, id, docs);
        } else if operation.takes("Tickets") {
            out += &render!("python/feeds.py#answer_many", io, function, id, items, docs);
        } else if function == "close" {
            out += &render!("python/feeds.py#close", io, id, docs, waits);
        }
    }
    // A feed that is opened without waiting is closed without it.
    if io.surface.operations().any(|(_, operation)| operation.result == *name && !operation.waits) {
        out += &render!("python/feeds.py#plain_block");
    }
    out
}
