//! Sizes in bytes, and offsets as Lua counts them: the first byte is 1.

use super::Value;
use super::fields::{distance, lengths_only, range, size};
use crate::pool::WorkerId;
use crate::pool::command::{Add, Claim, End, Open, Record};
use crate::pool::history::KEPT_GENERATIONS;
use crate::pool::inspect::attempts::Failure;
use crate::pool::inspect::tally::Tally;
use crate::pool::records::{Account, Head, Header, Line, Retention, Served, Session, Share};
use crate::pool::wire::{Wire, layout};
use crate::pool::worker::routes;

const TAG_BYTES: usize = size_of::<u8>();
const NAME_LENGTH_BYTES: usize = size_of::<u16>();
const COUNT_BYTES: usize = size_of::<u32>();
const NUMBER_BYTES: usize = size_of::<u64>();
const WORKER_BYTES: usize = size_of::<WorkerId>();
/// A generation and a count, in the history.
const MARK_BYTES: usize = 2 * NUMBER_BYTES;

pub(super) fn all() -> Vec<(String, Value)> {
    let sizes = sizes().into_iter().map(|(name, bytes)| (format!("Size.{name}"), bytes));
    let offsets = bytes_in_front().into_iter().map(|(name, bytes)| (format!("Offset.{name}"), bytes + 1));
    let fields = [
        positions::<Claim>("Claim"),
        positions::<End>("End"),
        positions::<Record>("Record"),
        positions::<Tally>("Tally"),
    ];
    let numbers = sizes.chain(offsets).chain(fields.concat());
    numbers.map(|(name, number)| (name, Value::Number(number as i64))).collect()
}

/// Where each field begins in the list of values that Lua reads from a record.
fn positions<T: Wire>(record: &str) -> Vec<(String, usize)> {
    let mut positions = Vec::new();
    let mut next = 1;
    for (field, layout) in T::fields() {
        positions.push((format!("{record}.{field}"), next));
        // A string and its length are one value.
        next += lengths_only(&layout).matches(char::is_alphabetic).count();
    }
    positions
}

/// `HEAD_END` is what follows `Layout.HEAD_START`.
fn sizes() -> Vec<(&'static str, usize)> {
    vec![
        ("ACCOUNT", size(&Account::layout())),
        ("BATCH_FINGERPRINT_AND_MARK", NUMBER_BYTES + TAG_BYTES),
        ("EMPTY_FAILURE", size(&Failure::layout())),
        ("EMPTY_LAST_TASK", size(&range::<Add>("last", "last_deadline"))),
        ("FAILURE_BEFORE_REPLACED", distance::<Failure>("number", "replaced")),
        ("HEAD_END_BEFORE_DISCARDS", distance::<Head>("crashes", "discards")),
        ("HEAD_END_BEFORE_HAS_PARTS", distance::<Head>("crashes", "has_parts")),
        ("HEADER_UP_TO_ROUTED", size(&range::<Header>("format", "routed"))),
        ("HISTORY_START", NUMBER_BYTES + MARK_BYTES),
        ("HISTORY_WITHOUT_OLDEST", NUMBER_BYTES + (KEPT_GENERATIONS - 1) * MARK_BYTES),
        ("NAME_LENGTH_AND_BYTE", NAME_LENGTH_BYTES + TAG_BYTES),
        ("NAME_LENGTH_AND_U32", NAME_LENGTH_BYTES + COUNT_BYTES),
        ("NAME_LENGTH_AND_U64", NAME_LENGTH_BYTES + NUMBER_BYTES),
        ("RETENTION", size(&Retention::layout())),
        ("ROUTE_RANGE", size(&routes::Range::layout())),
        ("SERVED_VERSIONS", size(&range::<Served>("lowest", "highest"))),
        ("SHARE", size(&Share::layout())),
        ("TAG_AND_U64", TAG_BYTES + NUMBER_BYTES),
        ("TALLY", size(&Tally::layout())),
        ("U16", NAME_LENGTH_BYTES),
        ("U32", COUNT_BYTES),
        ("U64", NUMBER_BYTES),
        ("U64_LAYOUT", layout::U64.len()),
        ("WORKER", WORKER_BYTES),
    ]
}

/// For each offset, how many bytes are in front of it.
fn bytes_in_front() -> Vec<(&'static str, usize)> {
    vec![
        ("BEHIND_HISTORY_START", NUMBER_BYTES + MARK_BYTES),
        ("BEHIND_TAG", TAG_BYTES),
        ("BEHIND_TAG_AND_U64", TAG_BYTES + NUMBER_BYTES),
        ("BEHIND_U16", NAME_LENGTH_BYTES),
        ("BEHIND_U32", COUNT_BYTES),
        ("BEHIND_U64", NUMBER_BYTES),
        ("GROUP_IN_TURN_ENTRY", TAG_BYTES + NAME_LENGTH_BYTES + TAG_BYTES),
        ("HEAD_END", distance::<Head>("state", "crashes")),
        ("HEAD_END_HAS_FOLLOWERS", distance::<Head>("crashes", "has_followers")),
        ("HEAD_END_HAS_PARTS", distance::<Head>("crashes", "has_parts")),
        ("HEAD_END_KEY_LIMIT", distance::<Head>("crashes", "key_limit")),
        ("ID_IN_REPLY", TAG_BYTES + NAME_LENGTH_BYTES),
        ("LINE_LAST", distance::<Line>("holders", "last")),
        ("LINE_RANK", distance::<Line>("holders", "rank")),
        ("SESSION_DRAINING", distance::<Session>("number", "draining")),
        ("SETTINGS_IN_OPEN", TAG_BYTES + distance::<Open>("migrating", "settings")),
    ]
}
