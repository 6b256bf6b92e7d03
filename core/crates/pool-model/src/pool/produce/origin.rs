//! The link from a task to the one that it comes from. It follows the encoded spec, where earlier releases keep and ignore it.

use bytes::Bytes;
use smol_str::SmolStr;

use crate::pool::TaskId;
use crate::pool::records::{InBatch, Spec, Task};
use crate::pool::task::{Options, TokenSeed};
use crate::pool::wire::{Wire, codes, structs};

/// In the id of a task of `on_dead`, it is between the id of the dead letter and the stamp of its death.
pub const DEAD_LETTER_INFIX: &str = "@dead-";

/// In place of an origin, before the seed of a task that has none. It is the code of no [`Relation`].
pub const NO_ORIGIN: u8 = u8::MAX;

/// What a task is to the one that it comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Relation {
    /// A child that ends with its parent.
    #[default]
    Child,
    /// A child that outlives its parent.
    Detached,
    /// It was added for a dead letter.
    OnDead,
}

codes!(Relation { Child, Detached, OnDead });

structs! {
    /// Where a task comes from.
    pub struct Origin {
        /// What it is to that task.
        pub relation: Relation,
        /// That task.
        pub id: TaskId,
    }

    /// What follows the deaths of a kind.
    pub struct OnDead {
        /// The stamp from which on deaths count.
        pub since: u64,
        /// The kind of the tasks that are added.
        pub kind: SmolStr,
    }

    /// A dead letter as it was at its death. It may be resumed or deleted before its task of `on_dead` runs.
    pub struct DeadLetter {
        /// Its encoded head.
        pub head: Bytes,
        /// The error of its last failure.
        pub error: Bytes,
    }
}

impl Task {
    /// Where it comes from, unless a program or a schedule has added it.
    #[must_use]
    pub fn origin(&self) -> Option<Origin> {
        Origin::read(&mut self.behind_spec()?)
    }

    /// The seed from the task that has added it.
    #[must_use]
    pub fn token_seed(&self) -> Option<TokenSeed> {
        let mut rest = self.behind_spec()?;
        if rest.first() == Some(&NO_ORIGIN) {
            u8::read(&mut rest)?;
        } else {
            Origin::read(&mut rest)?;
        }
        TokenSeed::read(&mut rest)
    }

    fn behind_spec(&self) -> Option<Bytes> {
        // The tasks of a batch have its fingerprint in that place.
        if self.spec.batch != InBatch::No {
            return None;
        }
        let mut rest = self.head.spec.clone();
        Spec::read(&mut rest)?;
        Some(rest)
    }

    /// The options and the payload in its body. Of the options of a dead letter, its task of `on_dead` has only the headers.
    #[must_use]
    pub fn input(&self, body: &Bytes) -> Option<(Options, Bytes)> {
        let (mut options, payload) = Options::of_body(body)?;
        if self.dead_letter().is_some() {
            options = Options { headers: options.headers, ..Options::default() };
        }
        Some((options, payload))
    }

    /// The id of the dead letter for which it was added.
    #[must_use]
    pub fn dead_letter(&self) -> Option<TaskId> {
        // Each start asks this, and the id is cheaper to check than the spec.
        let origin = self.id.contains(DEAD_LETTER_INFIX).then(|| self.origin())??;
        (origin.relation == Relation::OnDead).then_some(origin.id)
    }
}
