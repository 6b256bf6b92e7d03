//! The parts of a group as the server keeps them: each with a version, which changes with every change.
//!
//! A lane is `cursor u64, owner u64, number u32` and for each event that waits `number u64, count u32, due u64`. A
//! member is `lanes u16`, and for each `lane u16, runs u32`, and for each run `first u64, last u64, count u32, since
//! u64`. Extension fields may follow both. All numbers are big-endian.

use std::collections::BTreeMap;

use bytes::{BufMut, Bytes};

use super::message::{corrupt, u32_at, u64_at};
use crate::engine::redis::args::Args;
use crate::error::Result;
use crate::model::format;
use crate::model::stream::crashes::Crashes;
use crate::model::stream::failures::Failures;
use crate::model::stream::group::{
    Activity, ConsumerId, Control, Edit, Group, Lane, LaneId, Member, Part, Request, Waiting,
};
use crate::model::stream::ranges::{Held, Ranges};

/// The tag of a lane's field with `number u64, count u32, rank u8` for each event that was in a crash.
const CRASHES: u8 = 16;
/// The tag of a member's field with the length of its lease, a `u64`.
const LEASE: u8 = 17;
/// The tag of a field of one byte that a member has while it is leaving.
const LEAVING: u8 = 18;
/// The tag of a member's field with its activity: nine `u64`, its pid as a `u32`, and its host.
const ACTIVITY: u8 = 19;
/// The tag of a lane's field with `length u32, text, number u32`, and that many events as `u64`, for each error.
const FAILURES: u8 = 20;

/// The version of a part; none if it is not there.
pub(in crate::engine::redis) type Version = Option<[u8; 8]>;

/// A group with the versions of its parts, as they were at one moment.
#[derive(Clone, Debug)]
pub(in crate::engine::redis) struct VersionedGroup {
    pub(in crate::engine::redis) group: Group,
    versions: BTreeMap<Part, [u8; 8]>,
}

/// The field of a part.
pub(in crate::engine::redis) fn field(part: Part) -> String {
    match part {
        Part::Lane(lane) => format!("l{lane}"),
        Part::Member(consumer) => format!("m{}", name(consumer)),
    }
}

/// A consumer's name in fields.
pub(in crate::engine::redis) fn name(consumer: ConsumerId) -> String {
    format!("{consumer:016x}")
}

/// The consumer of a name.
pub(in crate::engine::redis) fn id(name: &[u8]) -> Option<ConsumerId> {
    u64::from_str_radix(std::str::from_utf8(name).ok()?, 16).ok()
}

impl VersionedGroup {
    /// Reads the fields of a group, and the counts of its consumers.
    pub(in crate::engine::redis) fn read(
        fields: &[(Bytes, Bytes)],
        leases: &[(Bytes, u64)],
        owned: bool,
    ) -> Result<Self> {
        let (mut lanes, mut members) = (BTreeMap::<LaneId, Lane>::new(), BTreeMap::new());
        let mut versions = BTreeMap::new();
        for (field, value) in fields {
            let Some((kind, id)) =
                std::str::from_utf8(field).ok().and_then(|field| field.split_at_checked(1))
            else {
                return Err(corrupt("a field of a group"));
            };
            let part = match kind {
                "l" => Part::Lane(id.parse().map_err(|_| corrupt("a lane of a group"))?),
                "m" => Part::Member(u64::from_str_radix(id, 16).map_err(|_| corrupt("a member of a group"))?),
                _ => continue,
            };
            let (version, body) =
                value.split_first_chunk::<8>().ok_or_else(|| corrupt("a part of a group"))?;
            versions.insert(part, *version);
            let mut reader = Reader(body);
            match part {
                Part::Lane(lane) => drop(lanes.insert(lane, reader.lane()?)),
                Part::Member(consumer) => drop(members.insert(consumer, reader.member()?)),
            }
        }
        for (consumer, beat) in leases {
            if let Some(member) = id(consumer).and_then(|id| members.get_mut(&id)) {
                member.beat = *beat;
            }
        }
        if (0..).zip(lanes.keys()).any(|(wanted, lane): (LaneId, _)| wanted != *lane) || lanes.is_empty() {
            return Err(corrupt("a group lacks a lane"));
        }
        let group =
            Group::from_parts(lanes.into_values().collect(), members, owned).with_control(control(fields));
        Ok(Self { group, versions })
    }

