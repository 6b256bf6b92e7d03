//! The methods of each type.

use std::fmt::Write as _;
use std::process::Command;

use super::kinds::kinds;
use super::objects::objects;
use super::records::{is_coded, typed};
use super::{Go, WIDTH, middleware, options, pascal, written};
use crate::composites;
use crate::docs::{ACK, camel, paragraphs, wrapped};
use crate::format::through;
use crate::surface::{Object, Operation, Surface, UNCODED};
use crate::types::{Type, inside};

const HEAD: &str = r#"// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import (
	"context"
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"
	"time"
)
"#;

/// The objects whose types have methods of this file, each with its receiver and where that has its handle.
const RECEIVERS: &[(&str, &str, &str)] = &[
    ("Client", "c *Client", "c.client"),
    ("Reads", "r reads", "r.handle"),
    ("Map", "m *Map", "m.reads.handle"),
    ("Stream", "s *Stream[T]", "s.handle"),
    ("Serving", "s *Serving", "s.handle"),
    ("Sink", "d Delivery[T]", "d.from"),
    ("Pool", "p *Pool[T]", "p.handle"),
    ("Task", "t *Task[T]", "t.handle"),
    ("Job", "j *Job[T]", "j.handle"),
    ("Worker", "w *Worker", "w.handle"),
    ("Ring", "r *Ring", "r.handle"),
    ("Store", "s *Store[T]", "s.handle"),
    ("Multistore", "m *Multistore[T]", "m.handle"),
    ("Command", "c *Command[T]", "c.handle"),
    ("Channel", "c *Channel[T]", "c.handle"),
    ("Limiter", "l *Limiter", "l.handle"),
    ("PubSub", "p *PubSub[T]", "p.handle"),
];

/// Reads of a key, which may have the zero value: a second result says whether it is there.
const LOOKUPS: &[&str] = &["command.state", "store.get"];

/// Calls that Go has in a form of its own: iterators, what waits for goroutines, what keeps something alive.
const BY_HAND: &[&str] = &[
    "map.contains",
    "map.entry",
    "map.get",
    "map.snapshot",
    "map.txn",
    "map.watch",
    "serving.close",
    "serving.ended",
    "sink.close",
    "sink.next",
    "stream.serve",
    "worker.close",
    "worker.ended",
];

/// What reads page by page all that an object has: once for all objects, and a method of each beside what its codec makes of an entry.
const PAGES: &str = r#"
// pages yields the entries of one page after the other.
func pages(ctx context.Context, page func(context.Context, string) ([]StoreEntry, error)) iter.Seq2[StoreEntry, error] {
	return func(yield func(StoreEntry, error) bool) {
		for after := ""; ; {
			entries, err := page(ctx, after)
			if err != nil {
				yield(StoreEntry{}, err)
			}
			if err != nil || len(entries) == 0 {
				return
			}
			for _, entry := range entries {
				if !yield(entry, nil) {
					return
				}
			}
			after = entries[len(entries)-1].Key
		}
	}
}
"#;

const ALL: &str = r#"
// All yields the entries of all keys, page by page: see Page. After an error the loop ends.
func (RECEIVER) All(ctx context.Context) iter.Seq2[StoreEntry, error] { return pages(ctx, SELF.Page) }

// Decode returns the value of an entry, as the codec reads it.
//
// Errors: [ErrInvalid] if it cannot.
func (RECEIVER) Decode(entry StoreEntry) (T, error) { return SELF.of("decode").Decode(entry.Value) }
"#;

const MESSAGES: &str = r"
// Messages yields the messages to a resident, until it has to end here: see [Job.Receive].
//
// Errors: [ErrInvalid] with a message that the codec cannot read: the loop goes on if it is not left; those of
// [Job.Receive]: the loop ends.
func (j *Job[T]) Messages(ctx context.Context) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for {
			more, err := j.Receive(ctx)
			if err != nil {
				yield(*new(T), err)
			}
			if !more || !yield(j.Message()) {
				return
			}
		}
	}
}
";

/// The whole file.
pub(crate) fn calls(surface: &Surface) -> Result<String, String> {
    let mut out = HEAD.to_owned();
    for (object, receiver, on) in RECEIVERS {
        let object = surface.object(object)?;
        let own = |operation: &&Operation| {
            operation.public
                && operation.on_object
                && !operation.opens()
                && !BY_HAND.contains(&operation.id.as_str())
        };
        for operation in object.operations.iter().filter(own) {
            method(&mut out, surface, object, operation, (*receiver, *on))
                .map_err(|wrong| format!("{}: {wrong}", operation.place))?;
        }
        if object.has_pages() {
            out.push_str(&ALL.replace("RECEIVER", receiver).replace("SELF", &receiver[..1]));
        }
        if object.has("message") {
            out.push_str(MESSAGES);
        }
        for composite in composites::of(object) {
            let (name, code) = composite.go;
            let _ = writeln!(out, "\n{}{code}", documentation(name, composite.docs));
        }
    }
    out.push_str(PAGES);
    out.push_str(middleware::CODE);
    kinds(&mut out, surface)?;
    objects(&mut out, surface)?;
    txn(&mut out, surface)?;
    for part in &surface.object("Txn")?.parts {
        self::part(&mut out, surface, part)?;
    }
    through(Command::new("gofmt"), &out)
}

