//! What all handles of one pool in one client share, and the steps that a client takes in slots that are not its own.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{Notify, watch};

use super::board;
use super::options::{GROUP, PoolOptions};
use super::unreadable::UnreadableCell;
use crate::engine::pool::{PoolEngine, PoolId, PoolSink, Topic};
use crate::engine::step::Home;
use crate::engine::{Engine, Reply};
use crate::error::{Error, ErrorKind, Result};
use crate::model::pool::backlog::Change;
use crate::model::pool::cells::{Cell, News, Verdict, Write};
use crate::model::pool::groups::{Groups, MOST};
use crate::model::pool::queue::Place;
use crate::model::pool::store::{Store, job_cell, record};
use crate::model::pool::visit::Visit;
use crate::model::pool::{JobId, Refused, SlotId, job::Record, pause};
use crate::retry::Attempts;
use crate::rt::{Gate, Pass};
use crate::time;

/// How long a caller waits for a message about a job, at least, before it looks by itself.
const LOOK: Duration = Duration::from_secs(1);

/// How many residents a client remembers.
const NOTED: usize = 10_000;

/// A pool that a client has open.
pub(crate) struct Shared {
    pub(super) id: PoolId,
    pub(super) options: PoolOptions,
    pub(super) engine: Arc<dyn Engine>,
    pub(super) link: Arc<dyn PoolEngine>,
    pub(super) timeout: Duration,
    pub(super) max_value: usize,
    /// The groups of workers, and the tenants that they serve, as they were when this client looked last.
    pub(super) groups: Mutex<Arc<Groups>>,
    /// The residents to which this client has written last, by key.
    pub(super) residents: Mutex<HashMap<String, JobId>>,
    chance: time::RandomNumbers,
    gate: Gate,
    ends: Arc<Ends>,
    /// Tells all workers of this program to leave; each listens until it has left.
    leave: watch::Sender<bool>,
    client: Arc<Gate>,
}

impl std::fmt::Debug for Shared {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{:?}", self.id.name)
    }
}

/// Who waits for the end of which job.
#[derive(Default)]
struct Ends {
    redrawn: Notify,
    waiting: Mutex<HashMap<Place, Weak<watch::Sender<u64>>>>,
}

impl Ends {
    /// Tells all who wait that they are to look.
    fn look(&self) {
        self.waiting
            .lock()
            .values()
            .filter_map(Weak::upgrade)
            .for_each(|told| told.send_modify(|times| *times += 1));
    }
}

impl PoolSink for Ends {
    fn redrawn(&self, _from: u64, _to: u64, _cells: Vec<Cell>) {
        self.redrawn.notify_waiters();
    }

    fn news(&self, _news: News) {}

    fn freed(&self, _limit: &str, _freed: u64) {}

    fn ended(&self, slot: SlotId, job: &JobId) {
        let told = self.waiting.lock().get(&(slot, job.clone())).and_then(Weak::upgrade);
        if let Some(told) = told {
            told.send_modify(|times| *times += 1);
        }
    }

    fn lost(&self) {}

    fn restored(&self) {
        self.look();
    }
}

impl Shared {
    /// Where steps are done that belong to what is written here.
    pub(super) fn home(&self) -> Home {
        Home { engine: self.engine.clone(), scope: self.id.scope.clone(), timeout: self.timeout }
    }

    pub(crate) async fn open(
        engine: Arc<dyn Engine>,
        id: PoolId,
        options: PoolOptions,
        timeout: Duration,
        max_value: usize,
        client: Arc<Gate>,
    ) -> Result<Arc<Self>> {
        let ends = Arc::new(Ends::default());
        let sink: Arc<dyn PoolSink> = ends.clone();
        let opening = async {
            let link = engine.pool(id.clone(), Arc::downgrade(&sink)).await?;
            let nodes = board::Nodes::default();
            let changed = board::change(&*link, None, &nodes, |store| {
                found(store, &options, GROUP)?;
                Ok(Mutex::new(Arc::new(store.groups().clone())))
            });
            let (groups, _) = changed.await?.ok_or_else(|| Error::internal("nobody was to be dead"))?;
            Ok((link, groups))
        };
        let (link, groups) = time::within(time::now() + timeout, "opening", opening).await?;
        let (gate, leave) = (Gate::default(), watch::Sender::new(false));
        let shared = Self {
            id,
            options,
            engine,
            link,
            timeout,
            max_value,
            groups,
            residents: Mutex::default(),
            chance: time::RandomNumbers::default(),
            gate,
            ends,
            leave,
            client,
        };
        Ok(Arc::new(shared))
    }

