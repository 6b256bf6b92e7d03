//! The migration reads the bytes that format 2 has. `tests/system/stored_data` migrates whole pools that the release has written.

use super::super::command::{Command, Open};
use super::super::machine::apply;
use super::super::records::{Cause, Hold, Routing, State};
use super::super::task::{Message, Moves, Options};
use super::super::traffic::Traffic;
use super::*;
use crate::pool::produce::schedule::{CatchUp, Overlap, Rule};

/// A record as the release 2aa90445 has written it. No two of its fields have the same value.
fn saved(name: &str) -> Vec<u8> {
    let lines = include_str!("../../../../../tests/records/formats/pool-records-2.txt").lines();
    let line = lines
        .filter_map(|line| line.split_once(' '))
        .find(|(front, _)| *front == name)
        .expect("it is saved")
        .1;
    let (mut bytes, mut rest) = (Vec::new(), line.as_bytes());
    loop {
        let (byte, length) = match rest {
            [] => return bytes,
            [b'\\', b'x', ..] => (u8::from_str_radix(&keys::text(&rest[2..4]), 16).expect("two digits"), 4),
            [b'\\', b't', ..] => (b'\t', 2),
            [b'\\', b'n', ..] => (b'\n', 2),
            [b'\\', b'r', ..] => (b'\r', 2),
            [b'\\', byte, ..] => (*byte, 2),
            [byte, ..] => (*byte, 1),
        };
        bytes.push(byte);
        rest = &rest[length..];
    }
}

fn cells<const N: usize>(cells: [(&str, Vec<u8>); N]) -> Cells {
    cells.into_iter().map(|(name, cell)| (name.to_owned(), cell.into())).collect()
}

/// Migrates a pool whose slot 5 has these cells: it is the second slot of the second group.
fn migrate(slot: &Cells) -> (Traffic, Migration) {
    let board = cells([("g", saved("g")), ("t", saved("t")), ("ltenant/tenant", saved("limit"))]);
    let mut migration = Migration::new(&board, Cells::new(), Settings::default()).expect("it is readable");
    let imports = [migration.board(&board), migration.slot(5, slot), migration.finish()].concat();
    let (mut pool, open) =
        (Traffic::new(0), Command::Open(Open { migrating: true, settings: migration.settings.clone() }));
    // Each import comes twice, as when two clients migrate at once.
    let imports = imports.iter().chain(&imports).cloned().map(Command::Import);
    let commands: Vec<_> = [open].into_iter().chain(imports).chain([Command::Migrated(())]).collect();
    apply(&mut pool.store, 1, &commands.iter().collect::<Vec<_>>());
    (pool, migration)
}

fn job(record: &[u8]) -> Vec<u8> {
    [&[0; 8], record].concat()
}

fn value(pool: &Traffic, table: Table, key: &[u8]) -> Bytes {
    pool.store.tables[table as usize].get(key).cloned().unwrap_or_default()
}

#[test]
fn a_resident_keeps_every_field_its_state_and_its_messages() {
    let (pool, migration) = migrate(&cells([("jid", job(&saved("task"))), ("iid", saved("inbox"))]));
    assert_eq!(migration.settings, Settings { slots: 4, lease: 5_000, codec: "json".into() });
    let task = pool.task("5.id".into()).expect("it keeps its id");
    let (spec, head) = (&task.spec, &task.head);
    assert_eq!([&spec.kind, &spec.tenant, &spec.key, &head.group], ["kind", "tenant", "key", "large"]);
    assert_eq!((spec.version, spec.at_once, spec.priority, spec.crashes, spec.parks), (2, 3, 4, 11, true));
    assert_eq!(
        (spec.routing, spec.hold, head.state, head.worker),
        (Routing::Resident, Hold::None, State::Running, OLD_WORKERS)
    );
    assert_eq!(
        (head.deadline, head.at, head.starts, head.failures, head.crashes, head.cancelled),
        (6, 19, 20, 21, 22, true)
    );
    let (options, payload) =
        Options::of_body(&value(&pool, Table::Records, &keys::body("5.id"))).expect("a body");
    let (after, moves) = (vec!["5.after".into()], Moves::Never);
    let wanted = Options {
        retries: Some(8),
        backoff: Some((9, 10)),
        time_limit: Some(7),
        moves,
        after,
        batch: 15,
        ..Options::default()
    };
    assert_eq!((options, payload), (wanted, "payload".into()));
    let part = |name: &[u8]| value(&pool, Table::Records, &keys::parts(&task).then(name));
    assert_eq!([b"e".as_slice(), b"g", b"tsstep", b"tk"].map(part), ["error", "progress", "kept", "state"]);
    let messages =
        [0, 1].map(|at| Message::decode(part(&b"tm".to_vec().number(at))).map(|it| (it.asks, it.payload)));
    assert_eq!(messages, [Some((false, "tell".into())), Some((true, "ask".into()))]);
    assert!(
        super::super::records::Inbox::decode(part(b"tx"))
            .is_some_and(|inbox| inbox.stopping && inbox.next == 2)
    );
}

