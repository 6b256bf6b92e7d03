//! What all handles of one stream in one client share: its link to the engine, what is known of it, its tasks.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_engine::Engine;
use ponos_engine::step::Home;
use ponos_engine::stream::{StreamEngine, StreamId, StreamListener, Tail};
use ponos_handler::Quarantine;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::format;
use ponos_model::op_id::OpId;
use ponos_model::parts::Part;
use ponos_model::policy::Policy;
use ponos_model::stream::directory::Directory;
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::KEEP_ALL;
use ponos_model::stream::record::EventId;
use ponos_store::object::{Kind, Object};

use super::inspect::metrics::StreamMeters;
use super::local::LocalStream;
use super::{DirectoryLink, PartSet};
use crate::expiry::PolicyTracker;
use crate::handle::{ClientContext, Handle};

/// The longest wait for the next delayed event.
const LONGEST: Duration = Duration::from_secs(60);

/// How soon delayed events that are due are tried again after a failure.
const AGAIN: Duration = Duration::from_millis(500);

/// How often an inspected stream with readers is asked where it is.
const POLL: Duration = Duration::from_secs(1);

/// A stream that a client has open.
pub(crate) struct Shared {
    pub(super) id: StreamId,
    pub(super) is_inspected: bool,
    pub(super) timeout: Duration,
    pub(super) max_value: usize,
    pub(super) engine: Arc<dyn Engine>,
    pub(super) link: Arc<dyn StreamEngine>,
    pub(super) local: Arc<LocalStream>,
    pub(super) tasks: Tasks,
    /// The parts of a stream share them.
    pub(crate) meters: Arc<StreamMeters>,
    pub(super) tracker: PolicyTracker,
    /// The [doubts](super::local::Known::doubts) at the last read of the policy.
    pub(super) answered_doubts: AtomicU64,
    /// The settings of the last handle whose limits wait for its first publish.
    pub(super) unstored_limits: Mutex<Policy>,
    pub(super) client: ClientContext,
    pub(super) quarantine: Quarantine,
    /// Of a stream with parts. Its calls go to these, and its own link stays unused.
    pub(super) parts: Option<Arc<PartSet>>,
    /// Of one of those parts.
    pub(super) part: Option<Part>,
    /// Of a part: all parts.
    pub(super) set: OnceLock<Weak<PartSet>>,
    /// Of a part: the streams that it has sent dead letters to since their directories were checked.
    pub(super) written_dead_letters: Mutex<BTreeSet<String>>,
    /// Whether its name has gone to a stream with other parts.
    pub(super) is_replaced: AtomicBool,
    writer: u64,
    seq: AtomicU64,
}

impl Shared {
    /// Looks where the stream is.
    #[boxed]
    pub(crate) async fn open(
        client: &ClientContext,
        mut id: StreamId,
        is_inspected: bool,
    ) -> Result<Arc<Self>> {
        let engine = &client.engine;
        let timeout = client.timeout;
        // Before the first timer, which would panic.
        tokio::runtime::Handle::try_current().map_err(|_| no_runtime())?;
        let deadline = time::now() + timeout;
        let local = Arc::new(LocalStream::default());
        let sink: Arc<dyn StreamListener> = local.clone();
        let opening = if is_inspected {
            id.codec = time::within(deadline, "opening", stored_codec(&**engine, &id)).await?;
            engine.inspect_stream(id.clone(), Arc::downgrade(&sink))
        } else {
            engine.stream(id.clone(), Arc::downgrade(&sink))
        };
        let link = time::within(deadline, "opening", opening).await?;
        let shared = Self::new(client, id, is_inspected, link, local)?;
        let tail = match time::within(deadline, "opening", shared.unexpired_tail()).await {
            Err(error) if format::is_outdated(&error) => migrate(&*shared.link, &shared.id, timeout).await,
            tail => tail,
        }?;
        shared.learn(tail.as_ref(), EventId::default())?;
        Ok(shared.started())
    }

