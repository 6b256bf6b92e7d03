//! Calls that the engine may refuse, and that have no checkpoint then. A refusal that the handler goes past is an outcome, as the caught
//! error of a step is: later runs get it again, and do not make the call.

use bytes::Bytes;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::durable::replay::events::{CallEnd, Delivery};
use smol_str::SmolStr;

use crate::pool::durable::ordering::error_end;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;

/// These depend on what else the engine holds. Each run would get any other error anyway.
const REFUSALS: [ErrorKind; 3] = [ErrorKind::Conflict, ErrorKind::Limited, ErrorKind::NotFound];

const REFUSAL_SUFFIX: &str = " (refused)";

/// Whether the name of a caught error is that of a refusal.
pub(in crate::pool::durable) fn is_refusal(name: &str) -> bool {
    name.ends_with(REFUSAL_SUFFIX)
}

impl Job {
    /// Makes a call, unless an earlier run has gone past its refusal.
    pub(super) async fn unless_refused<T>(
        &self,
        subject: &str,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let name = SmolStr::from_iter([subject, REFUSAL_SUFFIX]);
        if self.run.journal().replay.has_recorded(&name) {
            // The ends of other branches may wait for the beginning of this call.
            self.run.journal().replay.note_call(subject);
            let (open, recorded) = self.open_call(&name).await?;
            let recorded = recorded.unwrap_or_default();
            open.end_in_order(recorded.clone()).await?;
            return Err(self.hand_out_refusal(name, &recorded));
        }
        // A run may have been stopped between the refusal and its record, and the ends of other branches then wait for it.
        if self.run.journal().replay.is_behind() {
            self.run.journal().replay.waive_beginning(&name);
            self.run.durable.wakers.order.notify_one();
        }
        match call.await {
            Err(error) if self.records_refusal(subject, &error) => {
                let refusal = error_end(
                    CallEnd::Error,
                    error.message(),
                    Bytes::from_static(error.kind().as_str().as_bytes()),
                );
                let (open, _) = self.open_call(&name).await?;
                open.end_in_order(refusal.clone()).await?;
                Err(self.hand_out_refusal(name, &refusal))
            }
            result => result,
        }
    }

    /// A task without checkpoints starts afresh in each attempt, so it has no path to keep.
    fn records_refusal(&self, subject: &str, error: &Error) -> bool {
        let is_durable = self.is_workflow() || self.run.journal().needs_events();
        let has_checkpoint = self.run.journal().get(subject).is_some();
        REFUSALS.contains(&error.kind())
            && !Self::is_cancel(error)
            && is_durable
            && !has_checkpoint
            && self.records_errors()
    }

    fn hand_out_refusal(&self, name: SmolStr, refusal: &Delivery) -> Error {
        let kind = REFUSALS.into_iter().find(|kind| kind.as_str() == refusal.error_detail);
        self.run.durable.names.lock().refusals.push((name, refusal.error.to_string()));
        Error::new(kind.unwrap_or(ErrorKind::Conflict), refusal.error.as_str())
    }
}

impl Run {
    /// A handler that fails with a refusal makes that call again in its next attempt.
    pub(in crate::pool::durable) fn blame_refusals(&self, failure: &str) {
        let refusals = std::mem::take(&mut self.durable.names.lock().refusals);
        for (name, _) in refusals.iter().filter(|(_, message)| failure.contains(message)) {
            self.journal().replay.blame(name);
        }
    }
}
