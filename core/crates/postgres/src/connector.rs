//! Keeps one link, and makes a new one when a call finds that broken. Under any fault, a client tries about once a second.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_base::url::PostgresUrl;
use ponos_engine::log;
use ponos_model::backoff::doubled;
use ponos_model::error::{Error, Result};

use crate::connection::Receiver;
use crate::link::{self, Link};
use crate::sessions::SessionMark;
use crate::target::Target;

const FIRST_PAUSE_MS: u64 = 100;
const LONGEST_PAUSE_MS: u64 = 1_000;
/// The server logs each login that it refuses.
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(1);
/// A client works without its second connection, so it tries that less often.
const SECOND_CONNECTION_PAUSE: Duration = Duration::from_secs(10);
/// The pauses grow until a link has lasted for this long.
pub(crate) const STABLE_LINK_AGE: Duration = Duration::from_secs(5);

pub(crate) struct Targets {
    pub(crate) main: Target,
    /// That of `listen_url`.
    pub(crate) direct: Option<Target>,
}

/// The attempts to connect since the last link that has lasted.
struct Attempts {
    count: u32,
    next: Instant,
    /// Calls get it until the next attempt.
    failure: Option<Error>,
    has_connected: bool,
}

pub(crate) struct Connector {
    pub(crate) receiver: Receiver,
    targets: Mutex<Arc<Targets>>,
    link: Mutex<Option<Arc<Link>>>,
    /// Is held while connecting.
    attempts: tokio::sync::Mutex<Attempts>,
    pub(crate) mark: SessionMark,
    /// Whether a link has had two connections. Each later one then needs them too.
    listens: AtomicBool,
    second_refused: Mutex<Option<Instant>>,
}

impl Connector {
    pub(crate) fn new(url: &PostgresUrl, receiver: Receiver, mark: SessionMark) -> Result<Self> {
        // The direct connection differs from the pooled one only in what its URL says.
        let mut inherited = url.keywords.clone();
        inherited.retain(|keyword, _| !["port", "hostaddr"].contains(&keyword.as_str()));
        let direct = url.listener.clone().map(|own| Target::new(inherited.into_iter().chain(own).collect()));
        let targets = Targets { main: Target::new(url.keywords.clone())?, direct: direct.transpose()? };
        let attempts = Attempts { count: 0, next: time::awake(), failure: None, has_connected: false };
        Ok(Self {
            receiver,
            targets: Mutex::new(Arc::new(targets)),
            link: Mutex::default(),
            attempts: attempts.into(),
            mark,
            second_refused: Mutex::default(),
            listens: AtomicBool::new(false),
        })
    }

    pub(crate) fn targets(&self) -> Arc<Targets> {
        self.targets.lock().clone()
    }

    pub(crate) fn open_link(&self) -> Option<Arc<Link>> {
        self.link.lock().clone().filter(|link| !link.is_closed())
    }

    pub(crate) async fn link(&self) -> Result<Arc<Link>> {
        match self.open_link() {
            Some(link) => Ok(link),
            None => Box::pin(self.connect()).await,
        }
    }

    /// The link, with its second connection if the server allows that. Only the client's driver calls this.
    pub(crate) async fn listening_link(&self) -> Result<Arc<Link>> {
        let link = self.link().await?;
        let last_refusal = *self.second_refused.lock();
        if link.has_both_connections()
            || last_refusal.is_some_and(|at| time::awake() < at + SECOND_CONNECTION_PAUSE)
        {
            return Ok(link);
        }
        match Box::pin(link.extend(&self.targets().main, &self.receiver)).await {
            Ok(()) => self.listens.store(true, Ordering::SeqCst),
            Err(error) if link.is_closed() => return Err(error),
            Err(error) => {
                *self.second_refused.lock() = Some(time::awake());
                if last_refusal.is_none() {
                    log!(warn, %error, "this client cannot open its second connection, so it polls");
                }
            }
        }
        Ok(link)
    }

    async fn connect(&self) -> Result<Arc<Link>> {
        let mut attempts = self.attempts.lock().await;
        if let Some(link) = self.open_link() {
            return Ok(link);
        }
        if let Some(old) = self.link.lock().take() {
            old.cut();
            if old.opened + STABLE_LINK_AGE <= time::awake() {
                attempts.count = 0;
            }
        }
        if let Some(error) = attempts.failure.as_ref().filter(|_| time::awake() < attempts.next) {
            return Err(error.again());
        }
        time::sleep_awake(attempts.next).await;
        attempts.count += 1;
        let pause =
            time::jitter(Duration::from_millis(doubled(FIRST_PAUSE_MS, LONGEST_PAUSE_MS, attempts.count)));
        // Before the attempt, which its caller may drop.
        attempts.next = time::awake() + pause;
        let targets = self.targets();
        let mark = targets.direct.is_none().then_some(self.mark);
        let listens = self.listens.load(Ordering::SeqCst);
        let opened = Link::open(&targets.main, &self.receiver, mark, !attempts.has_connected, listens).await;
        let opened = opened.map(Arc::new).map_err(|error| error.with_maybe_applied(false));
        attempts.failure = opened.as_ref().err().map(Error::again);
        attempts.has_connected |= opened.is_ok();
        match &opened {
            Ok(link) => {
                *self.link.lock() = Some(link.clone());
                // The fault that has broken the old link may have cut its second login too.
                *self.second_refused.lock() = None;
            }
            // The calls that have waited for this attempt share its failure.
            Err(error) if error.passes() => {
                attempts.next = attempts.next.max(time::awake() + Duration::from_millis(FIRST_PAUSE_MS));
            }
            Err(_) => attempts.next = time::awake() + PAUSE_AFTER_REFUSAL,
        }
        opened
    }

    /// Uses this login for all later connections, unless the server refuses it. Returns whether the user is another one.
    /// Postgres checks a password only at the start of a connection, so those of the same user stay.
    pub(crate) async fn log_in(&self, user: &str, password: &str) -> Result<bool> {
        let old = self.targets();
        let with_login = |target: &Target| target.with_login(user, password);
        let new = Targets { main: with_login(&old.main), direct: old.direct.as_ref().map(with_login) };
        let is_other_user = new.main.user() != old.main.user();
        let tried = link::find_primary(&new.main, &Receiver::default(), false).await.map(|_| is_other_user);
        if tried.as_ref().is_err_and(|error| !error.passes()) {
            return tried;
        }
        *self.targets.lock() = Arc::new(new);
        self.attempts.lock().await.next = time::awake();
        if let Some(link) = self.open_link().filter(|_| is_other_user) {
            link.cut();
        }
        tried
    }

    pub(crate) async fn close(&self) {
        let link = self.link.lock().take();
        match link.map(Arc::try_unwrap) {
            Some(Ok(link)) => link.close().await,
            Some(Err(in_use)) => in_use.cut(),
            None => {}
        }
    }
}
