//! The methods of each type.

use std::fmt::Write as _;
use std::process::Command;

use super::kinds::kinds;
use super::objects::objects;
use super::records::{is_coded, typed};
use super::{Go, WIDTH, options, pascal, written};
use crate::classes::{self, Class, Role};
use crate::composites;
use crate::docs::{camel, paragraphs, wrapped};
use crate::format::through;
use crate::surface::{Operation, Surface};
use crate::template::render;
use crate::types::{Type, inside};

/// The whole file.
pub(crate) fn calls(surface: &Surface) -> Result<String, String> {
    let mut out =
        render!("go/file.go#head", source = "api", imports = "context fmt iter runtime slices strings time");
    for class in classes::all(surface).iter().filter(|class| class.role != Role::Scope) {
        // The end of handlers is also that of their goroutines, which `handling` waits for.
        let joins = |it: &Operation| it.waits && surface.calls_handlers(class.name);
        for operation in class.methods("go").filter(|it| !it.opens() && !it.marks.has("direct") && !joins(it))
        {
            method(&mut out, surface, class, operation)
                .map_err(|wrong| format!("{}: {wrong}", operation.place))?;
        }
        for name in composites::loops(class.object) {
            let (receiver, _) = receiver(surface, class, false);
            out += &render!(&format!("go/composites.go#{name}"), receiver);
        }
        for composite in composites::of(class.object) {
            let docs = documentation(&pascal(composite.name), composite.docs);
            out += &render!(&format!("go/composites.go#{}", composite.name), docs);
        }
    }
    kinds(&mut out, surface)?;
    objects(&mut out, surface)?;
    txn(&mut out, surface)?;
    for part in surface.objects.iter().flat_map(|object| &object.parts) {
        self::part(&mut out, surface, part)?;
    }
    through(Command::new("gofmt"), &out)
}

/// The receiver of a method, and where that has its handle.
fn receiver(surface: &Surface, class: &Class<'_>, takes_value: bool) -> (String, String) {
    let (name, marks) = (class.name, &class.object.marks);
    let (kind, handle) = match marks.get("extends") {
        // Writes of values are shared by the type for bytes and the one with a codec.
        Some(_) if takes_value => ("writes[T]".to_owned(), "handle".to_owned()),
        Some(base) => (format!("*{name}"), format!("{}.handle", base.to_lowercase())),
        None if class.role == Role::Delivery => (format!("{name}[T]"), "from".to_owned()),
        None if marks.has("scoped") => (format!("*{name}"), "client".to_owned()),
        None if surface.heir(class.object).is_some() => (name.to_lowercase(), "handle".to_owned()),
        None if marks.has("uncoded") || marks.has("calls_handlers") => {
            (format!("*{name}"), "handle".to_owned())
        }
        None => (format!("*{name}[T]"), "handle".to_owned()),
    };
    let on = kind.trim_start_matches('*')[..1].to_lowercase();
    (format!("{on} {kind}"), format!("{on}.{handle}"))
}

