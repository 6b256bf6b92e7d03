//! Who owns a slot.

use proptest::prelude::*;

use super::*;

const A: NodeId = 1;
const B: NodeId = 2;

fn table() -> Table {
    let mut table = Table::default();
    table.grow(4);
    assert_eq!(table.claim(0, A, (0, 0), |_| true), Ok(1));
    table
}

#[test]
fn a_slot_is_handed_over_without_a_moment_of_two_owners() {
    let mut table = table();
    assert_eq!(table.claim(0, B, (1, 0), |_| true), Err(Refused::Fenced), "its owner lives");
    assert_eq!(table.drain(0, (A, 1), Some(B), 1), Ok(()));
    assert_eq!(table.slots[0], Slot { epoch: 1, state: State::Draining { from: A, to: Some(B) } });
    assert_eq!(table.claim(0, B, (1, 0), |_| true), Err(Refused::Fenced), "it has not released it");
    assert_eq!(table.slots[0].check(A, 1), Ok(()), "it may still write what its jobs have done");
    assert_eq!(table.release(0, (A, 1), |_| true), Ok(()));
    assert_eq!(table.slots[0], Slot { epoch: 2, state: State::Owned(B) });
    assert_eq!(table.slots[0].check(A, 1), Err(Refused::Fenced));
    assert_eq!(table.release(0, (A, 1), |_| true), Err(Refused::Fenced), "once");
}

#[test]
fn a_dead_owner_is_followed_by_the_first_who_claims() {
    let mut table = table();
    assert_eq!(table.claim(0, B, (1, 0), |node| node != A), Ok(2));
    assert_eq!(
        table.claim(0, 3, (1, 0), |node| node != A),
        Err(Refused::Conflict),
        "it saw the epoch before"
    );
    assert_eq!(table.slots[0].check(A, 1), Err(Refused::Fenced));
}

#[test]
fn an_owner_that_had_to_stop_goes_on_under_another_epoch() {
    let mut table = table();
    assert_eq!(table.claim(0, A, (1, 1), |_| true), Ok(2));
    assert_eq!(
        table.slots[0].check(A, 1),
        Err(Refused::Fenced),
        "what it did before cannot be taken for what it does now"
    );
}

#[test]
fn an_engine_that_lost_history_gives_no_epoch_twice() {
    let mut table = Table::default();
    table.grow(1);
    assert_eq!(table.claim(0, A, (0, 41), |_| true), Ok(42));
}

#[test]
fn if_the_next_owner_is_gone_the_slot_is_free() {
    let mut table = table();
    table.drain(0, (A, 1), Some(B), 1).expect("its owner");
    table.release(0, (A, 1), |node| node != B).expect("its owner");
    assert_eq!(table.slots[0], Slot { epoch: 2, state: State::Free });
    assert_eq!(
        table.claim(0, A, (1, 1), |_| true),
        Err(Refused::Conflict),
        "a claim that was on its way comes too late"
    );
}

#[test]
fn only_so_many_slots_move_at_once() {
    let mut table = table();
    for slot in 1..3 {
        table.claim(slot, A, (0, 0), |_| true).expect("free");
    }
    assert_eq!(table.drain(0, (A, 1), Some(B), 2), Ok(()));
    assert_eq!(table.drain(1, (A, 1), Some(B), 2), Ok(()));
    assert_eq!(table.drain(2, (A, 1), Some(B), 2), Err(Refused::Conflict));
    assert_eq!(table.drain(1, (A, 1), None, 2), Ok(()), "one that moves already is asked about again");
    table.release(0, (A, 1), |_| true).expect("its owner");
    assert_eq!(table.drain(2, (A, 1), Some(B), 2), Ok(()));
}

proptest! {
    #[test]
    fn an_epoch_never_falls_and_names_one_owner(
        steps in prop::collection::vec((0_u8..4, 1_u64..4, 0_u64..6, 0_u64..4), 0..200),
    ) {
        let mut table = Table::default();
        table.grow(1);
        let mut owners = std::collections::BTreeMap::new();
        for (kind, by, epoch, dead) in steps {
            let before = table.slots[0];
            let alive = |node: NodeId| node != dead;
            let epoch = (before.epoch + 3).saturating_sub(epoch);
            let done = match kind {
                0 | 1 => table.claim(0, by, (epoch, 0), alive).is_ok(),
                2 => table.drain(0, (by, epoch), Some(dead.max(1)), 1).is_ok(),
                _ => table.release(0, (by, epoch), alive).is_ok(),
            };
            let after = table.slots[0];
            prop_assert!(after.epoch >= before.epoch);
            prop_assert!(done || after == before, "a refused step changes nothing");
            if after.owner() != before.owner() {
                prop_assert!(after.epoch > before.epoch);
                prop_assert!(before.owner().is_none_or(|owner| owner == by || owner == dead), "taken from the living");
            }
            if let Some(owner) = after.owner() {
                prop_assert_eq!(*owners.entry(after.epoch).or_insert(owner), owner);
            }
            prop_assert_eq!(table.moving.len(), usize::from(matches!(after.state, State::Draining { .. })));
        }
    }
}
