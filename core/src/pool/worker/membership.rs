//! A worker's membership: it joins, renews its lease, evicts dead workers, and leaves.

use std::convert::Infallible;
use std::sync::Arc;

use ponos_base::time;
use ponos_engine::Reply;
use ponos_engine::pool::Topic;
use ponos_handler::lease::Duty;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::activity::Activity;
use ponos_pool_model::pool::command::{Command, Leave};
use ponos_pool_model::pool::records::{self, Member};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::worker::assign::{Candidate, balanced_id};
use ponos_pool_model::pool::{NEVER, WorkerId, keys};

use super::runner::Runner;
use super::session::Session;

/// With every fifth heartbeat it checks whether it has missed a notice: an engine can lose one without losing the connection.
const CHECK: u64 = 5;

impl Runner {
    /// Becomes a member under a new id.
    #[boxed]
    pub(super) async fn join(self: &Arc<Self>) -> Result<()> {
        let (shared, options) = (&self.pool.shared, &self.options);
        let member = Member {
            group: options.group.as_str().into(),
            weight: options.weight,
            kinds: self.handlers.served(),
            process: Some(crate::pool::shared::members::this_process(
                options.concurrency,
                shared.engine.now(),
            )),
            retention: Some(self.retention()),
            activity: Some(Activity::default()),
        };
        shared.agree_with_other_parts().await?;
        self.declare_options().await?;
        let me = self.new_id(&member).await?;
        let before = {
            let state = &mut *self.state.lock();
            self.lease.change(|lease, _| lease.revoke());
            state.must_sync = true;
            std::mem::replace(&mut state.session, Session::new(me, member.clone())).me
        };
        self.link.ignore(Topic::Worker(before));
        for topic in [Topic::Workers, Topic::Worker(me)] {
            shared.read(|| self.link.listen(topic)).await?;
        }
        shared.apply(Command::Join((me, member))).await?;
        self.state.lock().session.has_joined = true;
        // The loop of the lease and other workers repeat these if they fail.
        self.clone().renew(me).await;
        self.update_routes().await;
        // Others may have died before their heartbeats were lost.
        self.tasks.spawn(self.clone().restore_heartbeats(me));
        Ok(())
    }

    /// Stores the options that hold for the whole pool, before its first task can end.
    async fn declare_options(&self) -> Result<()> {
        let shared = &self.pool.shared;
        // Its membership may have gone with all data of the pool. What is still there stays: a newer program may have changed it.
        if self.state.lock().has_declared {
            self.handlers.restore_on_dead(shared).await?;
            return shared.restore_schedules().await;
        }
        self.handlers.declare_on_dead(shared).await?;
        if let Some(bytes) = self.options.keep_record_bytes {
            shared
                .apply(Command::LimitArchive(bytes.min(NEVER).div_ceil(self.supervisor.size() as u64)))
                .await?;
        }
        self.state.lock().has_declared = true;
        Ok(())
    }

    async fn new_id(&self, member: &Member) -> Result<WorkerId> {
        if let Some(sharing) = &self.crew.sharing {
            return Ok(sharing.next_id(self.state.lock().session.me));
        }
        let shared = &self.pool.shared;
        let alike = shared.members().await?.into_iter().filter(|other| {
            !other.draining && other.member.group == member.group && other.member.kinds == member.kinds
        });
        let others: Vec<_> =
            alike.map(|other| Candidate { node: other.id, weight: other.member.weight }).collect();
        Ok(balanced_id(0..shared.options.slots, &others, member.weight, time::random_u64()))
    }

    /// Ends the membership. What the worker still holds returns to the queues, without counting as a crash.
    pub(super) async fn leave(&self) -> Result<()> {
        let worker = self.state.lock().session.me;
        let leave = Leave { worker, beat: NEVER, ..Leave::default() };
        self.pool.shared.apply(Command::Leave(leave)).await.map(drop)
    }

    #[boxed]
    pub(super) async fn keep_lease(self: &Arc<Self>) -> Infallible {
        let report = |holds| {
            if holds {
                tracing::info!(pool = self.pool.name(), "the worker has its lease again");
                return self.sync_now();
            }
            tracing::warn!(
                pool = self.pool.name(),
                part = self.crew.sharing.as_ref().map(|_| self.index),
                running = self.running(),
                "the worker cannot renew its lease: it stops its handlers, and starts no tasks until the store takes writes"
            );
        };
        let engine = &self.pool.shared.engine;
        let position = || engine.write_position().map(|read| self.unless_stuck(read));
        self.lease.keep(|| engine.now(), position, report, |duty| self.do_duty(duty)).await
    }

    /// A stuck worker lets its lease end on purpose. If it is alone, that looks like a standstill.
    async fn unless_stuck(&self, read: Reply<'_, u64>) -> Result<u64> {
        if self.state.lock().is_stuck {
            return Err(Error::unavailable("the handlers are stuck"));
        }
        read.await
    }

