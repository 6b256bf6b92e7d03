//! The life of a job, one sentence a test.

use proptest::prelude::*;

use super::super::retry::Retry;
use super::*;

const RETRY: Retry = Retry { limit: 2, first: 100, longest: 1_000, crashes: 2, used_up: UsedUp::DeadLetter };

fn job(spec: Spec) -> Record {
    Record::new(0, 0, Spec { retry: RETRY, ..spec }, false)
}

fn start(record: &mut Record, now: u64, epoch: u64) -> Token {
    let token = record.next_token(epoch);
    assert_eq!(record.start(now, token), Ok(()));
    token
}

fn failed() -> Outcome {
    Outcome::Failed { error: "no".into(), pause: None, for_good: false }
}

/// Starts it and has it fail; gives when it starts again.
fn fail(record: &mut Record, now: u64) -> Option<u64> {
    let token = start(record, now, 1);
    record.finish(now, token, failed(), 0).expect("its run");
    record.startable()
}

#[test]
fn a_failure_is_tried_again_after_growing_pauses_until_its_retries_are_used_up() {
    let mut record = job(Spec::default());
    assert_eq!(fail(&mut record, 10), Some(60));
    assert_eq!(record.start(59, record.next_token(1)), Err(Refused::Conflict), "early is not run");
    assert_eq!(fail(&mut record, 60), Some(160));
    assert_eq!(fail(&mut record, 160), None);
    assert_eq!((record.state, record.history.len()), (State::Dead(160, Cause::Failed), 3));
}

#[test]
fn a_job_may_be_parked_and_keeps_its_place() {
    let mut record = job(Spec::default());
    record.spec.retry = Retry { limit: 0, used_up: UsedUp::Park, ..RETRY };
    fail(&mut record, 1);
    assert_eq!((record.state, record.state.phase()), (State::Parked, Phase::Waiting));
    assert!(!record.expire(u64::MAX, 0));
}

#[test]
fn a_crash_costs_no_retry_and_has_a_limit_of_its_own() {
    let mut record = job(Spec::default());
    for epoch in 1..=2 {
        let token = start(&mut record, 5, epoch);
        assert!(record.orphan(6, token, epoch + 1));
        assert_eq!((record.state, record.failures), (State::Queued, 0));
    }
    let token = start(&mut record, 7, 3);
    assert!(record.orphan(8, token, 4));
    assert_eq!(
        (record.state, record.crashes),
        (State::Dead(8, Cause::Crashed), 3),
        "it kills whoever runs it"
    );
}

#[test]
fn a_job_that_has_just_started_is_not_taken_by_who_looks_for_orphans() {
    let mut record = job(Spec::default());
    let left = start(&mut record, 0, 1);
    assert!(record.orphan(1, left, 2));
    let token = start(&mut record, 2, 2);
    let before = record.clone();
    assert!(!record.orphan(3, left, 2), "that start was seen to");
    assert!(!record.orphan(3, token, 1), "an owner before");
    assert_eq!(record, before);
}

#[test]
fn a_start_that_its_owner_had_given_up_is_no_crash() {
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 7);
    assert!(record.orphan(1, token, 7));
    assert_eq!((record.state, record.crashes, record.failures), (State::Queued, 0, 0));
    assert_eq!(record.start(2, token), Err(Refused::Conflict), "and does not come back");
}

#[test]
fn what_is_handed_back_costs_nothing() {
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 1);
    assert_eq!(record.finish(5, token, Outcome::HandedBack(0), 0), Ok(()));
    assert_eq!((record.state, record.failures, record.crashes), (State::Queued, 0, 0));
    let token = start(&mut record, 5, 1);
    assert_eq!(record.finish(6, token, Outcome::HandedBack(50), 0), Ok(()));
    assert_eq!((record.startable(), record.failures), (Some(56), 0), "its handler wants to be asked later");
}

#[test]
fn the_first_result_with_a_valid_token_counts_and_others_are_refused() {
    let mut record = job(Spec::default());
    let old = start(&mut record, 0, 1);
    assert!(record.orphan(1, old, 2));
    assert_eq!(record.finish(2, old, Outcome::Done(vec![1]), 0), Err(Refused::Fenced));
    let new = start(&mut record, 3, 2);
    assert_eq!((record.check(old), record.check(new)), (Err(Refused::Fenced), Ok(())));
    assert_eq!(record.finish(4, old, failed(), 0), Err(Refused::Fenced));
    assert_eq!(record.finish(5, new, Outcome::Done(vec![2]), 0), Ok(()));
    assert_eq!((record.state, &record.result[..]), (State::Done(5), &[2][..]));
}

