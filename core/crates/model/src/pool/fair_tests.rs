//! Shares.

use std::collections::BTreeMap;

use super::*;

/// Starts so many jobs from what tenants have, and counts whose they were.
fn starts(
    fair: &mut Fair,
    work: &mut BTreeMap<&'static str, u32>,
    most: usize,
) -> BTreeMap<&'static str, usize> {
    let mut started = BTreeMap::new();
    for _ in 0..most {
        let tenant = fair.next(|tenant| {
            let (name, left) = work.iter_mut().find(|(name, left)| **name == tenant && **left > 0)?;
            *left -= 1;
            Some(*name)
        });
        let Some(tenant) = tenant else { break };
        *started.entry(tenant).or_default() += 1;
    }
    started
}

#[test]
fn tenants_share_by_weight_however_much_one_of_them_has() {
    let mut fair = Fair::default();
    fair.set_weight("b", 3);
    let mut work = BTreeMap::from([("a", 100_000), ("b", 500), ("c", 100)]);
    work.keys().for_each(|tenant| fair.wake(tenant));
    assert_eq!(starts(&mut fair, &mut work, 500), BTreeMap::from([("a", 100), ("b", 300), ("c", 100)]));
    assert_eq!(
        starts(&mut fair, &mut work, 400),
        BTreeMap::from([("a", 200), ("b", 200)]),
        "what one leaves the others get"
    );
}

#[test]
fn who_comes_back_has_saved_nothing() {
    let mut fair = Fair::default();
    fair.set_weight("a", 10);
    let mut work = BTreeMap::from([("a", 1), ("b", 100)]);
    ["a", "b"].into_iter().for_each(|tenant| fair.wake(tenant));
    starts(&mut fair, &mut work, 50);
    work.insert("a", 100);
    fair.wake("a");
    fair.wake("a");
    assert_eq!(starts(&mut fair, &mut work, 22), BTreeMap::from([("a", 20), ("b", 2)]));
}

#[test]
fn who_has_nothing_to_start_is_not_asked_again_before_it_is_woken() {
    let mut fair = Fair::default();
    fair.wake("a");
    let mut asked = 0;
    let mut next = |fair: &mut Fair| {
        let next: Option<()> = fair.next(|_| {
            asked += 1;
            None
        });
        (next, asked)
    };
    assert_eq!((next(&mut fair), next(&mut fair)), ((None, 1), (None, 1)));
    fair.wake("a");
    assert_eq!(next(&mut fair), (None, 2));
}
