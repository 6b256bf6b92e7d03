//! The task behind each open map: loads it, repairs holes, checks the silence, lets keys expire.

use std::sync::Arc;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_engine::{MapEngine, MapId, MapListener, Request, Source, Tip};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::change::Batch;
use ponos_model::map::replica::Standing;
use ponos_model::map::txn::Write;
use ponos_model::map::value::Position;
use ponos_model::op_id::OpId;

use super::load::{checked_tip, load, unexpired_tip};
use super::local::{Cause, LocalMap, Need, Status};
use crate::expiry::PolicyTracker;

/// How often the newest position is compared, so that a lost last message is noticed.
const SILENCE: Duration = Duration::from_secs(1);
/// How long a change may wait for those before it until the log is read.
const EARLY: Duration = Duration::from_millis(20);
/// How long to wait after a failed repair.
const PAUSE: Duration = Duration::from_millis(100);
/// How many keys one write lets expire.
const EXPIRE: usize = 1_000;

/// What the task works with.
pub(super) struct Task {
    pub(super) id: MapId,
    pub(super) tracker: Arc<PolicyTracker>,
    pub(super) link: Arc<dyn MapEngine>,
    pub(super) local: Arc<LocalMap>,
    /// Counts its writes that expire keys, in a space of their own.
    pub(super) expiries: u64,
}

/// Whatever ends the task, also the end of its runtime, nobody takes the copy for live any more.
impl Drop for Task {
    fn drop(&mut self) {
        self.local.close();
    }
}

impl Task {
    /// Follows the map until the task is stopped.
    pub(super) async fn run(mut self) {
        let mut check = time::awake() + time::jitter(SILENCE);
        loop {
            let (need, early) = self.local.need();
            // While no message can come there is nothing to wait for.
            let patience = if self.local.is_deaf() { Duration::ZERO } else { EARLY };
            let work = match need {
                Need::Repair => self.repair().await,
                Need::Rejoin(cause) => self.rejoin(cause).await,
                Need::Nothing if early.is_some_and(|since| since + patience <= time::now()) => {
                    self.repair().await
                }
                Need::Nothing if check <= time::awake() => {
                    check = time::awake() + time::jitter(SILENCE);
                    self.check().await
                }
                Need::Nothing if self.is_past_deadline() => self.check().await,
                Need::Nothing => {
                    // A test's clock goes in short steps while keys may expire, so that it does not run away from this task.
                    let expiry = self.expire().await.map(|expiry| expiry.min(time::now() + SILENCE));
                    self.idle(check, early.map(|since| since + patience).into_iter().chain(expiry).min())
                        .await;
                    Ok(())
                }
            };
            if let Err(error) = work {
                tracing::debug!(map = self.id.name, %error, "map repair failed, will try again");
                if !error.passes() {
                    self.wait_until_readable(&error).await;
                }
                self.local.ask(need.max(Need::Repair));
                time::sleep(time::jitter(PAUSE)).await;
            }
        }
    }

    /// Keeps the last state while the stored map is damaged, or has a newer format or another codec.
    async fn wait_until_readable(&self, error: &Error) {
        tracing::warn!(map = self.id.name, %error, "the map cannot be read: reads show its last state");
        self.local.set_status(Status::Stale { since: time::wall_ms() });
        loop {
            time::sleep(time::jitter(SILENCE)).await;
            if checked_tip(&*self.link, &self.id, &self.tracker).await.is_ok() {
                return;
            }
        }
    }

    /// The check goes by [`time::awake`], so that a test's clock can skip it.
    async fn idle(&self, check: Instant, until: Option<Instant>) {
        tokio::select! {
            () = self.local.kick.notified() => {}
            () = time::sleep_awake(check) => {}
            () = time::sleep_until(until.unwrap_or(check)), if until.is_some() => {}
        }
    }

