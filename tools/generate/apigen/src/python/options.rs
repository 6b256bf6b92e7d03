//! Options as typed dictionaries, for code that keeps them or passes them on.

use super::{docstring, meaning, named};
use crate::surface::Surface;
use crate::template::render;

/// The whole file.
pub(super) fn options(surface: &Surface) -> String {
    let mut out = render!("python/options.py#head");
    for (name, options) in surface.options.iter().filter(|(name, _)| surface.marks(name).has("reusable")) {
        let docs = match surface.operations().find(|(_, it)| it.options.as_ref() == Some(name)) {
            Some((Some(object), operation)) => {
                format!("The options of `{}.{}`.", object.name, operation.function)
            }
            _ => options.docs.clone(),
        };
        let options = surface.each(&options.fields);
        let documented =
            |(field, option)| format!("{field}\n    {}", docstring(&meaning(option), &[], None, "    "));
        let declared = named(surface, &options, |_| "");
        let fields: Vec<String> = declared.into_iter().zip(options).map(documented).collect();
        out += &render!("python/options.py#dictionary", name, docs, fields);
    }
    out
}
