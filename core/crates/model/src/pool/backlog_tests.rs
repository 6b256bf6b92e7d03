//! The jobs of a slot, and what ties them to each other.

use proptest::prelude::*;

use super::*;

const KEEP: Retention = Retention::all(1_000, 1_000_000);

fn ids(ids: &[&str]) -> BTreeSet<JobId> {
    ids.iter().map(JobId::new).collect()
}

fn add(backlog: &mut Backlog, now: u64, id: &str, spec: Spec) -> Result<Added, Refused> {
    backlog.add(now, id, spec, &mut Vec::new())
}

fn start(backlog: &mut Backlog, now: u64, id: &str) -> Token {
    let token = backlog.get(id).expect("a job").next_token(1);
    backlog.start(now, id, token, &mut Vec::new()).expect("it can start");
    token
}

fn run(backlog: &mut Backlog, now: u64, id: &str, outcome: Outcome) {
    let token = start(backlog, now, id);
    backlog.finish(now, (id, token), (outcome, 0), &mut Vec::new()).expect("its run");
}

fn done() -> Outcome {
    Outcome::Done(Vec::new())
}

fn state(backlog: &Backlog, id: &str) -> State {
    backlog.get(id).expect("a job").state
}

fn unique(hold: While, taken: Taken, payload: u8) -> Spec {
    let unique = Some(Unique { name: "one".into(), hold, taken });
    Spec { unique, payload: vec![payload], ..Spec::default() }
}

#[test]
fn the_same_request_again_makes_no_second_job() {
    let mut backlog = Backlog::default();
    assert_eq!(add(&mut backlog, 0, "a", Spec::default()), Ok(Added::New));
    run(&mut backlog, 1, "a", done());
    let before = backlog.clone();
    assert_eq!(add(&mut backlog, 2, "a", Spec::default()), Ok(Added::New));
    assert_eq!(backlog, before);
}

#[test]
fn a_unique_name_is_held_as_long_as_it_says() {
    let clash = Err(Refused::Conflict);
    let mut backlog = Backlog::default();
    let queued = |payload| unique(While::Queued, Taken::Refuse, payload);
    add(&mut backlog, 0, "a", queued(1)).expect("free");
    assert_eq!(add(&mut backlog, 0, "b", queued(2)), clash);
    let token = start(&mut backlog, 1, "a");
    assert_eq!(add(&mut backlog, 2, "b", queued(2)), Ok(Added::New), "the first has started");
    backlog.finish(3, ("a", token), (done(), 0), &mut Vec::new()).expect("its run");
    assert_eq!(add(&mut backlog, 3, "c", queued(3)), clash, "now the second has it");

    let mut backlog = Backlog::default();
    let open = |payload| unique(While::Open, Taken::Replace, payload);
    add(&mut backlog, 0, "a", open(1)).expect("free");
    let token = start(&mut backlog, 1, "a");
    assert_eq!(add(&mut backlog, 2, "b", open(2)), clash, "it cannot be replaced while it runs");
    backlog.finish(3, ("a", token), (done(), 0), &mut Vec::new()).expect("its run");
    assert_eq!(
        (add(&mut backlog, 3, "b", open(2)), backlog.holder("one")),
        (Ok(Added::New), Some(&"b".into()))
    );

    let mut backlog = Backlog::default();
    let timed = |payload| unique(While::Time(100), Taken::Refuse, payload);
    add(&mut backlog, 0, "a", timed(1)).expect("free");
    run(&mut backlog, 1, "a", done());
    backlog.sweep(50, Retention::all(0, 0), 9, &mut Vec::new());
    assert_eq!(add(&mut backlog, 99, "b", timed(2)), clash, "though the job has gone");
    assert_eq!(add(&mut backlog, 100, "b", timed(2)), Ok(Added::New));
}

