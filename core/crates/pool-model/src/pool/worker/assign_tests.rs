//! Who should own what: values that other implementations can be held against, and how little moves.

use super::*;

fn equals(nodes: impl IntoIterator<Item = WorkerId>) -> Vec<Candidate> {
    nodes.into_iter().map(|node| Candidate { node, weight: 1 }).collect()
}

/// Ids as nodes draw them.
fn drawn(seed: u64, count: u64) -> Vec<Candidate> {
    equals((0..count).map(|number| mix(seed * 1_000 + number)))
}

fn moved(before: &[Candidate], after: &[Candidate]) -> usize {
    let (before, after) = (owners(0..SLOTS, before), owners(0..SLOTS, after));
    before.iter().zip(&after).filter(|(before, after)| before != after).count()
}

#[test]
fn everyone_computes_these_owners() {
    let owner = |slots, candidates: &[Candidate]| -> Vec<WorkerId> {
        owners(slots, candidates).into_iter().map(|owner| owner.expect("an owner")).collect()
    };
    assert_eq!(owner(0..16, &equals([1, 2, 3])), [3, 3, 2, 2, 1, 3, 1, 2, 1, 2, 3, 1, 2, 3, 3, 2]);
    let weighted = [Candidate { node: 1, weight: 1 }, Candidate { node: 2, weight: 3 }];
    assert_eq!(owner(0..16, &weighted), [2, 1, 2, 2, 1, 2, 1, 2, 1, 2, 2, 1, 2, 2, 2, 2]);
    let far = u64::MAX;
    assert_eq!(owner(1_024..1_032, &equals([far, 0, 77])), [0, far, 0, far, 77, 0, far, 77]);
    assert_eq!(owners(0..2, &[]), [None, None]);
    assert_eq!(owners(0..2, &[Candidate { node: 1, weight: 0 }]), [None, None]);
}

#[test]
fn everyone_computes_these_slots() {
    let slots = ["", "a", "order-7", "żółw"].map(|key| slot_of(key, &(0..SLOTS)));
    assert_eq!(slots, [155, 248, 684, 297]);
    assert_eq!(slot_of("order-7", &(SLOTS..2 * SLOTS)), SLOTS + slots[2], "in another group of workers");
}

#[test]
fn the_order_of_members_does_not_matter() {
    let mut nodes = drawn(1, 9);
    let before = owners(0..SLOTS, &nodes);
    nodes.reverse();
    assert_eq!(owners(0..SLOTS, &nodes), before);
}

#[test]
fn no_node_gets_more_than_its_bound_and_each_gets_about_its_weight() {
    for count in [1, 2, 3, 10, 50, 300] {
        let mut nodes = drawn(count, count);
        nodes[0].weight = 3;
        let total: u64 = nodes.iter().map(|node| u64::from(node.weight)).sum();
        let owners = owners(0..SLOTS, &nodes);
        assert!(owners.iter().all(Option::is_some));
        for Candidate { node, weight } in &nodes {
            let has = owners.iter().filter(|owner| **owner == Some(*node)).count() as u64;
            let share = u64::from(SLOTS) * u64::from(*weight);
            assert!(has <= (share * 5).div_ceil(total * 4), "{has} of {share}/{total}");
            assert!(count > 10 || has * total * 10 >= share * 7, "{has} of {share}/{total}");
        }
    }
}

#[test]
fn when_a_tenth_node_comes_or_the_oldest_of_ten_goes_little_more_than_its_share_moves() {
    let (mut joins, mut leaves) = (0, 0);
    for seed in 0..20 {
        let nodes = drawn(seed, 10);
        joins += moved(&nodes[..9], &nodes);
        leaves += moved(&nodes, &nodes[1..]);
    }
    let share = 20 * SLOTS as usize / 10;
    assert!(joins * 10 <= share * 11, "{joins} moved, the share is {share}");
    assert!(leaves * 10 <= share * 12, "{leaves} moved, the share is {share}");
}

#[test]
#[ignore = "make ci: it is slow"]
fn with_balanced_ids_that_holds_for_each_pool_and_not_only_on_average() {
    for seed in 0..15 {
        let mut nodes = Vec::new();
        for Candidate { node: chance, weight } in drawn(seed, 10) {
            nodes.push(Candidate { node: balanced_id(0..SLOTS, &nodes, weight, chance), weight });
        }
        let (came, went) = (moved(&nodes[..9], &nodes), moved(&nodes, &nodes[1..]));
        assert!(came <= 112 && went <= 122, "seed {seed}: {came} and {went} of {SLOTS} moved");
    }
}
