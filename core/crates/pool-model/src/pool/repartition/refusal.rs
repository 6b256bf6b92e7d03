//! The reasons for which a pool cannot get another number of parts.

use std::fmt;

use ponos_model::error::quoted;

use crate::pool::TaskId;
use crate::pool::keys::Key;

/// How many pairs of tasks an error names.
const MAX_NAMED_PAIRS: usize = 5;

/// Why a [repartition](super::repartition) is refused. Its text says what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// In each pair the first task waits for the second, and their homes differ.
    Apart(Vec<(TaskId, TaskId)>),
    /// Two old parts have a task with this id, and one new part would get both.
    SameId(TaskId),
    /// This task is unreadable, or is missing from the index.
    DamagedTask(TaskId),
    /// No rule says where this record or entry belongs.
    Unknown(Key),
    /// The parts are not those that the directory names.
    OtherParts,
    /// It has format 2, or is being migrated from that.
    NotMigrated,
    /// Its header or its settings are damaged, or of a later release.
    Unreadable,
}

impl fmt::Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Apart(pairs) => {
                out.write_str(
                    "tasks wait for others with another tenant, key, unique name or task_id, which cannot be joined across parts: \
                     let them end or delete them, and export again",
                )?;
                for (waiting, awaited) in pairs.iter().take(MAX_NAMED_PAIRS) {
                    write!(out, "; {} waits for {}", quoted(waiting), quoted(awaited))?;
                }
                write!(out, "; pairs={}", pairs.len())
            }
            Self::SameId(id) => {
                write!(out, "two parts have a task with the id {}: delete one, and export again", quoted(id))
            }
            Self::DamagedTask(id) => write!(
                out,
                "the task {} is damaged, or changed during the export: cancel it or stop the writers, and export again",
                quoted(id)
            ),
            Self::Unknown(key) => {
                write!(
                    out,
                    "its record {} is damaged, or has a newer format: upgrade ponos",
                    quoted(&String::from_utf8_lossy(key))
                )
            }
            Self::OtherParts => out
                .write_str("the export has other parts of it than its directory names: import without parts"),
            Self::NotMigrated => out.write_str(
                "it has format 2: import it into Redis without parts, open it once, and export again",
            ),
            Self::Unreadable => out.write_str("it is damaged, or has a newer format: upgrade ponos"),
        }
    }
}
