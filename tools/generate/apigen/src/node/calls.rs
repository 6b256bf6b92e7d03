//! The calls of each class, in an abstract class that it extends.

use std::path::Path;

use super::{Node, comment, forms, generic, lower, named, written};
use crate::classes::{Class, Role};
use crate::composites;
use crate::docs::camel;
use crate::surface::{Field, Object, Operation, Surface};
use crate::template::render;
use crate::types::{Type, inside};

/// What a scope is: a client is one, too.
const SCOPE: &str =
    "What opens maps, streams and pools: a {@link Client}, or what {@link Client.scope} gives.";

/// The documentation of `use`.
const MIDDLEWARE: &str = "Adds middleware around the calls that add tasks, around handlers, or both. The first one added is the \
    outermost. It applies to this object, and to the workers that it starts from now on.";

/// The operations whose methods are in the template `durable`.
const DURABLE: [&str; 12] = [
    "job.answer_to",
    "job.next_message",
    "pool.enqueue_and_notify",
    "task.ask",
    "task.notify",
    "task.notify_once",
    "job.recall",
    "job.wait",
    "job.call",
    "job.join",
    "task.signal",
    "task.signal_statement",
];

/// The operations that may send a task back to its queue. They reject then, unlike a suspension.
const SEND_BACK: [&str; 3] = ["job.spend", "job.hold_kind", "job.hold_tenant"];

/// Whether a class of the binding extends this one.
pub(super) fn is_extended(class: &Class<'_>) -> bool {
    class.role == Role::Delivery || class.role == Role::Object && class.object.marks.has("extended")
}

/// The class that this one extends.
fn base(surface: &Surface, Class { object, role, .. }: &Class<'_>) -> String {
    let base = match object.marks.get("extends") {
        Some(base) => return format!("{base}<T>"),
        None if *role == Role::Delivery => "StreamEvent<T>",
        None if *role == Role::Object && object.marks.has("scoped") => "Scope",
        None if object.methods().any(Operation::opens) => "Opener",
        None if object.marks.has("calls_handlers") => "Handled",
        None if object.marks.has("uncoded") => "Held",
        None if !object.parts.is_empty() => "Parts<T>",
        None if surface.is_named(surface.heir(object).unwrap_or(object)) => "Named<T>",
        None => "Held<T>",
    };
    base.to_owned()
}

/// Writes a class.
pub(super) fn write(
    out: &mut String,
    words: &Node,
    surface: &Surface,
    class: &Class<'_>,
    root: &Path,
) -> Result<(), String> {
    let (Class { name, object, role }, extended) = (class, is_extended(class));
    let mut docs = match role {
        _ if extended => format!("The calls of a {}.", name.to_lowercase()),
        Role::Scope => SCOPE.to_owned(),
        _ => object.docs.clone(),
    };
    object.blocks.iter().for_each(|block| docs += &format!("\n\n{}", block.trim()));
    let (docs, base) = (comment(words, "", &docs, None), base(surface, class));
    *out += &render!("node/calls.ts#class", docs, name, base, extended, delivered = *role == Role::Delivery);
    let inherited = object.marks.get("extends").and_then(|base| surface.object(base).ok());
    let snapshots = inherited.into_iter().flat_map(Object::methods).filter(|it| it.marks.has("snapshot"));
    for operation in class.methods("node").chain(snapshots) {
        if operation.opens() {
            opening(out, words, surface, operation, root);
        } else if DURABLE.contains(&operation.id.as_str()) {
            let docs = self::docs(words, operation, root);
            *out += &render!(&format!("node/durable.ts#{}", operation.function), docs);
        } else {
            method(out, words, surface, (object, operation), root)
                .map_err(|wrong| format!("{}: {wrong}", operation.place))?;
        }
    }
    composed(out, words, object, root);
    if class.has_txn() {
        let example = example("txn", root);
        forms::txn(out, &comment(words, "  ", &surface.builder()?.docs, example.as_deref()));
    }
    object.parts.iter().for_each(|each| part(out, words, surface, each, root));
    if !object.parts.is_empty() {
        commit(out, words, surface, root)?;
    }
    if class.closes() {
        *out += &render!("node/calls.ts#dispose", ending = object.ending());
    }
    out.push_str("}\n");
    Ok(())
}

/// The methods that are made of an object's operations.
fn composed(out: &mut String, words: &Node, object: &Object, root: &Path) {
    for name in composites::loops(object) {
        *out += &render!(&format!("node/composites.ts#{name}"));
    }
    if object.methods().any(|operation| operation.marks.has("middleware")) {
        let docs =
            comment(words, "  ", MIDDLEWARE, example(&format!("{}.use", object.word), root).as_deref());
        *out += &render!("node/calls.ts#use", docs);
    }
    for composite in composites::of(object) {
        let docs = comment(words, "  ", composite.docs, None);
        *out += &render!(&format!("node/composites.ts#{}", composite.name), docs);
    }
}

/// What says which event an answer is for.
fn is_ticket(kind: &Type) -> bool {
    ["Ticket", "Tickets"].contains(&kind.name())
}

pub(super) fn docs(words: &Node, operation: &Operation, root: &Path) -> String {
    comment(words, "  ", &operation.docs, example(&operation.id, root).as_deref())
}

fn example(of: &str, root: &Path) -> Option<String> {
    std::fs::read_to_string(root.join(format!("docs/examples/{of}.ts"))).ok()
}

/// What opens something by name, whose type follows that of the codec.
fn opening(out: &mut String, words: &Node, surface: &Surface, operation: &Operation, root: &Path) {
    let Operation { function, id, result, options, .. } = operation;
    let options = options.as_deref().unwrap_or("CodecOptions");
    let made = surface.marks(result).get("node_name").unwrap_or(result);
    *out +=
        &render!("node/calls.ts#opening", docs = docs(words, operation, root), function, options, made, id);
}