    /// A stream of which nothing is known yet.
    pub(super) fn new(
        client: &ClientContext,
        id: StreamId,
        is_inspected: bool,
        link: Arc<dyn StreamEngine>,
        local: Arc<LocalStream>,
    ) -> Result<Self> {
        let ClientContext { engine, timeout, max_value, quarantine, expiry_task, .. } = client.clone();
        let tasks = Tasks::new().ok_or_else(no_runtime)?;
        Ok(Self {
            tracker: PolicyTracker::new(
                Object::new(&id.scope, Kind::Stream, &id.name, ""),
                engine.clone(),
                expiry_task,
            ),
            id,
            is_inspected,
            timeout,
            max_value,
            engine,
            link,
            local,
            tasks,
            meters: Arc::default(),
            answered_doubts: AtomicU64::new(0),
            unstored_limits: Mutex::default(),
            client: client.clone(),
            quarantine,
            parts: None,
            part: None,
            set: OnceLock::new(),
            written_dead_letters: Mutex::default(),
            is_replaced: AtomicBool::new(false),
            writer: time::random_u64(),
            seq: AtomicU64::new(0),
        })
    }

    /// Starts its task.
    pub(super) fn started(self) -> Arc<Self> {
        let shared = Arc::new(self);
        let ending = Ending(shared.local.clone());
        if shared.is_inspected {
            shared.tasks.spawn(poll(Arc::downgrade(&shared), ending));
        } else {
            shared.tasks.spawn(release(Arc::downgrade(&shared), ending));
        }
        shared
    }

    /// Inspects another stream of its scope.
    pub(super) async fn neighbour(&self, name: &str) -> Result<Arc<Handle<Self>>> {
        let id = StreamId { name: name.to_owned(), ..self.id.clone() };
        Ok(Handle::apart(Self::open(&self.client, id, true).await?, &self.client))
    }

    /// Destroys a stream without opening it; returns whether it existed.
    pub(crate) async fn destroy(client: &ClientContext, id: StreamId) -> Result<bool> {
        let link = client.engine.stream(id.clone(), Weak::<LocalStream>::new()).await?;
        destroy(client, &id, &*link).await
    }

    /// The same for this open one.
    pub(super) async fn end_incarnation(&self) -> Result<bool> {
        let existed =
            time::within(self.deadline(), "destroying", destroy(&self.client, &self.id, &*self.link)).await?;
        self.tracker.learn_end();
        Ok(existed)
    }

    /// From now on all that happens to the stream is notified here; whether it was not before, so that what was has to be
    /// asked for.
    pub(super) async fn listen(&self) -> Result<bool> {
        time::within(self.deadline(), "subscribing", self.link.listen()).await
    }

    /// Takes in where the stream is; `heard` was its last event when that was asked.
    fn learn(&self, tail: Option<&Tail>, heard: EventId) -> Result<EventId> {
        if self.part.is_none() {
            let directory = tail.and_then(|tail| Directory::decode(&tail.codec));
            self.set_replaced(directory.is_some());
            if let Some(directory) = directory {
                return Err(directory.error());
            }
        }
        let Some(tail) = tail else {
            // Newer events have come meanwhile.
            if self.local.known().last == heard {
                self.local.learn(EventId::default());
            }
            return Ok(EventId::default());
        };
        format::check_codec("stream", &tail.codec, &self.id.codec)?;
        self.local.learn(tail.last);
        self.local.forget_before(tail.first);
        if let Some(due) = tail.due {
            self.local.delayed(due);
        }
        Ok(tail.last)
    }

    /// Asks the engine for the history of the stream.
    pub(super) async fn lineage(&self) -> Result<Lineage> {
        time::within(self.deadline(), "looking into the past of the stream", self.link.lineage()).await
    }

    /// Asks the engine what is left of a position of the past; nothing if that was in another incarnation of the stream.
    pub(super) async fn trace(&self, at: EventId) -> Result<Option<EventId>> {
        Ok(self.lineage().await?.common(at))
    }

    /// Asks the engine where the stream is; the last event is of generation 0 if it does not exist.
    pub(super) async fn ask(&self) -> Result<Option<Tail>> {
        self.check_part_is_current()?;
        let heard = self.local.known().last;
        let tail =
            time::within(self.deadline(), "asking for the end of the stream", self.unexpired_tail()).await?;
        self.learn(tail.as_ref(), heard)?;
        Ok(tail)
    }

    pub(super) fn deadline(&self) -> Instant {
        time::now() + self.timeout
    }

    /// Where steps with it are done.
    pub(super) fn home(&self) -> Home {
        Home { engine: self.engine.clone(), scope: self.id.scope.clone(), timeout: self.timeout }
    }

    /// Refuses a payload that is too large.
    pub(super) fn fits(&self, payload: &[u8]) -> Result<()> {
        let (size, most) = (payload.len(), self.max_value);
        if size > most {
            let message = format!(
                "the payload has {size} bytes and the limit is {most}; raise it with ?max_value= in the url, or send less"
            );
            return Err(Error::invalid(message));
        }
        Ok(())
    }