fn method(
    out: &mut String,
    surface: &Surface,
    class: &Class<'_>,
    operation: &Operation,
) -> Result<(), String> {
    let Operation { id, result, waits, .. } = operation;
    let name = pascal(id.rsplit('.').next().unwrap_or(id));
    let (receiver, on) = &receiver(surface, class, operation.takes("Value"));
    let docs = documentation(&name, operation.docs_for_one()) + &options::listed(surface, operation);
    if ["Close", "Release"].contains(&name.as_str()) {
        *out += &render!("go/calls.go#close", name, docs, receiver, on, id);
        return Ok(());
    }
    if surface.item_of(result).is_some() {
        return feed(out, surface, operation, receiver, &docs);
    }
    if surface.calls_handlers(result) {
        return handled(out, surface, operation, receiver);
    }
    if surface.marks(result).has("text") {
        position(out, surface, &docs, receiver, operation);
        return Ok(());
    }
    let (returned, read, zero) = &answer(surface, operation)
        .ok_or_else(|| format!("Go has no form for {result}: teach tools/generate/apigen/src/go/calls.rs"))?;
    let mut given = Given::default();
    // Middleware gets the context.
    let has_context = *waits || operation.adds_tasks();
    if has_context {
        given.takes.push("ctx context.Context".to_owned());
    }
    let codec = format!("{}.of({id:?}).Encode", &receiver[..1]);
    operation.arguments.iter().for_each(|(name, kind)| given.argument(&camel(name), kind, &codec, zero));
    if operation.options.as_ref().is_some_and(|set| !surface.marks(set).is_by_hand("go")) {
        given.options(surface, operation)?;
    }
    let Given { takes, sends, mut body } = given;
    let sends: String = sends.iter().map(|sent| format!(", {sent}")).collect();
    let suspends = operation.marks.has("suspends");
    let is_ordered = *waits && id.starts_with("job.");
    if is_ordered {
        let end = if suspends { "endOutcome" } else { "end" };
        let _ = writeln!(body, "ordered := {on}.inOrder(ctx)\ndefer ordered.{end}()");
    }
    let context = match has_context {
        true if operation.function == "quit" => "cleanupContext(ctx)",
        true if is_ordered => "ordered",
        true => "ctx",
        false => "context.Background()",
    };
    let is_step = operation.arguments.iter().any(|(_, kind)| kind.is_one("Step"));
    let call = match read.as_str() {
        "" if suspends => format!("waitUntil({context}, {on}, {id:?}{sends})"),
        read if suspends => format!("waitFor({context}, {on}, {id:?}, {read}{sends})"),
        "" if is_step => format!("step.tell({context}, {on}, {id:?}{sends})"),
        "" => format!("tell({context}, {on}, {id:?}{sends})"),
        "entries" => format!("{}.entries({id:?}{sends})", &receiver[..1]),
        read if *waits || returned.ends_with("error)") => {
            format!("do({context}, {on}, {id:?}, {read}{sends})")
        }
        read => format!("local({on}, {id:?}, {read}{sends})"),
    };
    let decode = if suspends || id == "job.recall" { "decodeStored(name, reply)" } else { "Decode(reply)" };
    body += &ending(operation, &call, zero, &format!("{}.of({id:?}).{decode}", &receiver[..1]));
    if id == "task.result" {
        body.insert_str(0, "t.adopt(ctx)\n");
    }
    if operation.adds_tasks() {
        body = render!(
            "go/calls.go#through_middleware",
            on = receiver[..1],
            returned,
            body,
            many = operation.adds_many(),
            has_then_options = operation.options.as_deref() == Some("ThenOptions")
        );
    }
    let _ = writeln!(out, "\n{docs}func ({receiver}) {name}({}) {returned} {{\n{body}}}", takes.join(", "));
    Ok(())
}

/// How a method ends: with what the call gives, or what the codec makes of that.
fn ending(operation: &Operation, call: &str, zero: &str, decoded: &str) -> String {
    match operation.result.as_str() {
        "Option<Entry>" => format!("entry, err := {call}\nreturn entry, entry.Revision > 0, err\n"),
        "Option<Value>" if operation.marks.has("lookup") => {
            render!("go/calls.go#return_lookup", call, zero, decoded)
        }
        "Option<Duration>" => {
            render!("go/calls.go#return_optional_time", call)
        }
        "Vec<Option<Value>>" => render!("go/calls.go#return_optional_values", call, decoded),
        "Vec<Value>" => {
            let decode = decoded.trim_end_matches("(reply)");
            render!("go/calls.go#return_values", call, decode)
        }
        "Value" | "Option<Value>" => {
            let if_absent = if operation.result == "Value" { "" } else { " || reply == nil" };
            render!("go/calls.go#return_value", call, if_absent, zero, decoded)
        }
        _ => format!("return {call}\n"),
    }
}

/// What puts a transaction together, and does it.
fn txn(out: &mut String, surface: &Surface) -> Result<(), String> {
    let docs = documentation("Txn is", &surface.builder()?.docs.replace("`commit`", "[Txn.Commit]"));
    let done = surface.commit()?;
    *out += &render!(
        "go/calls.go#txn",
        docs,
        commit_docs = documentation("Commit", &done.docs),
        result = done.result,
        id = done.id
    );
    Ok(())
}

