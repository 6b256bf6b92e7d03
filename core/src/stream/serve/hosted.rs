//! Serving a group by handlers of another language: it fetches what is for them, and says how they ended.
//!
//! So nothing of it is ever run by a thread of the core, and an event counts as delivered only when it was fetched.

use std::sync::Arc;

use ponos_macros::boxed;

use super::run::event;
use super::work::Fetched;
use super::{ServeOptions, Serving};
use crate::error::{Error, ErrorKind, Result};
use crate::rt::{Pass, Tasks};
use crate::stream::Stream;
use crate::stream::buffer::AckKind;
use crate::stream::sink::{Sink, Ticket};

/// The work that handlers of another language have to do.
#[derive(Debug)]
pub struct Handlers {
    serving: Serving,
    sink: Sink,
    answers: Tasks,
}

impl Stream {
    /// As [`Stream::serve_with`], for handlers that the caller runs.
    ///
    /// # Errors
    /// The same.
    #[doc(hidden)]
    #[boxed]
    pub async fn serve_hosted(&self, group: &str, options: ServeOptions) -> Result<Handlers> {
        let (run, serving) = self.join(group, options, true).await?;
        let (sink, answers) = (run.sink.clone(), Tasks::new().ok_or_else(|| self.shared.closed())?);
        serving.tasks.spawn(run.attend());
        Ok(Handlers { serving, sink, answers })
    }
}

impl Handlers {
    /// How it goes, and its end.
    pub const fn serving(&self) -> &Serving {
        &self.serving
    }

    /// What gives the events: handlers may answer them by themselves.
    #[must_use]
    pub const fn sink(&self) -> &Sink {
        &self.sink
    }

    /// Waits until there is something to [fetch](Handlers::fetch), or the end. While handlers run, that is once a second:
    /// a language that does not fetch then blocks them all.
    pub async fn ready(&self) {
        let work = &self.serving.work;
        let events = async {
            work.free().await;
            self.sink.ready().await;
        };
        tokio::select! {
            () = work.calls_for_handlers() => {}
            () = events => {}
        }
    }

    /// What is there for handlers, with at most so many events; `None` at the end.
    #[must_use]
    pub fn fetch(&self, most: usize) -> Option<Fetched> {
        let take = |free| {
            let items = self.sink.take_apart(free).into_iter();
            items.filter_map(|item| event(self.sink.group(), item)).collect()
        };
        self.serving.work.fetch(most, take)
    }

    /// These handlers have finished: each event is acknowledged, or delivered again if there is an error.
    pub fn reply(&self, ended: Vec<(u64, std::result::Result<(), String>)>) {
        let (pass, answers) = self.serving.work.replies(ended);
        let Some(pass) = pass.map(Arc::new) else { return };
        let send = |events: Vec<Ticket>, operation, fate| {
            if !events.is_empty() {
                self.answers.spawn(answer(self.sink.clone(), pass.clone(), events, operation, fate));
            }
        };
        send(answers.done, "sink.ack", AckKind::Done);
        for (event, error) in answers.failed {
            send(vec![event], "sink.nack", AckKind::Failed(error));
        }
        send(answers.stopped, "sink.nack", AckKind::Back(Some(0)));
    }
}

async fn answer(sink: Sink, pass: Arc<Pass>, events: Vec<Ticket>, operation: &'static str, fate: AckKind) {
    let answered = sink.answer(operation, events, fate).await;
    drop(pass);
    match answered.as_ref().map_err(Error::kind) {
        Ok(()) => {}
        // A handler has answered by itself, or others have the event by now.
        Err(ErrorKind::Fenced | ErrorKind::Conflict) => tracing::debug!("an event was answered before"),
        Err(_) => tracing::warn!(?answered, "events may be delivered again"),
    }
}