/// Writes of values are shared by maps of bytes and typed maps.
fn receiver(
    object: &Object,
    operation: &Operation,
    known: (&'static str, &'static str),
) -> (&'static str, &'static str) {
    let has_value = operation.arguments.iter().any(|(_, kind)| kind.has_value());
    if object.name == "Map" && has_value { ("w writes[T]", "w.handle") } else { known }
}

fn method(
    out: &mut String,
    surface: &Surface,
    object: &Object,
    operation: &Operation,
    known: (&'static str, &'static str),
) -> Result<(), String> {
    let Operation { function, id, result, waits, .. } = operation;
    // What a field of options says of a number of bytes is a length here.
    let name = if function == "size" { "Len".to_owned() } else { pascal(function) };
    let (receiver, on) = receiver(object, operation, known);
    let docs = documentation(&name, if function == "ack" { ACK } else { &operation.docs });
    if name == "Close" {
        let _ = writeln!(
            out,
            "\n{docs}// The error is always nil.\nfunc ({receiver}) Close() error {{ return tell(context.Background(), {on}, {id:?}) }}"
        );
        return Ok(());
    }
    if ["Reader", "Sink", "Subscription"].contains(&result.as_str()) {
        return feed(out, surface, operation, receiver, &docs);
    }
    if result == "Worker" {
        return handled(out, surface, operation, receiver);
    }
    if result == "Position" {
        position(out, surface, &docs, receiver, operation);
        return Ok(());
    }
    let (returned, read, zero) = &answer(surface, operation)
        .ok_or_else(|| format!("Go has no form for {result}: teach tools/apigen/src/go/calls.rs"))?;
    let mut given = Given::default();
    if *waits {
        given.takes.push("ctx context.Context".to_owned());
    }
    let codec = format!("{}.of({id:?}).Encode", &receiver[..1]);
    operation.arguments.iter().for_each(|(name, kind)| given.argument(&camel(name), kind, &codec, zero));
    if operation.options.is_some() && !["Sink", "Task"].contains(&object.name.as_str()) {
        given.options(surface, operation)?;
    }
    let Given { takes, sends, mut body } = given;
    let sends: String = sends.iter().map(|sent| format!(", {sent}")).collect();
    let context = if *waits { "ctx" } else { "context.Background()" };
    let is_step = operation.arguments.iter().any(|(_, kind)| kind.is_one("Step"));
    let call = match read.as_str() {
        "" if is_step => format!("step.tell({context}, {on}, {id:?}{sends})"),
        "" => format!("tell({context}, {on}, {id:?}{sends})"),
        "entries" => format!("{}.entries({id:?}{sends})", &receiver[..1]),
        read if *waits || returned.ends_with("error)") => {
            format!("do({context}, {on}, {id:?}, {read}{sends})")
        }
        read => format!("local({on}, {id:?}, {read}{sends})"),
    };
    body += &ending(operation, &call, zero, &format!("{}.of({id:?}).Decode(reply)", &receiver[..1]));
    if operation.adds_tasks() {
        body = middleware::around(operation, &receiver[..1], returned, &body);
    }
    let _ = writeln!(out, "\n{docs}func ({receiver}) {name}({}) {returned} {{\n{body}}}", takes.join(", "));
    Ok(())
}

/// How a method ends: with what the call gives, or what the codec makes of that.
fn ending(operation: &Operation, call: &str, zero: &str, decoded: &str) -> String {
    match operation.result.as_str() {
        "Option<Entry>" => format!("entry, err := {call}\nreturn entry, entry.Revision > 0, err\n"),
        "Option<Value>" if LOOKUPS.contains(&&*operation.id) => format!(
            "reply, err := {call}\nif err != nil || reply == nil {{\nreturn {zero}, err\n}}\n\
             value, err := {decoded}\nreturn value, true, err\n"
        ),
        "Option<Duration>" => {
            format!("if left := {call}; left != nil {{\nreturn *left, true\n}}\nreturn 0, false\n")
        }
        "Vec<Option<Value>>" => format!(
            "replies, err := {call}\nif err != nil {{\nreturn nil, err\n}}\n\
             return convert(replies, func(reply []byte) (*T, error) {{\nif reply == nil {{\nreturn nil, nil\n}}\n\
             value, err := {decoded}\nreturn &value, err\n}})\n"
        ),
        "Vec<Value>" => {
            let decode = decoded.trim_end_matches("(reply)");
            format!(
                "replies, err := {call}\nif err != nil {{\nreturn nil, err\n}}\nreturn convert(replies, {decode})\n"
            )
        }
        "Value" | "Option<Value>" => {
            let none = if operation.result == "Value" { "" } else { " || reply == nil" };
            format!(
                "reply, err := {call}\nif err != nil{none} {{\nreturn {zero}, err\n}}\nreturn {decoded}\n"
            )
        }
        _ => format!("return {call}\n"),
    }
}

