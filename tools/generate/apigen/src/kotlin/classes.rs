//! Kotlin's classes and their methods.

use minijinja::{Value, context};

use super::interface::{Call, Field, Interface};
use super::kind::Kind;
use super::types::{default, lower, parameter_name};
use super::{docs, docs_with, each};
use crate::docs::camel;
use crate::surface::Object;
use crate::template::render;

const TICKET: Kind = Kind::Written("Ticket");

/// The operation whose arguments are those of a `Message`.
const PUBLISH: &str = "stream.publish";

pub(super) fn classes(all: &Interface<'_>) -> Result<String, String> {
    let is_public = |calls: &[Call<'_>]| calls.iter().any(|call| call.operation.public);
    let publish = all.calls().find(|call| call.operation.id == PUBLISH);
    let batch = all.calls().find(|call| takes(call, &Kind::Written("Message")));
    let (publish, batch) = publish.zip(batch).ok_or("no operation publishes messages")?;
    // A batch has the conditions, and its messages have all other options.
    let mut message = publish.parameters.clone();
    message.retain(|it| batch.parameters.iter().all(|shared| shared.name != it.name));
    for field in &mut message {
        match field.name.as_str() {
            "topic" => field.docs = "The topic that it is published to.".to_owned(),
            "payload" => field.docs = "Its value, which the codec of the stream encodes.".to_owned(),
            _ => {}
        }
    }
    let txn =
        all.surface.objects.iter().find(|object| !object.parts.is_empty()).ok_or("no object has parts")?;
    let functions =
        all.functions.iter().filter(|it| it.operation.public && !takes(it, &Kind::Written("Step")));
    let ack = all.calls().find(|call| takes(call, &Kind::Written("Tickets")));
    let ack = ack.ok_or("no operation takes tickets")?.operation;
    let method = |call| method(all, None, call);
    Ok(render!(
        "kotlin/Classes.kt",
        functions = each(functions, method),
        classes = each(all.objects.iter().filter(|(_, calls)| is_public(calls)), |(it, calls)| class(
            all, it, calls
        )),
        answers = each(all.calls().filter(|call| call.operation.public && takes(call, &TICKET)), method),
        ack = context! { id => ack.id.clone(), docs => docs(ack.docs_for_one()) },
        txn = docs(&txn.docs.replace("`commit`", "its block has ended")),
        parts = each(&all.parts, method),
        conditions = each(&all.conditions, method),
        message = constructor(all, "An event to be published in a batch or a step.", &message),
        publish = method(publish),
        defaults = constructor(all, &all.defaults.docs, &all.defaults.fields),
    ))
}

fn takes(call: &Call<'_>, kind: &Kind) -> bool {
    call.parameters.iter().any(|parameter| parameter.kind.innermost() == kind)
}

fn constructor(all: &Interface<'_>, about: &str, fields: &[Field]) -> Value {
    context! { docs => docs(about), parameters => each(fields, |field| parameter(all, field, false)) }
}

fn class(all: &Interface<'_>, object: &Object, calls: &[Call<'_>]) -> Value {
    let this = Kind::Object(object.name.clone());
    let item =
        calls.iter().find(|call| call.operation.function == "next").map(|next| next.result.innermost());
    // `Feed` has the `next` of all feeds, and the loop of handlers calls the hidden operations of their object.
    let is_method = |call: &&Call<'_>| {
        let is_loop = !call.operation.public && object.marks.has("calls_handlers");
        call.operation.function != "next" && !is_loop && !takes(call, &TICKET)
    };
    context! {
        name => super::class(all.surface, &object.name),
        docs => docs(&[std::slice::from_ref(&object.docs), &object.blocks].concat().join("\n\n")),
        is_coded => all.is_coded(&this),
        is_named => all.calls().any(|call| call.result == this && call.operation.opens()),
        is_base => all.surface.heir(object).is_some(),
        base => object.marks.get("extends").map(|base| super::class(all.surface, base)).unwrap_or_default(),
        item => item.map(|item| all.kotlin_type(item)).unwrap_or_default(),
        delivers => object.marks.has("delivers"),
        merges => item == Some(&Kind::Written("Merged")),
        ending => if object.has("close") { object.ending() } else { "" },
        shown_by => each(object.marks.list("shown_by"), |it| camel(it).into()),
        methods => each(calls.iter().filter(is_method), |call| method(all, Some(object), call)),
    }
}

