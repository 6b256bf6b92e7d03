//! The methods that call an operation.

use minijinja::Value;

use super::form::Form;
use super::records::made;
use super::{annotation, default, docstring, inside, listed, literal, named, own_option, sent};
use crate::classes::{Class, Role};
use crate::surface::{Field, Object, Operation, Surface};
use crate::template::render;
use crate::types::Type;

/// What every call that opens something by name takes besides.
const CODEC: &str =
    "Turns values into bytes and back: `ponos.text`, `ponos.json` or your own. Default: `ponos.bytes`.";

/// The operations that return the value of a checkpoint, which has a type of its own, and what their docs say of that.
const READ_CHECKPOINT: [&str; 7] =
    ["job.recall", "job.wait", "job.call", "job.join", "job.next_message", "task.ask", "task.published"];
const TYPE: &str = "The type that the value is restored as; one that does not fit is an `InvalidError`. Default: the \
codec of the pool reads the value.";

/// The operations whose last value has a type that the receiver declares.
const TAKE_ANY_VALUE: [&str; 10] = [
    "job.answer_to",
    "job.call",
    "job.publish",
    "job.start",
    "pool.enqueue_and_notify",
    "task.ask",
    "task.notify",
    "task.notify_once",
    "task.signal",
    "task.signal_statement",
];

/// The operation during which a handler lends its room.
const LENDS: &str = "task.result";

/// Writes the methods of a class.
pub(super) fn calls(out: &mut String, io: Form<'_>, class: &Class<'_>) -> Result<(), String> {
    let object = class.object;
    if !object.parts.is_empty() {
        builder(out, io)?;
    }
    for operation in class.methods("python").filter(|operation| !operation.marks.has("mapping")) {
        match class.role {
            Role::Delivery if operation.result == "()" => answers(out, io, operation),
            role if operation.opens() => opening(out, io, operation, role == Role::Scope),
            _ => {
                method(out, io, operation, object)
                    .map_err(|wrong| format!("{}: {wrong}", operation.place))?;
            }
        }
    }
    object.conditions.iter().for_each(|condition| part(out, io, "0", condition));
    object.parts.iter().for_each(|each| part(out, io, "self._branch", each));
    if class.methods("python").any(|operation| stays_open(io.surface, operation)) {
        *out += &render!("python/calls.py#open", io);
    }
    Ok(())
}

/// Whether its result stays open until the program closes it.
fn stays_open(surface: &Surface, Operation { result, .. }: &Operation) -> bool {
    surface.item_of(result).is_some() || surface.calls_handlers(result)
}

/// A method that opens an object by name, whose type follows that of the codec. The program closes an object of a scope.
fn opening(out: &mut String, io: Form<'_>, operation: &Operation, scoped: bool) {
    let (Operation { function, result, id, .. }, surface) = (operation, io.surface);
    let mut fields = surface.each(surface.options(operation));
    let value = |field: &&Field| {
        if field.is_scope() { "self._scope".to_owned() } else { sent(&field.name, &field.kind) }
    };
    let options: Vec<String> = fields.iter().map(value).collect();
    fields.retain(|field| !field.is_scope());
    let (takes, overloaded) = (named(surface, &fields, default), named(surface, &fields, |_| " = ..."));
    let uses = if scoped { render!("python/docs.md#uses", io) } else { String::new() };
    let codec = own_option("codec", CODEC);
    let docs = io.text(operation, &uses, &[&[&codec], &fields[..]].concat(), "        ");
    *out += &render!(
        "python/calls.py#opening",
        io,
        function,
        id,
        result,
        takes,
        overloaded,
        options,
        docs,
        scoped
    );
}

