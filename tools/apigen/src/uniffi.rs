//! The generated part of `bindings-uniffi`: typed objects, records and errors over `submit`.

pub(crate) mod interface;
pub(crate) mod kind;

use std::path::Path;

use minijinja::{Value, context};

use crate::docs::camel;
use crate::surface::{Member, Object, snake};
use crate::template::render;
use interface::{Call, Field, Interface, Record, event_fields};

/// The choice whose words are the variants of the error.
pub(crate) const ERROR_KIND: &str = "ErrorKind";

/// The text of `generated.rs`.
pub(crate) fn generated(all: &Interface<'_>, root: &Path) -> Result<String, String> {
    let choices = all.surface.choices.iter().map(|(name, choice)| {
        let words = each(&choice.words, |(word, _)| context! { name => word.clone(), word => snake(word) });
        context! { name => name.clone(), words, is_error => name == ERROR_KIND }
    });
    let code = render!(
        "uniffi/generated.rs",
        functions = each(&all.functions, call),
        objects = each(
            &all.objects,
            |(object, calls)| context! { name => object.name.clone(), calls => each(calls, call) }
        ),
        parts = each(&all.parts, call),
        conditions = each(&all.conditions, call),
        defaults = record(&all.defaults),
        records = each(all.records.iter().filter(|it| !it.fields.is_empty()), record),
        tagged = each(&all.tagged, |(name, forms)| context! { name => *name, forms => each(forms, record) }),
        choices = choices.collect::<Vec<_>>(),
        events = each(all.surface.objects.iter().filter(|object| !object.fields.0.is_empty()), event),
    );
    crate::rust::formatted(&code, root)
}

/// A list for a template.
pub(crate) fn each<T>(items: impl IntoIterator<Item = T>, view: impl FnMut(T) -> Value) -> Vec<Value> {
    items.into_iter().map(view).collect()
}

fn field(field: &Field) -> Value {
    context! {
        name => field.name.clone(),
        kind => field.kind.rust(),
        is_option => field.is_option,
        has_default => field.has_default,
    }
}

fn record(record: &Record) -> Value {
    context! { name => record.name.clone(), word => snake(&record.name), fields => each(&record.fields, field) }
}

fn call(call: &Call<'_>) -> Value {
    let operation = call.operation;
    context! {
        id => operation.id.clone(),
        function => call.function(),
        word => operation.function.clone(),
        variant => camel(&format!("_{}", operation.function)),
        waits => operation.waits,
        on_object => operation.on_object,
        record => call.record().unwrap_or_default(),
        parameters => each(&call.parameters, field),
        result => call.result.rust(),
    }
}

/// An event, whose fields are methods.
fn event(event: &Object) -> Value {
    let fields = event_fields(event);
    let field = |member: &Member| {
        let shape = fields.shape_of(member).map(|shape| shape.name.clone()).unwrap_or_default();
        context! { name => member.name.clone(), kind => member.kind.clone(), shape }
    };
    context! { name => event.name.clone(), word => snake(&event.name), fields => each(fields.shown(), field) }
}
