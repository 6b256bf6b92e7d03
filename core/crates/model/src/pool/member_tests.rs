//! Who belongs to a pool.

use super::*;

fn members() -> Members {
    let mut members = Members::default();
    for node in [1, 2, 3] {
        let groups = BTreeSet::from([if node == 3 { "gpu" } else { "cpu" }.to_owned()]);
        members.join(node, Member { weight: 1, groups, ..Member::default() });
    }
    members
}

#[test]
fn one_renewal_is_for_all_slots_of_a_node() {
    let mut members = members();
    members.renew(1, 7).expect("a member");
    members.renew(1, 6).expect("a member");
    assert_eq!(members.beats(), [(1, 7), (2, 0), (3, 0)], "one that was overtaken moves nothing back");
}

#[test]
fn a_node_whose_count_has_moved_is_not_taken_for_dead() {
    let mut members = members();
    members.renew(1, 7).expect("a member");
    assert_eq!(members.evict(1, 0), Err(Refused::Conflict));
    assert_eq!(members.evict(1, 7), Ok(()));
    assert_eq!(members.evict(1, 7), Ok(()), "others were faster");
    assert_eq!(members.renew(1, 8), Err(Refused::Fenced), "it never comes back under this id");
}

#[test]
fn slots_go_to_nodes_of_their_group_that_stay() {
    let mut members = members();
    let names = |members: &Members, group| -> Vec<NodeId> {
        members.candidates(group, |_| true).iter().map(|candidate| candidate.node).collect()
    };
    assert_eq!((names(&members, "cpu"), names(&members, "gpu")), (vec![1, 2], vec![3]));
    members.retire(1).expect("a member");
    assert_eq!((names(&members, "cpu"), members.is_leaving(1)), (vec![2], true));
    assert_eq!(members.retire(9), Err(Refused::Fenced));
}
