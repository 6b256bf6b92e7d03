//! What publishing means, one sentence a test.

use ponos_model::stream::group::Edit;
use ponos_model::stream::log::{DEDUP_WINDOW, Fate, Item, Publish, Refusal, Retention, Verdict, WhenBehind};
use ponos_model::stream::record::{Batch, EventId, Record};
use ponos_model::stream::settings::Start;

use super::testing::{Machine, item, object, request};
use super::{Answer, Command, GroupCommand, Joining, StreamCommand, log};
use crate::calls::Tail;
use crate::object::Kind;

impl Machine {
    fn change<T: TryFrom<Answer, Error = ponos_model::error::Error>>(
        &mut self,
        command: StreamCommand,
        now: u64,
    ) -> T {
        self.moment.now = now;
        self.apply(&Command::Stream(object(Kind::Stream), command))
    }

    fn publish(&mut self, request: &Publish, keep: &Retention, now: u64) -> Verdict {
        self.change(StreamCommand::Publish(request.clone(), *keep), now)
    }

    /// Has a group settle everything up to an event, and nothing behind it.
    fn settle(&mut self, last: u64) {
        let group = |command| Command::Group(object(Kind::Stream), "g".into(), command);
        let join = GroupCommand::Join {
            consumer: 1,
            settings: Box::default(),
            start: Start::First,
            has_lease: true,
        };
        self.apply::<Joining>(&group(join));
        assert_eq!(self.apply::<Option<bool>>(&group(GroupCommand::Edit(0, Edit::Seek(last)))), Some(true));
    }

    fn tail(&self) -> Option<Tail> {
        self.read(|tx| log::tail(tx, &object(Kind::Stream))).map(|(tail, _)| tail)
    }

    /// The numbers of the first and the last event.
    fn span(&self) -> (u64, u64) {
        self.tail().map(|tail| (tail.first, tail.last.seq)).unwrap()
    }

    fn events(&self, from: u64) -> Vec<Batch> {
        self.read(|tx| log::read(tx, &object(Kind::Stream), from, 10))
    }

    fn since(&self, at: u64) -> u64 {
        self.read(|tx| log::since(tx, &object(Kind::Stream), at))
    }
}

fn done(generation: u64, fates: &[Fate]) -> Verdict {
    Verdict::Done { generation, fates: fates.to_vec() }
}

fn keep(max_len: u64, when_behind: WhenBehind) -> Retention {
    Retention { max_len, when_behind, ..Retention::default() }
}

fn plain(log: &mut Machine, request: &Publish, now: u64) -> Verdict {
    log.publish(request, &Retention::default(), now)
}

#[test]
fn events_are_numbered_from_one_without_holes() {
    let mut log = Machine::new();
    assert_eq!(
        plain(&mut log, &request([1, 2]), 1_000),
        done(1_000, &[Fate::Appended(1), Fate::Appended(2)])
    );
    assert_eq!(plain(&mut log, &request([3]), 1_001), done(1_000, &[Fate::Appended(3)]));
    let batches = log.events(2);
    assert_eq!(
        batches.iter().map(|batch| (batch.first, batch.at, batch.last())).collect::<Vec<_>>(),
        [(2, 1_000, 2), (3, 1_001, 3)]
    );
    assert_eq!((log.since(1_001), log.since(9_999)), (3, 4));
}

#[test]
fn a_condition_that_does_not_hold_refuses_the_whole_request() {
    let mut log = Machine::new();
    let missing = Publish { if_exists: true, ..request([1]) };
    assert_eq!(plain(&mut log, &missing, 1), Verdict::Refused(Refusal::Missing));
    let expects = |last| Publish { expect_last: Some(last), ..request([1, 2]) };
    assert_eq!(plain(&mut log, &expects(1), 1), Verdict::Refused(Refusal::LastDiffers));
    assert_eq!(log.tail(), None);
    plain(&mut log, &expects(0), 1);
    assert_eq!(plain(&mut log, &expects(1), 1), Verdict::Refused(Refusal::LastDiffers));
    assert_eq!(log.span(), (1, 2));
}

