//! Steps at the engine: who may write, what is counted, and that all of it is plain data.

use proptest::prelude::*;

use super::super::assign::slot_of;
use super::super::backlog::{Added, Retention};
use super::super::job::{Batch, Kind, Kinds, Outcome, Phase, Spec, State, Taken, Unique, While, Work};
use super::super::limit::{self, Rate};
use super::super::member::Member;
use super::super::resident::{Letter, Reply};
use super::super::schedule::{CatchUp, Overlap, Rule, Schedule, job_of};
use super::super::zone::Zone;
use super::*;

const A: NodeId = 1;
const B: NodeId = 2;
const MOVING: Moving = Moving { drain_time: 0, max_moves: 9 };
const KEEP: Retention = Retention::all(9, 900);

fn member() -> Member {
    let (groups, kinds) = (["workers".to_owned()].into(), Kinds([("mail".to_owned(), (1, 1))].into()));
    Member { weight: 1, groups, kinds, ..Member::default() }
}

/// A pool of which node 1 owns slot 0.
fn store() -> (Store, Fence) {
    let mut store = Store::new(4);
    assert_eq!(store.open(4, "workers"), Ok(0..4));
    for node in [A, B] {
        store.members.join(node, member());
    }
    let epoch = store.claim(A, 0, (0, 0)).expect("free");
    (store, Fence { node: A, slot: 0, epoch })
}

fn mail() -> Spec {
    Spec { kind: Kind { name: "mail".into(), version: 1 }, tenant: "t".into(), ..Spec::default() }
}

fn resident(key: &str) -> Spec {
    Spec { work: Work::Resident, key: Some(key.into()), ..mail() }
}

fn done() -> Outcome {
    Outcome::Done(Vec::new())
}

/// Adds a job and starts it.
fn run(store: &mut Store, fence: Fence, id: &str, spec: Spec) {
    store.add(0, fence.slot, id, spec).expect("there is room");
    store.start(0, fence, id, 1).expect("its owner");
}

type Step = fn(&mut Store, Fence) -> Result<(), Refused>;

/// Every step that only an owner may take, for job `j` that runs and resident `r`.
fn steps() -> Vec<(&'static str, Step)> {
    vec![
        ("start", |store, fence| store.start(1, fence, "j", 1).map(drop)),
        ("start another", |store, fence| store.start(1, fence, "k", 1).map(drop)),
        ("finish", |store, fence| store.finish(1, fence, ("j", 1), (done(), 0)).map(drop)),
        ("progress", |store, fence| store.progress(fence, ("j", 1), vec![1]).map(drop)),
        ("step", |store, fence| store.step(fence, ("j", 1), "s", vec![1]).map(drop)),
        ("child", |store, fence| store.check_run(fence, ("j", 1))),
        ("accept", |store, fence| {
            let inbox = store.part(0).and_then(|part| part.inboxes.get("r")).expect("a resident");
            let turn = inbox.turn(true, false, 9).expect("it begins");
            store.accept(1, fence, ("r", 1), &turn, Reply::default()).map(drop)
        }),
        ("expire", |store, fence| store.expire(1, fence, "late", 0).map(drop)),
        ("sweep", |store, fence| store.sweep(1, fence, KEEP, 9).map(drop)),
        ("tick", |store, fence| store.tick(9, fence, "every", &Zone::UTC).map(drop)),
        ("drain", |store, fence| store.drain(fence, Some(B), MOVING)),
        ("orphan", |store, fence| {
            let left = Token { epoch: fence.epoch, start: 1 };
            store.orphan(1, fence, "r", left).map(drop)
        }),
        ("release", |store, fence| {
            let fence = Fence { slot: 1, ..fence };
            store.release(fence)
        }),
    ]
}

fn prepared() -> (Store, Fence) {
    let (mut store, fence) = store();
    store.claim(A, 1, (0, 0)).expect("free");
    run(&mut store, fence, "j", mail());
    run(&mut store, fence, "r", resident("key"));
    store.add(0, 0, "k", mail()).expect("there is room");
    store.add(0, 0, "late", Spec { deadline: Some(1), ..mail() }).expect("there is room");
    let every = Rule::Every { period: 5, from: 5 };
    store.set_schedule(0, "every", Schedule::new(0, every, &Zone::UTC, mail())).expect("new");
    (store, fence)
}

