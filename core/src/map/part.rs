//! A map's part in a step over several objects of a scope.

use ponos_base::rt::Pass;
use ponos_base::time::Instant;
use ponos_engine::step::Home;
use ponos_engine::{MapId, Request, Verdict};
use ponos_model::error::{Error, Result};
use ponos_model::map::op::Refusal;
use ponos_model::map::txn::Write;
use ponos_model::map::value::Position;

use super::Map;
use super::shared::refused;
use super::write::TxnBuilder;

/// What is to be written to one map, checked.
pub(crate) struct Part {
    map: Map,
    request: Request,
}

impl std::fmt::Debug for Part {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Part({:?})", self.request.write)
    }
}

impl TxnBuilder {
    /// Makes it a part of a step: what it says is done if the conditions of all parts hold.
    pub(crate) fn part(self) -> Result<Part> {
        let (map, txn) = self.checked()?;
        if !txn.otherwise.is_empty() {
            return Err(Error::invalid("a step is done or not: a part of it has no otherwise()"));
        }
        let request = Request { id: map.shared.next_id(), write: Write::Txn(txn), retry_after: None };
        Ok(Part { map, request })
    }
}

impl Part {
    /// Which map.
    pub(crate) fn id(&self) -> &MapId {
        &self.map.shared.id
    }

    /// Where it is.
    pub(crate) fn home(&self) -> Home {
        let shared = &self.map.shared;
        Home { engine: shared.engine.clone(), scope: shared.id.scope.clone(), timeout: shared.timeout }
    }

    /// Keeps the map open until the step is done, unless it is closed.
    pub(crate) fn enter(&self) -> Result<Pass> {
        self.map.shared.enter()
    }

    /// How many conditions and operations it has.
    pub(crate) fn len(&self) -> usize {
        match &self.request.write {
            Write::Txn(txn) => txn.len(),
            _ => 1,
        }
    }

    /// About how many bytes it takes.
    pub(crate) fn size(&self) -> usize {
        self.request.write.size()
    }

    /// The largest value of its map.
    pub(crate) fn max_value(&self) -> usize {
        self.map.shared.max_value
    }

    /// Where the map is now: before the step is tried for the first time.
    pub(crate) fn position(&self) -> Position {
        self.map.shared.local.position()
    }

    /// Which map, and what is asked of it; for a retry, with where it was before the first attempt.
    pub(crate) fn request(&self, retry_after: Option<Position>) -> (MapId, Request) {
        (self.map.shared.id.clone(), Request { retry_after, ..self.request.clone() })
    }

    pub(crate) async fn before_write(&self, deadline: Instant) -> Result<()> {
        self.map.shared.before_write(&self.request.write, deadline).await
    }

    /// Waits until the local copy shows what was done.
    pub(crate) async fn shown(&self, verdict: Verdict, deadline: Instant) -> Result<()> {
        match verdict {
            Verdict::Applied { position, .. } => {
                let shown = self.map.shared.show(position, deadline, "showing the step").await;
                self.map.shared.after_write(&self.request.write, verdict, deadline).await;
                shown
            }
            _ => Ok(()),
        }
    }

    /// Waits until the local copy shows all that the engine has now.
    pub(crate) async fn sync(&self) -> Result<()> {
        self.map.sync().await.map(drop)
    }

    /// The error for a refused part.
    pub(crate) fn refused(&self, refusal: Refusal) -> Error {
        refused(refusal, &self.request.write)
    }
}
