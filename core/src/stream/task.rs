//! The task of a sink: keeps it a member of its group, takes events for it, and sends its answers.
//!
//! `ack` sends what the program answered, `claim` gets events (`speculative` hands them out before the group has said yes),
//! `assignment` shares partitions with the other consumers. Each asks the engine for one thing at a time, so what the task
//! believes of the group is never older than its last request; where others were faster the engine says so and the task
//! looks again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_engine::stream::GroupEngine;
use ponos_handler::Admission;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::policy::Policy;
use ponos_model::stream::crashes::Crashes;
use ponos_model::stream::cursor as history;
use ponos_model::stream::cursor::Cursor;
use ponos_model::stream::failures::Failures;
use ponos_model::stream::group::{Answer, EventRef, Group, PartitionId, Request, Taking, Waiting};
use ponos_model::stream::settings::Settings;
use tokio::sync::{Notify, watch};

use super::buffer::DeliveryBuffer;
use super::event::Item;
use super::local::Known;
use super::seats::Seat;
use super::shared::Shared;
use crate::handle::Handle;

mod ack;
mod assignment;
mod claim;
mod expiry;
mod membership;
mod rejoin;
mod report;
mod rotation;
mod speculative;
mod suspects;

use claim::Scan;
use report::Reported;

/// How long to wait before an engine that is out of reach is asked again.
const AGAIN: Duration = Duration::from_millis(100);

/// How long events may lie ready while the program works on others, before other consumers get them.
const HOARD: Duration = Duration::from_millis(250);

/// A sink's task.
pub(super) struct Task {
    shared: Arc<Handle<Shared>>,
    buffer: Arc<DeliveryBuffer>,
    group: String,
    settings: Settings,
    /// The version of the last edit of the group that it has followed.
    edited: u64,
    is_paused: bool,
    membership: Arc<dyn GroupEngine>,
    /// Told of changes of the group.
    group_changed: Arc<Notify>,
    seat: Arc<Mutex<Seat>>,
    /// Whether it had no capacity when it last looked for events.
    was_full: bool,
    known: watch::Receiver<Known>,
    /// How far the stream had gone when it looked last, and in which generation.
    seen: Cursor,
    /// The number of the last event that it has heard of in the incarnation of its membership.
    last_heard: u64,
    /// Whether it must not create its stream again.
    needs_stream: bool,
    /// The generation of the stream when it last found itself in its group.
    member_generation: u64,
    /// The partitions it takes from, each with its cursor and what waits in it.
    partitions: BTreeMap<PartitionId, Partition>,
    scan: Scan,
    /// When it last looked for waiting events that are due, by the engine's clock.
    gathered: u64,
    /// Whether the group is to be looked at again.
    look: bool,
    /// Whether something was asked for whose answer was lost: the group may give it more than it knows.
    doubt: bool,
    /// What was handed out while the group was being asked for it, and what it was asked, until it has confirmed that.
    unconfirmed: Option<(Vec<EventRef>, Vec<Taking>)>,
    /// Whether the stream has lost events that this membership may have handed out.
    must_rejoin: bool,
    /// Whether it has joined and not looked at the group since.
    is_new: bool,
    /// Whether it was the only member when it looked last.
    alone: bool,
    /// Whether a partition is given up once its events are answered.
    handing_on: bool,
    /// How many events were handed out when it looked last, and since when it is so many.
    pace: (u64, Instant),
    /// Renews the lease of this membership.
    heartbeats: Option<Tasks>,
    /// While it holds suspects.
    admission: Option<Admission>,
    /// Whether the quarantine holds it back.
    is_refused: bool,
    reported: Reported,
    /// The last known settings of its stream of dead letters. By name, because an edit of the group can choose another.
    dead_letter_policies: BTreeMap<String, Policy>,
}

/// What the task believes of a partition.
#[derive(Debug, Default)]
struct Partition {
    cursor: u64,
    waiting: BTreeMap<u64, Waiting>,
    crashes: BTreeMap<u64, Crashes>,
    failures: Failures,
}

