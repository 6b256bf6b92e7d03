//! Handlers of another language: its loop fetches calls and reports their ends, and a watchdog notices if it does not.

use std::convert::Infallible;
use std::time::Duration;

use ponos_model::handler::call::{CancelLevel, PATIENCE, StopReason, Terms};

use super::runtime::{Condition, Entry, Host, Runtime};
use crate::{End, TARGET, Work};
use ponos_base::time;

/// How often the watchdog looks.
const TICK: Duration = Duration::from_millis(50);
/// How often it asks a language with running handlers for a sign of life.
const PROBE: Duration = Duration::from_millis(500);

/// What the loop of a language gets.
#[derive(Debug)]
pub struct Fetched<W> {
    /// The number of the first call that begins; the others count on from it.
    pub first: u64,
    /// The work of the calls that begin.
    pub begins: Vec<W>,
    /// The calls that are to end, and why.
    pub ends: Vec<(u64, StopReason)>,
}

/// A call whose handler has ended.
#[derive(Debug)]
pub struct Finished<W> {
    pub work: W,
    pub end: End,
    pub level: Option<CancelLevel>,
    pub took: Duration,
}

impl<W: Work> Runtime<W> {
    /// Starts at most `most` calls; `None` at the end. `take` gets the free capacity, and may fill it with work that no task waits for.
    pub fn fetch(&self, most: usize, take: impl FnOnce(usize) -> Vec<(Terms, W)>) -> Option<Fetched<W>> {
        self.update(|state| {
            // After a pause of the process, the language may be here before the timers of the leases.
            for position in 0..state.leases.len() {
                state.check_lease(position);
            }
            if state.asked.take().is_some() {
                self.fetches.notify_waiters();
            }
            for (terms, work) in take(most.min(state.calls.capacity())) {
                let id = state.calls.admit(terms, Entry::new(Some(work), None));
                state.calls.queue(id);
            }
            let now = state.calls.now().time;
            let first = state.next_number;
            let mut begins = Vec::new();
            while begins.len() < most
                && let Some(id) = state.calls.start_next()
            {
                let entry = &mut state.calls.get(id)?.data;
                entry.number = Some(state.next_number);
                entry.began = now;
                begins.extend(entry.work.clone());
                state.fetched.insert(state.next_number, id);
                state.next_number += 1;
            }
            state.publish();
            let ends = std::mem::take(&mut state.cancels);
            (!state.has_ended || !ends.is_empty()).then_some(Fetched { first, begins, ends })
        })
    }

    /// Takes in how calls have ended, by their numbers. Returns those that no task waits for.
    pub fn reply(&self, ends: Vec<(u64, End)>) -> Vec<Finished<W>> {
        self.update(|state| {
            let finish = |(number, end)| {
                let id = state.fetched.remove(&number)?;
                let entry = &mut state.calls.get(id)?.data;
                if entry.status.is_some() {
                    entry.end = Some(end);
                    state.calls.returned(id);
                    return None;
                }
                let call = state.calls.release(id)?;
                let took = state.calls.now().time - call.data.began;
                Some(Finished { level: call.status().level, work: call.data.work?, end, took })
            };
            let finished = ends.into_iter().filter_map(finish).collect();
            state.cancels.retain(|(number, _)| state.fetched.contains_key(number));
            finished
        })
    }

    /// Replies and fetches, for work that tasks wait for.
    pub fn exchange<T>(
        &self,
        ends: Vec<(u64, End)>,
        most: usize,
        view: impl Fn(W) -> T,
    ) -> Option<Fetched<T>> {
        self.reply(ends);
        let Fetched { first, begins, ends } = self.fetch(most, |_| Vec::new())?;
        Some(Fetched { first, begins: begins.into_iter().map(view).collect(), ends })
    }

    /// Waits until the loop of the language has had a turn. By then it has run what was ready before.
    pub async fn until_fetch(&self) {
        if self.host == Host::Foreign {
            let fetched = self.fetches.notified();
            self.update(|state| *state.asked.get_or_insert_with(time::machine));
            fetched.await;
        }
    }

    /// Keeps the timers and watches the language. The owner of a runtime runs this for as long as that lives.
    /// `on_silence` gets the time for which the language owes a fetch, and `on_blocked` is called when that is too long.
    pub async fn drive(&self, on_silence: impl Fn(Duration), on_blocked: impl Fn()) -> Infallible {
        tokio::select! {
            biased;
            never = self.keep_time() => never,
            never = self.watch_language(on_silence, on_blocked), if self.host == Host::Foreign => never,
        }
    }

    async fn watch_language(&self, on_silence: impl Fn(Duration), on_blocked: impl Fn()) -> Infallible {
        let mut probed = time::machine();
        let mut before = Duration::ZERO;
        loop {
            if before.is_zero() {
                self.until(Condition::IsBusy).await;
            }
            time::sleep_awake(time::awake() + TICK).await;
            let now = time::machine();
            let length = self.update(|state| {
                if state.calls.next().is_some() || (now - probed >= PROBE && !state.fetched.is_empty()) {
                    probed = now;
                    state.asked.get_or_insert(now);
                }
                now - state.asked.unwrap_or(now)
            });
            if std::mem::replace(&mut before, length) < PATIENCE && length >= PATIENCE {
                on_blocked();
                let work: Vec<_> = self
                    .with(|calls| calls.iter().filter_map(|(_, call)| call.data.label()).take(5).collect());
                tracing::warn!(target: TARGET, ?work, "a handler blocks its event loop: for a second, nothing else ran there");
            }
            on_silence(length);
        }
    }
}
