//! Which job is next.

use proptest::prelude::*;

use super::super::job::{Outcome, Spec, Token};
use super::super::limit::Meter;
use super::*;

fn kind(name: &str) -> Kind {
    Kind { name: name.into(), version: 0 }
}

/// A queue of a node with handlers for `a` and `b`.
fn queue() -> Queue {
    Queue::new(Kinds(["a", "b"].map(|name| (name.to_owned(), (0, 0))).into()))
}

fn place(id: &str) -> Place {
    (0, id.into())
}

struct Jobs {
    queue: Queue,
    records: BTreeMap<Place, Record>,
}

impl Jobs {
    fn new() -> Self {
        Self { queue: queue(), records: BTreeMap::new() }
    }

    fn add(&mut self, now: u64, id: &str, spec: Spec) {
        let kind = if spec.kind == Kind::default() { kind("a") } else { spec.kind.clone() };
        let record = Record::new(now, self.records.len() as u64, Spec { kind, ..spec }, false);
        self.queue.put(&place(id), &record);
        self.records.insert(place(id), record);
    }

    fn keyed(&mut self, now: u64, id: &str, at_once: u32) {
        self.add(now, id, Spec { key: Some("k".into()), at_once, ..Spec::default() });
    }

    fn change(&mut self, id: &str, step: impl FnOnce(&mut Record)) {
        let record = self.records.get_mut(&place(id)).expect("a job");
        step(record);
        self.queue.put(&place(id), record);
    }

    /// All that can start now, in order.
    fn start(&mut self, now: u64) -> Vec<JobId> {
        let mut started = Vec::new();
        while let Some(place) = self.queue.next(now) {
            let record = self.records.get_mut(&place).expect("a job");
            record.start(now, record.next_token(1)).expect("it can start");
            self.queue.put(&place, record);
            started.push(place.1);
        }
        started
    }

    fn finish(&mut self, now: u64, id: &str, outcome: Outcome) {
        self.change(id, |record| {
            let token = Token { epoch: 1, start: record.starts };
            record.finish(now, token, outcome, 0).expect("its run");
        });
    }
}

fn failed() -> Outcome {
    Outcome::Failed { error: String::new(), pause: Some(50), for_good: false }
}

#[test]
fn jobs_of_a_key_keep_their_order_whatever_the_clocks_of_their_clients_show() {
    let mut jobs = Jobs::new();
    jobs.keyed(100_005, "first", 1);
    jobs.keyed(100_000, "from a slow clock", 1);
    jobs.add(100_010, "urgent", Spec { key: Some("k".into()), priority: 1, ..Spec::default() });
    assert_eq!(jobs.start(100_010), ["first"]);
}

#[test]
fn priority_comes_first_and_age_makes_up_for_it() {
    const NOW: u64 = 1_000 * AGEING;
    let mut jobs = Jobs::new();
    let with = |priority| Spec { priority, ..Spec::default() };
    jobs.add(NOW, "old", with(0));
    jobs.add(NOW + AGEING, "high", with(1));
    jobs.add(NOW + AGEING - 1, "low", with(0));
    jobs.add(NOW + AGEING - 1, "higher", with(2));
    assert_eq!(jobs.start(NOW + AGEING), ["higher", "old", "high", "low"], "nothing waits for ever");
}

#[test]
fn jobs_of_a_key_run_one_after_the_other_and_in_order() {
    let mut jobs = Jobs::new();
    for id in ["1", "2", "3"] {
        jobs.keyed(0, id, 1);
    }
    jobs.add(0, "free", Spec::default());
    assert_eq!(jobs.start(0), ["1", "free"]);
    jobs.finish(1, "1", failed());
    assert_eq!(jobs.start(50), Vec::<String>::new(), "one that is tried again keeps the key");
    assert_eq!(jobs.start(51), ["1"]);
    jobs.finish(52, "1", Outcome::HandedBack(0));
    assert_eq!(jobs.start(52), ["1"], "what was handed back is first again");
    jobs.finish(53, "1", Outcome::Done(Vec::new()));
    assert_eq!(jobs.start(53), ["2"]);
    jobs.change("2", |record| record.state = State::Parked);
    assert_eq!(jobs.start(54), Vec::<String>::new(), "a parked one keeps its place");
    jobs.change("2", |record| record.resume(55, None).expect("it is parked"));
    assert_eq!(jobs.start(55), ["2"]);
}