    /// Destroys a pool without opening it; returns whether it existed.
    pub(crate) async fn destroy(engine: &dyn Engine, id: PoolId) -> Result<bool> {
        engine.pool(id, Weak::<Ends>::new()).await?.destroy().await
    }

    pub(crate) const fn options(&self) -> &PoolOptions {
        &self.options
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.gate.is_closed()
    }

    /// This is the resident of a key now.
    pub(super) fn note_resident(&self, key: &str, resident: Option<JobId>) {
        let mut residents = self.residents.lock();
        if residents.len() >= NOTED {
            residents.clear(); // those that are still written to come back
        }
        match resident {
            Some(resident) => drop(residents.insert(key.to_owned(), resident)),
            None => drop(residents.remove(key)),
        }
    }

    /// Lets a call in, unless the pool is closed.
    pub(super) fn enter(&self) -> Result<Pass> {
        self.gate.enter().ok_or_else(|| self.closed())
    }

    pub(super) fn closed(&self) -> Error {
        let what = if self.client.is_closed() { "client" } else { "pool" };
        Error::closed(format!("the {what} is closed; open a new one"))
    }

    /// Is set when a worker is to leave.
    pub(super) fn leaves(&self) -> watch::Receiver<bool> {
        self.leave.subscribe()
    }

    /// Has all workers hand over what they have, and waits for that and for calls in flight.
    pub(crate) async fn close(&self) {
        if !self.gate.close() {
            return;
        }
        self.leave.send_replace(true);
        self.gate.empty().await; // a call may be about to begin a worker
        self.leave.closed().await;
    }