#[test]
fn an_owner_may_take_each_step_and_a_stale_one_none() {
    for (name, step) in steps() {
        let (mut store, fence) = prepared();
        assert_eq!(step(&mut store.clone(), fence), Ok(()), "{name}");
        for stale in [
            Fence { node: B, ..fence },
            Fence { epoch: fence.epoch - 1, ..fence },
            Fence { epoch: 9, ..fence },
        ] {
            let before = store.clone();
            assert_eq!(step(&mut store, stale), Err(Refused::Fenced), "{name} as {stale:?}");
            assert!(store == before, "{name} changes nothing");
        }
        store.members.evict(A, 0).expect("it stands still");
        let before = store.clone();
        assert_eq!(step(&mut store, fence), Err(Refused::Fenced), "{name} after its node was taken for dead");
        assert!(store == before, "{name} changes nothing");
    }
}

#[test]
fn a_former_run_can_write_nothing_though_its_node_owns_the_slot_again() {
    let (mut store, fence) = prepared();
    let epoch = store.claim(A, 0, (fence.epoch, fence.epoch)).expect("its own");
    let now = Fence { epoch, ..fence };
    let left = fence.token(1);
    store.orphan(1, now, "j", left).expect("it was left running");
    store.start(1, now, "j", 2).expect("its owner");
    assert_eq!(store.finish(2, now, ("j", 1), (done(), 0)), Err(Refused::Fenced));
    assert_eq!(store.progress(now, ("j", 1), vec![1]), Err(Refused::Fenced));
    assert_eq!(store.check_run(now, ("j", 1)), Err(Refused::Fenced));
}

#[test]
fn a_run_whose_start_was_not_written_begins_with_what_is_said_of_it_unless_the_job_has_ended() {
    let (mut store, fence) = store();
    for id in ["j", "gone"] {
        store.add(0, 0, id, mail()).expect("there is room");
    }
    let run = ("j", 1);
    assert_eq!(store.begun(1, fence, run).expect("its owner").len(), 1);
    assert_eq!(store.begun(2, fence, run), Ok(Vec::new()), "it has begun");
    store.finish(2, fence, run, (done(), 0)).expect("the run that counts");
    assert_eq!(store.begun(3, fence, run), Ok(Vec::new()), "the report is repeated");
    store.cancel(1, 0, "gone").expect("a job");
    assert_eq!(store.begun(2, fence, ("gone", 1)), Err(Refused::Fenced));
    assert_eq!(store.begun(2, Fence { node: B, ..fence }, ("gone", 1)), Err(Refused::Fenced));
}

#[test]
fn a_slot_is_not_released_before_its_owner_has_reported_on_all_that_it_started() {
    let (mut store, fence) = store();
    run(&mut store, fence, "j", mail());
    store.drain(fence, Some(B), MOVING).expect("its owner");
    assert_eq!(store.release(fence), Err(Refused::Conflict));
    store.finish(1, fence, ("j", 1), (Outcome::HandedBack(0), 0)).expect("its owner");
    assert_eq!((store.release(fence), store.table.slots[0].owner()), (Ok(()), Some(B)));
    let job = store.job(0, "j").expect("a job");
    assert_eq!((job.state, job.failures, job.crashes), (State::Queued, 0, 0), "a deploy costs nothing");
}

#[test]
fn two_pools_of_one_name_with_different_slots_are_refused() {
    let (mut store, _) = store();
    assert_eq!(store.open(8, "workers"), Err(Refused::Conflict));
    assert_eq!((store.open(4, "gpu"), store.open(4, "workers")), (Ok(4..8), Ok(0..4)));
    assert_eq!(
        store.plan(&Kinds::default(), None).iter().filter(|owner| owner.is_some()).count(),
        4,
        "nobody serves the other group yet"
    );
    assert_eq!(store.add(0, 99, "j", mail()), Err(Refused::NotFound));
}

