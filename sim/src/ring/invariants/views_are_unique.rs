//! Peers with the same view number have the same owners for every partition, and no peer goes back to an earlier view.

use std::collections::BTreeMap;

use super::super::history::describe;
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let (mut last, mut breaks) = (BTreeMap::new(), Breaks::new());
    for (peer, view) in &seen.history.turns {
        let first = &seen.history.views[&view.id()];
        if first != view {
            breaks.push(format!(
                "peer {peer} is in view {}, and others are in {}",
                describe(view),
                describe(first)
            ));
        }
        if last.insert(peer, view.id()) > Some(view.id()) {
            breaks.push(format!("peer {peer} has gone back to view {}", describe(view)));
        }
    }
    breaks
}