#[test]
fn an_id_that_was_seen_is_not_appended_again() {
    let mut log = Machine::new();
    let with_id =
        |seq| Publish { items: [Item { dedup: "order-7".into(), ..item(seq) }].into(), ..Publish::default() };
    plain(&mut log, &with_id(1), 1);
    assert_eq!(plain(&mut log, &with_id(2), 2), done(1, &[Fate::Duplicate(1)]));
    assert_eq!(
        plain(&mut log, &with_id(3), DEDUP_WINDOW + 1),
        done(1, &[Fate::Duplicate(1)]),
        "within two windows"
    );
    assert_eq!(plain(&mut log, &with_id(4), 4 * DEDUP_WINDOW), done(1, &[Fate::Appended(2)]), "forgotten");
}

#[test]
fn a_request_that_was_done_before_is_not_done_twice() {
    let mut log = Machine::new();
    let first = plain(&mut log, &request([1, 2]), 5);
    let again = |after| Publish { retry_after: Some(after), ..request([1, 2]) };
    assert_eq!(plain(&mut log, &again(EventId::default()), 6), first, "it had made the stream");
    plain(&mut log, &request([3]), 7);
    assert_eq!(plain(&mut log, &again(EventId { generation: 5, seq: 0 }), 8), first);
    let new = Publish { retry_after: Some(EventId { generation: 5, seq: 3 }), ..request([4]) };
    assert_eq!(plain(&mut log, &new, 9), done(5, &[Fate::Appended(4)]));
    let other = Publish { retry_after: Some(EventId { generation: 4, seq: 3 }), ..request([5]) };
    assert_eq!(plain(&mut log, &other, 9), Verdict::Refused(Refusal::Unknown), "another life of the stream");
    log.publish(&request([6]), &keep(2, WhenBehind::Skip), 10);
    let trimmed = Publish { retry_after: Some(EventId { generation: 5, seq: 0 }), ..request([9]) };
    assert_eq!(
        plain(&mut log, &trimmed, 11),
        Verdict::Refused(Refusal::Unknown),
        "the log does not reach back"
    );
}

#[test]
fn a_log_keeps_as_much_as_it_is_told() {
    let mut log = Machine::new();
    for now in 1..=10 {
        log.publish(&request([now]), &keep(4, WhenBehind::Keep), now);
    }
    assert_eq!(log.span(), (7, 10));
    let size = item(1).record.packed().len() as u64;
    let bytes = Retention { max_bytes: 2 * size, ..Retention::default() };
    log.publish(&request([11]), &bytes, 11);
    assert_eq!((log.span().0, log.tail().unwrap().bytes), (10, 2 * size));
    log.publish(&request([12]), &Retention { max_age: 5, ..Retention::default() }, 16);
    assert_eq!(log.span().0, 11);
}

#[test]
fn what_a_group_has_not_settled_is_kept_skipped_or_refused() {
    for (when, fits, first) in
        [(WhenBehind::Keep, 8, 1), (WhenBehind::Reject, 2, 1), (WhenBehind::Skip, 20, 19)]
    {
        let mut log = Machine::new();
        log.settle(0);
        let mut accepted = 0;
        for now in 1..=20 {
            let verdict = log.publish(&request([now]), &keep(2, when), now);
            accepted += u64::from(verdict != Verdict::Refused(Refusal::Full));
        }
        assert_eq!((accepted, log.span().0), (fits, first), "{when:?}");
        log.settle(log.span().1);
        assert!(matches!(log.publish(&request([21]), &keep(2, when), 21), Verdict::Done { .. }), "{when:?}");
        assert_eq!(log.span().1 + 1 - log.span().0, 2, "{when:?}: what is settled makes room");
    }
}

