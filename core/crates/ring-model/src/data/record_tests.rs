//! Records: what changes make of them.

use super::*;

const VERSION: Version = Version { stamp: Stamp::at(5), by: 1, change: 0 };

const fn ballot(ms: u64) -> Ballot {
    Ballot { view: 1, stamp: Stamp::at(ms), by: 1 }
}

fn proposal(record: &Record, request: u64) -> Proposal {
    let id = ChangeId { by: 1, request };
    let version = record.version.after();
    Proposal {
        ballot: ballot(request),
        id,
        version,
        value: Some("new".into()),
        expires: None,
        ledger: Bytes::new(),
    }
}

#[test]
fn a_record_knows_the_last_changes_that_it_comes_from() {
    let mut record = Record::plain(VERSION, None, None);
    for request in 1..=10 {
        let next = proposal(&record, request);
        record = record.with_next(next);
        assert_eq!(record.ballot(), Some(ballot(request)));
        record = record.changed();
    }
    assert_eq!((record.version.change, record.ballot()), (10, None));
    assert_eq!(record.change_of(Version { change: 9, ..VERSION }), Some(ChangeId { by: 1, request: 10 }));
    assert_eq!(record.change_of(Version { change: 2, ..VERSION }), Some(ChangeId { by: 1, request: 3 }));
    assert_eq!(record.change_of(Version { change: 1, ..VERSION }), None, "it was too long ago");
}

#[test]
fn what_few_records_have_costs_the_others_a_pointer() {
    assert!(size_of::<Record>() <= 80, "{} bytes", size_of::<Record>());
}
