//! Crash injection for the handlers of `serve` (`crash=always`).
//!
//! The first acknowledgement of each event is lost. The event goes back to its group when its handler has ended, which uses no delivery.

use std::sync::Weak;

use ponos_base::time;
use ponos_engine::crash_points::Visit;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::handler::call::{CancelLevel, PATIENCE};

use super::{Answer, Delivery, Inner, Ticket};
use crate::stream::acks::AckKind;

impl Inner {
    pub(super) fn injects_crashes(&self) -> bool {
        self.shared.engine.crash_points().is_some()
    }

    /// Returns the answers that reach the group, and the error of the others.
    pub(super) fn without_crashed(
        &self,
        tickets: impl IntoIterator<Item = Ticket>,
        fate: &AckKind,
    ) -> (Vec<Ticket>, Result<()>) {
        let mut surviving = Vec::new();
        let mut crash = Ok(());
        for ticket in tickets {
            match self.crash_before_answer(ticket, fate) {
                Ok(()) => surviving.push(ticket),
                Err(error) => crash = Err(error),
            }
        }
        (surviving, crash)
    }

    /// May crash a handler that acknowledges its event by itself. After that, all of its answers are refused.
    fn crash_before_answer(&self, ticket: Ticket, fate: &AckKind) -> Result<()> {
        if *fate == AckKind::Done {
            self.try_to_crash(ticket);
        }
        if self.crashed.lock().contains(&ticket) {
            let message =
                "crash=always has crashed the handler, and its event comes again: pass this error on";
            return Err(Error::new(ErrorKind::Fenced, message));
        }
        Ok(())
    }

    /// Holds the error of a crash back until the language has cancelled the handler. It would report a failure otherwise.
    #[boxed]
    pub(super) async fn after_cancellation(&self, crash: Result<()>) -> Result<()> {
        if crash.is_err()
            && let Some(runtime) = self.runtime.get().and_then(Weak::upgrade)
        {
            tokio::select! {
                biased;
                // The second fetch shows that it has acted on the first.
                () = async { runtime.until_fetch().await; runtime.until_fetch().await } => {}
                () = time::sleep_awake(time::awake() + PATIENCE) => {}
            }
        }
        crash
    }

    fn try_to_crash(&self, ticket: Ticket) {
        let Some(runtime) = self.runtime.get().and_then(Weak::upgrade) else { return };
        let is_this = |event: &Delivery| event.ticket == ticket;
        runtime.with(|calls| {
            // A consumer that closes would not get the event again.
            if calls.level_of(|entry| entry.work.as_ref().is_some_and(is_this)).is_some() {
                return;
            }
            for id in calls.ids() {
                let event = calls.get(id).and_then(|call| call.data.work.as_ref());
                if event.is_some_and(|event| is_this(event) && event.use_crash_point()) {
                    self.crashed.lock().push(ticket);
                    calls.tell(id, CancelLevel::Fenced);
                }
            }
        });
    }
}

impl Answer<'_> {
    pub(crate) async fn crash_before_step(self) -> Result<()> {
        if !self.inner.injects_crashes() {
            return Ok(());
        }
        let crash = self.inner.crash_before_answer(self.ticket, &AckKind::Done);
        self.inner.after_cancellation(crash).await
    }
}

impl Delivery {
    /// To be called when its handler has ended. Returns whether that has crashed, earlier or now.
    pub(in crate::stream) fn ends_in_crash(&self, has_succeeded: bool, level: Option<CancelLevel>) -> bool {
        if !self.inner.injects_crashes() {
            return false;
        }
        let has_crashed =
            self.inner.crashed.lock().extract_if(.., |ticket| *ticket == self.ticket).count() > 0;
        has_crashed || (has_succeeded && level.is_none() && self.use_crash_point())
    }

    /// Returns whether the point was unused.
    fn use_crash_point(&self) -> bool {
        let Inner { shared, group, buffer, .. } = &*self.inner;
        // A handler that has given its event back or up has no acknowledgement to lose.
        if buffer.progress(self.ticket.membership, self.ticket.place).is_err() {
            return false;
        }
        let subject = format!("event {:?} {:?} {group:?} {}", shared.id.scope, shared.id.name, self.id());
        shared
            .engine
            .crash_points()
            .is_some_and(|points| points.visit(subject, "ack".to_owned()) == Visit::Crash)
    }
}
