//! Who may act, and who is dead.

use super::*;

/// Looks at these moments of its own clock, and sees these counts of another.
fn watch(incarnation: &mut Lease, looks: &[(u64, u64)]) -> Vec<Vec<(MemberId, u64)>> {
    looks.iter().map(|(now, beat)| incarnation.see(&[(2, *beat)], *now)).collect()
}

#[test]
fn a_node_counts_its_lease_from_when_it_asked_and_stops_before_it_ends() {
    let mut incarnation = Lease::new(LEASE);
    assert!(!incarnation.is_on(1), "nothing was confirmed");
    incarnation.renewed(1_000, 1_000);
    assert_eq!(
        (incarnation.until(), incarnation.is_on(5_249), incarnation.is_on(5_250)),
        (5_250, true, false)
    );
    incarnation.renewed(900, 900);
    assert_eq!(incarnation.until(), 5_250, "an answer that was overtaken changes nothing");
}

/// When it renews and when it looks within ten seconds, if the engine's clock is so far ahead of its own.
fn plan(incarnation: &mut Lease, ahead: u64) -> (Vec<u64>, Vec<u64>) {
    let (mut renewals, mut looks) = (Vec::new(), Vec::new());
    for now in 0..10_000 {
        assert!(incarnation.next_deadline() >= now, "nothing is late");
        looks.extend(incarnation.looks(now).then_some(now));
        renewals.extend(incarnation.renew(now, now + ahead).map(|_| now));
    }
    (renewals, looks)
}

#[test]
fn it_renews_once_a_second_for_all_its_slots_when_the_others_do_and_looks_after_that() {
    let (renewals, looks) = plan(&mut Lease::new(LEASE), 700);
    assert_eq!(renewals[..4], [0, 300, 1_300, 2_300]);
    assert_eq!(looks[..4], [0, 100, 400, 1_400]);
    assert_eq!((renewals.len(), looks.len()), (11, 12));
    assert_eq!(plan(&mut Lease::new(LEASE), 900).0[..3], [0, 1_100, 2_100], "not again at once");
    assert_eq!(plan(&mut Lease::new(1_000), 0).0[..3], [0, 200, 400]);
}

#[test]
fn who_stands_still_is_dead_by_the_clock_of_who_watches() {
    let mut incarnation = Lease::new(LEASE);
    let looks = [(90_000, 7), (91_000, 8), (93_000, 8), (95_000, 8), (95_749, 8), (95_750, 8)];
    assert_eq!(watch(&mut incarnation, &looks), [vec![], vec![], vec![], vec![], vec![], vec![(2, 8)]]);
}

#[test]
fn after_a_stall_of_the_engine_everyone_has_the_whole_time_again() {
    let mut incarnation = Lease::new(LEASE);
    let looks = [(1_000, 7), (2_000, 7), (9_000, 7), (11_000, 7), (13_000, 7), (13_749, 7), (13_750, 7)];
    assert_eq!(
        watch(&mut incarnation, &looks),
        [vec![], vec![], vec![], vec![], vec![], vec![], vec![(2, 7)]]
    );
}

/// When a node finds that another one is dead, whose last count it has seen at 3, and how often it has looked until then. So many
/// others live.
fn finds_dead(others: u64) -> (u64, usize) {
    let (mut incarnation, mut now, mut looks, mut beat) = (Lease::new(LEASE), 0, 0, 0);
    loop {
        beat = incarnation.renew(now, now).unwrap_or(beat);
        if incarnation.looks(now) {
            looks += 1;
            let count = |node| (node, if node == 0 { 1 } else { beat });
            if !incarnation.see(&(0..=others).map(count).collect::<Vec<_>>(), now + 3).is_empty() {
                return (now, looks);
            }
        }
        assert!(incarnation.next_deadline() > now, "time goes on");
        now = incarnation.next_deadline();
    }
}

#[test]
fn a_dead_node_is_found_when_its_time_ends_and_not_a_second_later() {
    assert_eq!(finds_dead(1), (4_753, 6));
    assert_eq!(finds_dead(9), (4_753, 4), "one of many looks half as often");
}