#[test]
fn a_full_store_refuses_new_jobs_and_lets_those_end_that_run() {
    let (mut store, fence) = store();
    store.set_limit(&limit::tenant("t"), Limit { waiting: Some(1), running: Some(1), ..Limit::default() });
    run(&mut store, fence, "j", mail());
    store.add(0, 0, "k", mail()).expect("there is room");
    assert!(matches!(store.add(0, 0, "l", mail()), Err(Refused::Limited { .. })));
    assert!(store.add(0, 0, "k", mail()).is_ok(), "what was accepted is accepted again");
    assert!(matches!(store.start(0, fence, "k", 1), Err(Refused::Limited { until: None, .. })));
    assert_eq!(
        store.job(0, "k").map(|job| (job.starts, job.failures)),
        Some((0, 0)),
        "waiting is no attempt"
    );
    store.finish(1, fence, ("j", 1), (done(), 0)).expect("its owner");
    store.start(1, fence, "k", 1).expect("there is room again");
    assert!(store.add(0, 0, "l", mail()).is_ok());
}

#[test]
fn a_request_that_joins_a_waiting_job_needs_no_room() {
    let (mut store, _) = store();
    store.set_limit(&limit::tenant("t"), Limit { waiting: Some(1), ..Limit::default() });
    let replace = |payload| {
        let unique = Some(Unique { name: "n".into(), hold: While::Queued, taken: Taken::Replace });
        Spec { unique, payload, ..mail() }
    };
    store.add(0, 0, "a", replace(vec![1])).expect("there is room");
    assert_eq!(store.add(0, 0, "b", replace(vec![2])).map(|(added, _)| added), Ok(Added::Joined("a".into())));
}

#[test]
fn a_rate_is_kept_over_the_whole_pool_and_a_repeated_start_costs_nothing() {
    let (mut store, fence) = store();
    store.set_limit(
        &limit::key("x"),
        Limit { rate: Some(Rate { count: 1, per: 100, burst: 1 }), ..Limit::default() },
    );
    let spec = || Spec { key: Some("x".into()), at_once: 9, ..mail() };
    run(&mut store, fence, "j", spec());
    store.start(0, fence, "j", 1).expect("its answer was lost");
    store.add(0, 0, "k", spec()).expect("there is room");
    let refused = store.start(0, fence, "k", 1);
    assert!(matches!(refused, Err(Refused::Limited { until: Some(100), .. })), "{refused:?}");
    store.start(100, fence, "k", 1).expect("its time has come");
}

#[test]
fn jobs_that_nobody_looks_after_are_seen() {
    let (mut store, fence) = store();
    run(&mut store, fence, "j", mail());
    store
        .add(0, 0, "odd", Spec { kind: Kind { name: "mail".into(), version: 2 }, ..mail() })
        .expect("there is room");
    assert_eq!(store.orphans().count(), 0);
    assert_eq!(store.able(0, &store.job(0, "odd").expect("it waits").spec.kind), None);
    store.members.leave(A);
    assert!(store.orphans().eq([(0, &"j".into())]));
    store.claim(B, 0, (1, 0)).expect("its owner is gone");
    assert!(store.orphans().eq([(0, &"j".into())]), "until the new one has seen to it");
}

#[test]
fn a_key_has_one_resident_and_a_stopped_one_never_starts_again() {
    let (mut store, fence) = store();
    run(&mut store, fence, "r1", resident("key"));
    assert!(store.add(1, 0, "r1", resident("key")).is_ok(), "the same dispatch again");
    assert_eq!(store.add(1, 0, "r2", resident("key")), Err(Refused::Conflict));
    let task = Unique { name: "key".into(), hold: While::Open, taken: Taken::Refuse };
    assert!(
        store.add(1, 0, "task", Spec { unique: Some(task), ..mail() }).is_ok(),
        "a task of that name is another thing"
    );
    store.post(2, (0, "key"), "q", Letter::Ask(vec![1])).expect("it is there");
    store.post(2, (0, "key"), "s", Letter::Stop).expect("it is there");
    let turn =
        store.part(0).and_then(|part| part.inboxes.get("r1")?.turn(true, false, 9)).expect("it begins");
    let (answers, _) = store.accept(3, fence, ("r1", 1), &turn, Reply::default()).expect("its owner");
    assert_eq!(
        (answers.missing, store.job(0, "r1").map(|job| job.state)),
        (vec!["q".to_owned()], Some(State::Done(3)))
    );
    assert!(store.accept(3, fence, ("r1", 1), &turn, Reply::default()).is_ok(), "its answer was lost");
    assert_eq!(store.start(4, fence, "r1", 2), Err(Refused::Conflict));
    assert_eq!(store.post(4, (0, "key"), "n", Letter::Notify(vec![])), Err(Refused::NotFound));
    assert!(store.add(5, 0, "r2", resident("key")).is_ok());
    store.post(6, (0, "key"), "s", Letter::Stop).expect("it is there");
    assert_eq!(store.job(0, "r2").map(|job| job.state), Some(State::Cancelled(6)), "no handler had seen it");
}

