//! The stored fields of a consumer group.
//!
//! A part begins with a version of eight bytes, which only Redis compares. A partition is `cursor u64, owner u64, number u32`, and for
//! each event that waits `number u64, count u32, due u64`. A member is `partitions u16`, and for each `partition u16, runs u32`, and for each
//! run `first u64, last u64, count u32, since u64`. Extension fields may follow both. All numbers are big-endian.

use std::collections::BTreeMap;

use bytes::{BufMut, Bytes};
use ponos_model::error::{Error, Result};
use ponos_model::format;
use ponos_model::stream::crashes::Crashes;
use ponos_model::stream::failures::Failures;
use ponos_model::stream::group::{
    Activity, ConsumerId, Control, Group, Member, Part, Partition, PartitionId, Waiting,
};
use ponos_model::stream::ranges::{InFlight, Ranges};
use ponos_model::stream::settings::Settings;

use super::{corrupt, u32_at, u64_at};

/// The field with the settings. A group exists if it has this one.
pub const SETTINGS: &str = "o";
/// The field with the settings that edits have replaced.
pub const FORMER: &str = "f";
/// The field that is "1" while the group is paused.
pub const PAUSED: &str = "p";
/// The field with the samples.
pub const SAMPLES: &str = "h";
/// The field with the version of the last edit.
pub const EDITED: &str = "e";
/// The field with the first generation of its stream's incarnation, in decimal digits.
pub const INCARNATION: &str = "g";

/// The tag of a partition's field with `number u64, count u32, rank u8` for each event that was in a crash.
const CRASHES: u8 = 16;
/// The tag of a member's field with the length of its lease, a `u64`.
const LEASE: u8 = 17;
/// The tag of a field of one byte that a member has while it is leaving.
const LEAVING: u8 = 18;
/// The tag of a member's field with its activity: nine `u64`, its pid as a `u32`, and its host.
const ACTIVITY: u8 = 19;
/// The tag of a partition's field with `length u32, text, number u32`, and that many events as `u64`, for each error.
const FAILURES: u8 = 20;

/// The field of a part.
pub fn field(part: Part) -> String {
    match part {
        Part::Partition(partition) => format!("l{partition}"),
        Part::Member(consumer) => format!("m{}", name(consumer)),
    }
}

/// A consumer's name in fields.
pub fn name(consumer: ConsumerId) -> String {
    format!("{consumer:016x}")
}

/// The consumer of a name.
pub fn id(name: &[u8]) -> Option<ConsumerId> {
    u64::from_str_radix(std::str::from_utf8(name).ok()?, 16).ok()
}

/// The part that a field has, if it has one.
pub fn part_of(field: &[u8]) -> Result<Option<Part>> {
    let parted = str::from_utf8(field).ok().and_then(|field| field.split_at_checked(1));
    Ok(match parted.ok_or_else(|| corrupt("a field of a group"))? {
        ("l", partition) => {
            Some(Part::Partition(partition.parse().map_err(|_| corrupt("a partition of a group"))?))
        }
        ("m", name) => Some(Part::Member(id(name.as_bytes()).ok_or_else(|| corrupt("a member of a group"))?)),
        _ => None,
    })
}

/// Whether the partitions of a group with these settings have owners.
#[must_use]
pub fn is_ordered(settings: &[u8]) -> bool {
    !settings.split(|byte| *byte == b'\n').any(|line| line == b"order none")
}

/// Reads the settings of a group.
pub fn decode_settings(group: &str, text: &[u8]) -> Result<Settings> {
    str::from_utf8(text).ok().and_then(Settings::read).ok_or_else(|| {
        Error::invalid(format!(
            "the group {group:?} was created with settings that this version does not know"
        ))
    })
}

/// Reads a whole group from its fields and the heartbeats of its consumers.
pub fn decode(
    fields: &[(Bytes, Bytes)],
    beats: impl Iterator<Item = (ConsumerId, u64)>,
    is_ordered: bool,
) -> Result<Group> {
    let mut partitions = BTreeMap::new();
    let mut members = BTreeMap::new();
    for (field, value) in fields {
        match part_of(field)? {
            Some(Part::Partition(partition)) => drop(partitions.insert(partition, decode_partition(value)?)),
            Some(Part::Member(consumer)) => drop(members.insert(consumer, decode_member(value)?)),
            None => {}
        }
    }
    for (consumer, beat) in beats {
        if let Some(member) = members.get_mut(&consumer) {
            member.beat = beat;
        }
    }
    if (0..).zip(partitions.keys()).any(|(wanted, partition): (PartitionId, _)| wanted != *partition)
        || partitions.is_empty()
    {
        return Err(corrupt("a group lacks a partition"));
    }
    Ok(Group::from_parts(partitions.into_values().collect(), members, is_ordered)
        .with_control(control(fields)))
}

