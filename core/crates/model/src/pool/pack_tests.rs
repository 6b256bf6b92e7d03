//! What is written is read as it was, and whatever else there is does no harm.

use proptest::prelude::*;

use super::super::cron::Cron;
use super::super::job::{Failure, Kind, Outcome, Record, Spec, State, Taken, Token, Unique, While};
use super::super::member::Member;
use super::super::resident::{Inbox, Letter, Reply};
use super::super::schedule::{Rule, Schedule};
use super::super::slot::{self, Slot};
use super::super::zone::Zone;
use super::*;

fn record() -> Record {
    let unique = Unique {
        name: "n".into(),
        hold: While::Time(9),
        taken: Taken::Debounce { delay: 1, longest: u64::MAX },
    };
    let spec = Spec {
        kind: Kind { name: "mail".into(), version: 3 },
        key: Some("ann".into()),
        payload: vec![0, 1, 255],
        deadline: Some(1 << 42),
        after: ["a".into(), "b".into()].into(),
        unique: Some(unique),
        ..Spec::default()
    };
    let mut record = Record::new(1_800_000_000_000, 0, spec, false);
    record.start(1_800_000_000_001, Token { epoch: 7, start: 1 }).expect("it can start");
    let failed = Outcome::Failed { error: "no".into(), pause: None, for_good: false };
    record.finish(1_800_000_000_002, Token { epoch: 7, start: 1 }, failed, 5).expect("it runs");
    record.steps.insert("paid".into(), vec![1]);
    record
}

fn back<T: Pack + PartialEq + std::fmt::Debug>(value: &T) {
    assert_eq!(unpack::<T>(&pack(value)).as_ref(), Some(value));
}

#[test]
fn what_is_written_is_read_as_it_was() {
    let record = record();
    assert!(matches!(record.state, State::Retrying(_)) && matches!(record.history[..], [Failure { .. }]));
    back(&record);
    let mut inbox = Inbox::default();
    inbox.post("1", Letter::Notify(vec![1])).expect("there is room");
    inbox.post("2", Letter::Ask(vec![2])).expect("there is room");
    let turn = inbox.turn(true, false, 1).expect("a letter waits");
    let reply = Reply { checkpoint: Some(vec![3]), answers: Vec::new() };
    inbox.accept(turn.number, turn.last(), reply).expect("it is the next");
    inbox.post("3", Letter::Stop).expect("there is always room for it");
    back(&inbox);
    let cron: Cron = "*/5 3 L * mon-fri".parse().expect("an expression");
    for rule in [Rule::Cron(cron), Rule::Every { period: 7, from: 8 }] {
        back(&Schedule::new(0, rule, &Zone::UTC, Spec::default()));
    }
    back(&Member { beat: u64::MAX, groups: ["g".to_owned()].into(), ..Member::default() });
    for state in
        [slot::State::Free, slot::State::Owned(1), slot::State::Draining { from: u64::MAX, to: Some(2) }]
    {
        back(&Slot { epoch: 300, state });
    }
}

#[test]
fn a_waiting_job_takes_little_more_than_its_payload() {
    let kind = Kind { name: "mail".into(), version: 1 };
    let spec = Spec { kind, payload: vec![7; 100], ..Spec::default() };
    let bytes = pack(&Record::new(1_800_000_000_000, 0, spec, false)).len();
    assert!(bytes <= 115, "{bytes}");
}

proptest! {
    #[test]
    fn numbers_are_read_as_they_were(number in any::<u64>(), shift in 0_u32..64) {
        back(&(number >> shift));
    }

    #[test]
    fn torn_and_bent_records_are_nothing_or_records(at in any::<prop::sample::Index>(), bent in any::<u8>()) {
        let mut bytes = pack(&record());
        let cut = at.index(bytes.len());
        prop_assert_eq!(unpack::<Record>(&bytes[..cut]), None);
        bytes[cut] = bent;
        let _ = unpack::<Record>(&bytes);
    }
}
