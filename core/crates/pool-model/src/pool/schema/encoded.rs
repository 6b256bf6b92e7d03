//! Values that are encoded ahead of time, so that no call of a script has to pack them.

use super::Value;
use super::fields::{range, size};
use crate::pool::command::{Reply, Synced};
use crate::pool::control::limit::placeholder_limit;
use crate::pool::inspect::tally::Tally;
use crate::pool::records::{Account, Extension, Head, Inbox, Queue, Served};
use crate::pool::wire::Wire;
use crate::pool::{WorkerId, keys};

pub(super) fn all() -> Vec<(String, Value)> {
    let no_worker = WorkerId::default();
    let values = [
        ("COUNT_OF_ONE", 1_u32.encode()),
        ("COUNT_OF_ZERO", 0_u32.encode()),
        ("DAMAGED_REPLY", Reply::Unreadable(0).encode()),
        ("FALSE", false.encode()),
        ("NO_WORKER", no_worker.encode()),
        ("PLACEHOLDER_LIMIT", placeholder_limit()),
        ("TRUE", true.encode()),
        ("WORKER_QUEUES_LENGTH", keys::worker_queues(no_worker)[..size_of::<u16>()].to_vec().into()),
    ];
    // Records, and parts of records, whose fields are all 0 or empty.
    let layouts = [
        ("Account", Account::layout()),
        ("Extension", Extension::layout()),
        ("Inbox", Inbox::layout()),
        ("Queue", Queue::layout()),
        ("Served", Served::layout()),
        ("Tally", Tally::layout()),
        ("HEAD_COUNTERS", range::<Head>("crashes", "has_followers")),
        ("HEAD_COUNTERS_AND_FLAGS", range::<Head>("crashes", "key_limit")),
        ("SYNCED_END", range::<Synced>("signals", "given_up")),
    ];
    let values = values.map(|(name, bytes)| (format!("Encoded.{name}"), bytes.to_vec()));
    let empty = layouts.map(|(name, layout)| (format!("Empty.{name}"), vec![0; size(&layout)]));
    values.into_iter().chain(empty).map(|(name, bytes)| (name, Value::Bytes(bytes))).collect()
}
