//! Kinds of tasks with their own types: the pool's operations that add a task, with the kind filled in.

use std::fmt::Write as _;
use std::path::Path;

use super::{Node, comment, named, written};
use crate::docs::camel;
use crate::surface::{Object, Surface};
use crate::template::render;

const ABOUT: &str = "A kind of task with the types of its payload and its result. Define it once, and use it where tasks are added and where they \
    run. The types are for the compiler: values go through the codec of the pool, unless the kind has codecs of its own.";

/// The file, without its head.
pub(super) fn kinds(words: &Node, surface: &Surface, root: &Path) -> String {
    let example = std::fs::read_to_string(root.join("docs/examples/task_kind.ts")).ok();
    let mut out = render!("node/kinds.ts#class", docs = comment(words, "", ABOUT, example.as_deref()));
    for operation in surface.objects.iter().flat_map(Object::adding_tasks) {
        let (mut takes, mut sends) = (String::new(), String::new());
        for (name, kind) in &operation.arguments[1..] {
            let typed = match name.as_str() {
                "payload" => "P".to_owned(),
                _ if kind.is_value() => "unknown".to_owned(),
                _ => written(surface, kind),
            };
            let _ = write!(takes, "{}: {typed}, ", named(name, kind));
            let _ = write!(sends, "{}, ", named(name, kind));
        }
        let (name, options) = (camel(&operation.function), operation.options.as_deref().unwrap_or_default());
        out += &render!("node/kinds.ts#method", name, takes, options, sends);
    }
    out + "}\n"
}
