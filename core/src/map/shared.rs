//! What all handles of one map in one client share: its replica, its link to the engine, its task.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_base::metrics::{Calls, Exposition, Labels, names};
use ponos_base::retry::Attempts;
use ponos_base::rt::{Tasks, span};
use ponos_base::time::{self, Instant};
use ponos_engine::{Engine, MapEngine, MapId, MapListener, Request, Tip, Verdict};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::map::op::Refusal;
use ponos_model::map::txn::Write;
use ponos_model::map::value::Position;
use ponos_model::op_id::OpId;
use ponos_store::object::{Kind, Object};
use tracing::Instrument;

use super::load::{load, unexpired_tip};
use super::local::{Captured, LocalMap, Status};
use super::task::Task;
use crate::expiry::{PolicyTracker, Tracked};
use crate::handle::{ClientContext, Handle};

/// A map that a client has open.
pub(crate) struct Shared {
    pub(super) id: MapId,
    pub(super) timeout: Duration,
    pub(super) max_value: usize,
    pub(super) engine: Arc<dyn Engine>,
    pub(super) link: Arc<dyn MapEngine>,
    pub(super) local: Arc<LocalMap>,
    pub(super) tasks: Tasks,
    pub(super) tracker: Arc<PolicyTracker>,
    seq: AtomicU64,
    writes: Calls,
}

impl Shared {
    /// Subscribes, loads the map and starts its task.
    #[boxed]
    pub(crate) async fn open(client: &ClientContext, id: MapId) -> Result<Arc<Self>> {
        let ClientContext { engine, timeout, max_value, expiry_task, .. } = client.clone();
        let object = Object::new(&id.scope, Kind::Map, &id.name, "");
        let tracker = Arc::new(PolicyTracker::new(object, engine.clone(), expiry_task));
        let deadline = time::now() + timeout;
        let tasks = Tasks::new().ok_or_else(|| Error::invalid("ponos runs inside a tokio runtime"))?;
        let local = Arc::new(LocalMap::new());
        let listener: Arc<dyn MapListener> = local.clone();
        let link =
            time::within(deadline, "opening", engine.map(id.clone(), Arc::downgrade(&listener))).await?;
        let snapshot = time::within(deadline, "loading", load(&*link, &id, &tracker)).await?;
        let (keys, revision) = (snapshot.entries.len(), snapshot.position.revision);
        tracing::debug!(map = id.name, keys, revision, "map is loaded");
        local.install(snapshot, None);
        local.set_status(Status::Live);
        local.ask(super::local::Need::Repair);
        let task = Task {
            id: id.clone(),
            tracker: tracker.clone(),
            link: link.clone(),
            local: local.clone(),
            expiries: 0,
        };
        tasks.spawn(task.run());
        // Their writer may be of a release that sets no alarms.
        local.first_deadline().into_iter().for_each(|deadline| tracker.set_alarm(deadline));
        let seq = AtomicU64::new(0);
        Ok(Arc::new(Self {
            id,
            timeout,
            max_value,
            engine,
            link,
            local,
            tasks,
            tracker,
            seq,
            writes: Calls::default(),
        }))
    }

    /// Destroys a map without loading it; returns whether it existed.
    #[boxed]
    pub(crate) async fn destroy(engine: &dyn Engine, id: MapId) -> Result<bool> {
        let link = engine.map(id, Weak::<LocalMap>::new()).await?;
        let existed = match link.tip().await {
            Err(error) if error.passes() => return Err(error),
            Ok(tip) => tip.is_some_and(|tip| !tip.has_expired(engine.now())),
            Err(_) => true,
        };
        let id = OpId { writer: time::random_u64(), seq: 1 };
        link.write(Request { id, write: Write::Destroy, retry_after: None }).await?;
        Ok(existed)
    }

    pub(super) fn deadline(&self) -> Instant {
        time::now() + self.timeout
    }

    pub(crate) fn expose(&self, out: &mut Exposition, labels: &Labels) {
        out.add(&names::MAP_STALE, labels, u8::from(self.local.status() != Status::Live));
        self.writes.expose(out, labels);
    }

    /// A name for the next write that is made here.
    pub(super) fn next_id(&self) -> OpId {
        OpId { writer: self.local.writer, seq: self.seq.fetch_add(1, Ordering::Relaxed) + 1 }
    }

    /// The newest position; `None` if the map does not exist, or has expired.
    pub(super) async fn tip(&self) -> Result<Option<Tip>> {
        let tip = unexpired_tip(&*self.link, &self.tracker).await?;
        if self.tracker.has_ttl() {
            self.local.kick.notify_one(); // the task waits for the deadline
        }
        Ok(tip)
    }
}

impl Tracked for Shared {
    fn tracker(&self) -> &PolicyTracker {
        &self.tracker
    }

    async fn read_policy(&self) -> Result<()> {
        self.tip().await.map(drop)
    }
}

impl Handle<Shared> {
    /// Has a write decided by the engine, once, and waits until the local copy shows it.
    pub(super) fn write(
        &self,
        operation: &'static str,
        write: Result<Write>,
    ) -> impl Future<Output = Result<Done>> {
        // A write is large: the future has room for it once.
        let mut request = write.map(|write| Request { id: self.next_id(), write, retry_after: None });
        async move {
            let began = self.writes.begin();
            let result = match request {
                Ok(ref mut request) => self.deliver(request).await,
                Err(error) => Err(error),
            };
            self.writes.end(began, result).map_err(|error| error.at(operation, &self.id.name))
        }
        .instrument(span(operation, &self.id.name))
    }

