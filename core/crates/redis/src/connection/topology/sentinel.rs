//! Follows the primary that sentinels name.
//!
//! Each sentinel is asked once a second, and at once when it announces a failover. All are asked, because one that is cut off
//! with the old primary goes on naming it. `model/topology/sentinels.rs` chooses among their answers.
//!
//! In a manual failover the old primary goes on taking writes, and its other replicas confirm them. A sentinel tells of the
//! failover some tenths of a second before it detaches the successor, so writes wait from then on.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_base::url::Sentinels;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::topology::sentinels::{Election, Report, Situation};
use ponos_model::topology::{ALL_SLOTS, Endpoint, Owner};
use tokio::sync::{Notify, watch};

use crate::answers;
use crate::codec::answer::{field, number, parts, text};
use crate::connection::login::Login;
use crate::connection::pause::{Pause, STRAGGLERS};
use crate::connection::servers::Servers;
use crate::connection::session::Session;
use crate::connection::socket::mux::Expects;
use crate::connection::socket::pubsub::{Router, Subscriber};
use crate::resp::Value;

/// How often a sentinel is asked.
const EVERY: Duration = Duration::from_secs(1);
/// How long it may take to answer.
const PATIENCE: Duration = Duration::from_secs(3);
/// So many working sentinels are enough: no more are learned from the others.
const ENOUGH: usize = 3;
/// The same while they disagree: the first three may be a minority that is cut off.
const ENOUGH_IN_DISPUTE: usize = 9;
/// The leader of a failover knows the new primary a second before it announces the switch.
const CHANNELS: [&str; 3] = ["+switch-master", "+promoted-slave", "+try-failover"];
/// For how many milliseconds writes wait at most for a failover that does not end.
const HOLD: u64 = 4_000;

/// By sentinel: whether it has named a primary; nothing before its first answer.
type Outcomes = BTreeMap<Endpoint, Option<Result<()>>>;

struct Watcher {
    servers: Arc<Servers>,
    settings: Sentinels,
    election: Mutex<Election>,
    /// Whether a second sentinel was ever heard of.
    has_several: AtomicBool,
    outcomes: watch::Sender<Outcomes>,
}

/// Follows the sentinels from now on. Returns when they have named a primary.
pub(crate) async fn start(servers: &Arc<Servers>, settings: Sentinels, deadline: Instant) -> Result<()> {
    let watcher = Arc::new(Watcher {
        servers: servers.clone(),
        settings,
        election: Mutex::default(),
        outcomes: watch::Sender::default(),
        has_several: AtomicBool::new(servers.connector.deployment.seeds.len() > 1),
    });
    servers.connector.deployment.seeds.iter().for_each(|seed| watcher.add(seed.clone()));
    let all_have_answered = |outcomes: &Outcomes| outcomes.values().all(Option::is_some);
    watcher.wait(deadline, |outcomes| first_working(outcomes).is_some() || all_have_answered(outcomes)).await;
    watcher.wait(time::now() + STRAGGLERS, all_have_answered).await;
    let announcer = first_working(&watcher.outcomes.borrow());
    announcer.iter().for_each(|sentinel| watcher.follow_choice(sentinel));
    if watcher.primary().is_some() { Ok(()) } else { Err(failure(&watcher.outcomes.borrow())) }
}

fn first_working(outcomes: &Outcomes) -> Option<Endpoint> {
    let working = outcomes.iter().find(|(_, outcome)| matches!(outcome, Some(Ok(()))));
    working.map(|(sentinel, _)| sentinel.clone())
}

/// The error if no sentinel names the primary, with the cause of each.
fn failure(outcomes: &Outcomes) -> Error {
    let (mut kind, mut causes) = (ErrorKind::Unavailable, Vec::new());
    for (sentinel, outcome) in outcomes {
        let error = outcome.as_ref().and_then(|outcome| outcome.as_ref().err());
        if error.is_some_and(|error| error.kind() == ErrorKind::Invalid) {
            kind = ErrorKind::Invalid;
        }
        causes.push(format!("{sentinel} {}", error.map_or("does not answer", Error::message)));
    }
    Error::new(kind, format!("no sentinel names the primary: {}", causes.join("; ")))
}

impl Watcher {
    async fn wait(&self, deadline: Instant, holds: impl Fn(&Outcomes) -> bool) {
        let mut outcomes = self.outcomes.subscribe();
        drop(time::within(deadline, "asking", async { Ok(outcomes.wait_for(holds).await.is_ok()) }).await);
    }