/// A slot is read again while a job of a key runs, and an earlier one of that key is due by now.
#[test]
fn a_job_that_runs_keeps_its_key_though_an_earlier_one_comes_back_first() {
    let mut jobs = Jobs::new();
    jobs.keyed(0, "earlier", 1);
    jobs.keyed(1, "running", 1);
    jobs.queue = queue();
    for (id, given) in [("earlier", false), ("running", true)] {
        let record = &jobs.records[&place(id)];
        if given { jobs.queue.put_given(&place(id), record) } else { jobs.queue.put(&place(id), record) }
    }
    assert_eq!(jobs.queue.next(2), None);
    jobs.queue.remove(&place("running"));
    assert_eq!(jobs.queue.next(3), Some(place("earlier")));
}

#[test]
fn a_key_may_have_several_at_once() {
    let mut jobs = Jobs::new();
    for id in ["1", "2", "3", "4"] {
        jobs.keyed(0, id, 2);
    }
    assert_eq!(jobs.start(0), ["1", "2"]);
    jobs.finish(1, "2", failed());
    assert_eq!(jobs.start(1), ["3"], "order is not kept, so the one that failed lets others by");
}

#[test]
fn an_earlier_job_that_arrives_late_comes_first() {
    let mut jobs = Jobs::new();
    jobs.keyed(0, "first", 1);
    jobs.keyed(0, "second", 1);
    let (place, record) = (place("first"), jobs.records[&place("first")].clone());
    jobs.queue.remove(&place);
    jobs.queue.put(&place, &record);
    assert_eq!(jobs.start(0), ["first"]);
}

#[test]
fn a_delayed_job_is_found_when_it_is_due_and_not_before() {
    const MONTH: u64 = 30 * 86_400_000;
    let mut jobs = Jobs::new();
    jobs.add(0, "later", Spec { due: MONTH, ..Spec::default() });
    assert_eq!((jobs.start(1 << 31), jobs.queue.next_turn()), (vec![], Some(MONTH)));
    assert_eq!(jobs.start(MONTH), ["later"]);
}

#[test]
fn one_tenant_with_very_much_work_does_not_keep_the_others_back() {
    let mut jobs = Jobs::new();
    for number in 0..2_000 {
        jobs.add(0, &format!("big-{number}"), Spec { tenant: "big".into(), priority: 9, ..Spec::default() });
    }
    for number in 0..90 {
        jobs.add(
            1,
            &format!("small-{number}"),
            Spec { tenant: format!("t{}", number % 9).into(), ..Spec::default() },
        );
    }
    let started = jobs.start(1);
    let last = started.iter().rposition(|id| id.starts_with("small")).expect("they have run");
    assert!(last < 100, "the last of 90 was number {last}");
    assert_eq!(started.len(), 2_090);
}

#[test]
fn a_job_without_a_handler_here_waits_until_its_slot_goes_to_another_node() {
    let mut jobs = Jobs::new();
    jobs.add(0, "new", Spec { kind: Kind { name: "a".into(), version: 1 }, ..Spec::default() });
    jobs.add(0, "known", Spec::default());
    jobs.add(0, "odd", Spec { kind: kind("z"), ..Spec::default() });
    let able = |names: &'static [&str]| {
        move |_: SlotId, kind: &Kind| names.contains(&&*kind.name).then_some(kind.version.into())
    };
    assert!(jobs.queue.is_mixed(place("new").0));
    assert!(jobs.queue.misplaced(0, able(&[])).is_empty(), "nobody can run them");
    assert!(jobs.queue.misplaced(0, able(&["z"])).is_empty(), "ours has waited longer");
    assert_eq!(jobs.queue.misplaced(0, able(&["a", "z"])), [(place("new").0, 1)].into());
    assert_eq!(jobs.start(0), ["known"]);
    assert_eq!(jobs.queue.misplaced(0, able(&["z"])), [(place("odd").0, 0)].into());
    assert_eq!(jobs.records[&place("odd")].failures, 0);
}

fn limited(name: &str, until: Option<u64>, freed: u64) -> Refused {
    Refused::Limited { name: name.into(), until, freed }
}