    /// Waits until the board changes after this call.
    pub(super) fn redrawn(&self) -> impl Future<Output = Result<()>> + '_ {
        let redrawn = self.ends.redrawn.notified();
        async {
            redrawn.await;
            Ok(())
        }
    }

    /// The board as it is now: workers, groups, limits, and who owns which slot.
    pub(super) async fn board(&self) -> Result<Store> {
        board::read(&self.ask(|| self.link.board()).await?.1)
    }

    /// A job as it is now.
    pub(super) async fn job(&self, slot: SlotId, id: &JobId) -> Result<Option<Record>> {
        let cell = self.ask(|| self.link.read(slot, vec![job_cell(id)])).await?.pop().flatten();
        let unreadable = || UnreadableCell { slot, cell: (job_cell(id), None) }.error();
        cell.map(|cell| record(&cell).ok_or_else(unreadable)).transpose()
    }

    /// What the engine answers to something that changes nothing. If the connection is lost meanwhile, it is asked again.
    async fn ask<'a, T>(&'a self, question: impl Fn() -> Reply<'a, T>) -> Result<T> {
        let mut attempts = Attempts::until(time::now() + self.timeout);
        loop {
            let answer = attempts.make("the answer", question()).await;
            if let Some(answer) = answer.map_err(|error| error.with_maybe_applied(false))? {
                return Ok(answer);
            }
        }
    }

    /// What the engine answers, if it does so in time.
    pub(super) async fn answer<T>(&self, asked: impl Future<Output = Result<T>>) -> Result<T> {
        time::within(time::now() + self.timeout, "the answer", asked).await
    }

    /// Waits until `ready` has something to say about a job: it is looked at now, and when it ends or reports progress. A message may be lost, so
    /// it is also looked at after an eighth of the time that the caller has waited.
    pub(super) async fn wait<T>(
        &self,
        slot: SlotId,
        id: &JobId,
        ready: impl Fn(Option<Record>) -> Option<T>,
    ) -> Result<T> {
        // One who waits for the same job as another is told with it.
        let told = {
            let mut waiting = self.ends.waiting.lock();
            waiting.retain(|_, told| told.strong_count() > 0);
            let known = waiting.get(&(slot, id.clone())).and_then(Weak::upgrade);
            known.unwrap_or_else(|| {
                let told = Arc::new(watch::Sender::new(0));
                waiting.insert((slot, id.clone()), Arc::downgrade(&told));
                told
            })
        };
        let mut hears = told.subscribe();
        // From here on the end is told, so a look shows it or something tells of it.
        self.ask(|| self.link.listen(Topic::Ends)).await?;
        let began = time::now();
        let mut record = self.job(slot, id).await?;
        loop {
            if let Some(found) = ready(record) {
                return Ok(found);
            }
            record = loop {
                let look = time::now() + time::jitter((time::since(began) / 8).max(LOOK));
                let told = async { hears.changed().await.map_err(|_| self.closed()) };
                match time::within(look, "the end of the task", told).await {
                    Err(error) if error.kind() != ErrorKind::Timeout => return Err(error),
                    _ => {}
                }
                match self.job(slot, id).await {
                    // It goes on waiting while the engine is out of reach.
                    Err(error) if matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) => {}
                    looked => break looked?,
                }
            };
        }
    }

    /// Takes a step in a slot that is not ours, on the cells `roots` and those that follow from them. It is repeated until its
    /// deadline if that does no harm.
    pub(super) async fn step<T>(
        &self,
        slot: SlotId,
        roots: Vec<String>,
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) -> Result<T> {
        let taken = self.attempt(slot, None, roots, step).await?;
        taken.map_err(|(refused, repeated)| error(&refused).with_maybe_applied(repeated))
    }

    /// As [`Shared::step`]. `new` is the job that it asks for, with the version of the assignments by which its slot was found.
    /// If it is refused, this says why, and whether an earlier attempt may have been done.
    pub(super) async fn attempt<T>(
        &self,
        slot: SlotId,
        new: Option<(&JobId, u64)>,
        roots: Vec<String>,
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) -> Result<Result<T, (Refused, bool)>> {
        let mut attempts = Attempts::until(time::now() + self.timeout);
        loop {
            let attempt = self.visit(slot, new, roots.clone(), &step);
            if let Some(done) = attempts.make("the answer", attempt).await? {
                return Ok(done.map_err(|refused| (refused, attempts.repeats)));
            }
        }
    }

    /// As [`Shared::step`], for a step on one cell that gives nothing but its changes.
    pub(super) async fn change(
        &self,
        slot: SlotId,
        root: String,
        step: impl Fn(&mut Store) -> Result<Vec<Change>, Refused>,
    ) -> Result<()> {
        self.step(slot, vec![root], |store| step(store).map(|changes| ((), changes))).await
    }

    /// Runs a call that removes something. If it meets an unreadable cell, it deletes that cell and runs again.
    pub(super) async fn deleting_unreadable<T, F: Future<Output = Result<T>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Result<()> {
        let mut has_deleted = false;
        loop {
            let Err(error) = call().await else { return Ok(()) };
            let cause = std::error::Error::source(&error).and_then(|cause| cause.downcast_ref());
            let Some(unreadable): Option<UnreadableCell> = cause.cloned() else {
                return if has_deleted && error.kind() == ErrorKind::NotFound { Ok(()) } else { Err(error) };
            };
            self.answer(self.link.write(unreadable.deletion())).await?;
            has_deleted = true;
        }
    }

    async fn visit<T>(
        &self,
        slot: SlotId,
        new: Option<(&JobId, u64)>,
        mut roots: Vec<String>,
        step: impl Fn(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) -> Result<Result<T, Refused>> {
        // The names of a new job are mostly free. To guess so saves a round trip, and the engine checks it with the write.
        let mut may_guess = new.is_some();
        let (began, mut conflicts) = (time::now(), pause::Conflicts::default());
        let elapsed = || time::whole_ms(time::since(began));
        let outcome = loop {
            let guesses = std::mem::take(&mut may_guess);
            let (mut visit, mut names) = (Visit::new(slot), roots.clone());
            while !names.is_empty() {
                let values = if guesses {
                    vec![None; names.len()]
                } else {
                    self.link.read(slot, names.clone()).await?
                };
                let cells = names.into_iter().zip(values).collect();
                visit.put(cells).map_err(|cell| UnreadableCell { slot, cell }.error())?;
                names = visit.missing();
            }
            let (value, write) = match visit.step(new, &step) {
                Ok((_, None)) | Err(_) if guesses => continue,
                Ok(taken) => taken,
                Err(refused) => break Err(refused),
            };
            let Some(write) = write else { break Ok(value) };
            let limits: Vec<_> = write.counts.iter().map(|count| count.name.clone()).collect();
            match self.link.write(write).await? {
                Verdict::Done(_) => break Ok(value),
                // It was asked for before: what became of that is to be seen.
                Verdict::There => roots.extend(new.map(|(id, _)| job_cell(id))),
                Verdict::Moved => break Err(Refused::Moved),
                Verdict::Limited(at, until, freed) => {
                    let name = limits.into_iter().nth(at).unwrap_or_default();
                    break Err(Refused::Limited { name, until, freed });
                }
                // Somebody was faster: it is decided again.
                _ => self.advise(conflicts.add(slot, elapsed())).await,
            }
        };
        self.advise(conflicts.end(slot, elapsed())).await;
        Ok(outcome)
    }

    /// Sends a request about a [`pause`]. If it fails, the step is not affected.
    async fn advise(&self, request: Option<Write>) {
        if let Some(request) = request {
            drop(self.link.write(request).await);
        }
    }

    /// Refuses a payload, a result or another value that is too large.
    pub(super) fn check_size(&self, what: &str, value: &[u8]) -> Result<()> {
        let (bytes, most) = (value.len(), self.max_value);
        if bytes > most {
            let message = format!(
                "{what} has {bytes} bytes and the limit is {most}: store it elsewhere, or raise max_value"
            );
            return Err(Error::invalid(message));
        }
        Ok(())
    }
}

