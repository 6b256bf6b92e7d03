//! A worker's copy of a resident's inbox. It is fetched as soon as the engine signals news, so a request to stop also reaches a
//! handler that never asks for messages.

use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::call::{CancelLevel, Interrupt};
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::{Command, Receive, Received, Reply};
use ponos_pool_model::pool::task::Message;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl Runner {
    #[boxed]
    pub(crate) async fn fetch_mail(&self, run: &Run) -> Infallible {
        loop {
            run.until(|control| control.mail.has_news).await;
            if self.receive(run, false).await.is_err() {
                run.call.with(|calls, id| calls.stop(id, CancelLevel::Fenced, Interrupt::Lost));
                return pending().await;
            }
        }
    }

    /// Fetches the next messages.
    pub(crate) async fn receive(&self, run: &Run, is_first: bool) -> Result<()> {
        let mut from = 0;
        run.control.send_modify(|control| (from, control.mail.has_news) = (control.mail.next, false));
        let receive = Command::Receive(Receive { claim: run.task.claim(), from, is_first });
        let Reply::Received(Received { cancelled, inbox, mut kept, messages }) =
            self.commit(run, Arc::new(receive), None).await?
        else {
            return Err(Error::internal("the engine has sent no messages"));
        };
        if cancelled {
            run.call.tell(CancelLevel::Cancelled);
        }
        run.control.send_modify(|control| {
            let mail = &mut control.mail;
            if is_first {
                (mail.turns, mail.kept) = (inbox.turns, kept.pop());
            }
            mail.next = from.max(inbox.first) + messages.len() as u64;
            // An unreadable message is handed on empty, so that those behind it are not stuck.
            mail.messages.extend(
                messages
                    .into_iter()
                    .map(|bytes| (Message::decode(bytes.clone()).unwrap_or_default(), bytes.len())),
            );
            mail.has_news |= mail.next < inbox.next;
            mail.drains |= cancelled;
            mail.stops = inbox.stopping && mail.next == inbox.next;
        });
        self.press_to_stop(run);
        Ok(())
    }

    /// Gives a resident that was stopped the grace for its next turn. So one that works through its messages is not cut short,
    /// and one that never asks for them ends.
    pub(super) fn press_to_stop(&self, run: &Run) {
        let mut has_messages = true;
        run.control.send_if_modified(|control| {
            let is_pressed = control.mail.stops && !control.mail.drains;
            if is_pressed {
                run.call.with(|calls, id| calls.set_grace(id, self.options.grace));
                control.ends_with_grace = true;
                has_messages = !control.mail.messages.is_empty();
            }
            is_pressed
        });
        if !has_messages {
            run.call.tell(CancelLevel::Draining);
        }
    }
}
