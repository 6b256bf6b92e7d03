//! The functions of the package: operations that need no object, and open one.

use std::path::Path;

use super::Node;
use super::calls::docs;
use crate::docs::camel;
use crate::surface::{Operation, Surface};
use crate::template::render;

/// The file, without its head.
pub(super) fn functions(words: &Node, surface: &Surface, root: &Path) -> String {
    let mut out = String::new();
    for operation in surface.entry_points() {
        if surface.item_of(&operation.result).is_some() {
            merge(&mut out, words, operation, root);
            continue;
        }
        let Operation { function, id, result, .. } = operation;
        // A client tells the kind of its engine.
        let url = if surface.marks(result).has("scoped") { ", url" } else { "" };
        out += &render!(
            "node/functions.ts#by_url",
            docs = docs(words, operation, root),
            function = camel(function),
            options = operation.options.as_deref().unwrap_or_default(),
            result,
            id,
            url
        );
    }
    out
}

/// What reads several streams as one, each with its codec.
fn merge(out: &mut String, words: &Node, merge: &Operation, root: &Path) {
    *out += &render!("node/functions.ts#merge", docs = docs(words, merge, root), id = merge.id);
}
