//! The bytes of a pool in the formats 3 and 4. Servers hold such bytes: another layout is another format.

use std::fmt::Write;

use bytes::Bytes;

use super::super::command::OnTaken;
use super::super::keys::{self, Timer, part};
use super::super::records::{
    self, Account, Bounds, Cause, Head, Header, Hold, Holder, InBatch, Inbox, Line, Member, Queue,
};
use super::super::records::{Routing, Served, Session, Settings, Spec, State, Task};
use super::super::retention::{Keep, Retention};
use super::super::task::{Message, Moves, Options, Template};
use super::super::wire::Wire;
use crate::pool::inspect::attempts::Failure;
use crate::pool::inspect::tally::Tally;
use crate::pool::produce::schedule::{CatchUp, Extras, Overlap, Rule, Schedule};
use crate::pool::worker::routes;

/// No two numbers or names of a record are the same, so that a swap shows.
fn spec() -> Spec {
    let [kind, tenant, key, unique, alias] = ["kind", "tenant", "key", "unique", "alias"].map(Into::into);
    let (routing, hold, parks, batch) = (Routing::Keyed, Hold::Time, true, InBatch::No);
    Spec {
        kind,
        version: 6,
        tenant,
        priority: 7,
        crashes: 8,
        parks,
        batch,
        routing,
        key,
        slot: 9,
        at_once: 10,
        hold,
        unique,
        alias,
    }
}

fn task(state: State) -> Task {
    let [at, order, since, fence, worker, deadline] = [1, 2, 3, 4, 5, 6];
    let [size, starts, failures, crashes, pending, failed] = [7, 8, 9, 10, 11, 12];
    let head = Head {
        state,
        at,
        order,
        since,
        fence,
        worker,
        deadline,
        size,
        starts,
        failures,
        crashes,
        pending,
        failed,
        ..Head::default()
    };
    Task {
        id: "id".into(),
        head: Head { cause: Cause::Expired, group: "group".into(), spec: "spec".into(), ..head },
        spec: spec(),
    }
}

fn places_of_flags() -> String {
    let flags: [fn(&mut Head); 7] = [
        |head| head.cancelled = true,
        |head| head.holds_key = true,
        |head| head.has_parts = true,
        |head| head.has_followers = true,
        |head| head.discards = true,
        |head| head.key_limit = records::KeyLimit::Shared,
        |head| head.counts_for_pool = true,
    ];
    let locations = flags.map(|set_flag| {
        let mut head = Head { state: State::Done, ..Head::default() };
        set_flag(&mut head);
        head.encode().iter().position(|byte| *byte == 1).unwrap_or(0).to_string()
    });
    locations.join(" ")
}

fn member() -> Member {
    Member {
        activity: None,
        group: "group".into(),
        weight: 1,
        kinds: vec![Served { kind: "kind".into(), lowest: 2, highest: 3 }],
        process: Some(records::Process {
            host: "host".into(),
            pid: 4,
            version: "version".into(),
            concurrency: 5,
            started: 6,
        }),
        retention: None,
    }
}

