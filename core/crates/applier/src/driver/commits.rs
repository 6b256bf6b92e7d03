//! The driver's work while it has the turn: it fills a draft, commits it, and fills the next one while the server stores a large one.

use std::time::Duration;

use ponos_base::rt::set;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_store::transaction::Moment;
use tokio::sync::watch;

use super::{Asked, Driver};
use crate::announcement::Announcement;
use crate::applier::FULL_LOAD_ROWS;
use crate::changes::Load;
use crate::client::lane::Lane;
use crate::queue::Admits;
use crate::server::{Commit, Flags, Inbox, Interest, Mark, NOBODY, Need, PollMode, Polled, Purpose};

const CACHE_BYTES: usize = 32 << 20;
/// The machine's time stands still while the server's is behind it by less than this. Further back, it follows.
const MAX_CLOCK_ROLLBACK_MS: u64 = 60_000;
/// After this long, the applier commits what it has, and reads the next heartbeats.
const TURN_TIME: Duration = Duration::from_millis(25);
/// A healthy client needs far less for a row of its load.
const MAX_TIME_PER_ROW: Duration = Duration::from_micros(25);

/// From this load on, a commit takes long enough to work on the next one meanwhile.
const OVERLAP_LOAD_ROWS: usize = 256;
/// From this load on, a draft takes only light flows, if the other batches can run during its commit.
const PIPELINE_LOAD_ROWS: usize = 1_024;
/// The inbox is not read during a commit with more bytes, because it still has them.
const MAX_REREAD_BYTES: usize = 1 << 20;
/// The pauses between those reads double from the first of these to the second.
const FIRST_READ_PAUSE: Duration = Duration::from_millis(1);
const LONGEST_READ_PAUSE: Duration = Duration::from_millis(32);
/// A fetch that lasts this long after the commit may be stuck behind a query. The applier then does not overlap for a while.
const OVERLAP_GRACE: Duration = Duration::from_millis(100);
const OVERLAP_PAUSE: Duration = Duration::from_secs(1);

fn load_of(commit: &Commit) -> Load {
    let values = commit.inserted.iter().map(|(.., value)| value.len());
    let messages = commit.messages.iter().map(|(_, message)| message.len());
    Load { rows: commit.inserted.len() + commit.deleted.len(), bytes: values.chain(messages).sum() }
}

impl Driver {
    pub(super) fn take_inbox(&mut self, asked: &Asked, inbox: Inbox) {
        self.has_turn = true;
        let fitness = self.fitness();
        self.applier.receive(inbox, || {
            self.outbox.lanes().flat_map(|lane| lane.lend(fitness, asked.number)).collect()
        });
        self.pace.neglected = None;
    }

    pub(super) fn drop_turn(&mut self) {
        self.has_turn = false;
        self.applier.abandon();
        self.outbox.lanes().for_each(Lane::take_back);
    }

    fn lose_race(&mut self) {
        self.drop_turn();
        self.pace.races_lost += 1;
        self.pace.must_poll = true;
    }

    fn moment(&mut self) -> Moment {
        let clock = self.shared.clock.now();
        let last = self.head.at.max(self.machine_time);
        self.machine_time =
            if last.saturating_sub(clock) < MAX_CLOCK_ROLLBACK_MS { clock.max(last) } else { clock };
        Moment { now: self.machine_time, run: self.run }
    }

    fn can_overlap(&self) -> bool {
        time::awake() >= self.overlaps_from && self.shared.server.can_overlap()
    }

    fn note_work(&mut self, took: Duration, load: Load) {
        let allowance = MAX_TIME_PER_ROW * load.in_rows() as u32;
        self.speed.note_delay(took.saturating_sub(allowance), time::awake());
    }

    /// Runs the next batch or the requests. Returns false if nothing can run.
    fn step(&mut self, admits: Admits) -> bool {
        let began = time::awake();
        let moment = self.moment();
        let Some(load) = self.applier.step(moment, admits) else { return false };
        // A run with a miss has no load by which to judge its time.
        if load.rows > 0 {
            self.note_work(time::awake() - began, load);
        }
        true
    }

    /// Returns false if another client has committed. `sent` is the commit that is under way.
    async fn fetch(&mut self, needs: &[Need], sent: Option<Mark>) -> Result<bool> {
        let purpose = if sent.is_some() { Purpose::Overlap } else { Purpose::Turn };
        let fetched = self.shared.server.fetch(needs, purpose).await?;
        let is_current = fetched.head == self.applier.base || Some(fetched.head) == sent;
        if is_current {
            self.applier.fill(needs, fetched.parts);
        }
        Ok(is_current)
    }

