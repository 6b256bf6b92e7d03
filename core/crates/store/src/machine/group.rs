//! The stored groups of a stream. [`Group`] decides; a request loads and stores only the parts that it touches.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_model::stream::group::{self, ConsumerId, Control, Edit, Group, Part, Partition, Request, Taking};
use ponos_model::stream::record::EventId;
use ponos_model::stream::rotation::Taken;
use ponos_model::stream::settings::{Settings, Start};

use super::command::{Answer, GroupCommand, Joining, Membership};
use super::log::{BEATS, GROUPS, Stream};
use crate::notice::Event;
use crate::object::Object;
use crate::records::group::{self as records, EDITED, FORMER, INCARNATION, PAUSED, SAMPLES, SETTINGS};
use crate::records::u64_at;
use crate::rows::{Key, Range, Table, end_of_prefix};
use crate::transaction::{Limit, Transaction};

pub(super) fn apply(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    command: &GroupCommand,
) -> Result<Answer> {
    Ok(match command {
        GroupCommand::Join { consumer, settings, start, has_lease } => {
            let joining = found(tx, object, name, settings, *start)?;
            if let Joining::Member(_) = joining {
                let beat = if *has_lease { tx.now } else { u64::MAX };
                request(
                    tx,
                    object,
                    name,
                    Membership { consumer: *consumer, incarnation: None },
                    &Request::Join { beat },
                )?;
            }
            joining.into()
        }
        GroupCommand::Request(member, asked) => request(tx, object, name, *member, asked)?.into(),
        GroupCommand::Take(member, generation, partitions) => {
            take(tx, object, name, *member, *generation, partitions)?.into()
        }
        GroupCommand::Renew(member) => renew(tx, object, name, *member)?.into(),
        GroupCommand::Edit(generation, change) => edit(tx, object, name, *generation, change)?.into(),
        GroupCommand::Delete => {
            let rows = Rows::of(&Stream::or_empty(tx, object)?, name);
            let existed = rows.get(tx, SETTINGS).is_some();
            rows.delete(tx);
            tx.announce(object, Event::Group(name.to_owned()));
            existed.into()
        }
    })
}

/// The rows of one group.
pub(super) struct Rows<'a> {
    fields: Table,
    beats: Table,
    name: &'a str,
}

impl<'a> Rows<'a> {
    pub(super) const fn of(stream: &Stream, name: &'a str) -> Self {
        Self { fields: stream.tables[GROUPS], beats: stream.tables[BEATS], name }
    }

    /// The rows of a member's group; none if its stream has begun another incarnation.
    fn of_member(
        tx: &Transaction<'_>,
        object: &Object,
        name: &'a str,
        incarnation: Option<u64>,
    ) -> Result<Self> {
        let stream = Stream::find(tx, object)?
            .filter(|stream| incarnation.is_none_or(|incarnation| incarnation == stream.head.incarnation));
        Ok(Self::of(&stream.unwrap_or_default(), name))
    }

    fn key(&self, rest: &[u8]) -> Key {
        let mut key = Key::from_slice(self.name.as_bytes());
        key.push(0);
        key.extend_from_slice(rest);
        key
    }

    pub(super) fn get(&self, tx: &Transaction<'_>, field: &str) -> Option<Bytes> {
        tx.get(self.fields, &self.key(field.as_bytes()))
    }

    pub(super) fn put(&self, tx: &mut Transaction<'_>, field: impl AsRef<[u8]>, value: impl Into<Bytes>) {
        tx.put(self.fields, &self.key(field.as_ref()), value);
    }

    pub(super) fn delete(&self, tx: &mut Transaction<'_>) {
        tx.delete_prefix(self.fields, &self.key(&[]));
        tx.delete_prefix(self.beats, &self.key(&[]));
    }

    pub(super) fn fields(&self, tx: &Transaction<'_>) -> Vec<(Bytes, Bytes)> {
        tx.with_prefix(self.fields, &self.key(&[]))
    }

    pub(super) fn beats(&self, tx: &Transaction<'_>) -> Vec<(ConsumerId, u64)> {
        let rows = tx.with_prefix(self.beats, &self.key(&[]));
        rows.iter().filter_map(|(consumer, beat)| u64_at(consumer, 0).zip(u64_at(beat, 0))).collect()
    }

    /// Whether several consumers take from one partition.
    fn has_rotation(&self, tx: &Transaction<'_>) -> bool {
        let prefix = self.key(&[]);
        let members = tx.page(self.beats, Range::between(&prefix, &end_of_prefix(&prefix)), Limit::rows(2));
        members.len() > 1 && self.get(tx, SETTINGS).is_some_and(|settings| !records::is_ordered(&settings))
    }

    fn set_beat(&self, tx: &mut Transaction<'_>, consumer: ConsumerId, beat: Option<u64>) {
        tx.set(
            self.beats,
            &self.key(&consumer.to_be_bytes()),
            beat.map(|beat| beat.to_be_bytes().to_vec().into()),
        );
    }