/// The records that the machine reads.
fn machine_records() -> Vec<(&'static str, Bytes)> {
    let [stamp, due, members, routed, woken, done, dead, timekeeper] = [4, 5, 6, 7, 8, 9, 10, 11];
    let (migrating, has_aliases, cursor) = (false, true, "cursor".into());
    let header = Header {
        format: 3,
        migrating,
        has_aliases,
        stamp,
        due,
        members,
        routed,
        woken,
        done,
        dead,
        timekeeper,
        passes: 2,
        cursor,
    };
    let member = member();
    let [plan, timing, template] = ["plan", "timing", "template"].map(Bytes::from);
    let schedule = records::Schedule {
        version: 1,
        revision: 2,
        due: 3,
        timer: 4,
        missed: 5,
        last: "last".into(),
        plan,
        timing,
        template,
        paused: Some(true),
    };
    vec![
        ("header", header.encode()),
        ("settings", Settings { slots: 1, lease: 2, codec: "codec".into() }.encode()),
        ("head", task(State::Ready).head.encode()),
        ("flags of a head at", places_of_flags().into()),
        ("causes", vec![Cause::Failed, Cause::Crashed, Cause::Expired, Cause::Predecessor].encode()),
        ("routings", vec![Routing::Shared, Routing::Ordered, Routing::Keyed, Routing::Resident].encode()),
        ("holds", vec![Hold::None, Hold::Start, Hold::End, Hold::Time].encode()),
        ("account", Account { waiting: 1, running: 2, next: 3 }.encode()),
        (
            "bounds",
            Bounds { running: 2, waiting: 3, interval: 4, tolerance: 5, share: 6, paused: true }.encode(),
        ),
        ("queue", Queue { size: 2, turn: 3, used: 4, held: true }.encode()),
        ("line", Line { holders: 1, rank: 2, last: Some("last".into()) }.encode()),
        ("holder", Holder { until: 1, id: "id".into() }.encode()),
        ("member", member.encode()),
        ("routes", routes::compute(2, &[(4, member)]).encode()),
        (
            "session",
            Session { number: 2, draining: true, suspects: 3, group: "group".into(), idle: "idle".into() }
                .encode(),
        ),
        ("inbox", Inbox { first: 2, next: 3, bytes: 4, turns: 5, stopping: true, signalled: false }.encode()),
        ("schedule", schedule.encode()),
    ]
}

/// The records that only operators need.
fn statistics() -> Vec<(&'static str, Bytes)> {
    let failure =
        Failure { number: 2, fence: 3, ended: 4, worker: 5, crashed: true, replaced: "replaced".into() };
    let tally = Tally::decode((1..=14).flat_map(u64::to_be_bytes).collect());
    vec![("failures", vec![failure].encode()), ("order of", format!("{tally:?}").into())]
}