    /// Runs the requests and batches that need no fetch.
    fn run_until(&mut self, mut end: Instant, max_rows: usize) {
        loop {
            let admits = if time::awake() < end { self.applier.admits(max_rows) } else { Admits::Heartbeats };
            let requests = self.applier.draft.requests.len();
            if !self.step(admits) {
                return;
            }
            // Requests go first, and must not use up the time of the batches.
            if self.applier.draft.requests.len() > requests {
                end = time::awake() + TURN_TIME;
            }
        }
    }

    /// Works for one turn. Returns false if another client has committed.
    async fn fill_draft(&mut self) -> Result<bool> {
        let end = time::awake() + TURN_TIME;
        let max_rows = if self.can_overlap() { PIPELINE_LOAD_ROWS } else { FULL_LOAD_ROWS };
        loop {
            self.run_until(end, max_rows);
            // Each turn fetches, here or during its commit, so a batch with misses cannot starve.
            if self.applier.draft.load.in_rows() >= max_rows && self.can_overlap() {
                return Ok(true);
            }
            let needs = self.applier.take_needs();
            if needs.is_empty() {
                return Ok(true);
            }
            if !self.fetch(&needs, None).await? {
                return Ok(false);
            }
            if time::awake() >= end {
                self.run_until(end, max_rows);
                return Ok(true);
            }
        }
    }

    pub(super) async fn apply(&mut self) -> Result<()> {
        if !self.fill_draft().await? {
            self.lose_race();
            return Ok(());
        }
        if self.applier.draft.is_empty() {
            // Only the named applier gets the inbox again for sure.
            self.pace.must_poll = self.head.applier == self.pace.client;
            return Ok(());
        }
        if self.holds_draft_until(time::awake()).is_some() {
            return Ok(());
        }
        let commit = self.seal_draft();
        let asked = self.ask(Some(commit.mark()), None, PollMode::Short);
        let stored = self.store(&commit, &asked).await;
        if stored.as_ref().is_err_and(Error::maybe_applied) {
            self.outbox.lanes().for_each(Lane::mark_sent);
        }
        if stored.is_err() && self.applier.has_met_old_client {
            self.submit_heartbeats().await;
        }
        let Some(polled) = stored? else {
            self.lose_race();
            return Ok(());
        };
        self.finish(&commit);
        self.receive(&asked, polled);
        Ok(())
    }

    /// After a standstill, a worker of release 0.3.0 evicts at once each member whose heartbeat is not in the inbox.
    async fn submit_heartbeats(&mut self) {
        let batches = self.outbox.heartbeats.submit(self.fitness(), Flags::default());
        if !batches.is_empty() {
            self.outbox.heartbeats.mark_sent();
            drop(self.shared.server.submit(batches, false).await);
        }
    }

    /// The end of the [pause](crate::pacing) before the next commit, unless it is over.
    pub(super) fn holds_draft_until(&self, now: Instant) -> Option<Instant> {
        let is_awaited = !self.has_no_waiters || self.interest == Interest::Results || self.poller.is_some();
        let pause = self.applier.urgency().pause();
        self.pace.after_head(pause).filter(|until| now < *until && !is_awaited)
    }

    fn seal_draft(&mut self) -> Commit {
        let fitness = self.fitness();
        let others = self.applier.draft.headers.iter().filter(|header| header.id.client != self.pace.client);
        let better = others
            .filter(|header| header.fitness.is_better_than(fitness))
            .max_by_key(|header| header.fitness.rank);
        let applier = better.map_or(self.pace.client, |header| header.id.client);
        let moment = self.moment();
        let commit = self.applier.seal(moment, self.pace.client, &self.channels);
        Commit { token: Mark::new_token(self.run), applier, ..commit }
    }

