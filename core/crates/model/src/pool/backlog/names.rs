//! Which job has which unique name of a slot, and until when in any case.

use std::collections::{BTreeMap, BTreeSet};

use super::super::JobId;
use super::super::job::{Unique, While};
use super::super::pack::fields;

/// Who has a unique name.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Holder {
    /// The job.
    pub(super) id: JobId,
    /// Until when it has the name in any case.
    pub(super) until: u64,
}

fields!(Holder { id, until });

/// The unique names of a slot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Names {
    holders: BTreeMap<String, Holder>,
    /// Names that are held for a time, by its end.
    timed: BTreeSet<(u64, String)>,
    /// Those that have changed hands since somebody asked, if anybody does.
    #[cfg_attr(feature = "json", serde(skip))]
    changed: Option<BTreeSet<String>>,
}

impl Names {
    pub(super) fn get(&self, name: &str) -> Option<&Holder> {
        self.holders.get(name)
    }

    /// A job has a name from now on.
    pub(super) fn give(&mut self, now: u64, id: &str, unique: &Unique) {
        let until = match unique.hold {
            While::Time(time) => now.saturating_add(time),
            _ => 0,
        };
        self.set(&unique.name, Some(Holder { id: id.into(), until }));
    }

    /// A name has this holder from now on.
    pub(super) fn set(&mut self, name: &str, holder: Option<Holder>) {
        if let Some(before) = self.holders.remove(name) {
            self.timed.remove(&(before.until, name.to_owned()));
        }
        if let Some(holder) = holder {
            if holder.until > 0 {
                self.timed.insert((holder.until, name.to_owned()));
            }
            self.holders.insert(name.to_owned(), holder);
        }
        if let Some(changed) = &mut self.changed {
            changed.insert(name.to_owned());
        }
    }

    /// The names that have changed hands since this was called last; from the first call on they are noted.
    pub(super) fn changed(&mut self) -> BTreeSet<String> {
        self.changed.replace(BTreeSet::new()).unwrap_or_default()
    }

    /// A job is not there any more. A name that it has for a time stays taken.
    pub(super) fn free(&mut self, id: &str, name: &str) {
        if self.get(name).is_some_and(|holder| holder.id == id && holder.until == 0) {
            self.set(name, None);
        }
    }

    /// Frees at most `most` names whose time is over. Their jobs keep them, if they are `there`: a request that has become a part of
    /// one is known by its name when it is repeated.
    pub(super) fn sweep(&mut self, now: u64, most: usize, there: impl Fn(&str) -> bool) {
        for _ in 0..most {
            let Some((_, name)) = self.timed.first().cloned().filter(|(until, _)| *until <= now) else {
                return;
            };
            let job = self.get(&name).map(|holder| holder.id.clone()).filter(|id| there(id));
            self.set(&name, job.map(|id| Holder { id, until: 0 }));
        }
    }

    /// Whether what is kept by time agrees with what is kept by name.
    #[cfg(test)]
    pub(super) fn agree(&self) -> bool {
        let is_timed = |(name, holder): (&String, &Holder)| {
            holder.until == 0 || self.timed.contains(&(holder.until, name.clone()))
        };
        self.holders.iter().all(is_timed)
            && self.timed.iter().all(|(until, name)| self.holders[name].until == *until)
    }
}