#[test]
fn the_same_start_or_report_again_changes_nothing() {
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 1);
    let running = record.clone();
    assert_eq!((record.start(9, token), &record), (Ok(()), &running));
    record.finish(9, token, failed(), 0).expect("its run");
    let retrying = record.clone();
    assert_eq!((record.finish(10, token, failed(), 0), &record), (Ok(()), &retrying));
}

#[test]
fn a_job_for_next_year_waits_without_a_lease_and_is_not_early() {
    const YEAR: u64 = 366 * 86_400_000;
    let mut record = job(Spec { due: YEAR, ..Spec::default() });
    assert_eq!((record.state, record.ends()), (State::Delayed(YEAR), None));
    for now in [0, 1 << 31, 1 << 32, YEAR - 1] {
        assert_eq!(record.start(now, record.next_token(1)), Err(Refused::Conflict));
        assert!(!record.orphan(now, Token { epoch: 0, start: 0 }, 99));
    }
    start(&mut record, YEAR, 1);
}

#[test]
fn who_resumes_a_job_by_hand_gives_it_all_its_tries_and_its_history_stays() {
    let mut record = job(Spec { deadline: Some(900), ..Spec::default() });
    assert_eq!(record.resume(0, None), Err(Refused::Conflict), "it waits already");
    let token = start(&mut record, 0, 1);
    record.orphan(1, token, 2);
    for now in [200, 400, 700] {
        fail(&mut record, now);
    }
    assert!(record.state.is_dead());
    assert_eq!(record.resume(1_000, Some(vec![7])), Ok(()));
    assert_eq!((record.state, record.failures, record.crashes), (State::Queued, 0, 0));
    assert_eq!((record.history.len(), &record.spec.payload[..]), (3, &[7][..]));
    assert!(fail(&mut record, 1_000).is_some(), "it is tried again");
}

#[test]
fn a_cancelled_job_is_not_tried_again_whatever_its_run_reports() {
    for (outcome, state) in [
        (failed(), State::Cancelled(5)),
        (Outcome::HandedBack(0), State::Cancelled(5)),
        (Outcome::Done(Vec::new()), State::Done(5)),
    ] {
        let mut record = job(Spec::default());
        let token = start(&mut record, 0, 1);
        record.cancel(1);
        assert_eq!(record.check(token), Ok(()), "how it ends is up to its handler");
        record.finish(5, token, outcome, 0).expect("its run");
        record.cancel(6);
        assert_eq!(record.state, state);
    }
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 1);
    record.cancel(1);
    record.orphan(2, token, 2);
    assert_eq!(record.state, State::Cancelled(2));
}

#[test]
fn a_resident_starts_again_for_ever_and_a_new_trouble_begins_with_a_short_pause() {
    let mut record = job(Spec { work: Work::Resident, ..Spec::default() });
    let mut now = 0;
    for _ in 0..20 {
        now = fail(&mut record, now).expect("it starts again");
    }
    assert_eq!(fail(&mut record, now), Some(now + 500));
    now += 500;
    let token = start(&mut record, now, 1);
    record.finish(now + 1_001, token, failed(), 0).expect("its run");
    assert_eq!(record.startable(), Some(now + 1_051));
    for epoch in 2..20 {
        let token = start(&mut record, epoch * 10_000, epoch);
        record.orphan(epoch * 10_000 + 1_001, token, epoch + 1);
    }
    assert_eq!((record.state, record.crashes), (State::Queued, 1), "nodes die now and then in a long life");
}

#[test]
fn a_job_is_given_up_at_its_deadline() {
    let mut waiting = job(Spec { deadline: Some(100), ..Spec::default() });
    assert_eq!((waiting.expire(99, 0), waiting.ends()), (false, Some(100)));
    assert_eq!(waiting.start(100, waiting.next_token(1)), Err(Refused::Conflict));
    assert!(waiting.expire(100, 0));
    assert_eq!(waiting.state, State::Dead(100, Cause::Deadline));
    let mut failing = job(Spec { deadline: Some(100), ..Spec::default() });
    assert_eq!(fail(&mut failing, 70), None, "there is no time for another try");
    assert_eq!(failing.state, State::Dead(70, Cause::Deadline));
}