    /// Names for so many events that are published here: the first of them.
    pub(super) fn next_ids(&self, number: usize) -> OpId {
        OpId { writer: self.writer, seq: self.seq.fetch_add(number as u64, Ordering::Relaxed) + 1 }
    }
}

fn no_runtime() -> Error {
    Error::invalid("ponos runs inside a tokio runtime")
}

/// Destroys a stream, also one that cannot be read. Returns whether it existed: one that has expired did not.
async fn destroy(client: &ClientContext, id: &StreamId, link: &dyn StreamEngine) -> Result<bool> {
    let now = client.engine.now();
    let tail = match link.tail().await {
        // It may be a directory, whose parts nobody would find again.
        Err(error) if error.is_outage() && !format::is_outdated(&error) => return Err(error),
        tail => tail,
    };
    if let Ok(Some(tail)) = &tail
        && let Some(directory) = Directory::decode(&tail.codec)
    {
        let existed = DirectoryLink::new(client, id).destroy_parts(directory.count).await?;
        link.destroy().await.map_err(|error| error.with_maybe_applied(true))?;
        return Ok(existed);
    }
    let directory = DirectoryLink::new(client, id);
    if matches!(tail, Ok(None))
        && ponos_model::parts::owner_of(&id.scope).is_none()
        && let Some(copy) = directory.lost().await
    {
        return directory.destroy_parts(copy.count).await;
    }
    let was_stored = link.destroy().await?;
    Ok(was_stored && !matches!(tail, Ok(Some(tail)) if tail.has_expired(now)))
}

async fn stored_codec(engine: &dyn Engine, id: &StreamId) -> Result<String> {
    let tail = engine.inspect_stream(id.clone(), Weak::<LocalStream>::new()).await?.tail().await?;
    let absent = || Error::not_found(format!("there is no such stream in the scope {}", quoted(&id.scope)));
    Ok(tail.filter(|tail| !tail.has_expired(engine.now())).ok_or_else(absent)?.codec)
}

/// Makes up for lost notifications of an inspected stream, and ends its readers with the client.
async fn poll(shared: Weak<Shared>, ending: Ending) {
    loop {
        time::sleep(POLL).await;
        let Some(stream) = shared.upgrade().filter(|stream| !stream.client.gate.is_closed()) else { return };
        if ending.0.wants_events()
            && let Err(error) = stream.ask().await
        {
            tracing::debug!(stream = stream.id.name, %error, "could not look where the stream is");
        }
    }
}

/// Migrates a stream to today's format. The time limit holds for each step: a long stream may need many.
async fn migrate(link: &dyn StreamEngine, id: &StreamId, timeout: Duration) -> Result<Option<Tail>> {
    tracing::info!(stream = id.name, "migrating the stream to format {}", format::CURRENT);
    while !time::within(time::now() + timeout, "migrating", link.migrate()).await? {}
    time::within(time::now() + timeout, "opening", link.tail()).await
}

impl std::fmt::Debug for Shared {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{:?}, {:?}", self.id.name, self.local)
    }
}

/// Whatever ends the task of a stream, also the end of its runtime, readers are at their end.
struct Ending(Arc<LocalStream>);

impl Drop for Ending {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Has delayed events appended when they are due: any client that has the stream open does it for all.
async fn release(shared: Weak<Shared>, ending: Ending) {
    let local = &ending.0;
    let mut due = local.watch_due();
    loop {
        let next = *due.borrow_and_update();
        let Some(stream) = shared.upgrade() else { return };
        let clock = || shared.upgrade().map_or(0, |stream| stream.engine.now());
        let wait =
            next.map(|next| Duration::from_millis(next.saturating_sub(stream.engine.now())).min(LONGEST));
        drop(stream);
        let changed = async { due.changed().await.is_ok() };
        let told = match wait {
            None => changed.await,
            Some(wait) => tokio::select! {
                told = changed => told,
                _ = time::sleep_by(clock, time::after(wait)) => {
                    let Some(stream) = shared.upgrade() else { return };
                    local.released();
                    if let Err(error) = stream.link.release(KEEP_ALL).await {
                        tracing::debug!(stream = stream.id.name, %error, "delayed events are tried again");
                        time::sleep(AGAIN).await;
                        local.delayed(next.unwrap_or(0));
                    }
                    true
                }
            },
        };
        if !told {
            return;
        }
    }
}
