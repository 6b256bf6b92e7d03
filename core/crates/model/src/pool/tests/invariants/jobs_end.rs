//! P1: an accepted job runs to its end while one node lives, and only its handler's failures cost retries.

use super::{Holds, check};
use crate::pool::job::{Phase, State};
use crate::pool::tests::world::{SLOTS, World};

/// Each accepted job runs to its end as long as one node lives, and a stopped one ends.
pub(in super::super) fn everything_was_done(world: &World) -> Holds {
    for slot in 0..SLOTS {
        for (id, record) in world.store.part(slot).into_iter().flat_map(|part| part.backlog.iter()) {
            let is_right = match id.as_str() {
                "feed" => matches!(record.state, State::Running(..)),
                "short" => record.state.phase() == Phase::Ended,
                _ if id.starts_with("tick@") => true,
                _ => matches!(record.state, State::Done(_)),
            };
            check(is_right, || format!("{id} in slot {slot} is {:?}", record.state))?;
        }
    }
    let feed = world.store.part(1).and_then(|part| part.inboxes.get("feed"));
    check(feed.is_some_and(|inbox| inbox.waiting() == 0), || "letters still wait".to_owned())
}

/// Only what handlers report costs a retry: no crash, no deploy, no hand-over.
pub(in super::super) fn a_crash_costs_no_retry(world: &World) -> Holds {
    for slot in 0..SLOTS {
        for (id, record) in world.store.part(slot).into_iter().flat_map(|part| part.backlog.iter()) {
            let reported = world.failures.get(id).copied().unwrap_or(0);
            check(record.failures == reported, || {
                format!("{id} has {} failures, not {reported}", record.failures)
            })?;
        }
    }
    Ok(())
}
