//! The expiry task of a client: it stores [alarms](ponos_model::alarm), and handles the due alarms of all clients.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_engine::{Alarm, Engine};
use ponos_macros::boxed;
use ponos_model::alarm::{self, MAX_ALARMS_PER_CALL};
use ponos_model::error::{Error, ErrorCode, Result};
use ponos_store::object::Object;
use tokio::sync::{Notify, watch};

use super::visit::visit;

/// A short program ends before its first look at the alarms.
const FIRST_LOOK_DELAY: Duration = Duration::from_secs(1);

/// How often a client looks for the alarms of others.
const LOOK_INTERVAL: Duration = Duration::from_secs(10);

/// The same where polls are costly, while nothing at all expires there.
const QUIET_LOOK_INTERVAL: Duration = Duration::from_secs(30);

/// Clients wake at random within this time after an alarm, so that most find it taken.
const WAKE_SPREAD_MS: u64 = 200;

/// An alarm comes again after this time, if its visit fails or its client dies.
const VISIT_LEASE_MS: u64 = 30_000;

/// The pause before alarms are sent again in an outage.
const STORE_RETRY_PAUSE: Duration = Duration::from_secs(1);

/// How long a client that closes waits for its alarms.
const MAX_CLOSING_TIME: Duration = Duration::from_secs(2);

/// The capacity of the queue of alarms. An object whose alarm is dropped gets a new one when it is opened.
const MAX_UNSTORED_ALARMS: usize = 100_000;

/// It works until the client is closed, or is dropped with all its maps and streams.
pub(crate) struct ExpiryTask {
    agenda: Arc<Agenda>,
    /// Absent if the client was made outside of a runtime.
    tasks: Option<Tasks>,
}

/// What the expiry task's task works on.
struct Agenda {
    /// A store in memory ends with its last user, and the expiry task is none.
    engine: Weak<dyn Engine>,
    timeout: Duration,
    unstored: Mutex<BTreeSet<Alarm>>,
    alarm_added: Notify,
    /// The time of the first stored alarm, as far as it is known here.
    next_alarm: watch::Sender<Option<u64>>,
    has_looked: AtomicBool,
    has_warned: AtomicBool,
}

impl ExpiryTask {
    pub(crate) fn start(engine: &Arc<dyn Engine>, timeout: Duration) -> Arc<Self> {
        let agenda = Arc::new(Agenda {
            engine: Arc::downgrade(engine),
            timeout,
            unstored: Mutex::default(),
            alarm_added: Notify::new(),
            next_alarm: watch::Sender::default(),
            has_looked: AtomicBool::default(),
            has_warned: AtomicBool::default(),
        });
        let tasks = Tasks::new().inspect(|tasks| tasks.spawn(agenda.clone().run()));
        Arc::new(Self { agenda, tasks })
    }

    /// Has an alarm stored, without waiting for that.
    pub(super) fn set(&self, alarm: Alarm) {
        let mut unstored = self.agenda.unstored.lock();
        if unstored.len() < MAX_UNSTORED_ALARMS {
            unstored.insert(alarm);
        }
        self.agenda.alarm_added.notify_one();
    }

    /// Has an object visited that was written without a handle, so that its policy is not known here.
    pub(crate) fn visit_soon(&self, object: Object) {
        let now = self.agenda.now();
        self.set(Alarm { at: alarm::time_for(now, now), object });
    }

    /// Stores the last alarms of a client that closes.
    #[boxed]
    pub(crate) async fn close(&self) {
        if let Some(tasks) = &self.tasks {
            tasks.stop_and_wait().await;
        }
        let deadline = time::after(self.agenda.timeout.min(MAX_CLOSING_TIME));
        if let Err(error) = time::within(deadline, "closing", self.agenda.finish()).await {
            tracing::debug!(%error, "some alarms are left to the next client that opens their objects");
        }
    }
}

impl Agenda {
    fn engine(&self) -> Result<Arc<dyn Engine>> {
        self.engine.upgrade().ok_or_else(|| Error::closed("the client is closed"))
    }

    fn now(&self) -> u64 {
        self.engine().map_or(0, |engine| engine.now())
    }

    async fn in_time<T>(&self, call: impl Future<Output = Result<T>>) -> Result<T> {
        time::within(time::after(self.timeout), "the alarms", call).await
    }

    async fn run(self: Arc<Self>) {
        tokio::join!(biased; self.keep_storing(), self.keep_visiting());
    }

    async fn finish(&self) -> Result<()> {
        self.store_alarms().await?;
        // If all programs are short, those that set alarms have to answer some too.
        let has_set_alarms = self.next_alarm.borrow().is_some();
        if has_set_alarms && !self.has_looked.load(Ordering::Relaxed) {
            self.look().await?;
        }
        Ok(())
    }

