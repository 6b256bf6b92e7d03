//! The comparison of the parts of a stream, and the corrections that follow from it. A part has no vote on a setting that it lacks.
//!
//! A shard that has gone back to an old snapshot may have most parts. So no majority may remove events: of two retentions the longer
//! one wins, and a part that may have lost a group has no vote against it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ponos_model::error::quoted;
use ponos_model::parts::majority;
use ponos_model::policy::{Policy, PolicyRecord};
use ponos_model::stream::group::{Control, Edit, Group};
use ponos_model::stream::settings::{Settings, Start};

use crate::parts::Correction;

/// Parts that are created together begin within this time of each other, and so do their times to live.
pub(super) const SAME_MOMENT_MS: u64 = 2_000;

/// A part counts as new for this long after its creation.
const NEW_PART_MS: u64 = 5_000;

const NO_DEADLINE: u64 = u64::MAX;

/// The settings of the whole stream, as one part has them.
pub(super) struct Controls {
    /// When its incarnation began; 0 if it does not exist.
    pub(super) birth: u64,
    /// When its last generation began. It has lost no write since then.
    pub(super) generation: u64,
    pub(super) record: PolicyRecord,
    pub(super) groups: BTreeMap<String, Arc<Group>>,
}

#[derive(Clone, PartialEq)]
pub(super) enum Change {
    Create,
    Limits(Policy),
    Deadline(Option<u64>),
    CopyGroup { name: String, source: usize, start: Start },
    DeleteGroup(String),
    Edit(String, Edit),
}

pub(super) struct Comparison {
    /// `None` for a part that has not answered.
    pub(super) parts: Vec<Option<Controls>>,
    pub(super) now: u64,
}

/// A part that has another value than the majority.
struct Outvoted<T> {
    index: usize,
    agreed: T,
    has_none: bool,
}

impl Controls {
    fn limits(&self) -> Option<[u64; 6]> {
        let limits = Policy { ttl: None, ..self.record.policy };
        (!limits.is_empty()).then(|| limits.numbers())
    }

    /// `None` if no time to live was named for it.
    fn deadline(&self) -> Option<u64> {
        self.record.policy.ttl.map(|_| self.record.deadline.unwrap_or(NO_DEADLINE))
    }

    const fn may_have_lost_writes(&self) -> bool {
        self.generation > self.birth
    }

    /// Whether it may have lost writes that a part of this generation has kept.
    const fn may_be_older_than(&self, generation: u64) -> bool {
        self.generation > generation + SAME_MOMENT_MS
    }

    fn control(&self, group: &str) -> Option<&Control> {
        self.groups.get(group).map(|group| group.control())
    }
}

impl Comparison {
    /// `joined` is the group that the caller is about to join.
    pub(super) fn corrections(&self, joined: Option<&str>) -> Vec<Correction<Change>> {
        // At the end of a time to live, the parts go one after the other.
        let is_ending = self.existing().any(|(_, part)| part.record.is_due(self.now + SAME_MOMENT_MS));
        if is_ending || self.existing().next().is_none() {
            return Vec::new();
        }
        let absent = self.answers().filter(|(_, part)| part.birth == 0);
        let mut corrections: Vec<_> = absent
            .map(|(index, _)| Correction { index, change: Change::Create, is_certain: false })
            .collect();
        corrections.extend(self.of_limits());
        corrections.extend(self.of_deadline());
        for name in self.group_names() {
            corrections.extend(self.of_presence(name, joined == Some(name)));
            corrections.extend(self.of_control(name));
            if joined == Some(name) {
                corrections.extend(self.of_earlier_group(name));
            }
        }
        corrections
    }

    /// In words, for `doctor`.
    pub(super) fn differences(&self) -> Vec<String> {
        let mut differences = Vec::new();
        if !self.of_limits().is_empty() {
            differences.push("the parts have different limits of retention".to_owned());
        }
        let with_deadline = self.existing().filter(|(_, part)| part.record.deadline.is_some()).count();
        let count = self.existing().count();
        if (1..count).contains(&with_deadline) {
            differences.push(format!("only {with_deadline} of {count} parts have a time to live"));
        }
        for name in self.group_names() {
            let controls: Vec<_> = self.existing().filter_map(|(_, part)| part.control(name)).collect();
            let group = quoted(name);
            let paused = controls.iter().filter(|control| control.is_paused).count();
            if controls.len() < count {
                differences.push(format!("the group {group} is in only {} of {count} parts", controls.len()));
            } else if (1..count).contains(&paused) {
                differences.push(format!("the group {group} is paused in only {paused} of {count} parts"));
            } else if controls.iter().any(|control| control.settings != controls[0].settings) {
                differences.push(format!("the group {group} has different settings in the parts"));
            }
        }
        differences
    }

