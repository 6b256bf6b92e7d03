//! The clients of a ring: each makes one call after the other, at whatever peer it likes.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos::model::map::op::{self, Condition};
use ponos::model::ring::PeerId;
use ponos::model::ring::data::change::Change;
use ponos::model::ring::data::page::{Page, Wanted};
use ponos::model::ring::data::record::{Key, Record};
use ponos::model::ring::data::siblings::{Edit, Siblings};
use ponos::model::ring::data::stamp::{Stamp, Version};
use ponos::model::ring::membership::placement::partition;
use ponos::model::ring::membership::quorum::Level;
use ponos::model::ring::peer::Input;
use ponos::model::ring::request::{Done, Op, Options, Unmet, Why};
use ponos_test_support::Chance;

use super::history::{
    Act, BESIDE, BOUND, Call, Found, LIFE, Outcome, SCALE, SIBLING_KEYS, TIERED, Values, Way,
};
use super::outage::{Stall, Support};
use super::probes::Acks;
use super::world::{Event, World, held};

/// How long a call may take, in milliseconds, and how much later its client gives it up: then its peer must be dead.
const PATIENCE: u64 = 3_000;
const LATER: u64 = 500;

#[derive(Debug)]
pub(super) struct Players {
    chance: Chance,
    keys: u64,
    /// Who waits for which call, and the support that it has had so far; none if it began without owners.
    waits: BTreeMap<u64, (usize, Option<Vec<Support>>)>,
    /// The version that somebody has seen last, of each key.
    seen: BTreeMap<u64, Version>,
    /// Those of all values, of keys with several.
    siblings: BTreeMap<u64, Vec<Version>>,
}

impl Players {
    pub(super) fn new(clients: usize, mut chance: Chance) -> Self {
        let keys = *chance.pick(&[4, 12, 80]) + clients as u64;
        Self { chance, keys, waits: BTreeMap::new(), seen: BTreeMap::new(), siblings: BTreeMap::new() }
    }
}

pub(super) fn name(key: u64) -> Key {
    let tier = if (TIERED..BESIDE).contains(&key) {
        char::from(1 + (key / 4 % 2) as u8).to_string()
    } else {
        String::new()
    };
    Key::from(format!("{tier}key {key}"))
}

fn found(record: &Record, now: Stamp) -> Found {
    let number = |value: &Bytes| std::str::from_utf8(value).ok()?.parse::<u64>().ok();
    let value = record.value_at(now).and_then(number);
    let count = value.map_or(0, |value| value % SCALE);
    Found { version: record.version, value: value.map(|value| value / SCALE), count }
}

/// What a peer is asked to do.
fn op(act: Act, (id, key): (u64, u64), time: u64, partitions: u16) -> Op {
    let value = Bytes::from((id * SCALE).to_string());
    let set = |when| op::Op::Set { value: value.clone(), ttl: None, when };
    let change = |op, if_version| Op::Change(Change { op, if_version, ttl: None });
    match act {
        Act::Get => Op::Get,
        Act::Look(most) => {
            let after = (partition(&name(key), partitions), Key::new());
            Op::List(Wanted { after, prefix: Key::from_static(b"key"), most, values: true })
        }
        Act::Set => Op::Put(Some(value), None),
        Act::Lend => Op::Put(Some(value), Some(time + LIFE)),
        Act::Delete => Op::Put(None, None),
        Act::Swap(version) => change(set(Condition::Always), Some(version)),
        Act::Remove(version) => change(op::Op::Delete { when: Condition::Always }, Some(version)),
        Act::Create => change(set(Condition::Absent), None),
        Act::Count => change(op::Op::Incr { by: 1, min: i64::MIN, max: i64::MAX }, None),
    }
}

impl World {
    /// Measures how many peers a `set` has reached when it is acknowledged.
    fn acks(&self, call: u64, version: Version, reported: usize) -> Option<Acks> {
        let Call { seat, key, act, .. } = self.history.calls[call as usize - 1];
        let peer = self.seats[seat].peer.as_ref().filter(|_| act == Act::Set && key < TIERED)?;
        let owners = peer.view()?.layouts().map(|layout| layout.owners(0).count()).min()?;
        let delivered = self.history.probes.delivered.range((version, 0)..=(version, PeerId::MAX));
        let others = delivered.filter(|(_, to)| *to != peer.id()).count();
        let here = held(peer, key).is_some_and(|record| record.version >= version);
        Some(Acks {
            call,
            wanted: self.level(key, act).0.of(owners),
            reported,
            reached: others + usize::from(here),
        })
    }