/// What is put together before it is done.
fn part(out: &mut String, surface: &Surface, part: &Operation) -> Result<(), String> {
    let mut given = Given { takes: vec!["key string".to_owned()], ..Given::default() };
    for (name, kind) in &part.arguments {
        if kind.has_value() {
            let several = if matches!(kind, Type::Many(_)) { "..." } else { "" };
            given.takes.push(format!("{} {several}[]byte", camel(name)));
            given.sends.push(camel(name));
        } else {
            given.argument(&camel(name), kind, "", "");
        }
    }
    if part.options.is_some() {
        given.options(surface, part)?;
    }
    let name = pascal(&part.function);
    let sends: String = given.sends.iter().map(|sent| format!(", {sent}")).collect();
    *out += &render!(
        "go/calls.go#part",
        docs = documentation(&name, &part.docs) + &options::listed(surface, part),
        name,
        takes = given.takes.join(", "),
        function = part.function,
        sends
    );
    Ok(())
}

/// What a method takes, what it sends, and what it does before.
#[derive(Default)]
struct Given {
    takes: Vec<String>,
    sends: Vec<String>,
    body: String,
}

impl Given {
    fn argument(&mut self, name: &str, kind: &Type, codec: &str, zero: &str) {
        let (taken, sent) = match kind.name() {
            "Ticket" | "Tickets" => return self.sends.push("d.ticket".to_owned()),
            "Origin" => return self.sends.push("originOf(ctx)".to_owned()),
            // It sends itself, behind the others.
            "Step" => return self.takes.push("step *Step".to_owned()),
            "Asker" => ("Item[T]".to_owned(), format!("listed({name}.Headers)")),
            "Message" => {
                self.encoded(name, &format!("s.pack({name})"), zero);
                return self.takes.push(format!("{name} []Message[T]"));
            }
            "Payloads" => {
                self.encoded(name, &format!("packPayloads({name}, {codec})"), zero);
                return self.takes.push(format!("{name} map[string]T"));
            }
            _ if kind.has_value() => {
                let several = matches!(kind, Type::Many(_));
                self.takes.push(format!("{name} {}T", if several { "..." } else { "" }));
                let encode =
                    if several { format!("convert({name}, {codec})") } else { format!("{codec}({name})") };
                return self.encoded(name, &encode, zero);
            }
            "String" if matches!(kind, Type::Many(_)) => ("[]string".to_owned(), format!("listed({name})")),
            "Take" => {
                let _ = writeln!(
                    self.body,
                    "defer runtime.KeepAlive({name}) // the core knows the limiters by number only"
                );
                ("...Take".to_owned(), format!("packTakes({name})"))
            }
            "Start" => ("Choice".to_owned(), format!("chosen({name})")),
            "Timestamp" => ("time.Time".to_owned(), format!("{name}.UnixMilli()")),
            "EventId" | "TaskState" => (written(kind).to_owned(), format!("string({name})")),
            "Duration" if matches!(kind, Type::Optional(_)) => {
                (written(kind).to_owned(), format!("unless({name}, Forever)"))
            }
            _ if matches!(kind, Type::Optional(_)) => {
                (written(kind).to_owned(), format!("unless({name}, \"\")"))
            }
            _ => (written(kind).to_owned(), name.to_owned()),
        };
        self.takes.push(format!("{name} {taken}"));
        self.sends.push(sent);
    }

    /// What a codec makes of an argument, or its error.
    fn encoded(&mut self, name: &str, encode: &str, zero: &str) {
        let first = if zero.is_empty() { String::new() } else { format!("{zero}, ") };
        let is_second = self.sends.iter().any(|sent| sent == "encoded");
        let made = if is_second { format!("{name}Encoded") } else { "encoded".to_owned() };
        self.body += &render!("go/calls.go#encode", made, encode, first);
        self.sends.push(made);
    }