/// What a method takes, and what it sends.
fn passes(io: Form<'_>, operation: &Operation) -> (Vec<String>, Vec<String>) {
    let (surface, mut takes, mut sends) = (io.surface, Vec::new(), Vec::new());
    let handled = surface.calls_handlers(&operation.result).then(|| operation.handler_argument());
    if let Some(given @ ("Job" | "Command")) = handled {
        // A `def` handler of a worker on an event loop gets a job whose calls wait.
        let other = if given == "Job" { io.pick(" | Callable[[SyncJob[V]], object]", "") } else { "" };
        let takes = format!("handlers: Mapping[str, Callable[[{given}[V]], object]{other}]");
        // The kinds are those that there are handlers for.
        return (vec![takes], vec!["list(handlers)".to_owned()]);
    }
    let last_value = operation.arguments.iter().rfind(|(_, kind)| kind.is_value()).map(|(name, _)| name);
    for (name, kind) in operation.arguments.iter().filter(|(_, kind)| !is_ticket(kind)) {
        if kind.is_one("Origin") {
            sends.push("current_origin()".to_owned());
            continue;
        }
        if last_value == Some(name) && TAKE_ANY_VALUE.contains(&operation.id.as_str()) {
            takes.push(format!("{name}: object"));
            sends.push(format!("encode_any(self._codec, {name})"));
            continue;
        }
        // A read that never waits is asked in passing: what may be left out, may be.
        let in_passing = operation.on_object && !operation.waits;
        let alone = if kind.is_one("Sum") || in_passing { default(kind) } else { "" };
        takes.push(format!("{name}: {}{alone}", annotation(surface, kind)));
        sends.push(match kind.is_value() && operation.marks.has("accepts_encoded") {
            true => format!("{name} if isinstance({name}, bytes) else {}", sent(name, kind)),
            false => sent(name, kind),
        });
    }

    if handled.is_some() {
        takes.push("handler: Callable[[Delivery[V]], object]".to_owned());
    }
    (takes, sends)
}

/// What says which event an answer is for.
fn is_ticket(kind: &Type) -> bool {
    matches!(kind, Type::One(name) if ["Ticket", "Tickets"].contains(&name.as_str()))
}

fn method(out: &mut String, io: Form<'_>, operation: &Operation, object: &Object) -> Result<(), String> {
    let surface = io.surface;
    let Operation { function, result, id, .. } = operation;
    let (mut takes, mut sends) = passes(io, operation);
    let options = surface.each(surface.options(operation));
    if !options.is_empty() {
        takes.push("*".to_owned());
        let conditions = operation.options.as_ref().map(|set| surface.marks(set).list("conditions"));
        match conditions.filter(|conditions| !conditions.is_empty()) {
            Some(conditions) => pass_conditions(surface, &options, &conditions, &mut takes, &mut sends),
            None => {
                takes.extend(named(surface, &options, default));
                sends.push(listed(&options));
            }
        }
    }
    takes.insert(0, "self".to_owned());
    sends.insert(0, format!("{id:?}"));
    let (takes, sends) = (takes.join(", "), sends.join(", "));
    let docs = |more: &str| io.text(operation, more, &options, "        ");
    if surface.marks(result).has("text") {
        position(out, surface, operation, &docs(""));
        return Ok(());
    }
    if stays_open(surface, operation) {
        let given = surface.calls_handlers(result).then(|| operation.handler_argument());
        let handlers = given.map(|given| render!("python/docs.md#handlers", io, given)).unwrap_or_default();
        let docs = docs(&(render!("python/docs.md#uses", io, loops = given.is_none()) + &handlers));
        *out += &render!("python/calls.py#stays_open", io, function, result, takes, sends, docs, given);
        return Ok(());
    }
    if READ_CHECKPOINT.contains(&id.as_str()) {
        let takes = if options.is_empty() { takes + ", *" } else { takes };
        checkpoint(out, io, operation, &takes, &sends);
        return Ok(());
    }
    let (kind, read) = body(io, operation, object, &sends)?;
    let docs = docs(unit(result));
    if operation.marks.has("reports_closed") {
        *out += &render!(
            "python/calls.py#status",
            function,
            kind,
            docs,
            read,
            is_record = surface.records.contains_key(result)
        );
        return Ok(());
    }
    let is_property = !operation.waits
        && operation.arguments.iter().all(|(_, kind)| is_ticket(kind))
        && (["bool", "int", "str", "V", "V | None"].contains(&&*kind)
            || ["Headers", "Option<CancelLevel>", "Option<Duration>", "Timestamp"]
                .contains(&result.as_str()));
    let Operation { waits, deprecated, .. } = operation;
    *out += &render!(
        "python/calls.py#method",
        io,
        function,
        takes,
        kind,
        docs,
        read,
        waits,
        is_property,
        deprecated
    );
    Ok(())
}