/// Makes a pool of it if it is none yet, with this group of workers.
pub(super) fn found(store: &mut Store, options: &PoolOptions, group: &str) -> Result<()> {
    if store.found(options.slots, time::whole_ms(options.lease), &options.codec).is_err() {
        let (slots, lease, codec) = (store.slots(), Duration::from_millis(store.lease), &store.codec);
        let message = format!(
            "the pool was created with slots={slots}, lease={lease:?} and codec={codec}: open it with these"
        );
        return Err(Error::invalid(message));
    }
    let opened = store.open(options.slots, GROUP).and_then(|_| store.open(options.slots, group));
    opened.map(drop).map_err(|refused| refused_group(&refused))
}

/// The digits of ids, in the order of their codes.
const DIGITS: &[u8; 64] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz~";

impl Shared {
    /// An id that nothing else has and nobody can guess. Ids sort by time, so tasks that are asked for together are also
    /// together in a worker's memory.
    pub(super) fn new_id(&self) -> JobId {
        let number = u128::from(time::wall_ms()) << 64 | u128::from(self.chance.next());
        let digit = |place: u32| char::from(DIGITS[(number >> (6 * place)) as usize % DIGITS.len()]);
        (0..19).rev().map(digit).collect()
    }
}

/// What a refusal of the model is to a caller.
pub(super) fn error(refused: &Refused) -> Error {
    match refused {
        Refused::Fenced => Error::new(ErrorKind::Fenced, "the job is another worker's by now"),
        Refused::Conflict => Error::conflict(
            "the task cannot do this now (see the state of its info), or another one has its unique name or key",
        ),
        Refused::NotFound => Error::not_found("there is no such job (any more)"),
        Refused::Moved => Error::conflict("the tenant was assigned to another group of workers meanwhile"),
        Refused::Limited { name, .. } => {
            Error::new(ErrorKind::Limited, format!("the limit {name:?} is reached"))
        }
    }
}

/// Why a pool has no such group.
pub(super) fn refused_group(refused: &Refused) -> Error {
    match refused {
        Refused::Limited { .. } => {
            let message =
                format!("the pool has {MOST} groups of workers, which is the limit: use one of them");
            Error::new(ErrorKind::Limited, message)
        }
        _ => error(refused),
    }
}

/// The error of a call that makes several changes, after so many were made.
pub(super) fn after(changes: usize, error: Error) -> Error {
    if changes > 0 { error.with_maybe_applied(true) } else { error }
}
