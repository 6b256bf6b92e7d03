//! Lets a handler act on one outcome before it gets the next. Otherwise a replay could see two outcomes in another order than the first run.
//!
//! On the event loop of Python or Node, two outcomes that arrive together reach the handler's code in an order that depends on how deeply
//! their `await`s are nested. So the binding runs a *round* between them: it gets a barrier that is queued behind all earlier results, and
//! reports when its loop has run what those have made ready. Threads can report no such thing, and get a short pause instead.

use std::time::Duration;

use ponos_base::time;
use ponos_handler::Host;

use crate::pool::worker::Worker;
use crate::pool::worker::job::Job;

/// How long a thread has to act on an outcome.
const THREAD_PAUSE: Duration = Duration::from_millis(1);

impl Worker {
    /// Ends the last round of the language's event loop, and waits for the next. Returns false when the worker has ended.
    #[doc(hidden)]
    pub async fn next_round(&self, never_unwinds: bool) -> bool {
        let rounds = &self.supervisor.durable.rounds;
        rounds.send_modify(|rounds| {
            rounds.has_event_loop = true;
            rounds.never_unwinds = never_unwinds;
            rounds.finished = rounds.started;
        });
        let wanted =
            async { drop(rounds.subscribe().wait_for(|rounds| rounds.wanted > rounds.started).await) };
        tokio::select! {
            biased;
            () = self.ended() => return false,
            () = wanted => rounds.send_modify(|rounds| rounds.started += 1),
        }
        // An answer at once would overtake those in the language's queue.
        tokio::task::yield_now().await;
        true
    }
}

impl Job {
    pub(super) fn has_event_loop(&self) -> bool {
        self.runner.supervisor.durable.rounds.borrow().has_event_loop
    }

    /// Returns when the handler has acted on all that it has got so far.
    pub(super) async fn let_language_run(&self) {
        let runner = &self.runner;
        tokio::task::yield_now().await;
        if self.has_event_loop() {
            let mut round = 0;
            // A round that has started may be in front of the last outcome.
            runner.supervisor.durable.rounds.send_if_modified(|rounds| {
                round = rounds.started + 1;
                std::mem::replace(&mut rounds.wanted, round) != round
            });
            drop(
                runner
                    .supervisor
                    .durable
                    .rounds
                    .subscribe()
                    .wait_for(|rounds| rounds.finished >= round)
                    .await,
            );
        } else if runner.runtime.host == Host::Foreign || self.run.handles() > 1 {
            runner.runtime.until_fetch().await;
            time::sleep_awake(time::awake() + THREAD_PAUSE).await;
            runner.runtime.until_fetch().await;
        }
    }
}
