//! The accounts and tallies that a step has changed. Each change of a task's state touches three, so they stay decoded until the step ends.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::super::keys::{self, Key};
use super::super::records::{Account, Task};
use super::super::wire::Wire;
use super::{Machine, Table};
use crate::pool::inspect::tally::Tally;

#[derive(Default)]
pub(super) struct Counts {
    accounts: BTreeMap<Key, Account>,
    /// By kind.
    tallies: BTreeMap<SmolStr, Tally>,
}

impl Machine<'_> {
    pub(super) fn account(&self, name: &[u8]) -> Account {
        let changed = self.counts.accounts.get(name).cloned();
        changed.or_else(|| Account::decode(self.store.get(Table::Accounts, name)?)).unwrap_or_default()
    }

    pub(super) fn set_account(&mut self, name: Key, account: Account) {
        self.counts.accounts.insert(name, account);
    }

    pub(super) fn tally(&mut self, task: &Task, change: impl FnOnce(&mut Tally)) {
        change(self.counts.tallies.entry(task.spec.kind.clone()).or_insert_with(|| {
            let key = keys::tally(&*task.spec.kind);
            self.store.get(Table::Accounts, &key).and_then(Tally::decode).unwrap_or_else(|| {
                self.store.insert(key);
                Tally::default()
            })
        }));
    }

    pub(super) fn save_counts(&mut self) {
        let Counts { accounts, tallies } = std::mem::take(&mut self.counts);
        for (name, account) in accounts {
            self.store.set(Table::Accounts, &name, (account != Account::default()).then(|| account.encode()));
        }
        for (kind, tally) in tallies {
            self.store.set(Table::Accounts, &keys::tally(&*kind), Some(tally.encode()));
        }
    }
}