/// What puts a transaction together, and does it.
fn txn(out: &mut String, surface: &Surface) -> Result<(), String> {
    let docs = documentation("Txn is", &surface.object("Txn")?.docs.replace("`commit`", "[Txn.Commit]"));
    let done =
        surface.operations().map(|(_, it)| it).find(|it| it.id == "map.txn").ok_or("nothing does a txn")?;
    let _ = writeln!(
        out,
        "\n{docs}type Txn struct {{\non *handle\n\
         parts [3]list // conditions, and the operations of the two branches\nbranch int\n}}\n\n\
         // Txn begins a transaction.\nfunc (m *Map) Txn() *Txn {{ return &Txn{{on: m.reads.handle, branch: 1}} }}\n\n\
         {}func (t *Txn) Commit(ctx context.Context) ({}, error) {{\n\
         return do(ctx, t.on, {:?}, read{}, t.parts[0], t.parts[1], t.parts[2])\n}}",
        documentation("Commit", &done.docs),
        done.result,
        done.id,
        done.result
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
    let _ = writeln!(
        out,
        "\n{}func (t *Txn) {name}({}) *Txn {{\nreturn t.add({:?}, key{sends})\n}}",
        documentation(&name, &part.docs),
        given.takes.join(", "),
        part.function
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
            // It sends itself, behind the others.
            "Step" => return self.takes.push("step *Step".to_owned()),
            "Asker" => ("Item[T]".to_owned(), format!("listed({name}.Headers)")),
            "Message" => {
                self.encoded(name, &format!("s.pack({name})"), zero);
                return self.takes.push(format!("{name} []Message[T]"));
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
        let _ = writeln!(self.body, "{made}, err := {encode}\nif err != nil {{\nreturn {first}err\n}}");
        self.sends.push(made);
    }

    fn options(&mut self, surface: &Surface, operation: &Operation) -> Result<(), String> {
        let name = operation.options.as_deref().unwrap_or_default();
        if options::STRUCTS.contains(&name) {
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
                return Err(format!("Go has no form for {name}: teach tools/apigen/src/go/options.rs"));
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
    let _ = writeln!(
        out,
        "\n{docs}func ({receiver}) {name}(ctx context.Context, {takes}) (*{result}[T], error) {{\n\
         read := func(a *answer) *{result}[T] {{ return &{result}[T]{{coded[T]{{newHandle(a.handle(), {called}), {on}.codec}}}} }}\n\
         return do(ctx, {on}.handle, {id:?}, read, {sends})\n}}"
    );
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
    let _ = writeln!(
        out,
        "\n{docs}func ({receiver}) {name}(ctx context.Context, handlers map[string]{handler}[T], {takes}) (*Worker, error) {{\n\
         return {on}.work(ctx, {id:?}, {handlers}, {sends})\n}}"
    );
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
    for part in surface.records.get("Position").into_iter().flat_map(|record| &record.fields.0) {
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
    // What is read here needs no error, unless a codec reads it or a name may be none.
    let fails =
        operation.waits || ["Value", "Option<Value>", "Task"].contains(&result) || UNCODED.contains(&result);
    let form = |returned: &str, read: &str, zero: &str| {
        let returned = if fails { format!("({returned}, error)") } else { returned.to_owned() };
        Some((returned, read.to_owned(), zero.to_owned()))
    };
    if let Some(kind) = typed(inside(result, "Option").unwrap_or(result)) {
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
        "Option<Value>" if LOOKUPS.contains(&&*operation.id) => {
            form("T, bool", "readReply", "*new(T), false")
        }
        "Value" | "Option<Value>" => form("T", "readReply", "*new(T)"),
        "Option<Duration>" => {
            Some(("(time.Duration, bool)".to_owned(), "maybe((*answer).duration)".to_owned(), String::new()))
        }
        "Timestamp" => form("time.Time", "(*answer).time", "time.Time{}"),
        object if UNCODED.contains(&object) => {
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
