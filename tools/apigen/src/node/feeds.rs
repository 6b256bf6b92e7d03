//! What gives items one after the other: classes that only say what they give, and what can be asked of them besides.

use std::fmt::Write as _;
use std::path::Path;

use super::calls::HEAD;
use super::{Node, comment};
use crate::docs::camel;
use crate::surface::{Operation, Surface};

/// What each gives, and what makes that of the bytes that cross.
const ITEMS: &[(&str, &str, &str)] = &[
    ("Watcher", "records.MapEvent<T>", "unpackEvents(data, values)"),
    ("Reader", "StreamItem<T>", "unpackItems(data, (head) => new StreamEvent(head, values))"),
    (
        "MergedReader",
        "Merged<T>",
        "unpackItems(data, (head) => new StreamEvent(head, values[head.count] as Values<T>))",
    ),
    ("Sink", "SinkItem<T>", "unpackItems(data, (head) => new Delivery(head, values, native))"),
    ("Subscription", "records.TopicEvent<T>", "data.map((each) => records.topicEvent(each, values))"),
];

/// How a program goes through them.
const LOOPS: &str = "Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a call \
                     waits for items, the process stays alive.";

/// The whole file, before it is formatted.
pub(super) fn feeds(words: &Node, surface: &Surface, root: &Path) -> String {
    let mut out = HEAD.to_owned();
    for (name, item, unpack) in ITEMS {
        let Ok(object) = surface.object(name) else { continue };
        // Several streams have a codec each.
        let values = if *name == "MergedReader" { "Values<T>[]" } else { "Values<T>" };
        let record = item.trim_end_matches("<T>");
        let is_listed = surface.tagged.contains_key(record.trim_start_matches("records."));
        let data = if is_listed { format!("{record}Fields[]") } else { "Uint8Array".to_owned() };
        let _ = writeln!(
            out,
            "\n{}export class {name}<T> extends Feed<{item}> {{\n  /** @internal */\n  \
             constructor(native: Handle, values: {values}, signal?: AbortSignal) {{\n\
             super(native, {{ kind: {:?}, unpack: (data: {data}) => {unpack}, signal }});\n}}",
            comment(words, "", &format!("{}\n\n{LOOPS}", object.docs), None),
            object.word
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
    let _ = match kind {
        Some("untold") => writeln!(
            out,
            "\n{docs}  get {}(): string {{\n    return read(this[NATIVE], {id:?}, [this[LEFT]]);\n  }}",
            camel(function)
        ),
        Some("Tickets") => writeln!(
            out,
            "\n{docs}  async {}(events: Iterable<{item}>, options?: CallOptions): Promise<void> {{\n    \
             await call(this[NATIVE], {id:?}, [tickets(events)], options);\n  }}",
            camel(function)
        ),
        // Who closes it may have to know how that ends.
        None if function == "close" && *waits => writeln!(
            out,
            "\n{docs}  override async close(): Promise<void> {{\n    super.close();\n    \
             await call(this[NATIVE], {id:?}, []);\n  }}"
        ),
        _ => Ok(()),
    };
}