#[test]
fn a_replaced_job_keeps_its_place_and_gets_the_new_payload() {
    let mut backlog = Backlog::default();
    add(&mut backlog, 0, "a", unique(While::Queued, Taken::Replace, 1)).expect("free");
    let joined = Ok(Added::Joined("a".into()));
    assert_eq!(add(&mut backlog, 5, "b", unique(While::Queued, Taken::Replace, 2)), joined);
    let job = backlog.get("a").expect("a job");
    assert_eq!((job.seq, job.asked, &job.spec.payload[..]), (0, 0, &[2][..]));
    run(&mut backlog, 6, "a", done());
    assert_eq!(
        add(&mut backlog, 7, "b", unique(While::Queued, Taken::Replace, 2)),
        joined,
        "a repeat does nothing new"
    );
    assert_eq!(backlog.iter().count(), 1);
}

#[test]
fn a_debounced_job_waits_for_quiet_but_not_for_ever() {
    let mut backlog = Backlog::default();
    let debounce = |payload| unique(While::Queued, Taken::Debounce { delay: 100, longest: 250 }, payload);
    add(&mut backlog, 1_000, "a", debounce(0)).expect("free");
    assert_eq!(state(&backlog, "a"), State::Delayed(1_100));
    for (number, due) in [(1, 1_150), (2, 1_200), (3, 1_250), (4, 1_250), (5, 1_250)] {
        let now = 1_000 + u64::from(number) * 50;
        add(&mut backlog, now, &format!("b{number}"), debounce(number))
            .expect("it becomes a part of the first");
        assert_eq!((state(&backlog, "a"), backlog.iter().count()), (State::Delayed(due), 1));
    }
    assert_eq!(backlog.get("a").expect("a job").spec.payload, [5]);
    run(&mut backlog, 1_250, "a", done());
    assert!(backlog.get("a").expect("a job").spec.payload.is_empty(), "what is done needs it no more");
    assert_eq!(add(&mut backlog, 1_251, "c", debounce(6)), Ok(Added::New));
}

#[test]
fn a_job_waits_for_all_that_it_comes_after() {
    let mut backlog = Backlog::default();
    for id in ["a", "b"] {
        add(&mut backlog, 0, id, Spec::default()).expect("free");
    }
    let after = Spec { after: ids(&["a", "b"]), ..Spec::default() };
    add(&mut backlog, 0, "c", after.clone()).expect("both are known");
    assert_eq!(
        add(&mut backlog, 0, "d", Spec { after: ids(&["x"]), ..Spec::default() }),
        Err(Refused::NotFound)
    );
    run(&mut backlog, 1, "a", done());
    assert_eq!(state(&backlog, "c"), State::Blocked);
    run(&mut backlog, 2, "b", Outcome::Failed { error: String::new(), pause: None, for_good: true });
    assert_eq!(state(&backlog, "c"), State::Blocked, "somebody may resume it");
    backlog.resume(3, "b", None, &mut Vec::new()).expect("it is dead");
    run(&mut backlog, 4, "b", done());
    assert_eq!(state(&backlog, "c"), State::Queued);
    add(&mut backlog, 5, "e", after).expect("both are known");
    assert_eq!(state(&backlog, "e"), State::Queued, "they are done");
}

#[test]
fn what_waits_for_a_cancelled_job_is_cancelled_a_bounded_number_at_a_time() {
    let mut backlog = Backlog::default();
    add(&mut backlog, 0, "a", Spec::default()).expect("free");
    for number in 0..250 {
        let after = if number % 2 == 0 { "a".to_owned() } else { format!("b{}", number - 1) };
        add(&mut backlog, 0, &format!("b{number}"), Spec { after: ids(&[&after]), ..Spec::default() })
            .expect("known");
    }
    let mut changes = Vec::new();
    backlog.cancel(1, "a", &mut changes).expect("a job");
    assert!(changes.len() <= 1 + AT_ONCE && backlog.is_loose());
    while backlog.is_loose() {
        changes.clear();
        backlog.sweep(2, KEEP, 50, &mut changes);
        assert!(changes.len() <= 50);
    }
    assert!(backlog.iter().all(|(_, record)| matches!(record.state, State::Cancelled(_))));
    add(&mut backlog, 3, "c", Spec { after: ids(&["a"]), ..Spec::default() }).expect("known");
    assert_eq!(state(&backlog, "c"), State::Cancelled(3));
}

