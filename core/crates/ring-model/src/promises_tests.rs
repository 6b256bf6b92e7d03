//! Turns: a promise binds, and the oldest request is first.

use super::*;

/// A claim of a peer for a request that began at a time.
fn claim(from: PeerId, since: u64, ms: u64) -> Claim {
    let ballot = Ballot { view: 1, stamp: Stamp::at(ms), by: from };
    let round = Round { request: 1, round: 1 };
    Claim { from, round, key: Key::from("key"), ballot, since: Stamp::at(since) }
}

#[test]
fn a_promise_binds_until_a_higher_ballot_gets_its_turn() {
    let mut promises = Promises::default();
    let key = Key::from("key");
    let (first, second) = (claim(1, 5, 5), claim(2, 6, 6));
    assert_eq!(promises.claim(first.clone(), 0), [Answer::Granted(first.clone())]);
    assert_eq!(
        promises.claim(first.clone(), 0),
        [Answer::Granted(first.clone())],
        "a question may come twice"
    );
    assert_eq!(promises.claim(claim(3, 4, 4), 0), [Answer::Outbid(claim(3, 4, 4))]);
    assert_eq!(promises.claim(second.clone(), 0), [], "it has to wait");
    assert!(promises.agree(&key, first.ballot));
    assert_eq!(promises.end(&key, 1, 0), [Answer::Granted(second.clone())]);
    assert!(promises.agree(&key, second.ballot) && !promises.agree(&key, first.ballot));
}

#[test]
fn an_older_request_takes_the_turn_of_a_younger_one_that_has_no_agreement() {
    let mut promises = Promises::default();
    let key = Key::from("key");
    promises.claim(claim(1, 5, 5), 0);
    assert_eq!(
        promises.claim(claim(2, 4, 6), 0),
        [Answer::Outbid(claim(1, 5, 5)), Answer::Granted(claim(2, 4, 6))]
    );
    assert!(promises.agree(&key, claim(2, 4, 6).ballot));
    assert_eq!(promises.claim(claim(3, 3, 7), 0), []);
}

#[test]
fn who_waits_gets_its_turn_when_the_one_before_takes_too_long() {
    let mut promises = Promises::default();
    let key = Key::from("key");
    for (from, ms) in [(1, 5), (3, 9), (2, 7)] {
        promises.claim(claim(from, ms, ms), 0);
    }
    promises.claim(claim(3, 6, 11), 0);
    assert_eq!(promises.tick(KEY_LEASE_MS - 1), []);
    assert_eq!(
        promises.tick(KEY_LEASE_MS),
        [Answer::Granted(claim(3, 6, 11))],
        "the oldest one, which asks once"
    );
    assert_eq!(promises.end(&key, 1, KEY_LEASE_MS), [], "its turn is over already");
    assert_eq!(promises.end(&key, 3, KEY_LEASE_MS), [Answer::Outbid(claim(2, 7, 7))]);
    assert!(promises.leases.is_empty());
}

#[test]
fn what_is_forgotten_still_binds() {
    let mut promises = Promises::default();
    let of = |number: u64, ms| Claim { key: Key::from(number.to_string()), ..claim(1, ms, ms) };
    for number in 0..=PROMISES as u64 {
        assert_eq!(promises.claim(of(number, 100 + number), 0), [Answer::Granted(of(number, 100 + number))]);
    }
    let first = of(0, 100);
    assert!(promises.promised.len() <= PROMISES);
    assert!(!promises.agree(&first.key, first.ballot), "it has to claim the key again");
    assert_eq!(promises.claim(of(0, 99), 0), [Answer::Outbid(of(0, 99))]);
}

#[test]
fn a_repeated_claim_makes_its_turn_no_longer() {
    let mut promises = Promises::default();
    promises.claim(claim(1, 5, 5), 0);
    promises.claim(claim(2, 6, 6), 0);
    promises.claim(claim(1, 5, 5), KEY_LEASE_MS - 1);
    assert_eq!(promises.tick(KEY_LEASE_MS), [Answer::Granted(claim(2, 6, 6))]);
}

#[test]
fn a_request_that_begins_again_lets_an_older_one_go_first() {
    let mut promises = Promises::default();
    let key = Key::from("key");
    promises.claim(claim(1, 5, 5), 0);
    assert!(promises.agree(&key, claim(1, 5, 5).ballot));
    assert_eq!(promises.claim(claim(2, 4, 6), 0), []);
    assert_eq!(promises.claim(claim(1, 5, 7), 0), [Answer::Granted(claim(2, 4, 6))]);
    assert_eq!(promises.end(&key, 2, 0), [Answer::Granted(claim(1, 5, 7))]);
}