/// The core has to tell a condition that is `None` from one that is left out, so these options cross by name.
fn pass_conditions(
    surface: &Surface,
    options: &[&Field],
    conditions: &[&str],
    takes: &mut Vec<String>,
    sends: &mut Vec<String>,
) {
    for field in options {
        let is_condition = conditions.contains(&field.name.as_str());
        takes.extend(named(
            surface,
            &[field],
            |kind| if is_condition { " = LEFT_OUT" } else { default(kind) },
        ));
    }
    let pairs = options.iter().map(|Field { name, kind, .. }| format!("{name}={}", sent(name, kind)));
    sends.push(format!("by_name({})", pairs.collect::<Vec<_>>().join(", ")));
}

/// A method that returns the value of a checkpoint. It takes `type` after its other options.
fn checkpoint(out: &mut String, io: Form<'_>, operation: &Operation, takes: &str, sends: &str) {
    let Operation { function, waits, .. } = operation;
    let restored_as = own_option("type", TYPE);
    let mut options = io.surface.each(io.surface.options(operation));
    options.push(&restored_as);
    let docs = io.text(operation, "", &options, "        ");
    let call =
        if *waits { format!("{}do(self._ask, {sends})", io.awaits()) } else { format!("self._ask({sends})") };
    let suspends = operation.marks.has("suspends");
    let may_be_absent = operation.marks.has("lookup");
    *out += &render!(
        "python/calls.py#checkpoint",
        io,
        function,
        takes,
        docs,
        call,
        waits,
        suspends,
        may_be_absent
    );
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
    io: Form<'_>,
    operation: &Operation,
    object: &Object,
    sends: &str,
) -> Result<(String, String), String> {
    let (surface, result, mut before) = (io.surface, &operation.result, String::new());
    let call = match operation.waits {
        _ if object.waits_then_takes(operation) => {
            before = render!("python/calls.py#wait_then_take", io, word = object.word);
            "taken".to_owned()
        }
        true if object.marks.has("calls_handlers") => format!("{}self._until({sends})", io.awaits()),
        true => format!("{}do(self._ask, {sends})", io.awaits()),
        false => format!("self._ask({sends})"),
    };
    let (returned, read) = answer(surface, result, &call).ok_or_else(|| {
        format!("Python has no form for {result}: teach tools/generate/apigen/src/python/calls.rs")
    })?;
    let read = match operation.marks.has("from_handler") {
        true => read
            .replace("found.decoded()", "self._codec.decode_result(found.encoded())")
            .replace("each.decoded()", "self._codec.decode_result(each.encoded())"),
        false if operation.id == "store.execute" => {
            read.replace("each.decoded()", "self._codec.read_command_result(each)")
        }
        false => read,
    };
    if operation.id == LENDS {
        return Ok((returned, format!("with lending(self):\n    {read}")));
    }
    if operation.marks.has("suspends") {
        return Ok((
            returned,
            format!("with {}(self, name):\n    {read}", io.pick("TaskWait", "ThreadWait")),
        ));
    }
    Ok((returned, before + &read))
}