    async fn keep_storing(&self) -> Infallible {
        loop {
            self.alarm_added.notified().await;
            while let Err(error) = self.store_alarms().await {
                if !error.passes() {
                    self.drop_alarms(&error);
                }
                time::sleep_awake(time::awake() + STORE_RETRY_PAUSE).await;
            }
        }
    }

    fn drop_alarms(&self, error: &Error) {
        self.unstored.lock().clear();
        // A user who only reads leaves the alarms to the writers.
        if !error.has_code(ErrorCode::ReadOnlyUser) && !self.has_warned.swap(true, Ordering::Relaxed) {
            tracing::warn!(%error, "expired data keeps its room until its map or stream is opened: this client cannot store alarms");
        }
    }

    #[boxed]
    async fn store_alarms(&self) -> Result<()> {
        loop {
            let alarms: Vec<_> = self.unstored.lock().iter().take(MAX_ALARMS_PER_CALL).cloned().collect();
            let Some(first) = alarms.first() else { return Ok(()) };
            self.in_time(self.engine()?.edit_alarms(Vec::new(), alarms.clone())).await?;
            self.expect_alarm(first.at);
            let mut unstored = self.unstored.lock();
            for alarm in &alarms {
                unstored.remove(alarm);
            }
        }
    }

    fn expect_alarm(&self, at: u64) {
        self.next_alarm.send_if_modified(|next| {
            let is_earlier = next.is_none_or(|next| at < next);
            if is_earlier {
                *next = Some(at);
            }
            is_earlier
        });
    }

    async fn keep_visiting(&self) -> Infallible {
        tokio::select! {
            biased;
            () = self.until_alarm() => {}
            () = time::sleep_awake(time::awake() + FIRST_LOOK_DELAY) => {}
        }
        loop {
            match self.look().await {
                // An engine in memory never waits.
                Ok(true) => tokio::task::yield_now().await,
                Ok(false) => tokio::select! {
                    biased;
                    () = self.until_alarm() => {}
                    () = self.until_next_look() => {}
                },
                Err(error) => {
                    tracing::debug!(%error, "the alarms are looked at again later");
                    time::sleep_awake(time::awake() + LOOK_INTERVAL).await;
                }
            }
        }
    }

    async fn until_alarm(&self) {
        let mut next_alarm = self.next_alarm.subscribe();
        loop {
            let next = *next_alarm.borrow_and_update();
            let wait = next.map(|at| at.saturating_sub(self.now()) + 1 + time::random_u64() % WAKE_SPREAD_MS);
            tokio::select! {
                biased;
                () = time::sleep(Duration::from_millis(wait.unwrap_or(0))), if wait.is_some() => return,
                _ = next_alarm.changed() => {}
            }
        }
    }

    async fn until_next_look(&self) {
        let is_quiet =
            self.next_alarm.borrow().is_none() && self.engine().is_ok_and(|engine| engine.has_costly_polls());
        let interval = if is_quiet { QUIET_LOOK_INTERVAL } else { LOOK_INTERVAL };
        loop {
            time::sleep_awake(time::awake() + interval).await;
            if self.engine().is_ok_and(|engine| !engine.lets_server_sleep()) {
                return;
            }
        }
    }

    /// Visits the objects of some alarms that are due. Returns whether there were any.
    #[boxed]
    async fn look(&self) -> Result<bool> {
        let engine = self.engine()?;
        self.has_looked.store(true, Ordering::Relaxed);
        self.next_alarm.send_replace(None);
        let Some(first) = self.in_time(engine.next_alarm()).await? else { return Ok(false) };
        self.expect_alarm(first);
        if first > engine.now() {
            return Ok(false);
        }
        let retry_at = alarm::time_for_retry(engine.now() + VISIT_LEASE_MS);
        let taken = self.in_time(engine.take_alarms(retry_at)).await?;
        // The earliest alarm of each object.
        let due: BTreeMap<_, _> = taken.iter().rev().map(|alarm| (&alarm.object, alarm)).collect();
        if due.is_empty() {
            return Ok(false);
        }
        let visits = join_all(due.values().map(|alarm| visit(&*engine, alarm, self.timeout))).await;
        let mut done = Vec::new();
        let mut next = Vec::new();
        for (object, visit) in due.into_keys().zip(visits) {
            let alarm = |at| Alarm { at, object: object.clone() };
            match visit {
                Ok(at) => {
                    done.push(alarm(retry_at));
                    next.extend(at.map(alarm));
                }
                Err(error) => {
                    tracing::debug!(name = object.name(), %error, "an object is visited again later");
                }
            }
        }
        self.in_time(engine.edit_alarms(done, next)).await?;
        Ok(true)
    }
}
