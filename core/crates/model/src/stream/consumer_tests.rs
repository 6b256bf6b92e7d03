//! How a consumer hands out what it holds, one sentence a test, and the same under random steps.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;

fn consumer(max_in_flight: usize) -> Consumer {
    Consumer::new(Rules { ack_wait: 100, max_in_flight, prefetch: 10 })
}

fn seqs(consumer: &mut Consumer, now: u64) -> Vec<u64> {
    std::iter::from_fn(|| consumer.next(now, 0)).map(|handed| handed.event_ref.1).collect()
}

#[test]
fn no_more_are_out_than_allowed() {
    let mut consumer = consumer(2);
    (1..=4).for_each(|seq| consumer.taken((0, seq), 1, None));
    assert_eq!((seqs(&mut consumer, 0), consumer.in_flight(), consumer.wants()), (vec![1, 2], 2, 8));
    assert!(consumer.settled((0, 1)) && !consumer.settled((0, 1)));
    assert_eq!(seqs(&mut consumer, 0), [3]);
}

#[test]
fn an_event_that_is_not_answered_expires_unless_there_is_progress() {
    let mut consumer = consumer(9);
    (1..=2).for_each(|seq| consumer.taken((0, seq), 3, None));
    seqs(&mut consumer, 0);
    assert_eq!(consumer.deadline(), Some(100));
    assert!(consumer.progress((0, 2), 50));
    assert_eq!(consumer.expired(99), []);
    assert_eq!(consumer.expired(100), [Handed { event_ref: (0, 1), count: 3 }]);
    assert!(!consumer.progress((0, 1), 100), "its time is over");
    assert_eq!(
        (consumer.answered((0, 1), 0), consumer.answered((0, 2), 0)),
        (Answered::Again, Answered::Counts(3))
    );
    assert_eq!((consumer.deadline(), consumer.in_flight()), (None, 2));
}

#[test]
fn what_is_answered_does_not_expire_and_stays_in_flight_until_it_is_settled() {
    let mut consumer = consumer(1);
    (1..=2).for_each(|seq| consumer.taken((0, seq), 1, None));
    seqs(&mut consumer, 0);
    assert_eq!(consumer.answered((0, 1), 0), Answered::Counts(1));
    assert_eq!(
        (consumer.answered((0, 1), 0), consumer.answered((0, 2), 0)),
        (Answered::Again, Answered::TooLate)
    );
    assert_eq!((consumer.expired(1_000), seqs(&mut consumer, 1_000)), (vec![], vec![]));
    assert!(consumer.settled((0, 1)));
    assert_eq!(seqs(&mut consumer, 1_000), [2]);
}

#[test]
fn a_batch_lives_as_long_as_the_program_works_through_it() {
    let mut consumer = consumer(9);
    (1..=3).for_each(|seq| consumer.taken((0, seq), 1, None));
    while consumer.next(0, 7).is_some() {}
    assert_eq!(consumer.answered((0, 1), 90), Answered::Counts(1));
    assert!(consumer.settled((0, 1)));
    assert_eq!(consumer.expired(150), [], "it was at work on it at 90");
    assert_eq!(consumer.answered((0, 2), 180), Answered::Counts(1));
    assert_eq!(consumer.expired(279), []);
    assert_eq!(consumer.expired(280).len(), 1, "it has stopped");
}

#[test]
fn it_takes_ahead_what_the_program_gets_to() {
    let mut consumer = consumer(9);
    assert_eq!(consumer.wants(), 10);
    consumer.slow_down();
    assert_eq!(consumer.wants(), 0);
    let mut wanted = Vec::new();
    for seq in 1..=5 {
        assert!(consumer.wait() && !consumer.wait());
        wanted.push(consumer.wants());
        (0..2).for_each(|_| consumer.waited());
        consumer.taken((0, seq), 1, None);
        while consumer.next(0, 0).is_some() {}
    }
    assert_eq!(wanted, [1, 2, 4, 8, 10], "the double each time that there was too little");
}

#[test]
fn who_wants_nothing_ahead_takes_one_event_when_it_is_asked_for() {
    let mut consumer = Consumer::new(Rules { ack_wait: 100, max_in_flight: 9, prefetch: 0 });
    assert_eq!((consumer.wants(), consumer.wait(), consumer.wants()), (0, true, 1));
    consumer.taken((0, 1), 1, None);
    assert!(consumer.next(0, 0).is_some());
    consumer.waited();
    assert_eq!(consumer.wants(), 0);
}

#[test]
fn what_goes_to_others_while_the_program_waits_is_taken_again() {
    let mut consumer = consumer(1);
    consumer.taken((0, 1), 1, None);
    assert!(!consumer.wait(), "one lies ready, though it may not go out yet");
    consumer.settled((0, 1));
    consumer.slow_down();
    assert_eq!((consumer.wants(), consumer.emptied().wants()), (1, 10));
    consumer.taken((0, 1), 1, None);
    assert!(consumer.next(0, 0).is_some());
    assert_eq!(consumer.wants(), 0, "no more may be in flight");
    consumer.settled((0, 1));
    assert_eq!(consumer.wants(), 1);
}