#[test]
fn nobody_looks_without_a_pause_at_one_that_is_dead() {
    let mut incarnation = Lease::new(LEASE);
    incarnation.renew(0, 0).expect("it is time");
    for now in [0, 2_500, 4_750] {
        incarnation.see(&[(2, 1)], now);
    }
    assert_eq!((incarnation.looks(4_849), incarnation.looks(4_850)), (false, true));
}

/// Two clocks, one up to a tenth faster than the other: the owner stops before the watcher takes over.
#[test]
fn no_two_clocks_are_compared() {
    for (owner_speed, watcher_speed) in [(100, 110), (110, 100), (100, 100)] {
        let (mut owner, mut watcher) = (Lease::new(LEASE), Lease::new(LEASE));
        let owners = |now: u64| 7_000_000 + now * owner_speed / 100;
        let watchers = |now: u64| now * watcher_speed / 100;
        owner.renewed(owners(20), owners(20));
        let mut now = 30; // the engine had the renewal then, and the watcher looks at once
        while watcher.see(&[(1, 1)], watchers(now)).is_empty() {
            now += 10;
        }
        assert!(!owner.is_on(owners(now)), "at {now}, with {owner_speed} and {watcher_speed}");
    }
}

#[test]
fn a_lease_that_has_ended_is_renewed_as_another_term() {
    let mut incarnation = Lease::new(LEASE);
    let terms = [0, 4_000, 9_000].map(|now| {
        incarnation.renewed(now, now);
        incarnation.term(now)
    });
    assert_eq!(terms, [1, 1, 2].map(Some));
    incarnation.revoke();
    assert_eq!(incarnation.term(9_000), None);
    incarnation.renewed(9_000, 9_000);
    assert_eq!(incarnation.term(9_000), Some(3));
}

#[test]
fn a_member_is_judged_by_its_own_lease() {
    for (length, dead_after) in [(1_000, 1), (20_000, 19)] {
        let mut incarnation = Lease::new(LEASE);
        incarnation.lengths.insert(2, length);
        assert_eq!(
            (0..30).find(|second| !incarnation.see(&[(2, 7)], second * 1_000).is_empty()),
            Some(dead_after)
        );
    }
}

/// A holder renews until `cut`, and can only read from then on. The store takes no writes in `standstill`. Returns when the holder stops
/// acting, and when an observer whose clock is a tenth faster evicts it.
fn stop_and_eviction(cut: u64, standstill: std::ops::Range<u64>, phase: u64) -> (u64, u64) {
    let mut holder = Lease { outlasts_standstills: true, ..Lease::new(LEASE) };
    let mut observer = holder.clone();
    let mut position = 0;
    let mut beat = 0;
    let mut unanswered = Vec::new();
    for now in (0..60_000).step_by(10) {
        let takes_writes = !standstill.contains(&now);
        let observer_now = now * 11 / 10;
        if holder.renew(now, now).is_some() && takes_writes && now < cut {
            position += 1;
            beat += 1;
            holder.renewed(now, now);
        }
        if holder.next_sample(now).is_some_and(|due| due <= now) {
            holder.sample(Some(position), now, now);
        }
        unanswered.extend(observer.renew(observer_now, observer_now + phase).map(|_| observer_now));
        for asked in unanswered.extract_if(.., |_| takes_writes) {
            position += 1;
            observer.renewed(asked, observer_now);
        }
        if !observer.see(&[(1, beat)], observer_now).is_empty() && takes_writes {
            return (holder.until(), now);
        }
    }
    panic!("the holder is never evicted");
}

#[test]
fn a_holder_acts_through_a_standstill_and_stops_before_its_eviction() {
    let (stop, _) = stop_and_eviction(2_500, 2_500..20_000, 0);
    assert!(stop > 21_500, "{stop}");
    for start in (2_100..8_000).step_by(130) {
        for length in [0, 900, 2_500, 4_000, 9_000] {
            for phase in [0, 300, 700] {
                let (stop, eviction) = stop_and_eviction(2_050, start..start + length, phase);
                assert!(stop <= eviction, "{start} {length} {phase}: {stop} {eviction}");
                assert!(
                    eviction <= (start + length + 3_500).max(7_500),
                    "{start} {length} {phase}: {eviction}"
                );
            }
        }
    }
}
