//! S2 for groups: with an order, an event comes only when the one before it, of the same key or of all, is settled. Without
//! one there is none: what a consumer had taken and not looked at comes to others, later than what is behind it.

use std::collections::BTreeMap;

use ponos::EventId;

use super::{Breaks, Seen};
use crate::history::Delivered;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let history = seen.run.history;
    let mut breaks = Vec::new();
    let mut settled: BTreeMap<(&str, EventId), u64> = BTreeMap::new();
    for acked in &history.acked {
        // It may be settled from the moment that the call began, whatever came of it.
        let first = settled.entry((acked.group, acked.event)).or_insert(acked.began);
        *first = acked.began.min(*first);
    }
    let mut before: BTreeMap<(&str, &str), &Delivered> = BTreeMap::new();
    for delivered in &history.delivered {
        let partition = match delivered.group {
            "total" => "",
            "keys" => &delivered.key,
            _ => continue,
        };
        let other = before.insert((delivered.group, partition), delivered);
        let Some(other) = other.filter(|other| other.event != delivered.event) else { continue };
        if settled.get(&(other.group, other.event)).is_none_or(|at| *at > delivered.at) {
            breaks.push(format!("{other:?} was not settled when this came: {delivered:?}"));
        }
    }
    breaks
}
