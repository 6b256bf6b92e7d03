//! The calls of each class, in an abstract class that it extends.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use super::{
    Node, comment, feeds, formatted, forms, generic, kinds, lower, middleware, named, words, written,
};
use crate::composites;
use crate::docs::camel;
use crate::surface::{Field, Object, Operation, Surface, UNCODED};
use crate::types::{Type, inside};

pub(super) const HEAD: &str = r#"// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { checked, keyed } from "./checks.js";
import { Client } from "./client.js";
import type { Codec, Values } from "./codec.js";
import { unpackEntries, unpackEvents } from "./event.js";
import { Feed, LEFT, type Opening, opening, waitThenTake } from "./feed.js";
import { MergedReader, Reader, Sink, Subscription, Watcher } from "./feeds.js";
import type { Filter, Message, StreamStart, Take, WatchOptions } from "./given.js";
import * as give from "./given.js";
import { callable, type CommandHandler, Handled, type Handler, type HandlerContext, type TaskHandler } from "./handling.js";
import { ADD, type Handle, Held, Named, NATIVE, OPEN, PARTS, VALUES } from "./held.js";
import { StreamEvent, type StreamItem, unpackItems } from "./item.js";
import { PonosMap } from "./map.js";
import { addMiddleware, addThrough, handleThrough, type Middleware } from "./middleware.js";
import { Opener } from "./opener.js";
import type * as Options from "./options.js";
import type { Content } from "./packed.js";
import { type CallOptions, call, loop, read } from "./queue.js";
import * as records from "./records.js";
import { Channel, Command, Limiter, PubSub } from "./applications.js";
import { Ring } from "./rings.js";
import type { Merged, TaskState } from "./records.js";
import { Delivery, type SinkItem, tickets } from "./sink.js";
import { Txn } from "./parts.js";
import { Scope } from "./scopes.js";
import { Pool, Stream, Worker } from "./calls.js";
import { Reads, Snapshot } from "./snapshot.js";
import { type Job, Task } from "./tasks.js";
import { Parts, type Step } from "./txn.js";
"#;

/// A class that has calls.
struct Class {
    /// Its file: what a class extends has to be loaded before it.
    file: &'static str,
    name: &'static str,
    /// The object that it is.
    of: &'static str,
    /// What it extends, and what it has of itself.
    base: &'static str,
    has: &'static str,
    /// Whether a class that is written by hand extends it, which has more.
    extended: bool,
}

const HANDLE: &str = "  /** @internal */\n  abstract readonly [NATIVE]: Handle;\n";

const HELD: &str = " extends Held<T>";
const NAMED: &str = " extends Named<T>";
const OPENER: &str = " extends Opener";

/// What a scope is: a client is one, too.
const SCOPE: &str =
    "What opens maps, streams and pools: a {@link Client}, or what {@link Client.scope} gives.";

const CLASSES: &[Class] = &[
    Class { file: "reads", name: "Reads", of: "Reads", base: NAMED, has: "", extended: true },
    Class {
        file: "answers",
        name: "Delivery",
        of: "Sink",
        base: " extends StreamEvent<T>",
        has: HANDLE,
        extended: true,
    },
    Class { file: "parts", name: "Txn", of: "Txn", base: " extends Parts<T>", has: "", extended: false },
    Class { file: "scopes", name: "Scope", of: "Client", base: OPENER, has: "", extended: false },
    Class { file: "clients", name: "Client", of: "Client", base: " extends Scope", has: "", extended: true },
    Class { file: "calls", name: "Map", of: "Map", base: " extends Reads<T>", has: "", extended: true },
    Class { file: "calls", name: "Stream", of: "Stream", base: NAMED, has: "", extended: false },
    Class {
        file: "calls",
        name: "Serving",
        of: "Serving",
        base: " extends Handled",
        has: "",
        extended: false,
    },
    Class { file: "calls", name: "Pool", of: "Pool", base: NAMED, has: "", extended: false },
    Class { file: "calls", name: "Worker", of: "Worker", base: " extends Handled", has: "", extended: false },
    Class { file: "tasks", name: "Task", of: "Task", base: HELD, has: "", extended: false },
    Class { file: "tasks", name: "Job", of: "Job", base: HELD, has: "", extended: false },
    Class { file: "applications", name: "Command", of: "Command", base: HELD, has: "", extended: false },
    Class { file: "applications", name: "Channel", of: "Channel", base: NAMED, has: "", extended: false },
    Class {
        file: "applications",
        name: "Limiter",
        of: "Limiter",
        base: " extends Held",
        has: "",
        extended: false,
    },
    Class { file: "applications", name: "PubSub", of: "PubSub", base: NAMED, has: "", extended: false },
    Class { file: "rings", name: "Ring", of: "Ring", base: OPENER, has: "", extended: false },
    Class { file: "rings", name: "Store", of: "Store", base: NAMED, has: "", extended: false },
    Class { file: "rings", name: "Multistore", of: "Multistore", base: NAMED, has: "", extended: false },
];