#[test]
fn each_state_has_its_match() {
    let states = [saved("states"), saved("dead")].concat();
    let mut rest = &states[..];
    let mut found = Vec::new();
    while let Some(state) = super::super::pack::Pack::unpack(&mut rest) {
        let record = super::super::pack::pack(&records::Job { state, ..records::Job::default() });
        let head = migrate(&cells([("jid", job(&record))])).0.task("5.id".into()).expect("it is there").head;
        found.push((head.state, head.cause));
    }
    // A task that is blocked by nothing is ready.
    let states = [
        State::Ready,
        State::Delayed,
        State::Ready,
        State::Open,
        State::Retrying,
        State::Parked,
        State::Done,
        State::Cancelled,
    ];
    let dead = [Cause::Failed, Cause::Crashed, Cause::Expired].map(|cause| (State::Dead, cause));
    assert_eq!(found, [&states.map(|state| (state, Cause::Failed))[..], &dead].concat());
}

#[test]
fn schedules_limits_and_assignments_are_kept() {
    let both = saved("schedules");
    let mut every = &both[..];
    <records::Schedule as super::super::pack::Pack>::unpack(&mut every).expect("the first");
    let (pool, _) =
        migrate(&cells([("scron", both[..both.len() - every.len()].to_vec()), ("severy", every.to_vec())]));
    let cron = Rule::Cron("*/5 3 L * mon-fri".parse().expect("an expression"));
    for (name, rule) in [("cron", cron), ("every", Rule::Every { period: 35, from: 36 })] {
        let record: Record = pool.record(&keys::of_tenant(keys::SCHEDULES, name, "")).expect("it is there");
        let new = Schedule::decode(name, &record).expect("it is readable");
        assert_eq!(
            (new.rule, &*new.zone, new.catch_up, new.overlap, new.paused),
            (rule, "zone", CatchUp::All, Overlap::Cancel, true)
        );
        assert_eq!(
            (record.version, new.next, new.shown, &*record.last, record.missed),
            (31, Some(32), 33, "5.last", 34)
        );
    }
    let rate = Some(crate::pool::control::limit::Rate { count: 50, per: 51_000, burst: 52 });
    let limit = Limit { running: Some(53), rate, waiting: Some(54), paused: true, weight: 55 };
    assert_eq!(value(&pool, Table::Limits, &keys::tenant_limit("tenant")), limit.bounds());
    assert_eq!(value(&pool, Table::Records, &keys::assignment("tenant")), "large");
}

/// A field with its default value is not stored. So another default would change the tasks that wait.
#[test]
fn the_fields_that_are_left_out_have_the_defaults_of_format_2() {
    let (pool, _) = migrate(&cells([("jid", job(&[0]))]));
    let task = pool.task("5.id".into()).expect("a record without fields");
    assert_eq!(
        (task.head.state, task.spec.routing, task.spec.at_once, task.spec.crashes),
        (State::Ready, Routing::Shared, 1, 5)
    );
    assert_eq!(value(&pool, Table::Records, &keys::body("5.id")), Options::default().body(b""));
    let retry = super::super::retry::Retry::default();
    assert_eq!((retry.limit, retry.first, retry.longest), (5, 1_000, 300_000));
}

#[test]
fn an_unreadable_cell_is_kept_and_named_and_its_neighbours_migrate() {
    let (pool, migration) = migrate(&cells([("jbad", b"?".into()), ("jgood", job(&[0]))]));
    assert_eq!(
        (migration.unreadable, value(&pool, Table::Records, b"?5.jbad")),
        (vec!["5.jbad".to_owned()], "?".into())
    );
    assert!(pool.task("5.good".into()).is_some());
}
