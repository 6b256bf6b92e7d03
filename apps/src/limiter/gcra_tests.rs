//! The step of the limiter and its leases, with time passed in.

use proptest::prelude::*;

use super::*;

const SECOND: Duration = Duration::from_secs(1);
const TODAY: Duration = Duration::from_secs(1_800_000_000);

/// A key on its owner, with requests and answers that are encoded on their way, and a state that expires.
#[derive(Clone, Default)]
struct Owner(Bytes, u128);

impl Owner {
    fn ask(&mut self, action: Action, (cost, lease): (u64, u64), limits: &[Limit], at: Duration) -> Grant {
        self.send(&Request { lease, ..Request::new(action, cost, limits) }, at)
    }

    fn send(&mut self, request: &Request, at: Duration) -> Grant {
        let request = Request::read(&request.write()).unwrap();
        let (grant, next) = request.decide(if at.as_millis() < self.1 { &self.0 } else { &[] }, TODAY + at);
        if let Some((state, ttl)) = next {
            *self = Self(state, at.as_millis() + ttl.as_millis());
        }
        Grant::read(&grant.write()).unwrap()
    }

    fn take(&mut self, cost: u64, limits: &[Limit], at: Duration) -> Decision {
        self.ask(Action::Take, (cost, 0), limits, at).decision
    }
}

#[test]
fn the_rate_is_within_a_thousandth_from_one_a_month_to_ten_million_a_second() {
    let rates = [7, 1_001, 300_000, 9_950_000, 10_000_000].map(|count| (count, SECOND));
    for (count, per) in rates.into_iter().chain([(1, SECOND * 30 * 86_400)]) {
        let (mut owner, limit) = (Owner::default(), [Limit::new(count, per).with_burst(2)]);
        let tries = (0..15_000).map(|step| per.mul_f64(f64::from(step) / 3.0 / count as f64));
        let allowed = tries.filter(|at| owner.take(1, &limit, *at).allowed).count();
        assert!((4_998..=5_002).contains(&allowed), "{allowed} of 5,000 at {count} in {per:?}");
    }
}

#[test]
fn a_refusal_by_one_limit_takes_nothing_from_another() {
    let (mut owner, limits) = (Owner::default(), [Limit::new(2, SECOND), Limit::new(5, SECOND * 3_600)]);
    let allowed =
        [0, 1, 2, 3].map(|at| (0..9).filter(|_| owner.take(1, &limits, SECOND * at).allowed).count());
    assert_eq!(allowed, [2, 2, 1, 0]);
    let refused = owner.take(1, &limits, SECOND * 4);
    assert_eq!((refused.limit, refused.remaining, refused.retry_after_seconds), (5, 0, 716));
}

#[test]
fn a_refund_never_fills_a_bucket_beyond_its_burst() {
    let (mut owner, limit) = (Owner::default(), [Limit::new(5, SECOND)]);
    owner.take(3, &limit, SECOND);
    let left =
        [(Action::Peek, 1), (Action::Refund, 1), (Action::Refund, 5), (Action::Take, 5), (Action::Reset, 0)]
            .map(|(action, cost)| owner.ask(action, (cost, 0), &limit, SECOND).decision.remaining);
    assert_eq!(left, [2, 3, 5, 0, 5]);
}

#[test]
fn a_changed_limit_keeps_the_tokens_that_were_used() {
    let mut owner = Owner::default();
    owner.take(5, &[Limit::new(10, SECOND)], SECOND);
    owner.take(1, &[Limit::new(1, SECOND * 60)], SECOND);
    assert_eq!(owner.take(1, &[Limit::new(100, SECOND)], SECOND).remaining, 94);
    let [slow, quick] = [10, 1_000].map(|count| [Limit::new(count, SECOND * 3_600).with_burst(5)]);
    owner.take(5, &slow, SECOND);
    assert_eq!(owner.take(1, &quick, SECOND).retry_after_seconds, 4);
    assert!(owner.take(1, &quick, SECOND * 5).allowed);
}

#[test]
fn two_versions_with_different_limits_each_count_the_tokens_of_both() {
    let mut owner = Owner::default();
    let day = SECOND * 86_400;
    let [small, large] = [100, 1_000].map(|count| [Limit::new(count, day)]);
    let mut allowed = [0, 0];
    for _ in 0..2_000 {
        allowed[0] += u64::from(owner.take(1, &small, SECOND).allowed);
        allowed[1] += u64::from(owner.take(1, &large, SECOND).allowed);
    }
    assert_eq!(allowed, [50, 950]);
    assert_eq!(owner.take(1, &small, SECOND).retry_after, day / 100, "it is used up, and no more than that");
}