    pub(super) fn load(&self, tx: &Transaction<'_>) -> Result<Option<Group>> {
        let fields = self.fields(tx);
        let Some((_, settings)) = fields.iter().find(|(field, _)| field == SETTINGS) else { return Ok(None) };
        records::decode(&fields, self.beats(tx).into_iter(), records::is_ordered(settings)).map(Some)
    }

    /// A group that has only the parts which a request reads.
    fn load_for(
        &self,
        tx: &Transaction<'_>,
        consumer: ConsumerId,
        request: &Request,
    ) -> Result<Option<Group>> {
        let (partitions, needs_others): (Vec<_>, _) = match request {
            Request::Leave | Request::Evict(..) => return self.load(tx),
            Request::Join { .. } | Request::Lease(_) | Request::Drain | Request::Report(_) => {
                (Vec::new(), false)
            }
            Request::Take(takings) => (takings.iter().map(|taking| taking.partition).collect(), false),
            Request::Settle { parts, .. } => (parts.iter().map(|part| part.partition).collect(), false),
            Request::Claim(partition) => (vec![*partition], true),
            Request::Release(partition) => (vec![*partition], false),
        };
        let Some(settings) = self.get(tx, SETTINGS) else { return Ok(None) };
        let partitions = self.load_partitions(tx, &partitions)?;
        // Taking drops the notes about events that nobody holds any more.
        let has_notes = partitions
            .iter()
            .any(|partition| !partition.crashes.is_empty() || !partition.failures.0.is_empty());
        let wanted =
            if needs_others || has_notes { "m".to_owned() } else { records::field(Part::Member(consumer)) };
        let mut members = BTreeMap::new();
        for (rest, row) in tx.with_prefix(self.fields, &self.key(wanted.as_bytes())) {
            members.insert(records::id(&rest).unwrap_or(consumer), records::decode_member(&row)?);
        }
        let group = Group::from_parts(partitions, members, records::is_ordered(&settings));
        let is_paused =
            matches!(request, Request::Take(_)) && self.get(tx, PAUSED).is_some_and(|flag| flag == "1");
        Ok(Some(if is_paused {
            group.with_control(Control { is_paused, ..Control::default() })
        } else {
            group
        }))
    }

    /// These partitions in their places, with empty ones between them.
    fn load_partitions(&self, tx: &Transaction<'_>, wanted: &[group::PartitionId]) -> Result<Vec<Partition>> {
        let mut partitions = Vec::new();
        for &id in wanted {
            if let Some(row) = self.get(tx, &records::field(Part::Partition(id))) {
                partitions.resize_with(partitions.len().max(usize::from(id) + 1), Partition::default);
                partitions[usize::from(id)] = records::decode_partition(&row)?;
            }
        }
        Ok(partitions)
    }

    /// Stores these parts, or deletes those that the group lacks.
    fn save(&self, tx: &mut Transaction<'_>, group: &Group, parts: impl IntoIterator<Item = Part>) {
        for part in parts {
            let row = records::encode_part(group, part, [0; 8]);
            if let (Part::Member(consumer), None) = (part, &row) {
                self.set_beat(tx, consumer, None);
            }
            tx.set(self.fields, &self.key(records::field(part).as_bytes()), row.map(Bytes::from));
        }
    }

    /// Has the group decide a request, and stores the result.
    pub(super) fn request(
        &self,
        tx: &mut Transaction<'_>,
        consumer: ConsumerId,
        request: &Request,
    ) -> Result<group::Answer> {
        let Some(mut group) = self.load_for(tx, consumer, request)? else { return Ok(group::Answer::Fenced) };
        let parts = group.touches(consumer, request);
        let answer = group.apply(consumer, request, tx.now);
        if matches!(answer, group::Answer::Done | group::Answer::Lost(_)) {
            self.save(tx, &group, parts);
        }
        if let Request::Join { beat } = request {
            self.set_beat(tx, consumer, Some(*beat));
        }
        Ok(answer)
    }
}

fn all_parts(group: &Group) -> Vec<Part> {
    let partitions = (0..).take(group.partitions().len()).map(Part::Partition);
    partitions.chain(group.members().keys().copied().map(Part::Member)).collect()
}

/// The names of a stream's groups.
pub(super) fn names(tx: &Transaction<'_>, stream: &Stream) -> Vec<String> {
    let mut names = Vec::new();
    let mut from = Vec::new();
    while let Some((key, _)) = tx.first(stream.tables[GROUPS], &from) {
        let name = key.split(|byte| *byte == 0).next().unwrap_or_default();
        names.push(String::from_utf8_lossy(name).into_owned());
        from = [name, &[1]].concat();
    }
    names
}

pub(super) fn all(tx: &Transaction<'_>, stream: &Stream) -> Result<Vec<(String, Group)>> {
    let mut groups = Vec::new();
    for name in names(tx, stream) {
        let group = Rows::of(stream, &name).load(tx)?;
        groups.extend(group.map(|group| (name, group)));
    }
    Ok(groups)
}