    fn options(&mut self, surface: &Surface, operation: &Operation) -> Result<(), String> {
        let name = operation.options.as_deref().unwrap_or_default();
        if options::is_struct(surface, name) {
            self.takes.push(format!("options {name}"));
            self.sends.push("options.record()".to_owned());
            return Ok(());
        }
        if let Some(kind) = options::taken_by(surface, name) {
            // Only the last ones can be listed without brackets.
            self.takes.iter_mut().for_each(|taken| *taken = taken.replace(" ...", " []"));
            self.takes.push(format!("options ...{kind}"));
            self.sends.push("named(options)".to_owned());
            return Ok(());
        }
        let mut given = "record{}".to_owned();
        for field in surface.options(operation) {
            if field.kind.may_be_absent() {
                return Err(format!(
                    "Go has no form for {name}: teach tools/generate/apigen/src/go/options.rs"
                ));
            }
            // What has to be given is an argument.
            self.takes.push(format!("{} {}", camel(&field.name), written(&field.kind)));
            let _ = write!(given, ".with({:?}, {})", field.name, camel(&field.name));
        }
        self.sends.push(given);
        Ok(())
    }
}

/// What opens something that gives items one after the other.
fn feed(
    out: &mut String,
    surface: &Surface,
    operation: &Operation,
    receiver: &str,
    docs: &str,
) -> Result<(), String> {
    let on = &receiver[..1];
    let Operation { function, id, result, arguments, .. } = operation;
    let mut given = Given::default();
    arguments.iter().for_each(|(name, kind)| given.argument(&camel(name), kind, "", ""));
    let called = given.sends.first().cloned().unwrap_or_else(|| format!("{on}.name()"));
    given.options(surface, operation)?;
    let (name, takes, sends) = (pascal(function), given.takes.join(", "), given.sends.join(", "));
    *out += &render!("go/calls.go#feed", docs, receiver, name, takes, result, called, on, id, sends);
    Ok(())
}

/// What is to be said of handlers besides.
const HANDLERS: &str = "Each call of a handler has a goroutine of its own, and a context with the values of ctx that is canceled when the handler is to stop. \
Errors and panics are told to [slog.Default]. When ctx is done, the worker is closed.";

/// What has handlers called, each for one kind.
fn handled(out: &mut String, surface: &Surface, operation: &Operation, receiver: &str) -> Result<(), String> {
    let Operation { function, id, docs, .. } = operation;
    let mut given = Given::default();
    given.options(surface, operation)?;
    let (name, on, takes) = (pascal(function), &receiver[..1], given.takes.join(", "));
    let (handler, handlers) = match operation.defines_commands() {
        true => ("CommandHandler", "takingCommands(handlers)".to_owned()),
        false => ("TaskHandler", format!("{on}.handleThrough(handlers)")),
    };
    let sends = given.sends.join(", ");
    let (about, rest) = docs.split_once("\n\n*Errors*").unwrap_or((docs, ""));
    let docs = documentation(&name, &format!("{about}\n\n{HANDLERS}\n\n*Errors*{rest}"));
    let docs = docs + &options::listed(surface, operation);
    *out += &render!("go/calls.go#handled", docs, receiver, name, handler, takes, on, id, handlers, sends);
    Ok(())
}

/// A point in the history of a map, and its parts by themselves.
fn position(out: &mut String, surface: &Surface, docs: &str, receiver: &str, operation: &Operation) {
    let Operation { id, .. } = operation;
    let on = &receiver[..1];
    let _ = writeln!(
        out,
        "\n{docs}func ({receiver}) Position() Position {{ return local({on}.handle, {id:?}, readPosition) }}"
    );
    for part in surface.records.get(&operation.result).into_iter().flat_map(|record| &record.fields.0) {
        let name = pascal(&part.name);
        let docs = documentation(&format!("{name} is"), &part.docs);
        let _ =
            writeln!(out, "\n{docs}func ({receiver}) {name}() uint64 {{ return {on}.Position().{name} }}");
    }
}

