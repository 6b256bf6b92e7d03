//! The bytes of a pool's records in format 2. Servers hold such bytes: another layout is another format.

use std::fmt::Write;

use super::super::job::{
    Batch, Cause, Failure, Kind, Kinds, Metered, Moves, Record, Spec, State, Taken, Token, Unique, While,
    Work,
};
use super::super::limit::{Limit, Rate};
use super::super::member::Member;
use super::super::resident::{Inbox, Letter, Reply};
use super::super::retry::{Retry, UsedUp};
use super::super::schedule::{CatchUp, Overlap, Rule, Schedule};
use super::super::slot::{self, Slot};
use super::super::store::Store;
use super::*;

/// No two fields have the same value, so that a swap shows.
fn spec() -> Spec {
    Spec {
        kind: Kind { name: "kind".into(), version: 2 },
        work: Work::Resident,
        key: Some("key".into()),
        at_once: 3,
        tenant: "tenant".into(),
        payload: b"payload".into(),
        priority: 4,
        due: 1_800_000_000_005,
        deadline: Some(6),
        time_limit: Some(7),
        retry: Retry { limit: 8, first: 9, longest: 10, crashes: 11, used_up: UsedUp::Park },
        moves: Moves::Never,
        after: ["after".into()].into(),
        unique: Some(Unique {
            name: "unique".into(),
            hold: While::Time(12),
            taken: Taken::Debounce { delay: 13, longest: 14 },
        }),
        batch: Some(Batch::End("batch".into(), 15)),
        metered: Metered { pool: true, key: false },
    }
}

fn record() -> Record {
    Record {
        spec: spec(),
        seq: 0,
        asked: 16,
        state: State::Running(Token { epoch: 17, start: 18 }, 19),
        starts: 20,
        failures: 21,
        crashes: 22,
        unwanted: true,
        reported: 23,
        history: vec![Failure { at: 24, start: 25, error: "error".into() }],
        joined: vec!["joined".into()],
        result: b"result".into(),
        progress: b"progress".into(),
        steps: [("step".to_owned(), b"kept".into())].into(),
    }
}

fn schedule(rule: Rule) -> Schedule {
    Schedule {
        rule,
        zone: "zone".into(),
        job: Spec::default(),
        catch_up: CatchUp::All,
        late: 30,
        overlap: Overlap::Cancel,
        paused: true,
        version: 31,
        next: Some(32),
        shown: 33,
        last: Some("last".into()),
        missed: 34,
    }
}

fn inbox() -> Inbox {
    let mut inbox = Inbox::default();
    inbox.post("1", Letter::Notify(b"first".into())).expect("there is room");
    let turn = inbox.turn(true, false, 1).expect("a letter waits");
    let reply = Reply { checkpoint: Some(b"state".into()), answers: Vec::new() };
    inbox.accept(turn.number, turn.last(), reply).expect("it is the next");
    for (id, letter) in
        [("2", Letter::Notify(b"tell".into())), ("3", Letter::Ask(b"ask".into())), ("4", Letter::Stop)]
    {
        inbox.post(id, letter).expect("there is room");
    }
    inbox
}

/// The cells of a board, and the cell of a unique name.
fn store_cells() -> Vec<(String, Vec<u8>)> {
    let mut store = Store::copy();
    store.found(4, 5_000, "json").expect("it is new");
    store.open(4, "default").expect("there is room");
    store.assign("tenant", "large").expect("there is room");
    let kinds = Kinds([("kind".to_owned(), (40, 41))].into());
    store
        .members
        .join(42, Member { beat: 43, weight: 44, groups: ["large".into()].into(), kinds, leaving: true });
    store.table.put(1, Slot { epoch: 45, state: slot::State::Owned(42) });
    store.table.put(2, Slot { epoch: 46, state: slot::State::Draining { from: 42, to: Some(47) } });
    let rate = Some(Rate { count: 50, per: 51_000, burst: 52 });
    let limit = Limit { running: Some(53), rate, waiting: Some(54), paused: true, weight: 55 };
    store.hold(0);
    let unique = Some(Unique { name: "name".into(), hold: While::Time(56), taken: Taken::Refuse });
    store.add(1, 0, "id", Spec { unique, ..Spec::default() }).expect("it is new");
    let name = store.cell(0, "ntask/name").expect("the task has the name");
    store.board().into_iter().chain([("limit".into(), limit.to_cell()), ("name".into(), name)]).collect()
}

/// Packs the values one after the other, and checks that each is read as it was.
fn packed<T: Pack + PartialEq + std::fmt::Debug>(values: &[T]) -> Vec<u8> {
    values.iter().for_each(|value| assert_eq!(unpack::<T>(&pack(value)).as_ref(), Some(value)));
    values.iter().flat_map(pack).collect()
}

#[test]
fn records_have_the_bytes_of_format_2() {
    use State::{Awaiting, Blocked, Cancelled, Dead, Delayed, Done, Parked, Queued, Retrying};
    let cron = "*/5 3 L * mon-fri".parse().expect("an expression");
    let dead = [Cause::Failed, Cause::Crashed, Cause::Deadline].map(|cause| Dead(7, cause));
    let records = [
        ("task", packed(&[record()])),
        (
            "states",
            packed(&[
                Blocked,
                Delayed(1),
                Queued,
                Awaiting(2, 3),
                Retrying(4),
                Parked,
                Done(5),
                Cancelled(6),
            ]),
        ),
        ("dead", packed(&dead)),
        ("moves", packed(&[Moves::Always, Moves::Idle])),
        (
            "unique",
            [packed(&[While::Queued, While::Open]), packed(&[Taken::Refuse, Taken::Replace])].concat(),
        ),
        ("batch", packed(&[Batch::Part("batch".into())])),
        ("schedules", packed(&[Rule::Cron(cron), Rule::Every { period: 35, from: 36 }].map(schedule))),
        ("catch_up", packed(&[CatchUp::Skip, CatchUp::Once])),
        ("overlap", packed(&[Overlap::Skip, Overlap::Queue, Overlap::Allow])),
        ("inbox", packed(&[inbox()])),
    ];
    let mut text = String::new();
    for (name, bytes) in
        records.map(|(name, bytes)| (name.to_owned(), bytes)).into_iter().chain(store_cells())
    {
        writeln!(text, "{name} {}", bytes.escape_ascii()).expect("a string takes any text");
    }
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/formats/pool-records-2.txt");
    assert!(
        text == std::fs::read_to_string(file).unwrap_or_default(),
        "{file} has other bytes than:\n{text}"
    );
}

/// A field with its default value is not stored. So another default would change the tasks that wait.
#[test]
fn the_fields_that_are_left_out_have_the_defaults_of_format_2() {
    let Record { spec, state, .. } = unpack(&[0]).expect("a record without fields");
    assert_eq!((state, spec.work, spec.moves), (State::Queued, Work::Task, Moves::Always));
    assert_eq!((spec.at_once, spec.priority, spec.deadline, spec.time_limit), (1, 0, None, None));
    assert_eq!(
        spec.retry,
        Retry { limit: 5, first: 1_000, longest: 300_000, crashes: 5, used_up: UsedUp::DeadLetter }
    );
}
