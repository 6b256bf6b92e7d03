//! Calls that have a form of their own: they open what gives things, have handlers called, or follow the type of an argument.

use std::fmt::Write as _;

use crate::docs::ACK;
use crate::surface::Operation;

/// What is to be said of an operation whose sum has the type of what is added.
const SUMS: &str = "With a number the sum is a number, and one that a number cannot hold exactly (beyond 2^53) exceeds its limit: it is \
                    refused, not rounded. With a bigint the sum is a bigint, of 64 bits.";

/// What is to be said of a watcher besides.
const WATCHES: &str = "The first event is \"synced\", unless `from` says to begin earlier.\n\n\
                       *Errors*: the reason of the signal, here if it has fired already, else from the iterator.";

/// What is said of an operation.
pub(super) fn documentation(Operation { function, result, docs, .. }: &Operation) -> String {
    match (function.as_str(), result.as_str()) {
        ("ack", _) => ACK.to_owned(),
        (_, "Watcher") => format!("{docs}\n\n{WATCHES}"),
        (_, "Counted<Sum>" | "Sum") => format!("{docs}\n\n{SUMS}"),
        _ => docs.clone(),
    }
}

/// Writes an operation that has such a form; says whether it has.
pub(super) fn written(
    out: &mut String,
    operation: &Operation,
    docs: &str,
    takes: &[String],
    sends: &str,
) -> bool {
    let Operation { id, result, .. } = operation;
    match result.as_str() {
        _ if id == "map.contains" => direct(out, docs),
        _ if id == "map.entries" => entries(out, operation, docs),
        "Reader" | "Sink" | "Subscription" => feed(out, operation, docs, takes, sends),
        "Serving" | "Worker" => handled(out, operation, docs),
        "Watcher" => watch(out, operation, docs),
        "Counted<Sum>" | "Sum" => sum(out, operation, docs),
        _ => return false,
    }
    true
}

/// A read that is asked for so often that it goes past the packed arguments.
fn direct(out: &mut String, docs: &str) {
    let _ = writeln!(
        out,
        "\n{docs}  has(key: string): boolean {{\n    return loop.has(this[NATIVE].number, keyed(key));\n  }}"
    );
}

/// What begins a transaction, which is committed by itself.
pub(super) fn txn(out: &mut String, docs: &str) {
    let _ =
        writeln!(out, "\n{docs}  txn(): Txn<T> {{\n    return new Txn(this[NATIVE], this[VALUES]);\n  }}");
}

/// All entries, which are decoded one by one.
fn entries(out: &mut String, Operation { function, id, .. }: &Operation, docs: &str) {
    let _ = writeln!(
        out,
        "\n{docs}  {function}(): IterableIterator<[string, T]> {{\n    return unpackEntries(read(this[NATIVE], {id:?}), this[VALUES]);\n  }}\n\n  \
         [Symbol.iterator](): IterableIterator<[string, T]> {{\n    return this.{function}();\n  }}"
    );
}

/// What gives the events of a stream.
fn feed(out: &mut String, operation: &Operation, docs: &str, takes: &[String], sends: &str) {
    let Operation { function, id, result, options, .. } = operation;
    let items = match result.as_str() {
        "Sink" => "SinkItem",
        "Subscription" => "records.TopicEvent",
        _ => "StreamItem",
    };
    let options = format!("options: Options.{} = {{}}", options.as_deref().unwrap_or_default());
    let takes: Vec<&str> = takes.iter().map(String::as_str).chain([options.as_str()]).collect();
    let _ = writeln!(
        out,
        "\n{docs}  {function}({}): Opening<{result}<T>, {items}<T>> {{\n\
         return opening(async () => new {result}(await call(this[NATIVE], {id:?}, [{sends}], options), this[VALUES], options.signal));\n}}",
        takes.join(", ")
    );
}

/// What has handlers of the program called: for events, or for tasks of several kinds.
fn handled(out: &mut String, operation: &Operation, docs: &str) {
    let Operation { function, id, result, .. } = operation;
    let (takes, handlers, sends) = match result.as_str() {
        "Serving" => ("group: string, handler: Handler<T>", "{ event: handler }", "group"),
        _ if operation.defines_commands() => {
            ("handlers: Record<string, CommandHandler<T>>", "handlers", "Object.keys(handlers)")
        }
        _ => ("handlers: Record<string, TaskHandler<T>>", "handlers", "Object.keys(handlers)"),
    };
    let options = operation.options.as_deref().unwrap_or_default();
    let view = if operation.defines_commands() { ", Command" } else { "" };
    let through = if function == "work" { "handleThrough(this[VALUES], known)" } else { "known" };
    let _ = writeln!(
        out,
        "\n{docs}  async {function}({takes}, options: Options.{options}<T> = {{}}): Promise<{result}> {{\n\
         const {{ onError, ...given }} = options;\nconst known = callable({handlers});\n\
         const native = await call<Handle>(this[NATIVE], {id:?}, [{sends}], given);\n\
         return new {result}(native, this[VALUES], {:?}, {through}, options{view});\n}}",
        result.to_lowercase()
    );
}

/// What gives changes from now on, without waiting.
fn watch(out: &mut String, Operation { function, id, .. }: &Operation, docs: &str) {
    let _ = writeln!(
        out,
        "\n{docs}  {function}(filter: Filter = \"*\", options: WatchOptions = {{}}): Watcher<T> {{\n\
         const {{ signal, ...given }} = checked(options);\nsignal?.throwIfAborted();\n\
         return new Watcher(read<Handle>(this[NATIVE], {id:?}, [filter, given]), this[VALUES], signal);\n}}"
    );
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
    let _ = writeln!(
        out,
        "\n{docs}  {};\n  {};\n  async {} {{\nreturn {read};\n}}",
        head("by?: number", "number"),
        head("by: bigint", "bigint"),
        head("by: bigint | number = 1", "bigint | number"),
    );
}
