//! What a node does about slots.

use std::cell::Cell;

use super::super::slot::Table;
use super::*;

const A: NodeId = 1;
const B: NodeId = 2;
const MOVING: Moving = Moving { drain_time: 100, max_moves: 2 };
const IDLE: Activity = Activity { running: 0, pinned: false };
const BUSY: Activity = Activity { running: 1, pinned: false };
const PINNED: Activity = Activity { running: 1, pinned: true };

/// A table, with what is asked of it done at once.
struct Pool {
    table: Table,
    plan: Vec<Option<NodeId>>,
    now: u64,
    activity: Cell<Activity>,
}

impl Pool {
    fn new(slots: SlotId, owner: NodeId) -> Self {
        let mut table = Table::default();
        table.grow(slots);
        let plan = table.slots.iter().map(|_| Some(owner)).collect();
        Self { table, plan, now: 0, activity: Cell::new(IDLE) }
    }

    /// What the node does, of which nothing reaches the engine.
    fn look(&self, node: &mut Holding) -> Vec<Action> {
        node.turn(self.now, &self.table.slots, &self.plan, |_| true, |_| self.activity.get())
    }

    fn turn(&mut self, node: &mut Holding) -> Vec<Action> {
        let (me, actions) = (node.me, self.look(node));
        for action in &actions {
            let most = if node.leaving { usize::MAX } else { MOVING.max_moves };
            let done = match *action {
                Action::Claim(slot, seen) => self.table.claim(slot, me, seen, |_| true).is_ok(),
                Action::HandOver(slot, epoch, to) => self.table.drain(slot, (me, epoch), to, most).is_ok(),
                Action::Release(slot, epoch) => self.table.release(slot, (me, epoch), |_| true).is_ok(),
                _ => true,
            };
            assert!(done, "{action:?}");
        }
        actions
    }
}

fn owner(pool: &mut Pool) -> Holding {
    let mut node = Holding::new(A, MOVING);
    pool.turn(&mut node);
    pool.turn(&mut node);
    assert_eq!(node.slots().count(), pool.table.slots.len());
    node
}

#[test]
fn a_free_slot_is_claimed_and_then_worked_on() {
    let (mut pool, mut node) = (Pool::new(1, A), Holding::new(A, MOVING));
    assert_eq!(pool.turn(&mut node), [Action::Claim(0, (0, 0))]);
    assert!(!node.may_start(0), "not before the table says so");
    assert_eq!(pool.turn(&mut node), [Action::Begin(0, 1)]);
    assert_eq!((pool.turn(&mut node), node.epoch(0), node.may_start(0)), (vec![], Some(1), true));
}

#[test]
fn a_slot_is_released_only_when_nothing_of_it_runs() {
    let mut pool = Pool::new(1, A);
    let (mut a, mut b) = (owner(&mut pool), Holding::new(B, MOVING));
    pool.plan = vec![Some(B)];
    pool.activity.set(BUSY);
    assert_eq!(pool.turn(&mut a), [Action::HandOver(0, 1, Some(B))]);
    assert_eq!((pool.turn(&mut a), a.may_start(0)), (vec![Action::Drain(0)], false));
    assert_eq!((pool.turn(&mut a), pool.look(&mut b)), (vec![], vec![]));
    assert_eq!(a.next_turn(), Some(100));
    pool.now = 100;
    assert_eq!(pool.turn(&mut a), [Action::Cancel(0)]);
    assert_eq!((pool.turn(&mut a), pool.look(&mut b)), (vec![], vec![]), "its handler has not returned");
    pool.activity.set(IDLE);
    assert_eq!(pool.turn(&mut a), [Action::Release(0, 1)]);
    assert_eq!(pool.look(&mut b), [Action::Begin(0, 2)], "at once, without a claim");
    assert_eq!((pool.turn(&mut a), a.is_empty()), (vec![], true));
}

#[test]
fn a_job_that_is_not_to_be_moved_keeps_its_slot_unless_its_node_leaves() {
    let mut pool = Pool::new(1, A);
    let mut node = owner(&mut pool);
    pool.plan = vec![Some(B)];
    pool.activity.set(PINNED);
    assert_eq!(pool.look(&mut node), []);
    node.leave();
    assert_eq!(pool.look(&mut node), [Action::HandOver(0, 1, Some(B))]);
}