    /// A client makes its next call, if the time for that is not over.
    pub(super) fn next_call(&mut self, client: usize) {
        if self.now >= self.active {
            return;
        }
        let running: Vec<usize> =
            (0..self.seats.len()).filter(|seat| self.seats[*seat].peer.is_some()).collect();
        if running.is_empty() {
            return self.at(self.now + 100, Event::Next(client));
        }
        let chance = &mut self.players.chance;
        let keys = if chance.percent(30) { 2 } else { self.players.keys };
        let (seat, key) = (*chance.pick(&running), chance.below(keys));
        let key = if self.has_tiers && chance.percent(40) { TIERED + key } else { key };
        let plain = [Act::Get, Act::Get, Act::Get, Act::Set, Act::Set, Act::Lend, Act::Delete];
        let seen = self.players.seen.get(&key).copied().unwrap_or_default();
        let changes = [Act::Count, Act::Count, Act::Count, Act::Swap(seen), Act::Remove(seen), Act::Create];
        let is_change = Way::of(key) == Way::Strict && chance.percent(40);
        let act = if is_change { *chance.pick(&changes) } else { *chance.pick(&plain) };
        let looks = self.lists && key < TIERED && Way::of(key) == Way::Strict && chance.percent(20);
        let act = if looks { Act::Look(chance.between(1, 20) as usize) } else { act };
        if self.has_siblings && self.players.chance.percent(30) {
            return self.edit(client, seat);
        }
        self.make_call(client, seat, key, act);
    }

    /// A client does something with a key that has several values.
    fn edit(&mut self, client: usize, seat: usize) {
        let chance = &mut self.players.chance;
        let acts = [Act::Get, Act::Get, Act::Set, Act::Set, Act::Delete];
        let key = BESIDE + chance.below(SIBLING_KEYS);
        let act = *chance.pick(&acts);
        self.make_call(client, seat, key, act);
    }

    /// The same for its peer. A write replaces what somebody has seen last, or nothing.
    fn sibling(&mut self, act: Act, (id, key): (u64, u64)) -> Op {
        let seen = self.players.siblings.get(&key).cloned().unwrap_or_default();
        let sees = act != Act::Get && self.players.chance.percent(80);
        let replaces = if sees { seen } else { Vec::new() };
        self.history.values.insert(id, Values { replaces: replaces.clone(), found: Vec::new() });
        let value = (act != Act::Delete).then(|| Bytes::from((id * SCALE).to_string()));
        if act == Act::Get { Op::Get } else { Op::Edit(Edit { value, replaces, ..Edit::default() }) }
    }

    fn found_siblings(&mut self, call: u64, record: Option<&Record>) {
        let Some(values) = self.history.values.get_mut(&call) else { return };
        let siblings = record.and_then(Record::siblings).map(Siblings::values).unwrap_or_default();
        values.found = siblings.iter().map(|value| value.version).collect();
        let Call { act, key, .. } = self.history.calls[call as usize - 1];
        if act == Act::Get {
            self.players.siblings.insert(key, values.found.clone());
            if siblings.len() > 1 {
                self.reach("siblings");
            }
        }
    }

    pub(super) fn make_call(&mut self, client: usize, seat: usize, key: u64, act: Act) -> u64 {
        let id = self.history.calls.len() as u64 + 1;
        let (began, outcome) = (self.now, Outcome::Unknown);
        self.history.calls.push(Call { id, client, seat, key, act, began, ended: None, view: 0, outcome });
        self.players.waits.insert(id, (client, self.support(seat, key).map(|support| vec![support])));
        let (level, sloppy) = self.level(key, act);
        let options = Options { level, sloppy, patience: PATIENCE };
        self.at(self.now + PATIENCE + LATER, Event::GiveUp(id));
        let op = match Way::of(key) {
            Way::Beside | Way::LooseBeside => self.sibling(act, (id, key)),
            _ => op(act, (id, key), self.time(seat), self.rules.sizes.partitions),
        };
        self.step(seat, Input::Call(id, name(key), op, options));
        id
    }

    /// Notes the owners that the open calls of a seat have in its new view. A view may give a key to a member that has just died.
    pub(super) fn note_new_view(&mut self, seat: usize) {
        for id in self.players.waits.keys().copied().collect::<Vec<_>>() {
            let call = &self.history.calls[id as usize - 1];
            if call.seat != seat {
                continue;
            }
            let support = self.support_in_new_view(seat, call.key);
            if let Some((_, Some(so_far))) = self.players.waits.get_mut(&id) {
                so_far.extend(support);
            }
        }
    }

