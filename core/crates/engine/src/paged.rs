//! Reads of many calls. Such a read is whole, or begins again, or fails.
//!
//! A cursor is valid only on the server process that gave it. So an engine answers all calls of such a read from one process, and
//! fails with [`interrupted`] if it cannot. A proxy can hide the change, so the result is also compared with the server's count.

use std::ops::RangeInclusive;
use std::time::Duration;

use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Position;

use super::Scanned;

/// How often a read is begun.
#[doc(hidden)]
pub const ATTEMPTS: u32 = 5;

/// The pause before the second attempt. It doubles with each further one.
const PAUSE: Duration = Duration::from_millis(50);

/// Where a scan goes on. The default is its beginning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cursor {
    /// The server's own cursor.
    pub offset: u64,
    /// The process that gave it; 0 for any.
    pub process: u64,
}

/// A page of a map.
pub struct EntryPage {
    /// Its readable entries.
    pub entries: Scanned,
    /// How many stored fields it covers, also those that are no entries.
    pub fields: u64,
    /// Absent after the last page.
    pub next: Option<Cursor>,
    /// With the last page, unless the scans of this engine cannot miss anything. It comes from the same process.
    pub census: Option<Census>,
}

/// The size of a map, as its server has counted it.
#[derive(Clone, Debug)]
pub struct Census {
    /// It was counted at one of these positions.
    pub positions: RangeInclusive<Position>,
    /// All stored fields.
    pub fields: u64,
    /// Those that are entries, readable or not.
    pub keys: u64,
}

#[derive(Debug)]
struct Interrupted;

impl std::fmt::Display for Interrupted {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("a read of many calls was interrupted")
    }
}

impl std::error::Error for Interrupted {}

/// The error of a read that has to begin again.
#[must_use]
pub fn interrupted(why: &str) -> Error {
    Error::unavailable(format!("{why}, so the result would be incomplete: try again"))
        .with_source(Interrupted)
}

#[doc(hidden)]
pub fn is_interrupted(error: &Error) -> bool {
    std::error::Error::source(error).is_some_and(|source| source.is::<Interrupted>())
}

/// Runs a read from its beginning until it is not interrupted, at most [`ATTEMPTS`] times.
#[doc(hidden)]
pub async fn consistent<T, F: Future<Output = Result<T>>>(read: impl Fn() -> F) -> Result<T> {
    let mut attempt = 1;
    loop {
        match read().await {
            Err(error) if is_interrupted(&error) && attempt < ATTEMPTS => {
                crate::log!(debug, %error, "a read begins again");
            }
            outcome => return outcome,
        }
        time::sleep(PAUSE * (1 << (attempt - 1))).await;
        attempt += 1;
    }
}