fn all_keys() -> Vec<keys::Key> {
    use State::{
        Blocked, Cancelled, Dead, Delayed, Done, Held, InLine, Open, Parked, Ready, Retrying, Running,
    };
    use Timer::{Deadline, Followers, Garbage, Limit, Name, Reroute, Worker};
    let states =
        [Blocked, Delayed, Retrying, InLine, Held, Ready, Running, Open, Parked, Done, Cancelled, Dead];
    let mut all = states.map(|state| keys::entry(&task(state))).to_vec();
    for (routing, worker) in [(Routing::Shared, 0), (Routing::Resident, 5)] {
        let head = Head { worker, ..task(Ready).head };
        all.push(keys::entry(&Task { id: "id".into(), head, spec: Spec { routing, ..spec() } }));
    }
    let named = [
        keys::head,
        keys::body,
        keys::alias,
        keys::assignment,
        keys::token,
        keys::tenant_limit,
        keys::kind_limit,
        keys::key_limit,
        keys::pause,
        keys::tally,
    ];
    all.extend(named.map(|key: fn(&'static str) -> keys::Key| key("name")));
    all.extend([
        keys::member(1),
        keys::session(1),
        keys::served(1, "kind"),
        keys::signals(1),
        keys::idle("group"),
    ]);
    all.extend([
        keys::unique(&spec()),
        keys::parts(&task(Ready)),
        keys::followers("id"),
        keys::turns(b"class"),
        keys::holds(b"limit"),
    ]);
    all.extend([keys::RESIDENTS, keys::SCHEDULES].map(|prefix| keys::of_tenant(prefix, "name", "tenant")));
    let parts = [
        part::ERROR,
        part::PROGRESS,
        part::STEP,
        part::INPUT,
        part::MESSAGE,
        part::KEPT,
        part::INBOX,
        part::FAILURES,
    ];
    all.extend([
        parts.join(&b' '),
        [keys::HEADER, keys::SETTINGS, keys::POOL].concat(),
        keys::timer(1, Timer::Schedule, "subject"),
    ]);
    all.push([Deadline, Followers, Garbage, Limit, Name, Reroute, Worker].map(|timer| timer as u8).to_vec());
    all
}

/// The records that only clients read.
fn client_records() -> Vec<(&'static str, Bytes)> {
    let options = Options {
        retries: Some(1),
        backoff: Some((2, 3)),
        time_limit: Some(4),
        headers: [("header".to_owned(), b"value".into())].into(),
        keep_result: Some(false),
        moves: Moves::Never,
        after: vec!["after".into()],
        batch: 5,
    };
    let schedule = Schedule {
        name: "name".into(),
        rule: Rule::Cron("*/5 3 L * mon-fri".parse().expect("an expression")),
        cron: Some("cron".into()),
        zone: "zone".into(),
        template: Template { spec: spec(), on_taken: OnTaken::Debounce, hold: 11, debounce: 12, span: 13 },
        body: "body".into(),
        catch_up: CatchUp::Once,
        overlap: Overlap::Cancel,
        paused: true,
        next: Some(14),
        shown: 15,
        extras: Default::default(),
        outcomes: Vec::new(),
    };
    let (cron, every) =
        (schedule.declare(0), Schedule { rule: Rule::Every { period: 16, from: 17 }, ..schedule }.declare(0));
    let message = Message { id: "id".into(), asks: true, payload: "payload".into() }.encode();
    let body = options.body(b"payload");
    vec![
        ("body", body),
        ("message", message),
        ("cron", cron.timing),
        ("every", every.timing),
        ("plan", every.plan),
        ("template", every.template),
    ]
}

/// What release 0.2.0 does not write.
fn later_records() -> Vec<(&'static str, Bytes)> {
    use keys::merged::{FRONTS, PROFILE, QUEUE, RESUMING, SEAT, SHARES, STATE, SUSPENDED, TURNS};
    let retention =
        Retention { done: Keep { count: 1, age: 2 }, dead: Keep { count: 3, age: 4 }, ids: 5, ceiling: 6 };
    let mut bound = spec();
    bound.bind_name_to_kind();
    let keys = [
        [keys::EXTENSION, keys::AGE_CURSORS, part::SHARED_INPUT, part::DECLINED].join(&b' '),
        vec![
            SEAT,
            PROFILE,
            SHARES,
            STATE,
            TURNS,
            QUEUE,
            FRONTS,
            SUSPENDED,
            RESUMING,
            Timer::Regroup as u8,
            records::OWN_ID,
        ],
        keys::merged::prefix(1, 2),
        keys::Class::merged(None, "group", 1).key,
        keys::retention("group", "kind"),
        keys::shelved("o"),
        keys::shelf(&task(State::Dead)),
        keys::own_id("name"),
        keys::unique(&bound),
        keys::shared_result(&task(State::Done)),
        keys::tenant_key_limit("tenant", "key"),
    ];
    let mut records = vec![
        ("extension", records::Extension { old_write: 1, epoch: 2, merged: 3 }.encode()),
        ("merged", records::Merged { workers: 2, is_filled: true, cursor: "cursor".into() }.encode()),
        ("seat", records::Seat { own: 2, shared: 3, profile: 4, is_filled: true }.encode()),
        ("share", records::Share { number: 1, lowest: 2, highest: 3 }.encode()),
        ("age cursor", records::AgeCursor { state: State::Dead, age: 1, from: "from".into() }.encode()),
        ("retention", retention.encode()),
        ("key limit", records::KeyLimit::OfTenant.encode()),
        ("extras", Extras { declared_by: "application".into(), delay: 1, expires: 2 }.encode()),
    ];
    records.extend(keys.map(|key| ("key", key.into())));
    records
}

fn assert_saved(format: u8, records: impl IntoIterator<Item = (&'static str, Bytes)>) {
    let mut text = String::new();
    for (name, bytes) in records {
        writeln!(text, "{name} {}", bytes.escape_ascii()).expect("a string takes any text");
    }
    let file =
        format!("{}/../../../tests/records/formats/pool-records-{format}.txt", env!("CARGO_MANIFEST_DIR"));
    assert!(
        text == std::fs::read_to_string(&file).unwrap_or_default(),
        "{file} has other bytes than:\n{text}"
    );
}

#[test]
fn records_and_keys_have_the_bytes_of_format_3() {
    let keys = all_keys().into_iter().map(|key| ("key", key.into()));
    assert_saved(3, machine_records().into_iter().chain(client_records()).chain(statistics()).chain(keys));
}

#[test]
fn later_records_and_keys_have_the_bytes_of_format_4() {
    assert_saved(4, later_records());
}
