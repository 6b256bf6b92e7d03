//! The classes that have the methods of objects. Most objects are one class; feeds and events have forms of their own.

use crate::surface::{Object, Operation, Surface};

/// The part of an object that a class has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Object,
    /// The operations of a `scoped` object that open others.
    Scope,
    /// The answers to an event that the object `delivers`.
    Delivery,
}

/// A class with generated methods.
pub(crate) struct Class<'a> {
    pub(crate) name: &'a str,
    pub(crate) object: &'a Object,
    pub(crate) role: Role,
}

/// All classes, in the order of the description.
pub(crate) fn all(surface: &Surface) -> Vec<Class<'_>> {
    let mut classes = Vec::new();
    for object in &surface.objects {
        if object.marks.has("scoped") {
            classes.push(Class { name: "Scope", object, role: Role::Scope });
        }
        if let Some(name) = object.marks.get("delivers") {
            classes.push(Class { name, object, role: Role::Delivery });
        }
        if object.item().is_none() && (object.methods().next().is_some() || !object.parts.is_empty()) {
            classes.push(Class { name: &object.name, object, role: Role::Object });
        }
    }
    classes
}

impl Class<'_> {
    /// The operations that are its methods in a language. A transaction is committed by its builder.
    pub(crate) fn methods(&self, language: &str) -> impl Iterator<Item = &Operation> {
        let own = self.object.methods().filter(|operation| match self.role {
            Role::Object => !(operation.opens() && self.object.marks.has("scoped")),
            Role::Scope => operation.opens(),
            Role::Delivery => operation.answers(),
        });
        own.filter(move |it| !it.marks.is_by_hand(language) && !it.marks.has("snapshot") && !it.takes("Part"))
    }

    /// Whether it begins transactions.
    pub(crate) fn has_txn(&self) -> bool {
        self.object.methods().any(|operation| operation.takes("Part"))
    }

    /// Whether the end of a block closes it.
    pub(crate) fn closes(&self) -> bool {
        self.role == Role::Object && self.object.methods().any(|it| it.function == "close" && it.waits)
    }
}