    /// Reads what is missing from the log; loads the map if the log cannot help.
    #[boxed]
    async fn repair(&self) -> Result<()> {
        self.local.begin();
        let from = self.local.position();
        let Some(start) = self.start(from).await? else { return Ok(()) };
        let mut page = self.link.log(start).await?;
        let first = page.batches.first().and_then(|batch| batch.changes.first());
        let Some(first) = first else { return self.settle(from).await };
        if first.revision > from.revision
            && !page.batches[0].begins_incarnation()
            && !page.batches[0].is_bridge()
        {
            return self.rejoin(Cause::Trimmed).await;
        }
        loop {
            for batch in &page.batches {
                if self.has_hole_before(batch) {
                    return self.rejoin(Cause::Trimmed).await;
                }
                self.local.batch(batch, Source::Push);
                if batch.is_bridge() && self.local.position().generation == 0 {
                    return self.rejoin(Cause::Trimmed).await; // the map has had a generation that this copy has not seen
                }
            }
            match (self.local.need(), page.next) {
                ((Need::Rejoin(cause), _), _) => return self.rejoin(cause).await,
                // A page is not the end because it has nothing new: a large change may have one to itself.
                (_, Some(next)) => page = self.link.log(next.max(self.local.position())).await?,
                ((Need::Repair, _), None) => return Ok(()), // more was lost meanwhile
                ((Need::Nothing, _), None) => {
                    self.local.set_status(Status::Live);
                    return Ok(());
                }
            }
        }
    }

    /// Whether the log lacks changes between the replica and a batch of it: they are unreadable, or were just trimmed.
    fn has_hole_before(&self, batch: &Batch) -> bool {
        let known = self.local.position();
        let is_later = batch.changes.first().is_some_and(|first| first.revision > known.revision + 1);
        is_later && batch.generation == known.generation && self.local.need().0 <= Need::Repair
    }

    /// Where to read the log from: for a map that did not exist so far, from the first change of its incarnation.
    async fn start(&self, from: Position) -> Result<Option<Position>> {
        if from.generation > 0 {
            return Ok(Some(from));
        }
        let tip = self.read_tip().await?;
        if tip.is_none() {
            self.local.set_status(Status::Live);
        }
        Ok(tip.map(|tip| Position { generation: tip.position.generation, revision: 1 }))
    }

    /// The log has nothing at `from`: finds out whether anything is missing.
    async fn settle(&self, from: Position) -> Result<()> {
        let cause = match self.stand(from).await? {
            Standing::Current => {
                self.local.set_status(Status::Live);
                return Ok(());
            }
            Standing::Behind => Cause::Trimmed,
            Standing::Forked => Cause::Forked,
            Standing::NewGeneration => Cause::NewGeneration,
        };
        self.rejoin(cause).await
    }

    /// The regular comparison: a lost last message, a silent subscription or a fork shows here.
    async fn check(&self) -> Result<()> {
        if matches!(self.local.status(), Status::Stale { .. }) {
            return Ok(()); // the engine will say when it is back
        }
        let before = self.local.position();
        match self.stand(before).await? {
            Standing::Current => Ok(()),
            Standing::Behind => {
                self.repair().await?;
                // The end of the log is unreadable.
                if self.local.position() == before { self.rejoin(Cause::Trimmed).await } else { Ok(()) }
            }
            Standing::Forked => self.rejoin(Cause::Forked).await,
            Standing::NewGeneration if self.local.position().generation == 0 => self.repair().await,
            Standing::NewGeneration => self.rejoin(Cause::NewGeneration).await,
        }
    }

    async fn read_tip(&self) -> Result<Option<Tip>> {
        let known = self.local.tip();
        let tip = unexpired_tip(&*self.link, &self.tracker).await?;
        if tip.is_none() {
            // A destroy deletes the log, so only its message tells it from a loss. A client that may not write does without.
            if !self.local.view().entries.is_empty() {
                drop(self.link.await_messages().await);
            }
            self.local.note_end(known, self.tracker.has_ttl());
        }
        Ok(tip)
    }

    async fn stand(&self, before: Position) -> Result<Standing> {
        let tip = self.read_tip().await?;
        Ok(self.local.standing(before, tip.map(|tip| (tip.position, tip.id))))
    }