/// What a method takes, and what it sends.
fn passes(surface: &Surface, operation: &Operation) -> (Vec<String>, Vec<String>) {
    let (mut takes, mut sends) = (Vec::new(), Vec::new());
    for (name, kind) in &operation.arguments {
        if is_ticket(kind) {
            sends.push("StreamEvent.ticket(this)".to_owned());
            continue;
        }
        if kind.is_one("Origin") {
            sends.push("currentOrigin()".to_owned());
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
    if forms::written(out, surface, operation, &docs, &takes, &sends) {
        return Ok(());
    }
    let asked = if *waits {
        let (taken, crosses) = options(operation, &fields);
        takes.push(taken);
        match object.waits_then_takes(operation) {
            true => format!("await waitThenTake(this[NATIVE], {:?}, {crosses})", object.word),
            false if operation.marks.has("suspends") => {
                format!("await durableWait(this[NATIVE], {id:?}, [{sends}], {crosses})")
            }
            false => format!("await call(this[NATIVE], {id:?}, [{sends}], {crosses})"),
        }
    } else if operation.options.is_some() {
        takes.push(options(operation, &fields).0);
        format!("read(this[NATIVE], {id:?}, [{sends}, unlessAborted(options ?? {{}})])")
    } else if sends.is_empty() {
        format!("read(this[NATIVE], {id:?})")
    } else {
        format!("read(this[NATIVE], {id:?}, [{sends}])")
    };
    if surface.marks(result).has("text") {
        position(out, words, surface, operation, &docs);
        return Ok(());
    }
    let (returned, body) = answer(surface, result, &asked).ok_or_else(|| {
        format!("Node has no form for {result}: teach tools/generate/apigen/src/node/calls.rs")
    })?;
    let body = match operation.marks.has("from_handler") {
        true => body.replace(".decode(", ".decodeResult("),
        false if operation.id == "store.execute" => body.replace(".decode(", ".decodeCommandResult("),
        false => body,
    };
    let simple =
        ["T", "T | undefined", "boolean", "number", "bigint", "string", "Date"].contains(&returned.as_str());
    let simple = simple || ["Headers", "Option<CancelLevel>", "Option<Duration>"].contains(&result.as_str());
    let is_property = !waits && takes.is_empty() && (simple || surface.choices.contains_key(result));
    let name = if result == "Option<Duration>" { name + "Ms" } else { name };
    let takes = takes.join(", ");
    let adds_task = operation.adds_tasks();
    let sends_back = SEND_BACK.contains(&operation.id.as_str());
    *out += &match adds_task {
        _ if *waits && object.word == "job" => {
            render!("node/calls.ts#suspendable", docs, name, takes, returned, body, adds_task, sends_back)
        }
        true => render!(
            "node/calls.ts#through_middleware",
            docs,
            name,
            takes,
            returned,
            body,
            many = operation.adds_many()
        ),
        false => render!("node/calls.ts#method", docs, name, takes, returned, body, waits, is_property),
    };
    Ok(())
}

/// A point in the history of a map is text, and has its parts by themselves.
fn position(out: &mut String, words: &Node, surface: &Surface, operation: &Operation, docs: &str) {
    let Operation { function, id, .. } = operation;
    let asked = format!("read<[bigint, bigint]>(this[NATIVE], {id:?})");
    *out += &render!("node/calls.ts#position", docs, function, asked);
    let parts = surface.records.get(&operation.result).map(|record| &record.fields.0);
    for (at, part) in parts.into_iter().flatten().enumerate() {
        let docs = comment(words, "  ", &part.docs, None);
        *out += &render!("node/calls.ts#position_part", docs, name = part.name, asked, at);
    }
}

/// What is put together before it is done.
fn part(out: &mut String, words: &Node, surface: &Surface, part: &Operation, root: &Path) {
    let (mut takes, mut sends) = passes(surface, part);
    takes.insert(0, "key: string".to_owned());
    sends.splice(0..0, [format!("{:?}", part.function), "key".to_owned()]);
    // The type of an integer counter's bounds would have to follow that of the summand.
    let fields = &surface.each(surface.options(part));
    if part.options.is_some() && !part.takes("Sum") {
        let (taken, crosses) = options(part, fields);
        takes.push(taken);
        sends.push(if crosses == "options" { "options && checked(options)".to_owned() } else { crosses });
    }
    *out += &render!(
        "node/calls.ts#part",
        docs = docs(words, part, root),
        function = camel(&part.function),
        takes = takes.join(", "),
        sends = sends.join(", ")
    );
}

/// What a transaction has to hold for, and what does it.
fn commit(out: &mut String, words: &Node, surface: &Surface, root: &Path) -> Result<(), String> {
    for each in surface.objects.iter().flat_map(|object| &object.conditions) {
        *out += &render!(
            "node/calls.ts#condition",
            docs = docs(words, each, root),
            function = camel(&each.function)
        );
    }
    let txn = surface.commit()?;
    *out += &render!("node/calls.ts#commit", docs = docs(words, txn, root), id = txn.id);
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
        kind if kind.is_one("Payloads") => format!("give.payloads({given}, this[VALUES])"),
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
        return Some((result.to_owned(), format!("return {call};")));
    }
    let (returned, body) = match result {
        "Headers" => ("[name: string, value: Uint8Array][]", format!("return {call};")),
        "Option<CancelLevel>" => ("CancelLevel | undefined", format!("return {call};")),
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
        object if surface.is_uncoded(object) => (object, format!("return new {object}({call});")),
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