#[test]
fn progress_postpones_the_end() {
    let mut consumer = consumer(9);
    consumer.taken((0, 2), 3, None);
    seqs(&mut consumer, 0);
    assert!(consumer.progress((0, 2), 50));
    assert_eq!(consumer.expired(150), [Handed { event_ref: (0, 2), count: 3 }]);
    assert_eq!(consumer.deadline(), None);
}

#[test]
fn events_of_a_key_go_one_after_the_other() {
    let mut consumer = consumer(9);
    for (seq, key) in [(1, 7), (2, 8), (3, 7), (4, 7)] {
        consumer.taken((0, seq), 1, Some(key));
    }
    assert_eq!(seqs(&mut consumer, 0), [1, 2]);
    consumer.settled((0, 2));
    assert_eq!(seqs(&mut consumer, 0), [0_u64; 0]);
    consumer.returned((0, 1), Some(7));
    assert_eq!(seqs(&mut consumer, 0), [0_u64; 0], "the first is to come again before the next");
    consumer.taken((0, 1), 2, Some(7));
    assert_eq!(seqs(&mut consumer, 0), [1]);
    consumer.settled((0, 1));
    assert_eq!(seqs(&mut consumer, 0), [3]);
}

#[test]
fn a_partition_that_is_given_up_hands_out_nothing_more_once_its_running_events_are_settled() {
    let mut consumer = consumer(9);
    (0..=2).for_each(|seq| consumer.taken((3, seq), 1, Some(seq)));
    consumer.next(0, 0);
    consumer.drain(3);
    assert_eq!(consumer.next(0, 0).map(|handed| handed.event_ref), Some((3, 1)));
    consumer.settled((3, 0));
    consumer.drain(3);
    assert_eq!((consumer.next(0, 0), consumer.is_busy(3), consumer.is_busy(4)), (None, true, false));
    assert_eq!(consumer.unread(3).collect::<Vec<_>>(), [2]);
    consumer.keep(3);
    assert_eq!(consumer.next(0, 0).map(|handed| handed.event_ref), Some((3, 2)), "it is kept after all");
    consumer.drop_partition(3);
    assert!(!consumer.is_busy(3) && consumer.deadline().is_none());
}

#[test]
fn the_last_pause_is_for_all_that_follow() {
    assert_eq!([1, 2, 3, 9].map(|count| pause(&[10, 50], count)), [10, 50, 50, 50]);
    assert_eq!(pause(&[], 1), 0);
}

proptest! {
    #[test]
    fn of_a_key_the_oldest_unsettled_goes_first(steps in prop::collection::vec((0_u8..5, any::<u64>()), 0..150)) {
        let mut consumer = consumer(4);
        let (mut taken, mut unsettled, mut out) = (0, BTreeMap::new(), BTreeMap::new());
        for (now, (step, pick)) in (0..).step_by(9).zip(steps) {
            let chosen = out.keys().nth(pick as usize % out.len().max(1)).copied();
            match (step, chosen) {
                (0, _) => {
                    taken += 1;
                    unsettled.insert(taken, pick % 3);
                    consumer.taken((0, taken), 1, Some(pick % 3));
                }
                (1, _) => {
                    if let Some(handed) = consumer.next(now, 0) {
                        let seq = handed.event_ref.1;
                        let older = unsettled.range(..seq).any(|(_, key)| *key == unsettled[&seq]);
                        prop_assert!(!older && !out.contains_key(&seq), "{} goes too early", seq);
                        out.insert(seq, now + 100);
                    }
                }
                (2, Some(seq)) => {
                    prop_assert!(consumer.settled((0, seq)));
                    out.remove(&seq);
                    unsettled.remove(&seq);
                }
                (3, Some(seq)) => {
                    out.remove(&seq);
                    consumer.returned((0, seq), Some(unsettled[&seq]));
                    consumer.taken((0, seq), 2, Some(unsettled[&seq]));
                }
                _ => for handed in consumer.expired(now) {
                    let seq = handed.event_ref.1;
                    prop_assert!(out.remove(&seq).is_some_and(|deadline| deadline <= now));
                    consumer.returned((0, seq), Some(unsettled[&seq]));
                    consumer.taken((0, seq), 2, Some(unsettled[&seq]));
                },
            }
            prop_assert_eq!(consumer.in_flight(), out.len());
            prop_assert!(out.len() <= 4);
        }
    }
}

#[test]
fn a_failed_event_waits_longer_each_time_unless_its_group_says_otherwise() {
    let counts = [0, 1, 2, 3, 9, 10, 11, u32::MAX];
    assert_eq!(
        counts.map(|count| pause_after_failure(&[], count)),
        [100, 100, 200, 400, 25_600, 30_000, 30_000, 30_000]
    );
    assert_eq!(counts.map(|count| pause_after_failure(&[0], count)), [0; 8]);
    assert_eq!([1, 2, 3].map(|count| pause_after_failure(&[7, 9], count)), [7, 9, 9]);
}