    /// Follows the log to the bridge into the next generation. Returns why the map has to be loaded, if it has to.
    async fn seek_bridge(&self) -> Result<Option<Cause>> {
        let from = self.local.position();
        let mut next = Some(from);
        while let Some(start) = next {
            let page = self.link.log(start).await?;
            for batch in &page.batches {
                self.local.batch(batch, Source::Push);
                let now = self.local.position();
                match batch.bridges_from().filter(|_| batch.generation > from.generation) {
                    _ if now.generation > from.generation => return Ok(None),
                    Some(end) if end.generation == 0 => return Ok(Some(Cause::NewGeneration)),
                    Some(end) if end <= now => return Ok(Some(Cause::Forked)),
                    _ if batch.last() > now => return Ok(Some(Cause::Trimmed)),
                    _ => {}
                }
            }
            next = page.next;
        }
        // The bridge may have come as a message just before.
        let has_crossed =
            self.local.need().0 == Need::Repair && self.stand(from).await? != Standing::NewGeneration;
        Ok((!has_crossed).then_some(Cause::NewGeneration))
    }

    async fn rejoin(&self, mut cause: Cause) -> Result<()> {
        if cause == Cause::NewGeneration && !self.local.is_paused() {
            let Some(found) = self.seek_bridge().await? else { return Ok(()) };
            cause = found;
        }
        if cause == Cause::Forked && !self.local.is_paused() {
            self.link.report_fork(self.local.position());
        }
        tracing::info!(map = self.id.name, reason = cause.reason().as_str(), "map is loaded again");
        // It is paused already if a load has failed, and stays stale until one succeeds.
        let has_failed = self.local.is_paused();
        if !has_failed {
            self.local.set_status(Status::Resyncing);
        }
        self.local.pause();
        let loaded = async {
            if cause == Cause::Forked {
                self.link.renew().await?;
            }
            load(&*self.link, &self.id, &self.tracker).await
        };
        let loaded = loaded.await;
        if let Err(error) = &loaded {
            if !has_failed && error.passes() {
                let MapId { scope, name, .. } = &self.id;
                tracing::warn!(scope, map = name, %error, "the map cannot be loaded: reads show its last state");
            }
            self.local.set_status(Status::Stale { since: time::wall_ms() });
            self.local.ask(Need::Rejoin(cause));
        }
        let snapshot = loaded?;
        self.local.install(snapshot, Some(cause.reason()));
        // What was said while the map was loaded went unheard: read it from the log.
        self.local.ask(Need::Repair);
        Ok(())
    }

    /// Whether the time to live of the whole map has ended since the last look.
    fn is_past_deadline(&self) -> bool {
        let reading = self.tracker.reading();
        let has_passed = reading.record.is_due(self.tracker.now()) && !reading.record.is_due(reading.at);
        has_passed && self.local.status() == Status::Live
    }

    /// Has keys expire after their deadline; says when the next one or the whole map may.
    async fn expire(&mut self) -> Option<Instant> {
        if self.local.status() != Status::Live {
            return None;
        }
        let now = self.tracker.now();
        let (keys, next) = self.local.expired(now, EXPIRE);
        if !keys.is_empty() {
            // Every replica sees the deadline pass: a random pause lets one of them do it for all.
            time::sleep(time::jitter(Duration::from_millis(time::random_u64() % 40 + 1))).await;
            let (keys, _) = self.local.expired(now, EXPIRE);
            let write = Write::expiry(keys);
            self.expiries += 1;
            let id = OpId { writer: !self.local.writer, seq: self.expiries };
            let sent = self.link.write(Request { id, write, retry_after: None }).await;
            // Left as it is, a key whose write failed is tried again at the next turn.
            let pause = match sent {
                Ok(_) => EARLY,
                // A read-only user leaves it to the writers.
                Err(error) if error.kind() == ponos_model::error::ErrorKind::Invalid => 100 * PAUSE,
                Err(_) => PAUSE,
            };
            return Some(time::now() + pause);
        }
        let reading = self.tracker.reading();
        let of_map = reading.record.deadline.filter(|deadline| *deadline > reading.at);
        let next = next.into_iter().chain(of_map).min();
        next.map(|next| time::now() + Duration::from_millis(next.saturating_sub(now).clamp(1, 3_600_000)))
    }
}
