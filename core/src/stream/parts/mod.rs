//! Streams with parts: several ordinary streams behind one handle.
//!
//! This layer chooses the part of a call, or asks all parts and adds up their answers. Each part keeps all rules of a stream by itself.
//! Guarantees: a key is always in the same part. A call that needs a missing part fails and names it; other calls do not wait for it.

mod agreement;
mod dead_letters;
mod deletions;
mod directory;
mod edit;
mod groups;
mod identity;
mod info;
mod lazy_link;
mod merging;
mod opening;
mod pages;
mod presence;
mod publish;
mod reader;
mod serving;
mod set;
mod sink;
mod starts;
mod strays;

pub(crate) use directory::DirectoryLink;
pub(super) use merging::MergedParts;
pub(crate) use opening::Opened;
pub(super) use reader::PartedReader;
pub(super) use serving::PartedServing;
pub(super) use set::PartSet;
pub(super) use sink::PartedSink;

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::stream::bookmark;
use ponos_model::stream::record::EventId;

use super::Stream;
use crate::parts::unless_missing;

/// The parts of one handle: a handle of each, which ends with it.
pub(super) struct Parted {
    pub(super) set: Arc<PartSet>,
    pub(super) streams: Vec<Stream>,
}

impl Parted {
    /// Runs a call on all parts at once.
    async fn each<'a, T, F>(&'a self, call: impl Fn(&'a Stream) -> F) -> Vec<Result<T>>
    where
        F: Future<Output = Result<T>>,
    {
        let outcomes = join_all(self.streams.iter().map(call)).await;
        let explained =
            |(outcome, part): (Result<T>, &Stream)| outcome.map_err(|error| part.shared.explain(error));
        outcomes.into_iter().zip(&self.streams).map(explained).collect()
    }

    /// The answers of all parts, or the first error.
    async fn read_all<'a, T, F>(&'a self, call: impl Fn(&'a Stream) -> F) -> Result<Vec<T>>
    where
        F: Future<Output = Result<T>>,
    {
        self.each(call).await.into_iter().collect()
    }

    /// The same for a change, which other parts may have made although one has failed.
    async fn change_all<'a, T, F>(&'a self, call: impl Fn(&'a Stream) -> F) -> Result<Vec<T>>
    where
        F: Future<Output = Result<T>>,
    {
        self.set.check_current()?;
        let outcomes = self.each(call).await;
        let maybe_applied =
            outcomes.iter().any(|outcome| outcome.as_ref().err().is_none_or(Error::maybe_applied));
        outcomes.into_iter().collect::<Result<_>>().map_err(|error| error.with_maybe_applied(maybe_applied))
    }

    /// The part of an event, and its id there. `None` if the id is of no part.
    fn locate(&self, id: EventId) -> Result<Option<(&Stream, EventId)>> {
        if bookmark::is_total(id) {
            return Err(Error::invalid(format!(
                "{id} counts the events of all parts, and is not the id of one"
            )));
        }
        Ok(bookmark::split_id(id).and_then(|(index, id)| Some((self.streams.get(index)?, id))))
    }
}

/// The error for what cannot hold across parts.
fn refusal(what: &str, reason: &str) -> Error {
    Error::invalid(format!("a stream with parts has no {what}, because {reason}"))
}

/// The error for a step that publishes to a stream with parts, or acknowledges one of its events.
pub(super) fn no_steps() -> Error {
    refusal(
        "atomic steps",
        "each part is in a scope of its own: write first, and make the write safe to repeat",
    )
}

/// The answers of the parts that can be reached. It fails if none can.
fn reachable<T>(outcomes: Vec<Result<T>>) -> Result<Vec<Option<T>>> {
    let has_answer = outcomes.iter().any(Result::is_ok);
    let tolerate = |outcome: Result<T>| {
        if !has_answer {
            return outcome.map(Some);
        }
        if let Some(error) = outcome.as_ref().err().filter(|error| error.is_outage()) {
            tracing::warn!(%error, "a stream goes on with its other parts until this one is back");
        }
        unless_missing(outcome)
    };
    outcomes.into_iter().map(tolerate).collect()
}

/// The pause before a missing part is tried again.
const RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Repeats a call on a part until that is back.
async fn when_back<T, F: Future<Output = Result<T>>>(call: impl Fn() -> F) -> Result<T> {
    loop {
        match call().await {
            Err(error) if error.passes() => time::sleep(time::jitter(RETRY_PAUSE)).await,
            outcome => return outcome,
        }
    }
}