/// Calls that Node has in a form of its own: typed by what is added, with handlers or filters, faster ones.
const BY_HAND: &[&str] = &["map.get", "map.snapshot", "map.status", "map.txn"];

/// What reads page by page all that an object has.
const PAGES: &str = "
  /** Yields the entries of all keys: see `page`. */
  async *[Symbol.asyncIterator](): AsyncGenerator<records.StoreEntry<T>, void, undefined> {
    for (let entries = await this.page(\"\"); entries.length > 0; ) {
      yield* entries;
      entries = await this.page(entries[entries.length - 1]?.key ?? \"\");
    }
  }
";

/// What hands a resident its messages.
const MESSAGES: &str = "
  /** Yields the messages to a resident, until it has to end here: see `receive`. */
  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    while (await this.receive()) yield this.message;
  }
";

/// The files, by name.
pub(crate) fn calls(surface: &Surface, root: &Path) -> Result<BTreeMap<&'static str, String>, String> {
    let words = &words(surface);
    let mut files = BTreeMap::new();
    for class in CLASSES {
        let out = files.entry(class.file).or_insert_with(|| HEAD.to_owned());
        write(out, words, surface, class, root)?;
    }
    merge(files.entry("calls").or_default(), words, surface, root)?;
    files.insert("kinds", kinds::kinds(HEAD, words, surface, root)?);
    let imports = HEAD.lines().filter(|line| !line.contains("./middleware.js"));
    files.insert("middleware", imports.collect::<Vec<_>>().join("\n") + "\n" + middleware::FILE);
    files.insert("exports", exports(surface));
    files.insert("functions", functions(words, surface, root));
    files.insert("feeds", feeds::feeds(words, surface, root));
    files.into_iter().map(|(name, text)| Ok((name, formatted(&needed(&text), name, root)?))).collect()
}

/// What opens an object by a URL.
fn opening_functions(surface: &Surface) -> impl Iterator<Item = &Operation> {
    surface.functions.iter().filter(|it| it.public && surface.object(&it.result).is_ok())
}

fn functions(words: &Node, surface: &Surface, root: &Path) -> String {
    let mut out = HEAD.to_owned();
    for operation in opening_functions(surface) {
        let Operation { function, id, result, .. } = operation;
        // A client tells the kind of its engine.
        let url = if result == "Client" { ", url" } else { "" };
        let _ = writeln!(
            out,
            "\n{}export async function {}(url: string | URL, options?: Options.{}): Promise<{result}> {{\n\
             return new {result}(await call(undefined, {id:?}, [url], options){url});\n}}",
            docs(words, operation, root),
            camel(function),
            operation.options.as_deref().unwrap_or_default()
        );
    }
    out
}

