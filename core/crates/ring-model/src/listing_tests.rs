//! Listing: pages of several owners become one.

use super::*;
use crate::data::record::Key;
use crate::data::stamp::Version;
use crate::data::stored::StoredRecord;
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;

fn view() -> View {
    let member = |id| Member { id, seat: Seat { name: id, weight: 1, zone: id } };
    View::first(1, Sizes { partitions: 1, copies: 3 }, (1..=3).map(member).collect())
}

fn record(key: &'static str, ms: u64, value: Option<&'static str>) -> (Key, Record) {
    let version = Version { stamp: Stamp::at(ms), by: 1, change: 0 };
    (key.into(), Record::plain(version, value.map(Into::into), None))
}

fn listing(most: usize) -> Listing {
    Listing::new(
        7,
        Wanted { after: (0, Key::new()), prefix: "s/".into(), most, values: true },
        Level::Quorum,
        &view(),
    )
}

fn page(listing: &Listing, records: &[(Key, Record)]) -> Page {
    let stored: Vec<_> =
        records.iter().map(|(key, record)| StoredRecord::new(key, record.clone(), 0)).collect();
    listing.wanted.find([(0, stored.iter())].into_iter())
}

const ROUND: Round = Round { request: 7, round: 1 };

#[test]
fn a_page_has_the_newest_of_what_a_majority_has() {
    let mut listing = listing(10);
    assert_eq!(listing.asks().len(), 3);
    let one = [record("s/a", 5, Some("old")), record("s/b", 5, Some("b")), record("t/a", 5, Some("other"))];
    let other = [record("s/a", 6, Some("new")), record("s/b", 6, None)];
    let (one, other) = (page(&listing, &one), page(&listing, &other));
    assert_eq!(listing.listed(1, ROUND, one.clone(), Stamp::at(9)), None);
    assert_eq!(listing.listed(1, ROUND, one, Stamp::at(9)), None, "the same peer twice is one answer");
    let listed = listing.listed(3, ROUND, other, Stamp::at(9));
    assert_eq!(listed, Some(Page { records: vec![record("s/a", 6, Some("new"))], next: None }));
}

#[test]
fn a_page_ends_where_the_first_answer_ends() {
    let mut listing = listing(2);
    let all = ["s/a", "s/b", "s/c", "s/d"].map(|key| record(key, 5, Some("v")));
    let (one, other) = (page(&listing, &all), page(&listing, &all[1..]));
    assert_eq!((one.records.len(), one.next.clone()), (2, Some((0, "s/b".into()))));
    listing.listed(1, ROUND, one, Stamp::at(9));
    let listed = listing.listed(2, ROUND, other, Stamp::at(9)).expect("two of three have answered");
    assert_eq!((listed.records, listed.next), (all[..2].to_vec(), Some((0, "s/b".into()))));
}
