//! The loop behind [`Serving`](super::Serving): it takes events as there are permits, runs handlers, and answers.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use ponos_macros::boxed;
use tracing::Instrument;

use super::work::Work;
use crate::error::{Error, ErrorKind, Result};
use crate::handler::{Cancellation, caught};
use crate::model::call::Token;
use crate::rt::{Tasks, set, span};
use crate::stream::event::Item;
use crate::stream::sink::{Delivery, Sink};
use crate::time;

/// How long an event may be another consumer's before its handler is asked to stop.
const LOOK: Duration = Duration::from_secs(1);

/// A group that is being served. However it is dropped, also by the end of its runtime, callers that wait for the end get it.
pub(super) struct Run {
    pub(super) work: Arc<Work>,
    pub(super) sink: Sink,
    /// How long a call to the engine may take.
    pub(super) timeout: Duration,
}

impl Drop for Run {
    fn drop(&mut self) {
        // A program may keep an event, and so the sink.
        self.sink.leave();
        self.work.end();
    }
}

impl Run {
    /// Serves until it is closed, or the sink has ended.
    pub(super) async fn run<H, F, E>(self, handler: H)
    where
        H: Fn(Delivery, Cancellation) -> F + Send + Sync + 'static,
        F: Future<Output = Result<(), E>> + Send + 'static,
        E: Display + 'static,
    {
        let Some(handlers) = Tasks::new() else { return };
        let handler = Arc::new(handler);
        let start = |token, event, cancellation| {
            let call = call(self.work.clone(), token, event, cancellation, handler.clone());
            handlers.spawn(call.instrument(span("stream.serve", self.sink.group())));
        };
        self.keep_events(&handlers);
        let end = self.take(start).await;
        self.leave(&handlers, end).await;
    }

    /// Lets handlers of another language [fetch](super::Handlers) events, until it is closed or the sink has ended.
    #[boxed]
    pub(super) async fn attend(self) {
        let Some(tasks) = Tasks::new() else { return };
        self.keep_events(&tasks);
        let mut closing = self.work.closing();
        let end = tokio::select! {
            () = set(&mut closing) => Ok(()),
            () = self.sink.left() => {
                self.work.close_within(0);
                self.sink.next().await.map_or(Ok(()), |end| end.map(drop))
            }
        };
        self.leave(&tasks, end).await;
    }

    /// Has the events stay with their handlers for as long as these run.
    fn keep_events(&self, tasks: &Tasks) {
        let (work, ack_wait) = (self.work.clone(), self.sink.ack_wait());
        tasks.spawn(async move { match work.keep(|| LOOK.min(ack_wait() / 3)).await {} });
    }

    /// Waits for the handlers and their answers, and leaves the group.
    async fn leave(&self, handlers: &Tasks, end: Result<()>) {
        self.work.all_ended().await;
        let answered = time::within(time::now() + self.timeout, "the last answers", self.work.answered());
        let answered = answered.await;
        handlers.stop();
        self.work.ends_with(end.and(answered).and(self.sink.close().await));
    }

    /// Takes events while there are permits for them, until it is closed or the sink has ended.
    async fn take(&self, start: impl Fn(Token, Delivery, Cancellation)) -> Result<()> {
        let (work, sink, group) = (&self.work, &self.sink, self.sink.group());
        let mut closing = work.closing();
        let end = loop {
            let permit = tokio::select! {
                permit = work.permit() => permit,
                () = sink.left() => break sink.next().await,
            };
            let Some(permit) = permit else { return Ok(()) };
            let next = tokio::select! {
                biased;
                () = set(&mut closing) => {
                    work.give_back(permit);
                    return Ok(());
                }
                next = sink.next() => next,
            };
            match next {
                Some(Ok(item)) => {
                    let Some(event) = event(group, item) else {
                        work.give_back(permit);
                        continue;
                    };
                    if let Some((token, cancellation)) = work.begin(permit, &event) {
                        start(token, event, cancellation);
                    }
                }
                None | Some(Err(_)) => {
                    work.give_back(permit);
                    break next;
                }
            }
        };
        // Answers have no way to the group any more: handlers are to stop now.
        work.close_within(0);
        end.map_or(Ok(()), |end| end.map(drop))
    }
}

/// The event to be served, unless it is a gap or a deletion, which no handler gets.
pub(super) fn event(group: &str, item: Item<Delivery>) -> Option<Delivery> {
    match item {
        Item::Event(event) => return Some(event),
        Item::Gap(gap) => {
            tracing::warn!(group, ?gap, "events were not served: they are trimmed, lost or unreadable");
        }
        Item::Deleted => tracing::warn!(group, "the stream was deleted; what comes next is served"),
    }
    None
}

/// Runs a handler, and answers its event by what it returns.
async fn call<H, F, E>(
    work: Arc<Work>,
    token: Token,
    event: Delivery,
    cancellation: Cancellation,
    handler: Arc<H>,
) where
    H: Fn(Delivery, Cancellation) -> F,
    F: Future<Output = Result<(), E>>,
    E: Display,
{
    let (given, id, count) = ((event.clone(), cancellation.clone()), event.id(), event.count());
    let done = match caught(async { handler(given.0, given.1).await }).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(error)) => {
            tracing::warn!(%id, count, %error, "the handler failed");
            Err(error.to_string())
        }
        Err(panic) => {
            tracing::error!(%id, count, panic, "the handler panicked");
            Err(panic)
        }
    };
    let Some(_pass) = work.reply(token, done.is_ok()) else { return };
    let answered = match done {
        Ok(()) => event.ack().await,
        // The event is not to blame: another consumer may have it at once.
        Err(_) if cancellation.is_cancelled() => event.nack_after(Duration::ZERO).await,
        Err(error) => event.answer().failed(error).await,
    };
    match answered.as_ref().map_err(Error::kind) {
        Ok(()) => {}
        // The handler has answered by itself, or others have the event by now.
        Err(ErrorKind::Fenced | ErrorKind::Conflict) => tracing::debug!(%id, "the event was answered before"),
        Err(_) => tracing::warn!(%id, ?answered, "the event may be delivered again"),
    }
}