    /// Notes what the invariants need to know of the moment of an answer.
    fn note_answer(&mut self, call: u64, so_far: Option<Vec<Support>>, result: &Result<Done, Unmet>) {
        let Call { seat, key, act, began, .. } = self.history.calls[call as usize - 1];
        let reported = self.history.reported.get(&self.seats[seat].life);
        if reported.is_some_and(|lost| lost.contains(&self.rules.sizes.partition(&name(key)))) {
            self.history.after_report.insert(call);
        }
        let why = result.as_ref().err().map(|unmet| unmet.why);
        if why == Some(Why::NoMemory) {
            self.reach("full");
        }
        let has_failed = !matches!(why, None | Some(Why::NoMemory | Why::Forgotten));
        // A page needs the owners of other partitions too.
        if (has_failed || self.now > began + BOUND)
            && !matches!(act, Act::Look(_))
            && let Some((mut support, at_end)) = so_far.zip(self.support(seat, key))
        {
            support.push(at_end);
            self.history.stalls.push(Stall { call, level: self.level(key, act).0, support });
        }
    }

    pub(super) fn replied(&mut self, call: u64, result: Result<Done, Unmet>) {
        let Some((client, support)) = self.players.waits.remove(&call) else {
            return self
                .history
                .wrong
                .push(format!("call {call} has two answers, or a late one: {result:?}"));
        };
        self.note_answer(call, support, &result);
        let now = Stamp::at(self.time(self.history.calls[call as usize - 1].seat));
        let outcome = match result {
            Ok(Done { page: Some(Page { records, next }), .. }) => {
                let key = name(self.history.calls[call as usize - 1].key);
                let place = (partition(&key, self.rules.sizes.partitions), key);
                let record = records.iter().find(|(key, _)| *key == place.1).map(|(_, record)| record);
                let is_covered = next.is_none_or(|next| place <= next);
                let found = record.map(|record| found(record, now));
                if is_covered { Outcome::Done(found) } else { Outcome::Refused }
            }
            Ok(Done { record, refused, acks, hinted, .. }) => {
                let acks = record.as_ref().and_then(|record| self.acks(call, record.version, acks + hinted));
                self.history.probes.acks.extend(acks);
                if hinted > 1 {
                    self.reach("several hints");
                }
                self.found_siblings(call, record.as_ref());
                let found = record.as_ref().map(|record| found(record, now));
                if refused.is_some() { Outcome::Kept(found) } else { Outcome::Done(found) }
            }
            Err(unmet) if unmet.maybe_applied => {
                if unmet.why == Why::Forgotten {
                    self.reach("forgotten");
                }
                Outcome::Unknown
            }
            Err(_) => Outcome::Refused,
        };
        let is_change = self.history.calls[call as usize - 1].act.is_change();
        let is_look = matches!(self.history.calls[call as usize - 1].act, Act::Look(_));
        self.reach(match outcome {
            Outcome::Done(_) if is_look => "listed",
            Outcome::Done(_) if is_change => "changed",
            Outcome::Kept(_) => "kept",
            Outcome::Done(_) => "done",
            Outcome::Refused => "refused",
            Outcome::Unknown => "unknown",
        });
        let call = &mut self.history.calls[call as usize - 1];
        let view = self.seats[call.seat].peer.as_ref().and_then(|peer| peer.view());
        (call.ended, call.outcome) = (Some(self.now), outcome);
        if let Some(Some(found)) = call.seen() {
            self.players.seen.insert(call.key, found.version);
        }
        call.view = view.map_or(0, |view| view.number());
        // Mostly at once, so that calls meet.
        let chance = &mut self.players.chance;
        let pause = if chance.percent(75) { chance.between(0, 5) } else { chance.between(0, 1_500) };
        self.at(self.now + pause, Event::Next(client));
    }

    /// No answer has come: the peer is dead, or stands still.
    pub(super) fn give_up(&mut self, call: u64) {
        let seat = &self.seats[self.history.calls[call as usize - 1].seat];
        if self.players.waits.contains_key(&call) && self.now < seat.paused + LATER {
            return self.at(seat.paused + 2 * LATER, Event::GiveUp(call));
        }
        if let Some((client, _)) = self.players.waits.remove(&call) {
            self.reach("no answer");
            self.at(self.now, Event::Next(client));
        }
    }

    /// How many peers have to answer a call, and whether others may stand in for owners.
    const fn level(&self, key: u64, act: Act) -> (Level, bool) {
        match (Way::of(key), act) {
            (Way::Strict | Way::Beside, _) => (Level::Quorum, false),
            (Way::Wide, Act::Get) => (Level::Count(1), false),
            (Way::Wide, _) => (Level::All, false),
            (Way::Loose, _) if self.has_sloppy_majorities && key % 8 == 7 => (Level::Quorum, true),
            (Way::Loose | Way::LooseBeside, _) => (Level::Count(1), true),
        }
    }
}