/// A parameter. One without a type is not in the signature: the method knows its value.
fn parameter(all: &Interface<'_>, field: &Field, has_handlers: bool) -> Value {
    let name = parameter_name(field);
    let (kind, lowered) = match (name.as_str(), &field.kind, field.kind.innermost()) {
        ("codec", ..) => ("Codec<T>".to_owned(), "codec.name".to_owned()),
        ("untold", ..) => (String::new(), "buffered".to_owned()),
        (_, Kind::Written("Origin"), _) => (String::new(), "currentOrigin()".to_owned()),
        (_, Kind::Written("Ticket"), _) => (String::new(), "ticket".to_owned()),
        (_, _, Kind::Written("Compare" | "Part")) => (String::new(), format!("txn.{name}")),
        (_, Kind::Many(_), _) if has_handlers && !field.is_option => {
            (String::new(), "table.names".to_owned())
        }
        (_, kind, Kind::Object(_)) => (all.kotlin_type(kind).replace("<T>", "<out T>"), lower(kind, &name)),
        (_, kind, _) => (all.kotlin_type(kind), lower(kind, &name)),
    };
    context! {
        word => field.name.clone(),
        docs => docs(&field.docs),
        is_option => field.is_option,
        default => default(field),
        name,
        kind,
        lowered,
    }
}

/// The shape of a method's body, which the template chooses by.
fn form(all: &Interface<'_>, object: Option<&Object>, call: &Call<'_>) -> &'static str {
    let operation = call.operation;
    let takes_list = call.parameters.first().is_some_and(|it| matches!(it.kind, Kind::Many(_)));
    let is_data = !matches!(call.result, Kind::Unit | Kind::Object(_));
    match object {
        _ if all.surface.calls_handlers(&operation.result) => {
            if takes_list {
                "work"
            } else {
                "serve"
            }
        }
        None if matches!(call.result, Kind::Object(_)) => {
            if takes_list {
                "merge"
            } else {
                "connect"
            }
        }
        Some(object) if ["close", object.ending()].contains(&operation.function.as_str()) => "close",
        Some(object) if object.waits_then_takes(operation) => "receive",
        _ if takes(call, &Kind::Written("Part")) => "txn",
        _ if is_data
            && operation.public
            && !operation.waits
            && call.parameters.iter().all(|it| it.name == "untold" || it.kind == TICKET) =>
        {
            "property"
        }
        _ => "call",
    }
}

fn method(all: &Interface<'_>, object: Option<&Object>, call: &Call<'_>) -> Value {
    let (operation, form) = (call.operation, form(all, object, call));
    let given = match () {
        () if operation.defines_commands() => "Command",
        () if operation.marks.has("middleware") => "PonosJob",
        () => "Invocation",
    };
    let text =
        all.records.iter().find(|it| it.name == operation.result && all.surface.marks(&it.name).has("text"));
    context! {
        name => camel(&operation.function),
        id => operation.id.clone(),
        word => operation.function.clone(),
        docs => docs_with(&operation.docs, &call.parameters),
        option_docs => docs_with("", &call.parameters),
        deprecated => docs(operation.deprecated.as_deref().unwrap_or_default()).join(" "),
        public => operation.public,
        waits => operation.waits,
        suspends => operation.marks.has("suspends"),
        on_object => operation.on_object,
        opens => operation.opens(),
        adds_task => object.is_some_and(|it| it.adding_tasks().any(|adding| adding.id == operation.id)),
        parameters => each(&call.parameters, |field| parameter(all, field, form == "work")),
        last => each(operation.marks.list("kotlin_last"), |it| camel(it).into()),
        result => all.result_type(&call.result),
        lifted => all.lift(&call.result, "answer"),
        properties => text.map(|it| super::records::fields(all, it)).unwrap_or_default(),
        form,
        given,
    }
}
