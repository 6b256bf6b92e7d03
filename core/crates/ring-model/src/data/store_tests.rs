//! Partitions: the newest record wins in any order, and sums tell where two differ.

use proptest::prelude::*;

use super::super::agreement::{Ballot, ChangeId, Proposal};
use super::super::stamp::Version;
use super::*;

fn record(ms: u64, by: u64, value: Option<&'static str>) -> Record {
    Record::plain(Version { stamp: Stamp::at(ms), by, change: 0 }, value.map(Into::into), None)
}

fn key(number: u8) -> Key {
    Key::from(format!("key {number}"))
}

/// Writes: a key, a time, who, and whether there is a value.
fn writes() -> impl Strategy<Value = Vec<(u8, u64, u64, bool)>> {
    prop::collection::vec((0_u8..40, 1_u64..20, 1_u64..4, any::<bool>()), 0..80)
}

fn filled<'a>(writes: impl IntoIterator<Item = &'a (u8, u64, u64, bool)>) -> Partition {
    let mut partition = Partition::default();
    for (number, ms, by, _) in writes {
        // All say the same of a version.
        let value = (ms + by).is_multiple_of(3).then_some("value");
        partition.put(&key(*number), record(*ms, *by, value), 0);
    }
    partition
}

fn content(partition: &Partition) -> Vec<(Key, Record)> {
    partition.iter().map(StoredRecord::entry).collect()
}

proptest! {
    #[test]
    fn the_order_of_writes_does_not_matter(writes in writes()) {
        let (one, other) = (filled(&writes), filled(writes.iter().rev()));
        prop_assert_eq!(content(&one), content(&other));
        prop_assert_eq!(one.leaves(), other.leaves());
    }

    #[test]
    fn sums_differ_exactly_where_records_do(one in writes(), other in writes()) {
        let (one, other) = (filled(&one), filled(&other));
        for part in 0..LEAVES {
            let (here, there): (Vec<_>, Vec<_>) = (one.list(part, 0).collect(), other.list(part, 0).collect());
            prop_assert_eq!(one.leaves()[part] == other.leaves()[part], here == there, "part {}", part);
        }
        prop_assert_eq!(one.root() == other.root(), content(&one) == content(&other));
    }

    #[test]
    fn what_is_forgotten_leaves_no_trace_in_the_sums(writes in writes(), old in 1_u64..20) {
        let mut partition = filled(&writes);
        partition.collect(Stamp::at(100), old, 1);
        let mut fresh = Partition::default();
        content(&partition).into_iter().for_each(|(key, record)| { fresh.put(&key, record, 0); });
        prop_assert_eq!((partition.leaves(), partition.bytes()), (fresh.leaves(), fresh.bytes()));
        let is_old = |record: &Record| record.value.is_none() && record.version.stamp.ms() < old;
        prop_assert!(partition.iter().all(|stored| !is_old(&stored.record())));
    }
}

#[test]
fn a_deleted_key_is_remembered_until_others_know_it() {
    let mut partition = Partition::default();
    partition.put(&key(1), record(10, 1, None), 500);
    assert_eq!(partition.collect(Stamp::at(100), 10, 501), 0, "it is not old enough");
    assert_eq!(partition.collect(Stamp::at(100), 11, 500), 0, "others have what was here before it");
    assert_eq!(partition.collect(Stamp::at(100), 11, 501), 1);
    assert!(partition.is_empty() && partition.root() == Partition::default().root());
}

#[test]
fn a_value_expires_at_the_same_time_everywhere() {
    let expiring = Record { expires: Some(50), ..record(10, 1, Some("value")) };
    assert!(expiring.value_at(Stamp::at(49)).is_some() && expiring.gone_since(Stamp::at(49)).is_none());
    assert!(expiring.value_at(Stamp::at(50)).is_none());
    assert_eq!(expiring.gone_since(Stamp::at(50)), Some(50));
}

#[test]
fn an_expired_value_is_freed_and_does_not_come_back() {
    let (mut partition, value) = (Partition::default(), || Some(vec![0; 5_000].into()));
    let expiring = |end| Record { value: value(), expires: Some(end), ..record(1, 1, None) };
    partition.put(&key(1), expiring(100), 0);
    partition.put(&key(2), expiring(200), 0);
    let (root, bytes) = (partition.root(), partition.bytes());
    for (now, freed) in [(99, 0), (100, 5_000), (199, 5_000), (200, 10_000)] {
        if partition.has_expired(Stamp::at(now)) {
            partition.drop_expired(Stamp::at(now), |_| false);
        }
        assert_eq!((partition.root(), bytes - partition.bytes()), (root, freed), "at {now}");
    }
    assert!(!partition.put(&key(1), expiring(100), 0), "a peer that still has the value has nothing new");
    assert_eq!(partition.get(&key(1)).and_then(|record| record.gone_since(Stamp::at(300))), Some(100));
}

#[test]
fn a_plain_write_replaces_a_ledger_and_a_change_with_the_same_version_does_not() {
    let old = record(1, 1, Some("old")).with_ledger("ledger".into());
    let mut partition = Partition::default();
    partition.put(&key(0), old.clone(), 0);
    let written = record(2_000, 1, None);
    assert_eq!(partition.replaced(&key(0), &written), Some(&old));

    let proposal = Proposal {
        ballot: Ballot::default(),
        id: ChangeId { by: 1, request: 1 },
        version: written.version,
        value: None,
        expires: None,
        ledger: "longer ledger".into(),
    };
    assert_eq!(partition.replaced(&key(0), &old.with_next(proposal).changed()), None);
}
