//! Requests: those of the program, and those that other peers coordinate.

use std::sync::Arc;

use super::super::delay::PROBE;
use super::super::message::{Beat, Body, FIRST_PROTOCOL, Round};
use super::super::request::{Done, Next, Op, Options, Request, Unmet, Why};
use super::super::{AGAIN, PartitionId, PeerId};
use super::commands::runner::OWN;
use super::owners::JITTER;
use super::{Open, Output, Peer};
use crate::data::agreement::{Attempt, Ballot};
use crate::data::record::{Key, Record};
use crate::data::seen::Span;
use crate::data::siblings::Edit;
use crate::liveness::THERE;
use crate::membership::layout::Layout;
use crate::membership::quorum::{Level, Peers};
use crate::membership::view::View;
use crate::promises::{Answer, Claim};
use ponos_model::hash::stable;

impl Peer {
    pub(super) fn call(&mut self, call: u64, key: Key, mut op: Op, options: Options) {
        let Some(view) = self.view.clone() else {
            return self.tell(call, Err(Unmet::OUTSIDE));
        };
        let partition = self.partition_of(&key);
        if !view.newest().uses(partition) {
            if self.has_old_member(&view) {
                return self.tell(call, Err(Unmet { why: Why::OldMember, ..Unmet::OUTSIDE }));
            }
            self.tiers = self.tiers.with(view.newest().sizes().tier(partition));
        }
        let may_show = || call >= OWN || self.is_saved(&key);
        if op == Op::Get && self.is_enough(&view, partition, options.level) && may_show() {
            let record = self.stored(&key);
            return self.tell(call, Ok(Done { record, acks: 1, ..Done::default() }));
        }
        self.last += 1;
        let place = (key.clone(), partition);
        if let Op::Edit(Edit { replaces, .. }) = &op {
            // A write is newer than what it replaces.
            for seen in replaces {
                self.clock.hear(seen.stamp, self.now.time);
            }
        }
        let mut version = || self.clock.version(self.now.time, self.me.id);
        if let Op::Edit(edit) = &mut op
            && edit.own == Span::default()
        {
            edit.own = self.written.write(stable(&key), version());
        }
        let mut request = Request::new(self.last, place, (op, options), &view, version);
        if let Some(unmet) = request.impossible(|owner| self.is_full(owner)) {
            return self.tell(call, Err(unmet));
        }
        self.probe(request.owners(), partition);
        let end = self.now.here + request.patience().min(self.rules.remember / 4);
        if request.changes().is_some() {
            self.lines.entry(key).or_default().push_back(self.last);
        } else if request.may_check()
            && self.is_calm(&view)
            && self.stragglers(request.owners(), JITTER).is_empty()
        {
            request.check();
        } else if let Some(owner) =
            request.single_owner().filter(|owner| *owner != self.me.id && self.hears(*owner))
        {
            let version = self.clock.version(self.now.time, self.me.id);
            request.write_directly(owner, version, self.open.keys().next().copied().unwrap_or(self.last));
        } else {
            request.narrow(|peer| self.distance(peer, self.last));
        }
        self.open.insert(self.last, Box::new(Open { call, request, asked: self.now.here, end }));
        self.ask(self.last, false);
    }

    /// Whether the owners have all writes that were acknowledged: every member is there and has no hints, and no peer that may still
    /// have some was removed lately.
    pub(super) fn is_calm(&self, view: &View) -> bool {
        let is_calm = |beat: &Beat| beat.protocol > FIRST_PROTOCOL && !beat.has_hints;
        let is_sound = |id| self.hears(id) && self.liveness.last(id).is_some_and(is_calm);
        let mut members = view.oldest().members().iter();
        !view.is_moving() && self.now.here >= self.calm && members.all(|member| is_sound(member.id))
    }

