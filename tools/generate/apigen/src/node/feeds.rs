//! What gives items one after the other: classes that only say what they give, and what can be asked of them besides.

use std::path::Path;

use super::{Node, comment, lower, records};
use crate::docs::camel;
use crate::surface::{Operation, Surface};
use crate::template::render;

/// The name of an item's type, given its type in the description.
pub(super) fn item_type(item: &str) -> String {
    match item {
        "Event" => "records.MapEvent".to_owned(),
        "Item" => "StreamItem".to_owned(),
        "Item<Delivery>" => "SinkItem".to_owned(),
        "Merged" => item.to_owned(),
        record => format!("records.{record}"),
    }
}

/// How a program goes through them.
const LOOPS: &str = "Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a call \
                     waits for items, the process stays alive.";

/// The file, without its head.
pub(super) fn feeds(words: &Node, surface: &Surface, root: &Path) -> String {
    let mut out = String::new();
    records::merged(&mut out, words, &surface.merged);
    for object in &surface.objects {
        let Some(of) = object.item() else { continue };
        let (item, docs) = (
            &format!("{}<T>", item_type(of)),
            comment(words, "", &format!("{}\n\n{LOOPS}", object.docs), None),
        );
        out += &render!(
            "node/feeds.ts#class",
            docs,
            name = object.name,
            word = object.word,
            item,
            of,
            read = lower(of)
        );
        for operation in object.operations.iter().filter(|operation| operation.public) {
            method(&mut out, words, operation, item, root);
        }
        out.push_str("}\n");
    }
    out
}

fn method(out: &mut String, words: &Node, operation: &Operation, item: &str, root: &Path) {
    let Operation { function, id, arguments, waits, .. } = operation;
    let example = std::fs::read_to_string(root.join(format!("docs/examples/{id}.ts"))).ok();
    let docs = comment(words, "  ", &operation.docs, example.as_deref());
    let kind = arguments.first().map(|(name, kind)| if name == "untold" { "untold" } else { kind.name() });
    *out += &match kind {
        Some("untold") => render!("node/feeds.ts#position", docs, function = camel(function), id),
        Some("Tickets") => render!("node/feeds.ts#answer_many", docs, function = camel(function), item, id),
        // Who closes it may have to know how that ends.
        None if function == "close" && *waits => render!("node/feeds.ts#close", docs, id),
        _ => return,
    };
}
