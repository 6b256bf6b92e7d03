//! Requests: whose answers count, and what the caller is told.

use super::*;
use crate::data::stamp::Stamp;
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;

const QUORUM: Options = Options { level: Level::Quorum, sloppy: false, patience: 1_000 };

fn member(id: PeerId) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

/// A ring with one partition, which the first three peers own.
fn view(members: u64) -> View {
    let sizes = Sizes { partitions: 1, copies: 3 };
    View::first(1, sizes, (1..=members).map(member).collect())
}

fn version(ms: u64) -> Version {
    Version { stamp: Stamp::at(ms), by: 9, change: 0 }
}

fn record(ms: u64) -> Record {
    Record::plain(version(ms), Some("value".into()), None)
}

fn request(op: Op, options: Options, view: &View) -> Request {
    Request::new(7, (Key::from("key"), 0), (op, options), view, || version(50))
}

fn put() -> Op {
    Op::Put(Some("value".into()), None)
}

fn round(round: u32) -> Round {
    Round { request: 7, round }
}

/// Who is asked to keep something, and its version.
fn writes(request: &Request) -> Vec<(PeerId, Version)> {
    let written = |(peer, body)| match body {
        Body::Write(_, _, record) => Some((peer, record.version)),
        _ => None,
    };
    request.asks(false).into_iter().filter_map(written).collect()
}

#[test]
fn a_write_hears_a_majority_before_it_takes_its_version() {
    let mut request = request(put(), QUORUM, &view(3));
    assert_eq!(writes(&request), []);
    assert_eq!(request.found(1, round(1), None, || version(50)), Next::Wait);
    assert_eq!(
        request.found(1, round(1), None, || version(50)),
        Next::Wait,
        "the same peer twice is one answer"
    );
    assert_eq!(request.found(2, round(1), Some(record(40)), || version(50)), Next::Ask);
    assert_eq!(writes(&request), [(1, version(50)), (2, version(50)), (3, version(50))]);
    assert_eq!(request.written(1, round(1)), Next::Wait, "an answer to an earlier round counts for nothing");
    assert_eq!(request.written(3, round(2)), Next::Wait);
    assert_eq!(request.written(3, round(2)), Next::Wait, "the same peer twice is one acknowledgement");
    assert_eq!(
        request.written(1, round(2)),
        Next::Tell(Done {
            record: Some(record(50)),
            acks: 2,
            hinted: 0,
            strong: true,
            refused: None,
            page: None
        })
    );
    assert!(request.is_over(), "it would stay for its whole time beside a dead owner");
}

#[test]
fn only_a_write_that_has_just_heard_enough_owners_can_spare_the_others() {
    let spare = |op: Op, level| {
        let mut request = request(op, Options { level, ..QUORUM }, &view(3));
        request.narrow(|peer| (0, peer));
        assert!(!request.can_spare(3), "nobody was heard yet");
        request.found(1, round(1), Some(record(40)), || version(50));
        request.found(2, round(1), None, || version(50));
        [1, 2, 3].into_iter().filter(|owner| request.can_spare(*owner)).collect::<Vec<_>>()
    };
    assert_eq!(spare(put(), Level::Quorum), [3]);
    for (op, level) in [(put(), Level::All), (put(), Level::Count(1)), (Op::Get, Level::Quorum)] {
        assert!(spare(op, level).is_empty(), "{level:?}");
    }
}

#[test]
fn a_sloppy_write_goes_on_without_a_majority_once_all_owners_were_asked_and_is_not_strong() {
    let view = view(5);
    let owners: Vec<PeerId> = view.newest().owners(0).collect();
    let late = |sloppy, times| {
        let mut request = request(put(), Options { sloppy, ..QUORUM }, &view);
        request.narrow(|peer| (0, peer));
        (0..times).for_each(|_| request.stop_hearing(|| version(50)));
        request
    };
    assert_eq!([writes(&late(false, 2)), writes(&late(true, 1))], [[], []]);
    let mut request = late(true, 2);
    assert_eq!(request.asks(true).len(), 5, "two others stand in");
    assert_eq!(request.written(owners[0], round(2)), Next::Wait);
    let told = request.written(owners[1], round(2));
    assert!(matches!(told, Next::Tell(Done { acks: 2, strong: false, .. })), "{told:?}");
}

#[test]
fn a_read_returns_what_a_majority_has() {
    let mut request = request(Op::Get, QUORUM, &view(3));
    assert_eq!(request.found(1, round(1), Some(record(40)), || version(0)), Next::Wait);
    assert_eq!(
        request.found(2, round(1), None, || version(0)),
        Next::Ask,
        "one has it: a second one must have it too"
    );
    assert_eq!(writes(&request), [(2, version(40)), (3, version(40))]);
    assert!(matches!(request.written(3, round(2)), Next::Tell(Done { record: Some(_), acks: 2, .. })));
}

