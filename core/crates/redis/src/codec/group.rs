//! A group with the version of each part, which changes with every change, and the arguments of its edits.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_model::stream::group::{ConsumerId, Edit, Group, Part, Request};
use ponos_store::records::group::{self as records, field};

use crate::args::Args;

/// The version of a part; none if it is not there.
pub(crate) type Version = Option<[u8; 8]>;

/// A group with the versions of its parts, as they were at one moment.
#[derive(Clone, Debug)]
pub(crate) struct VersionedGroup {
    pub(crate) group: Group,
    versions: BTreeMap<Part, [u8; 8]>,
}

impl VersionedGroup {
    /// Reads the fields of a group, and the counts of its consumers.
    pub(crate) fn read(fields: &[(Bytes, Bytes)], leases: &[(Bytes, u64)], owned: bool) -> Result<Self> {
        let mut versions = BTreeMap::new();
        for (field, value) in fields {
            if let (Some(part), Some(version)) = (records::part_of(field)?, value.first_chunk()) {
                versions.insert(part, *version);
            }
        }
        let beats = leases.iter().filter_map(|(consumer, beat)| Some((records::id(consumer)?, *beat)));
        Ok(Self { group: records::decode(fields, beats, owned)?, versions })
    }

    /// The version of a part.
    pub(crate) fn version(&self, part: Part) -> Version {
        self.versions.get(&part).copied()
    }

    /// The server has applied an acknowledgement by itself: see `lua/stream/group/ack.lua`.
    pub(crate) fn acked(&mut self, consumer: ConsumerId, request: &Request) -> Version {
        self.group.apply(consumer, request, 0);
        let version = self.versions.get_mut(&Part::Member(consumer))?;
        *version = u64::from_be_bytes(*version).wrapping_add(1).to_be_bytes();
        Some(*version)
    }

    /// The server has what `group` has of these parts, with this version.
    pub(crate) fn wrote(&mut self, group: Group, parts: &[Part], version: [u8; 8]) {
        for part in parts {
            let there = match part {
                Part::Partition(_) => true,
                Part::Member(consumer) => group.members().contains_key(consumer),
            };
            if there {
                self.versions.insert(*part, version);
            } else {
                self.versions.remove(part);
            }
        }
        self.group = group;
    }
}

/// Adds the kind and the arguments of an edit.
pub(crate) fn push_edit(edit: &Edit, args: &mut Args) {
    let mut push = |words: &[&str]| words.iter().for_each(|word| args.push(word));
    match edit {
        Edit::Settings { expected, settings, former } => push(&["settings", expected, settings, former]),
        Edit::Pause(is_paused) => push(&["pause", if *is_paused { "1" } else { "0" }]),
        Edit::Seek(behind) => push(&["seek", &behind.to_string()]),
        Edit::Skip(seq) => push(&["skip", &seq.to_string()]),
        Edit::Requeue(event_refs) => {
            push(&["requeue"]);
            event_refs
                .iter()
                .for_each(|(partition, seq)| push(&[&field(Part::Partition(*partition)), &seq.to_string()]));
        }
        Edit::Samples(samples) => {
            args.push("samples");
            args.push(samples);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use ponos_model::stream::group::{Activity, Answer, Control, Settling, Taking};

    fn group() -> Group {
        let mut group = Group::new(5, Some(2))
            .with_control(Control { settings: "settings".into(), ..Control::default() });
        for consumer in [1, u64::MAX] {
            assert_eq!(group.apply(consumer, &Request::Join { beat: 0 }, 0), Answer::Done);
        }
        group.apply(1, &Request::Claim(1), 0);
        let fresh = vec![(6, 9), (12, 12)];
        group.apply(
            1,
            &Request::Take(vec![Taking { partition: 1, from: 5, to: 13, fresh, again: vec![] }]),
            7,
        );
        let part = Settling { partition: 1, back: vec![(7, 99)], ..Settling::default() };
        group.apply(1, &Request::Settle { parts: vec![part], is_atomic: false }, 8);
        group
    }

    fn fields(group: &Group) -> Vec<(Bytes, Bytes)> {
        let parts = [Part::Partition(0), Part::Partition(1), Part::Member(1), Part::Member(u64::MAX)];
        let write = |part| {
            (field(part).into(), records::encode_part(group, part, *b"version1").expect("a part").into())
        };
        parts.into_iter().map(write).chain([("o".into(), "settings".into())]).collect()
    }

    #[test]
    fn a_group_is_read_as_it_was_written() {
        let mut group = group();
        let errors = vec![(8, "refused".to_owned())];
        let part = Settling { partition: 1, back: vec![(8, 99)], errors, ..Settling::default() };
        group.apply(1, &Request::Settle { parts: vec![part], is_atomic: false }, 8);
        let activity =
            Activity { host: "pod".into(), pid: 1, running: 2, oldest: 3, pace: 4, ..Activity::default() };
        group.apply(u64::MAX, &Request::Report(activity), 9);
        group.apply(u64::MAX, &Request::Evict(1, 0), 9);
        group.apply(1, &Request::Join { beat: 0 }, 9);
        group.apply(1, &Request::Lease(30_000), 9);
        assert_eq!(group.partitions()[1].crashes.len(), 3);
        let state = VersionedGroup::read(&fields(&group), &[], true).expect("a group");
        assert_eq!(state.group, group);
        assert_eq!(state.version(Part::Partition(1)), Some(*b"version1"));
        assert_eq!(state.version(Part::Member(2)), None);
    }

    proptest! {
        #[test]
        fn torn_and_bent_groups_are_errors_or_groups(which in 0_usize..4, at in any::<prop::sample::Index>(), bent in any::<u8>()) {
            let mut fields = fields(&group());
            let mut value = fields[which].1.to_vec();
            let cut = at.index(value.len());
            value[cut] = bent;
            fields[which].1 = value.clone().into();
            let _ = VersionedGroup::read(&fields, &[], true);
            value.truncate(cut);
            fields[which].1 = value.into();
            prop_assert!(VersionedGroup::read(&fields, &[], true).is_err());
        }
    }
}
