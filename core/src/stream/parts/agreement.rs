//! Read repair of the settings of a stream with parts: its limits, its time to live, and its groups with their settings and pauses.
//!
//! See [`crate::parts`] for the rule.

mod comparison;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_base::time;
use ponos_engine::stream::Joined;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::policy::{Policy, Ttl};
use ponos_model::stream::group::{Control, Edit, Request};
use ponos_model::stream::settings::Start;

use self::comparison::{Change, Comparison, Controls, SAME_MOMENT_MS};
use super::presence::create_if_absent;
use super::{PartSet, Parted};
use crate::parts::{correct, lasting, read_for_comparison};
use crate::stream::{Shared, Stream};

async fn controls(part: &Stream) -> Result<Controls> {
    let shared = &part.shared;
    let groups = time::within(shared.deadline(), "asking for the groups", shared.link.groups());
    let (tail, groups, lineage) = tokio::try_join!(biased; shared.ask(), groups, shared.lineage())?;
    Ok(Controls {
        birth: if tail.is_some() { lineage.birth() } else { 0 },
        generation: tail.as_ref().map_or(0, |tail| tail.last.generation),
        record: tail.map(|tail| tail.record).unwrap_or_default(),
        groups: groups.into_iter().collect(),
    })
}

impl Parted {
    /// It fails if the part `own` does not answer.
    #[boxed]
    async fn compare(&self, own: usize) -> Result<Comparison> {
        let reads = self.streams.iter().map(controls).collect();
        let explain = |index: usize, error| self.streams[index].shared.explain(error);
        let parts = read_for_comparison(own, reads, explain).await?;
        Ok(Comparison { parts, now: self.set.link.client.engine.now() })
    }

    #[boxed]
    async fn change(&self, index: usize, change: Change) -> Result<()> {
        let part = &self.streams[index];
        let policy = part.shared.tracker.reading().record.policy;
        let replaces_setting = match change {
            Change::Limits(_) => !Policy { ttl: None, ..policy }.is_empty(),
            Change::Deadline(_) => policy.ttl.is_some(),
            _ => false,
        };
        if replaces_setting {
            tracing::warn!(
                stream = part.shared.id.name,
                part = index,
                "the parts differ in their retention, and all get the longer one: if you have shortened it lately, do that again"
            );
        }
        let changing = async {
            match change {
                Change::Create => create_if_absent(part).await,
                Change::Limits(limits) => part.shared.store_policy(limits).await,
                Change::Deadline(deadline) => {
                    let left =
                        |at: u64| Duration::from_millis(at.saturating_sub(part.shared.engine.now()).max(1));
                    let ttl = deadline.map_or(Ttl::Unlimited, |at| Ttl::Fixed(left(at)));
                    part.shared.store_policy(Policy { ttl: Some(ttl), ..Policy::default() }).await
                }
                Change::CopyGroup { name, source, start } => {
                    copy_group(&name, &self.streams[source], part, start).await
                }
                Change::DeleteGroup(name) => part.delete_group(&name).await.map(drop),
                Change::Edit(name, edit) => part.edit(&name, 0, edit).await.map(drop),
            }
        };
        match time::within(part.shared.deadline(), "making the parts agree", changing).await {
            // The group has been deleted meanwhile, or the server is full. The part then goes on as it is.
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::Limited) => Ok(()),
            outcome => outcome.map_err(|error| part.shared.explain(error.with_maybe_applied(false))),
        }
    }
}

async fn copy_group(name: &str, source: &Stream, target: &Stream, start: Start) -> Result<()> {
    let found = source.find(name).await?;
    let Joined::Member(member) =
        target.shared.link.join(name.to_owned(), found.settings.clone(), start).await?
    else {
        return Ok(());
    };
    let Control { former, is_paused, .. } = found.group.control();
    if *is_paused {
        target.edit(name, 0, Edit::Pause(true)).await?;
    }
    if !former.is_empty() {
        let settings = found.settings.write();
        target
            .edit(name, 0, Edit::Settings { expected: settings.clone(), settings, former: former.clone() })
            .await?;
    }
    member.apply(Request::Leave).await.map(drop)
}