#[test]
fn who_waits_for_a_resident_that_fails_for_good_is_told_and_its_checkpoint_stays() {
    let (mut store, fence) = store();
    run(&mut store, fence, "r", resident("key"));
    let turn = store.part(0).and_then(|part| part.inboxes.get("r")?.turn(true, false, 9)).expect("it begins");
    let reply = Reply { checkpoint: Some(vec![7]), answers: Vec::new() };
    store.accept(1, fence, ("r", 1), &turn, reply).expect("its owner");
    store.post(2, (0, "key"), "q", Letter::Ask(vec![1])).expect("it is there");
    let failed = Outcome::Failed { error: "no".into(), pause: None, for_good: true };
    let changes = store.finish(3, fence, ("r", 1), (failed, 0)).expect("its owner");
    assert_eq!(changes.iter().flat_map(|change| &change.unanswered).collect::<Vec<_>>(), ["q"]);
    store.resume(4, 0, "r", None).expect("it is dead");
    let turn = store.part(0).and_then(|part| part.inboxes.get("r")?.turn(true, false, 9)).expect("it begins");
    assert_eq!(turn.start, Some(Some(vec![7])));
}

#[test]
fn a_resident_that_works_is_not_given_up_however_often_its_nodes_die() {
    for works in [true, false] {
        let (mut store, _) = store();
        store.add(0, 0, "r", resident("key")).expect("there is room");
        let (mut owner, mut next) = (A, B);
        for start in 1..=20 {
            let epoch = store.table.slot(0).expect("a slot").epoch;
            let fence = Fence { node: owner, slot: 0, epoch };
            if store.start(start, fence, "r", start).is_err() {
                break;
            }
            if works {
                let turn = store.part(0).and_then(|part| part.inboxes.get("r")?.turn(true, false, 9));
                store
                    .accept(start, fence, ("r", start), &turn.expect("it begins"), Reply::default())
                    .expect("its owner");
            }
            store.members.leave(owner);
            store.members.join(next, member());
            let epoch = store.claim(next, 0, (epoch, 0)).expect("its owner is gone");
            let heir = Fence { node: next, slot: 0, epoch };
            store.orphan(start, heir, "r", fence.token(start)).expect("nobody works on it");
            (owner, next) = (next, owner);
        }
        assert_eq!(store.job(0, "r").map(|job| job.state.is_dead()), Some(!works));
    }
}

fn ticker(overlap: Overlap) -> (Store, Fence) {
    let (mut store, fence) = store();
    let every = Rule::Every { period: 10, from: 10 };
    let schedule = Schedule::new(0, every, &Zone::UTC, mail());
    store.set_schedule(0, "s", Schedule { overlap, catch_up: CatchUp::All, ..schedule }).expect("new");
    store.tick(10, fence, "s", &Zone::UTC).expect("its owner");
    store.start(10, fence, &job_of("s", 10), 1).expect("its owner");
    store.tick(20, fence, "s", &Zone::UTC).expect("its owner");
    store.tick(39, fence, "s", &Zone::UTC).expect("its owner");
    (store, fence)
}