    /// The version of a part.
    pub(in crate::engine::redis) fn version(&self, part: Part) -> Version {
        self.versions.get(&part).copied()
    }

    /// What `group` has of a part, as it is kept, with a new version; `None` if it has none.
    pub(in crate::engine::redis) fn write(group: &Group, part: Part, version: [u8; 8]) -> Option<Vec<u8>> {
        let mut out = version.to_vec();
        match part {
            Part::Lane(lane) => write_lane(group.lanes().get(usize::from(lane))?, &mut out),
            Part::Member(consumer) => write_member(group.members().get(&consumer)?, &mut out),
        }
        Some(out)
    }

    /// The server has applied an acknowledgement by itself: see `lua/stream/ack.lua`.
    pub(in crate::engine::redis) fn acked(&mut self, consumer: ConsumerId, request: &Request) -> Version {
        self.group.apply(consumer, request, 0);
        let version = self.versions.get_mut(&Part::Member(consumer))?;
        *version = u64::from_be_bytes(*version).wrapping_add(1).to_be_bytes();
        Some(*version)
    }

    /// The server has what `group` has of these parts, with this version.
    pub(in crate::engine::redis) fn wrote(&mut self, group: Group, parts: &[Part], version: [u8; 8]) {
        for part in parts {
            let there = match part {
                Part::Lane(_) => true,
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

/// Reads the fields that are no parts: `lua/stream/edit.lua` lists them.
fn control(fields: &[(Bytes, Bytes)]) -> Control {
    let mut control = Control::default();
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    for (field, value) in fields {
        match &field[..] {
            b"o" => control.settings = text(value),
            b"f" => control.former = text(value),
            b"p" => control.is_paused = value == "1",
            b"h" => control.samples = value.clone(),
            b"e" => control.version = u64_at(value, 0).unwrap_or(0),
            [b'x', ..] => control.errors.extend(u64_at(value, 0).map(|seq| (seq, text(&value[8..])))),
            _ => {}
        }
    }
    control
}

/// Adds the kind and the arguments of an edit.
pub(in crate::engine::redis) fn push_edit(edit: &Edit, args: &mut Args) {
    let mut push = |words: &[&str]| words.iter().for_each(|word| args.push(word));
    match edit {
        Edit::Settings { expected, settings, former } => push(&["settings", expected, settings, former]),
        Edit::Pause(is_paused) => push(&["pause", if *is_paused { "1" } else { "0" }]),
        Edit::Seek(behind) => push(&["seek", &behind.to_string()]),
        Edit::Skip(seq) => push(&["skip", &seq.to_string()]),
        Edit::Requeue(places) => {
            push(&["requeue"]);
            places.iter().for_each(|(lane, seq)| push(&[&field(Part::Lane(*lane)), &seq.to_string()]));
        }
        Edit::Samples(samples) => {
            args.push("samples");
            args.push(samples);
        }
    }
}

fn write_lane(lane: &Lane, out: &mut Vec<u8>) {
    out.put_u64(lane.cursor);
    out.put_u64(lane.owner.unwrap_or(0));
    out.put_u32(u32::try_from(lane.waiting.len()).unwrap_or(u32::MAX));
    for (seq, waiting) in &lane.waiting {
        out.put_u64(*seq);
        out.put_u32(waiting.count);
        out.put_u64(waiting.due);
    }
    let mut field = Vec::new();
    for (seq, crashes) in &lane.crashes {
        field.put_u64(*seq);
        field.put_u32(crashes.count);
        field.put_u8(crashes.rank);
    }
    write_field(CRASHES, &field, out);
    field.clear();
    for (text, events) in &lane.failures.0 {
        field.put_u32(text.len() as u32);
        field.put_slice(text.as_bytes());
        field.put_u32(events.len() as u32);
        events.iter().for_each(|seq| field.put_u64(*seq));
    }
    write_field(FAILURES, &field, out);
}

fn write_field(tag: u8, value: &[u8], out: &mut Vec<u8>) {
    if !value.is_empty() {
        out.put_u8(tag);
        out.put_u32(u32::try_from(value.len()).unwrap_or(u32::MAX));
        out.put_slice(value);
    }
}

fn write_member(member: &Member, out: &mut Vec<u8>) {
    out.put_u16(u16::try_from(member.held.len()).unwrap_or(u16::MAX));
    for (lane, spans) in &member.held {
        out.put_u16(*lane);
        out.put_u32(u32::try_from(spans.runs().count()).unwrap_or(u32::MAX));
        for (first, last, held) in spans.runs() {
            out.put_u64(first);
            out.put_u64(last);
            out.put_u32(held.count);
            out.put_u64(held.since);
        }
    }
    if member.is_leaving {
        write_field(LEAVING, &[1], out);
    }
    if let Some(lease) = member.lease {
        write_field(LEASE, &lease.to_be_bytes(), out);
    }
    if let Some(activity) = &member.activity {
        let Activity { host, pid, running, unstarted, oldest, silent_since, longest, pace, .. } = activity;
        let Activity { blocked_since, dropped, dropped_at, .. } = activity;
        let numbers =
            [running, unstarted, oldest, silent_since, longest, pace, blocked_since, dropped, dropped_at];
        let mut field: Vec<u8> = numbers.into_iter().flat_map(|number| number.to_be_bytes()).collect();
        field.put_u32(*pid);
        field.put_slice(host.as_bytes());
        write_field(ACTIVITY, &field, out);
    }
}

/// Reads from the front.
struct Reader<'a>(&'a [u8]);

impl Reader<'_> {
    /// One of the extension fields that follow; empty if it is absent.
    fn field(&self, wanted: u8) -> Result<Self> {
        let mut found = Self(&[]);
        let visit = |tag, value| {
            if tag == wanted {
                found = Self(value);
            }
        };
        format::read_fields(self.0, visit).map_err(|why| why.error("a part of the group"))?;
        Ok(found)
    }

    fn u8(&mut self) -> Result<u8> {
        self.0.split_off_first().copied().ok_or_else(malformed)
    }

    fn u16(&mut self) -> Result<u16> {
        let (number, rest) = self.0.split_first_chunk().ok_or_else(malformed)?;
        self.0 = rest;
        Ok(u16::from_be_bytes(*number))
    }

    fn u32(&mut self) -> Result<u32> {
        let number = u32_at(self.0, 0).ok_or_else(malformed)?;
        self.0 = &self.0[4..];
        Ok(number)
    }

    fn u64(&mut self) -> Result<u64> {
        let number = u64_at(self.0, 0).ok_or_else(malformed)?;
        self.0 = &self.0[8..];
        Ok(number)
    }

    fn lane(&mut self) -> Result<Lane> {
        let (cursor, owner, count) = (self.u64()?, self.u64()?, self.u32()?);
        let mut waiting = BTreeMap::new();
        for _ in 0..count {
            let seq = self.u64()?;
            waiting.insert(seq, Waiting { count: self.u32()?, due: self.u64()? });
        }
        let mut crashes = BTreeMap::new();
        let mut field = self.field(CRASHES)?;
        while !field.0.is_empty() {
            crashes.insert(field.u64()?, Crashes { count: field.u32()?, rank: field.u8()? });
        }
        let failures = self.field(FAILURES)?.failures().unwrap_or_default();
        Ok(Lane { cursor, owner: Some(owner).filter(|owner| *owner != 0), waiting, crashes, failures })
    }

    fn failures(&mut self) -> Result<Failures> {
        let mut failures = Failures::default();
        while !self.0.is_empty() {
            let length = self.u32()? as usize;
            let text = self.0.split_off(..length).ok_or_else(malformed)?;
            let events = (0..self.u32()?).map(|_| self.u64()).collect::<Result<_>>()?;
            failures.0.insert(String::from_utf8_lossy(text).into_owned(), events);
        }
        Ok(failures)
    }

    fn activity(&mut self) -> Result<Activity> {
        // Sums of damaged numbers must not overflow.
        let mut number = || self.u64().map(|number| number.min(1 << 48));
        Ok(Activity {
            running: number()?,
            unstarted: number()?,
            oldest: number()?,
            silent_since: number()?,
            longest: number()?,
            pace: number()?,
            blocked_since: number()?,
            dropped: number()?,
            dropped_at: number()?,
            pid: self.u32()?,
            host: String::from_utf8_lossy(self.0).into_owned(),
        })
    }

    fn member(&mut self) -> Result<Member> {
        let mut member = Member::default();
        for _ in 0..self.u16()? {
            let (lane, runs) = (self.u16()?, self.u32()?);
            let mut spans = Ranges::default();
            let mut behind = 0;
            for _ in 0..runs {
                let (first, last) = (self.u64()?, self.u64()?);
                if first <= behind || last < first || last >= 1 << 53 {
                    return Err(corrupt("a member holds an event twice"));
                }
                behind = last;
                spans.insert(first, last, Held { count: self.u32()?, since: self.u64()? });
            }
            member.held.insert(lane, spans);
        }
        member.lease = self.field(LEASE)?.u64().ok().map(|lease| lease.min(u32::MAX.into()));
        member.is_leaving = self.field(LEAVING)?.u8().is_ok();
        let mut activity = self.field(ACTIVITY)?;
        if !activity.0.is_empty() {
            member.activity = activity.activity().ok();
        }
        Ok(member)
    }
}

fn malformed() -> crate::error::Error {
    corrupt("a part of a group ends too soon")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::model::stream::group::{Answer, Settling, Taking};

    fn group() -> Group {
        let mut group = Group::new(5, Some(2))
            .with_control(Control { settings: "settings".into(), ..Control::default() });
        for consumer in [1, u64::MAX] {
            assert_eq!(group.apply(consumer, &Request::Join { beat: 0 }, 0), Answer::Done);
        }
        group.apply(1, &Request::Claim(1), 0);
        let fresh = vec![(6, 9), (12, 12)];
        group.apply(1, &Request::Take(vec![Taking { lane: 1, from: 5, to: 13, fresh, again: vec![] }]), 7);
        let part = Settling { lane: 1, back: vec![(7, 99)], ..Settling::default() };
        group.apply(1, &Request::Settle { parts: vec![part], whole: false }, 8);
        group
    }

    fn fields(group: &Group) -> Vec<(Bytes, Bytes)> {
        let parts = [Part::Lane(0), Part::Lane(1), Part::Member(1), Part::Member(u64::MAX)];
        let write = |part| {
            (field(part).into(), VersionedGroup::write(group, part, *b"version1").expect("a part").into())
        };
        parts.into_iter().map(write).chain([("o".into(), "settings".into())]).collect()
    }

    #[test]
    fn a_group_is_read_as_it_was_written() {
        let mut group = group();
        let errors = vec![(8, "refused".to_owned())];
        let part = Settling { lane: 1, back: vec![(8, 99)], errors, ..Settling::default() };
        group.apply(1, &Request::Settle { parts: vec![part], whole: false }, 8);
        let activity =
            Activity { host: "pod".into(), pid: 1, running: 2, oldest: 3, pace: 4, ..Activity::default() };
        group.apply(u64::MAX, &Request::Report(activity), 9);
        group.apply(u64::MAX, &Request::Evict(1, 0), 9);
        group.apply(1, &Request::Join { beat: 0 }, 9);
        group.apply(1, &Request::Lease(30_000), 9);
        assert_eq!(group.lanes()[1].crashes.len(), 3);
        let state = VersionedGroup::read(&fields(&group), &[], true).expect("a group");
        assert_eq!(state.group, group);
        assert_eq!(state.version(Part::Lane(1)), Some(*b"version1"));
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
