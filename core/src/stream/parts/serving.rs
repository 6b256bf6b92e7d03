//! Serving a group in all parts: a consumer for each, with one limit of concurrency.
//!
//! Each has its own lease and runtime, so a missing part cancels only its own handlers. When one ends, all close.

use std::collections::btree_map::{BTreeMap, Entry};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{FutureExt, join_all, select_all};
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_handler::{End, Fetched};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use tokio::sync::Notify;

use super::PartedSink;
use crate::stream::serve::{Consumer, Starter};
use crate::stream::{Delivery, ServeCounts};

pub(in crate::stream) struct PartedServing {
    sink: Arc<PartedSink>,
    starter: Starter,
    grace: Duration,
    state: Mutex<State>,
    /// Told when a consumer is added.
    added: Notify,
    tasks: Tasks,
}

#[derive(Default)]
struct State {
    /// By the index of their parts.
    consumers: BTreeMap<usize, Arc<Consumer>>,
    /// The consumers that may still have something for another language to fetch, the next in turn first.
    fetching: Vec<(usize, Arc<Consumer>)>,
    numbers: CallNumbers,
    is_closing: bool,
    failure: Option<Error>,
}

/// A call, by the number that the runtime of its part has given it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct PartCall {
    index: usize,
    number: u64,
}

/// The one sequence of numbers under which another language knows the calls of all parts.
#[derive(Default)]
struct CallNumbers {
    next: u64,
    calls: BTreeMap<u64, PartCall>,
    numbers: BTreeMap<PartCall, u64>,
}

impl CallNumbers {
    fn add(&mut self, call: PartCall) {
        self.calls.insert(self.next, call);
        self.numbers.insert(call, self.next);
        self.next += 1;
    }

    fn remove(&mut self, number: u64) -> Option<PartCall> {
        let call = self.calls.remove(&number)?;
        self.numbers.remove(&call);
        Some(call)
    }
}

impl std::fmt::Debug for PartedServing {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_list().entries(self.consumers()).finish()
    }
}

impl PartedServing {
    pub(in crate::stream) fn start(
        sink: Arc<PartedSink>,
        starter: Starter,
        grace: Duration,
        tasks: Tasks,
    ) -> Result<Arc<Self>> {
        let serving =
            Arc::new(Self { sink, starter, grace, state: Mutex::default(), added: Notify::new(), tasks });
        serving.serve_joined_parts().inspect_err(|_| serving.stop())?;
        serving.tasks.spawn(serving.clone().supervise());
        Ok(serving)
    }

    fn consumers(&self) -> Vec<Arc<Consumer>> {
        self.state.lock().consumers.values().cloned().collect()
    }

    /// Starts the consumers that are lacking. Returns `false` if it is too late for that.
    fn serve_joined_parts(&self) -> Result<bool> {
        let state = &mut *self.state.lock();
        if state.is_closing {
            return Ok(false);
        }
        for sink in self.sink.joined() {
            if let Entry::Vacant(vacant) = state.consumers.entry(sink.part_index()) {
                let consumer = vacant.insert(self.starter.start(sink.clone())?);
                state.fetching.push((sink.part_index(), consumer.clone()));
            }
        }
        self.added.notify_waiters();
        Ok(true)
    }

    async fn supervise(self: Arc<Self>) {
        while matches!(self.serve_joined_parts(), Ok(true)) {
            let consumers = self.consumers();
            let ends: Vec<_> = consumers.iter().map(|consumer| consumer.ended().boxed()).collect();
            tokio::select! {
                biased;
                _ = select_all(ends) => break,
                () = self.sink.until_more_than(consumers.len()), if consumers.len() < self.sink.parts() => {}
            }
        }
        self.begin_closing();
        drop(self.ended().await);
        // A part may have joined since closing began.
        self.sink.leave();
    }

    pub(in crate::stream) fn begin_closing(&self) {
        if !std::mem::replace(&mut self.state.lock().is_closing, true) {
            self.consumers().iter().for_each(|consumer| consumer.begin_closing(self.grace));
        }
    }

    pub(in crate::stream) fn stop(&self) {
        self.state.lock().is_closing = true;
        self.tasks.stop();
        self.consumers().iter().for_each(|consumer| consumer.stop());
        self.sink.leave();
    }

    #[boxed]
    pub(in crate::stream) async fn ended(&self) -> Result<()> {
        loop {
            let consumers = self.consumers();
            let ends = join_all(consumers.iter().map(|consumer| consumer.ended())).await;
            let mut state = self.state.lock();
            // Otherwise a part has joined meanwhile.
            if state.consumers.len() == ends.len() {
                state.failure = state.failure.take().or_else(|| self.sink.take_failure());
                return state.failure.iter().map(|error| Err(error.again())).chain(ends).collect();
            }
        }
    }

    pub(in crate::stream) fn counts(&self) -> ServeCounts {
        let add = |sum: ServeCounts, part: ServeCounts| ServeCounts {
            running: sum.running + part.running,
            done: sum.done + part.done,
            failed: sum.failed + part.failed,
            abandoned: sum.abandoned + part.abandoned,
            // All watch the same event loop.
            blocked: sum.blocked.max(part.blocked),
        };
        self.consumers().iter().map(|consumer| consumer.counts()).fold(ServeCounts::default(), add)
    }

    #[boxed]
    pub(in crate::stream) async fn ready(&self) {
        let added = self.added.notified();
        let fetching = self.state.lock().fetching.clone();
        let waits: Vec<_> = fetching.iter().map(|(_, consumer)| consumer.ready().boxed()).collect();
        if !waits.is_empty() {
            tokio::select! {
                biased;
                _ = select_all(waits) => {}
                () = added => {}
            }
        }
    }

    pub(in crate::stream) fn fetch(&self, most: usize) -> Option<Fetched<Delivery>> {
        let State { fetching, numbers, .. } = &mut *self.state.lock();
        let mut all = Fetched { first: numbers.next, begins: Vec::new(), ends: Vec::new() };
        // Each is asked, also without capacity: its watchdog takes a fetch as the sign of life.
        fetching.retain(|(index, consumer)| {
            let Some(Fetched { first, begins, ends }) = consumer.fetch(most - all.begins.len()) else {
                return false;
            };
            let call = |number| PartCall { index: *index, number };
            (first..).take(begins.len()).for_each(|number| numbers.add(call(number)));
            all.begins.extend(begins);
            all.ends.extend(
                ends.into_iter()
                    .filter_map(|(number, reason)| Some((*numbers.numbers.get(&call(number))?, reason))),
            );
            true
        });
        if fetching.is_empty() {
            return None;
        }
        fetching.rotate_left(1);
        Some(all)
    }

    pub(in crate::stream) fn reply(&self, ended: Vec<(u64, End)>) {
        let mut state = self.state.lock();
        let mut by_part = BTreeMap::<usize, Vec<_>>::new();
        for (number, end) in ended {
            if let Some(call) = state.numbers.remove(number) {
                by_part.entry(call.index).or_default().push((call.number, end));
            }
        }
        for (index, ended) in by_part {
            state.consumers[&index].reply(ended);
        }
    }
}
