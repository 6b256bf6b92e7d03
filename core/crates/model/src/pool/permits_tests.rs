//! Permits of a node: how many it asks for, uses and gives back.

use smol_str::SmolStr;

use super::{Ask, Permits};

const LIMIT: SmolStr = SmolStr::new_static("kind/mail");

/// How many it keeps, and how many more it wants.
fn asked(permits: &mut Permits, now: u64) -> (u64, u64) {
    let asks = permits.ask(now).expect("it asks");
    (asks[0].keeps, asks[0].more)
}

#[test]
fn a_node_asks_at_once_for_as_many_as_it_can_use_and_then_for_what_it_needs() {
    let mut permits = Permits::new(64);
    assert!(!permits.take(0, &[LIMIT]));
    assert_eq!(asked(&mut permits, 0), (0, 64));
    assert_eq!(permits.ask(2_000), None, "it has asked, and there was no answer");
    permits.answered([(LIMIT, 64)]);
    for _ in 0..3 {
        assert!(permits.take(0, &[LIMIT]) && permits.take(0, &[LIMIT]));
        permits.give_back(&[LIMIT]);
        permits.give_back(&[LIMIT]);
    }
    assert_eq!(permits.ask(999), None);
    assert_eq!(asked(&mut permits, 1_000), (2, 0), "as many as it used at once");
    permits.answered([(LIMIT, 0)]);
    assert_eq!(asked(&mut permits, 2_000), (0, 0), "it has needed none");
    permits.answered([]);
    assert_eq!(permits.ask(3_000), None, "and has none");
}

#[test]
fn no_more_jobs_have_permits_than_the_engine_has_given() {
    let mut permits = Permits::new(64);
    permits.miss(0, &LIMIT);
    assert_eq!(asked(&mut permits, 0), (0, 64));
    permits.answered([(LIMIT, 2)]);
    assert!(permits.take(0, &[LIMIT]) && permits.take(0, &[LIMIT]) && !permits.take(0, &[LIMIT]));
    permits.give_back(&[LIMIT]);
    permits.give_back(&[LIMIT]);
    permits.forget();
    assert!(!permits.take(0, &[LIMIT]), "of a limit that is another now it has none");
}

#[test]
fn what_it_gives_up_it_does_not_use_while_it_waits_for_the_answer() {
    let mut permits = Permits::new(8);
    permits.miss(0, &LIMIT);
    permits.ask(0);
    permits.answered([(LIMIT, 8)]);
    assert!(permits.take(0, &[LIMIT]));
    assert_eq!(asked(&mut permits, 1_000), (1, 0));
    assert!(!permits.take(0, &[LIMIT]), "the engine may have taken it back");
    permits.answered([]);
    assert!(!permits.take(0, &[LIMIT]), "nobody knows what the engine did");
    permits.give_back(&[LIMIT]);
    assert!(permits.take(0, &[LIMIT]), "this one it has");
}

#[test]
fn a_job_of_two_limits_needs_a_permit_of_each() {
    let mut permits = Permits::new(8);
    let other = SmolStr::new_static("tenant/acme");
    permits.miss(0, &LIMIT);
    permits.ask(0);
    permits.answered([(LIMIT, 1)]);
    assert!(!permits.take(0, &[LIMIT, other.clone()]));
    let asks = [Ask { limit: LIMIT, keeps: 1, more: 7 }, Ask { limit: other.clone(), keeps: 0, more: 8 }];
    assert_eq!(permits.ask(1_000), Some(asks.to_vec()));
    permits.answered([(other.clone(), 1)]);
    assert!(permits.take(0, &[LIMIT, other.clone()]) && !permits.take(0, &[other]));
}

#[test]
fn a_job_that_takes_long_has_spent_its_permit_and_others_get_none_for_a_while() {
    let mut permits = Permits::new(3);
    permits.miss(0, &LIMIT);
    permits.ask(0);
    permits.answered([(LIMIT, 3)]);
    assert!(permits.take(0, &[LIMIT]) && permits.take(0, &[LIMIT]));
    permits.spend(5, &[LIMIT]);
    assert!(!permits.take(5, &[LIMIT]));
    assert_eq!(
        asked(&mut permits, 5),
        (1, 0),
        "the engine takes back what is not used, and what it counts itself"
    );
    permits.answered([]);
    assert!(!permits.take(9_000, &[LIMIT]));
    assert_eq!(asked(&mut permits, 9_000), (1, 0));
    permits.answered([]);
    assert!(!permits.take(11_000, &[LIMIT]));
    assert_eq!(asked(&mut permits, 11_000), (1, 2), "it tries again");
}

#[test]
fn a_node_that_needs_none_asks_when_the_engine_may_count_what_nobody_has() {
    let mut permits = Permits::new(8);
    let none = Some(Vec::new());
    assert_eq!(permits.ask(0), none, "others may have died before it came");
    permits.unanswered();
    assert_eq!(permits.ask(999), None, "an engine that is away is not asked without end");
    assert_eq!(permits.ask(1_000), none);
    permits.answered([]);
    assert_eq!(permits.ask(5_000), None);
    permits.ask_soon();
    assert_eq!(permits.ask(5_000), none);
    permits.answered([]);
    assert_eq!(permits.ask(9_000), None);
}

#[test]
fn a_node_that_has_just_joined_asks_as_soon_as_a_job_needs_a_permit() {
    let mut permits = Permits::new(8);
    assert_eq!(permits.ask(0), Some(Vec::new()));
    permits.answered([]);
    assert!(!permits.take(5, &[LIMIT]));
    assert_eq!(asked(&mut permits, 5), (0, 8));
}
