//! A consumer whose events go to the handler runtime: it brings the events, and answers each as its handler has ended.

use std::convert::Infallible;
use std::fmt::Display;
use std::future::pending;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{TryFutureExt, join_all};
use parking_lot::Mutex;
use ponos_base::rt::{Gate, Tasks, span};
use ponos_base::time;
use ponos_handler::{Cancellation, Condition, Finished, Host, PANICKED, Permit, Runtime, first_line};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::handler::call::{CancelLevel, Terms, must_stop};
use tokio::sync::watch;
use tracing::Instrument;

use super::ServeCounts;
use super::limit::{Member, SharedLimit};
use crate::stream::Stream;
use crate::stream::acks::AckKind;
use crate::stream::event::Item;
use crate::stream::inspect::metrics::GroupMeters;
use crate::stream::sink::{Delivery, LogSink};

/// The longest pause between two restarts of `ack_wait`, which an edit of the group may shorten.
const LOOK: Duration = Duration::from_secs(1);

/// An event stays with its handler until that returns, so the next one of its key waits for it.
pub(super) const TERMS: Terms = Terms { is_unlimited: false, is_cooperative: true, time_limit: None };

#[derive(Debug)]
pub(in crate::stream) struct Consumer {
    pub(super) sink: LogSink,
    pub(super) runtime: Arc<Runtime<Delivery>>,
    pub(super) member: Member,
    pub(super) meters: Arc<GroupMeters>,
    pub(super) counts: Mutex<ServeCounts>,
    pub(super) tasks: Tasks,
    /// Answers on their way to the group. It is entered before a call ends, so that closing always waits for one of the two.
    pub(super) answers: Gate,
    pub(super) end: watch::Sender<Option<Result<()>>>,
}

/// Starts the task that calls a handler in Rust.
pub(super) type Dispatch = Box<dyn Fn(&Arc<Consumer>) + Send + Sync>;

/// Makes consumers of sinks, all with the same handler and limit.
pub(in crate::stream) struct Starter {
    pub(super) stream: Stream,
    pub(super) limit: SharedLimit,
    /// Absent if another language fetches the events.
    pub(super) dispatch: Option<Dispatch>,
}

impl Starter {
    pub(in crate::stream) fn start(&self, sink: LogSink) -> Result<Arc<Consumer>> {
        let shared = &self.stream.shared;
        let consumer = Arc::new(Consumer {
            runtime: sink.start_runtime(if self.dispatch.is_some() { Host::Rust } else { Host::Foreign }),
            meters: shared.meters.groups.get(sink.group()),
            sink,
            counts: Default::default(),
            tasks: Tasks::new().ok_or_else(|| shared.closed())?,
            member: self.limit.join(),
            answers: Default::default(),
            end: Default::default(),
        });
        consumer.tasks.spawn(EndGuard(consumer.clone()).run());
        if let Some(dispatch) = &self.dispatch {
            dispatch(&consumer);
        }
        Ok(consumer)
    }
}

/// Ends a consumer, however its task ends.
struct EndGuard(Arc<Consumer>);

impl Drop for EndGuard {
    fn drop(&mut self) {
        let consumer = &self.0;
        consumer.runtime.end();
        consumer.member.leave();
        consumer.tasks.stop();
        // A program may keep an event, and so the sink.
        consumer.sink.leave();
        let lost = || Err(Error::closed("the runtime that the group was served in has ended"));
        consumer.end.send_modify(|end| *end = end.take().or_else(|| Some(lost())));
    }
}

impl EndGuard {
    /// Serves until it is closed or the sink has ended, and leaves the group.
    #[boxed]
    async fn run(self) {
        let Consumer { sink, runtime, counts, answers, .. } = &*self.0;
        tokio::select! {
            biased;
            never = runtime.drive(|silence| sink.buffer().set_silence(silence), || counts.lock().blocked += 1) => match never {},
            never = self.0.keep_events() => match never {},
            never = self.0.request_permits() => match never {},
            () = runtime.until(Condition::IsClosed) => {}
        }
        let abandoned = runtime.end();
        counts.lock().abandoned += abandoned as u64;
        answers.empty().await;
        self.0.end.send_replace(Some(sink.close().await));
    }
}

impl Consumer {
    pub(in crate::stream) fn stop(&self) {
        self.tasks.stop();
    }

    pub(in crate::stream) fn begin_closing(&self, grace: Duration) {
        self.runtime.with(|calls| calls.close(grace));
        self.sink.buffer().drain();
    }

    pub(in crate::stream) async fn ended(&self) -> Result<()> {
        drop(self.end.subscribe().wait_for(Option::is_some).await);
        self.end.borrow().iter().try_for_each(|end| end.as_ref().copied().map_err(Error::again))
    }

    pub(in crate::stream) fn counts(&self) -> ServeCounts {
        let running = self.runtime.with(|calls| calls.admitted());
        ServeCounts { running, ..*self.counts.lock() }
    }

    /// Restarts the `ack_wait` of events for as long as their handlers run, and cancels those that an operator has taken away.
    async fn keep_events(&self) -> Infallible {
        loop {
            tokio::select! {
                biased;
                () = self.sink.buffer().withdrawn.notified() => {}
                () = time::sleep(LOOK.min(self.sink.ack_wait() / 3)) => {}
            }
            self.runtime.with(|calls| {
                for id in calls.ids() {
                    let event = calls.get(id).and_then(|call| call.data.work.as_ref());
                    if event.is_some_and(|event| !event.keep()) {
                        calls.tell(id, CancelLevel::Fenced);
                    }
                }
            });
        }
    }