    fn answers(&self) -> impl Iterator<Item = (usize, &Controls)> {
        self.parts.iter().enumerate().filter_map(|(index, part)| Some((index, part.as_ref()?)))
    }

    fn existing(&self) -> impl Iterator<Item = (usize, &Controls)> {
        self.answers().filter(|(_, part)| part.birth > 0)
    }

    fn silent_count(&self) -> usize {
        self.parts.len() - self.answers().count()
    }

    fn group_names(&self) -> BTreeSet<&str> {
        self.existing().flat_map(|(_, part)| part.groups.keys()).map(String::as_str).collect()
    }

    fn outvoted<'a, T: Ord + Clone>(&'a self, value: impl Fn(&'a Controls) -> Option<T>) -> Vec<Outvoted<T>> {
        let votes: Vec<_> = self.existing().filter_map(|(_, part)| value(part)).collect();
        let outvoted = |(index, part): (usize, &'a Controls)| {
            let own = value(part);
            let agreed = majority(&votes, if own.is_some() { self.silent_count() } else { 0 })?;
            (own.as_ref() != Some(&agreed)).then_some(Outvoted { index, agreed, has_none: own.is_none() })
        };
        self.existing().filter_map(outvoted).collect()
    }

    fn of_limits(&self) -> Vec<Correction<Change>> {
        // In their stored form, a higher number keeps more events.
        let higher =
            |one: [u64; 6], other: [u64; 6]| std::array::from_fn(|index| one[index].max(other[index]));
        let Some(agreed) = self.existing().filter_map(|(_, part)| part.limits()).reduce(higher) else {
            return Vec::new();
        };
        let correction = |(index, part): (usize, &Controls)| Correction {
            index,
            change: Change::Limits(Policy::from_numbers(agreed)),
            // It would trim while the correction waits.
            is_certain: part.limits().is_none() || part.may_have_lost_writes(),
        };
        self.existing().filter(|(_, part)| part.limits() != Some(agreed)).map(correction).collect()
    }

    fn of_deadline(&self) -> Vec<Correction<Change>> {
        let voters = || self.existing().filter_map(|(_, part)| Some((part.birth, part.deadline()?)));
        let Some((first_birth, _)) = voters().min() else { return Vec::new() };
        // A part that was created again has begun its time to live anew.
        let oldest = voters().filter(|(birth, _)| *birth <= first_birth + SAME_MOMENT_MS);
        let agreed = oldest.map(|(_, deadline)| deadline).max().unwrap_or(NO_DEADLINE);
        let differs =
            |part: &Controls| part.deadline().is_none_or(|own| own.abs_diff(agreed) > SAME_MOMENT_MS);
        let correction = |(index, part): (usize, &Controls)| Correction {
            index,
            change: Change::Deadline((agreed != NO_DEADLINE).then_some(agreed)),
            is_certain: part.deadline().is_none_or(|own| own < agreed && part.may_have_lost_writes()),
        };
        self.existing().filter(|(_, part)| differs(part)).map(correction).collect()
    }

    /// A part that was created again gets every group. Other parts lack a group because it is being created or deleted, or because
    /// a server has started from an old snapshot. That is decided only when a consumer joins the group.
    fn of_presence(&self, name: &str, is_joined: bool) -> Vec<Correction<Change>> {
        let (holders, others): (Vec<_>, Vec<_>) =
            self.existing().partition(|(_, part)| part.groups.contains_key(name));
        let Some(&(source, oldest)) = holders.iter().min_by_key(|(_, part)| part.birth) else {
            return Vec::new();
        };
        let is_new = |part: &Controls| self.now < part.birth + NEW_PART_MS;
        let is_much_younger = |part: &Controls| part.birth > oldest.birth + SAME_MOMENT_MS;
        let was_lost = |part: &Controls| is_much_younger(part) || (is_new(part) && part.birth > oldest.birth);
        let holders_safe_since = holders.iter().map(|(_, part)| part.generation).min().unwrap_or(0);
        let votes_against = others
            .iter()
            .filter(|(_, part)| !was_lost(part) && !part.may_be_older_than(holders_safe_since))
            .count();
        let mut members = holders.iter().flat_map(|(_, part)| part.groups[name].members().values());
        let is_left_over = votes_against > holders.len() + self.silent_count()
            && !members.any(|member| member.is_alive(self.now));
        if is_joined && is_left_over {
            let change = Change::DeleteGroup(name.to_owned());
            let delete = |(index, _)| Correction { index, change: change.clone(), is_certain: false };
            return holders.into_iter().map(delete).collect();
        }
        let start_time = oldest.control(name).and_then(Control::start_time);
        let copy = |(index, part): (usize, &Controls)| {
            // All events of a part that was created again are new to the group.
            let start = start_time.filter(|_| !is_much_younger(part)).map_or(Start::First, Start::Time);
            let change = Change::CopyGroup { name: name.to_owned(), source, start };
            Correction { index, change, is_certain: is_much_younger(part) && is_new(part) }
        };
        others.into_iter().filter(|(_, part)| is_joined || was_lost(part)).map(copy).collect()
    }

