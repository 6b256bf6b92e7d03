//! Kotlin's records, enums and exceptions.

use minijinja::{Value, context};

use super::docs;
use crate::docs::camel;
use crate::surface::snake;
use crate::template::render;
use crate::uniffi::interface::{Field, Interface, Record};
use crate::uniffi::kind::Kind;
use crate::uniffi::{ERROR_KIND, each};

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
        is_text => all.surface.marks(&record.name).has("text"),
        is_item => all.surface.records.get(&record.name).is_some_and(|it| it.kind.is_some()),
        payloads => each(more.filter(|it| it.kind == "Bytes"), |it| context! { name => camel(&it.name), docs => docs(&it.docs) }),
        fields => each(&record.fields, |it| field(all, it)),
    }
}

pub(super) fn field(all: &Interface<'_>, field: &Field) -> Value {
    let name = camel(&field.name);
    context! {
        docs => docs(&field.docs),
        kind => all.result_type(&field.kind),
        lifted => all.lift(&field.kind, &format!("raw.{name}")),
        is_coded => all.is_coded(&field.kind),
        is_shaped => *field.kind.innermost() == Kind::Shaped,
        name,
    }
}