    async fn store(&mut self, commit: &Commit, asked: &Asked) -> Result<Option<Polled>> {
        let server = self.shared.server.clone();
        let load = load_of(commit);
        let is_worthwhile = load.in_rows() >= OVERLAP_LOAD_ROWS || self.applier.has_work();
        let overlaps = is_worthwhile && commit.applier == self.pace.client && self.can_overlap();
        let (done, is_done) = watch::channel(false);
        let storing = async {
            let stored = server.commit(commit, &asked.poll).await;
            done.send_replace(true);
            (stored, time::awake() - asked.at)
        };
        let overlapping = async {
            if overlaps && !self.overlap(commit.mark(), load, is_done).await {
                self.overlaps_from = time::awake() + OVERLAP_PAUSE;
            }
        };
        let ((stored, took), ()) = tokio::join!(biased; storing, overlapping);
        if let Ok(Some(polled)) = &stored {
            // The age of the commit is the server's share.
            self.note_work(took.saturating_sub(polled.head.age + polled.server_time), load);
        }
        stored
    }

    /// Fills the next draft until a commit is done. Returns false if the server's reads are in trouble.
    async fn overlap(&mut self, sent: Mark, load: Load, mut is_done: watch::Receiver<bool>) -> bool {
        let mut pause = FIRST_READ_PAUSE;
        loop {
            // The connection has to send the commit, and later to read its answer.
            tokio::task::yield_now().await;
            let is_full = self.applier.draft.load.in_rows() >= FULL_LOAD_ROWS;
            if !*is_done.borrow() {
                if self.step(self.applier.admits(FULL_LOAD_ROWS)) {
                    continue;
                }
                let moment = self.moment();
                self.applier.read_ahead(moment);
            }
            let needs = self.applier.take_needs();
            if !needs.is_empty() && !self.fetch_overlapped(&needs, sent, &mut is_done).await {
                return false;
            }
            if *is_done.borrow() || is_full {
                return true;
            }
            if needs.is_empty() {
                tokio::select! {
                    biased;
                    () = set(&mut is_done) => return true,
                    read = self.read_overlapped(sent, load, pause) => if read.is_err() { return false },
                }
                pause = (pause * 2).min(LONGEST_READ_PAUSE);
            }
        }
    }

    async fn fetch_overlapped(
        &mut self,
        needs: &[Need],
        sent: Mark,
        is_done: &mut watch::Receiver<bool>,
    ) -> bool {
        let too_late = async {
            set(is_done).await;
            time::sleep_awake(time::awake() + OVERLAP_GRACE).await;
        };
        tokio::select! {
            biased;
            is_current = self.fetch(needs, Some(sent)) => is_current.unwrap_or(false),
            () = too_late => false,
        }
    }

    /// Takes in the batches that have come since the commit began.
    async fn read_overlapped(&mut self, sent: Mark, load: Load, pause: Duration) -> Result<()> {
        time::sleep_awake(time::awake() + pause).await;
        let now = time::awake();
        self.take_jobs(now);
        self.seal_batches(now);
        if load.bytes > MAX_REREAD_BYTES {
            return Ok(());
        }
        let asked = self.ask(None, None, PollMode::Overlapped);
        let polled = self.shared.server.poll(&asked.poll).await?;
        let is_current = [self.applier.base, sent].contains(&polled.head.mark) && polled.run == self.run;
        if let Some(inbox) = polled.inbox.filter(|_| is_current) {
            self.take_inbox(&asked, inbox);
        }
        Ok(())
    }

    /// Takes in a commit that is stored.
    fn finish(&mut self, commit: &Commit) {
        let mut stored = self.applier.confirm(commit.mark(), CACHE_BYTES);
        self.reached = Some(commit.mark());
        let now = time::awake();
        self.pace.committed = now;
        self.pace.active = now;
        if stored.has_silent_request {
            self.pace.requested = now;
        }
        self.pace.races_lost = 0;
        self.pace.must_apply = false;
        self.shared.subscriber.notify(&stored.notices);
        self.settle(stored.outcomes.remove(&self.pace.client).unwrap_or_default());
    }

    /// Leaves the turn vacant, so that nobody waits for this client.
    pub(super) async fn resign(&mut self) {
        self.drop_turn();
        self.outbox
            .lanes()
            .for_each(|lane| lane.abandon(&Error::closed("the client is closed; open a new one")));
        if self.head.applier == self.pace.client && self.failures == 0 && !self.shared.bell.rings().is_cut {
            let commit = Commit {
                after: self.head.mark,
                token: Mark::new_token(self.run),
                applier: NOBODY,
                at: self.head.at,
                announcement: Announcement { is_for_all: true, ..Announcement::default() },
                ..Commit::default()
            };
            let asked = self.ask(None, None, PollMode::Short);
            drop(self.shared.server.commit(&commit, &asked.poll).await);
        }
    }
}