    fn add(self: &Arc<Self>, sentinel: Endpoint) {
        let is_new = |outcomes: &mut Outcomes| {
            !outcomes.contains_key(&sentinel) && outcomes.insert(sentinel.clone(), None).is_none()
        };
        if self.outcomes.send_if_modified(is_new) {
            self.servers.spawn(self.clone().keep(sentinel));
        }
    }

    fn record(&self, sentinel: &Endpoint, outcome: Result<()>) {
        self.outcomes.send_modify(|outcomes| {
            outcomes.insert(sentinel.clone(), Some(outcome));
            let all_fail = outcomes.values().all(|outcome| matches!(outcome, Some(Err(_))));
            let before = self.servers.set_sentinel_failure(all_fail.then(|| failure(outcomes)));
            if all_fail
                && before.is_none_or(|before| before.kind() != failure(outcomes).kind())
                && !self.servers.nodes().is_empty()
            {
                ponos_engine::log!(warn, error = %failure(outcomes), "the client cannot follow a failover");
            }
        });
    }

    fn count_working(&self) -> usize {
        self.outcomes.borrow().values().filter(|outcome| !matches!(outcome, Some(Err(_)))).count()
    }

    /// Follows one sentinel. One that the URL does not list is forgotten when it fails and others work.
    async fn keep(self: Arc<Self>, sentinel: Endpoint) {
        let (mut pause, is_seed) =
            (Pause::default(), self.servers.connector.deployment.seeds.contains(&sentinel));
        loop {
            pause.wait(EVERY).await;
            let Err(mut error) = self.follow(&sentinel).await;
            if error.passes() {
                error = Error::unavailable(format!("does not answer ({})", error.message()));
            }
            ponos_engine::log!(debug, %sentinel, %error, "a sentinel names no primary");
            self.record(&sentinel, Err(error));
            if !is_seed && self.count_working() > 0 {
                return self.outcomes.send_modify(|outcomes| drop(outcomes.remove(&sentinel)));
            }
        }
    }

    async fn follow(self: &Arc<Self>, sentinel: &Endpoint) -> Result<std::convert::Infallible> {
        let announced = Arc::new(Notify::new());
        let deadline = time::now() + self.servers.connector.url.connect_timeout;
        let session =
            time::within(deadline, self.servers.connector.activity(), self.connect(sentinel, &announced))
                .await?;
        let id = session.ask(redis::cmd("SENTINEL").arg("MYID"));
        let id = answers::if_allowed(time::within(time::now() + PATIENCE, "the answer", id).await)?;
        let id = text(&id).map_or_else(|| sentinel.to_string(), str::to_owned);
        let ended = self.poll(&session, &id, &announced).await;
        self.election.lock().forget(&id);
        ended
    }

    async fn poll(
        self: &Arc<Self>,
        session: &Session,
        id: &str,
        announced: &Notify,
    ) -> Result<std::convert::Infallible> {
        let sentinel = &session.endpoint;
        let mut was_replacing = false;
        let mut next_search = time::now();
        loop {
            let (report, is_replacing) =
                time::within(time::now() + PATIENCE, "the answer", self.ask(session)).await?;
            self.election.lock().take(id, report.clone());
            // The first choice waits for the other sentinels: see `start`.
            if self.primary().is_some() {
                self.follow_choice(sentinel);
            }
            // Before the first report lets `open` return: the sentinel of the URL may be gone a moment later.
            let is_time = time::now() >= next_search || self.election.lock().is_disputed();
            if is_time && self.wants_more() {
                next_search = time::now() + 10 * EVERY;
                time::within(time::now() + PATIENCE, "the answer", self.learn_others(session)).await?;
            }
            if !std::mem::replace(&mut was_replacing, is_replacing) && is_replacing {
                self.hold_writes(&report.primary);
            }
            self.record(sentinel, Ok(()));
            tokio::select! {
                biased;
                () = announced.notified() => {}
                () = time::sleep(time::jitter(EVERY)) => {}
            }
        }
    }

