//! Layouts for Lua's `struct`: of records, of the arguments of commands, of keys, and of parts of records.

use super::Value;
use super::fields::{field, lengths_only, range, undecoded};
use crate::pool::checkpoint::{Checkpoint, Restart, Seen, StepFailure, Summary};
use crate::pool::command::{
    Accept, Add, Claim, Claimed, Command, Declare, End, Import, Leave, Open, Post, Pushed, Receive, Record,
    Report, Resume, Row, Signal, Spent, Swept, Sync, Synced, Tick, Write,
};
use crate::pool::inspect::archive::{Archive, Archived};
use crate::pool::inspect::attempts::Failure;
use crate::pool::inspect::tally::Tally;
use crate::pool::metering::budget::{DueHold, Rates, Slot, Ticket, Window};
use crate::pool::metering::hold::TimedHold;
use crate::pool::parts::grant::{Demand, Pace};
use crate::pool::produce::origin::{DeadLetter, OnDead, Origin};
use crate::pool::records::{
    Account, AgeCursor, Bounds, Extension, Head, Header, Holder, Inbox, Line, Member, Merged, Queue,
    Retention, Schedule, Seat, Served, Session, Settings, Share, Spec,
};
use crate::pool::wire::Wire;
use crate::pool::wire::layout::{BLOB, BYTE, NAME, U16, U32, U64, WORKER};
use crate::pool::worker::offer::Offer;

/// The first byte of a key, as a string.
const LETTER: &str = "c1";
/// A string without its length.
const RAW: &str = "c0";

/// A box has no layout, and that of a tuple would read the id of a worker as a number, which loses bits in Lua.
const UNSUPPORTED_ARGUMENTS: &[&str] = &["Call", "CallDetached", "Join", "Pass"];

macro_rules! records {
    ($($record:ident)*) => { [$((stringify!($record).to_owned(), $record::layout()),)*] };
}

pub(super) fn all() -> Vec<(String, Value)> {
    let mut layouts = Vec::from(records! {
        Account AgeCursor Bounds Checkpoint Extension Failure Head Header Holder Inbox Line Member Merged Queue Retention
        Restart Schedule Seat Seen Served Session Settings Share Spec Summary Tally
        Archive Archived DeadLetter OnDead Origin StepFailure Demand Pace Offer
        DueHold Rates Slot Spent Ticket TimedHold Window
        Accept Add Claim Declare End Leave Open Post Receive Record Report Resume Row Signal Swept Sync Synced Tick Write
    });
    let arguments = Command::fields().into_iter().filter(|(name, _)| !UNSUPPORTED_ARGUMENTS.contains(name));
    layouts.extend(arguments.map(|(name, layout)| (format!("Arguments.{name}"), layout)));
    let composed = VALUES.iter().chain(KEYS).map(|(name, parts)| (*name, parts.concat()));
    layouts
        .extend(composed.chain(parts_of_records()).map(|(name, layout)| (format!("Layout.{name}"), layout)));
    let ordered = layouts.into_iter().map(|(name, layout)| (name, big_endian_format(&layout)));
    let unordered = WITHOUT_BYTE_ORDER.iter().map(|(name, parts)| (format!("Layout.{name}"), parts.concat()));
    ordered.chain(unordered).map(|(name, layout)| (name, Value::Layout(layout))).collect()
}

/// It ends with the length of the first list, because no field behind that has a fixed place.
fn big_endian_format(layout: &str) -> String {
    format!(">{}", layout.split('*').next().unwrap_or_default())
}

/// These have no wide number, and can be appended to another layout.
const WITHOUT_BYTE_ORDER: &[(&str, &[&str])] = &[
    ("RAW", &[RAW]),
    ("TAG_AND_BYTE", &[BYTE, BYTE]),
    ("TAG_AND_WORKER", &[BYTE, WORKER]),
    ("WORKER", &[WORKER]),
];

/// Values that have no struct.
const VALUES: &[(&str, &[&str])] = &[
    ("U16", &[U16]),
    ("U32", &[U32]),
    ("U64", &[U64]),
    ("NAME", &[NAME]),
    ("BLOB", &[BLOB]),
    ("WORKER_HALVES", &[U32, U32]),
    ("NAME_AND_BLOB", &[NAME, BLOB]),
    ("KEY_AND_VALUE", &[BLOB, BLOB]),
    ("TAG_AND_NAME", &[BYTE, NAME]),
    ("HISTORY_START", &[U64, U64, U64]),
    ("HISTORY", &[U64, U64, U64, RAW]),
    ("ROUTE_RANGE", &[U32, U32, "c8"]),
];

