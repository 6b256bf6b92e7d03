//! The rules of a policy, one test for each.

use super::*;

const FIXED_TTL: Ttl = Ttl::Fixed(Duration::from_millis(100));
const SLIDING_TTL: Ttl = Ttl::Sliding(Duration::from_millis(100));

fn naming(ttl: Ttl) -> Policy {
    Policy { ttl: Some(ttl), ..Policy::default() }
}

/// An object whose first write was at the time 1,000.
fn created(ttl: Ttl) -> PolicyRecord {
    let mut record = PolicyRecord::declared(naming(ttl));
    record.note_write(1, 1_000);
    record
}

#[test]
fn only_a_sliding_deadline_follows_writes() {
    for (ttl, deadline) in [(FIXED_TTL, 1_100), (SLIDING_TTL, 1_150)] {
        let mut record = created(ttl);
        record.note_write(2, 1_050);
        assert!(!record.has_expired(2, deadline - 1));
        assert!(record.has_expired(2, deadline));
    }
}

#[test]
fn only_another_time_to_live_begins_anew() {
    let mut record = created(FIXED_TTL);
    for (ttl, deadline) in [(FIXED_TTL, Some(1_100)), (SLIDING_TTL, Some(1_150)), (Ttl::Unlimited, None)] {
        record.change(naming(ttl), 1, 1_050);
        assert_eq!(record.deadline, deadline);
    }
}

#[test]
fn a_write_of_an_earlier_release_renews_a_sliding_deadline() {
    let mut record = created(SLIDING_TTL);
    assert!(!record.has_expired(2, 1_100));
    record.change(Policy::default(), 2, 1_100);
    assert_eq!(record.deadline, Some(1_200));
    assert!(record.has_expired(2, 1_200));
}

#[test]
fn a_head_has_the_record_behind_its_codec() {
    let mut record = created(SLIDING_TTL);
    let named = Policy {
        max_len: Some(7),
        max_age: Some(0),
        when_behind: Some(WhenBehind::Skip),
        ..Policy::default()
    };
    record.change(named, 1, 1_000);
    let numbers = [7, 0, NO_LIMIT_MARKER, 1, 100, 1, 1_100, 1, 0].map(u64::to_be_bytes).concat();
    let head = [b"1234json\xff\x20\0\0\0\x48", &numbers[..]].concat();
    assert_eq!(record.head_fields(), head[8..]);
    assert_eq!(PolicyRecord::of_head(&head, 4), record);
}
