//! What makes each option of Go, by the name and type that the description gives it: Go finds functions by no name at run time,
//! and the driver of the scenarios needs them so.

use std::collections::BTreeMap;
use std::process::Command;

use super::options::{function_name, is_bound, own_name, taken_by};
use super::written;
use crate::drivers;
use crate::format::through;
use crate::surface::{Field, Surface, snake};
use crate::template::render;

/// The whole file.
pub(crate) fn driver(surface: &Surface) -> Result<String, String> {
    let taken = surface.options.iter().filter(|(set, _)| taken_by(surface, set).is_some());
    let fields = taken.flat_map(|(_, options)| surface.each(&options.fields));
    let fields = fields.filter(|field| !field.kind.is_one("Start"));
    let mut functions: BTreeMap<String, String> =
        fields.map(|field| function(surface, field, &function_name(surface, &field.name))).collect();
    for (set, options) in &surface.options {
        let Some(option_type) = taken_by(surface, set) else { continue };
        for field in surface.each(&options.fields) {
            let own = own_name(surface, field);
            if own != function_name(surface, &field.name) {
                let (option, made) = function(surface, field, &own);
                functions.insert(format!("{option} of {option_type}"), made);
            }
        }
    }
    for when in surface.objects.iter().flat_map(|object| &object.conditions) {
        let fields = surface.options(when).iter();
        functions.extend(
            fields.map(|field| {
                function(surface, field, &function_name(surface, &format!("if_{}", field.name)))
            }),
        );
    }
    functions.extend(surface.starts.variants.iter().map(|(name, _)| {
        let made = match name.as_str() {
            "Time" => "func(ms int64) ponos.Choice { return ponos.FromTime(time.UnixMilli(ms)) }".to_owned(),
            _ => format!("ponos.From{name}"),
        };
        (format!("from {}", snake(name)), made)
    }));
    let rows: String = functions.iter().map(|(name, made)| format!("{name:?}: {made},\n")).collect();
    let text = render!("go/driver.go#file", rows);
    through(Command::new("gofmt"), &text)
}

/// An option, and the function of this name that makes it.
fn function(surface: &Surface, field: &Field, called: &str) -> (String, String) {
    let Field { name, kind, .. } = field;
    let named = (format!("{name} {}", drivers::written(kind)), format!("ponos.{called}"));
    match kind.name() {
        // That of the object that opens it; what is opened has a codec.
        _ if field.is_scope() => ("codec String".to_owned(), "ponos.CodecNamed".to_owned()),
        // Of events and tasks alike.
        "Headers" => {
            let made = "func(name string, value []byte) ponos.Place { return ponos.Header(name, value).(ponos.Place) }";
            (named.0, made.to_owned())
        }
        _ if is_bound(surface, name) => (named.0, format!("{}[{}]", named.1, written(kind))),
        _ => named,
    }
}
