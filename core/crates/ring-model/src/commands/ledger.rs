//! The ledger of a key: the results of the [commands](super::stateful) that its record includes.
//!
//! It is part of the record, so it moves with the key and outlives the peer that ran the commands. A result stays until its caller has
//! gone on to later calls, or until no peer may run the call any more. Owners keep the ledger of a [replaced](super::replaced) record aside.

use std::collections::BTreeMap;

use bytes::{Buf, BufMut, Bytes};

use super::stateful::{Apply, Ending, Failure};
use crate::PeerId;
use crate::data::record::Record;

/// The results of recent commands, by their callers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger(BTreeMap<PeerId, Account>);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Account {
    /// Calls before this one have ended at the caller.
    oldest: u64,
    until: u64,
    endings: BTreeMap<u64, Ending>,
}

impl Ledger {
    /// The ledger of a record.
    #[must_use]
    pub fn of(record: Option<&Record>) -> Self {
        record.and_then(Record::ledger).cloned().and_then(Self::read).unwrap_or_default()
    }

    /// Whether a call is a late copy of one that has ended at its caller.
    #[must_use]
    pub fn is_stale(&self, from: PeerId, call: u64) -> bool {
        self.0.get(&from).is_some_and(|account| call < account.oldest)
    }

    /// The result of a call that the record includes.
    #[must_use]
    pub fn ending(&self, from: PeerId, call: u64) -> Option<&Ending> {
        self.0.get(&from)?.endings.get(&call)
    }

    /// Whether a call must not run any more: it has a result here, or has ended at its caller.
    #[must_use]
    pub fn includes(&self, from: PeerId, call: u64) -> bool {
        self.is_stale(from, call) || self.ending(from, call).is_some()
    }

    /// The time of the ring after which no peer may run any of its calls.
    #[must_use]
    pub fn until(&self) -> u64 {
        self.0.values().map(|account| account.until).max().unwrap_or(0)
    }

    /// Adds the results of another ledger of the key, which is encoded.
    pub fn merge(&mut self, other: &Bytes) {
        for (peer, theirs) in Self::read(other.clone()).unwrap_or_default().0 {
            let account = self.0.entry(peer).or_default();
            account.oldest = account.oldest.max(theirs.oldest);
            account.until = account.until.max(theirs.until);
            account.endings.extend(theirs.endings);
        }
    }

    /// Adds the result of a step.
    pub fn add(&mut self, from: PeerId, apply: &Apply, ending: Ending) {
        let account = self.0.entry(from).or_default();
        account.oldest = account.oldest.max(apply.oldest_of_key);
        account.until = account.until.max(apply.until);
        account.endings.insert(apply.call, ending);
    }

    /// Encodes the results that are still needed at this time of the ring.
    #[must_use]
    pub fn write(&self, now: u64) -> Bytes {
        let mut out = Vec::new();
        for (peer, account) in self.0.iter().filter(|(_, account)| now <= account.until) {
            let endings = account.endings.range(account.oldest..);
            for number in [*peer, account.oldest, account.until, endings.clone().count() as u64] {
                out.put_u64(number);
            }
            for (call, ending) in endings {
                let bytes = match ending {
                    Ok(result) => &result[..],
                    Err(Failure::Step(text)) => text.as_bytes(),
                    Err(_) => &[],
                };
                out.put_u64(*call);
                out.put_u8(ending.is_ok().into());
                out.put_u32(bytes.len() as u32);
                out.put_slice(bytes);
            }
        }
        out.into()
    }

    fn read(mut rest: Bytes) -> Option<Self> {
        let mut ledger = Self::default();
        while rest.has_remaining() {
            let mut number = || rest.try_get_u64().ok();
            let (peer, oldest, until, count) = (number()?, number()?, number()?, number()?);
            let endings = (0..count).map(|_| read_ending(&mut rest)).collect::<Option<_>>()?;
            ledger.0.insert(peer, Account { oldest, until, endings });
        }
        Some(ledger)
    }
}

fn read_ending(rest: &mut Bytes) -> Option<(u64, Ending)> {
    let (call, is_ok) = (rest.try_get_u64().ok()?, rest.try_get_u8().ok()? == 1);
    let length = rest.try_get_u32().ok()? as usize;
    let bytes = (length <= rest.len()).then(|| rest.split_to(length))?;
    Some((call, if is_ok { Ok(bytes) } else { Err(Failure::Step(String::from_utf8_lossy(&bytes).into())) }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_stays_until_its_caller_has_gone_on_or_its_time_is_over() {
        let (mut ledger, failed) = (Ledger::default(), Err(Failure::Step("no".into())));
        let call = |call, oldest_of_key| Apply { call, oldest_of_key, until: 50, ..Apply::default() };
        ledger.add(1, &call(4, 4), Ok("four".into()));
        ledger.add(1, &call(6, 5), Ok("six".into()));
        ledger.add(1, &call(5, 4), failed.clone());
        let read = Ledger::read(ledger.write(50)).unwrap();
        assert_eq!(
            [4, 5, 6].map(|call| read.ending(1, call)),
            [None, Some(&failed), Some(&Ok("six".into()))]
        );
        assert_eq!([read.is_stale(1, 4), read.is_stale(1, 5), read.is_stale(2, 4)], [true, false, false]);
        assert!(ledger.write(51).is_empty());
        let whole = ledger.write(0);
        assert!((1..whole.len()).all(|length| Ledger::read(whole.slice(..length)).is_none()));
    }
}