/// What a part of a round came to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// There may be more to do.
    Worked,
    /// There is nothing to do now.
    Idle,
    /// The task is no member any more.
    Fenced,
}

/// However the task ends, also by the end of its runtime, callers that wait for an event get the end.
impl Drop for Task {
    fn drop(&mut self) {
        self.shared.local.unwatch_group(&self.group, &self.group_changed);
        self.buffer.abandon();
    }
}

impl Task {
    pub(super) fn new(
        shared: Arc<Handle<Shared>>,
        buffer: Arc<DeliveryBuffer>,
        group: String,
        settings: Settings,
        membership: Arc<dyn GroupEngine>,
        group_changed: Arc<Notify>,
        needs_stream: bool,
    ) -> Self {
        let known = shared.local.watch();
        let seen = Cursor::behind(known.borrow().last);
        let (partitions, scan) = (BTreeMap::new(), Scan::default());
        Self {
            seat: shared.local.seats.add(&group),
            shared,
            buffer,
            group,
            settings,
            membership,
            group_changed,
            known,
            seen,
            last_heard: 0,
            needs_stream,
            member_generation: 0,
            partitions,
            scan,
            was_full: false,
            gathered: 0,
            edited: 0,
            is_paused: false,
            look: true,
            doubt: false,
            unconfirmed: None,
            must_rejoin: false,
            is_new: true,
            alone: false,
            handing_on: false,
            pace: (0, time::now()),
            heartbeats: None,
            admission: None,
            is_refused: false,
            reported: Reported::default(),
            dead_letter_policies: BTreeMap::new(),
        }
    }

    /// Works until the sink is closed, or until something is wrong for good.
    #[boxed]
    pub(super) async fn run(mut self) {
        let ended = self.work().await;
        if let Err(error) = &ended {
            tracing::warn!(stream = self.shared.id.name, group = self.group, %error, "a sink has ended");
        }
        self.buffer.end(ended.err());
    }