#[test]
fn owners_that_agree_need_no_second_round() {
    let mut request = request(Op::Get, QUORUM, &view(3));
    request.found(3, round(1), Some(record(40)), || version(0));
    assert!(matches!(request.found(1, round(1), Some(record(40)), || version(0)), Next::Tell(_)));
    assert_eq!(
        request.found(2, round(1), Some(record(30)), || version(0)),
        Next::Ask,
        "the third one is repaired"
    );
    assert_eq!(writes(&request), [(2, version(40))]);
}

#[test]
fn while_partitions_move_both_layouts_have_to_answer() {
    let view = view(3).moving([1, 4, 5].map(member).to_vec());
    let mut request = request(Op::Get, QUORUM, &view);
    for peer in [1, 2, 3] {
        assert_eq!(
            request.found(peer, round(1), None, || version(0)),
            Next::Wait,
            "one of three in the newer layout"
        );
    }
    assert!(matches!(request.found(5, round(1), None, || version(0)), Next::Tell(_)));
}

#[test]
fn what_was_not_sent_was_not_applied() {
    let mut request = request(put(), QUORUM, &view(3));
    request.found(1, round(1), None, || version(50));
    assert_eq!(request.give_up(), Some(Unmet { acks: 1, wanted: 2, why: Why::Late, maybe_applied: false }));
    request.found(2, round(1), None, || version(50));
    request.written(2, round(2));
    assert_eq!(request.give_up(), Some(Unmet { acks: 1, wanted: 2, why: Why::Late, maybe_applied: true }));
    request.written(3, round(2));
    assert_eq!(request.give_up(), None, "it was told already");
}

#[test]
fn who_asks_for_more_owners_than_there_are_is_told_at_once() {
    let ask = |count| {
        request(put(), Options { level: Level::Count(count), ..QUORUM }, &view(3)).impossible(|_| false)
    };
    assert_eq!(ask(3), None);
    assert_eq!(ask(4), Some(Unmet { acks: 3, wanted: 4, why: Why::TooFew, maybe_applied: false }));
}

#[test]
fn a_write_that_needs_one_answer_goes_out_at_once() {
    let options = Options { level: Level::Count(1), ..QUORUM };
    let mut request = request(put(), options, &view(3));
    assert_eq!(writes(&request).len(), 3);
    assert!(matches!(request.written(2, round(1)), Next::Tell(Done { acks: 1, .. })));
}

#[test]
fn others_stand_in_for_silent_owners_if_that_is_wanted() {
    let view = view(5);
    let owners = Owners::of(&view, 0);
    let strict = Options { level: Level::Count(1), ..QUORUM };
    for (options, others) in [(strict, 0), (Options { sloppy: true, ..strict }, 2)] {
        let mut request = request(put(), options, &view);
        let asked = request.asks(true).into_iter().map(|(peer, _)| peer);
        let asked: Vec<PeerId> = asked.filter(|peer| !owners.has(*peer)).collect();
        assert_eq!(asked.len(), others);
        if let Some(other) = asked.first() {
            assert!(matches!(request.written(*other, round(1)), Next::Tell(Done { acks: 0, hinted: 1, .. })));
        }
    }
}

#[test]
fn another_view_begins_the_round_again_with_the_same_version() {
    let mut request = request(put(), QUORUM, &view(3));
    request.found(1, round(1), None, || version(50));
    request.found(2, round(1), None, || version(50));
    request.written(1, round(2));
    assert!(request.restart(&view(3).moving([1, 2, 4].map(member).to_vec())));
    assert_eq!(writes(&request), [1, 2, 3, 4].map(|peer| (peer, version(50))));
    assert_eq!(request.written(2, round(2)), Next::Wait, "that was in the view before");
}

/// A ring in which this peer has the only copy.
fn single(owner: PeerId) -> View {
    View::first(1, Sizes { partitions: 1, copies: 1 }, vec![member(owner)])
}

fn direct() -> Request {
    let mut request = request(put(), QUORUM, &single(1));
    request.write_directly(request.single_owner().expect("one"), version(50), 7);
    request
}

#[test]
fn a_single_owner_gets_a_write_at_once_and_a_newer_version_if_it_refuses() {
    assert_eq!(request(put(), QUORUM, &view(3)).single_owner(), None);
    assert!(matches!(direct().asks(false)[..], [(1, Body::TryWrite(..))]));
    assert!(direct().give_up().is_some_and(|unmet| unmet.maybe_applied));
    assert!(matches!(direct().written(1, round(1)), Next::Tell(Done { acks: 1, strong: true, .. })));
    let mut refused = direct();
    assert_eq!(refused.found(1, round(1), None, || version(70)), Next::Ask);
    assert_eq!(writes(&refused), [(1, version(70))]);
}

#[test]
fn a_direct_write_without_an_answer_never_gets_another_version() {
    let mut request = direct();
    request.restart(&single(2));
    let overwritten = request.clone().found(2, round(2), Some(record(60)), || version(70));
    assert!(matches!(overwritten, Next::Fail(Unmet { maybe_applied: true, .. })));
    assert_eq!(request.found(2, round(2), Some(record(50)), || version(70)), Next::Ask);
    assert_eq!(writes(&request), [(2, version(50))]);
}