/// What a program can import of all that is generated.
fn exports(surface: &Surface) -> String {
    let mut names: BTreeMap<&str, Vec<String>> = BTreeMap::from([("calls", vec!["merge".to_owned()])]);
    for class in CLASSES.iter().filter(|class| !class.extended) {
        names.entry(class.file).or_default().push(format!("type {}", class.name));
    }
    names.insert("kinds", vec!["TaskKind".to_owned(), "type TypedTask".to_owned()]);
    names.insert("middleware", vec!["type EnqueueRequest".to_owned(), "type Middleware".to_owned()]);
    names.insert("functions", opening_functions(surface).map(|it| camel(&it.function)).collect());
    let mut out = String::from(
        "// @generated from bindings-core/src/api by `make generate`: what a program can import of it.\n\n",
    );
    for (file, names) in names {
        let _ = writeln!(out, "export {{ {} }} from \"./{file}.js\";", names.join(", "));
    }
    for file in ["feeds", "options", "records"] {
        let _ = writeln!(out, "export type * from \"./{file}.js\";");
    }
    out
}

/// What reads several streams as one, each with its codec.
fn merge(out: &mut String, words: &Node, surface: &Surface, root: &Path) -> Result<(), String> {
    let stream = &surface.object("Stream")?.operations;
    let merge = stream.iter().find(|it| it.result == "MergedReader").ok_or("nothing merges streams")?;
    let _ = writeln!(
        out,
        "\n/** What the payloads of a stream are. */\ntype PayloadOf<S> = S extends Stream<infer T> ? T : never;\n\n\
         {}export function merge<S extends Stream<unknown>>(streams: Iterable<S>, options: Options.MergeOptions = {{}}):\n\
         Opening<MergedReader<PayloadOf<S>>, Merged<PayloadOf<S>>> {{\n\
         const all = [...streams] as unknown as Stream<PayloadOf<S>>[];\n\
         return opening(async () => new MergedReader(\n\
         await call(undefined, {:?}, [all.map((stream) => stream[NATIVE])], options),\n\
         all.map((stream) => stream[VALUES]), options.signal));\n}}",
        docs(words, merge, root),
        merge.id
    );
    Ok(())
}

/// The text without the imports that it does not need.
pub(super) fn needed(text: &str) -> String {
    let (imports, code): (Vec<&str>, Vec<&str>) = text.lines().partition(|line| line.starts_with("import "));
    let is_comment = |line: &&str| line.trim_start().starts_with(['*', '/']);
    let said: String = code.iter().filter(|line| !is_comment(line)).copied().collect::<Vec<_>>().join("\n");
    let (code, mut out) = (code.join("\n"), String::new());
    let is_used = |name: &str| {
        let name = name.trim().trim_start_matches("type ").trim_start_matches("* as ").trim();
        let mut words = said.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        // What the file has itself, it need not import.
        words.any(|word| word == name)
            && ![" ", "<"].iter().any(|end| said.contains(&format!("class {name}{end}")))
    };
    for import in imports {
        let Some((names, from)) = import.trim_start_matches("import ").rsplit_once(" from ") else {
            continue;
        };
        let kind = if names.starts_with("type ") { "type " } else { "" };
        let names = names.trim_start_matches("type ");
        let (open, close) = if names.starts_with('{') { ("{ ", " }") } else { ("", "") };
        let names: Vec<&str> =
            names.trim_matches(['{', '}']).split(',').filter(|name| is_used(name)).collect();
        if !names.is_empty() {
            let _ = writeln!(out, "import {kind}{open}{}{close} from {from}", names.join(","));
        }
    }
    let (first, rest) = code.split_once('\n').unwrap_or((&code, ""));
    format!("{first}\n\n{out}{rest}\n")
}