#[test]
fn a_delayed_event_is_appended_when_it_is_due() {
    let mut log = Machine::new();
    let late = |seq, delay, dedup: &str| Item { delay, dedup: dedup.into(), ..item(seq) };
    let batch = Publish { items: [late(1, 50, "a"), item(2), late(3, 20, "")].into(), ..Publish::default() };
    assert_eq!(plain(&mut log, &batch, 1), done(1, &[Fate::Delayed, Fate::Appended(1), Fate::Delayed]));
    assert_eq!(log.tail().unwrap().due, Some(21));
    let same = Publish { items: [late(4, 0, "a")].into(), ..Publish::default() };
    assert_eq!(
        plain(&mut log, &same, 2),
        done(1, &[Fate::Duplicate(0)]),
        "it is known before it is in the log"
    );
    for (now, last) in [(20, 1), (60, 3)] {
        log.change::<()>(StreamCommand::Release(Retention::default()), now);
        assert_eq!(log.span(), (1, last));
    }
    let order: Vec<u64> =
        log.events(1).iter().flat_map(|batch| &batch.records).map(|it| it.id().seq).collect();
    assert_eq!(order, [2, 3, 1]);
    assert_eq!(plain(&mut log, &same, 61), done(1, &[Fate::Duplicate(3)]));
}

#[test]
fn what_was_removed_leaves_its_number() {
    let mut log = Machine::new();
    plain(&mut log, &request([1, 2, 3]), 1);
    let mut remove = |seq| log.change::<bool>(StreamCommand::Remove(EventId { generation: 1, seq }), 1);
    assert!(remove(2) && !remove(2) && !remove(4));
    let records: Vec<bool> = log.events(1)[0].records.iter().map(Record::is_removed).collect();
    assert_eq!(records, [false, true, false]);
}

#[test]
fn a_new_incarnation_has_a_higher_generation_even_if_the_clock_goes_back() {
    let mut log = Machine::new();
    assert!(!log.change::<bool>(StreamCommand::Destroy, 100));
    plain(&mut log, &request([1]), 100);
    assert!(log.change::<bool>(StreamCommand::Destroy, 100));
    assert_eq!(log.tail(), None);
    assert_eq!(plain(&mut log, &request([2]), 50), done(101, &[Fate::Appended(1)]));
}

#[test]
fn a_group_that_goes_back_keeps_its_events_again() {
    let mut log = Machine::new();
    let keep = keep(3, WhenBehind::Keep);
    log.publish(&request(1..=3), &keep, 1);
    log.settle(3);
    log.publish(&request([4]), &keep, 1);
    log.settle(1);
    log.publish(&request([5]), &keep, 1);
    assert_eq!(log.span(), (2, 5));
}

#[test]
fn a_batch_is_trimmed_and_read_event_by_event() {
    let mut log = Machine::new();
    log.publish(&request(1..=3_000), &keep(1_999, WhenBehind::Skip), 1);
    assert_eq!(log.tail().unwrap().bytes, 1_999 * item(1).record.packed().len() as u64);
    for (from, first) in [(1, 1_002), (2_500, 2_500)] {
        let front = &log.events(from)[0];
        assert_eq!((front.first, front.records[0].id().seq), (first, first));
    }
}

#[test]
fn a_store_that_may_have_lost_events_begins_a_generation() {
    let mut log = Machine::new();
    plain(&mut log, &request([1, 2]), 5);
    log.moment.run += 1;
    assert_eq!(plain(&mut log, &request([3]), 9), done(9, &[Fate::Appended(3)]));
    let lineage = log.read(|tx| log::lineage(tx, &object(Kind::Stream)));
    let lost = EventId { generation: 5, seq: 3 };
    assert_eq!(lineage.common(lost), Some(EventId { seq: 2, ..lost }));
}

#[test]
fn the_rows_of_a_stream_stay_bounded_and_end_with_it() {
    let mut log = Machine::new();
    let mut sizes = Vec::new();
    for seq in 1..=3_000 {
        let now = seq * DEDUP_WINDOW / 100;
        let items = [Item { dedup: seq.to_string().into(), ..item(seq) }].into();
        log.publish(&Publish { items, ..Publish::default() }, &keep(10, WhenBehind::Keep), now);
        log.change::<bool>(StreamCommand::Remove(log.tail().unwrap().last), now);
        if seq % 1_000 == 0 {
            sizes.push(log.rows_after_sweep());
        }
    }
    assert_eq!(sizes, [sizes[0]; 3]);
    log.change::<bool>(StreamCommand::Destroy, u64::MAX >> 20);
    assert_eq!(log.rows_after_sweep(), 1, "only the counters are left");
}
