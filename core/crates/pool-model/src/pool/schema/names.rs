//! Tags, keys and limits, by the names that they have in Rust.

use ponos_model::handler::suspect;

use super::Value;
use crate::pool::checkpoint::{self, CheckpointKind, CheckpointState};
use crate::pool::command::{Command, Ending, MAX_UNCONFIRMED_PUSHES, Notice, OnTaken, Reply};
use crate::pool::durable::mailbox;
use crate::pool::inspect::log;
use crate::pool::keys::{self, Timer, letter, merged, part};
use crate::pool::metering::budget;
use crate::pool::produce::origin::{self, Relation};
use crate::pool::records::{self, Cause, Hold, InBatch, KeyLimit, Routing, State};
use crate::pool::store::{self, Table};
use crate::pool::wire::Wire;
use crate::pool::worker::offer;
use crate::pool::{self, constants, format2, history, machine, task};

/// Pairs of a constant's name and its value.
macro_rules! by_name {
    ($module:ident: $($name:ident)*) => { &[$((stringify!($name), $module::$name),)*] };
}

macro_rules! enums {
    ($($name:ident)*) => { [$((stringify!($name), $name::TAGS),)*] };
}

/// Constants whose names in a script have a common first word.
type Group<T> = (&'static str, &'static [(&'static str, T)]);

const SINGLE_BYTES: &[Group<u8>] = &[
    ("Key", letter::ALL),
    ("Key", by_name!(keys: SEPARATOR)),
    ("MergedKey", by_name!(merged: FRONTS PROFILE QUEUE RESUMING SEAT SHARES STATE SUSPENDED TURNS)),
    ("Mode", by_name!(keys: MERGED PLAIN RESIDENT)),
    ("Mode", &[("FIRST_UNMERGED", keys::PLAIN + 1)]),
    ("Spec", &[("KIND_SEPARATOR", records::KIND_SEPARATOR as u8), ("OWN_ID", records::OWN_ID)]),
    // It is never stored, so it is not among the tags that are read.
    ("State", &[("New", State::New as u8)]),
    ("Task", &[("UPDATES", task::UPDATES as u8), ("SHADOW_MARK", task::SHADOW_MARK as u8)]),
];

const BYTE_STRINGS: &[Group<&[u8]>] = &[
    ("Format2", by_name!(format2: ASSIGNMENTS_CELL FORMAT_CELL MEMBER_PREFIX VERSION_CELL)),
    ("History", by_name!(history: COPY KEY)),
    ("Key", by_name!(keys: AGE_CURSORS EXTENSION HEADER LAST MEMBERS NOTES OTHER_RETENTION POOL PRIORITIES)),
    ("Key", by_name!(keys: FIRST HOLDERS_SUFFIX RESIDENTS ROUTED SCHEDULES SETTINGS SUSPENDED TIMERS)),
    ("Part", by_name!(part: CHECKPOINT CHILD DECLINED ERROR FAILURES INBOX INPUT KEPT LOG MESSAGE LOCATION)),
    ("Part", by_name!(part: UPDATES PROGRESS SHARED_INPUT STEP SUMMARY TRANSIENT)),
    ("Part", by_name!(part: OUTPUT_GENERATION OUTPUT_PAGE PUBLISHED)),
    ("Key", by_name!(keys: ARCHIVE DEAD_CURSOR)),
    ("Part", by_name!(part: CLOSED COMPENSATES DEAD_LETTER MAILBOX SHARES_KEY STEP_FAILURE)),
    (
        "Task",
        &[
            ("CANCELLED", checkpoint::CANCELLED.as_bytes()),
            ("CANCEL_SIGNAL", checkpoint::CANCEL_SIGNAL.as_bytes()),
            ("EXPIRED", checkpoint::EXPIRED.as_bytes()),
            ("WORKFLOW", checkpoint::WORKFLOW.as_bytes()),
            ("MESSAGE_INFIX", mailbox::MESSAGE_INFIX.as_bytes()),
            ("DEAD_LETTER_INFIX", origin::DEAD_LETTER_INFIX.as_bytes()),
            ("DEFAULT_GROUP", task::DEFAULT_GROUP.as_bytes()),
            ("LAST_OF_BATCH", task::LAST_OF_BATCH.as_bytes()),
        ],
    ),
];

/// Those that other crates use too. The others are in `constants.rs`.
const PUBLIC_NUMBERS: &[(&str, u64)] = &[
    ("BASE_FORMAT", pool::BASE_FORMAT as u64),
    ("DIRECTORY_FORMAT", pool::DIRECTORY_FORMAT as u64),
    ("FORMAT", pool::FORMAT as u64),
    ("FEW_CLASSES", machine::FEW_CLASSES as u64),
    ("LOG_BYTES", log::LOG_BYTES as u64),
    ("MAX_BYTES", checkpoint::MAX_BYTES as u64),
    ("MAX_CHECKPOINTS", checkpoint::MAX_CHECKPOINTS as u64),
    ("MAX_PUSHED_BODY_BYTES", offer::MAX_PUSHED_BODY_BYTES as u64),
    ("MAX_SILENCE_MS", offer::MAX_SILENCE_MS),
    ("MAX_UNITS", budget::MAX_UNITS),
    ("MAX_UNCONFIRMED_PUSHES", MAX_UNCONFIRMED_PUSHES as u64),
    ("UPGRADE_DELAY_MS", machine::UPGRADE_DELAY_MS),
    ("SUSPECTS", records::SUSPECTS as u64),
    ("TASKS_PER_SWEEP", machine::TASKS_PER_SWEEP as u64),
    ("TASKS_PER_SYNC", store::TASKS_PER_SYNC as u64),
    ("NEVER", pool::NEVER),
    ("MAX_PRIORITY", u8::MAX as u64),
    ("U32_MAX", u32::MAX as u64),
    ("SHARE_WITH_TWO_SPARE_CRASHES", suspect::SHARE_WITH_TWO_SPARE_CRASHES as u64),
    ("SHARE_WITH_THREE_SPARE_CRASHES", suspect::SHARE_WITH_THREE_SPARE_CRASHES as u64),
    ("Format2.FENCED_VERSION", format2::FENCED_VERSION),
    ("MergedKey.DIRECTORY", merged::DIRECTORY as u64),
];

pub(super) fn all() -> Vec<(String, Value)> {
    let enums = enums! {
        Cause CheckpointKind CheckpointState Command Ending Hold InBatch KeyLimit Notice OnTaken Relation Reply Routing State Table Timer
    };
    let mut names = Vec::new();
    for (group, members) in enums.iter().chain(SINGLE_BYTES) {
        for (name, byte) in *members {
            names.push((format!("{group}.{name}"), Value::Bytes(vec![*byte])));
        }
    }
    for (group, members) in BYTE_STRINGS {
        for (name, bytes) in *members {
            names.push((format!("{group}.{name}"), Value::Bytes(bytes.to_vec())));
        }
    }
    for (name, number) in constants::ALL.iter().chain(PUBLIC_NUMBERS) {
        names.push(((*name).to_owned(), Value::Number(number.cast_signed())));
    }
    names
}
