//! Soon after the last fault all peers are members of one ring again and have what they own, however long they were apart.

use super::{Breaks, Seen};

/// In milliseconds.
const SOON: u64 = 30_000;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    match seen.history.healed {
        Some(..=SOON) => Breaks::new(),
        Some(time) => vec![format!("the ring has healed only after {time} ms")],
        None => vec!["the ring has not healed".to_owned()],
    }
}
