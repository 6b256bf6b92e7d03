//! A consumer's reports for operators: its activity, and once a minute a sample of its group. An idle one writes nothing.

use ponos_base::time;
use ponos_handler::host::this_host;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::handler::activity::REPORT;
use ponos_model::samples::{PERIOD, Samples};
use ponos_model::stream::group::{Activity, Edit, Request};

use super::Task;
use crate::stream::inspect::history::GroupSample;

/// The state of a consumer's reports. Times are those of the engine.
#[derive(Default)]
pub(super) struct Reported {
    activity: Activity,
    /// When the current period began, and how many events it had answered by then. Nothing while it is idle.
    period: Option<(u64, u64)>,
    /// The last event of the stream and the number of its answers, at its last sample.
    sampled: (u64, u64),
    sampled_at: u64,
    /// When its last idle time ended.
    quiet_until: u64,
    /// How many events it has dropped, and when the last one.
    dropped: u64,
    dropped_at: u64,
}

impl Reported {
    pub(super) const fn count_drop(&mut self, now: u64) {
        self.dropped += 1;
        self.dropped_at = now;
    }
}

impl Task {
    /// The milliseconds until its next report; nothing if it is idle and has said so.
    pub(super) fn until_report(&mut self, now: u64) -> Option<u64> {
        let (answers, holds_events) =
            self.buffer.with(|contents| (contents.consumer.answers(), !contents.events.is_empty()));
        let reported = &mut self.reported;
        let has_changed =
            reported.sampled != (self.seen.at.seq, answers) || reported.dropped != reported.activity.dropped;
        let is_busy = holds_events || reported.activity.is_active() || has_changed;
        if reported.period.is_none() && is_busy {
            reported.period = Some((now, answers));
            reported.quiet_until = if reported.sampled_at > 0 { now } else { 0 };
        }
        // The clock may have gone back.
        reported.period.map(|(began, _)| REPORT.saturating_sub(now.abs_diff(began)))
    }

    pub(super) async fn report_if_due(&mut self) {
        let now = self.shared.engine.now();
        let is_early = self.reported.period.is_some_and(|(began, _)| now.abs_diff(began) < REPORT);
        if !is_early && self.until_report(now) == Some(0) {
            // Nothing depends on a report, and a server that is full refuses a sample.
            if let Err(error) = self.report(now).await {
                tracing::debug!(group = self.group, %error, "the report was not stored");
            }
        }
    }

    #[boxed]
    async fn report(&mut self, now: u64) -> Result<()> {
        let (answers, mut activity) = self.buffer.activity(now);
        let (began, answers_before) = self.reported.period.unwrap_or_default();
        self.reported.period = Some((now, answers));
        activity.pace = answers.saturating_sub(answers_before) * 60_000 / now.abs_diff(began).max(1);
        activity.dropped = self.reported.dropped;
        activity.dropped_at = self.reported.dropped_at;
        if activity != self.reported.activity {
            let (host, pid) = this_host();
            // If it is no member any more, its next request finds that out.
            self.apply(Request::Report(Activity { host, pid, ..activity.clone() })).await?;
            self.reported.activity = activity;
        }
        if now.abs_diff(self.reported.sampled_at) >= PERIOD {
            self.reported.sampled_at = now;
            self.reported.sampled = (self.seen.at.seq, answers);
            time::within(self.shared.deadline(), "the group", self.sample(now)).await?;
        }
        if !self.reported.activity.is_active() && self.reported.sampled == (self.seen.at.seq, answers) {
            self.reported.period = None;
        }
        Ok(())
    }

    /// Adds a sample, unless another consumer just has.
    async fn sample(&self, now: u64) -> Result<()> {
        let Some(group) = self.shared.link.find_group(&self.group).await? else { return Ok(()) };
        let Some(tail) = self.shared.ask().await? else { return Ok(()) };
        let mut samples = Samples::decode(&group.control().samples);
        if samples.is_due(now) {
            samples.add(now, GroupSample::values(&group, &tail, now), self.reported.quiet_until);
            self.shared.link.edit_group(&self.group, 0, Edit::Samples(samples.encode())).await?;
        }
        Ok(())
    }
}
