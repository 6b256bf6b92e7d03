//! Limits.

use super::*;

const RATE: Rate = Rate { count: 10, per: 1_000, burst: 3 };

fn until(refused: Result<(), Refused>) -> Option<u64> {
    match refused {
        Err(Refused::Limited { until, .. }) => until,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_rate_allows_a_burst_and_then_tells_the_exact_next_time() {
    let (mut meter, limit) = (Meter::default(), Limit { rate: Some(RATE), ..Limit::default() });
    for _ in 0..3 {
        assert_eq!(meter.may_start(5_000, "t", &limit), Ok(()));
        meter.started(5_000, &limit);
    }
    assert_eq!(until(meter.may_start(5_000, "t", &limit)), Some(5_100));
    assert!(meter.may_start(5_099, "t", &limit).is_err());
    assert_eq!(meter.may_start(5_100, "t", &limit), Ok(()));
    assert!(meter.may_start(4_000, "t", &limit).is_err(), "a clock that goes back allows nothing more");
}

#[test]
fn no_window_has_more_starts_than_burst_and_rate_allow() {
    for rate in [RATE, Rate { count: 7, per: 60, burst: 1 }, Rate { count: 3, per: 100, burst: 9 }] {
        let (mut meter, limit) = (Meter::default(), Limit { rate: Some(rate), ..Limit::default() });
        let mut starts = Vec::new();
        for now in (0..2_000_u64).filter(|now| now % 7 != 3) {
            while meter.may_start(now, "t", &limit).is_ok() {
                meter.started(now, &limit);
                starts.push(now);
            }
        }
        for (at, start) in starts.iter().enumerate() {
            let window = starts[at..].iter().take_while(|other| **other - start < 300).count() as u64;
            let most = u64::from(rate.burst) + 300 * u64::from(rate.count) / rate.per;
            assert!(window <= most, "{window} from {start} on, not {most}");
        }
        assert!(
            starts.len() as u64 >= 1_900 * u64::from(rate.count) * 9 / 10 / rate.per,
            "and not much fewer"
        );
    }
}

#[test]
fn running_and_waiting_jobs_are_counted_apart() {
    let limit = Limit { running: Some(1), waiting: Some(2), ..Limit::default() };
    let mut meter = Meter::default();
    meter.count(None, Phase::Waiting, true);
    assert_eq!((meter.may_wait("t", &limit, 1), meter.may_start(0, "t", &limit)), (Ok(()), Ok(())));
    meter.count(None, Phase::Waiting, true);
    assert!(meter.may_wait("t", &limit, 1).is_err());
    meter.count(Some(Phase::Waiting), Phase::Running, true);
    assert_eq!(until(meter.may_start(0, "t", &limit)), None);
    assert_eq!((meter.waiting, meter.running), (1, 1));
    let freed = meter.freed;
    meter.count(Some(Phase::Running), Phase::Ended, true);
    assert!(meter.freed > freed && meter.may_start(0, "t", &limit).is_ok());
    assert!(!meter.is_idle());
}

#[test]
fn a_meter_without_a_limit_goes_with_its_last_job() {
    let mut meter = Meter::default();
    meter.count(None, Phase::Waiting, false);
    meter.count(Some(Phase::Waiting), Phase::Running, false);
    assert!(!meter.is_idle());
    meter.count(Some(Phase::Running), Phase::Ended, false);
    assert!(meter.is_idle());
}

#[test]
fn a_pause_holds_everything() {
    let limit = Limit { paused: true, ..Limit::default() };
    assert_eq!(until(Meter::default().may_start(0, "t", &limit)), None);
}
