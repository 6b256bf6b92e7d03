//! What was set for a whole stream holds in each part: its limits, its time to live, and its groups with their settings and pauses.
//!
//! See [`crate::parts`] for the rule. A part that lacks a setting or a group has no vote on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_base::time;
use ponos_engine::stream::Joined;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::parts::majority;
use ponos_model::policy::{Policy, PolicyRecord, Ttl};
use ponos_model::stream::group::{Control, Edit, Group, Request};
use ponos_model::stream::settings::{Settings, Start};
use ponos_store::object::{Kind, Object};

use super::presence::create_if_absent;
use super::{PartSet, Parted};
use crate::parts::{Correction, SHARD_PATIENCE, ask_all, correct, lasting};
use crate::stream::{Shared, Stream};

/// Parts that are created together begin within this time of each other, and so do their times to live.
const SAME_MOMENT_MS: u64 = 2_000;

/// A part is young for this long. Whoever creates one gives it the groups of the others at once.
const YOUTH_MS: u64 = 5_000;

/// What one part has of the settings of the whole.
struct Controls {
    /// When its incarnation began; 0 if it does not exist.
    birth: u64,
    record: PolicyRecord,
    groups: BTreeMap<String, Arc<Group>>,
}

#[derive(Clone, PartialEq)]
enum Change {
    Create,
    Limits(Policy),
    Deadline(Option<u64>),
    /// Creates a group as the first of its `holders` has it. If the part was lost, the group has seen none of its events.
    Group {
        name: String,
        holders: Vec<usize>,
        was_lost: bool,
    },
    Edit(String, Edit),
}

/// The controls of all parts; `None` for one that has not answered.
struct Comparison(Vec<Option<Controls>>);

fn limits_of(record: &PolicyRecord) -> Option<[u64; 6]> {
    Some(Policy { ttl: None, ..record.policy })
        .filter(|limits| !limits.is_empty())
        .map(|limits| limits.numbers())
}

impl Comparison {
    fn existing(&self) -> impl Iterator<Item = (usize, &Controls)> + Clone {
        let answers = self.0.iter().enumerate().filter_map(|(index, part)| Some((index, part.as_ref()?)));
        answers.filter(|(_, part)| part.birth > 0)
    }

    /// The parts that have another value than the majority, each with that of the majority, and with whether it has none.
    fn outvoted<T: Ord + Clone>(&self, value: impl Fn(&Controls) -> Option<T>) -> Vec<(usize, T, bool)> {
        let votes: Vec<_> = self.existing().filter_map(|(_, part)| value(part)).collect();
        let silent = self.0.iter().filter(|part| part.is_none()).count();
        let outvoted = |(index, part): (usize, &Controls)| {
            let own = value(part);
            let agreed = majority(&votes, if own.is_some() { silent } else { 0 })?;
            (own.as_ref() != Some(&agreed)).then_some((index, agreed, own.is_none()))
        };
        self.existing().filter_map(outvoted).collect()
    }