#[test]
fn what_waits_for_a_dead_job_ends_when_that_is_removed() {
    let mut backlog = Backlog::default();
    add(&mut backlog, 0, "a", Spec::default()).expect("free");
    add(&mut backlog, 0, "b", Spec { after: ids(&["a"]), ..Spec::default() }).expect("known");
    run(&mut backlog, 1, "a", Outcome::Failed { error: String::new(), pause: None, for_good: true });
    let keep = Retention::all(9, 100);
    assert_eq!(backlog.sweep(100, keep, 9, &mut Vec::new()), Vec::<JobId>::new());
    backlog.sweep(101, keep, 9, &mut Vec::new());
    assert_eq!(state(&backlog, "b"), State::Cancelled(101), "nothing waits for ever");
    assert_eq!(backlog.sweep(102, keep, 9, &mut Vec::new()), ["a"]);
}

#[test]
fn what_has_ended_goes_by_count_and_by_age_a_bounded_number_at_a_time() {
    let mut backlog = Backlog::default();
    for number in 0..10_u64 {
        let id = format!("a{number}");
        add(&mut backlog, number, &id, Spec::default()).expect("free");
        run(&mut backlog, number, &id, done());
    }
    add(&mut backlog, 0, "waits", Spec::default()).expect("free");
    let keep = Retention::all(6, 100);
    assert_eq!(backlog.sweep(50, keep, 3, &mut Vec::new()), ["a0", "a1", "a2"]);
    assert_eq!(backlog.sweep(50, keep, 3, &mut Vec::new()), ["a3"]);
    assert_eq!(backlog.sweep(105, keep, 9, &mut Vec::new()), ["a4", "a5"], "their time is over");
    backlog.sweep(u64::MAX, keep, 99, &mut Vec::new());
    assert_eq!((backlog.kept(), backlog.iter().count()), (0, 1), "who waits stays");
}

#[test]
fn a_dead_letter_outlasts_the_jobs_that_succeed_after_it() {
    let (mut backlog, keep) = (Backlog::default(), Retention::default());
    add(&mut backlog, 0, "dead", Spec::default()).expect("free");
    run(&mut backlog, 1, "dead", Outcome::Failed { error: String::new(), pause: None, for_good: true });
    for number in 2..302 {
        add(&mut backlog, number, &number.to_string(), Spec::default()).expect("free");
        run(&mut backlog, number, &number.to_string(), done());
    }
    assert_eq!(backlog.sweep(400, keep, 999, &mut Vec::new()).len(), 200);
    assert_eq!(backlog.sweep(keep.dead.age, keep, 999, &mut Vec::new()).len(), 100);
    assert!(state(&backlog, "dead").is_dead());
    assert_eq!(backlog.sweep(keep.dead.age + 1, keep, 999, &mut Vec::new()), ["dead"]);
}

#[test]
fn a_job_is_not_resumed_beside_another_of_its_name() {
    let mut backlog = Backlog::default();
    let open = |payload| unique(While::Open, Taken::Refuse, payload);
    add(&mut backlog, 0, "a", open(1)).expect("free");
    run(&mut backlog, 1, "a", Outcome::Failed { error: String::new(), pause: None, for_good: true });
    add(&mut backlog, 2, "b", open(2)).expect("free again");
    assert_eq!(backlog.resume(3, "a", None, &mut Vec::new()), Err(Refused::Conflict));
    run(&mut backlog, 4, "b", done());
    assert_eq!(backlog.resume(5, "a", None, &mut Vec::new()), Ok(()));
    assert_eq!(add(&mut backlog, 6, "c", open(3)), Err(Refused::Conflict));
}