    async fn work(&mut self) -> Result<()> {
        self.begin_membership();
        // Each dead letter reads them again.
        drop(self.refresh_dead_letter_policy().await);
        loop {
            if self.buffer.is_closing() {
                return self.leave().await;
            }
            match self.run_round().await {
                Ok(Progress::Idle) if !self.look => self.wait().await,
                // Also if it has only found out that it has to look again: nothing else would wake it.
                Ok(Progress::Worked | Progress::Idle) => tokio::task::yield_now().await,
                Ok(Progress::Fenced) => self.rejoin().await?,
                Err(error) if error.passes() => {
                    tracing::debug!(group = self.group, %error, "a sink waits for the engine");
                    (self.look, self.doubt) = (true, true);
                    time::sleep(time::jitter(AGAIN)).await;
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// Does what there is to do, once.
    async fn run_round(&mut self) -> Result<Progress> {
        if self.buffer.take_doubt() {
            (self.look, self.doubt) = (true, true);
        }
        self.shared.refresh_policy().await?;
        self.follow_history().await?;
        let mut run_round = self.settle().await?;
        if self.must_rejoin {
            return self.end_membership().await;
        }
        if run_round != Progress::Fenced {
            self.report_if_due().await;
        }
        if run_round != Progress::Fenced && self.look {
            if self.doubt && self.shared.part.is_some() {
                self.shared.doubt();
                self.shared.agree_with_other_parts().await?;
            }
            run_round = run_round.and(self.refresh_group().await?);
        }
        if run_round != Progress::Fenced && self.idle_for().is_some_and(|idle| idle >= HOARD) {
            run_round = run_round.and(self.share().await?);
        }
        if run_round != Progress::Fenced {
            run_round = run_round.and(self.expire_prefetched().await?);
            run_round = run_round.and(self.take().await?);
        }
        Ok(run_round)
    }

    /// Goes along when the stream comes to another generation. What was lost is reported, and what this consumer believes of
    /// the group is what the group was before.
    async fn follow_history(&mut self) -> Result<()> {
        let last = self.known.borrow().last;
        if last.generation == self.seen.generation {
            self.seen.at = self.seen.at.max(last);
            self.last_heard = self.last_heard.max(last.seq);
            return Ok(());
        }
        (self.look, self.doubt) = (true, true);
        // It may have read further than it has heard, and those events may be lost.
        self.scan = Scan::default();
        let common = match (self.seen.at.generation, last.generation) {
            (0, _) | (_, 0) => None,
            // The group says where to go on, so this only sizes the gap.
            _ => self.shared.lineage().await?.estimate_common(self.seen.position()),
        };
        // The end of an incarnation is reported when it has joined the next.
        if let history::Transition::Back(gap) = self.seen.enter_generation(common, last.generation) {
            self.must_rejoin = true;
            self.withdraw_unconfirmed();
            self.forget_unanswered();
            self.buffer.with(|contents| contents.gaps_and_deletions.push_back(Item::Gap(gap)));
        }
        Ok(())
    }

    /// For how long events have lain ready that others could have: those of a partition with an owner are the owner's.
    fn idle_for(&mut self) -> Option<Duration> {
        let (handed, ready) = self.buffer.with(|contents| contents.consumer.pace());
        if handed != self.pace.0 || ready == 0 || self.alone || self.settings.partitions().is_some() {
            self.pace = (handed, time::now());
        }
        (ready > 0 && !self.alone).then(|| time::since(self.pace.1))
    }

    async fn wait(&mut self) {
        let expiry = self.buffer.until_expiry();
        let now = self.shared.engine.now();
        let waiting = self
            .partitions
            .values()
            .flat_map(|partition| partition.waiting.values())
            .map(|waiting| waiting.due);
        // What was due and was not taken waits for capacity. What has become due since has only this timer.
        let due = waiting.filter(|due| *due > self.gathered).min().map(|due| due.saturating_sub(now));
        let soonest = expiry
            .into_iter()
            .chain(due)
            .chain(self.until_report(now))
            .chain(self.until_prefetched_expires(now))
            .min()
            .map(Duration::from_millis);
        let hoard = self.idle_for().map(|idle| HOARD.saturating_sub(idle).max(Duration::from_millis(1)));
        let soonest = soonest
            .into_iter()
            .chain(hoard)
            .chain(self.until_own_turn())
            .chain(self.is_refused.then_some(AGAIN))
            .min();
        tokio::select! {
            () = self.buffer.kick.notified() => self.look |= self.handing_on,
            () = self.group_changed.notified() => self.look = true,
            _ = self.known.changed() => {}
            _ = time::sleep_by(|| self.shared.engine.now(), time::after(soonest.unwrap_or_default())), if soonest.is_some() => {}
        }
    }

    /// Gives everything back and leaves the group.
    #[boxed]
    async fn leave(&mut self) -> Result<()> {
        self.buffer.interrupt_handlers();
        if self.settle().await? != Progress::Fenced {
            self.give_back_unread().await?;
            let leaving = self.membership.apply(Request::Leave);
            time::within(self.shared.deadline(), "leaving the group", leaving).await?;
        }
        Ok(())
    }

    /// The group as it is now; `None` if it is gone.
    async fn read_group(&self) -> Result<Option<Arc<Group>>> {
        time::within(self.shared.deadline(), "looking at the group", self.membership.state()).await
    }

    async fn apply(&self, request: Request) -> Result<Answer> {
        time::within(self.shared.deadline(), "the group", self.membership.apply(request)).await
    }
}

impl Progress {
    const fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Fenced, _) | (_, Self::Fenced) => Self::Fenced,
            (Self::Idle, Self::Idle) => Self::Idle,
            _ => Self::Worked,
        }
    }
}