fn write(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    class: &Class,
    root: &Path,
) -> Result<(), String> {
    let Class { name, of, base, has, extended, .. } = class;
    let object = surface.object(of)?;
    let (kind, suffix, mut docs) = match extended {
        true => ("abstract class", "Calls", format!("The calls of a {}.", name.to_lowercase())),
        false if *name == "Scope" => ("class", "", SCOPE.to_owned()),
        false => ("class", "", object.docs.clone()),
    };
    object.blocks.iter().for_each(|block| docs += &format!("\n\n{}", block.trim()));
    let is_plain = UNCODED.contains(name) || ["Client", "Scope", "Serving", "Worker"].contains(name);
    let value = if is_plain { "" } else { "<T>" };
    let _ = writeln!(
        out,
        "\n{}export {kind} {name}{suffix}{value}{base} {{\n{has}",
        comment(words, "", &docs, None)
    );
    let by_hand = |operation: &&Operation| {
        !operation.public || !operation.on_object || BY_HAND.contains(&operation.id.as_str())
    };
    // A snapshot is made of a map alone.
    let reads = if *name == "Map" { &surface.object("Reads")?.operations[..] } else { &[] };
    let made = reads.iter().filter(|operation| operation.result == "Object");
    for operation in object.operations.iter().filter(|operation| !by_hand(operation)).chain(made) {
        let answers = operation.arguments.first().is_some_and(|(_, kind)| is_ticket(kind));
        match (*name, operation.opens()) {
            ("Client", true) | ("Scope", false) => {}
            (_, true) => opening(out, words, operation, root),
            ("Delivery", _) if !answers => {}
            _ => method(out, words, surface, (object, operation), root)
                .map_err(|wrong| format!("{}: {wrong}", operation.place))?,
        }
    }
    composed(out, words, object, root);
    if *name == "Map" {
        let example = example("txn", root);
        forms::txn(out, &comment(words, "  ", &surface.object("Txn")?.docs, example.as_deref()));
    }
    object.parts.iter().for_each(|each| part(out, words, surface, each, root));
    if !object.parts.is_empty() {
        commit(out, words, surface, root)?;
    }
    if object.operations.iter().any(|it| it.function == "close" && it.waits)
        && !["Scope", "Delivery"].contains(name)
    {
        let _ = writeln!(
            out,
            "\n  /** Closes it: what `await using` calls. */\n  async [Symbol.asyncDispose](): Promise<void> {{\n    await this.{}();\n  }}",
            object.ending()
        );
    }
    out.push_str("}\n");
    Ok(())
}

/// The methods that are made of an object's operations.
fn composed(out: &mut String, words: &Node, object: &Object, root: &Path) {
    if object.has_pages() {
        out.push_str(PAGES);
    }
    if object.has("message") {
        out.push_str(MESSAGES);
    }
    if object.has("work") {
        let docs = comment(words, "  ", middleware::ABOUT, example("pool.use", root).as_deref());
        let _ = writeln!(out, "\n{docs}  {}", middleware::USE);
    }
    for composite in composites::of(object) {
        let _ = writeln!(out, "\n{}  {}", comment(words, "  ", composite.docs, None), composite.node);
    }
}

/// What says which event an answer is for.
fn is_ticket(kind: &Type) -> bool {
    ["Ticket", "Tickets"].contains(&kind.name())
}

fn docs(words: &Node, operation: &Operation, root: &Path) -> String {
    comment(words, "  ", &operation.docs, example(&operation.id, root).as_deref())
}

fn example(of: &str, root: &Path) -> Option<String> {
    std::fs::read_to_string(root.join(format!("docs/examples/{of}.ts"))).ok()
}

/// What opens something by name, whose type follows that of the codec.
fn opening(out: &mut String, words: &Node, operation: &Operation, root: &Path) {
    let Operation { function, id, result, options, .. } = operation;
    let options = options.as_deref().unwrap_or("CodecOptions");
    // JavaScript has a map of its own.
    let made = if result == "Map" { "PonosMap" } else { result };
    let _ = writeln!(
        out,
        "\n{}  {function}(name: string, options?: Options.{options}<Uint8Array>): Promise<{made}<Uint8Array>>;\n  \
         {function}<T>(name: string, options: Options.{options}<T> & {{ codec: Codec<T> }}): Promise<{made}<T>>;\n  \
         async {function}(name: string, options: Options.{options}<unknown> = {{}}): Promise<{made}<unknown>> {{\n    \
         return this[OPEN]({id:?}, {made}, name, options);\n  }}",
        docs(words, operation, root)
    );
}