/// What the backlog keeps beside its records has to say the same as they do.
fn check(backlog: &Backlog) {
    let of = |wanted: &dyn Fn(&Record) -> bool| -> BTreeSet<JobId> {
        backlog.records.iter().filter(|(_, record)| wanted(record)).map(|(id, _)| id.clone()).collect()
    };
    let running = of(&|record| matches!(record.state, State::Running(..)));
    assert_eq!(backlog.running, running);
    let ended = backlog.records.iter().filter_map(|(id, record)| Some((record.state.ended()?, id.clone())));
    assert_eq!(ended.collect::<BTreeSet<_>>(), &backlog.ended.done | &backlog.ended.dead);
    assert_eq!(backlog.dead(), of(&|record| record.state.is_dead()).len());
    for id in of(&|record| record.state == State::Blocked) {
        let after = &backlog.records[&id].spec.after;
        let waits = |other: &&JobId| backlog.dependents.get(*other).is_some_and(|jobs| jobs.contains(&id));
        let is_woken = after.iter().any(|other| waits(&other));
        assert!(is_woken, "nobody wakes {id}");
    }
    for (other, jobs) in &backlog.dependents {
        let over = backlog
            .records
            .get(other)
            .is_none_or(|record| matches!(record.state, State::Done(_) | State::Cancelled(_)));
        assert!(
            !over || jobs.is_empty() || backlog.loose.contains(other),
            "{jobs:?} wait for {other}, which is over"
        );
    }
    assert!(backlog.names.agree());
}

proptest! {
    #[test]
    fn what_is_kept_beside_the_records_agrees_with_them(
        steps in prop::collection::vec((0_u8..12, 0_u8..8, 0_u8..8, 0_u64..60), 0..150),
    ) {
        let (mut backlog, mut now, mut epoch) = (Backlog::default(), 0, 1);
        let mut changes = Vec::new();
        for (kind, one, other, pause) in steps {
            now += pause;
            let (id, before) = (format!("j{one}"), format!("j{other}"));
            let token = backlog.get(&id).map_or(Token { epoch, start: 1 }, |record| match record.state {
                State::Running(token, _) => token,
                _ => record.next_token(epoch),
            });
            let hold = [While::Queued, While::Open, While::Time(70)][usize::from(other % 3)];
            let taken = [Taken::Refuse, Taken::Replace, Taken::Debounce { delay: 20, longest: 50 }];
            let taken = taken[usize::from(one % 3)];
            let unique = Unique { name: format!("n{}", other % 2), hold, taken };
            let spec = Spec {
                after: if other % 2 == 0 && id != before { ids(&[&before]) } else { BTreeSet::new() },
                unique: (pause % 2 == 0).then_some(unique),
                ..Spec::default()
            };
            match kind {
                0..=3 => _ = backlog.add(now, &id, spec, &mut changes),
                4 | 5 => _ = backlog.start(now, &id, token, &mut changes),
                6 => _ = backlog.finish(now, (&id, token), (done(), 0), &mut changes),
                7 => {
                    let failed = Outcome::Failed { error: String::new(), pause: None, for_good: pause % 2 == 0 };
                    _ = backlog.finish(now, (&id, token), (failed, 0), &mut changes);
                }
                8 => _ = backlog.cancel(now, &id, &mut changes),
                9 => _ = backlog.resume(now, &id, None, &mut changes),
                10 => {
                    epoch += 1;
                    _ = backlog.orphan(now, (&id, token), epoch, &mut changes);
                }
                _ => _ = backlog.sweep(now, Retention::all(3, 100), 2, &mut changes),
            }
            check(&backlog);
        }
        // In the end nothing is stuck: what can start runs, and what remains was given up.
        for _ in 0..40 {
            now += 1_000_000;
            backlog.sweep(now, KEEP, 100, &mut changes);
            let startable: Vec<JobId> = backlog.iter().filter(|(_, record)| record.startable().is_some()).map(|(id, _)| id.clone()).collect();
            startable.iter().for_each(|id| run(&mut backlog, now, id, done()));
        }
        for (id, record) in backlog.iter().filter(|(_, record)| record.state == State::Blocked) {
            let waits = |other: &JobId| {
                backlog.get(other).is_some_and(|record| !matches!(record.state, State::Done(_) | State::Cancelled(_)))
            };
            prop_assert!(record.spec.after.iter().any(waits), "{} is stuck", id);
        }
    }
}