#[test]
fn a_tick_that_comes_too_soon_is_dealt_with_as_the_schedule_says() {
    let jobs = |overlap| {
        let (store, _) = ticker(overlap);
        let jobs: BTreeMap<_, _> = store.part(0).expect("a slot").backlog.iter().collect();
        jobs.into_iter()
            .map(|(id, job)| {
                (id.trim_start_matches("s@").parse().expect("a tick"), job.state.phase(), job.unwanted)
            })
            .collect::<Vec<(u64, _, _)>>()
    };
    let (waiting, running) = (Phase::Waiting, Phase::Running);
    assert_eq!(jobs(Overlap::Skip), [(10, running, false)]);
    assert_eq!(jobs(Overlap::Queue), [(10, running, false), (20, waiting, false)]);
    assert_eq!(jobs(Overlap::Allow), [(10, running, false), (20, waiting, false), (30, waiting, false)]);
    assert_eq!(jobs(Overlap::Cancel), [(10, running, true), (20, Phase::Ended, false), (30, waiting, false)]);
}

#[test]
fn a_tick_whose_unique_name_is_taken_is_left_out() {
    let (mut store, fence) = store();
    let unique = Some(Unique { name: "n".into(), hold: While::Open, taken: Taken::Refuse });
    let schedule =
        Schedule::new(0, Rule::Every { period: 10, from: 10 }, &Zone::UTC, Spec { unique, ..mail() });
    let schedule = Schedule { catch_up: CatchUp::All, overlap: Overlap::Allow, ..schedule };
    store.set_schedule(0, "s", schedule).expect("new");
    assert_eq!(store.tick(35, fence, "s", &Zone::UTC).map(|changes| changes.len()), Ok(1));
    let schedule = &store.part(0).expect("a slot").schedules["s"];
    assert_eq!((schedule.missed, schedule.next), (2, Some(40)));
    check(&store);
}

#[test]
fn removing_a_schedule_removes_its_waiting_job() {
    let (mut store, _) = ticker(Overlap::Queue);
    store.remove_schedule(40, 0, "s").expect("it is there");
    let state = |tick| store.job(0, &job_of("s", tick)).expect("a job").state.phase();
    assert_eq!((state(10), state(20)), (Phase::Running, Phase::Ended), "what runs may finish");
    assert_eq!(store.remove_schedule(40, 0, "s"), Err(Refused::NotFound));
}

/// All that limits count has to be what the records show.
fn check(store: &Store) {
    let mut meters: BTreeMap<SmolStr, (u64, u64)> = BTreeMap::new();
    for record in store.parts.values().flat_map(|part| part.backlog.iter().map(|(_, record)| record)) {
        for name in limit::names(&record.spec) {
            let (waiting, running) = meters.entry(name).or_default();
            match record.state.phase() {
                Phase::Waiting => *waiting += 1,
                Phase::Running => *running += 1,
                Phase::Ended => {}
            }
        }
    }
    for (name, counts) in &meters {
        let meter = store.meter(name);
        assert_eq!((meter.waiting, meter.running), *counts, "{name}");
    }
    for (name, meter) in &store.meters {
        assert!(
            meters.contains_key(name) || (meter.waiting, meter.running) == (0, 0),
            "{name} counts what is not there"
        );
    }
    let small = store.meter(&limit::tenant("t0"));
    assert!(small.running <= 1);
}

/// One random step; whether it is refused does not matter.
fn random(store: &mut Store, now: u64, (kind, pick, chance): (u8, u8, u64)) {
    let slot = slot_of(&pick.to_string(), &(0..4));
    let (id, epoch) = (format!("j{pick}"), store.table.slots[slot as usize].epoch);
    let fence = Fence { node: 1 + chance % 2, slot, epoch };
    let start = store.job(slot, &id).map_or(1, |job| job.starts);
    let failed = Outcome::Failed { error: "no".into(), pause: None, for_good: chance % 5 == 0 };
    match kind {
        0 => _ = store.claim(fence.node, slot, (epoch, 0)),
        1 => {
            store.members.leave(fence.node);
            store.members.join(fence.node, member());
        }
        2..=4 => {
            let key = (chance % 3 == 0).then(|| format!("k{}", pick % 3));
            let tenant = format!("t{}", pick % 2);
            let spec = if pick == 7 { resident("r") } else { Spec { tenant: tenant.into(), key, ..mail() } };
            _ = store.add(now, slot, &id, spec);
        }
        5 | 6 => _ = store.start(now, fence, &id, start + 1),
        7 => _ = store.finish(now, fence, (&id, start), (done(), chance)),
        8 => _ = store.finish(now, fence, (&id, start), (failed, chance)),
        9 => _ = store.finish(now, fence, (&id, start), (Outcome::Later(now + 5), chance)),
        10 => _ = store.cancel(now, slot, &id),
        11 => _ = store.resume(now, slot, &id, None),
        12 => {
            let left = store.part(slot).and_then(|part| part.backlog.running().next());
            if let Some((id, left)) = left.map(|(id, left)| (id.clone(), left)) {
                _ = store.orphan(now, fence, &id, left);
            }
        }
        13 => _ = store.sweep(now, fence, Retention::all(2, 50), 3),
        14 => {
            let letter = if chance % 4 == 0 { Letter::Stop } else { Letter::Ask(vec![1]) };
            _ = store.post(now, (slot, "r"), &chance.to_string(), letter);
        }
        15 => _ = store.complete(now, slot, (&id, start), (done(), chance)),
        16 => _ = store.expire(now, fence, &id, chance),
        _ => _ = store.release(fence),
    }
}