    async fn do_duty(self: &Arc<Self>, duty: Duty) {
        let state = self.state.lock();
        let me = state.session.me;
        match duty {
            _ if !state.session.has_joined => {}
            Duty::Look => self.tasks.spawn(self.clone().watch_others(me)),
            Duty::Renew(_) if state.is_stuck => {}
            Duty::Renew(beat) => {
                self.tasks.spawn(self.clone().renew(me));
                if beat.is_multiple_of(CHECK) {
                    self.tasks.spawn(self.clone().check_for_updates(me));
                }
            }
        }
    }

    /// A heartbeat is the engine's time, so that a program that only looks can tell which workers live.
    async fn renew(self: Arc<Self>, me: WorkerId) {
        let shared = &self.pool.shared;
        let sent = self.lease.clock();
        let beat = {
            let session = &mut self.state.lock().session;
            session.beat = session.beat.max(shared.engine.now()) + 1;
            session.beat
        };
        match time::within(time::now() + shared.options.lease, "the answer", self.link.renew(me, beat)).await
        {
            Ok(true) => self.extend_lease(me, sent),
            // The reply to a sync says whether it was evicted.
            Ok(false) => {
                self.sync_now();
                self.tasks.spawn(self.clone().restore_heartbeats(me));
            }
            Err(error) => {
                shared.role.doubt();
                tracing::debug!(pool = self.pool.name(), %error, "the lease was not renewed");
            }
        }
    }

    fn extend_lease(&self, me: WorkerId, sent: u64) {
        let session = &self.state.lock().session;
        if session.me == me && session.has_joined {
            self.lease.change(|lease, now| lease.renewed(sent, now));
        }
    }

    async fn watch_others(self: Arc<Self>, me: WorkerId) {
        let shared = &self.pool.shared;
        let Ok(beats) = shared.read(|| self.link.heartbeats()).await else { return };
        if self.state.lock().session.me != me {
            return;
        }
        let dead = self.lease.change(|lease, now| lease.see(&beats, now)).unwrap_or_default();
        let mut has_evicted = false;
        for (worker, beat) in dead.into_iter().filter(|(worker, _)| *worker != me) {
            if shared.evict(worker, beat).await.is_ok() {
                tracing::warn!(pool = self.pool.name(), worker = %format_args!("{worker:x}"), "a worker is silent: others take its tasks");
                has_evicted = true;
            }
        }
        if has_evicted {
            self.update_routes().await;
            self.sync_now();
        }
    }

    /// Syncs if the pool has updates that no notice has brought. It costs one command, and a sync about ten.
    async fn check_for_updates(self: Arc<Self>, me: WorkerId) {
        let Ok(pool) = self.pool.shared.overview(Some(keys::session(me))).await else { return };
        let stored = pool.other.and_then(records::Session::decode);
        let stamp = pool.header.as_ref().map_or(0, |header| header.stamp);
        let is_known = stored.zip(pool.header).is_some_and(|(stored, header)| {
            let state = self.state.lock();
            state.session.knows(&stored, &header) && state.due <= header.due
        });
        // When release 0.2.0 frees a limit, it wakes no worker that claims from merged classes.
        if !is_known || (pool.has_old_write && pool.extension.epoch > 0) {
            self.sync_now();
        }
        self.check_for_losses(me, stamp).await;
        self.report_activity(me, stamp).await;
    }

    /// Ends a membership that the engine does not have any more, or of which it has lost writes.
    pub(super) fn lose_membership(&self) {
        tracing::warn!(
            pool = self.pool.name(),
            "others have taken this worker for dead, or the server has lost data: it stops what runs and joins again"
        );
        self.pool.shared.role.doubt();
        self.state.lock().session.has_joined = false;
        self.lease.change(|lease, _| lease.revoke());
    }

    /// Lets the lease end while the handlers are stuck, so that other workers take over.
    pub(super) fn set_stuck(&self, is_stuck: bool) {
        if std::mem::replace(&mut self.state.lock().is_stuck, is_stuck) == is_stuck {
            return;
        }
        if is_stuck {
            tracing::error!(
                pool = self.pool.name(),
                limit = ?self.options.max_blocked,
                "the event loop is blocked for too long: this worker gives up its tasks until it runs again"
            );
        }
        self.sync_now();
    }

    /// Reports a failure of the worker's own calls. While the server is away, the warning about the lease says enough.
    pub(super) fn report(&self, error: &Error) {
        if error.is_outage() || error.kind() == ErrorKind::Closed {
            self.pool.shared.role.doubt();
            tracing::debug!(pool = self.pool.name(), %error, "the pool is not in reach");
        } else {
            tracing::warn!(pool = self.pool.name(), %error, "the worker cannot use the pool");
        }
    }
}