/// A comment: it begins with the name of what it is about.
pub(super) fn documentation(name: &str, text: &str) -> String {
    let mut out = String::new();
    for (at, paragraph) in paragraphs(text, &Go).into_iter().enumerate() {
        let mut letters = paragraph.chars();
        let text = match (at, letters.next()) {
            (0, Some(first)) => format!("{name} {}{}", first.to_lowercase(), letters.as_str()),
            _ => paragraph,
        };
        if at > 0 && !text.starts_with("Co") {
            out.push_str("//\n");
        }
        wrapped(&text, WIDTH).iter().for_each(|line| out.push_str(&format!("// {line}\n")));
    }
    out
}

/// What a call returns, what reads its answer, and what there is with an error.
pub(super) fn answer(surface: &Surface, operation: &Operation) -> Option<(String, String, String)> {
    let result = operation.result.as_str();
    // A read needs no error here, unless a codec reads it, a name may be none, or the engine has no statements.
    let fails = operation.waits
        || ["Value", "Option<Value>", "Task", "Statement"].contains(&result)
        || surface.is_uncoded(result);
    let form = |returned: &str, read: &str, zero: &str| {
        let returned = if fails { format!("({returned}, error)") } else { returned.to_owned() };
        Some((returned, read.to_owned(), zero.to_owned()))
    };
    if let Some(kind) = typed(surface, inside(result, "Option").unwrap_or(result)) {
        return form(kind, &format!("word[{kind}]"), "\"\"");
    }
    match result {
        "()" => Some(("error".to_owned(), String::new(), String::new())),
        "bool" => form("bool", "(*answer).flag", "false"),
        "u64" => form("uint64", "(*answer).u64", "0"),
        "usize" => form("int", "(*answer).int", "0"),
        "i64" | "Sum" => form("int64", "number[int64]", "0"),
        "String" => form("string", "(*answer).text", "\"\""),
        "Duration" => form("time.Duration", "(*answer).duration", "0"),
        "Option<Value>" if operation.marks.has("lookup") => form("T, bool", "readReply", "*new(T), false"),
        "Value" | "Option<Value>" => form("T", "readReply", "*new(T)"),
        "Option<Duration>" => {
            Some(("(time.Duration, bool)".to_owned(), "maybe((*answer).duration)".to_owned(), String::new()))
        }
        "Timestamp" => form("time.Time", "(*answer).time", "time.Time{}"),
        object if surface.is_uncoded(object) => {
            let read =
                format!("func(a *answer) *{object} {{ return &{object}{{newHandle(a.handle(), \"\")}} }}");
            form(&format!("*{object}"), &read, "nil")
        }
        "Headers" => form("[]HeaderField", "all(readHeader)", "nil"),
        "Vec<Option<Value>>" => form("[]*T", "all(readReply)", "nil"),
        "Task" => form("*Task[T]", "p.readTask", "nil"),
        "Vec<String>" => form("[]string", "all((*answer).text)", "nil"),
        "Vec<Value>" => form("[]T", "all(readReply)", "nil"),
        "Vec<(Key,Entry)>" => form("iter.Seq2[string, Entry]", "entries", "nil"),
        "Counted<Sum>" => form("Counted[int64]", "readCounted[int64]", "Counted[int64]{}"),
        "Counted<f64>" => form("Counted[float64]", "readCounted[float64]", "Counted[float64]{}"),
        "Option<Entry>" => form("Entry, bool", "readEntry", "Entry{}, false"),
        _ if surface.records.contains_key(result) => {
            form(result, &format!("read{result}"), &format!("{result}{{}}"))
        }
        _ => match (inside(result, "Option"), inside(result, "Vec")) {
            (Some(of), _) => form(&format!("*{of}"), &format!("maybe(read{of})"), "nil"),
            (_, Some(of)) if is_coded(surface, of) => {
                let id = &operation.id;
                form(&format!("[]{of}[T]"), &format!("all({}.of({id:?}).read{of})", &id[..1]), "nil")
            }
            (_, Some(of)) => form(&format!("[]{of}"), &format!("all(read{of})"), "nil"),
            _ => None,
        },
    }
}
