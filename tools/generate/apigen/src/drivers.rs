//! What the scenarios know of each operation: it is called by its name, so a new one needs no line in their drivers.

use crate::names::Names;
use crate::surface::{Field, Operation, Surface, snake};
use crate::types::{Type, inside};

/// A table of all public operations and of the parts of transactions, `[name, type]` of each argument and option, and of
/// the fields of records and events; and what each operation is called in the languages. A type with brackets behind it stands for several.
pub(crate) fn table(surface: &Surface, names: &Names<'_>) -> String {
    let whole = surface.operations().map(|(_, operation)| operation).filter(|operation| operation.public);
    let parts = surface.objects.iter().flat_map(|object| object.parts.iter().chain(&object.conditions));
    let mut operations: Vec<String> =
        whole.chain(parts).map(|operation| self::operation(surface, operation)).collect();
    operations.sort();
    let records = surface.records.iter().map(|(name, record)| (name, &record.fields));
    let events = surface.objects.iter().filter(|object| object.fields.shown().next().is_some());
    let records = records.chain(events.map(|object| (&object.name, &object.fields))).map(|(name, fields)| {
        let fields = fields.shown().map(|field| pair(&field.name, &inner(&field.kind)));
        format!("    \"{name}\": [{}]", list(fields))
    });
    let mut records: Vec<String> = records.collect();
    for (name, union) in &surface.tagged {
        for (variant, form) in &union.variants {
            let fields = form.fields.shown().map(|field| pair(&field.name, &inner(&field.kind)));
            let fields = list(std::iter::once(pair("kind", "String")).chain(fields));
            records.push(format!("    \"{name}.{}\": [{fields}]", snake(variant)));
        }
    }
    let defaults = surface.options.get("KindOptions").into_iter().flat_map(|set| &set.fields);
    let defaults = list(defaults.map(|field| pair(&field.name, &written(&field.kind))));
    format!(
        "{{\n  \"kind_options\": [{defaults}],\n  \"operations\": {{\n{}\n  }},\n  \"records\": {{\n{}\n  }},\n  \"names\": {{\n{}\n  }}\n}}\n",
        operations.join(",\n"),
        records.join(",\n"),
        names.json()
    )
}

fn operation(surface: &Surface, operation: &Operation) -> String {
    let takes_struct = operation.options.as_deref().is_some_and(|name| crate::go::is_struct(surface, name));
    let fields = surface.each(surface.options(operation));
    format!(
        "    \"{}\": {{\"arguments\": [{}], \"options\": [{}], \"result\": \"{}\"{}}}",
        operation.id,
        list(operation.arguments.iter().map(|(name, kind)| pair(name, &written(kind)))),
        list(fields.into_iter().map(|Field { name, kind, .. }| pair(name, &written(kind)))),
        inner(&operation.result),
        if takes_struct { ", \"go_struct\": true" } else { "" }
    )
}

fn list(pairs: impl Iterator<Item = String>) -> String {
    pairs.collect::<Vec<_>>().join(", ")
}

fn pair(name: &str, kind: &str) -> String {
    format!("[\"{name}\", \"{kind}\"]")
}

pub(crate) fn written(kind: &Type) -> String {
    match kind {
        Type::Many(inner) => format!("{}[]", inner.name()),
        Type::Optional(inner) | Type::Needed(inner) => written(inner),
        Type::One(name) | Type::All(name) => name.clone(),
    }
}

/// The type of a result without what says that it may be missing, and without parameters.
fn inner(kind: &str) -> String {
    if let Some(one) = inside(kind, "Option") {
        return inner(one);
    }
    if let Some(each) = inside(kind, "Vec") {
        return format!("{}[]", inner(each));
    }
    kind.split('<').next().unwrap_or(kind).to_owned()
}