#[test]
fn somebody_else_may_say_how_a_job_ended_but_not_for_ever() {
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 1);
    record.finish(1, token, Outcome::Later(50), 0).expect("its run");
    assert_eq!((record.state, record.state.phase()), (State::Awaiting(1, 50), Phase::Running));
    assert!(!record.orphan(2, token, 9), "it does not depend on its node any more");
    assert_eq!(record.complete(3, 2, Outcome::Done(Vec::new()), 0), Err(Refused::Conflict));
    assert!(!record.expire(49, 0) && record.expire(50, 0));
    assert_eq!((record.failures, record.startable()), (1, Some(100)));
    assert_eq!(record.complete(51, 1, Outcome::Done(Vec::new()), 0), Err(Refused::Conflict), "too late");
    let token = start(&mut record, 100, 1);
    record.finish(101, token, Outcome::Later(500), 0).expect("its run");
    assert_eq!(record.complete(102, 2, Outcome::Done(vec![9]), 0), Ok(()));
    assert_eq!((record.state, &record.result[..]), (State::Done(102), &[9][..]));
}

#[test]
fn a_job_whose_end_is_awaited_can_be_cancelled_at_once() {
    let mut record = job(Spec::default());
    let token = start(&mut record, 0, 1);
    record.finish(1, token, Outcome::Later(50), 0).expect("its run");
    record.cancel(2);
    assert_eq!(record.state, State::Cancelled(2));
}

#[test]
fn a_kind_is_served_in_the_versions_that_a_program_knows() {
    let kinds = Kinds(BTreeMap::from([("mail".to_owned(), (2, 3))]));
    let kind = |name: &str, version| Kind { name: name.into(), version };
    let served = [1, 2, 3, 4].map(|version| kinds.serve(&kind("mail", version)));
    assert_eq!((served, kinds.serve(&kind("post", 2))), ([false, true, true, false], false));
}

#[test]
fn a_job_pins_its_slot_as_it_says() {
    let pins = |moves: Moves| (moves.pins(false), moves.pins(true));
    let all = [Moves::Always, Moves::Idle, Moves::Never].map(pins);
    assert_eq!(all, [(false, false), (false, true), (true, true)]);
}

proptest! {
    #[test]
    fn at_most_one_report_counts_for_each_start(
        steps in prop::collection::vec((0_u8..9, 0_u64..4, 0_u64..4, 1_u64..300), 0..200),
    ) {
        let mut record = job(Spec { deadline: Some(20_000), ..Spec::default() });
        let (mut now, mut epoch, mut counted, mut ended) = (0, 1, 0, false);
        for (kind, back, chance, pause) in steps {
            now += pause;
            let before = record.clone();
            let token = Token { epoch: epoch - back.min(epoch), start: (record.starts + 1).saturating_sub(chance) };
            match kind {
                0 | 1 => _ = record.start(now, record.next_token(epoch)),
                2 => _ = record.start(now, token),
                3 | 4 => {
                    let outcome = [failed(), Outcome::HandedBack(chance), Outcome::Later(now + 9), Outcome::Done(vec![])];
                    let outcome = outcome[usize::try_from(pause % 4).expect("small")].clone();
                    let was = before.check(token).is_ok();
                    let done = record.finish(now, token, outcome, chance).is_ok();
                    prop_assert!(was || record == before, "a report from elsewhere changes nothing");
                    prop_assert!(!was || done);
                    counted += u64::from(was);
                }
                5 => {
                    epoch += 1;
                    if let State::Running(left, _) = record.state {
                        prop_assert!(record.orphan(now, left, epoch));
                    }
                }
                6 => _ = record.expire(now, chance),
                7 if pause % 5 == 0 => record.cancel(now),
                _ => _ = record.resume(now, None),
            }
            prop_assert!(record.starts >= before.starts && counted <= record.starts);
            prop_assert!(record.failures <= u32::try_from(record.starts).expect("few"));
            let over = |record: &Record| matches!(record.state, State::Done(_) | State::Cancelled(_));
            prop_assert!(!ended || record.state == before.state, "what has ended stays so");
            ended = over(&record);
        }
    }
}