    /// Competes for the limit, until closing begins.
    async fn request_permits(&self) -> Infallible {
        tokio::select! {
            biased;
            () = self.runtime.until(Condition::IsClosing) => self.member.withdraw(),
            never = self.member.request_permits(&self.sink) => match never {},
        }
        pending().await
    }

    /// Waits until a handler could begin.
    pub(super) async fn has_work(&self) {
        self.runtime.until(Condition::HasCapacity).await;
        self.member.until_granted().await;
        self.sink.ready().await;
    }

    /// At most so many events. No handler gets a gap or a deletion.
    pub(super) fn take(&self, capacity: usize) -> impl Iterator<Item = Delivery> {
        let group = self.sink.group();
        self.member.take(&self.sink, capacity).into_iter().filter_map(move |item| {
            match item {
                Item::Event(event) => return Some(event),
                Item::Gap(gap) => tracing::warn!(
                    group,
                    ?gap,
                    "events were not served: they are trimmed, lost or unreadable"
                ),
                Item::Deleted if self.sink.stream_has_ttl() => {}
                Item::Deleted => tracing::warn!(group, "the stream was deleted; what comes next is served"),
            }
            None
        })
    }

    /// Starts a task for each event, with a handler in Rust.
    pub(super) async fn dispatch<H, F, E>(self: Arc<Self>, handler: Arc<H>)
    where
        H: Fn(Delivery, Cancellation) -> F + Send + Sync + 'static,
        F: Future<Output = Result<(), E>> + Send + 'static,
        E: Display + 'static,
    {
        loop {
            self.has_work().await;
            let admitted: Vec<_> = self.runtime.with(|calls| {
                self.take(calls.capacity())
                    .map(|event| (event, self.runtime.admit_to(calls, TERMS)))
                    .collect()
            });
            for (event, permit) in admitted {
                let handler = handler.clone();
                let cancellation = permit.call.cancellation.clone();
                let handle = move |event| handler(event, cancellation).map_err(|error| error.to_string());
                let call = self.clone().call(event, permit, handle);
                self.tasks.spawn(call.instrument(span("stream.serve", self.sink.group())));
            }
            tokio::task::coop::consume_budget().await;
        }
    }

    async fn call<F>(
        self: Arc<Self>,
        event: Delivery,
        permit: Permit<Delivery>,
        handler: impl FnOnce(Delivery) -> F,
    ) where
        F: Future<Output = Result<(), String>>,
    {
        let began = time::now();
        let ended = permit.call.unless_interrupted(pin!(permit.call.run(event.clone(), handler))).await;
        // After an interrupt it keeps its permit, so that `EndGuard` counts it as abandoned.
        let Ok(ended) = ended else { return pending().await };
        let level = permit.call.cancellation.level();
        if let Some(error) = ended.as_ref().err().filter(|_| !must_stop(level)) {
            tracing::warn!(id = %event.id(), count = event.count(), error = ?first_line(error), "the handler failed");
        }
        // A dead letter has the bare text of a panic, which programs may compare.
        let end = ended.map(|()| Bytes::new()).map_err(|error| error.trim_start_matches(PANICKED).to_owned());
        let _pass = self.answers.enter();
        let answered = self.answer(vec![Finished { work: event, end, level, took: time::since(began) }]);
        drop(permit);
        self.member.finish(1);
        answered.await;
    }

    /// Counts these calls now. The future answers their events.
    pub(super) fn answer(&self, finished: Vec<Finished<Delivery>>) -> impl Future<Output = ()> + use<> {
        let mut counts = self.counts.lock();
        let mut done = Vec::new();
        let mut answers = Vec::new();
        for Finished { work, end, level, took } in finished {
            if work.ends_in_crash(end.is_ok(), level) {
                answers.push((vec![work.ticket()], AckKind::Interrupted));
                continue;
            }
            self.meters.run.record(took);
            match end {
                _ if level >= Some(CancelLevel::Fenced) => counts.abandoned += 1,
                Ok(_) => counts.done += 1,
                Err(_) => counts.failed += 1,
            }
            match end {
                // A handler that was told to stop may have returned without doing its work.
                _ if must_stop(level) => answers.push((vec![work.ticket()], AckKind::Interrupted)),
                Ok(_) => done.push(work.ticket()),
                Err(error) => answers.push((vec![work.ticket()], AckKind::Failed(error))),
            }
        }
        answers.extend((!done.is_empty()).then_some((done, AckKind::Done)));
        let sink = self.sink.clone();
        async move {
            let sent = answers.into_iter().map(|(events, fate)| sink.answer("stream.serve", events, fate));
            for error in join_all(sent).await.into_iter().filter_map(Result::err) {
                // Otherwise the handler has answered by itself, or the group has the event back.
                if !matches!(error.kind(), ErrorKind::Fenced | ErrorKind::Conflict | ErrorKind::Closed) {
                    tracing::warn!(%error, "events may be delivered again");
                }
            }
        }
    }
}
