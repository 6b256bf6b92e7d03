//! The classes of objects: their heads, their protocols, and the two files that have them.

use minijinja::Value;

use super::form::Form;
use super::{calls, docstring, feeds, stubs};
use crate::classes::{self, Class, Role};
use crate::composites;
use crate::surface::{Operation, Surface, snake};
use crate::template::render;

/// The file of the classes that both forms share.
pub(super) fn local(io: Form<'_>) -> Result<String, String> {
    let classes = classes::all(io.surface).into_iter().filter(is_local);
    let classes = classes.map(|it| class(io, &it)).collect::<Result<String, _>>()?;
    Ok(render!("python/local.py", io, classes, records = records(io.surface)))
}

/// The file of the other classes.
pub(super) fn objects(io: Form<'_>) -> Result<String, String> {
    let (local, own): (Vec<_>, Vec<_>) = classes::all(io.surface).into_iter().partition(is_local);
    let local: Value = local.iter().filter(|it| !is_extended(it)).map(|it| it.name).collect();
    let classes = own.iter().map(|it| class(io, it)).collect::<Result<String, _>>()?;
    let delivered = own.iter().filter(|it| io.is_sync && it.role == Role::Delivery);
    let delivery =
        delivered.map(|it| stubs::one(io.surface, io.root, it.name)).collect::<Result<String, _>>()?;
    let (feeds, records) = (feeds::feeds(io), records(io.surface));
    Ok(render!("python/objects.py", io, classes, local, delivery, feeds, records))
}

/// The names that `records` defines.
fn records(surface: &Surface) -> Vec<String> {
    let tagged = surface.tagged.keys().flat_map(|name| [name.clone(), snake(name)]);
    surface.records.keys().cloned().chain(tagged).collect()
}

fn is_local(class: &Class<'_>) -> bool {
    class.object.parts.is_empty() && class.object.methods().all(|operation| operation.local)
}

/// Whether it has only the calls, which a class with more members inherits.
fn is_extended(class: &Class<'_>) -> bool {
    class.role != Role::Object || class.object.marks.has("extended")
}

/// The word that chooses its base and its attributes in the template.
fn kind(surface: &Surface, Class { object, role, .. }: &Class<'_>) -> &'static str {
    match role {
        Role::Scope => "scope",
        Role::Delivery => "delivery",
        _ if object.marks.has("extended") && object.marks.has("uncoded") => "uncoded mixin",
        _ if object.marks.has("extended") && surface.is_named(object) => "named mixin",
        _ if object.marks.has("extended") => "mixin",
        _ if object.marks.has("calls_handlers") => "handled",
        _ if object.marks.has("uncoded") => "uncoded",
        _ if !object.parts.is_empty() => "builder",
        _ => "held",
    }
}

fn head(io: Form<'_>, class: &Class<'_>) -> String {
    let Class { name, object, .. } = *class;
    let (name, about) = match render!("python/docs.md#about", io, name).trim() {
        _ if is_extended(class) => (format!("{name}Calls"), format!("The calls of a `{name}`.")),
        "" => (name.to_owned(), object.docs.clone()),
        about => (name.to_owned(), about.to_owned()),
    };
    let about = [vec![about], object.blocks.clone()].concat().join("\n\n");
    let docs = docstring(&about, &[], io.example(&object.word).as_deref(), "    ");
    let has_jobs = io.surface.operations().any(|(_, it)| it.result == name && it.handler_argument() == "Job");
    render!(
        "python/classes.py#head",
        io,
        name,
        docs,
        has_jobs,
        word = object.word,
        kind = kind(io.surface, class)
    )
}

fn class(io: Form<'_>, class: &Class<'_>) -> Result<String, String> {
    let (Class { name, object, .. }, mut out) = (class, head(io, class));
    calls::calls(&mut out, io, class)?;
    if class.has_txn() {
        out += &render!("python/classes.py#txn");
    }
    for name in composites::loops(object) {
        out += &render!(&format!("python/composites.py#{name}"), io);
    }
    for composite in composites::of(object) {
        // Only this one passes on the options of its basis.
        let passes_options = |it: &&Operation| {
            composite.name == "execute_reconciled" && it.marks.get("basis_of") == Some(composite.name)
        };
        let basis = object.operations.iter().find(passes_options);
        let options = basis.map(|it| io.surface.each(io.surface.options(it))).unwrap_or_default();
        let docs = docstring(composite.docs, &options, None, "        ");
        out += &render!(&format!("python/composites.py#{}", composite.name), io, docs);
    }
    let mut shown = object.marks.list("shown_by");
    if io.surface.is_named(object) {
        out += &render!("python/classes.py#named", word = object.word);
        shown.insert(0, "name");
    }
    if !is_extended(class) && !shown.is_empty() {
        out += &render!("python/classes.py#repr", io, name, shown = Value::from_iter(shown));
    }
    if class.closes() {
        out += &render!("python/classes.py#block", io, ending = object.ending());
    }
    Ok(out)
}
