//! The two forms of the package: for asyncio, and `ponos.sync`, whose calls block. Each template is rendered once for each.

use std::path::Path;

use minijinja::{Value, context};

use super::docstring;
use crate::surface::{Field, Operation, Surface};

/// One form, and the sources of its code. Templates get it as `io`.
#[derive(Clone, Copy)]
pub(super) struct Form<'a> {
    pub(super) surface: &'a Surface,
    pub(super) root: &'a Path,
    pub(super) is_sync: bool,
}

impl From<Form<'_>> for Value {
    fn from(form: Form<'_>) -> Self {
        context! {
            sync => form.is_sync,
            async => form.pick("async ", ""),
            await => form.awaits(),
            // The parts of names such as `__aenter__` and `AsyncIterator`.
            a => form.pick("a", ""),
            Async => form.pick("Async", ""),
            package => form.pick("ponos", "ponos.sync"),
            // The import path of the package `ponos`, and that of the module that waits for answers.
            up => form.pick(".", ".."),
            runtime => form.pick(".runtime", "..blocking"),
            // The handle for operations without an object.
            root => form.pick("Handle()", "Handle(waits=True)"),
            sharers => form.pick("tasks, threads and event loops", "threads"),
            giving_up => form.pick("a time-out, a cancelled task", "by Ctrl-C, say"),
        }
    }
}

impl Form<'_> {
    pub(super) const fn pick(self, asyncio: &'static str, sync: &'static str) -> &'static str {
        if self.is_sync { sync } else { asyncio }
    }

    /// The prefix of a call that may wait.
    pub(super) const fn awaits(self) -> &'static str {
        self.pick("await ", "")
    }

    /// The docstring of a call, with its options and its example. `more` follows its first paragraph.
    pub(super) fn text(
        self,
        operation: &Operation,
        more: &str,
        options: &[&Field],
        indentation: &str,
    ) -> String {
        let mut docs = operation.docs.clone();
        docs.insert_str(docs.find("\n\n").unwrap_or(docs.len()), more);
        docstring(&docs, options, self.example(&operation.id).as_deref(), indentation)
    }

    /// The example `NAME.py`. One that uses the module `asyncio` has its other form in `NAME.sync.py`.
    pub(super) fn example(self, name: &str) -> Option<String> {
        let read =
            |suffix| std::fs::read_to_string(self.root.join(format!("docs/examples/{name}.{suffix}"))).ok();
        if self.is_sync { read("sync.py").or_else(|| Some(self.blocking(&read("py")?))) } else { read("py") }
    }

    /// An example without the keywords of asyncio, which takes its functions and steps from `ponos.sync`.
    fn blocking(self, example: &str) -> String {
        let is_own = |name: &str| {
            self.surface.entry_points().any(|it| it.function == name)
                || self.surface.object(name).is_ok_and(|it| it.operations.iter().any(|it| it.waits))
        };
        let mut out = String::new();
        let ends_word = |letter: char| !letter.is_alphanumeric() && letter != '_';
        for word in example.split_inclusive(ends_word) {
            if out.ends_with("ponos.") && is_own(word.trim_end_matches(ends_word)) {
                out.push_str("sync.");
            }
            out.push_str(match word {
                "async " | "await " => "",
                "anext(" => "next(",
                other => other,
            });
        }
        out
    }
}