    /// `joined` is the group that the caller is about to join.
    fn corrections(&self, joined: Option<&str>, now: u64) -> Vec<Correction<Change>> {
        let mut all = Vec::new();
        let mut add = |index, change, is_certain| all.push(Correction { index, change, is_certain });
        // At the end of a time to live, the parts go one after the other.
        if self.existing().any(|(_, part)| part.record.is_due(now + SAME_MOMENT_MS))
            || self.existing().next().is_none()
        {
            return all;
        }
        for (index, _) in
            self.0.iter().enumerate().filter(|(_, part)| part.as_ref().is_some_and(|part| part.birth == 0))
        {
            add(index, Change::Create, false);
        }
        let is_young = |index: usize| self.0[index].as_ref().is_some_and(|part| now < part.birth + YOUTH_MS);
        for (index, limits, has_none) in self.outvoted(|part| limits_of(&part.record)) {
            add(index, Change::Limits(Policy::from_numbers(limits)), has_none);
        }
        let deadlines: BTreeSet<_> = self.existing().filter_map(|(_, part)| part.record.deadline).collect();
        let earliest_near =
            |deadline: u64| deadlines.range(deadline.saturating_sub(SAME_MOMENT_MS)..).next().copied();
        // Reversed, so that the earlier deadline wins a tie: the later one is that of a part which was created again.
        let deadline_of = |part: &Controls| {
            part.record
                .policy
                .ttl
                .map(|_| part.record.deadline.and_then(earliest_near).map(std::cmp::Reverse))
        };
        for (index, deadline, has_none) in self.outvoted(deadline_of) {
            add(index, Change::Deadline(deadline.map(|deadline| deadline.0)), has_none);
        }
        for name in self.existing().flat_map(|(_, part)| part.groups.keys()).collect::<BTreeSet<_>>() {
            let control = |part: &Controls| part.groups.get(name).map(|group| group.control().clone());
            let mut holders: Vec<_> =
                self.existing().filter(|(_, part)| part.groups.contains_key(name)).collect();
            holders.sort_by_key(|(_, part)| part.birth);
            let oldest = holders[0].1;
            let holders: Vec<_> = holders.into_iter().map(|(index, _)| index).collect();
            let is_in_most = 2 * holders.len() >= self.existing().count();
            for (index, part) in self.existing().filter(|(_, part)| !part.groups.contains_key(name)) {
                let is_much_younger = part.birth > oldest.birth + SAME_MOMENT_MS;
                let was_lost = is_much_younger || (is_young(index) && part.birth > oldest.birth);
                // Otherwise the group is being created or deleted, or that has failed.
                if was_lost || (joined == Some(name) && is_in_most) {
                    let change = Change::Group { name: name.clone(), holders: holders.clone(), was_lost };
                    add(index, change, is_much_younger && is_young(index));
                }
            }
            for (index, is_paused, _) in self
                .outvoted(|part| Some(control(part)?.is_paused))
                .into_iter()
                .filter(|(.., has_none)| !has_none)
            {
                add(index, Change::Edit(name.clone(), Edit::Pause(is_paused)), false);
            }
            for (index, settings, _) in self.outvoted(|part| Some(control(part)?.settings)) {
                let own = self.0[index].as_ref().and_then(control);
                let model = self
                    .existing()
                    .filter_map(|(_, part)| control(part))
                    .find(|other| other.settings == settings);
                if let Some(edit) = own.zip(model).and_then(|(own, model)| edit_towards(&own, model)) {
                    add(index, Change::Edit(name.clone(), edit), false);
                }
            }
        }
        all
    }
}

/// `None` if no edit can give a group the settings of `model`.
fn edit_towards(own: &Control, model: Control) -> Option<Edit> {
    let (ours, theirs) = (Settings::read(&own.settings)?, Settings::read(&model.settings)?);
    let edit =
        Edit::Settings { expected: own.settings.clone(), settings: model.settings, former: model.former };
    ((ours.topics, ours.order) == (theirs.topics, theirs.order)).then_some(edit)
}

async fn controls(part: &Stream) -> Result<Controls> {
    let shared = &part.shared;
    let groups = time::within(shared.deadline(), "asking for the groups", shared.link.groups());
    let (tail, groups, lineage) = tokio::try_join!(biased; shared.ask(), groups, shared.lineage())?;
    Ok(Controls {
        birth: if tail.is_some() { lineage.birth() } else { 0 },
        record: tail.map(|tail| tail.record).unwrap_or_default(),
        groups: groups.into_iter().collect(),
    })
}

