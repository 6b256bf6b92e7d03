//! Tests of `topology`.

use proptest::prelude::*;

use super::*;

fn node(port: u16) -> Endpoint {
    Endpoint::new("h", port)
}

fn shard(slots: RangeInclusive<Slot>, port: u16) -> Shard {
    Shard { slots, primary: node(port), primary_id: SmolStr::default(), replicas: Vec::new() }
}

fn port(map: &SlotMap, slot: Slot) -> Option<u16> {
    map.owner(slot).map(|owner| owner.endpoint.port)
}

#[test]
fn a_redirect_names_any_kind_of_host_or_means_that_of_its_sender() {
    let parse = |text| Redirect::parse(text, &node(1));
    assert_eq!(parse("MOVED 7 a.b:2"), Some(Redirect::Moved(7, Endpoint::new("a.b", 2))));
    assert_eq!(parse("ASK 7 ::1:2"), Some(Redirect::Ask(Endpoint::new("[::1]", 2))));
    assert_eq!(parse("MOVED 7 :2"), Some(Redirect::Moved(7, node(2))));
    assert_eq!(parse("MOVED 7 ?:2"), Some(Redirect::Moved(7, Endpoint::new(UNKNOWN_HOST, 2))));
    assert_eq!([parse("MOVED 7"), parse("MOVED x h:2"), parse("BUSY 7 h:2")], [None, None, None]);
}

#[test]
fn a_stale_list_does_not_undo_a_redirect() {
    let (mut map, stale) = (SlotMap::default(), [shard(ALL_SLOTS, 1)]);
    map.merge(&node(3), &stale, |_| true);
    map.assign(7..=7, &Owner { endpoint: node(2), announcer: Some(node(1)) });
    map.merge(&node(3), &stale, |_| true);
    assert_eq!([6, 7, 8].map(|slot| port(&map, slot)), [Some(1), Some(2), Some(1)]);
}

#[test]
fn a_primary_loses_slots_by_its_own_list_or_when_it_fails() {
    let mut map = SlotMap::default();
    map.merge(&node(1), &[shard(0..=9, 1), shard(10..=19, 2)], |_| true);
    map.merge(&node(1), &[shard(0..=19, 3)], |_| true);
    assert_eq!(map.primaries(), [node(2), node(3)].into());
    map.merge(&node(1), &[shard(0..=19, 3)], |endpoint| *endpoint != node(2));
    assert_eq!(map.primaries(), [node(3)].into());
}

proptest! {
    #[test]
    fn ranges_are_as_a_table_of_slots(lists in prop::collection::vec((0..40_u16, 0..40_u16, 1..5_u16, 1..5_u16), 0..20)) {
        let (mut map, mut table) = (SlotMap::default(), [None; 41]);
        for (first, last, owner, working) in lists {
            map.merge(&node(9), &[shard(first..=last, owner), shard(0..=u16::MAX, 8)], |endpoint| endpoint.port == working);
            for slot in (first..=last).map(usize::from) {
                table[slot] = table[slot].filter(|port| *port == working).or(Some(owner));
            }
            prop_assert_eq!((0..41).map(|slot| port(&map, slot)).collect::<Vec<_>>(), table);
        }
    }
}
