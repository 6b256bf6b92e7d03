//! The metrics of a stream: what this process has done, and what the server holds.

use ponos_base::metrics::{Calls, Counter, Exposition, Histogram, Labels, Named, names};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::why::WaitCause;

use super::info::GroupInfo;
use crate::parts::counter_labels;
use crate::stream::Stream;

#[derive(Debug, Default)]
pub(crate) struct StreamMeters {
    pub(crate) publishes: Calls,
    pub(crate) groups: Named<GroupMeters>,
}

#[derive(Debug, Default)]
pub(crate) struct GroupMeters {
    pub(crate) delivered: Counter,
    pub(crate) redelivered: Counter,
    pub(crate) dead: Counter,
    pub(crate) run: Histogram,
}

impl StreamMeters {
    pub(crate) fn expose(&self, out: &mut Exposition, labels: &Labels) {
        self.publishes.expose(out, labels);
        for (group, meters) in self.groups.all(out) {
            let labels = labels.with("group", &group);
            out.add(&names::GROUP_DELIVERED, &labels, meters.delivered.get());
            out.add(&names::GROUP_REDELIVERED, &labels, meters.redelivered.get());
            out.add(&names::GROUP_DEAD, &labels, meters.dead.get());
            meters.run.expose(out, &names::GROUP_RUN, &labels);
        }
    }
}

impl Stream {
    /// Adds the metrics of what the server holds. An `extra` stream is one beyond the bound on names.
    #[boxed]
    pub(crate) async fn expose_stored(
        &self,
        out: &mut Exposition,
        labels: &Labels,
        is_extra: bool,
    ) -> Result<()> {
        let present = match self.parted() {
            Some(parted) => Some(parted.without_missing_parts().await?),
            None => None,
        };
        let missing_parts = present.as_ref().map_or(0, |present| self.parts() - present.streams.len());
        if missing_parts > 0 {
            out.add(&names::PART_MISSING, labels, 1);
        }
        let found = match &present {
            Some(present) => present.info().await?,
            None => self.info_with_settings().await?,
        };
        let Some((info, _)) = found else { return Ok(()) };
        let has_backlog = |group: &GroupInfo| group.lag + group.pending > 0;
        if is_extra && !out.admits_extra(info.groups.iter().any(has_backlog)) {
            return Ok(());
        }
        out.add(&names::STREAM_EVENTS, labels, info.len);
        out.add(&names::STREAM_BYTES, labels, info.bytes);
        out.add(
            &names::STREAM_PUBLISHED,
            &counter_labels(labels, missing_parts),
            info.last.map_or(0, |last| last.seq),
        );
        for group in out.bounded_but(info.groups, has_backlog) {
            let labels = labels.with("group", &group.name);
            let details = match &present {
                Some(present) => present.group(&group.name).await?,
                None => self.group(&group.name).await?,
            };
            out.add(&names::GROUP_LAG, &labels, group.lag);
            out.add(&names::GROUP_PENDING, &labels, group.pending);
            // By its age: an event that fails again and again is never with a consumer for long.
            let oldest = match &present {
                _ if group.pending == 0 => None,
                Some(present) => present.pending(&group.name, 1).await?.pop(),
                None => self.pending(&group.name, 1).await?.pop(),
            };
            out.add(&names::GROUP_OLDEST, &labels, oldest.map_or(0.0, |event| event.age.as_secs_f64()));
            out.add(&names::GROUP_OLDEST_WAIT, &labels, details.oldest.as_secs_f64());
            out.add(&names::GROUP_CONSUMERS, &labels, group.consumers);
            out.add(&names::GROUP_PAUSED, &labels, u8::from(details.paused));
            for why in details.causes.iter().filter(|why| why.cause != WaitCause::Running) {
                out.add(
                    &names::GROUP_BLOCKED,
                    &labels.with("cause", why.cause.as_str()),
                    why.count.unwrap_or(0),
                );
            }
        }
        Ok(())
    }
}