    async fn deliver(&self, request: &mut Request) -> Result<Done> {
        let _pass = self.enter()?;
        let deadline = self.deadline();
        let expected = Expected::new(&self.local, request.id.seq);
        // Also before the write, because the program may end right after it.
        self.tracker.set_alarm_in(request.write.shortest_ttl_ms());
        self.before_write(&request.write, deadline).await?;
        let verdict = self.insist(request, deadline).await?;
        // What refused a write, or made it needless, is shown as well.
        let position = match verdict {
            Verdict::Unknown => return Err(unknown()),
            Verdict::Applied { position, .. } => position,
            Verdict::Unchanged { .. } | Verdict::Refused(_) => self.local.tip(),
        };
        let shown = self.show(position, deadline, "showing the write").await;
        self.after_write(&request.write, verdict, deadline).await;
        if let Verdict::Refused(refusal) = verdict {
            return Err(refused(refusal, &request.write));
        }
        // Unless it has timed out, the map is gone or replaced, which is what a destroy wants.
        if let Err(error) = shown
            && (request.write != Write::Destroy || error.kind() == ErrorKind::Timeout)
        {
            return Err(error);
        }
        let (changed, matched) = match verdict {
            Verdict::Applied { matched, .. } => (true, matched),
            Verdict::Unchanged { matched } => (false, matched),
            Verdict::Refused(_) | Verdict::Unknown => (false, false),
        };
        Ok(Done { revision: position.revision, changed, matched, captured: expected.take() })
    }

    /// Makes sure that the revisions of a map with a time to live go on rising in its next incarnation.
    pub(super) async fn before_write(&self, write: &Write, deadline: Instant) -> Result<()> {
        if matches!(write, Write::Destroy) {
            return Ok(());
        }
        self.own.policy.before_write(&**self, deadline).await
    }

    /// Makes sure that what was written expires in time.
    pub(super) async fn after_write(&self, write: &Write, verdict: Verdict, deadline: Instant) {
        if matches!(write, Write::Destroy) {
            self.tracker.learn_end();
        } else if let Verdict::Applied { position, .. } = verdict {
            self.tracker.set_alarm_in(write.shortest_ttl_ms());
            self.own.policy.after_write(&**self, position.generation, deadline).await;
        }
    }

    /// Waits until the local copy shows what was done at `position`.
    pub(super) async fn show(&self, position: Position, deadline: Instant, what: &str) -> Result<()> {
        if !self.local.has_reached(position) {
            // In a box because it is seldom, and would make every write larger.
            let shown = Box::pin(time::within(deadline, what, async {
                if self.local.reached_unless_gone(position).await { Ok(()) } else { Err(undone()) }
            }));
            shown.await.map_err(|error| error.with_maybe_applied(true))?;
        }
        if self.local.is_replaced(position) { Err(undone()) } else { Ok(()) }
    }

    /// Sends a request until there is a verdict; one that may have arrived is sent as a retry.
    async fn insist(&self, request: &mut Request, deadline: Instant) -> Result<Verdict> {
        let before = self.local.position();
        let mut attempts = Attempts::until(deadline);
        loop {
            request.retry_after = attempts.repeats.then_some(before);
            if let Some(verdict) = attempts.make("the write", self.link.write(request.clone())).await? {
                return Ok(verdict);
            }
        }
    }
}

/// What became of a write.
#[derive(Debug)]
pub(super) struct Done {
    pub(super) revision: u64,
    pub(super) changed: bool,
    pub(super) matched: bool,
    pub(super) captured: Captured,
}

/// Forgets a write that is cancelled.
struct Expected<'a> {
    local: &'a LocalMap,
    seq: u64,
    taken: bool,
}

impl<'a> Expected<'a> {
    fn new(local: &'a LocalMap, seq: u64) -> Self {
        local.expect(seq);
        Self { local, seq, taken: false }
    }

    fn take(mut self) -> Captured {
        self.taken = true;
        self.local.captured(self.seq)
    }
}

impl Drop for Expected<'_> {
    fn drop(&mut self) {
        if !self.taken {
            drop(self.local.captured(self.seq));
        }
    }
}

/// The error for a write that was sent twice, and of which the engine has forgotten the first time: no deadline has
/// passed, and to ask once more would not help.
pub(super) fn unknown() -> Error {
    let message = "the connection was lost before the answer came, and the engine's log no longer tells whether \
                   the write was applied: the engine has lost data since, or trimmed its log";
    Error::unavailable(message).with_maybe_applied(true)
}

/// The error for a write whose generation was over before it could be shown.
fn undone() -> Error {
    let message = "the engine had applied the write, but has lost data since, or the map has ended: read before you repeat it";
    Error::unavailable(message).with_maybe_applied(true)
}

/// The error for a refused write: which condition, on which key.
pub(super) fn refused(refusal: Refusal, write: &Write) -> Error {
    refusal.error(match write {
        Write::One { key, .. } | Write::ClearIf(key, _) => Some(key),
        _ => None,
    })
}

/// The position a handle shows, for those who wait for one.
pub(super) fn at_least(position: Position, revision: u64) -> Position {
    Position { generation: position.generation, revision }
}
