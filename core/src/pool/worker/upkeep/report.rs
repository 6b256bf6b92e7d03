//! A worker's reports for operators: its activity, and as the timekeeper the pool's notes. An idle one writes nothing.

use std::sync::Arc;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::handler::activity::REPORT;
use ponos_model::samples::{PERIOD, Samples};
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::activity::{Activity, KindActivity};
use ponos_pool_model::pool::command::{Command, Report};
use ponos_pool_model::pool::records::Member;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::inspect::history::PoolSample;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::{Runner, State};

fn activity(state: &State, now: u64) -> Activity {
    let kinds = state.observations.by_kind.iter().map(|(kind, latest)| {
        let (failures, runs) = latest.failures(now);
        KindActivity { kind: kind.clone(), longest: latest.longest(), failures, runs }
    });
    let is_long = |run: &&Arc<Run>| run.task.head.at + REPORT <= now && !run.task.is_resident();
    let sign = |run: &Arc<Run>| Some((run.task.head.fence, run.last_sign(now)?));
    Activity {
        blocked_since: state.observations.blocked_since,
        kinds: kinds.filter(|kind| kind.longest > 0 || kind.failures > 0).collect(),
        signs: state.runs.values().filter(is_long).filter_map(sign).collect(),
    }
}

impl Runner {
    /// Stores what has changed. `stamp` is that of the pool.
    #[boxed]
    pub(in crate::pool::worker) async fn report_activity(&self, me: WorkerId, stamp: u64) {
        let now = self.pool.shared.engine.now();
        let member = self.changed_member(now);
        let notes = match self.needs_sample(stamp, now) {
            true => self.notes(stamp, now).await.unwrap_or_default(),
            false => Bytes::new(),
        };
        if member.is_none() && notes.is_empty() {
            return;
        }
        let report =
            Report { worker: me, member: member.as_ref().map(Wire::encode).unwrap_or_default(), notes };
        match (self.apply_once(Command::Report(report)).await, member) {
            (Ok(_), Some(member)) => {
                let session = &mut self.state.lock().session;
                if session.me == me {
                    session.member = member;
                }
            }
            (Ok(_), None) => {}
            (Err(error), _) => tracing::debug!(pool = self.pool.name(), %error, "the report was not stored"),
        }
    }

    fn changed_member(&self, now: u64) -> Option<Member> {
        let state = self.state.lock();
        let activity = Some(activity(&state, now));
        let member = &state.session.member;
        (member.activity != activity).then(|| Member { activity, ..member.clone() })
    }

    fn needs_sample(&self, stamp: u64, now: u64) -> bool {
        let state = &mut *self.state.lock();
        let observations = &mut state.observations;
        if !state.session.last.keeps_time || now.abs_diff(observations.looked) < PERIOD {
            return false;
        }
        observations.looked = now;
        let is_quiet = observations.quiet_stamp == Some(stamp);
        if is_quiet {
            observations.quiet_until = now;
        }
        !is_quiet
    }

    /// The pool's notes with a new sample, encoded.
    async fn notes(&self, stamp: u64, now: u64) -> Result<Bytes> {
        let shared = &self.pool.shared;
        let census = shared.census().await?;
        let values = PoolSample::values(&shared.kinds(&census, &[]).await?);
        let observations = &mut self.state.lock().observations;
        observations.quiet_stamp = census.cohorts.iter().all(|cohort| cohort.wait == 0).then_some(stamp);
        let mut notes = census.context.notes;
        let mut samples = Samples::decode(&notes.samples);
        samples.add(now, values, observations.quiet_until);
        notes.samples = samples.encode();
        Ok(notes.encode())
    }
}