    /// Without a login of their own, sentinels get none, or that of the servers if they want one.
    async fn connect(&self, sentinel: &Endpoint, announced: &Arc<Notify>) -> Result<Session> {
        let (connector, router) = (&self.servers.connector, Arc::new(Router::default()));
        for channel in CHANNELS {
            router.add(channel.as_bytes(), 0, Subscriber::Wake(announced.clone()));
        }
        let own = Login::of(self.settings.user.clone(), self.settings.password.clone());
        let mut session = connector.connect_as(sentinel, own.as_ref(), router.clone()).await;
        let is_login =
            |error: &Error| error.kind() == ErrorKind::Invalid && answers::refusal(error).is_some();
        let shared = connector.login.lock().clone();
        if own.is_none() && shared.is_some() && session.as_ref().is_err_and(is_login) {
            session = connector.connect_as(sentinel, shared.as_ref(), router).await;
        }
        let session = session.map_err(|error| match answers::refusal(&error) {
            Some(refusal) if is_login(&error) => Error::invalid(format!(
                "refuses the login: check sentinel_user and sentinel_password ({refusal})"
            )),
            _ => error,
        })?;
        if session.hello.mode != "sentinel" {
            return Err(Error::invalid("is no sentinel: list the sentinels (port 26379), or write redis://"));
        }
        // One at a time: a user may have the right to only some. Without any, the switch is found a second later.
        for channel in CHANNELS {
            drop(
                session.ask_for(&redis::cmd("SUBSCRIBE").arg(channel).get_packed_command(), Expects::Answer),
            );
        }
        Ok(session)
    }

    fn query<'a>(&self, session: &'a Session, what: &str) -> impl Future<Output = Result<Value>> + use<'a> {
        session.ask(redis::cmd("SENTINEL").arg(what).arg(&self.settings.name))
    }

    /// Also returns whether the sentinel has begun to replace the primary that it names.
    async fn ask(&self, session: &Session) -> Result<(Report, bool)> {
        // In this order: an old address must not come with a new epoch.
        let (about, address) =
            (self.query(session, "MASTER"), self.query(session, "GET-MASTER-ADDR-BY-NAME"));
        let about = answers::if_allowed(about.await)?;
        let fails_over =
            field(&about, "flags").and_then(text).is_some_and(|flags| flags.contains("failover_in_progress"));
        let epoch = field(&about, "config-epoch").and_then(number).unwrap_or(0);
        if let [host, port] = parts(&address.await.map_err(answers::greeted)?)
            && let Some(primary) = endpoint(host, port)
        {
            let is_replacing = fails_over && address_in(&about).as_ref() == Some(&primary);
            return Ok((Report { primary, epoch }, is_replacing));
        }
        let all = answers::if_allowed(session.ask(redis::cmd("SENTINEL").arg("MASTERS")).await)?;
        let names: Vec<_> =
            parts(&all).iter().filter_map(|primary| text(field(primary, "name")?)).take(10).collect();
        Err(Error::invalid(format!("does not know the name in the url; it knows {names:?}")))
    }

    fn primary(&self) -> Option<Endpoint> {
        self.servers.slots.read().owner(0).map(|owner| owner.endpoint.clone())
    }

    /// Switches to the chosen primary, after a report of `sentinel`.
    fn follow_choice(&self, sentinel: &Endpoint) {
        // The lock keeps the order of two switches.
        let mut election = self.election.lock();
        let chosen = election.choose(Situation {
            now: time::steady_ms(),
            primary_works: self.servers.nodes().iter().any(|node| node.works()),
            has_one_sentinel: !self.has_several.load(Ordering::Relaxed),
        });
        if let Some(primary) = chosen.filter(|chosen| self.primary().as_ref() != Some(chosen)) {
            ponos_engine::log!(info, %primary, %sentinel, "a sentinel has named the primary");
            let owner = Owner { endpoint: primary.clone(), announcer: Some(sentinel.clone()) };
            self.servers.reassign(|slots| slots.assign(ALL_SLOTS, &owner));
        }
    }

    fn wants_more(&self) -> bool {
        let enough = if self.election.lock().is_disputed() { ENOUGH_IN_DISPUTE } else { ENOUGH };
        self.count_working() < enough
    }

    fn hold_writes(&self, primary: &Endpoint) {
        for node in self.servers.nodes().iter().filter(|node| node.owner.endpoint == *primary) {
            node.paused_until.store(time::steady_ms() + HOLD, Ordering::Relaxed);
        }
    }

    async fn learn_others(self: &Arc<Self>, session: &Session) -> Result<()> {
        let others = answers::if_allowed(self.query(session, "SENTINELS").await)?;
        for other in parts(&others) {
            self.has_several.store(true, Ordering::Relaxed);
            // One that is only "disconnected" may work: this sentinel has just found it, or is connecting again.
            let is_up = field(other, "flags").and_then(text).is_some_and(|flags| !flags.contains("s_down"));
            if let Some(found) = address_in(other).filter(|_| is_up && self.wants_more()) {
                self.add(found);
            }
        }
        Ok(())
    }
}

fn endpoint(host: &Value, port: &Value) -> Option<Endpoint> {
    Some(Endpoint::new(text(host)?, number(port)?.try_into().ok()?))
}

/// The address in what a sentinel says about a server.
fn address_in(about: &Value) -> Option<Endpoint> {
    endpoint(field(about, "ip")?, field(about, "port")?)
}
