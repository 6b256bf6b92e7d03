//! Calls that have a form of their own: they open what gives things, have handlers called, or follow the type of an argument.

use super::feeds;
use crate::surface::{Operation, Surface};
use crate::template::render;

/// What is to be said of an operation whose sum has the type of what is added.
const SUMS: &str = "With a number the sum is a number, and one that a number cannot hold exactly (beyond 2^53) exceeds its limit: it is \
                    refused, not rounded. With a bigint the sum is a bigint, of 64 bits.";

/// What is to be said of a watcher besides.
const WATCHES: &str = "The first event is \"synced\", unless `from` says to begin earlier.\n\n\
                       *Errors*: the reason of the signal, here if it has fired already, else from the iterator.";

/// What is said of an operation.
pub(super) fn documentation(operation: &Operation) -> String {
    let docs = operation.docs_for_one();
    match operation.result.as_str() {
        _ if operation.takes("Filter") => format!("{docs}\n\n{WATCHES}"),
        "Counted<Sum>" | "Sum" => format!("{docs}\n\n{SUMS}"),
        _ => docs.to_owned(),
    }
}

/// Writes an operation that has such a form; says whether it has.
pub(super) fn written(
    out: &mut String,
    surface: &Surface,
    operation: &Operation,
    docs: &str,
    takes: &[String],
    sends: &str,
) -> bool {
    let Operation { marks, result, .. } = operation;
    match surface.item_of(result) {
        Some(_) if operation.takes("Filter") => watch(out, operation, docs),
        Some(item) => feed(out, operation, &feeds::item_type(item), docs, takes, sends),
        None if marks.has("direct") => direct(out, docs),
        None if marks.has("iterates") => entries(out, operation, docs),
        None if surface.calls_handlers(result) => handled(out, operation, docs),
        None if is_sum(operation) => sum(out, operation, docs),
        _ => return false,
    }
    true
}

/// Whether its result and its limits have the type of what is added.
pub(super) fn is_sum(operation: &Operation) -> bool {
    ["Counted<Sum>", "Sum"].contains(&operation.result.as_str())
}

/// A read that is asked for so often that it goes past the packed arguments.
fn direct(out: &mut String, docs: &str) {
    *out += &render!("node/forms.ts#direct", docs);
}

/// What begins a transaction, which is committed by itself.
pub(super) fn txn(out: &mut String, docs: &str) {
    *out += &render!("node/forms.ts#txn", docs);
}

/// All entries, which are decoded one by one.
fn entries(out: &mut String, Operation { function, id, .. }: &Operation, docs: &str) {
    *out += &render!("node/forms.ts#entries", docs, function, id);
}

/// What gives the events of a stream.
fn feed(out: &mut String, operation: &Operation, items: &str, docs: &str, takes: &[String], sends: &str) {
    let Operation { function, id, result, options, .. } = operation;

    let options = format!("options: Options.{} = {{}}", options.as_deref().unwrap_or_default());
    let takes: Vec<&str> = takes.iter().map(String::as_str).chain([options.as_str()]).collect();
    *out +=
        &render!("node/forms.ts#feed", docs, function, takes = takes.join(", "), result, items, id, sends);
}

/// What has handlers of the program called: for events, or for tasks of several kinds.
fn handled(out: &mut String, operation: &Operation, docs: &str) {
    let Operation { function, id, result, .. } = operation;
    let (takes, handlers, sends) = match operation.handler_argument() {
        "Delivery" => ("group: string, handler: Handler<T>", "{ event: handler }", "group"),
        "Command" => ("handlers: Record<string, CommandHandler<T>>", "handlers", "Object.keys(handlers)"),
        _ => ("handlers: Record<string, TaskHandler<T>>", "handlers", "Object.keys(handlers)"),
    };
    let options = operation.options.as_deref().unwrap_or_default();
    let view = if operation.defines_commands() { ", Command" } else { "" };
    let through =
        if operation.marks.has("middleware") { "handleThrough(this[VALUES], known)" } else { "known" };
    *out += &render!(
        "node/forms.ts#handled",
        docs,
        function,
        takes,
        options,
        result,
        handlers,
        id,
        sends,
        word = result.to_lowercase(),
        through,
        view
    );
}

/// What gives changes from now on, without waiting.
fn watch(out: &mut String, Operation { function, id, .. }: &Operation, docs: &str) {
    *out += &render!("node/forms.ts#watch", docs, function, id);
}

/// What adds to a counter: its sum and its limits have the type of what is added.
fn sum(out: &mut String, Operation { function, id, options, result, .. }: &Operation, docs: &str) {
    let is_bare = result == "Sum";
    let options = options.as_deref().unwrap_or_default();
    let head = |by: &str, kind: &str| {
        let returned = if is_bare { kind.to_owned() } else { format!("records.Counted<{kind}>") };
        format!("{function}(key: string, {by}, options?: Options.{options}<{kind}>): Promise<{returned}>")
    };
    let call = format!("await call(this[NATIVE], {id:?}, [key, by], options)");
    let read = if is_bare { call } else { format!("records.counted({call})") };
    *out += &render!(
        "node/forms.ts#sum",
        docs,
        of_number = head("by?: number", "number"),
        of_bigint = head("by: bigint", "bigint"),
        of_both = head("by: bigint | number = 1", "bigint | number"),
        read
    );
}