    fn of_control(&self, name: &str) -> Vec<Correction<Change>> {
        let pauses = self.outvoted(|part| Some(part.control(name)?.is_paused));
        let pauses = pauses
            .into_iter()
            .filter(|part| !part.has_none)
            .map(|part| (part.index, Edit::Pause(part.agreed)));
        let settings = self.outvoted(|part| self.vote_on_settings(part, name));
        let settings = settings.into_iter().filter_map(|part| {
            let own = self.parts[part.index].as_ref()?.control(name)?;
            let mut controls = self.existing().filter_map(|(_, other)| other.control(name));
            Some((part.index, edit_towards(own, controls.find(|other| other.settings == *part.agreed)?)?))
        });
        let correction = |(index, edit)| Correction {
            index,
            change: Change::Edit(name.to_owned(), edit),
            is_certain: false,
        };
        pauses.chain(settings).map(correction).collect()
    }

    /// A part has no vote if it may have lost an edit that another part remembers.
    fn vote_on_settings<'a>(&self, part: &'a Controls, name: &str) -> Option<&'a String> {
        let own = part.control(name)?;
        let mut others = self.existing().filter_map(|(_, other)| other.control(name));
        let is_outdated = part.may_have_lost_writes()
            && others.any(|other| has_replaced(other, own) && !has_replaced(own, other));
        (!is_outdated).then_some(&own.settings)
    }

    /// Deletes a group with other topics or another order than most parts have, in a part that may have lost its deletion.
    /// That part then lacks the group, and gets a copy.
    fn of_earlier_group(&self, name: &str) -> Vec<Correction<Change>> {
        let identity = |part: &Controls| {
            let settings = Settings::read(&part.control(name)?.settings)?;
            Some(Settings { topics: settings.topics, order: settings.order, ..Settings::default() }.write())
        };
        let is_earlier = |outvoted: &Outvoted<String>| {
            let Some(part) = self.parts[outvoted.index].as_ref().filter(|_| !outvoted.has_none) else {
                return false;
            };
            let mut holders =
                self.existing().filter(|(_, other)| identity(other).as_ref() == Some(&outvoted.agreed));
            holders.any(|(_, holder)| part.may_be_older_than(holder.generation))
        };
        let delete = |outvoted: Outvoted<String>| Correction {
            index: outvoted.index,
            change: Change::DeleteGroup(name.to_owned()),
            is_certain: false,
        };
        self.outvoted(identity).into_iter().filter(is_earlier).map(delete).collect()
    }
}

/// Whether edits have replaced each setting of `earlier` that `later` does not have.
fn has_replaced(later: &Control, earlier: &Control) -> bool {
    let is_known = |line: &str| later.settings.lines().chain(later.former.lines()).any(|known| known == line);
    later.settings != earlier.settings && earlier.settings.lines().all(is_known)
}

/// `None` if no edit can give a group the settings of `model`.
fn edit_towards(own: &Control, model: &Control) -> Option<Edit> {
    let ours = Settings::read(&own.settings)?;
    let theirs = Settings::read(&model.settings)?;
    (ours.topics == theirs.topics && ours.order == theirs.order).then(|| Edit::Settings {
        expected: own.settings.clone(),
        settings: model.settings.clone(),
        former: model.former.clone(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const BIRTH_TIME_MS: u64 = 1_000;
    const RESTART_TIME_MS: u64 = 60_000;

    /// Whether a join deletes a group that one of three parts has.
    fn deletes_group(holder_generation: u64, other_generation: u64) -> bool {
        let part = |generation, groups| {
            Some(Controls { birth: BIRTH_TIME_MS, generation, record: PolicyRecord::default(), groups })
        };
        let group = BTreeMap::from([("g".to_owned(), Arc::new(Group::new(0, None)))]);
        let parts = vec![
            part(holder_generation, group),
            part(other_generation, BTreeMap::new()),
            part(other_generation, BTreeMap::new()),
        ];
        let corrections = Comparison { parts, now: 2 * RESTART_TIME_MS }.corrections(Some("g"));
        corrections.iter().any(|correction| matches!(correction.change, Change::DeleteGroup(_)))
    }

    #[test]
    fn parts_that_may_have_lost_a_group_do_not_outvote_it() {
        assert!(!deletes_group(BIRTH_TIME_MS, RESTART_TIME_MS));
        assert!(deletes_group(RESTART_TIME_MS, BIRTH_TIME_MS));
    }
}
