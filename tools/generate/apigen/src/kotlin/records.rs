//! Kotlin's records, enums and exceptions.

use minijinja::{Value, context};

use super::interface::{Field, Interface, Record};
use super::kind::Kind;
use super::{docs, each};
use crate::docs::camel;
use crate::surface::snake;
use crate::template::render;

/// The choice whose words are the classes of exceptions.
const ERROR_KIND: &str = "ErrorKind";

pub(super) fn records(all: &Interface<'_>) -> String {
    let choices = each(&all.surface.choices, |(name, choice)| {
        let words = each(
            &choice.words,
            |(word, about)| context! { name => word.clone(), word => snake(word), docs => docs(about) },
        );
        context! { name => name.clone(), docs => docs(&choice.docs), words, is_error => name == ERROR_KIND }
    });
    let tagged = each(&all.tagged, |(name, forms)| {
        context! { name => *name, docs => docs(&all.surface.tagged[*name].docs), forms => each(forms, |form| record(all, form)) }
    });
    render!("kotlin/Records.kt", records = each(&all.records, |it| record(all, it)), tagged, choices)
}

fn record(all: &Interface<'_>, record: &Record) -> Value {
    let more = all.surface.object(&record.name).into_iter().flat_map(|event| &event.more);
    context! {
        name => record.name.clone(),
        docs => docs(&record.docs),
        is_coded => all.has_values(record),
        word => snake(&record.name),
        is_event => all.is_event(&record.name),
        is_text => all.surface.marks(&record.name).has("text"),
        is_item => all.surface.records.get(&record.name).is_some_and(|it| it.kind.is_some()),
        payloads => each(more.filter(|it| it.kind == "Bytes"), |it| context! { name => camel(&it.name), docs => docs(&it.docs) }),
        fields => fields(all, record),
    }
}

/// The fields of a record, each read from its place in the list `raw`.
pub(super) fn fields(all: &Interface<'_>, record: &Record) -> Vec<Value> {
    each(record.fields.iter().enumerate(), |(index, it)| field(all, it, &format!("raw[{index}]")))
}

fn field(all: &Interface<'_>, field: &Field, raw: &str) -> Value {
    context! {
        docs => docs(&field.docs),
        kind => all.result_type(&field.kind),
        lifted => all.lift(&field.kind, raw),
        is_coded => all.is_coded(&field.kind),
        is_shaped => *field.kind.innermost() == Kind::Shaped,
        name => camel(&field.name),
        raw,
    }
}
