//! The causes of a group, for each thing that its consumers can do.

use super::super::group::{Edit, Request, Settling, Taking};
use super::*;
use crate::handler::lease::LEASE;

const NOW: u64 = 100_000;

fn causes(group: &Group, last: u64, now: u64) -> Vec<Why> {
    let settings = &Settings::default();
    let lineage = &Lineage::default();
    GroupSnapshot { group, settings, lineage, first: 1, last: EventId { generation: 7, seq: last }, now }
        .causes()
}

fn take(group: &mut Group, last: u64) {
    let taking = Taking { to: last, fresh: vec![(1, last)], ..Taking::at(0, 0) };
    group.apply(1, &Request::Take(vec![taking]), 0);
}

/// One consumer that has held the first 100 of 1,000 events for a long time.
fn causes_with(activity: Activity) -> Vec<Why> {
    let mut group = Group::new(0, None);
    group.apply(1, &Request::Join { beat: NOW }, 0);
    take(&mut group, 100);
    group.apply(1, &Request::Report(Activity { oldest: 1, unstarted: 99, ..activity }), 0);
    causes(&group, 1_000, NOW)
}

#[test]
fn the_cause_follows_the_incarnation_of_an_event() {
    let cause = |group: &Group, now| causes(group, 1, now).first().map(|why| why.cause);
    let mut group = Group::new(0, None);
    assert_eq!(cause(&group, 0), Some(WaitCause::NoWorker));
    group.apply(1, &Request::Join { beat: 0 }, 0);
    group.apply(2, &Request::Join { beat: LEASE }, 0);
    assert_eq!(cause(&group, 0), Some(WaitCause::Busy));
    take(&mut group, 1);
    assert_eq!(
        [0, LEASE, 2 * LEASE].map(|now| cause(&group, now)),
        [WaitCause::Running, WaitCause::WorkerLost, WaitCause::NoWorker].map(Some)
    );
    let parts = vec![Settling { back: vec![(1, 50)], ..Settling::default() }];
    group.apply(1, &Request::Settle { parts, is_atomic: false }, 0);
    assert_eq!([49, 50].map(|now| cause(&group, now)), [WaitCause::Backoff, WaitCause::Busy].map(Some));
    assert!(group.edit(&Edit::Skip(1), 1, 1));
    assert_eq!(cause(&group, 0), None);
    group.edit(&Edit::Pause(true), 1, 1);
    assert_eq!(cause(&group, 0), Some(WaitCause::Paused));
}

#[test]
fn a_slow_group_needs_consumers_and_only_a_hung_event_may_be_skipped() {
    let slow =
        causes_with(Activity { silent_since: NOW - 100, longest: 250, pace: 600, ..Activity::default() });
    assert_eq!((slow[0].cause, slow[0].count), (WaitCause::Busy, Some(999)));
    assert!(slow[0].reason.ends_with("600 a minute, and so need 99 s"), "{slow:?}");
    assert!(slow.iter().all(|why| !why.remedy.contains("skip")), "{slow:?}");

    let hung = causes_with(Activity { silent_since: NOW - 60_000, longest: 250, ..Activity::default() });
    assert_eq!(hung.iter().map(|why| why.cause).collect::<Vec<_>>(), [WaitCause::Hung]);
    assert!(hung[0].remedy.ends_with("to drop the event, skip it"));

    let long = causes_with(Activity { silent_since: NOW - 60_000, longest: 64_000, ..Activity::default() });
    assert_eq!(long[0].cause, WaitCause::Busy);
    let stuck = causes_with(Activity { blocked_since: NOW - 9_000, ..Activity::default() });
    assert_eq!((stuck.len(), stuck[0].cause), (1, WaitCause::WorkerStuck));
}

#[test]
fn the_error_of_an_outage_is_named_also_without_consumers() {
    let mut group = Group::new(0, None);
    group.apply(1, &Request::Join { beat: 0 }, 0);
    take(&mut group, 300);
    let errors = (1..=300).map(|seq| (seq, if seq == 1 { "odd" } else { "the bank is down" }.to_owned()));
    let back = (1..=300).map(|seq| (seq, 0)).collect();
    let parts = vec![Settling { back, errors: errors.collect(), ..Settling::default() }];
    group.apply(1, &Request::Settle { parts, is_atomic: false }, 0);
    for now in [0, NOW] {
        let why = causes(&group, 300, now).pop().unwrap();
        assert_eq!((why.cause, why.count), (WaitCause::Backoff, Some(300)));
        assert!(why.reason.ends_with("odd; the commonest error is: the bank is down"), "{why:?}");
    }
}
