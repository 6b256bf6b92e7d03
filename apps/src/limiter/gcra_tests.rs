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
        let request = Request::read(&Request { action, cost, lease, limits: limits.into() }.write()).unwrap();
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
fn a_changed_count_keeps_the_share_that_is_used_up() {
    let mut owner = Owner::default();
    owner.take(5, &[Limit::new(10, SECOND)], SECOND);
    owner.take(1, &[Limit::new(1, SECOND * 60)], SECOND);
    assert_eq!(owner.take(1, &[Limit::new(100, SECOND)], SECOND).remaining, 49);
    let [slow, quick] = [10, 1_000].map(|count| [Limit::new(count, SECOND * 3_600).with_burst(5)]);
    owner.take(5, &slow, SECOND);
    assert_eq!(owner.take(1, &quick, SECOND).retry_after_seconds, 4);
    assert!(owner.take(1, &quick, SECOND * 5).allowed);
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