/// Reads a partition.
pub fn decode_partition(value: &[u8]) -> Result<Partition> {
    Reader::behind_version(value)?.partition()
}

/// Reads a member, without its heartbeat.
pub fn decode_member(value: &[u8]) -> Result<Member> {
    Reader::behind_version(value)?.member()
}

/// Writes a part of a group with a version; `None` if the group lacks it.
#[must_use]
pub fn encode_part(group: &Group, part: Part, version: [u8; 8]) -> Option<Vec<u8>> {
    let mut out = version.to_vec();
    match part {
        Part::Partition(partition) => {
            write_partition(group.partitions().get(usize::from(partition))?, &mut out);
        }
        Part::Member(consumer) => write_member(group.members().get(&consumer)?, &mut out),
    }
    Some(out)
}

/// Reads the fields that are no parts. Those that begin with `x` are errors that release 0.2.0 has noted.
fn control(fields: &[(Bytes, Bytes)]) -> Control {
    let mut control = Control::default();
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    for (field, value) in fields {
        match str::from_utf8(field).unwrap_or_default() {
            SETTINGS => control.settings = text(value),
            FORMER => control.former = text(value),
            PAUSED => control.is_paused = value == "1",
            SAMPLES => control.samples = value.clone(),
            EDITED => control.version = u64_at(value, 0).unwrap_or(0),
            error if error.starts_with('x') => {
                control.errors.extend(u64_at(value, 0).map(|seq| (seq, text(&value[8..]))));
            }
            _ => {}
        }
    }
    control
}

fn write_partition(partition: &Partition, out: &mut Vec<u8>) {
    out.put_u64(partition.cursor);
    out.put_u64(partition.owner.unwrap_or(0));
    out.put_u32(u32::try_from(partition.waiting.len()).unwrap_or(u32::MAX));
    for (seq, waiting) in &partition.waiting {
        out.put_u64(*seq);
        out.put_u32(waiting.count);
        out.put_u64(waiting.due);
    }
    let mut field = Vec::new();
    for (seq, crashes) in &partition.crashes {
        field.put_u64(*seq);
        field.put_u32(crashes.count);
        field.put_u8(crashes.rank);
    }
    write_field(CRASHES, &field, out);
    field.clear();
    for (text, events) in &partition.failures.0 {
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
    out.put_u16(u16::try_from(member.in_flight.len()).unwrap_or(u16::MAX));
    for (partition, spans) in &member.in_flight {
        out.put_u16(*partition);
        out.put_u32(u32::try_from(spans.runs().count()).unwrap_or(u32::MAX));
        for (first, last, in_flight) in spans.runs() {
            out.put_u64(first);
            out.put_u64(last);
            out.put_u32(in_flight.count);
            out.put_u64(in_flight.since);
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

impl<'a> Reader<'a> {
    fn behind_version(part: &'a [u8]) -> Result<Self> {
        part.get(8..).map(Self).ok_or_else(|| corrupt("a part of a group"))
    }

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

    fn partition(&mut self) -> Result<Partition> {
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
        Ok(Partition { cursor, owner: Some(owner).filter(|owner| *owner != 0), waiting, crashes, failures })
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
            let (partition, runs) = (self.u16()?, self.u32()?);
            let mut spans = Ranges::default();
            let mut behind = 0;
            for _ in 0..runs {
                let (first, last) = (self.u64()?, self.u64()?);
                if first <= behind || last < first || last >= 1 << 53 {
                    return Err(corrupt("a member holds an event twice"));
                }
                behind = last;
                spans.insert(first, last, InFlight { count: self.u32()?, since: self.u64()? });
            }
            member.in_flight.insert(partition, spans);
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

fn malformed() -> Error {
    corrupt("a part of a group ends too soon")
}
