//! Methods that the core cannot offer across the border, because they are a loop or call a function of the program. An object gets one
//! if an operation is marked as its basis. Its code is the macro of its name in each language's template `composites`.

use crate::surface::Object;

/// A method with the same name and documentation in each language.
pub(crate) struct Composite {
    pub(crate) name: &'static str,
    /// Its documentation, in the form of the description.
    pub(crate) docs: &'static str,
}

/// The methods of an object.
pub(crate) fn of(object: &Object) -> impl Iterator<Item = &'static Composite> {
    METHODS.iter().filter(|composite| has(object, composite.name))
}

/// The loops over an object, which each language names and documents in its own way.
pub(crate) fn loops(object: &Object) -> impl Iterator<Item = &'static str> {
    LOOPS.into_iter().filter(|name| has(object, name))
}

/// The values that `basis_of` takes.
pub(crate) fn names() -> Vec<&'static str> {
    METHODS.iter().map(|composite| composite.name).chain(LOOPS).collect()
}

fn has(object: &Object, name: &str) -> bool {
    object.operations.iter().any(|operation| operation.marks.get("basis_of") == Some(name))
}

const LOOPS: [&str; 2] = ["pages", "messages"];

const METHODS: &[Composite] = &[
    Composite {
        name: "once",
        docs: "Calls a function and stores its result as a checkpoint. Each later run of the task gets the stored result, and does not call \
        it. The result may be empty.\n\n\
        *Errors*: those of the function. If the handler fails with one, the next attempt calls the function again. If it goes on, later \
        runs get a copy of the error, with its class, its text and its simple fields. `Invalid` if its result cannot be stored: then it is \
        not; `Suspended` and `Fenced` if this run is over: pass these on. *Consistency*: if the worker dies before the result is stored, the \
        function is called again: see `token_of`. A name that is used twice gives the first result, and a warning. *Cost*: one round trip, \
        which concurrent calls share; none if it is stored.",
    },
    Composite {
        name: "watch_progress",
        docs: "Yields the progress that its handler reports, until the task has ended: see `next_progress`.",
    },
    Composite {
        name: "watch_output",
        docs: "Yields the output of the task behind a cursor, or from the start, until the task has ended. At an item with `is_discard`, \
        drop the chunks from its `index` on.\n\n\
        *Errors*: as `next_output`.",
    },
    Composite {
        name: "execute_reconciled",
        docs: "Runs a command as `execute` does, and returns what a function makes of the results. The function gets at least one.\n\n\
        *Errors*: those of `execute`, and of the function. *Consistency*: as `execute`. *Cost*: as `execute`.",
    },
];
