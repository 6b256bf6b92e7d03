//! A change under way: what its request does next when it has heard a majority of the owners.

use bytes::Bytes;

use super::Op;
use crate::commands::ledger::Ledger;
use crate::commands::stateful::{State, version_of};
use crate::data::agreement::{Attempt, ChangeId, Proposal};
use crate::data::change::Left;
use crate::data::record::{LINGER, Record};
use crate::data::stamp::{Stamp, Version};
use ponos_model::map::op::Refusal;

/// What is known of a change so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Changing {
    pub(super) attempt: Attempt,
    /// What it was proposed for last: that record, with the change that may follow it.
    proposed: Option<Record>,
    /// The different ledgers that owners have shown.
    ledgers: Vec<Bytes>,
    /// How it has ended: the caller is told when enough owners have the record that this follows from.
    pub(super) end: Option<(Option<Record>, Option<Refusal>)>,
}

/// What is to be done next.
pub(super) enum Step {
    /// To have owners agree on the change that may follow this record.
    Propose(Record),
    /// To see to it that enough owners have this record, which has decided about the change.
    Settle(Option<Record>),
    /// To claim the key again.
    Claim,
    /// Nothing: it may have been done, and nobody knows any more.
    Forgotten,
}

impl Changing {
    /// What an attempt begins with: what is known already counts like the answer of an owner.
    pub(super) fn begin(&mut self, attempt: Attempt) -> Option<Record> {
        let since = if self.attempt.since == Stamp::default() { attempt.since } else { self.attempt.since };
        self.attempt = Attempt { since, ..attempt };
        self.proposed.clone()
    }

    /// An owner has shown a ledger with its record.
    pub(super) fn note_ledger(&mut self, ledger: &Bytes) {
        if !self.ledgers.contains(ledger) {
            self.ledgers.push(ledger.clone());
        }
    }

    /// All that owners have shown as one ledger, if that includes a call which a commit has run again.
    fn ledger_against(&self, op: &Op) -> Option<Ledger> {
        let Op::Commit(commit) = op else { return None };
        let mut ledger = Ledger::default();
        self.ledgers.iter().for_each(|shown| ledger.merge(shown));
        commit.runs.iter().any(|(from, call)| ledger.includes(*from, *call)).then_some(ledger)
    }

    /// Whether it was done, or may have been: owners were asked to agree on it.
    pub(super) const fn may_be_done(&self) -> bool {
        match &self.end {
            Some((_, refusal)) => refusal.is_none(),
            None => self.proposed.is_some(),
        }
    }

    /// A majority has answered, and this is the newest record that it has.
    pub(super) fn step(&mut self, op: &Op, request: u64, newest: Option<Record>, now: Stamp) -> Step {
        let ballot = self.attempt.ballot;
        let id = ChangeId { by: ballot.by, request };
        if let Some(record) = newest.as_ref().filter(|record| record.ballot().is_some()) {
            if record.ballot() > Some(ballot) {
                return Step::Claim;
            }
            // Owners may have agreed on this change. It has to be finished first, also if it belongs to another request.
            return Step::Propose(record.clone().with_ballot(ballot));
        }
        if let Some(proposed) = self.proposed.take() {
            match newest.as_ref().and_then(|record| record.change_of(proposed.version)) {
                Some(done) if done == id => return self.end(Some(proposed.changed()), None, newest),
                Some(_) => {}
                None => return Step::Forgotten,
            }
        }
        if let Some(ledger) = self.ledger_against(op) {
            let shown = newest.clone().map(|record| record.with_ledger(ledger.write(0)));
            return self.end(shown, Some(Refusal::RevisionDiffers), newest);
        }
        match eval(op, newest.as_ref(), now) {
            Ok(Some(((value, expires), ledger))) => {
                let version = self.version_after(newest.as_ref(), now);
                let nothing = || Record::plain(Version::default(), None, Some(now.ms()));
                let next = Proposal { ballot, id, version, value, expires, ledger };
                let record = newest.unwrap_or_else(nothing).with_next(next);
                self.proposed = Some(record.clone());
                Step::Propose(record)
            }
            Ok(None) => self.end(newest.clone(), None, newest),
            Err(refusal) => self.end(newest.clone(), Some(refusal), newest),
        }
    }

    /// The version of the change that follows the newest record of a majority.
    fn version_after(&self, newest: Option<&Record>, now: Stamp) -> Version {
        let Attempt { first, is_transient, .. } = self.attempt;
        let Some(Record { version, .. }) = newest else { return first };
        // A later record may have lapsed since. Then the majority has dropped it, and another peer may still have it.
        let may_be_outdated = is_transient && version.stamp.ms() + LINGER <= now.ms();
        if may_be_outdated { first.max(version.after()) } else { version.after() }
    }

    fn end(&mut self, result: Option<Record>, refusal: Option<Refusal>, newest: Option<Record>) -> Step {
        self.end = Some((result, refusal));
        Step::Settle(newest)
    }

    /// A majority has agreed on the change that may follow a record. This is what the record becomes.
    pub(super) fn agreed(&mut self, request: u64, record: &Record) -> Record {
        let id = ChangeId { by: self.attempt.ballot.by, request };
        let changed = record.clone().changed();
        if changed.change_of(record.version) == Some(id) {
            self.end = Some((Some(changed.clone()), None));
        }
        changed
    }
}

/// The value and the ledger that an operation leaves; nothing if it changes nothing.
fn eval(op: &Op, current: Option<&Record>, now: Stamp) -> Result<Option<(Left, Bytes)>, Refusal> {
    match op {
        Op::Change(change) => Ok(change.eval(current, now)?.map(|left| (left, Bytes::new()))),
        Op::Commit(commit) if commit.base == version_of(current) => {
            Ok(commit.next.clone().map(|(State { value, expires }, ledger)| {
                let expires = if value.is_some() { expires } else { Some(now.ms()) };
                ((value, expires), ledger)
            }))
        }
        _ => Err(Refusal::RevisionDiffers),
    }
}
