//! S5: an event is delivered at most as often as the group wants, and once more for each dead consumer; then it is in the stream for such events, once.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::Read;
use crate::player::GROUPS;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let history = seen.run.history;
    let mut breaks = Vec::new();
    for delivered in &history.delivered {
        let group = GROUPS.iter().find(|group| group.name == delivered.group);
        let crashes = history.evictions.iter().filter(|line| line.contains(delivered.group)).count() as u32;
        if group.is_some_and(|group| group.most > 0 && delivered.count > group.most + crashes) {
            breaks.push(format!("delivered too often: {delivered:?}"));
        }
    }
    let mut dead: BTreeMap<&str, usize> = BTreeMap::new();
    for item in &history.dead {
        match item {
            Read::Event(_, payload) => *dead.entry(payload).or_default() += 1,
            item => breaks.push(format!("the stream of dead letters has {item:?}")),
        }
    }
    breaks.extend(
        dead.iter()
            .filter(|(_, times)| **times > 1)
            .map(|(payload, times)| format!("{payload} is a dead letter {times} times")),
    );
    for acked in history.acked.iter().filter(|acked| acked.group == "few" && acked.failed.is_none()) {
        let payload = history.delivered.iter().find(|delivered| delivered.event == acked.event);
        if payload.is_some_and(|delivered| dead.contains_key(&*delivered.payload)) {
            breaks.push(format!("acknowledged and a dead letter: {acked:?}"));
        }
    }
    breaks
}
