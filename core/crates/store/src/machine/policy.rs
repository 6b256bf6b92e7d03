//! The stored policy of a map or stream. It has a row of its own, because release 0.3.0 drops what it does not know of a head.
//!
//! The row of an object that does not exist yet is a *declaration*. The first write takes it over.

use ponos_model::alarm::time_for_declaration;
use ponos_model::policy::{MAX_DECLARATION_MS, Policy, PolicyRecord, RISING_AFTER_DESTROY_MS};

use super::alarms;
use super::tables::POLICIES;
use crate::calls::Alarm;
use crate::object::Object;
use crate::records::u64_at;
use crate::transaction::Transaction;

#[derive(Clone, Copy, PartialEq, Eq)]
struct Row {
    /// The identity of its object, or 0 for a declaration. Release 0.3.0 destroys an object without this row.
    owner: u64,
    /// When a declaration is dropped.
    declared_until: u64,
    record: PolicyRecord,
}

impl Row {
    fn decode(row: &[u8]) -> Option<Self> {
        let record = PolicyRecord::decode(row.get(16..)?)?;
        Some(Self { owner: u64_at(row, 0)?, declared_until: u64_at(row, 8)?, record })
    }

    fn encode(&self) -> Vec<u8> {
        [[self.owner, self.declared_until].map(u64::to_be_bytes).concat(), self.record.encode()].concat()
    }

    fn alarm(&self, object: &Object) -> Option<Alarm> {
        (self.owner == 0)
            .then(|| Alarm { at: time_for_declaration(self.declared_until), object: object.clone() })
    }
}

/// The policy of an object, while a command works on it.
#[derive(Default)]
pub(super) struct PolicyRow {
    pub(super) record: PolicyRecord,
    stored: Option<Row>,
}

impl PolicyRow {
    /// The policy of the object with this identity.
    pub(super) fn find(tx: &Transaction<'_>, object: &Object, identity: u64) -> Self {
        let stored = tx.read(POLICIES, object.key(), |row| Row::decode(row)).flatten();
        let applies =
            |row: &Row| if row.owner == 0 { row.declared_until > tx.now } else { row.owner == identity };
        Self { record: stored.filter(applies).map(|row| row.record).unwrap_or_default(), stored }
    }

    pub(super) fn save(&self, tx: &mut Transaction<'_>, object: &Object, identity: u64) {
        let row = Row { owner: identity, declared_until: 0, record: self.record };
        self.replace(tx, object, (!self.record.policy.is_empty()).then_some(row));
    }

    pub(super) fn delete(&self, tx: &mut Transaction<'_>, object: &Object) {
        self.replace(tx, object, None);
    }

    /// Keeps the rising revisions of a map that had this policy, and has just been destroyed.
    pub(super) fn outlast_map(&self, tx: &mut Transaction<'_>, object: &Object) {
        if self.record.policy.when_behind.is_some() {
            let record = PolicyRecord::declared(Policy::default().with_rising_revisions());
            let row = Row { owner: 0, declared_until: tx.now + RISING_AFTER_DESTROY_MS, record };
            Self::find(tx, object, 0).replace(tx, object, Some(row));
        }
    }

    /// Stores settings for an object that does not exist, and drops a row that no longer applies.
    pub(super) fn declare(&self, tx: &mut Transaction<'_>, object: &Object, named: Policy) {
        let policy = named.or(self.record.policy);
        if policy.is_empty() {
            self.delete(tx, object);
        } else if !named.is_empty() {
            let declared_until = tx.now + policy.ttl_ms().unwrap_or(u64::MAX).min(MAX_DECLARATION_MS);
            self.replace(
                tx,
                object,
                Some(Row { owner: 0, declared_until, record: PolicyRecord::declared(policy) }),
            );
        }
    }

    fn replace(&self, tx: &mut Transaction<'_>, object: &Object, row: Option<Row>) {
        if row == self.stored {
            return;
        }
        if let Some(alarm) = self.stored.and_then(|row| row.alarm(object)) {
            alarms::remove(tx, &alarm);
        }
        if let Some(alarm) = row.and_then(|row| row.alarm(object)) {
            alarms::add(tx, &alarm);
        }
        tx.set(POLICIES, object.key(), row.map(|row| row.encode().into()));
    }
}