/// What a method takes, and what it sends.
fn passes(surface: &Surface, operation: &Operation) -> (Vec<String>, Vec<String>) {
    let (mut takes, mut sends) = (Vec::new(), Vec::new());
    for (name, kind) in &operation.arguments {
        if is_ticket(kind) {
            sends.push("StreamEvent.ticket(this)".to_owned());
            continue;
        }
        let (mark, empty) = match kind {
            Type::Optional(_) if operation.on_object && !operation.waits => ("?", ""),
            Type::Optional(_) => ("", " | null"),
            _ => ("", ""),
        };
        let one = if kind.is_one("Sum") { " = 1" } else { "" };
        takes.push(format!("{}{mark}: {}{empty}{one}", named(name, kind), written(surface, kind)));
        sends.push(crossing(name, kind));
    }
    (takes, sends)
}

/// The options of a call: their parameter, and how they cross.
fn options(operation: &Operation, fields: &[&Field]) -> (String, String) {
    let (kind, mark) = match &operation.options {
        Some(name) => (
            format!("Options.{name}{}", generic(fields)),
            if fields.iter().all(|field| field.kind.may_be_absent()) { "?" } else { "" },
        ),
        None => ("CallOptions".to_owned(), "?"),
    };
    let value = fields.iter().find(|field| field.kind.has_value());
    let crosses = match value {
        Some(field) => format!("this[VALUES].encodeIn(options, {:?})", camel(&field.name)),
        None => "options".to_owned(),
    };
    (format!("options{mark}: {kind}"), crosses)
}

fn method(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    (object, operation): (&Object, &Operation),
    root: &Path,
) -> Result<(), String> {
    let Operation { function, id, result, waits, .. } = operation;
    let (mut takes, sends) = passes(surface, operation);
    let (name, fields) = (camel(function), surface.each(surface.options(operation)));
    let sends = sends.join(", ");
    let said = forms::documentation(operation);
    let docs = docs(words, &Operation { docs: said, ..operation.clone() }, root);
    if forms::written(out, operation, &docs, &takes, &sends) {
        return Ok(());
    }
    let asked = if *waits {
        let (taken, crosses) = options(operation, &fields);
        takes.push(taken);
        match object.waits_then_takes(operation) {
            true => format!("await waitThenTake(this[NATIVE], {:?}, {crosses})", object.word),
            false => format!("await call(this[NATIVE], {id:?}, [{sends}], {crosses})"),
        }
    } else if operation.options.is_some() {
        takes.push(options(operation, &fields).0);
        format!("read(this[NATIVE], {id:?}, [{sends}, checked(options ?? {{}})])")
    } else if sends.is_empty() {
        format!("read(this[NATIVE], {id:?})")
    } else {
        format!("read(this[NATIVE], {id:?}, [{sends}])")
    };
    if result == "Position" {
        position(out, words, surface, operation, &docs);
        return Ok(());
    }
    let (returned, body) = answer(surface, result, &asked)
        .ok_or_else(|| format!("Node has no form for {result}: teach tools/apigen/src/node/calls.rs"))?;
    let simple =
        ["T", "T | undefined", "boolean", "number", "bigint", "string", "Date"].contains(&returned.as_str());
    let simple = simple || ["Headers", "Option<CancelLevel>", "Option<Duration>"].contains(&result.as_str());
    let is_property = !waits && takes.is_empty() && (simple || surface.choices.contains_key(result));
    let name = if result == "Option<Duration>" { name + "Ms" } else { name };
    let takes = takes.join(", ");
    let _ = match (*waits, is_property) {
        _ if operation.adds_tasks() => {
            let body = middleware::around(operation, &body);
            writeln!(out, "\n{docs}  {name}({takes}): Promise<{returned}> {{\n{body}\n}}")
        }
        (true, _) => writeln!(out, "\n{docs}  async {name}({takes}): Promise<{returned}> {{\n{body}\n}}"),
        (_, true) => writeln!(out, "\n{docs}  get {name}(): {returned} {{\n{body}\n}}"),
        _ => writeln!(out, "\n{docs}  {name}({takes}): {returned} {{\n{body}\n}}"),
    };
    Ok(())
}