impl Parted {
    /// It fails if the part `own` does not answer.
    #[boxed]
    async fn compare(
        &self,
        own: usize,
        joined: Option<&str>,
    ) -> Result<(Vec<Correction<Change>>, Comparison)> {
        let reads: Vec<_> = self.streams.iter().map(controls).collect();
        let mut parts = Vec::new();
        for (part, answer) in self.streams.iter().zip(ask_all(SHARD_PATIENCE, reads).await) {
            parts.push(match answer {
                Err(error) if part.shared.part_index() != own && error.is_outage() => None,
                answer => Some(answer.map_err(|error| part.shared.explain(error))?),
            });
        }
        let comparison = Comparison(parts);
        Ok((comparison.corrections(joined, self.set.link.client.engine.now()), comparison))
    }

    #[boxed]
    async fn change(&self, index: usize, change: Change) -> Result<()> {
        let part = &self.streams[index];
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
                Change::Group { name, holders, was_lost } => {
                    let holders: Vec<_> = holders.iter().map(|index| &self.streams[*index]).collect();
                    copy_group(&name, &holders, part, was_lost).await
                }
                Change::Edit(name, edit) => part.edit(&name, 0, edit).await.map(drop),
            }
        };
        match time::within(part.shared.deadline(), "making the parts agree", changing).await {
            // The group has been deleted meanwhile, or the server is full. The part then goes on as it is.
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::Limited) => Ok(()),
            outcome => outcome.map_err(|error| part.shared.explain(error.with_maybe_applied(false))),
        }
    }

    #[boxed]
    async fn differences(&self) -> Result<Vec<String>> {
        let (_, found) = self.compare(0, None).await?;
        let mut differences = Vec::new();
        if !found.outvoted(|part| limits_of(&part.record)).is_empty() {
            differences.push("the parts have different limits of retention".to_owned());
        }
        let with_deadline = found.existing().filter(|(_, part)| part.record.deadline.is_some()).count();
        let count = found.existing().count();
        if (1..count).contains(&with_deadline) {
            differences.push(format!("only {with_deadline} of {count} parts have a time to live"));
        }
        for name in found.existing().flat_map(|(_, part)| part.groups.keys()).collect::<BTreeSet<_>>() {
            let controls: Vec<_> =
                found.existing().filter_map(|(_, part)| Some(part.groups.get(name)?.control())).collect();
            let (group, paused) = (quoted(name), controls.iter().filter(|control| control.is_paused).count());
            if controls.len() < count {
                differences.push(format!("the group {group} is in only {} of {count} parts", controls.len()));
            } else if (1..count).contains(&paused) {
                differences.push(format!("the group {group} is paused in only {paused} of {count} parts"));
            } else if controls.iter().any(|control| control.settings != controls[0].settings) {
                differences.push(format!("the group {group} has different settings in the parts"));
            }
        }
        Ok(differences)
    }
}

/// Creates a group, at the first event that it cannot have seen.
async fn copy_group(name: &str, holders: &[&Stream], target: &Stream, was_lost: bool) -> Result<()> {
    let found = holders[0].find(name).await?;
    let mut passed = None;
    for holder in holders.iter().filter(|_| !was_lost) {
        let floor = holder.find(name).await?.group.floor();
        passed = passed.max(holder.summaries(vec![floor]).await?.remove(&floor).and_then(|event| event.at));
    }
    let start = passed.map_or(Start::First, Start::Time);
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
        let found =
            correct(|| parted.compare(own, joined), |index, change| parted.change(index, change)).await?;
        (0..found.0.len())
            .filter(|index| found.0[*index].is_some())
            .for_each(|index| self.doubts.set(index, false));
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
}

impl Shared {
    async fn store_policy(&self, policy: Policy) -> Result<()> {
        let object = Object::new(&self.id.scope, Kind::Stream, &self.id.name, "");
        self.engine.maintain(object, policy).await?;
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
}

impl Stream {
    /// Says what is not the same in all parts, although it was set for the whole stream.
    #[doc(hidden)]
    #[boxed]
    pub async fn differences(&self) -> Result<Vec<String>> {
        let Some(parted) = self.parted() else { return Ok(Vec::new()) };
        self.call("stream.info", lasting(|| parted.differences())).await
    }
}