#[test]
fn a_slot_in_which_nothing_runs_is_handed_over_in_one_step() {
    let mut pool = Pool::new(8, A);
    let (mut a, mut b) = (owner(&mut pool), Holding::new(B, MOVING));
    pool.plan = vec![Some(B); 8];
    let lost = pool.look(&mut a);
    assert_eq!(lost[..3], [Action::Drain(0), Action::HandOver(0, 1, Some(B)), Action::Release(0, 1)]);
    assert_eq!((lost.len(), a.may_start(0)), (24, false), "however many there are");
    assert_eq!(pool.turn(&mut a).len(), 16, "it asks again until the table shows it");
    assert_eq!((pool.turn(&mut a), a.is_empty()), (vec![], true));
    assert_eq!(pool.look(&mut b).len(), 8, "without a claim");
}

#[test]
fn few_slots_move_at_once_but_all_when_a_node_leaves() {
    let mut pool = Pool::new(8, A);
    let mut node = owner(&mut pool);
    pool.plan = vec![Some(B); 8];
    pool.activity.set(BUSY);
    assert_eq!(pool.turn(&mut node).len(), 2);
    assert_eq!(pool.turn(&mut node), [Action::Drain(0), Action::Drain(1)]);
    assert_eq!(pool.turn(&mut node), []);
    node.leave();
    assert_eq!(pool.turn(&mut node).len(), 6);
}

#[test]
fn what_had_to_stop_begins_again_only_under_a_new_epoch() {
    let mut pool = Pool::new(1, A);
    let mut node = owner(&mut pool);
    assert_eq!((node.stop(), node.epoch(0)), (vec![Action::Stop(0)], None));
    assert_eq!(pool.turn(&mut node), [Action::Claim(0, (1, 1))]);
    assert_eq!(pool.turn(&mut node), [Action::Begin(0, 2)]);
}

#[test]
fn a_lost_request_is_made_again_and_a_lost_answer_costs_nothing() {
    let (mut pool, mut node) = (Pool::new(1, A), Holding::new(A, MOVING));
    assert_eq!(
        (pool.look(&mut node), pool.look(&mut node)),
        (vec![Action::Claim(0, (0, 0))], vec![Action::Claim(0, (0, 0))])
    );
    pool.turn(&mut node);
    pool.turn(&mut node);
    pool.plan = vec![Some(B)];
    pool.activity.set(BUSY);
    pool.turn(&mut node);
    pool.turn(&mut node);
    pool.activity.set(IDLE);
    assert_eq!(
        (pool.look(&mut node), pool.look(&mut node)),
        (vec![Action::Release(0, 1)], vec![Action::Release(0, 1)])
    );
}

#[test]
fn a_table_from_before_changes_nothing() {
    let mut pool = Pool::new(1, A);
    let old = pool.table.clone();
    let mut node = owner(&mut pool);
    let new = std::mem::replace(&mut pool.table, old);
    assert_eq!((pool.look(&mut node), node.epoch(0)), (vec![], Some(1)));
    pool.table = new;
    pool.table.claim(0, B, (1, 0), |_| false).expect("taken for dead");
    assert_eq!((pool.look(&mut node), node.epoch(0)), (vec![Action::Stop(0)], None));
}

/// A node with the name of a dead one is another: it takes nothing over by that.
#[test]
fn a_node_that_was_taken_for_dead_comes_back_as_another() {
    let mut pool = Pool::new(1, A);
    let mut node = owner(&mut pool);
    node.stop();
    node.reborn(3);
    assert_eq!(
        pool.look(&mut node),
        [],
        "the slot belongs to its former life, which is not known to be dead"
    );
    pool.plan = vec![Some(3)];
    let claimed = node.turn(0, &pool.table.slots, &pool.plan, |node| node != A, |_| IDLE);
    assert_eq!(claimed, [Action::Claim(0, (1, 1))]);
}

#[test]
fn a_slot_that_nobody_else_can_have_is_free_when_its_node_leaves() {
    let mut pool = Pool::new(1, A);
    let mut node = owner(&mut pool);
    node.leave();
    let gone = [Action::Drain(0), Action::HandOver(0, 1, None), Action::Release(0, 1)];
    assert_eq!(pool.turn(&mut node), gone);
    assert_eq!(
        (pool.turn(&mut node), node.is_empty(), pool.table.slots[0].state),
        (vec![], true, State::Free)
    );
}
