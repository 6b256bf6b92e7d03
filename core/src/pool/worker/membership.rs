//! A worker's membership: it joins, renews its lease, evicts dead workers, and leaves.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use ponos_macros::boxed;

use super::runner::Runner;
use super::session::Session;
use crate::engine::pool::Topic;
use crate::error::{Error, Result};
use crate::model::pool::assign::{Candidate, balanced_id};
use crate::model::pool::command::{Command, Leave};
use crate::model::pool::format2::OLD_WORKERS;
use crate::model::pool::lease::Lease;
use crate::model::pool::records::{self, Header, Member};
use crate::model::pool::wire::Wire;
use crate::model::pool::{NEVER, WorkerId, keys};
use crate::time;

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
            process: Some(crate::pool::workers::this_process(options.concurrency, shared.engine.now())),
        };
        let alike = shared.members().await?.into_iter().filter(|other| {
            !other.draining && other.member.group == member.group && other.member.kinds == member.kinds
        });
        let others: Vec<_> =
            alike.map(|other| Candidate { node: other.id, weight: other.member.weight }).collect();
        let me = balanced_id(0..shared.options.slots, &others, options.weight, time::random_u64());
        let before = {
            let state = &mut *self.state.lock();
            (state.lease, state.must_sync) = (Lease::new(time::whole_ms(shared.options.lease)), true);
            std::mem::replace(&mut state.session, Session::new(me)).me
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
        self.renewed.notify_one();
        // Others may have died before their heartbeats were lost.
        self.tasks.spawn(self.clone().restore_heartbeats(me));
        Ok(())
    }

    /// Ends the membership. What the worker still holds returns to the queues, without counting as a crash.
    pub(super) async fn leave(&self) -> Result<()> {
        let worker = self.state.lock().session.me;
        self.pool.shared.apply(Command::Leave(Leave { worker, beat: NEVER, crashed: false })).await.map(drop)
    }

    #[boxed]
    pub(super) async fn keep_lease(self: &Arc<Self>) -> Infallible {
        let mut had_lease = true;
        loop {
            let (next, has_lease) = (self.tend_lease(), self.has_lease());
            if !has_lease {
                self.fence_runs();
            }
            match (std::mem::replace(&mut had_lease, has_lease), has_lease) {
                (true, false) => tracing::warn!(
                    pool = self.pool.name(),
                    running = self.running(),
                    "the worker cannot renew its lease: it stops its handlers, and starts no tasks until the server answers"
                ),
                (false, true) => tracing::info!(pool = self.pool.name(), "the worker has its lease again"),
                _ => {}
            }
            let next = if has_lease { next.min(self.lease_end.load(Ordering::SeqCst)) } else { next };
            tokio::select! {
                biased;
                () = self.renewed.notified() => {}
                () = time::sleep_awake(self.instant(next)) => {}
            }
        }
    }

    /// Sends a heartbeat and looks at those of others, if it is time to. Returns when to come back.
    fn tend_lease(self: &Arc<Self>) -> u64 {
        let (state, now) = (&mut *self.state.lock(), self.clock());
        let (me, is_member) = (state.session.me, state.session.has_joined);
        if state.lease.looks(now) && is_member {
            self.tasks.spawn(self.clone().watch_others(me));
        }
        let beat = state.lease.renew(now, self.pool.shared.engine.now());
        if let Some(beat) = beat.filter(|_| is_member && !state.is_stuck) {
            self.tasks.spawn(self.clone().renew(me));
            if beat.is_multiple_of(CHECK) {
                self.tasks.spawn(self.clone().check_for_news(me));
            }
        }
        state.lease.next_turn()
    }

    /// A heartbeat is the engine's time, so that a program that only looks can tell which workers live.
    async fn renew(self: Arc<Self>, me: WorkerId) {
        let (shared, sent) = (&self.pool.shared, self.clock());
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
            Err(error) => tracing::debug!(pool = self.pool.name(), %error, "the lease was not renewed"),
        }
    }

    fn extend_lease(&self, me: WorkerId, sent: u64) {
        // A lease that has ended stays so for its handlers, also if no loop has noticed it yet.
        let has_ended = !self.has_lease();
        if has_ended {
            self.fence_runs();
        }
        let state = &mut *self.state.lock();
        if state.session.me == me && state.session.has_joined {
            state.lease.renewed(sent);
            self.lease_end.store(state.lease.until(), Ordering::SeqCst);
            if has_ended {
                state.must_sync = true;
                self.wake_scheduler();
                self.renewed.notify_one();
            }
        }
    }

    async fn watch_others(self: Arc<Self>, me: WorkerId) {
        let shared = &self.pool.shared;
        let Ok(beats) = shared.read(|| self.link.heartbeats()).await else { return };
        let dead = {
            let state = &mut *self.state.lock();
            if state.session.me == me { state.lease.see(&beats, self.clock()) } else { Vec::new() }
        };
        self.renewed.notify_one();
        let mut has_evicted = false;
        for (worker, beat) in dead.into_iter().filter(|(worker, _)| *worker != me) {
            let leave = Leave { worker, beat, crashed: worker != OLD_WORKERS };
            if shared.apply(Command::Leave(leave)).await.is_ok() {
                tracing::warn!(pool = self.pool.name(), worker = %format_args!("{worker:x}"), "a worker is silent: others take its tasks");
                has_evicted = true;
            }
        }
        if has_evicted {
            self.update_routes().await;
            self.sync_now();
        }
    }

    /// Syncs if the pool has news that no notice has brought. It costs one command, and a sync about ten.
    async fn check_for_news(self: Arc<Self>, me: WorkerId) {
        let Ok(mut records) = self.pool.shared.get(&[keys::HEADER.to_vec(), keys::session(me)]).await else {
            return;
        };
        let stored = records.pop().flatten().and_then(records::Session::decode);
        let header = records.pop().flatten().and_then(Header::decode);
        let stamp = header.as_ref().map_or(0, |header| header.stamp);
        let is_known = stored.zip(header).is_some_and(|(stored, header)| {
            let state = self.state.lock();
            state.session.knows(&stored, &header) && state.due <= header.due
        });
        if !is_known {
            self.sync_now();
        }
        self.check_for_losses(me, stamp).await;
    }

    /// Ends a membership that the engine does not have any more, or of which it has lost writes.
    pub(super) fn lose_membership(&self) {
        tracing::warn!(
            pool = self.pool.name(),
            "others have taken this worker for dead, or the server has lost data: it stops what runs and joins again"
        );
        self.state.lock().session.has_joined = false;
        self.lease_end.store(0, Ordering::SeqCst);
        self.fence_runs();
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
        use crate::error::ErrorKind::{Closed, Timeout, Unavailable};
        if matches!(error.kind(), Unavailable | Timeout | Closed) {
            tracing::debug!(pool = self.pool.name(), %error, "the pool is not in reach");
        } else {
            tracing::warn!(pool = self.pool.name(), %error, "the worker cannot use the pool");
        }
    }
}
