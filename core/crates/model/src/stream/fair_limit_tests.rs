//! Tests of the fairness of a shared limit.

use proptest::prelude::*;

use super::*;

const BACKLOG_EVENTS: usize = 100;

#[test]
fn a_sole_member_has_all_permits_until_another_joins() {
    let mut limit = FairLimit::new(4);
    let first = limit.join();
    limit.start(first, 1, 0);
    assert_eq!(limit.share(first).granted, 3);
    let second = limit.join();
    limit.request(second, BACKLOG_EVENTS);
    assert_eq!((limit.share(first).granted, limit.share(second).granted), (0, 3));
}

#[test]
fn a_quick_member_keeps_its_permit_beside_a_slow_one() {
    let mut limit = FairLimit::new(4);
    let [slow, quick] = [limit.join(), limit.join()];
    limit.request(slow, BACKLOG_EVENTS);
    limit.start(slow, 4, BACKLOG_EVENTS);
    limit.request(quick, BACKLOG_EVENTS);
    limit.finish(slow, 1);
    for _ in 0..3 {
        assert_eq!(limit.share(quick).granted, 1);
        limit.start(quick, 1, BACKLOG_EVENTS);
        limit.finish(quick, 1);
    }
}

#[test]
fn members_take_turns_if_there_are_fewer_permits() {
    let mut limit = FairLimit::new(1);
    let members = [limit.join(), limit.join(), limit.join()];
    for member in members {
        limit.request(member, BACKLOG_EVENTS);
    }
    for member in members.repeat(3) {
        assert_eq!(limit.share(member).granted, 1);
        limit.start(member, 1, BACKLOG_EVENTS);
        limit.finish(member, 1);
    }
}

proptest! {
    #[test]
    fn no_permit_is_lost_or_granted_above_the_limit(
        steps in prop::collection::vec((0..9, 1..5_u64, 0..6_usize), 0..200),
    ) {
        let mut limit = FairLimit::new(3);
        for (step, member, count) in steps {
            let share = limit.share(member);
            match step {
                0 => _ = limit.join(),
                1 => limit.leave(member),
                2 => limit.set_limit(count + 1),
                3 | 4 => limit.request(member, count),
                5 | 6 => limit.start(member, count.min(share.granted), count),
                _ => limit.finish(member, count.min(share.running)),
            }
            let in_flight: usize = limit.shares.values().map(|share| share.in_flight()).sum();
            prop_assert_eq!(in_flight, limit.in_flight);
            for share in limit.shares.values() {
                prop_assert!(share.granted == 0 || in_flight <= limit.limit());
                prop_assert!(share.wanted == 0 || in_flight >= limit.limit());
            }
        }
    }
}