    /// Whether a request needs the answer of no other peer.
    fn is_enough(&self, view: &View, partition: PartitionId, level: Level) -> bool {
        let is_enough = |layout: &Arc<Layout>| {
            layout.owns(self.me.id, partition) && level.of(layout.owners(partition).count()) == 1
        };
        view.layouts().all(is_enough) && self.may_answer(partition)
    }

    /// Whether a request has to wait before it asks any owner.
    fn is_held_up(&self, id: u64, request: &Request) -> bool {
        // It begins with the view that has its tier.
        let lacks_tier = self.view.as_ref().is_some_and(|view| !view.newest().uses(request.partition()));
        if request.is_sloppy_and_unordered() {
            // The smaller side of a split cannot get that view.
            return lacks_tier && self.now.here < self.contact + THERE;
        }
        let Some(key) = request.changes() else { return lacks_tier };
        let is_in_line = self.lines.get(key).is_some_and(|line| line.front() != Some(&id));
        // Without a majority it would only take turns from those that have one.
        lacks_tier || is_in_line || self.is_cut_off(request.owners())
    }

    /// Begins the next attempt of a change, if it needs one.
    fn claim(&mut self, id: u64) {
        let request = self.open.get(&id).map(|open| &open.request).filter(|request| request.claims());
        let (Some(key), Some(view)) = (request.and_then(Request::changes), &self.view) else { return };
        let stamp = self.clock.next(self.now.time);
        let ballot = Ballot { view: view.number(), stamp, by: self.me.id };
        let first = self.first_version(key, stamp);
        let attempt = Attempt { ballot, since: stamp, first, is_transient: self.transient.has(key) };
        self.open.entry(id).and_modify(|open| open.request.claim(attempt));
    }

    /// Asks those whose answers a request lacks.
    fn ask(&mut self, id: u64, late: bool) {
        let now = self.now;
        let Some(open) = self.open.get(&id) else { return };
        if now.here >= open.end || self.is_held_up(id, &open.request) {
            return;
        }
        if open.request.changes().is_some() {
            self.claim(id);
        }
        let Some(open) = self.open.get_mut(&id) else { return };
        open.asked = now.here;
        if let Some(view) = &self.view {
            // A member that is new here has a moment for its first heartbeat.
            let heard = |peer| self.liveness.heard(peer).unwrap_or(self.turned);
            open.request.choose_stand_ins(view, |peer| peer == self.me.id || now.here < heard(peer) + THERE);
        }
        if late {
            open.request.stop_checking();
            open.request.stop_hearing(|| self.clock.version(now.time, self.me.id));
        }
        let asks = open.request.asks(late);
        let is_spare = |peer: &PeerId| !late && *peer != self.me.id && open.request.can_spare(*peer);
        let spare: Peers = asks.iter().map(|(peer, _)| *peer).filter(is_spare).collect();
        for (peer, body) in asks {
            if spare.contains(&peer) {
                self.out.push(Output::SendSoon(peer, self.message(body)));
            } else {
                self.send(peer, body);
            }
        }
    }

