//! The functions of the package: operations that need no object, and open one.

use super::form::Form;
use super::{default, listed, named};
use crate::surface::Operation;
use crate::template::render;

/// The whole file.
pub(super) fn functions(io: Form<'_>) -> String {
    let (surface, mut out) = (io.surface, render!("python/functions.py#head", io));
    for operation in surface.entry_points() {
        let Operation { function, id, result, .. } = operation;
        let fields = surface.each(surface.options(operation));
        let docs = io.text(operation, &render!("python/docs.md#uses", io), &fields, "    ");
        let (takes, options) = (named(surface, &fields, default).join(", "), listed(&fields));
        out += &if surface.item_of(result).is_some() {
            let overloaded = named(surface, &fields, |_| " = ...").join(", ");
            render!("python/functions.py#merge", io, function, result, takes, overloaded, docs, options)
        } else {
            let scoped = surface.marks(result).has("scoped");
            render!("python/functions.py#by_url", io, function, id, result, takes, docs, options, scoped)
        };
    }
    out
}