/// A point in the history of a map is text, and has its parts by themselves.
fn position(out: &mut String, words: &Node, surface: &Surface, operation: &Operation, docs: &str) {
    let Operation { function, id, .. } = operation;
    let asked = format!("read<[bigint, bigint]>(this[NATIVE], {id:?})");
    let _ = writeln!(out, "\n{docs}  get {function}(): string {{\n    return {asked}.join(\"-\");\n  }}");
    let parts = surface.records.get("Position").map(|record| &record.fields.0);
    for (at, part) in parts.into_iter().flatten().enumerate() {
        let docs = comment(words, "  ", &part.docs, None);
        let _ = writeln!(out, "\n{docs}  get {}(): bigint {{\n    return {asked}[{at}];\n  }}", part.name);
    }
}

/// What is put together before it is done.
fn part(out: &mut String, words: &Node, surface: &Surface, part: &Operation, root: &Path) {
    let (mut takes, mut sends) = passes(surface, part);
    takes.insert(0, "key: string".to_owned());
    sends.splice(0..0, [format!("{:?}", part.function), "key".to_owned()]);
    // The type of an integer counter's bounds would have to follow that of the summand.
    let fields = &surface.each(surface.options(part));
    if part.options.is_some() && part.function != "incr" {
        let (taken, crosses) = options(part, fields);
        takes.push(taken);
        sends.push(if crosses == "options" { "options && checked(options)".to_owned() } else { crosses });
    }
    let _ = writeln!(
        out,
        "\n{}  {}({}): this {{\n    return this[ADD]({});\n  }}",
        docs(words, part, root),
        camel(&part.function),
        takes.join(", "),
        sends.join(", ")
    );
}

/// What a transaction has to hold for, and what does it.
fn commit(out: &mut String, words: &Node, surface: &Surface, root: &Path) -> Result<(), String> {
    for each in &surface.object("Txn")?.conditions {
        let _ = writeln!(
            out,
            "\n{}  {}(key: string, condition: Options.Condition<T>): this {{\n\
             this[PARTS][0].push([key, give.condition(this[VALUES], condition)]);\nreturn this;\n}}",
            docs(words, each, root),
            camel(&each.function)
        );
    }
    let map = &surface.object("Map")?.operations;
    let txn = map.iter().find(|it| it.result == "TxnDone").ok_or("nothing does a transaction")?;
    let _ = writeln!(
        out,
        "\n{}  async commit(options?: CallOptions): Promise<records.TxnDone> {{\n\
         return records.txnDone(await call(this[NATIVE], {:?}, this[PARTS], options));\n}}",
        docs(words, txn, root),
        txn.id
    );
    Ok(())
}

/// How a value crosses.
fn crossing(name: &str, kind: &Type) -> String {
    let given = named(name, kind);
    match kind {
        Type::Many(inner) if inner.is_value() => format!("this[VALUES].encodeAll({given})"),
        Type::Many(inner) if inner.is_one("String") => format!("[...{given}]"),
        Type::Many(inner) if inner.is_one("Message") => format!("give.messages({given}, this[VALUES])"),
        Type::Many(inner) if inner.is_one("Take") => format!("give.takes({given})"),
        kind if kind.is_value() => format!("this[VALUES].encode({given})"),
        kind if kind.is_one("Asker") => format!("give.asked({given})"),
        kind if kind.is_one("Step") => format!("{given}[PARTS]"),
        Type::Optional(inner) if inner.is_time() => format!("give.lifetime({given})"),
        _ => given,
    }
}