impl PartSet {
    /// Makes all parts agree that answer, if there is doubt about `own`, or the caller has found the group `joined` unequal.
    #[boxed]
    pub(super) async fn agree(self: &Arc<Self>, own: usize, joined: Option<&str>) -> Result<()> {
        if joined.is_some() {
            self.doubts.set(own, true);
        }
        if !self.doubts.has(own) {
            return Ok(());
        }
        let _alone = self.doubts.comparing.lock().await;
        if !self.doubts.has(own) && joined.is_none() {
            return Ok(());
        }
        let streams = self.new_handles().ok_or_else(|| Error::closed("the stream is closed"))?;
        let parted = Parted { set: self.clone(), streams };
        let found = correct(
            parted.compare(own).await?,
            || parted.compare(own),
            |found| found.corrections(joined),
            |index, change| parted.change(index, change),
        )
        .await?;
        if self.link.client.engine.is_cluster() && found.parts.iter().all(Option::is_some) {
            self.link.restore_copy(&self.directory).await;
        }
        for (index, _) in found.parts.iter().enumerate().filter(|(_, part)| part.is_some()) {
            self.doubts.set(index, false);
        }
        Ok(())
    }

    /// Has the parts compared soon if their last readings differ.
    pub(super) fn doubt_unequal_settings(&self) {
        let readings =
            self.iter().map(|part| part.tracker.reading()).filter(|reading| reading.generation > 0);
        let settings: BTreeSet<_> = readings.map(|reading| reading.record.policy.numbers()).collect();
        if settings.len() > 1 {
            self.iter().for_each(Shared::doubt);
        }
    }

    /// Whether a part ends together with one that has this time to live. One that was created again has only the rest of it.
    pub(super) fn ends_with_others(&self, part: &Shared, ttl: Option<Ttl>) -> bool {
        let own = part.tracker.reading().record;
        let ends_together = |other: &Shared| {
            let theirs = other.tracker.reading().record;
            let deadlines = own.deadline.zip(theirs.deadline);
            theirs.policy.ttl == ttl
                && deadlines.is_some_and(|(own, theirs)| own.abs_diff(theirs) <= SAME_MOMENT_MS)
        };
        own.policy.ttl != ttl && self.iter().any(ends_together)
    }
}

impl Shared {
    async fn store_policy(&self, policy: Policy) -> Result<()> {
        self.tracker.maintain(policy).await?;
        self.ask().await.map(drop)
    }

    /// Notes that a part may have missed a change of the whole stream.
    pub(in crate::stream) fn doubt(&self) {
        if let Some(set) = self.set.get().and_then(Weak::upgrade) {
            set.doubts.set(self.part_index(), true);
        }
    }

    /// To be called before a consumer takes events of a part.
    #[boxed]
    pub(in crate::stream) async fn agree_with_other_parts(&self) -> Result<()> {
        let own = self.part_index();
        let Some(set) = self.set.get().and_then(Weak::upgrade).filter(|set| set.doubts.has(own)) else {
            return Ok(());
        };
        // A part that is still down must not make the others read again and again.
        self.ask().await?;
        set.agree(own, None).await
    }

    /// To be called before a consumer joins its group again in a part that may have lost it. `incarnation` is that of its last membership.
    #[boxed]
    pub(in crate::stream) async fn agree_on_group(&self, group: &str, incarnation: u64) -> Result<()> {
        let Some(set) = self.set.get().and_then(Weak::upgrade) else { return Ok(()) };
        self.doubt();
        // In a new incarnation, the consumer creates the group itself, and need not wait for a comparison to last.
        let is_restored = self.engine.has_shards() && self.lineage().await?.birth() == incarnation;
        set.agree(self.part_index(), is_restored.then_some(group)).await
    }
}

impl Stream {
    /// Names the settings of the whole stream that are not the same in all parts.
    #[doc(hidden)]
    #[boxed]
    pub async fn differences(&self) -> Result<Vec<String>> {
        let Some(parted) = self.parted() else { return Ok(Vec::new()) };
        let differences = || async { Ok(parted.compare(0).await?.differences()) };
        self.call("stream.info", lasting(differences)).await
    }
}
