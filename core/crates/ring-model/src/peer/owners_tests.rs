//! Which owner a caller asks to run a command.

use std::sync::Arc;

use super::*;
use crate::commands::command::{Order, Reach};
use crate::commands::stateful::{Apply, Mode};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;
use crate::message::{Beat, Echo};
use crate::peer::{Output, Rules};

fn member(id: u64) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

/// The rank of the owner that gets a call, if the owners with these ranks still lack partitions. A plain command has no mode.
fn rank_of_runner(mode: Option<Mode>, unsynced: &[usize]) -> Option<usize> {
    let view = Arc::new(View::first(1, Sizes { partitions: 1, copies: 3 }, [1, 2, 3].map(member).into()));
    let owners: Vec<_> = view.oldest().owners(0).collect();
    let mut caller = Peer::new(member(9), Rules { is_client: true, ..Rules::default() });
    caller.install_view(view.clone());
    for (rank, owner) in owners.iter().enumerate() {
        let synced = if unsynced.contains(&rank) { 0 } else { view.oldest().number() };
        let echo = Echo { heard: Some(0), ..Echo::default() };
        caller.liveness.beat(Beat { synced, ..Beat::new(member(*owner)) }, echo, Some(view.id()), 0);
    }
    if mode.is_some() {
        caller.define("count".into(), mode);
        caller.apply(Apply { command: "count".into(), patience: 5_000, ..Apply::default() });
    } else {
        let order = Order { name: "count".into(), key: "k".into(), payload: "".into() };
        caller.execute(1, order, Reach { fanout: None, answers: Level::Count(1) }, 5_000);
    }
    caller.out.iter().find_map(|output| match output {
        Output::Send(to, message) if matches!(message.body, Body::Apply(_) | Body::Execute(..)) => {
            owners.iter().position(|owner| owner == to)
        }
        _ => None,
    })
}

#[test]
fn a_plain_or_exact_command_goes_to_an_owner_that_has_its_partitions() {
    for mode in [None, Some(Mode::Exact)] {
        assert_eq!(rank_of_runner(mode, &[]), Some(0));
        assert_eq!(rank_of_runner(mode, &[0]), Some(1));
        assert!(rank_of_runner(mode, &[0, 1, 2]).is_some());
    }
}

#[test]
fn a_fast_command_keeps_its_runner() {
    assert_eq!(rank_of_runner(Some(Mode::Fast), &[0]), Some(0));
}