/// The type of a result that is one or several records, and how it is read.
fn records(surface: &Surface, result: &str, call: &str) -> Option<(String, String)> {
    let form = |name: &str| {
        let has_value = surface.tagged.contains_key(name) || surface.records.get(name)?.fields.has_value();
        let (kind, values) = if has_value { ("<T>", ", this[VALUES]") } else { ("", "") };
        Some((format!("records.{name}{kind}"), format!("records.{}", lower(name)), values))
    };
    if let Some((kind, read, values)) = form(result) {
        return Some((kind, format!("return {read}({call}{values});")));
    }
    if let Some((of, (kind, read, values))) = inside(result, "Option").and_then(|of| Some((of, form(of)?))) {
        let asked = call.replacen("(this", &format!("<records.{of}Fields | undefined>(this"), 1);
        return Some((
            format!("{kind} | undefined"),
            format!("const found = {asked};\nreturn found && {read}(found{values});"),
        ));
    }
    if let Some((of, (kind, read, values))) = inside(result, "Vec").and_then(|of| Some((of, form(of)?))) {
        let asked = call.replacen("(this", &format!("<records.{of}Fields[]>(this"), 1);
        let read = if values.is_empty() { read } else { format!("(each) => {read}(each{values})") };
        return Some((format!("{kind}[]"), format!("return ({asked}).map({read});")));
    }
    None
}

/// The type that a call gives, and how its answer is read; nothing for what Node has a form of its own for.
fn answer(surface: &Surface, result: &str, call: &str) -> Option<(String, String)> {
    if let Some(found) = records(surface, result, call) {
        return Some(found);
    }
    if surface.choices.contains_key(result) {
        return Some((format!("records.{result}"), format!("return {call};")));
    }
    let (returned, body) = match result {
        "Headers" => ("[name: string, value: Uint8Array][]", format!("return {call};")),
        "Option<CancelLevel>" => ("records.CancelLevel | undefined", format!("return {call};")),
        "Option<Duration>" => {
            let asked = call.replacen("(this", "<bigint | undefined>(this", 1);
            let read = "return found === undefined ? undefined : Number(found) / 1e3;";
            ("number | undefined", format!("const found = {asked};\n{read}"))
        }
        "Vec<Option<Value>>" => {
            let asked = call.replacen("(this", "<(Content | undefined)[]>(this", 1);
            (
                "(T | undefined)[]",
                format!("return ({asked}).map((each) => each && this[VALUES].decode(each));"),
            )
        }
        "()" => ("void", format!("{call};")),
        "bool" => ("boolean", format!("return {call};")),
        "i64" | "u64" => ("bigint", format!("return {call};")),
        "usize" => ("number", format!("return {call};")),
        "String" => ("string", format!("return {call};")),
        "Timestamp" => ("Date", format!("return {call};")),
        object if UNCODED.contains(&object) => (object, format!("return new {object}({call});")),
        "Object" => ("Snapshot<T>", format!("return new Snapshot({call}, this[VALUES]);")),
        "Task" => ("Task<T>", format!("return new Task({call}, this[VALUES]);")),
        "Option<Value>" => {
            let asked = call.replacen("(this", "<Content | undefined>(this", 1);
            let read = "return found === undefined ? undefined : this[VALUES].decode(found);";
            ("T | undefined", format!("const found = {asked};\n{read}"))
        }
        "Duration" => {
            ("number", format!("return Number({}) / 1e3;", call.replacen("(this", "<bigint>(this", 1)))
        }
        "Value" => {
            ("T", format!("return this[VALUES].decode({});", call.replacen("(this", "<Content>(this", 1)))
        }
        "Counted<f64>" => ("records.Counted<number>", format!("return records.counted({call});")),
        "Vec<Value>" => {
            let asked = call.replacen("(this", "<Content[]>(this", 1);
            ("T[]", format!("return ({asked}).map((each) => this[VALUES].decode(each));"))
        }
        "Vec<String>" => ("string[]", format!("return {call};")),
        "Vec<(Key,Entry)>" => ("[string, T][]", format!("return [...unpackEntries({call}, this[VALUES])];")),
        _ => return None,
    };
    Some((returned.to_owned(), body))
}
