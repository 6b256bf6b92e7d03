//! The scopes that one import fills. No step spans them, so all are staged first, and the one with the directories is committed last.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::parts::{self, Part};
use ponos_store::records::export::Page;

use super::scopes::{Scopes, Target};
use crate::ObjectInfo;

pub(super) struct Staging<'a> {
    engine: &'a dyn Scopes,
    /// The user's scope.
    pub(super) scope: &'a str,
    own: Box<dyn Target + 'a>,
    parts: BTreeMap<Part, Box<dyn Target + 'a>>,
}

impl<'a> Staging<'a> {
    pub(super) async fn begin(engine: &'a dyn Scopes, scope: &'a str) -> Result<Self> {
        Ok(Self { engine, scope, own: engine.begin_import(scope.to_owned()).await?, parts: BTreeMap::new() })
    }

    /// The import into a part, which begins with the first call; or else that into the user's scope.
    pub(super) async fn target(&mut self, part: Option<Part>) -> Result<&mut Box<dyn Target + 'a>> {
        let Some(part) = part else { return Ok(&mut self.own) };
        match self.parts.entry(part) {
            Entry::Occupied(begun) => Ok(begun.into_mut()),
            Entry::Vacant(vacant) => {
                parts::check(self.scope, part.count)?;
                let target = self.engine.begin_import(part.scope(self.scope)).await;
                Ok(vacant.insert(target.map_err(|error| explain(part, error))?))
            }
        }
    }

    pub(super) async fn stage(&mut self, part: Option<Part>, page: Page, ttl: u64) -> Result<()> {
        self.target(part).await?.stage(page, ttl).await.map_err(|error| match part {
            Some(part) => part.explain(error),
            None => error,
        })
    }

    /// Returns the objects of all scopes.
    pub(super) async fn commit(&self) -> Result<Vec<ObjectInfo>> {
        let mut in_parts = Vec::new();
        for (committed, (part, target)) in self.parts.iter().enumerate() {
            match target.commit().await {
                Ok(objects) => in_parts.extend(objects),
                Err(error) => {
                    let touched = committed + usize::from(error.maybe_applied());
                    return Err(self.undo(touched, explain(*part, error)).await);
                }
            }
        }
        match self.own.commit().await {
            Ok(objects) => Ok([objects, in_parts].concat()),
            // If the directories are there, programs may already use the parts.
            Err(error) if error.maybe_applied() => Err(error),
            Err(error) => Err(self.undo(self.parts.len(), error).await),
        }
    }

    /// Deletes the first `count` parts. Returns the error of the import, which names those that are left.
    async fn undo(&self, count: usize, error: Error) -> Error {
        let mut left = Vec::new();
        for (part, target) in self.parts.iter().take(count) {
            if target.undo().await.is_err() {
                left.push(part.to_string());
            }
        }
        if left.is_empty() {
            return error.with_maybe_applied(false);
        }
        error.with_note(&format!("{} could not be deleted again", left.join(", "))).with_maybe_applied(true)
    }

    pub(super) async fn discard(&self) {
        if let Err(error) = self.own.discard().await {
            self.note_leftovers(&error);
        }
        for target in self.parts.values() {
            if let Err(error) = target.discard().await {
                self.note_leftovers(&error);
            }
        }
    }

    fn note_leftovers(&self, error: &Error) {
        crate::log!(debug, scope = self.scope, %error, "what a failed import has staged is left to expire");
    }
}

fn explain(part: Part, error: Error) -> Error {
    if error.kind() != ErrorKind::Conflict {
        return part.explain(error);
    }
    Error::conflict(format!(
        "{part} is not empty: open its pools and streams with parts={} and destroy them, or import into another scope or prefix",
        part.count
    ))
}