#[test]
fn a_raised_limit_fills_at_its_own_rate() {
    let mut owner = Owner::default();
    let hour = SECOND * 3_600;
    let [small, large] = [100, 10_000].map(|count| [Limit::new(count, hour * 24)]);
    owner.take(100, &small, SECOND);
    let left = [SECOND, hour, hour * 2].map(|at| owner.take(1, &large, at).remaining);
    assert_eq!(left, [9_899, 9_999, 9_999]);
}

#[test]
fn a_bucket_of_0_2_0_is_read_and_its_entry_is_written_as_that_release_reads_it() {
    let limit = Limit::new(10, SECOND * 10);
    let full = (TODAY + SECOND * 4).as_nanos() * 1_000;
    let entry = |full: u128| {
        [&10_000_000_000_u64.to_be_bytes()[..], &full.to_be_bytes(), &1e10_f64.to_be_bytes()].concat()
    };
    let (grant, next) = Request::new(Action::Take, 1, &[limit]).decide(&entry(full), TODAY);
    assert_eq!(grant.decision.remaining, 5);
    assert!(next.unwrap().0.starts_with(&entry(full + 1_000_000_000_000)));
}

#[test]
fn callers_that_can_wait_get_their_tokens_in_the_order_of_their_calls() {
    let mut owner = Owner::default();
    let limit = [Limit::new(1, SECOND).with_burst(3)];
    let delays = [3, 3, 1, 2, 1].map(|cost| {
        let request = Request { patience: SECOND * 5, ..Request::new(Action::Take, cost, &limit) };
        let grant = owner.send(&request, SECOND);
        grant.decision.allowed.then_some(grant.delay.as_secs())
    });
    assert_eq!(delays, [Some(0), Some(3), Some(4), None, Some(5)]);
    assert_eq!(owner.take(1, &limit, SECOND).retry_after, SECOND * 6);
}

proptest! {
    #[test]
    fn waiting_for_retry_after_is_enough_and_a_millisecond_less_is_not(
        (count, burst, per) in (1..5_000_u64, 1..50_u64, 1..100_000_u32),
        (cost, start) in (1..50_u64, 0..1_000_000_u64),
    ) {
        let (millisecond, start) = (Duration::from_millis(1), Duration::from_nanos(start));
        let (mut owner, limit) = (Owner::default(), [Limit::new(count, millisecond * per).with_burst(burst)]);
        prop_assert!(owner.take(burst, &limit, start).allowed);
        let refused = owner.take(cost.min(burst), &limit, start);
        prop_assert_eq!(refused.retry_after_seconds, (refused.retry_after.as_millis() as u64).div_ceil(1_000));
        prop_assert!(!owner.take(cost.min(burst), &limit, start + refused.retry_after - millisecond).allowed);
        prop_assert!(owner.take(cost.min(burst), &limit, start + refused.retry_after).allowed);
    }

    #[test]
    #[ignore = "make ci: it is slow"]
    fn peers_with_leases_never_exceed_the_total_and_reach_most_of_it(
        (count, burst) in (100..2_000_u64, 30..500_u64),
        calls in prop::collection::vec((0..3_usize, 1..4_u64, 0..1_000_u64), 1_000),
    ) {
        let (mut owner, limit) = (Owner::default(), [Limit::new(count, SECOND).with_burst(burst)]);
        let (mut peers, mut now, mut total) = ([(); 3].map(|()| Leases::new(&limit)), Duration::ZERO, 0);
        let most = |now: Duration| burst + count * now.as_micros() as u64 / 1_000_000;
        for (peer, cost, pause) in calls {
            now += Duration::from_micros(pause);
            let decision = peers[peer].take("k", cost, now).unwrap_or_else(|lease| {
                let grant = owner.ask(Action::Take, (cost, lease), &limit, now);
                peers[peer].add("k", cost, grant, now);
                grant.decision
            });
            total += cost * u64::from(decision.allowed);
            prop_assert!(total <= most(now));
        }
        prop_assert!(total >= most(now) * 9 / 10, "{} of {}", total, most(now));
    }
}