/// A point in the history of a map is text, and has its parts by themselves.
fn position(out: &mut String, surface: &Surface, operation: &Operation, docs: &str) {
    let Operation { function, id, .. } = operation;
    let mut property = |name: &str, kind: &str, docs: &str, read: &str| {
        *out += &render!("python/calls.py#property", name, kind, docs, read);
    };
    property(function, "str", docs, &format!("\"{{}}-{{}}\".format(*self._ask({id:?}))"));
    let parts = surface.records.get(&operation.result).map(|record| &record.fields.0);
    for (at, part) in parts.into_iter().flatten().enumerate() {
        let docs = docstring(&part.docs, &[], None, "        ");
        property(&part.name, "int", &docs, &format!("self._ask({id:?})[{at}]"));
    }
}

/// An answer to an event that a sink gave: the event says for which one.
fn answers(out: &mut String, io: Form<'_>, operation: &Operation) {
    let (Operation { function, id, waits, .. }, surface) = (operation, io.surface);
    let (mut takes, mut sends) = passes(io, operation);
    let options = surface.each(surface.options(operation));
    takes.extend(named(surface, &options, default));
    if !options.is_empty() {
        sends.push(listed(&options));
    }
    takes.insert(0, "self".to_owned());
    sends.insert(0, format!("{id:?}"));
    let one = Operation { docs: operation.docs_for_one().to_owned(), ..operation.clone() };
    let docs = io.text(&one, "", &options, "        ");
    *out += &render!("python/calls.py#answer", io, function, takes, sends, docs, waits);
}

/// What is said of the operation that does what was put together.
const COMMIT: &str = "\
Does it.

*Errors*: `Invalid` if it is empty (or committed before), has over 1,000 parts, or a part is bad; `Conflict` or `Invalid` if an operation \
is refused: nothing has changed then. *Consistency*: all of it has one revision, and no reader sees half of it. *Cost*: one round trip.";

/// What collects the arguments of an operation that takes lists of parts: conditions, what is done then, and otherwise.
fn builder(out: &mut String, io: Form<'_>) -> Result<(), String> {
    let Operation { id, arguments, result, .. } = io.surface.commit()?;
    let done = made(io.surface, result, &format!("{}do(self._map._ask, {id:?}, *parts)", io.awaits()));
    let lists: Value = arguments.iter().map(|(name, _)| name).collect();
    let docs = docstring(COMMIT, &[], None, "        ");
    *out += &render!("python/calls.py#builder", io, result, done, lists, docs);
    Ok(())
}

/// What is put together before it is done.
fn part(out: &mut String, io: Form<'_>, branch: &str, part: &Operation) {
    let surface = io.surface;
    let (mut takes, mut sends) = passes(io, part);
    let options = surface.each(surface.options(part));
    takes.splice(0..0, ["self".to_owned(), "key: str".to_owned()]);
    sends.insert(0, if branch == "0" { "key".to_owned() } else { format!("{:?}, key", part.function) });
    if !options.is_empty() {
        takes.push("*".to_owned());
        takes.extend(named(surface, &options, default));
        sends.push(listed(&options));
    }
    *out += &render!(
        "python/calls.py#part",
        function = part.function,
        takes = takes.join(", "),
        docs = io.text(part, "", &options, "        "),
        branch,
        sends = sends.join(", ")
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
        let read =
            format!("found = {call}\nreturn None if found is None else {}", made(surface, of, "found"));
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
            ("float | None", format!("found = {call}\nreturn None if found is None else found / 1e6"))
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
        object if surface.is_uncoded(object) => (object, format!("return {object}({call})")),
        "String" => ("str", format!("return {call}")),
        "Vec<String>" => ("list[str]", format!("return {call}")),
        "Task" => ("Task[V]", format!("return Task({call}, self._codec)")),
        "Value" => ("V", format!("return ({call}).decoded()")),
        "Vec<Value>" => ("list[V]", format!("return [each.decoded() for each in {call}]")),
        "Option<Value>" => {
            ("V | None", format!("found = {call}\nreturn None if found is None else found.decoded()"))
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
