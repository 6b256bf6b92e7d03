//! The backend of one client: commands go to its driver, and queries straight to the server.

mod catch_up;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::settable::Busy;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_store::backend::{Backend, CatchUp, Found, Query, Reply, Subscriber};
use ponos_store::machine::requests;
use ponos_store::machine::{Answer, Command};
use ponos_store::rows::Snapshot;
use ponos_store::transaction::Moment;
use tokio::sync::{Notify, oneshot};

use self::catch_up::Preview;
use crate::client::bell::Bell;
use crate::client::job::{Caller, Job};
use crate::clock::Clock;
use crate::driver::Driver;
use crate::reader::{Hints, Rows};
use crate::server::{Fetched, Need, Purpose, Server};
use crate::shared::Shared;
use crate::turn::TASKS_PER_SYNC;

/// The most fetches of one query. A binary search takes the most.
const ROUNDS: usize = 100;
/// The pause before a fetch is tried again.
const PAUSE: Duration = Duration::from_millis(50);

/// The backend of a store on a server.
pub struct Remote {
    shared: Arc<Shared>,
    hints: Hints,
    /// Until when it takes for granted that the server refuses its writes.
    read_only_until: Mutex<Option<Instant>>,
    driver: Tasks,
}

fn closed() -> Error {
    Error::closed("the client is closed; open a new one")
}

impl Remote {
    /// Begins to use a server, which rings this bell. A command that cannot be sent within `timeout` fails.
    ///
    /// # Errors
    /// Those of its first poll.
    pub async fn open(
        server: Arc<dyn Server>,
        bell: Arc<Bell>,
        subscriber: Arc<dyn Subscriber>,
        timeout: Duration,
    ) -> Result<Self> {
        let shared = Arc::new(Shared {
            server,
            bell,
            subscriber,
            timeout,
            clock: Clock::default(),
            jobs: Mutex::default(),
            has_new_listener: AtomicBool::new(true),
            is_closed: AtomicBool::new(false),
            inserter: Mutex::default(),
            wake_inserter: Notify::new(),
            is_inserter_done: AtomicBool::new(false),
            head_at_insert: Mutex::default(),
            run: AtomicU64::new(0),
            awaits_results: AtomicBool::new(false),
        });
        let mut driver = Driver::new(shared.clone());
        driver.begin().await?;
        let tasks = Tasks::new().ok_or_else(|| Error::invalid("a client needs a runtime of tokio"))?;
        tasks.spawn(driver.run());
        tasks.spawn(shared.clone().run_inserter());
        Ok(Self { shared, hints: Hints::default(), read_only_until: Mutex::default(), driver: tasks })
    }

    /// Keeps a test from moving the clock past the deadline of a call.
    fn hold_test_clock(&self) -> Option<Busy> {
        self.shared.server.has_test_clock().then(Busy::library)
    }

    /// Waits for a call. In an outage it fails just before the caller's deadline, which would not name the cause.
    async fn explaining<T>(&self, call: impl Future<Output = Result<T>>, is_write: bool) -> Result<T> {
        let _busy = self.hold_test_clock();
        let outage = async {
            time::sleep_awake(time::awake() + self.shared.timeout * 9 / 10).await;
            self.shared.server.outage()
        };
        tokio::select! {
            biased;
            answer = call => answer,
            Some(cause) = outage => Err(Error::timeout(cause.message()).with_maybe_applied(is_write)),
        }
    }

    /// Fetches rows. It waits for a server that is out of reach as long as a command does.
    async fn fetch(&self, needs: &[Need], purpose: Purpose) -> Result<Fetched> {
        let deadline = time::awake() + self.shared.timeout / 2;
        loop {
            if !self.driver.are_left() {
                return Err(closed());
            }
            let asked = time::steady_ms();
            match self.shared.server.fetch(needs, purpose).await {
                Ok(fetched) => {
                    self.shared.clock.observe(asked, fetched.now);
                    return Ok(fetched);
                }
                Err(error) if error.kind() == ErrorKind::Unavailable && time::awake() < deadline => {}
                Err(error) => return Err(error.with_maybe_applied(false)),
            }
            time::sleep_awake(time::awake() + time::jitter(PAUSE)).await;
        }
    }

    async fn query(&self, query: Query) -> Result<Found> {
        let mut needs = self.hints.guess(&query, Moment { now: self.now(), run: 0 });
        let mut has_caught_up = false;
        let mut preview: Option<Preview> = None;
        for _ in 0..ROUNDS {
            let fetched = self.fetch(&needs, Purpose::Query).await?;
            // Without any worker, a dashboard or an exporter would not see the tasks that are still requests.
            if let Some((_, last)) = fetched.requests.filter(|_| !has_caught_up) {
                has_caught_up = true;
                if self.apply_requests(None, last, self.shared.timeout / 4).await.is_err() {
                    preview = self.preview().await;
                }
                continue;
            }
            let moment = Moment { now: fetched.now, run: fetched.run };
            // After another commit, they may be in the rows.
            preview.take_if(|preview| preview.head.mark != fetched.head);
            let previewed = |snapshot: &dyn Snapshot, moment| match &preview {
                Some(Preview { head, requests }) => {
                    // Each read has to give the tasks the same stamps.
                    let then = Moment { now: head.at, ..moment };
                    requests::preview(snapshot, then, requests, |snapshot| query(snapshot, moment))
                }
                None => query(snapshot, moment),
            };
            match self.hints.run(&previewed, moment, &Rows::new(&needs, fetched.parts)) {
                Ok(found) => return found,
                Err(more) => needs = more,
            }
        }
        Err(Error::unavailable("the rows of a read have changed too often: try again"))
    }
}

impl Backend for Remote {
    fn now(&self) -> u64 {
        self.shared.clock.now()
    }

    fn clock_lead(&self) -> u64 {
        self.shared.server.clock_lead()
    }

    fn apply(&self, command: Command) -> Reply<'_, Answer> {
        let (caller, answer) = oneshot::channel();
        self.shared.take(Job { command, caller: Caller::new(caller), since: time::awake() });
        Box::pin(self.explaining(async { answer.await.map_err(|_| closed())? }, true))
    }

    fn read(&self, query: Query) -> Reply<'_, Found> {
        Box::pin(self.explaining(Box::pin(self.query(query)), false))
    }

    fn listen(&self) {
        self.shared.has_new_listener.store(true, Ordering::SeqCst);
        self.shared.bell.wake.notify_one();
    }

    /// The server does not know its clients.
    fn has_subscriber(&self, _id: u64) -> bool {
        true
    }

    fn write_position(&self) -> Option<Reply<'_, u64>> {
        Some(self.shared.server.write_position())
    }

    fn tasks_per_sync(&self) -> usize {
        TASKS_PER_SYNC
    }

    fn is_remote(&self) -> bool {
        true
    }

    fn takes_requests(&self) -> bool {
        true
    }

    fn catch_up<'a>(&'a self, need: CatchUp<'a>) -> Reply<'a, ()> {
        Box::pin(self.explaining(self.await_requests(need), false))
    }

    fn close(&self) -> Reply<'_, ()> {
        // Under the lock, so that every job that was taken is found.
        let inserter = self.shared.inserter.lock();
        self.shared.is_closed.store(true, Ordering::SeqCst);
        drop(inserter);
        self.shared.wake_inserter.notify_one();
        Box::pin(async {
            self.driver.ended().await;
            Ok(())
        })
    }
}