#[test]
fn a_limit_holds_back_what_it_concerns_until_its_time() {
    let mut jobs = Jobs::new();
    jobs.add(0, "1", Spec { tenant: "t".into(), ..Spec::default() });
    jobs.add(0, "2", Spec { tenant: "t".into(), ..Spec::default() });
    jobs.add(0, "3", Spec { tenant: "u".into(), ..Spec::default() });
    let first = jobs.queue.next(0).expect("a job");
    jobs.queue.refused(&first, &jobs.records[&first], &limited("tenant/t", Some(700), 3));
    assert_eq!((jobs.start(699), jobs.queue.next_turn()), (vec!["3".into()], Some(700)));
    assert_eq!(jobs.start(700), ["1", "2"], "in order, and exactly then");
    assert_eq!((jobs.records[&first].starts, jobs.records[&first].failures), (1, 0), "waiting is no attempt");
}

#[test]
fn a_full_kind_lets_other_kinds_by_and_a_full_key_other_keys() {
    let mut jobs = Jobs::new();
    jobs.add(0, "1", Spec::default());
    jobs.add(0, "2", Spec { kind: kind("b"), ..Spec::default() });
    jobs.add(1, "3", Spec { kind: kind("b"), key: Some("x".into()), ..Spec::default() });
    let refused = jobs.queue.next(0).expect("a job");
    jobs.queue.refused(&refused, &jobs.records[&refused], &limited("kind/a", None, 3));
    assert_eq!(jobs.queue.next(0), Some(place("2")));
    let keyed = jobs.queue.next(0).expect("a job");
    jobs.queue.refused(&keyed, &jobs.records[&keyed], &limited("key/x", None, 0));
    jobs.add(1, "4", Spec { kind: kind("b"), ..Spec::default() });
    assert_eq!((jobs.queue.next(0), jobs.queue.next(0)), (Some(place("4")), None));
    assert!(jobs.queue.held().eq(["key/x", "kind/a"]));
    jobs.queue.release("kind/a", 4);
    jobs.queue.release("key/x", 1);
    assert_eq!((jobs.start(0), jobs.queue.held().count()), (vec!["1".into(), "3".into()], 0));
}

#[test]
fn a_delayed_job_that_a_limit_held_back_does_not_overtake_its_key() {
    let mut jobs = Jobs::new();
    jobs.keyed(5, "0", 1);
    jobs.queue.remove(&place("0")); // the queue learns of it later
    jobs.add(10, "1", Spec { key: Some("k".into()), due: 20, ..Spec::default() });
    let first = jobs.queue.next(20).expect("a job");
    jobs.queue.refused(&first, &jobs.records[&first], &limited("kind/a", None, 0));
    jobs.queue.release("kind/a", 1);
    jobs.change("0", |_| {});
    assert_eq!(jobs.start(20), ["0"], "it was asked for earlier");
}

#[test]
fn no_wake_up_is_lost_when_room_comes_before_the_refusal_is_known() {
    let mut jobs = Jobs::new();
    jobs.add(0, "1", Spec { tenant: "t".into(), ..Spec::default() });
    let meter = Meter { running: 1, freed: 7, ..Meter::default() };
    let first = jobs.queue.next(0).expect("a job");
    let now = Meter { running: 0, freed: 8, ..meter }; // the other job ends while the refusal is on its way
    jobs.queue.refused(&first, &jobs.records[&first], &limited("tenant/t", None, meter.freed));
    assert_eq!(jobs.queue.next(0), None);
    jobs.queue.release("tenant/t", meter.freed);
    assert_eq!(jobs.queue.next(0), None, "nothing has changed");
    jobs.queue.release("tenant/t", now.freed);
    assert_eq!(jobs.queue.next(0), Some(first));
}

#[test]
fn a_slot_that_is_not_ours_is_forgotten() {
    let mut jobs = Jobs::new();
    jobs.keyed(0, "1", 1);
    jobs.keyed(0, "2", 1);
    let other = (1, "3".into());
    jobs.queue.put(&other, &jobs.records[&place("1")]);
    jobs.queue.drop_slot(0);
    assert_eq!((jobs.queue.next(0), jobs.queue.next(0)), (Some(other), None));
    assert_eq!([0, 1].map(|slot| jobs.queue.jobs.of_slot(slot).count()), [0, 1]);
}

