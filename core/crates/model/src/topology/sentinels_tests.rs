//! Tests of `sentinels`. Sentinels are letters, and primaries are ports.

use super::*;

fn tell(election: &mut Election, sentinels: &str, port: u16, epoch: u64) {
    for sentinel in sentinels.chars() {
        election.take(&sentinel.to_string(), Report { primary: Endpoint::new("h", port), epoch });
    }
}

fn disconnect(election: &mut Election, sentinels: &str) {
    sentinels.chars().for_each(|sentinel| election.forget(&sentinel.to_string()));
}

/// The choices now, after the time to settle, and much later.
fn choices(election: &mut Election, primary_works: bool) -> [u16; 3] {
    [0, SETTLE, 60_000].map(|now| {
        let situation = Situation { now, primary_works, has_one_sentinel: false };
        election.choose(situation).unwrap().port
    })
}

/// Three sentinels name the primary 1 at epoch 4.
fn agreed() -> Election {
    let mut election = Election::default();
    tell(&mut election, "abc", 1, 4);
    assert_eq!(choices(&mut election, false), [1; 3]);
    election
}

#[test]
fn the_leader_of_a_failover_is_followed_before_the_others_know() {
    for epoch in [4, 5] {
        let mut election = agreed();
        tell(&mut election, "a", 2, epoch);
        assert!(election.is_disputed());
        assert_eq!(choices(&mut election, false), [2; 3]);
    }
}

#[test]
fn a_failover_is_followed_at_once_after_the_epochs_have_begun_again() {
    let mut election = agreed();
    disconnect(&mut election, "ab");
    tell(&mut election, "ab", 1, 0);
    tell(&mut election, "a", 2, 1);
    tell(&mut election, "b", 2, 1);
    assert_eq!(choices(&mut election, true), [2; 3]);
}

#[test]
fn an_agreement_outranks_any_epoch() {
    let mut election = agreed();
    disconnect(&mut election, "ab");
    tell(&mut election, "ab", 2, 1);
    assert_eq!(choices(&mut election, true), [1, 2, 2]);
    disconnect(&mut election, "ab");
    assert_eq!(choices(&mut election, true), [2; 3], "the stale one has been outvoted");
}

#[test]
fn all_sentinels_together_can_undo_a_failover() {
    let mut election = agreed();
    tell(&mut election, "abc", 2, 5);
    disconnect(&mut election, "abc");
    tell(&mut election, "abc", 1, 4);
    assert_eq!(choices(&mut election, true), [2, 1, 1]);
}

#[test]
fn one_sentinel_does_not_win_against_two() {
    for epoch in [0, 99] {
        let mut election = agreed();
        disconnect(&mut election, "a");
        tell(&mut election, "x", 2, epoch);
        assert_eq!(choices(&mut election, false), [1; 3]);
    }
}

#[test]
fn the_only_sentinel_in_reach_needs_a_higher_epoch_or_a_dead_primary() {
    for (epoch, primary_works, wanted) in [(5, true, [1, 2, 2]), (0, true, [1; 3]), (0, false, [1, 1, 2])] {
        let mut election = agreed();
        disconnect(&mut election, "abc");
        tell(&mut election, "a", 2, epoch);
        assert_eq!(choices(&mut election, primary_works), wanted);
    }
}

#[test]
fn a_report_that_was_once_outdated_counts_when_it_comes_again() {
    let mut election = agreed();
    tell(&mut election, "abc", 2, 5);
    disconnect(&mut election, "ab");
    tell(&mut election, "ab", 1, 4);
    assert_eq!(choices(&mut election, true), [2, 1, 1]);
}
