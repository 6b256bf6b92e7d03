//! Kinds of tasks with their own types: the pool's operations that add a task, with the kind filled in.

use std::fmt::Write as _;

use super::{options, pascal, written};
use crate::docs::camel;
use crate::surface::{Object, Surface};
use crate::template::render;

/// Writes the methods of `TaskKind`.
pub(super) fn kinds(out: &mut String, surface: &Surface) -> Result<(), String> {
    for operation in surface.objects.iter().flat_map(Object::adding_tasks) {
        let (mut takes, mut sends) = (String::new(), String::new());
        for (name, kind) in &operation.arguments[1..] {
            let typed = match name.as_str() {
                "payload" => "P",
                _ if kind.is_value() => "any",
                _ => written(kind),
            };
            let _ = write!(takes, "{} {typed}, ", camel(name));
            let _ = write!(sends, "{}, ", camel(name));
        }
        let options = operation.options.as_deref().and_then(|name| options::taken_by(surface, name));
        let options = options.ok_or_else(|| format!("{}: a task without options", operation.place))?;
        let name = pascal(&operation.function);
        *out += &render!("go/kinds.go#method", name, takes, options, sends);
    }
    Ok(())
}