#[test]
fn what_is_over_by_time_is_told_until_it_is_seen_to() {
    let mut jobs = Jobs::new();
    jobs.add(0, "1", Spec { deadline: Some(50), due: 900, ..Spec::default() });
    assert_eq!((jobs.queue.overdue(49).count(), jobs.queue.next_turn()), (0, Some(50)));
    assert!(jobs.queue.overdue(50).eq([&place("1")]) && jobs.queue.overdue(51).eq([&place("1")]));
    jobs.change("1", |record| assert!(record.expire(51, 0)));
    assert_eq!((jobs.queue.overdue(99).count(), jobs.queue.next_turn()), (0, None));
}

/// Whether a job can start, by its record and those of its key.
fn can_start(jobs: &Jobs, place: &Place, taken: &BTreeSet<Place>, now: u64) -> bool {
    let record = &jobs.records[place];
    let is_ready = |place: &Place, record: &Record| {
        record.startable().is_some_and(|due| due <= now) && !taken.contains(place)
    };
    let has_key = |place: &Place, record: &Record| {
        let keeps = record.spec.at_once == 1 && matches!(record.state, State::Retrying(_) | State::Parked);
        taken.contains(place) || keeps || record.state.phase() == Phase::Running
    };
    if !is_ready(place, record) || record.spec.kind.name == "z" {
        return false;
    }
    if record.spec.key.is_none() || has_key(place, record) {
        return true;
    }
    let of_key = || jobs.records.iter().filter(|(_, other)| other.spec.key == record.spec.key);
    let open = of_key().filter(|(place, other)| has_key(place, other)).count();
    let before = of_key()
        .filter(|(place, other)| is_ready(place, other) && !has_key(place, other) && other.seq < record.seq);
    open + before.count() < record.spec.at_once as usize
}

proptest! {
    #[test]
    fn what_can_start_is_found_and_nothing_else(
        steps in prop::collection::vec((0_u8..12, 0_u8..10, 0_u64..40), 0..120),
    ) {
        let (mut jobs, mut now, mut taken) = (Jobs::new(), 9 * AGEING, BTreeSet::new());
        let mut freed = 0;
        for (step, pick, pause) in steps {
            now += pause;
            let id = format!("j{pick}");
            let record = jobs.records.get(&place(&id)).cloned();
            match (step, record) {
                (0..=2, None) => {
                    let key = (pick % 3 > 0).then(|| format!("k{}", pick % 3));
                    let at_once = if pick % 3 == 2 { 2 } else { 1 };
                    let kind = kind(["a", "b", "b", "z"][usize::from(pick % 4)]);
                    let (tenant, due) = (format!("t{}", pick % 2), if pause % 3 == 0 { now + pause } else { 0 });
                    let priority = u8::try_from(pause % 2).expect("small");
                    jobs.add(now, &id, Spec { kind, key, at_once, tenant: tenant.into(), due, priority, ..Spec::default() });
                }
                (3..=5, _) => {
                    let can: Vec<Place> = jobs.records.keys().filter(|place| can_start(&jobs, place, &taken, now)).cloned().collect();
                    let held = jobs.queue.held().count() > 0;
                    match jobs.queue.next(now) {
                        Some(place) => {
                            prop_assert!(can.contains(&place), "{:?} cannot start", place);
                            taken.insert(place);
                        }
                        None => prop_assert!(held || can.is_empty(), "{:?} could start", can),
                    }
                }
                (6, Some(mut record)) if taken.contains(&place(&id)) => {
                    record.start(now, record.next_token(1)).expect("it was given");
                    taken.remove(&place(&id));
                    jobs.change(&id, |known| *known = record);
                }
                (7, Some(record)) if taken.remove(&place(&id)) => {
                    let names = limit::names(&record.spec);
                    let name = &names[usize::from(pick) % names.len()];
                    let until = (pause % 2 == 0).then_some(now + pause);
                    jobs.queue.refused(&place(&id), &record, &limited(name, until, freed));
                }
                (8..=9, Some(record)) if record.state.phase() == Phase::Running => {
                    let outcome = if pause % 2 == 0 { failed() } else { Outcome::Done(Vec::new()) };
                    jobs.finish(now, &id, outcome);
                }
                (10, Some(record)) if !taken.contains(&place(&id)) => {
                    jobs.queue.put(&place(&id), &record);
                }
                (11, _) => {
                    freed += 1;
                    let held: Vec<String> = jobs.queue.held().map(str::to_owned).collect();
                    held.iter().for_each(|name| jobs.queue.release(name, freed));
                }
                _ => {}
            }
        }
    }
}