proptest! {
    #[test]
    fn counts_never_drift_and_all_of_it_is_plain_data(
        steps in prop::collection::vec((0_u8..18, 0_u8..8, 0_u64..1_000), 0..150),
    ) {
        let (mut store, _) = store();
        store.set_limit(&limit::tenant("t0"), Limit { running: Some(1), ..Limit::default() });
        for (now, step) in (0..).zip(steps) {
            random(&mut store, now * 10, step);
            check(&store);
        }
        #[cfg(feature = "json")]
        {
            let text = serde_json::to_string(&store).expect("it can be written");
            prop_assert!(serde_json::from_str::<Store>(&text).expect("and read") == store);
        }
    }
}

#[test]
fn a_batch_ends_when_all_of_its_jobs_have_and_knows_how_many_failed() {
    let (mut store, fence) = store();
    let of = |batch| Spec { batch: Some(batch), ..mail() };
    for id in ["a", "b", "c"] {
        store.add(0, 0, id, of(Batch::Part("x".into()))).expect("there is room");
    }
    store.add(0, 0, "end", of(Batch::End("x".into(), 3))).expect("there is room");
    let name = limit::batch("x");
    let waits = |store: &mut Store| matches!(store.start(1, fence, "end", 1), Err(Refused::Limited { .. }));
    assert!(waits(&mut store));
    store.start(1, fence, "a", 1).expect("its owner");
    store.finish(2, fence, ("a", 1), (done(), 0)).expect("its owner");
    store.start(2, fence, "b", 1).expect("its owner");
    let failed = || Outcome::Failed { error: "no".into(), pause: None, for_good: true };
    store.finish(3, fence, ("b", 1), (failed(), 0)).expect("its owner");
    assert!(waits(&mut store), "one is left");
    store.cancel(4, 0, "c").expect("it is there");
    assert_eq!(store.meter(&name).freed, 2, "given up and cancelled");
    store.resume(5, 0, "b", None).expect("it was given up");
    assert!(waits(&mut store), "one that is resumed counts again");
    store.start(6, fence, "b", 2).expect("its owner");
    store.finish(7, fence, ("b", 2), (done(), 0)).expect("its owner");
    store.start(8, fence, "end", 1).expect("all have ended");
    assert_eq!(store.meter(&name).freed, 1);
    store.finish(9, fence, ("end", 1), (done(), 0)).expect("its owner");
    assert!(store.meter(&name).is_idle(), "nothing is left of it");
}

#[test]
fn only_the_workers_of_its_group_run_the_jobs_of_a_tenant() {
    let (mut store, _) = store();
    store.assign("acme", "large").expect("there is room for a group");
    let large = Member { groups: ["large".to_owned()].into(), ..member() };
    store.members.join(7, large);
    let (plan, kinds) = (store.plan(&member().kinds, None), member().kinds);
    assert!(kinds.serve(&mail().kind));
    for place in store.groups().places("acme") {
        let is_large = place.start > 0;
        for slot in place {
            let owner = plan[usize::try_from(slot).expect("small")];
            assert_eq!((owner == Some(7), store.able(slot, &mail().kind)), (is_large, owner), "slot {slot}");
        }
    }
    let mut read = Store::copy();
    read.put_board(&store.board()).expect("a board");
    assert_eq!(read.groups(), store.groups());
}