    /// Asks again, and gives up what takes too long.
    pub(super) fn ask_again(&mut self) {
        let now = self.now.here;
        let late: Vec<u64> =
            self.open.iter().filter(|(_, open)| now >= open.end).map(|(id, _)| *id).collect();
        for id in late {
            if let Some(unmet) = self.open.get(&id).and_then(|open| open.request.give_up()) {
                self.go_on(id, Next::Fail(unmet));
            }
            self.open.remove(&id);
        }
        let silent =
            self.open.iter().filter(|(_, open)| now >= open.asked + AGAIN && !open.request.is_told());
        for id in silent.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.open.entry(id).and_modify(|open| open.request.stop_waiting());
            self.ask(id, true);
        }
    }

    /// The view is another one: requests begin their rounds again.
    pub(super) fn restart_requests(&mut self) {
        let Some(view) = self.view.clone() else { return };
        self.open.retain(|_, open| open.request.restart(&view));
        for id in self.open.keys().copied().collect::<Vec<_>>() {
            self.ask(id, false);
        }
    }

    pub(super) fn serve(&mut self, from: PeerId, body: Body) {
        match body {
            _ if self.is_fenced() && !body.is_answer() => {}
            Body::Hear(round, partition) if self.may_answer(partition) => {
                self.send(from, Body::Found(round, None));
            }
            Body::Read(round, key) if self.may_answer(self.partition_of(&key)) => {
                self.send_record(from, round, &key, self.stored(&key));
            }
            Body::Check(round, key) if self.may_answer(self.partition_of(&key)) => {
                self.send_record(from, round, &key, self.stored(&key).map(|stored| stored.listed(false)));
            }
            Body::Write(round, key, record) | Body::PinnedWrite(round, key, record)
                if record.siblings().is_some()
                    && self.stored(&key).is_some_and(|stored| !stored.has_capacity(&record)) =>
            {
                self.send(from, Body::Full(round));
            }
            // Without an answer the hint does not count, and the writer learns that too few have its write.
            Body::Write(_, key, _) | Body::PinnedWrite(_, key, _) if self.refuses_hint(&key) => {}
            Body::PinnedWrite(round, key, record) => {
                let partition = self.partition_of(&key);
                self.pin(partition, &key, record.version.stamp);
                self.keep(partition, &key, record);
                self.send(from, Body::Written(round));
            }
            Body::Write(round, key, record) => {
                self.keep(self.partition_of(&key), &key, record);
                self.send(from, Body::Written(round));
                self.release_key(from, &key);
            }
            Body::Claim(round, key, ballot, since) if self.may_answer(self.partition_of(&key)) => {
                let answer = self.promises.claim(Claim { from, round, key, ballot, since }, self.now.here);
                self.answer_claims(answer);
            }
            Body::TryWrite(round, key, record, oldest) => self.try_write(from, round, &key, record, oldest),
            Body::Yield(key) => self.release_key(from, &key),
            Body::Change(round, key, record) => {
                let holds = record.ballot().is_some_and(|ballot| self.promises.agree(&key, ballot));
                if holds {
                    self.keep(self.partition_of(&key), &key, record);
                }
                self.send(from, if holds { Body::Written(round) } else { Body::Outbid(round) });
            }
            Body::Outbid(round) => self.take_outbid(from, round),
            Body::Found(round, _) if round.request == PROBE => self.delays.answer(from, round, self.now.here),
            Body::Found(round, record) => {
                let record = record.filter(|record| !self.is_evicted(record));
                let Some(open) = self.open.get_mut(&round.request) else { return };
                let version = || self.clock.version(self.now.time, self.me.id);
                let next = open.request.found(from, round, record, version);
                self.go_on(round.request, next);
            }
            Body::Full(round) => {
                let Some(open) = self.open.get_mut(&round.request) else { return };
                let next = open.request.full(round);
                self.go_on(round.request, next);
            }
            Body::Written(round) => {
                let Some(open) = self.open.get_mut(&round.request) else { return };
                let next = open.request.written(from, round);
                self.go_on(round.request, next);
            }
            _ => {}
        }
    }

    fn send_record(&mut self, to: PeerId, round: Round, key: &Key, record: Option<Record>) {
        self.show(Some(key), Output::Send(to, self.message(Body::Found(round, record))));
    }

    fn take_outbid(&mut self, from: PeerId, round: Round) {
        let Some(open) = self.open.get(&round.request) else { return };
        let stragglers = self.stragglers(open.request.owners(), JITTER);
        let Some(open) = self.open.get_mut(&round.request) else { return };
        let next = open.request.outbid(from, round, &stragglers);
        self.go_on(round.request, next);
    }

    /// Keeps a direct write if it is newer than all that was acknowledged. Only a single owner can know that.
    fn try_write(&mut self, from: PeerId, round: Round, key: &Key, record: Record, oldest: u64) {
        let partition = self.partition_of(key);
        let known = self.receipts.entry(from).or_default().was_kept(round.request, oldest, self.now.here);
        let Some(was_kept) = known.filter(|_| self.may_answer(partition)) else { return };
        let is_single = self.view.as_ref().is_some_and(|view| self.is_enough(view, partition, Level::All));
        let version = record.version;
        let is_new = (is_single || was_kept) && self.keep(partition, key, record);
        if is_new {
            self.receipts.entry(from).or_default().add(round.request);
        } else if !was_kept && version.stamp <= self.ceiling_at_start() {
            // The last process may have kept it, and receipts are not saved. Without an answer, its sender does not write it again.
            if self.rank_of(partition, key).is_some_and(|(stored, _)| stored.has_origin_of(version)) {
                self.send(from, Body::Written(round));
            }
            return;
        }
        self.send(from, if is_new || was_kept { Body::Written(round) } else { Body::Found(round, None) });
    }

    /// Whether it has reached its memory limit, and the key belongs to others.
    fn refuses_hint(&self, key: &Key) -> bool {
        self.said.is_some_and(|beat| beat.lacks_memory)
            && self.view.as_ref().is_some_and(|view| !view.owns(self.me.id, self.partition_of(key)))
    }

    fn release_key(&mut self, from: PeerId, key: &Key) {
        let next = self.promises.end(key, from, self.now.here);
        self.answer_claims(next);
    }

    /// Tells those that want to change keys that it is their turn, or that it will not be.
    pub(super) fn answer_claims(&mut self, answers: impl IntoIterator<Item = Answer>) {
        for answer in answers {
            match answer {
                Answer::Outbid(Claim { from, round, .. }) => self.send(from, Body::Outbid(round)),
                Answer::Granted(Claim { from, round, key, .. }) => {
                    let stored = self.stored(&key).map(|stored| self.replaced.added_to(&key, stored));
                    self.send_record(from, round, &key, stored);
                }
            }
        }
    }

    /// Whether it has what it owns of a partition. An owner in the newer layout alone may have nothing yet: those in the older one
    /// are asked as well.
    #[must_use]
    pub fn may_answer(&self, partition: PartitionId) -> bool {
        self.view.as_ref().filter(|_| !self.is_fenced()).is_some_and(|view| {
            !view.oldest().owns(self.me.id, partition) || self.sync.is_synced(view.oldest(), partition)
        })
    }

    /// Gives the result of a request to the program, or to the runner of commands if it has made the request.
    fn tell(&mut self, call: u64, result: Result<Done, Unmet>) {
        if call >= OWN {
            self.runner.ended.push_back((call, result));
        } else {
            self.out.push(Output::Reply(call, result));
        }
    }

    fn reply(&mut self, id: u64, result: Result<Done, Unmet>) {
        let Some(open) = self.open.get(&id) else { return };
        let (changed, yields) = (open.request.changes().cloned(), open.request.yields());
        self.tell(open.call, result);
        for (owner, body) in yields {
            self.send(owner, body);
        }
        if let Some(key) = changed {
            self.next_in_line(&key, id);
        }
    }

    /// A request that changes a key has ended: the next one begins.
    fn next_in_line(&mut self, key: &Key, ended: u64) {
        let Some(line) = self.lines.get_mut(key) else { return };
        line.retain(|id| *id != ended);
        match line.front().copied() {
            Some(next) => self.ask(next, false),
            None => drop(self.lines.remove(key)),
        }
    }

    fn go_on(&mut self, id: u64, next: Next) {
        match next {
            Next::Wait => {}
            Next::Ask => self.ask(id, false),
            Next::Tell(done) => self.reply(id, Ok(done)),
            Next::Fail(unmet) => {
                self.reply(id, Err(unmet));
                self.open.remove(&id);
            }
        }
        if self.open.get(&id).is_some_and(|open| open.request.is_over()) {
            self.open.remove(&id);
        }
    }
}

#[cfg(test)]
#[path = "serve_tests.rs"]
mod tests;