/// The keys and entries that `keys.rs` builds, and pieces of them.
const KEYS: &[(&str, &[&str])] = &[
    ("ARCHIVED_KEY", &[LETTER, U64]),
    ("ARCHIVE_ENTRY", &[LETTER, BYTE, U64, U64]),
    ("CLASS", &[NAME, BYTE, NAME, U32]),
    ("CLASS_END_AND_TURN", &[BYTE, NAME, U32, U64]),
    ("ENTRY", &[RAW, U64, RAW]),
    ("FOLLOWER", &[BYTE, U64, U64]),
    ("FOLLOWER_POSITION_AND_ORDER", &[U64, U64]),
    ("FRONT_ENTRY", &[RAW, U64, RAW, RAW]),
    ("FRONTS_PREFIX", &[RAW, LETTER, NAME]),
    ("GROUP_CLASS", &[U16, LETTER, RAW, BYTE, NAME, "c4"]),
    ("GROUP_TURNS_PREFIX", &[LETTER, U16, LETTER, RAW]),
    ("IDLE_ENTRY", &[LETTER, NAME, U64, U64, WORKER]),
    ("IDLE_LOAD_AND_STAMP", &[U64, U64]),
    ("IDLE_PREFIX", &[LETTER, NAME]),
    ("MERGED_CLASS", &[NAME, BYTE, U16, U32]),
    ("MERGED_KEY", &[LETTER, U64, U32, RAW]),
    ("OWN_ID_ENTRY", &[LETTER, NAME, RAW]),
    ("PART_KEY", &[LETTER, U64, NAME, LETTER]),
    ("PARTS_PREFIX", &[LETTER, U64, NAME]),
    ("LOCATION_PART", &[LETTER, BYTE]),
    ("PRIORITY_ENTRY", &[LETTER, BYTE, RAW]),
    ("QUEUE_KEY", &[LETTER, RAW, NAME]),
    ("SHARES_KEY", &[RAW, NAME, RAW]),
    ("SHELF_KEY", &[LETTER, BYTE, BYTE, NAME, NAME, NAME]),
    ("STATE_ENTRY", &[BYTE, U64, RAW]),
    ("TENANT_AND_RANK", &[NAME, U64]),
    ("TURN_ENTRY", &[LETTER, RAW, U64, RAW]),
];

/// Most are for the fast path, which decodes only the fields that it needs.
fn parts_of_records() -> Vec<(&'static str, String)> {
    let spec_start =
        [field::<Spec>("kind"), undecoded(&field::<Spec>("version")), field::<Spec>("tenant")].concat();
    let spec_routing =
        [spec_start.clone(), undecoded(&range::<Spec>("priority", "batch")), field::<Spec>("routing")];
    let plain_head_end = [
        undecoded(&range::<Head>("crashes", "has_followers")),
        field::<Head>("discards"),
        range::<Head>("key_limit", "counts_for_pool"),
        field::<Head>("group"),
        undecoded(&lengths_only(&field::<Head>("spec"))),
        spec_start,
        range::<Spec>("priority", "alias"),
    ];
    let plain_add = [
        BYTE.to_owned(),
        lengths_only(&field::<Add>("parent")),
        range::<Add>("spec", "token"),
        lengths_only(&range::<Add>("after", "tasks")),
    ];
    let plain_tally =
        range::<Tally>("queued", "done_total") + &undecoded(&range::<Tally>("delayed", "dead_total"));
    let header_start = [
        range::<Header>("format", "migrating"),
        undecoded(&range::<Header>("has_aliases", "due")),
        range::<Header>("members", "routed"),
    ];
    vec![
        ("ADD_LAST_TASK", range::<Add>("last", "last_deadline")),
        ("CLAIMED_BEFORE_BODY", range::<Claimed>("id", "head") + &lengths_only(&field::<Claimed>("body"))),
        ("END_BEFORE_VALUE", range::<End>("claim", "lingers") + &lengths_only(&field::<End>("value"))),
        ("END_BEHIND_ID", field::<Claim>("fence") + &range::<End>("ending", "value")),
        ("HEAD_START", range::<Head>("state", "failures")),
        ("HEADER_UP_TO_ROUTED", header_start.concat()),
        ("IMPORTED_TASK", range::<Import>("id", "head")),
        ("NEW_HEAD_END", RAW.to_owned() + &range::<Head>("counts_for_pool", "spec")),
        ("PLAIN_ADD", plain_add.concat()),
        ("PLAIN_HEAD_END", plain_head_end.concat()),
        ("PLAIN_TALLY", plain_tally),
        ("PUSHED_START", BYTE.to_owned() + &range::<Pushed>("worker", "capacity")),
        ("SPEC_UP_TO_ROUTING", spec_routing.concat()),
    ]
}