/// Creates a group unless it exists, and compares its settings.
fn found(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    wanted: &Settings,
    start: Start,
) -> Result<Joining> {
    let (mut stream, mut policy) = Stream::for_writing(tx, object)?;
    if let Some(text) = Rows::of(&stream, name).get(tx, SETTINGS) {
        let theirs = records::decode_settings(name, &text)?;
        return Ok(if theirs == *wanted {
            Joining::Member(stream.head.incarnation)
        } else {
            Joining::Other(theirs.into())
        });
    }
    let after = match start {
        Start::First => 0,
        Start::End => stream.head.last,
        Start::Last(count) => stream.head.last.saturating_sub(count),
        Start::Time(at) => stream.since(tx, at)? - 1,
        Start::Behind(id) => {
            let ended =
                || Error::not_found(format!("the event {id} is of a life of the stream that has ended"));
            stream.lineage(tx).common(id).ok_or_else(ended)?.seq
        }
    };
    let group = Group::new(after.max(stream.head.trimmed), wanted.partitions());
    if !stream.exists() {
        policy.record.note_write(0, tx.now);
    }
    stream.begin(tx, object);
    stream.head.floor = 0;
    stream.save(tx, object);
    policy.save(tx, object, stream.identity());
    let rows = Rows::of(&stream, name);
    rows.put(tx, SETTINGS, wanted.write());
    rows.put(tx, INCARNATION, stream.head.incarnation.to_string());
    rows.save(tx, &group, all_parts(&group));
    Ok(Joining::Member(stream.head.incarnation))
}

pub(super) fn request(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    member: Membership,
    request: &Request,
) -> Result<group::Answer> {
    let rows = Rows::of_member(tx, object, name, member.incarnation)?;
    let answer = rows.request(tx, member.consumer, request)?;
    if let Some(seq) =
        request.taken_up_to().filter(|_| answer == group::Answer::Done && rows.has_rotation(tx))
    {
        let last = EventId { generation: Stream::or_empty(tx, object)?.head.generation, seq };
        tx.announce(object, Event::Taken(Taken { group: name.to_owned(), last }));
    }
    if request.concerns_others() && answer != group::Answer::Fenced {
        tx.announce(object, Event::Group(name.to_owned()));
    }
    Ok(answer)
}

fn take(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    member: Membership,
    generation: u64,
    partitions: &[Taking],
) -> Result<group::Answer> {
    let last = Stream::or_empty(tx, object)?.last_event();
    let asked = Request::Take(partitions.to_vec());
    if generation != last.generation || asked.taken_up_to().is_some_and(|seq| seq > last.seq) {
        return Ok(group::Answer::Moved(Vec::new()));
    }
    request(tx, object, name, member, &asked)
}

fn renew(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    member: Membership,
) -> Result<Option<Vec<(ConsumerId, u64)>>> {
    let rows = Rows::of_member(tx, object, name, member.incarnation)?;
    let mut beats = rows.beats(tx);
    let Some((_, beat)) = beats.iter_mut().find(|(consumer, _)| *consumer == member.consumer) else {
        return Ok(None);
    };
    // It follows the clock, so that operators can tell who lives.
    *beat = tx.now.max(beat.saturating_add(1));
    rows.set_beat(tx, member.consumer, Some(*beat));
    Ok(Some(beats))
}

fn edit(
    tx: &mut Transaction<'_>,
    object: &Object,
    name: &str,
    generation: u64,
    edit: &Edit,
) -> Result<Option<bool>> {
    let mut stream = Stream::or_empty(tx, object)?;
    let rows = Rows::of(&stream, name);
    let Some(mut group) = rows.load(tx)? else { return Ok(None) };
    let parts = all_parts(&group);
    if ![0, stream.head.generation].contains(&generation)
        || !group.edit(edit, stream.first(), stream.head.last)
    {
        return Ok(Some(false));
    }
    let control = group.control();
    if let Edit::Samples(_) = edit {
        rows.put(tx, SAMPLES, control.samples.clone());
        return Ok(Some(true));
    }
    rows.put(tx, SETTINGS, control.settings.clone());
    rows.put(tx, FORMER, control.former.clone());
    rows.put(tx, PAUSED, if control.is_paused { "1" } else { "0" });
    rows.put(tx, EDITED, control.version.to_be_bytes().to_vec());
    rows.save(tx, &group, parts);
    // The group may need events again that it had settled.
    stream.head.floor = 0;
    stream.save(tx, object);
    tx.announce(object, Event::Group(name.to_owned()));
    Ok(Some(true))
}

/// All groups of a stream.
pub fn list(tx: &Transaction<'_>, object: &Object) -> Result<Vec<(String, Group)>> {
    all(tx, &Stream::or_empty(tx, object)?)
}

/// One group. With `incarnation`, only if the stream is in the incarnation that began with this generation.
pub fn find(
    tx: &Transaction<'_>,
    object: &Object,
    name: &str,
    incarnation: Option<u64>,
) -> Result<Option<Group>> {
    Rows::of_member(tx, object, name, incarnation)?.load(tx)
}
